/**
 * The public types of nodes and their options. Of the other packages they may use only `api.ts`,
 * since the types of all their other files are not shipped.
 */
/// <reference types="node" preserve="true" />
import type { EventEmitter } from 'node:events';
import type * as api from '@hearsay/common/api';
import type { Duration, Tags } from '@hearsay/common/api';
import type { PeerFlags, SeedFlags } from './flag-options.js';

import type { WarningDetails } from './warning-types.js';

export type * from '@hearsay/common/api';
export type * from './warning-types.js';

/**
 * What a subscriber accepts on a topic. The strictest limits of all subscribers apply to the topic,
 * and `publish` rejects a message that exceeds them.
 */
export interface TopicOptions {
  /**
   * Messages per second and author, up to 1,000. Default: the option `messageRate`, which the
   * profile `lan` raises. A network with a `secret` or `ca` has no limit by default.
   */
  readonly rate?: number | undefined;
  /** Bytes of a message, or a text such as `'64kB'`. Default: the largest size of any message. */
  readonly size?: number | `${number}${'kB' | 'MB'}` | undefined;
}

/** The options of a subscription with a handler. */
export interface HandlerOptions extends TopicOptions {
  /**
   * The most calls of the handler that may be pending at once; 1 handles the messages one after
   * another. Further messages wait as they do for `for await`, which the option `queueSize`
   * describes. Removing the handler discards them, and `close` waits for them. Default: no limit.
   */
  readonly concurrency?: number | undefined;
}

/** Gets each message of a subscription. If it throws or rejects, the peer emits a `warning`. */
export type TopicHandler = (message: api.TopicMessage) => unknown;

/** `console`, a logger of winston or pino, or any object with these methods. */
export interface Logger {
  info(line: string, details: LogDetails): unknown;
  warn(line: string, details: LogDetails): unknown;
  debug?(line: string, details: LogDetails): unknown;
}

/** The text of each `warning` event is logged too, with its details in place of a record. */
export interface LogDetails extends Partial<WarningDetails> {
  /** The event and its fields, as in a log file. */
  readonly record?: { readonly event: string; readonly [field: string]: unknown };
}

/** An option that is `undefined` has its default, unless it names a secret, key or certificate. */
type Optional<T> = { readonly [K in keyof T]?: T[K] | undefined };

/** The flags of a command as options. `Own` has the new ones, and those that differ from a flag. */
type WithFlags<Flags, Own> = Optional<Omit<Flags, keyof Own> & Own>;

interface NodeSettings {
  /** The seeds of the network as `HOST:port`, instead of a config file. */
  seeds: readonly string[];
  /** Port to listen on; 0 = any free port, which is the default of a peer. */
  port: number;
  /** IP to listen on. Default: the IP in the list of seeds, or else 127.0.0.1. */
  host: string;
  /**
   * Turns TLS on, and admits only nodes that share a secret with this one. `hearsay secret` prints
   * a new one. Give a list while you replace a secret, or use `secretFile`, which is read again
   * when it changes. The value `undefined` is an error, so that a missing environment variable
   * cannot open the network. Default: none, so anyone who reaches the node can join.
   */
  secret: string | readonly string[];
  /** A file with such secrets. Default: none. The library does not read `HEARSAY_SECRET`. */
  secretFile: string;
  /**
   * Serves `/metrics`, `/healthz` and `/readyz` at this port or `HOST:port`. The host is 127.0.0.1
   * unless it is given. Default: off. The nodes of `hearsay/testing` serve nothing.
   */
  http: number | string;
  /** Folder for a log file. Default: no file. */
  logDir: string;
  /** Receives each log record. Default: none. */
  logger: Logger;
  /** Ends the start, or closes the node. */
  signal: AbortSignal;
}

interface PeerSettings extends NodeSettings {
  /**
   * A set of defaults, which any other option overrides. Default: `lan`, or with `seeds` or
   * `config` the profile `course`, which is for the assignment.
   *
   * `lan` is for services. The peers form a mesh unless `seeds` or `config` is given, and detect a
   * dead member within seconds. `logger` and `logDir` get only what an operator needs. See
   * docs/guides/production.md#what-the-profile-lan-does.
   */
  profile: 'course' | 'lan';
  /**
   * IP to listen on. Default: 127.0.0.1, or this machine's IP on the route to the peer's seeds or
   * contacts if one of them is on another machine.
   *
   * With the profile `lan`, any IP but loopback needs `secret`, `secretFile`, `ca` or `open`. With
   * one of these, a peer without contacts listens on the IP of the default route.
   */
  host: string;
  /**
   * Lets a peer with the profile `lan` leave loopback without a secret, so that anyone who reaches
   * it can join. In a closed network, it lets Redis clients on this machine in without a password.
   * Default: false.
   */
  open: boolean;
  /** Fixed neighbors instead of seeds: local ports or `HOST:port`. */
  neighbors: readonly (string | number)[];
  /**
   * Running peers to join through, as local ports or `HOST:port`. A host name stands for all of its
   * IPs, and the list may name this peer itself. This peer then registers with no seed.
   *
   * A lone peer is not ready if these names have only IPs of the other family (IPv4 or IPv6). The
   * command then moves to that family unless it has `--host`, but a library peer needs a restart.
   */
  connect: readonly (string | number)[];
  /** Tags in the member list, like `{ role: 'web' }`. Default: none. */
  tags: Tags;
  /** Topics to subscribe to: `['builds']`, or `{ builds: { rate: 5, size: '1MB' } }`. */
  topics: readonly string[] | Readonly<Record<string, TopicOptions>>;
  /** Patterns to subscribe to, like `['user:*']`. Default: none. */
  patterns: readonly string[];
  /** Whether the peer also receives the messages that it publishes. Default: false. */
  echo: boolean;
  /**
   * Lets Redis clients publish and subscribe at this port or `HOST:port`; 0 = any free port. The
   * host is 127.0.0.1 unless it is given, and in an open network any other needs
   * `redisPasswordFile`. A closed network without that file gets a password in `redisUrl`.
   * Default: off. The nodes of `hearsay/testing` serve nothing.
   */
  redis: number | string;
  /** `on`: a socket file for `hearsay members` and `connectPeer`. Default: `off`. */
  control: 'on' | 'off';
  /** Time between automatic messages. Default: `off`, or 5 s if `gossipCount` is given. */
  gossipInterval: Duration | 'off';
  /** Number of automatic messages, if they are on; 0 = unlimited. Default: 10. */
  gossipCount: number;
  /** The same as `livenessInterval`, and logs each answer. */
  period: Duration;
  /** `on`: log each liveness request and reply. Default: `off`. */
  logLiveness: 'on' | 'off';
  /**
   * Unread messages to keep for `for await`, and for each handler with a `concurrency`. Beyond this
   * number, the oldest is dropped, with a `gap` event. By default, a slow reader loses nothing, and
   * slows the publishers of its topics. See docs/reference/limits.md#slow-readers.
   */
  queueSize: number;
  /** Memory for messages from which peers catch up: bytes, or a text. Default: `'128MB'`. */
  retentionSize: number | `${number}${'kB' | 'MB' | 'GB'}`;
  /**
   * Messages per second that this peer publishes, including those of its control socket. Default:
   * the rate that other peers accept. See docs/reference/limits.md#rates.
   */
  publishRate: number;
}

/** The flags of `hearsay seed` in camel case, except for `--quiet`. */
export interface SeedOptions extends WithFlags<SeedFlags, NodeSettings> {}

/**
 * The flags of `hearsay peer` in camel case, except for `--quiet`, `--stdin` and those of handlers.
 * The defaults below are those of the profile `course`. The end of
 * docs/reference/commands.md#hearsay-peer lists those that the default profile `lan` replaces.
 */
export interface PeerOptions extends WithFlags<PeerFlags, PeerSettings> {}

export interface ReadyOptions {
  /**
   * The live members to wait for, including this peer. Classic programs, which are other programs
   * for the assignment, do not count. Default: 1.
   */
  readonly members?: number | undefined;
  /** The longest wait. Default: no limit. */
  readonly timeout?: Duration | undefined;
  /** Ends the wait, but does not close the peer. */
  readonly signal?: AbortSignal | undefined;
}

export interface HandoverOptions {
  /** The longest wait for another member. Default: the option `closeTimeout`. */
  readonly timeout?: Duration | undefined;
}

export interface ConnectOptions {
  /** Port, address or name of the peer. Default: the only one that runs. */
  readonly peer?: number | string | undefined;
}

/** The events of a `ConnectedPeer`, which also emits all `MemberEvents`. */
export interface ConnectedPeerEvents extends api.MemberEvents {
  /**
   * Includes the messages that were published through this peer. Events begin once the peer has
   * heard of the first listener; await any call to be sure of that.
   */
  message: [message: api.Message];
  /** Messages are lost. */
  gap: [gap: api.Gap];
  /** It reports a gap if no listener does, and what `leave` could not hand over. */
  warning: [text: string, details: WarningDetails];
  /** The last event: the connection has ended. */
  close: [reason: string];
}

/** The events that both a peer and a seed emit. */
export interface NodeEvents {
  /**
   * A problem that does not stop the node, with its fix. The text may change, the code not. Without
   * a listener and a `logger`, a failure or a loss goes to `process.emitWarning`.
   */
  warning: [text: string, details: WarningDetails];
  /** The last event. */
  close: [];
}

/** The events of a `Peer`, which also emits all `MemberEvents`. */
export interface PeerEvents extends NodeEvents, api.MemberEvents {
  /**
   * Another peer or a Redis client has published a message, or with `echo` this peer has. Each
   * arrives at most once and in order, or is covered by a `gap`. See
   * docs/guides/library.md#delivery-guarantees.
   */
  message: [message: api.Message];
  /** Messages are lost. Without a listener for this event, the peer emits a `warning`. */
  gap: [gap: api.Gap];
  /** A neighbor is connected. */
  neighbor: [neighbor: api.Member];
  /** A neighbor is gone. The reason is `dead`, `left`, or another text for people. */
  'neighbor-lost': [neighbor: api.LostMember];
  /**
   * A neighbor has stopped answering: it has missed `strikes` liveness requests in a row. To hear
   * of every death in the network, use `member-dead`.
   */
  'peer-dead': [peer: api.Member];
}

/** The events of a `Seed`. */
export interface SeedEvents extends NodeEvents {
  /** The seed has added a peer to its list. */
  'peer-listed': [peer: api.Member];
  /** The seed has removed a peer from its list. */
  'peer-removed': [peer: api.LostMember];
}

export interface MapEvents<T> {
  /** This includes the changes of this peer. A peer that catches up skips the steps in between. */
  change: [change: api.MapChange<T>];
}

/**
 * A map that all members share. Reads are local and return copies, and iteration is in the order of
 * the keys. The last writer of a key wins. See docs/guides/shared-state.md.
 */
export interface SharedMap<T = unknown> extends EventEmitter<MapEvents<T>>, Iterable<[string, T]> {
  /** The name that was given to `peer.map`. */
  readonly name: string;
  /** The number of keys. */
  readonly size: number;
  /**
   * Resolves when this peer has caught up with the other members, or is the first member. Rejects
   * with a `TimeoutError` that gives the reason after 30 seconds without progress.
   *
   * A peer with a data file is also ready while no process listens at any of its seeds or at any
   * address in `connect`.
   */
  ready(): Promise<void>;
  get(key: string): T | undefined;
  has(key: string): boolean;
  /**
   * Sets a key to JSON or bytes, which `get` sees at once. It resolves when the change is saved in
   * `dataDir` and sent to a neighbor, if the peer has these. Rejects with a `MapError`, for example
   * beyond the limits in docs/reference/limits.md#sizes.
   */
  set(key: string, value: T, options?: api.MapSetOptions): Promise<void>;
  /** Removes the lasting value and the ephemeral entry of this peer, but not those of others. */
  delete(key: string): Promise<void>;
  keys(): IterableIterator<string>;
  values(): IterableIterator<T>;
  entries(): IterableIterator<[string, T]>;
}

export type OwnerListener = (owner: api.MemberInfo | undefined) => unknown;

interface Node extends AsyncDisposable {
  /** `IP:port` at which other nodes reach this one. */
  readonly address: string;
  /** Fingerprint of its key, with TLS. */
  readonly fingerprint: string | undefined;
  /** True from the call of `close` on, even while a peer finishes its work in hand. */
  readonly closed: boolean;
  /**
   * Leaves the network, completes the log file, and frees ports and timers. `await using` calls it
   * too. It may be called again.
   */
  close(): Promise<void>;
}

/**
 * A connection to a peer in another process. Its `publish` does not wait for the rate limit, but
 * rejects with `TOO_MANY_MESSAGES`.
 */
export interface ConnectedPeer
  extends api.PeerCalls,
    EventEmitter<ConnectedPeerEvents>,
    AsyncDisposable {
  /** `IP:port` of the peer. */
  readonly address: string;
  /** True once the connection has ended. */
  readonly closed: boolean;
  /** Makes the peer leave the network and end. */
  leave(): Promise<void>;
  /** Ends the connection; the peer goes on. */
  close(): Promise<void>;
}

/**
 * A peer in this process. Read its messages with a `message` listener or with `for await`. While
 * no loop runs, a message that a listener or handler gets is not queued. Several loops share the
 * messages, so each message goes to one loop. `break` leaves the peer running, and `close` ends a
 * loop after the queued messages.
 *
 * Handlers and listeners inherit no `AsyncLocalStorage` context. With `node --enable-source-maps`,
 * stack traces show the library's TypeScript lines.
 */
export interface Peer
  extends Node,
    api.PeerCalls,
    EventEmitter<PeerEvents>,
    AsyncIterable<api.Message> {
  /**
   * Bytes of the longest text that travels as one plain message: about 970, or 830 with TLS. A
   * longer text, or one with control characters, is a large message, which classic programs do not
   * receive.
   */
  readonly textBytesMax: number;
  /** Messages that were dropped because a loop or a handler did not read them in time. */
  readonly droppedMessages: number;
  /**
   * Where Redis clients connect, like `redis://127.0.0.1:6379`. In a closed network it has the
   * password that the peer has made, so do not log it. It never has that of `redisPasswordFile`.
   */
  readonly redisUrl: string | undefined;
  /**
   * Subscribes to a topic, or with `{ pattern: 'user:*' }` to all that match. Subscribing again
   * replaces the limits, which a pattern cannot have. Throws a `ConfigError`.
   *
   * In a mesh, a message is sent only to subscribers and to members that keep a copy. With seeds,
   * every peer forwards it. For the first and last messages that a subscription gets, see
   * docs/reference/limits.md#the-start-and-end-of-a-subscription.
   */
  subscribe(topic: api.TopicSelector, limits?: TopicOptions): void;
  /**
   * Also calls the handler for each message on the topic. The returned function removes the
   * handler. The subscription ends with its last handler, unless it was also made without one.
   * In that case, a new handler also gets the earlier messages that have found no reader.
   * Removing a handler that has a `concurrency` discards its queue, with a warning.
   */
  subscribe(topic: api.TopicSelector, handler: TopicHandler, options?: HandlerOptions): () => void;
  /**
   * Ends the subscription and removes its handlers. Loops and `message` listeners still get the
   * messages that the peer has already received.
   */
  unsubscribe(topic: api.TopicSelector): void;
  /**
   * Checks each message of another peer on a topic before it is delivered or forwarded. The message
   * is ignored if the validator throws, or takes more than 5 seconds. Undefined removes the
   * validator.
   *
   * The peer keeps a refused message, and can forward it marked as refused. A subscriber that has
   * no other source then gets a gap.
   */
  validate(topic: string, validator: api.Validator | undefined): void;
  /**
   * Sets the one function that answers queries. Undefined removes it, and a second one warns.
   * Throws a `ConfigError` if other machines can reach a peer without a secret, `ca` or `open`.
   */
  respond(responder: api.Responder | undefined): void;
  /**
   * The alive and suspect members as this peer knows them now, itself first. It sends nothing.
   * Peers exchange a member list only once one of them needs it, as for a name, tag, topic, query
   * or `member-` listener. Until then, this method returns only the addresses of the neighbors and
   * of the peers on the seeds' lists, which can be 65 seconds old.
   */
  members(): api.MemberInfo[];
  /**
   * The shared map with this name, which begins with a letter or digit and has up to 128 of them
   * and `. _ : / -`. Throws a `ConfigError`.
   */
  map<T = unknown>(name: string): SharedMap<T>;
  /**
   * The live member that is responsible for a key, or undefined if none qualifies. This is not a
   * lock: without a `quorum`, each side of a partition has an owner. A peer that has just started
   * names no owner while it lacks the members' tags, and not itself while it lacks the maps. A
   * member that joins or leaves moves only its own share of the keys.
   */
  owner(key: string, options: api.OwnerOptions): api.MemberInfo | undefined;
  /** Calls the listener with the first owner and each new one. The returned function ends that. */
  watchOwner(key: string, listener: OwnerListener, options: api.OwnerOptions): () => void;
  /** The peers that this one is connected to. */
  neighbors(): api.Neighbor[];
  /**
   * Resolves when the peer has joined and knows enough members. A peer has joined if it has a
   * neighbor, or if it is the first member, because its `connect` or its seeds name no other peer.
   * A name that does not exist counts as another peer, unless `connect` lists this one too.
   * It must also have the shared maps, and a clock that the other members accept.
   * Rejects with a `TimeoutError` that gives the reason, with an `AbortError`, or with `CLOSED`.
   */
  ready(options?: ReadyOptions): Promise<void>;
  /**
   * Resolves when a member that stays has acknowledged this peer's messages and all changes of the
   * maps so far. Rejects with a `TimeoutError` that counts the rest, or with `CLOSED`.
   *
   * For the maps of the only member, its `dataDir` is enough. The call does not wait for classic
   * programs, which acknowledge nothing, or for short texts without a topic over UDP.
   */
  flush(options?: HandoverOptions): Promise<void>;
  /**
   * Takes the messages that the neighbors have published so far, and then no new messages or
   * requests. The responder, the handlers, the listeners and the loops finish those that they have,
   * and can make any call meanwhile. Then it waits like `flush`, and closes in any case. If
   * something could not be handed over, the peer emits a `warning`, and the call resolves with the
   * loss.
   *
   * All of this shares the timeout. The warning `HANDLERS_BEHIND` names the work that was cut off.
   * The peer does not wait for a call that itself awaits `close`, or for a responder whose callers
   * have all timed out. See docs/reference/limits.md#closing.
   *
   * The peer also hands over the messages that it holds for others, and rejects the calls of
   * `publish` that still wait for the rate limit. In a partition, it warns with `HANDOVER_DOUBTFUL`
   * if it must rely on members that it cannot reach.
   */
  close(options: HandoverOptions): Promise<api.Loss | undefined>;
  /** Closes in the same way within `closeTimeout`, and reports a loss only as a `warning`. */
  close(): Promise<void>;
  /** The figures that `/metrics` serves. It sends nothing. */
  stats(): api.PeerStats;
}

/** A seed in this process. */
export interface Seed extends Node, EventEmitter<SeedEvents> {
  /** The listed peers. */
  members(): api.Member[];
  /** The figures that `/metrics` serves. */
  stats(): api.SeedStats;
}
