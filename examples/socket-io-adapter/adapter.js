// A socket.io adapter that joins servers through a Hearsay peer: io.adapter(createAdapter(peer))
import { deserialize, serialize } from 'node:v8';
import { ClusterAdapterWithHeartbeat, MessageType } from 'socket.io-adapter';

const { ADAPTER_CLOSE, BROADCAST, BROADCAST_ACK, BROADCAST_CLIENT_COUNT } = MessageType;
/** The name is that of a namespace, or the ID of one adapter for the responses to its requests. */
const topicOf = (name) => `socket.io:${name}`;

export function createAdapter(peer) {
  const adapters = new Set();
  for (const event of ['member-update', 'member-dead', 'member-left'])
    peer.on(event, () => adapters.forEach((adapter) => void adapter.removeDeadServers()));
  peer.on('member-join', () => adapters.forEach((adapter) => void adapter.init()));
  peer.on('gap', (gap) => {
    for (const adapter of adapters)
      if (!gap.exact || topicOf(adapter.nsp.name) in gap.topics) adapter.emit('gap', gap);
  });

  return class HearsayAdapter extends ClusterAdapterWithHeartbeat {
    /** The peer address of each other adapter of this namespace, by the adapter's ID. */
    #servers = new Map();
    /** For each broadcast that waits for acknowledgements, the counts of each unfinished server. */
    #broadcasts = new Map();

    constructor(nsp) {
      // Hearsay's member list decides which servers are alive.
      super(nsp, { heartbeatTimeout: Number.POSITIVE_INFINITY });
      adapters.add(this);
      for (const name of [nsp.name, this.uid])
        peer.subscribe(topicOf(name), ({ data, author }) =>
          this.#receive(deserialize(data), author),
        );
    }

    /** Asks the other servers to introduce themselves. */
    init() {
      if (peer.members().length > 1) super.init();
    }

    close() {
      super.close();
      adapters.delete(this);
      for (const name of [this.nsp.name, this.uid]) peer.unsubscribe(topicOf(name));
    }

    doPublish(message) {
      const { requestId, opts } = message.data ?? {};
      // A request to a single client must time out if the client's server dies.
      if (message.type === BROADCAST && requestId && !opts.flags.expectSingleResponse) {
        const counts = [...this.#servers.keys()].map((uid) => [uid, { acks: 0 }]);
        this.#broadcasts.set(requestId, new Map(counts));
        setTimeout(() => this.#broadcasts.delete(requestId), opts.flags.timeout).unref();
      }
      return this.doPublishResponse(this.nsp.name, message);
    }

    async doPublishResponse(name, message) {
      try {
        await peer.publish(serialize(message), { topic: topicOf(name) });
      } catch (error) {
        this.emit('publish-error', error); // The base class would hide the error.
      }
    }

    /** socket.io learns a server's number of clients only when all have answered, or it is dead. */
    onResponse(response) {
      const { type, uid, data } = response;
      if (!this.#broadcasts.has(data.requestId)) return super.onResponse(response);
      const counts = this.#broadcasts.get(data.requestId).get(uid);
      if (counts === undefined) return;
      if (type === BROADCAST_ACK) {
        counts.acks += 1;
        super.onResponse(response);
      } else counts.clients = data.clientCount;
      if (counts.acks === counts.clients) this.#finish(data.requestId, uid);
    }

    removeDeadServers() {
      const alive = new Set(peer.members().map(({ address }) => address));
      for (const [uid, address] of this.#servers) if (!alive.has(address)) this.#remove(uid);
    }

    #receive(message, author) {
      if (message.type === ADAPTER_CLOSE) return this.#remove(message.uid);
      this.onMessage(message);
      if (this.#servers.has(message.uid)) return;
      // A new ID at a known address means that the server has restarted.
      for (const [uid, address] of this.#servers) if (address === author) this.#remove(uid);
      this.#servers.set(message.uid, author);
      // Another peer can pass on the last messages of a server that is already dead.
      this.removeDeadServers();
    }

    #remove(uid) {
      this.#servers.delete(uid);
      this.onMessage({ type: ADAPTER_CLOSE, uid, nsp: this.nsp.name });
      for (const requestId of this.#broadcasts.keys()) this.#finish(requestId, uid);
    }

    #finish(requestId, uid) {
      const unfinished = this.#broadcasts.get(requestId);
      const clientCount = unfinished.get(uid)?.acks;
      if (unfinished.delete(uid))
        super.onResponse({ type: BROADCAST_CLIENT_COUNT, uid, data: { requestId, clientCount } });
    }
  };
}
