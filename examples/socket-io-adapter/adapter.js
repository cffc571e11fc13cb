// A socket.io adapter that joins servers through a Hearsay peer: io.adapter(createAdapter(peer))
import { randomBytes } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import { Adapter, ClusterAdapterWithHeartbeat, MessageType } from 'socket.io-adapter';

const { ADAPTER_CLOSE, BROADCAST, BROADCAST_ACK, BROADCAST_CLIENT_COUNT } = MessageType;
const { DISCONNECT_SOCKETS, SOCKETS_JOIN, SOCKETS_LEAVE } = MessageType;
const { HEARTBEAT, INITIAL_HEARTBEAT } = MessageType;
const { FETCH_SOCKETS_RESPONSE, SERVER_SIDE_EMIT_RESPONSE } = MessageType;
/** A closed adapter still reads these, since a `disconnect` listener may make a last request. */
const replyTypes = new Set([
  ADAPTER_CLOSE,
  BROADCAST_ACK,
  BROADCAST_CLIENT_COUNT,
  FETCH_SOCKETS_RESPONSE,
  SERVER_SIDE_EMIT_RESPONSE,
]);
const lastRequestsMs = 30_000;
/** Deeper values could overflow the stack of the server that reads them. */
const depthMax = 500;

/** Clients can choose the names and the number of namespaces, so all namespaces share a topic. */
const sharedTopic = 'socket.io';
/** Each server gets the responses to its requests on a topic of its own. */
const topicOf = (uid) => `socket.io:${uid}`;

export function createAdapter(peer) {
  const routers = new WeakMap();
  return class extends HearsayAdapter {
    constructor(nsp) {
      if (!routers.has(nsp.server)) routers.set(nsp.server, new Router(peer));
      super(nsp, routers.get(nsp.server));
    }
  };
}

/** Passes the peer's messages and events to the adapters of one socket.io server. */
class Router {
  uid = randomBytes(8).toString('hex');
  /** For the name of each namespace, its open adapter and those that have just been closed. */
  #adapters = new Map();
  /** The peer address of each server that reads the shared topic, by the server's ID. */
  servers = new Map();

  constructor(peer) {
    this.peer = peer;
    for (const topic of [sharedTopic, topicOf(this.uid)])
      peer.subscribe(topic, ({ data, author }) => this.#receive(parse(data), author));
    for (const event of ['member-update', 'member-dead', 'member-left', 'close'])
      peer.on(event, () => this.removeServers(this.findDead()));
    peer.on('member-join', () => {
      for (const adapter of this.#all()) adapter.init();
    });
    peer.on('gap', (gap) => {
      if (gap.exact && !(sharedTopic in gap.topics)) return;
      for (const adapter of this.#all()) {
        adapter.init(); // An introduction may be among the lost messages.
        adapter.emit('gap', gap);
      }
    });
  }

  async #receive(message, author) {
    const { type, uid, nsp } = message;
    if (type === HEARTBEAT || type === INITIAL_HEARTBEAT) this.servers.set(uid, author);
    if (type === ADAPTER_CLOSE && nsp === '/') this.servers.delete(uid);
    for (const adapter of this.named(nsp)) adapter.receive(message, author);
    if (type !== INITIAL_HEARTBEAT || this.isOpen(nsp)) return;
    const absence = { type: ADAPTER_CLOSE, uid: this.uid, nsp };
    await this.peer.publish(serialize(absence), { topic: topicOf(uid) }).catch(throwUnlessClosed);
  }

  #all() {
    return [...this.#adapters.values()].flat();
  }

  named(name) {
    return this.#adapters.get(name) ?? [];
  }

  isOpen(name) {
    return this.named(name).some(({ isOpen }) => isOpen);
  }

  add(adapter) {
    this.#adapters.set(adapter.nsp.name, [...this.named(adapter.nsp.name), adapter]);
  }

  remove(adapter) {
    const others = this.named(adapter.nsp.name).filter((other) => other !== adapter);
    if (others.length > 0) this.#adapters.set(adapter.nsp.name, others);
    else this.#adapters.delete(adapter.nsp.name);
    adapter.removeServers(() => true);
  }

  /** Returns a function that tells whether the server at an address is dead. */
  findDead() {
    const alive = new Set(this.peer.members().map(({ address }) => address));
    return (address) => !alive.has(address);
  }

  removeServers(isGone) {
    for (const [uid, address] of this.servers) if (isGone(address, uid)) this.servers.delete(uid);
    for (const adapter of this.#all()) adapter.removeServers(isGone);
  }
}

class HearsayAdapter extends ClusterAdapterWithHeartbeat {
  isOpen = true;
  #router;
  /** The peer address of each other server of this namespace, by the server's ID. */
  #servers = new Map();
  /** For each broadcast that waits for acknowledgements, the counts of each unfinished server. */
  #broadcasts = new Map();

  constructor(nsp, router) {
    super(nsp, { heartbeatTimeout: Number.POSITIVE_INFINITY });
    clearInterval(this.cleanupTimer);
    this.uid = router.uid;
    this.#router = router;
    router.add(this);
    for (const earlier of router.named(nsp.name)) if (earlier !== this) earlier.close();
    // A first request must wait for all servers. Those without this namespace say so after `init`.
    const isDead = router.findDead();
    for (const [uid, address] of router.servers) {
      if (isDead(address)) continue;
      this.#servers.set(uid, address);
      this.onMessage({ type: HEARTBEAT, uid, nsp: nsp.name });
    }
  }

  /** Asks the other servers to introduce themselves. */
  init() {
    if (this.isOpen && this.#router.peer.members().length > 1) super.init();
  }

  close() {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#sayGoodbye();
    setTimeout(() => this.#router.remove(this), lastRequestsMs).unref();
  }

  /** Hearsay's member list decides which servers are alive, so idle namespaces send nothing. */
  scheduleHeartbeat() {}

  /** Without connection state recovery, there is no offset to add to the arguments. */
  addOffsetIfNecessary() {}

  // The base class would act on local clients later, when the arguments may have changed.

  broadcast(packet, opts) {
    this.#guard(() => {
      this.#tellOthers(BROADCAST, opts, { packet });
      Adapter.prototype.broadcast.call(this, packet, opts);
    });
  }

  broadcastWithAck(...args) {
    this.#guard(() => super.broadcastWithAck(...args));
  }

  addSockets(opts, rooms) {
    this.#tellOthers(SOCKETS_JOIN, opts, { rooms });
    Adapter.prototype.addSockets.call(this, opts, rooms);
  }

  delSockets(opts, rooms) {
    this.#tellOthers(SOCKETS_LEAVE, opts, { rooms });
    Adapter.prototype.delSockets.call(this, opts, rooms);
  }

  disconnectSockets(opts, close) {
    this.#tellOthers(DISCONNECT_SOCKETS, opts, { close });
    Adapter.prototype.disconnectSockets.call(this, opts, close);
  }

  #tellOthers(type, { rooms, except = [], flags }, data) {
    const opts = { rooms: [...rooms], except: [...except], flags };
    if (!flags?.local) this.publish({ type, data: { ...data, opts } });
  }

  // Sending

  doPublish(message) {
    if (message.type !== BROADCAST) return this.#send(message);
    const { packet, ...data } = message.data;
    // The other servers get what a local client gets. If encoding throws, no client gets anything.
    data.frames = this.encoder.encode({ ...packet, nsp: '/' });
    // A request to a single client must time out if the client's server dies.
    if (data.requestId && !data.opts.flags.expectSingleResponse) {
      const counts = [...this.#servers.keys()].map((uid) => [uid, { acks: 0 }]);
      this.#broadcasts.set(data.requestId, new Map(counts));
      setTimeout(() => this.#broadcasts.delete(data.requestId), data.opts.flags.timeout).unref();
    }
    return this.#send({ ...message, data });
  }

  doPublishResponse(requesterUid, message) {
    return this.#send(message, topicOf(requesterUid));
  }

  async #send(message, topic) {
    try {
      const sent = this.#publish({ ...message, data: this.#exported(message.data ?? {}) }, topic);
      this.#sayGoodbye();
      await sent;
    } catch (error) {
      this.#report(error); // The base class would hide the error.
    }
  }

  async #publish(message, topic = sharedTopic) {
    await this.#router.peer.publish(serialize(message), { topic });
  }

  /** Each message makes the others wait for this server's responses, until it says goodbye. */
  #sayGoodbye() {
    if (this.#router.isOpen(this.nsp.name)) return;
    this.#publish({ type: ADAPTER_CLOSE, uid: this.uid, nsp: this.nsp.name })
      .catch(throwUnlessClosed)
      .catch((error) => this.#report(error));
  }

  /** Replaces the application's values in the data of a message with what may leave the server. */
  #exported({ packet, rooms, opts, sockets, ...rest }) {
    return {
      ...rest,
      packet: visible(packet),
      rooms: rooms?.map(roomName),
      opts: opts && {
        rooms: opts.rooms.map(roomName),
        except: opts.except.map(roomName),
        flags: visible(opts.flags),
      },
      sockets: sockets?.map(({ id, handshake, rooms, data }) => ({
        id,
        handshake: Object.fromEntries(
          Object.entries(handshake).map(([key, value]) => [key, this.#visibleOrEmpty(value)]),
        ),
        rooms: rooms.map(roomName),
        data: this.#visibleOrEmpty(data),
      })),
    };
  }

  /** One client's unusable `auth` must not make `fetchSockets` fail for all clients. */
  #visibleOrEmpty(value) {
    return this.#guard(() => visible(value), {});
  }

  #guard(run, fallback) {
    try {
      return run();
    } catch (error) {
      this.#report(error);
      return fallback;
    }
  }

  #report(error) {
    if (this.emit('publish-error', error)) return;
    const name = JSON.stringify(this.nsp.name.slice(0, 100));
    process.emitWarning(`socket.io could not send a value in the namespace ${name}: ${error}`);
  }

  // Receiving. If a message is malformed, these methods throw, and the peer emits a `warning`.

  receive(message, author) {
    const { type, uid } = message;
    if (type === ADAPTER_CLOSE) return this.#remove(uid);
    if (replyTypes.has(type)) return this.onResponse(message);
    if (!this.isOpen) return;
    try {
      this.onMessage(this.#decoded(message));
    } catch (error) {
      if (!this.#servers.has(uid)) this.#remove(uid);
      throw error;
    }
    if (this.#servers.has(uid)) return;
    // A new ID at a known address means a restart. Every server has the main namespace, so a
    // restart that shows there also counts for the namespaces that the server no longer has.
    const isRestarted = [...this.#servers.values()].includes(author);
    const isEarlier = (address, other) => address === author && other !== uid;
    if (isRestarted) (this.nsp.name === '/' ? this.#router : this).removeServers(isEarlier);
    this.#servers.set(uid, author);
    // Another peer can pass on the last messages of a server that is already dead.
    this.removeServers(this.#router.findDead());
  }

  /** Turns the frames of a broadcast into a packet again. The clients apply their own limits. */
  #decoded(message) {
    const { frames, ...data } = message.data ?? {};
    if (frames === undefined) return message;
    const any = Number.POSITIVE_INFINITY;
    const limits = { maxAttachments: any, maxPayloadElements: any, maxBinaryDepth: any };
    const decoder = new this.nsp.server._parser.Decoder(limits);
    decoder.on('decoded', (packet) => Object.assign(data, { packet }));
    for (const frame of frames) decoder.add(frame);
    return { ...message, data };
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

  removeServers(isGone) {
    for (const [uid, address] of this.#servers) if (isGone(address, uid)) this.#remove(uid);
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
}

function parse(bytes) {
  const message = bytes && deserialize(bytes);
  if (typeof message?.uid === 'string' && typeof MessageType[message.type] === 'string')
    return message;
  throw new Error('the message is not from a socket.io adapter: publish it on another topic');
}

/** The other servers stop waiting for a closed peer without being told. */
function throwUnlessClosed(error) {
  if (error.code !== 'CLOSED') throw error;
}

/** A room that is an object matches no room of another server, so its content stays here. */
function roomName(room) {
  return Object(room) === room || typeof room === 'symbol' ? {} : room;
}

/**
 * Copies a value for the code of another server. As in JSON, `toJSON` decides what an object shows,
 * and functions are left out. Unlike in JSON, dates, maps, sets and binary data keep their types.
 */
function visible(given, key = '', depth = 0) {
  if (depth > depthMax) throw new RangeError(`the value is cyclic or has over ${depthMax} levels`);
  const toJSON = isBinary(given) ? undefined : given?.toJSON;
  const isReplaced = typeof toJSON === 'function' && toJSON !== Date.prototype.toJSON;
  const value = isReplaced ? given.toJSON(key) : given;
  if (typeof value === 'function' || typeof value === 'symbol') return undefined;
  if (Object(value) !== value || isBinary(value)) return value;
  if (value instanceof Date || value instanceof RegExp) return value;
  if ([String, Number, Boolean].some((type) => value instanceof type)) return value.valueOf();
  const copy = (item, name = '') => visible(item, `${name}`, depth + 1);
  if (Array.isArray(value)) return Array.from(value, copy);
  if (value instanceof Set) return new Set(Array.from(value, copy));
  if (value instanceof Map) return new Map(Array.from(value, copy));
  if (value instanceof Error) return copyError(value, copy);
  const fields = Object.entries(value).filter(([, item]) => typeof item !== 'function');
  return Object.fromEntries(fields.map(([name, item]) => [name, copy(item, name)]));
}

function copyError({ name, message, stack, cause }, copy) {
  const options = cause === undefined ? {} : { cause: copy(cause, 'cause') };
  return Object.assign(new Error(message, options), { name, stack });
}

function isBinary(value) {
  return value instanceof ArrayBuffer || ArrayBuffer.isView(value);
}
