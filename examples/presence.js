// Shows who is online. Start it in several terminals, and end one with Ctrl-C or kill -9:
//   node presence.js web-1
//   node presence.js web-2 ADDRESS   (the address that the first one prints)
import { createPeer } from 'hearsay';
import { PresenceList } from './presence-list.js';

const [name = 'anonymous', ...connect] = process.argv.slice(2);

const peer = await createPeer({ overlay: 'mesh', connect, detect: 'fast' });
const list = new PresenceList(peer, name);

peer.on('warning', console.error);
list.on('change', () => console.log(`online: ${list.names.join(', ')}`));
process.once('SIGINT', () => peer.close());
console.log(`others can join at ${peer.address}`);
