/** The public types. They use nothing of the other packages, whose types are not shipped. */
/// <reference types="node" preserve="true" />
import type { EventEmitter } from 'node:events';

/** Milliseconds, or a text such as `'500ms'`, `'5s'`, `'2m'`. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h'}`;

export type Tags = Readonly<Record<string, string>>;

/** What a subscriber accepts on a topic. */
export interface TopicOptions {
  /** Messages per second and author. Default: 1,000. */
  readonly rate?: number | undefined;
  /** Bytes of a message, or a text such as `'64kB'`; 1 kB is 1,024 bytes. Default: 16 MB. */
  readonly size?: number | `${number}${'kB' | 'MB'}` | undefined;
}

/** A winston logger, `console`, or any object with these methods. */
export interface Logger {
  info(line: string, details: LogDetails): unknown;
  warn(line: string, details: LogDetails): unknown;
  debug?(line: string, details: LogDetails): unknown;
}

export interface LogDetails {
  /** The event and its fields, as in a log file. Absent in a warning about the options or files. */
  readonly record?: { readonly event: string; readonly [field: string]: unknown };
}

/** An option that is `undefined` has its default. */
type Optional<T> = { readonly [K in keyof T]?: T[K] | undefined };

interface NodeSettings {
  /** The seeds of the network as `HOST:port`, instead of a config file. */
  seeds: readonly string[];
  /** File with the seeds, one per line. Default: `config.txt`. */
  config: string;
  /** Port to listen on; 0 = any free port. */
  port: number;
  /** IP to listen on. Default: 127.0.0.1, or the machine's own IP if the seeds are elsewhere. */
  host: string;
  /** File with the private key for `transport: 'tls'`. Default: a temporary key. */
  key: string;
  /** File with the certificate of that key. */
  cert: string;
  /** Folder for a log file. Default: no file. */
  logDir: string;
  /** Format of that file. Default: `text`. */
  logFormat: 'text' | 'json';
  /** Receives each log record. Default: none. */
  logger: Logger;
  /** Time between status records in the log. Default: 10 s. */
  statusInterval: Duration;
  /** Ends the start, or closes the node. */
  signal: AbortSignal;
}

interface SeedSettings extends NodeSettings {
  /** All nodes of a network use the same. Default: `tcp`. */
  transport: 'tcp' | 'tls';
  /** Remove reported peers without probing them. Default: false. */
  trustReports: boolean;
  /** Time without an answer before a listed peer is probed. Default: 1 min. */
  probeInterval: Duration;
  /** `majority`: a peer is listed or removed only if most seeds agree. Default: `alone`. */
  decide: 'alone' | 'majority';
  /** Folder in which the seed keeps its key and its list for the next start. Default: none. */
  dataDir: string;
}

interface PeerSettings extends NodeSettings {
  /** `tls`: encrypted, with signed messages; `udp`: datagrams, without seeds. Default: `tcp`. */
  transport: 'tcp' | 'tls' | 'udp';
  /** `ranked`: a few neighbors; `mesh`: all peers, without seeds. Default: `ranked`. */
  overlay: 'ranked' | 'mesh';
  /** `IP:port` that other nodes connect to. Default: the listening address. */
  advertise: string;
  /** Fixed neighbors instead of seeds: local ports or `HOST:port`. */
  neighbors: readonly (string | number)[];
  /** Peers to join through instead of seeds: local ports or `HOST:port`. */
  connect: readonly (string | number)[];
  /** Start without seeds: alone, or through `connect`. Default: false. */
  noSeeds: boolean;
  /** Neighbors to connect to. Default: 4. */
  neighborsMin: number;
  /** Neighbors to accept. Default: 64, or 512 in a mesh. */
  neighborsMax: number;
  /** Preference for older peers as neighbors; 0 = none. Default: 0.5. */
  alpha: number;
  /** File that keeps the known peers and their keys, with `transport: 'tls'`. */
  knownPeers: string;
  /** Name in the member list. Default: the address. */
  name: string;
  /** Tags in the member list, like `{ role: 'web' }`. Default: none. */
  tags: Tags;
  /** Topics to subscribe to: `['builds']`, or `{ builds: { rate: 5, size: '1MB' } }`. */
  topics: readonly string[] | Readonly<Record<string, TopicOptions>>;
  /** `on`: a socket file for `hearsay members` and `connectPeer`. Default: `off`. */
  control: 'on' | 'off';
  /** Folder of files that other nodes can fetch. */
  share: string;
  /** UDP port for requests for files. Default: the same as `port`. */
  sharePort: number;
  /** Average random delay in ms that hides the sender, with `transport: 'udp'`. */
  diffusion: number;
  /** Time between automatic messages. Default: `off`, or 5 s if `gossipCount` is given. */
  gossipInterval: Duration | 'off';
  /** Number of automatic messages, if they are on; 0 = unlimited. Default: 10. */
  gossipCount: number;
  /** Fetch the messages of the last minutes after joining. Default: false. */
  history: boolean;
  /** Time between liveness requests to each neighbor. Default: 13 s. */
  livenessInterval: Duration;
  /** The same as `livenessInterval`, and logs each answer. */
  period: Duration;
  /** `on`: log each liveness request and reply. Default: `off`. */
  logLiveness: 'on' | 'off';
  /** Unanswered requests in a row before a neighbor counts as dead. Default: 3. */
  strikes: number;
  /** `fast`: probe a neighbor at once when its connection closes. Default: `interval`. */
  detect: 'interval' | 'fast';
  /**
   * Ask other neighbors before one counts as dead. Default: `auto`, with `udp` or if the seeds
   * decide by majority.
   */
  indirectProbes: 'auto' | 'on' | 'off';
  /** Random seed. Default: random. */
  rng: number;
  /** Unread messages to keep for `for await`; of more, the oldest is dropped. Default: 1,024. */
  queueSize: number;
  /** Messages per second after a burst. Default: 50; 1,000 in a mesh; 20 with `udp`. */
  publishRate: number;
}

export interface SeedOptions extends Optional<SeedSettings> {}

export interface PeerOptions extends Optional<PeerSettings> {}

/** A message of another peer. A peer does not receive its own. */
export interface Message {
  /** Empty in automatic messages, except with `udp`. */
  readonly text: string;
  /** Address of the peer that published it. Datagrams may not name one. */
  readonly author: string | undefined;
  /** Address of the neighbor that passed it on; for a classic program, that of its connection. */
  readonly receivedFrom: string;
  /** Milliseconds since 1970, by the author's clock. */
  readonly sentAt: number;
  /** The same at every peer; `hash` in the logs. */
  readonly id: string;
  /** Fingerprint of the key that signed it, with `transport: 'tls'`. */
  readonly signer: string | undefined;
  /** Only if it was published on a topic. */
  readonly topic?: string;
  /** Only in a large message: its bytes, of which `text` is the reading as UTF-8. */
  readonly data?: Uint8Array;
}

export interface TopicMessage extends Message {
  readonly topic: string;
}

/** `ignore` and `reject` neither deliver nor forward; `reject` also counts against the sender. */
export type Verdict = 'accept' | 'ignore' | 'reject';

export type Validator = (message: TopicMessage) => Verdict | PromiseLike<Verdict>;

export interface Member {
  /** `IP:port` */
  readonly address: string;
}

export interface NamedMember extends Member {
  /** The address, unless the peer was given a name. */
  readonly name: string;
}

export interface MemberInfo extends NamedMember {
  readonly tags: Tags;
  readonly status: 'alive' | 'suspect' | 'dead' | 'left';
  /** The last measured round-trip time. */
  readonly rttMs?: number | undefined;
  /** Of Hearsay. Undefined for a peer that has not described itself. */
  readonly version?: string | undefined;
}

/** `null` removes a tag. */
export type TagChanges = Readonly<Record<string, string | null>>;

export interface Neighbor extends Member {
  /** Fingerprint of its key, with `transport: 'tls'`. */
  readonly fingerprint: string | undefined;
}

export interface LostMember extends Member {
  readonly reason: string;
}

export interface PublishResult {
  /** The number of neighbors that it was sent to; 0 if the peer is alone. */
  readonly sentTo: number;
  /** Only with a topic, or for a large message: the other live peers that should get it. */
  readonly recipients?: number;
  /** Only for a large message: the other peers that have it. */
  readonly deliveredTo?: number;
  /** Only for a large message: the recipients that lack it; the reason is `silent` or their own. */
  readonly missing?: readonly (NamedMember & { readonly reason: string })[];
}

export interface PublishOptions {
  /** Only subscribers get the message. Default: all peers get it. */
  readonly topic?: string | undefined;
  /** The longest wait for the recipients of a large message. Default: 30 s. */
  readonly timeout?: Duration | undefined;
  /** For a large message: at the start, and whenever a block was sent or a peer has it. */
  readonly onProgress?: ((progress: PublishProgress) => void) | undefined;
}

export interface PublishProgress {
  readonly bytes: number;
  /** Sent by this peer, to all neighbors together. */
  readonly sentBytes: number;
  readonly deliveredTo: number;
  readonly recipients: number;
}

export interface AskOptions {
  /** Only members with all these tags are asked. Default: all, this peer too. */
  readonly tags?: Tags | undefined;
  /** The longest wait for answers. Default: 3 s. */
  readonly timeout?: Duration | undefined;
  readonly onAnswer?: ((answer: Answer) => void) | undefined;
}

export interface Answer extends NamedMember {
  readonly text: string;
  /** Why there is no answer, or no whole one: `no handler`, `exit code 1`, … */
  readonly error?: string;
  /** Since the query was sent. */
  readonly ms: number;
}

export interface AskResult {
  readonly answers: readonly Answer[];
  /** Live members with the tags that did not answer in time. */
  readonly silent: readonly NamedMember[];
  /** Members with the tags that count as dead, so the query did not wait for them. */
  readonly dead: readonly NamedMember[];
  readonly ms: number;
}

export interface Query {
  readonly id: string;
  readonly text: string;
  /** Address of the peer that asks. */
  readonly author: string;
  /** The tags that it asks for. */
  readonly tags: Tags;
  /** How long it waits for answers. */
  readonly timeoutMs: number;
}

/** Undefined gives the error `no handler`; an exception gives its message as the error. */
export type Responder = (query: Query) => string | undefined | PromiseLike<string | undefined>;

export interface ConnectOptions {
  /** Port, address or name of the peer. Default: the only one that runs. */
  readonly peer?: number | string | undefined;
}

/** About other peers in the whole network. The first listener starts the exchange of members. */
export interface MemberEvents {
  'member-join': [member: MemberInfo];
  /** Other tags or another name, or a suspect that is alive. */
  'member-update': [member: MemberInfo];
  'member-suspect': [member: MemberInfo];
  'member-dead': [member: MemberInfo];
  'member-left': [member: MemberInfo];
}

export interface ConnectedPeerEvents extends MemberEvents {
  /** Also those that were published through this peer. */
  message: [message: Message];
  /** The last event: the connection has ended. */
  close: [reason: string];
}

export interface NodeEvents {
  /** A problem that does not stop the node, with its fix. */
  warning: [text: string];
  /** The last event. */
  close: [];
}

export interface PeerEvents extends NodeEvents, MemberEvents {
  message: [message: Message];
  /** A neighbor is connected. */
  neighbor: [neighbor: Member];
  /** A neighbor is gone. The reason is `dead`, `left`, or another text for people. */
  'neighbor-lost': [neighbor: LostMember];
  /** A neighbor no longer answers. */
  'peer-dead': [peer: Member];
}

export interface SeedEvents extends NodeEvents {
  'peer-listed': [peer: Member];
  'peer-removed': [peer: LostMember];
}

interface Node extends AsyncDisposable {
  /** `IP:port` at which other nodes reach this one. */
  readonly address: string;
  /** Fingerprint of its key, with `transport: 'tls'`. */
  readonly fingerprint: string | undefined;
  /** True from the call of `close` on. */
  readonly closed: boolean;
  /** Leaves the network and frees ports, files and timers. May be called again. */
  close(): Promise<void>;
}

/** What both `createPeer` and `connectPeer` offer. */
export interface PeerCalls {
  /**
   * Sends up to 16 MB to all other peers, or to the subscribers of a topic. For a large message it
   * resolves when they have it or the time is over. Rejects with a `PublishError`.
   */
  publish(content: string | Uint8Array, options?: PublishOptions): Promise<PublishResult>;
  /** Resolves when all members with the tags have answered, or the time is over. */
  ask(text: string, options?: AskOptions): Promise<AskResult>;
  /** Sets or removes tags of the peer, and resolves to all its tags. */
  setTags(changes: TagChanges): Promise<Tags>;
  /** All members with fresh round-trip times, the peer first; also those dead or left. */
  fetchMembers(): Promise<MemberInfo[]>;
}

export interface ConnectedPeer
  extends PeerCalls,
    EventEmitter<ConnectedPeerEvents>,
    AsyncDisposable {
  /** `IP:port` of the peer. */
  readonly address: string;
  readonly closed: boolean;
  /** Makes the peer leave the network and end. */
  leave(): Promise<void>;
  /** Ends the connection; the peer goes on. */
  close(): Promise<void>;
}

export interface Peer extends Node, PeerCalls, EventEmitter<PeerEvents>, AsyncIterable<Message> {
  /** Bytes of the longest text that travels as one plain message; a longer one is large. */
  readonly textBytesMax: number;
  /** Messages that were dropped because `for await` did not read them in time. */
  readonly droppedMessages: number;
  /** Subscribing again replaces the limits. Throws a `ConfigError`. */
  subscribe(topic: string, limits?: TopicOptions): void;
  unsubscribe(topic: string): void;
  /** Checks each message on a topic before it is delivered or forwarded. Undefined removes it. */
  validate(topic: string, validator: Validator | undefined): void;
  /** Sets the function that answers queries. Undefined removes it. */
  respond(responder: Responder | undefined): void;
  /** The live members as this peer knows them now, itself first. Sends nothing. */
  members(): MemberInfo[];
  /** The peers that this one is connected to. */
  neighbors(): Neighbor[];
}

export interface Seed extends Node, EventEmitter<SeedEvents> {
  /** The listed peers. */
  members(): Member[];
}
