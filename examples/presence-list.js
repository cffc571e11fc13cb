// Who is online? In a full mesh each peer watches all others, so the list needs no timer.
// presence.js runs it on real sockets, partition.test.js in a simulated network.
import { EventEmitter } from 'node:events';

/** Emits `change` when `names` has changed. */
export class PresenceList extends EventEmitter {
  /**
   * @param {import('hearsay').Peer} peer with `overlay: 'mesh'`.
   * @param {string} name
   */
  constructor(peer, name) {
    super();
    this.names = [name];
    // Messages tell the names, and `members` tells who is there: a message can take another way,
    // and arrive before its author has connected or after it has gone.
    const namesByAddress = new Map([[peer.address, name]]);
    const update = () => {
      const before = this.names;
      this.names = peer.members().flatMap(({ address }) => namesByAddress.get(address) ?? []);
      if (`${this.names.sort()}` !== `${before}`) this.emit('change');
    };

    peer.on('neighbor', () => {
      peer.publish(`name ${name}`).catch((error) => {
        if (error.code !== 'CLOSED') this.emit('error', error);
      });
      update();
    });
    peer.on('message', ({ text, author }) => {
      if (text.startsWith('name ')) namesByAddress.set(author, text.slice('name '.length));
      update();
    });
    peer.on('neighbor-lost', update);
  }
}
