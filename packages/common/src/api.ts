/**
 * The data that the users of a peer give and get. The agent, the control socket and the library all
 * use these types. The file is shipped as a part of the library's declarations, so it must import
 * nothing, and all that it exports is public.
 */

/** Milliseconds, or a text such as `'500ms'`, `'5s'`, `'2m'`. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h'}`;

export type Tags = Readonly<Record<string, string>>;

/**
 * A topic's name, which is any text, or a pattern. In a pattern, `*` matches any text, `?` one
 * byte, and `[a-c]` or `[^a-c]` one byte of a class. A backslash takes the next character
 * literally. For their lengths, see docs/reference/limits.md#sizes.
 */
export type TopicSelector = string | { readonly pattern: string };

/** A message as a peer delivers it. An embedded peer receives its own only with `echo`. */
export interface Message {
  /**
   * The content as text. It is empty in the automatic messages of the `peer` command, except with
   * `udp`. For binary content, read `data` instead, since decoding it is slow.
   */
  readonly text: string;
  /**
   * Address of the peer that published it. It is undefined with `diffusion`, and in datagrams of
   * other programs.
   */
  readonly author: string | undefined;
  /** Address of the neighbor that passed it on; for a classic program, that of its connection. */
  readonly receivedFrom: string;
  /** Milliseconds since 1970, by the author's clock. */
  readonly sentAt: number;
  /** The same at every peer; `hash` in the logs. */
  readonly id: string;
  /** Fingerprint of the key that signed it, with TLS. */
  readonly signer: string | undefined;
  /** Only if it was published on a topic. */
  readonly topic?: string;
  /**
   * The bytes of a large message, which `text` reads as UTF-8. A message is large if it is binary,
   * is longer than about 1 kB, or has control characters and no topic.
   */
  readonly data?: Uint8Array;
}

/** A message that was published on a topic. */
export interface TopicMessage extends Message {
  /** The topic's name. */
  readonly topic: string;
}

/** Messages of one author that this peer will never get. Later ones follow in order. */
export interface Gap {
  /** Address of the peer that published them. */
  readonly author: string;
  /** Their number. Messages on topics that this peer does not subscribe to are not counted. */
  readonly missed: number;
  /**
   * False if the peer cannot tell which messages were for it, or cannot name all their topics.
   * `missed` is then a maximum.
   */
  readonly exact: boolean;
  /**
   * An unknown number of messages of any authors may be lost, because the members have forgotten
   * those authors. `author` is then empty, `missed` is 0, and `exact` is false.
   *
   * That can happen if thousands of authors, or all other members, have come and gone during a
   * partition.
   */
  readonly unknown?: true;
  /** The number for each topic, where `''` stands for no topic. It is empty unless `exact`. */
  readonly topics: Readonly<Record<string, number>>;
  /** Why the messages are lost. See docs/reference/limits.md#gaps. */
  readonly reason: 'expired' | 'refused' | 'unread';
}

/** What a peer could not hand over to a member that stays. Some of it may still have arrived. */
export interface Loss {
  /** The messages, including those that this peer held for other authors. */
  readonly messages: number;
  /** The lasting entries and deletions of the shared maps. */
  readonly entries: number;
}

/**
 * A peer does not deliver a message to its program after `ignore` or `reject`. After 5 rejected
 * messages it slows their author, and after 10 it disconnects the author if that is a neighbor.
 */
export type Verdict = 'accept' | 'ignore' | 'reject';

export type Validator = (message: TopicMessage) => Verdict | PromiseLike<Verdict>;

/** A node of the network. */
export interface Member {
  /** `IP:port` */
  readonly address: string;
}

/** A member with its name. */
export interface NamedMember extends Member {
  /** The address, unless the peer was given a name. */
  readonly name: string;
}

/** A row of the member list. */
export interface MemberInfo extends NamedMember {
  /** The labels that the member has given itself. */
  readonly tags: Tags;
  /** A member is a `suspect` after missed liveness requests, and has `left` after a clean exit. */
  readonly status: 'alive' | 'suspect' | 'dead' | 'left';
  /** The last measured round-trip time. */
  readonly rttMs?: number | undefined;
  /** The member's version of Hearsay. Undefined for a peer that has not described itself. */
  readonly version?: string | undefined;
  /** Only in the `member-update` event of a member that has restarted at another address. */
  readonly previousAddress?: string;
}

/** `null` removes a tag. */
export type TagChanges = Readonly<Record<string, string | null>>;

/** A peer to which this one is connected. */
export interface Neighbor extends Member {
  /** Fingerprint of its key, with TLS. */
  readonly fingerprint: string | undefined;
}

/** A neighbor that is gone, or a peer that a seed has removed. */
export interface LostMember extends Member {
  /** Why it is gone. */
  readonly reason: string;
}

/** The result of `forget`. */
export interface ForgetResult extends Member {
  /** False if the peer knew no key at that address. */
  readonly wasKnown: boolean;
}

export interface PublishResult {
  /** The number of neighbors that it was sent to; 0 if the peer is alone. */
  readonly sentTo: number;
  /** The other live peers that should get it. A short text without a topic has no such number. */
  readonly recipients?: number;
  /** Only with receipts: the other peers that have it. */
  readonly deliveredTo?: number;
  /** Only with receipts: the recipients that lack it; the reason is `silent` or their own. */
  readonly missing?: readonly (NamedMember & { readonly reason: string })[];
}

export interface PublishOptions {
  /** Only subscribers get the message. Default: all peers get it. */
  readonly topic?: string | undefined;
  /**
   * Whether to wait until the recipients confirm the message. Default: only for a large message,
   * and never in an embedded peer with `profile: 'lan'`, so that a dead member cannot hold it up.
   */
  readonly receipts?: boolean | undefined;
  /** The longest wait for receipts. Default: 30 s. */
  readonly timeout?: Duration | undefined;
  /** With receipts: at the start, and whenever a block was sent or a peer has the message. */
  readonly onProgress?: ((progress: PublishProgress) => void) | undefined;
}

export interface PublishProgress {
  /** The size of the message. */
  readonly bytes: number;
  /** Sent by this peer, to all neighbors together. */
  readonly sentBytes: number;
  /** The other peers that have the message so far. */
  readonly deliveredTo: number;
  /** The other live peers that should get it. */
  readonly recipients: number;
}

/** Stands for any one live member with all these tags, which may be the asking peer itself. */
export interface Role {
  /** The tags of the role, like `{ role: 'web' }`. */
  readonly tags: Tags;
}

export interface RequestOptions {
  /** The longest wait for the answer. Default: 3 s. */
  readonly timeout?: Duration | undefined;
  /** Ends the wait with an `AbortError`. A responder that has started goes on. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `ask`. */
export interface AskOptions extends RequestOptions {
  /** Only members with all these tags are asked. Default: all, this peer too. */
  readonly tags?: Tags | undefined;
  /** The longest wait for answers. Default: 3 s. */
  readonly timeout?: Duration | undefined;
  /** Called with each answer as it arrives. */
  readonly onAnswer?: ((answer: Answer) => void) | undefined;
}

/** The answer of one member to a request or a query. */
export interface Answer extends NamedMember {
  /** What the responder has returned. */
  readonly text: string;
  /** Only if the responder has returned bytes. `text` is then their UTF-8. */
  readonly data?: Uint8Array;
  /** Why there is no answer, or no whole one: `no handler`, `exit code 1`, … */
  readonly error?: string;
  /** Milliseconds since the query was sent. */
  readonly ms: number;
}

export interface AskResult {
  /** One answer for each member that has answered, including errors. */
  readonly answers: readonly Answer[];
  /** Live members with the tags that did not answer in time. */
  readonly silent: readonly NamedMember[];
  /** Members with the tags that count as dead, so the query did not wait for them. */
  readonly dead: readonly NamedMember[];
  /** Milliseconds that the query took. */
  readonly ms: number;
}

/** A request or a query, as the responder gets it. */
export interface Query {
  /** Identifies this request or query. */
  readonly id: string;
  /** The content as text. */
  readonly text: string;
  /** Only for a request with bytes. `text` is then their UTF-8. */
  readonly data?: Uint8Array | undefined;
  /** Address of the peer that asks. */
  readonly author: string;
  /** Fingerprint of the key that signed it, with TLS. */
  readonly signer?: string | undefined;
  /** The tags that it asks for. */
  readonly tags: Tags;
  /** How long it waits for answers. */
  readonly timeoutMs: number;
}

/**
 * Answers requests and queries with a text or bytes, within the limits in
 * docs/reference/limits.md#sizes. If it returns undefined, the asking peer gets the error `no
 * handler`. If it throws, the asking peer gets the exception's message as the error.
 */
export type Responder = (
  query: Query,
) => string | Uint8Array | undefined | PromiseLike<string | Uint8Array | undefined>;

/** About other peers in the whole network. The first listener starts the exchange of members. */
export interface MemberEvents {
  /** A member is new, or has returned after it had died or left. */
  'member-join': [member: MemberInfo];
  /** Other tags, a suspect that is alive, or a member that has restarted under its name. */
  'member-update': [member: MemberInfo];
  /** A member has missed liveness requests, and may be dead. */
  'member-suspect': [member: MemberInfo];
  /** A member has stopped answering. */
  'member-dead': [member: MemberInfo];
  /** A member has closed and said goodbye. */
  'member-left': [member: MemberInfo];
}

export interface MapChange<T = unknown> {
  /** The name of the map. */
  readonly map: string;
  /** The key that has changed. */
  readonly key: string;
  /** It is undefined if the key is gone. */
  readonly value: T | undefined;
  /** The address of the member that wrote or deleted the entry, or held it until now. */
  readonly author: string;
  /** Whether the entry ends when its author leaves or dies. */
  readonly ephemeral: boolean;
}

export interface MapSetOptions {
  /** Whether the entry ends when this member leaves or dies. Default: it lasts. */
  readonly ephemeral?: boolean | undefined;
}

export interface OwnerOptions {
  /**
   * Only members with all these tags can be the owner. `{}` means all members, including those that
   * do not run your program, such as a dashboard.
   */
  readonly tags: Tags;
  /** There is no owner unless this many of those members are alive. Default: no minimum. */
  readonly quorum?: number | undefined;
}

/** The figures of a node. A counter begins at 0 when the node starts. */
export interface NodeStats {
  /** Whether `/readyz` would succeed. */
  readonly ready: boolean;
  /** Open connections to and from other nodes. */
  readonly connections: number;
  /** Counts the connections that failed for a certificate, or a different `secret` or `network`. */
  readonly connectionsRefused: number;
  /** Counts the malformed or unexpected messages that the node dropped. */
  readonly messagesInvalid: number;
  /** Counts the messages that the node dropped because a receiver read too slowly. */
  readonly messagesUnsent: number;
  /** Counts the times that the process was blocked or suspended. */
  readonly pauses: number;
  /**
   * When the first certificate in the chain of `cert` expires, in seconds since 1970. It is missing
   * if none expires, as with a `secret`.
   */
  readonly certificateExpiryTimestampSeconds?: number;
}

/** The parts of a peer's memory budget, which docs/reference/limits.md explains. */
export type MemoryShare =
  | 'retained'
  | 'outgoing'
  | 'requests'
  | 'incoming'
  | 'unread'
  | 'responding'
  | 'clients'
  | 'subscriptions'
  | 'topics'
  | 'members'
  | 'maps';

/** The figures of a peer, beside those of every node. */
export interface PeerStats extends NodeStats {
  /** Includes this peer, and the members that have died or left in the last hour, up to a bound. */
  readonly members: Readonly<Record<MemberInfo['status'], number>>;
  /** Peers that this one is connected to. */
  readonly neighbors: number;
  /** Seeds with which this peer is registered. */
  readonly seedsRegistered: number;
  /** A majority of the seeds. It is 0 without seeds, and until they have answered or failed. */
  readonly seedsNeeded: number;
  /** Counts the messages that this peer published. */
  readonly messagesPublished: number;
  /** Does not count duplicates, or messages on topics that this peer does not subscribe to. */
  readonly messagesReceived: number;
  /** Counts the messages that were refused for their age, signature, rate or content. */
  readonly messagesRefused: number;
  /** Counts the messages of all gaps. */
  readonly messagesMissed: number;
  /** Counts the `gap` events. */
  readonly gaps: number;
  /** Counts the liveness requests that a neighbor did not answer. */
  readonly strikes: number;
  /** Counts the failed calls of the responder, the validators and the handlers of topics. */
  readonly handlerFailures: number;
  /** An estimate of the memory that each share holds. */
  readonly memoryBytes: Readonly<Record<MemoryShare, number>>;
  /** The bytes at which each share would be full, while the others stay as they are. */
  readonly memoryLimitBytes: Readonly<Record<MemoryShare, number>>;
  /** Open connections to the Redis port. This and the next two figures need the option `redis`. */
  readonly redisClients?: number;
  /** Counts the Redis clients that the peer disconnected, such as for lost or unread messages. */
  readonly redisDisconnects?: number;
  /** Counts the logins with a wrong password or user. */
  readonly redisLoginFailures?: number;
}

/** The figures of a seed, beside those of every node. */
export interface SeedStats extends NodeStats {
  /** Peers that the seed lists. */
  readonly peersListed: number;
  /** Peers that have registered, but that the seed does not list yet. */
  readonly peersUnlisted: number;
  /** Counts the peers that the seed removed from its list. */
  readonly peersRemoved: number;
  /** Counts the votes that found no majority, with `decide: 'majority'`. */
  readonly votesFailed: number;
}

/** The calls that both a `Peer` and a `ConnectedPeer` offer. */
export interface PeerCalls {
  /**
   * Sends a message to all other peers, or to the subscribers of a topic. It resolves when the
   * message is accepted, or with `receipts` when it is confirmed. Rejects with a `PublishError`.
   * For sizes and rates, see docs/reference/limits.md.
   *
   * - Without a topic, the content must not be empty. A text with a line break or another control
   *   character is then a large message, like one beyond about 1 kB.
   * - A peer waits for its `publishRate`, for the slow readers of the topic, and in its first 2
   *   seconds for a neighbor. Messages can wait while the memory budget has room.
   * - With `udp`, equal texts of two authors in the same second can count as one message. Put the
   *   address and a counter into the text.
   * - A peer with `diffusion` cannot use topics, large messages or queries, since they name it.
   */
  publish(content: string | Uint8Array, options?: PublishOptions): Promise<PublishResult>;
  /**
   * Sends a query to all members with the tags. Resolves when they have all answered, or the
   * timeout is over. For the size and the rate of queries, see docs/reference/limits.md.
   */
  ask(text: string, options?: AskOptions): Promise<AskResult>;
  /**
   * Sends a request to one member, given by name or address, and resolves to its answer. Rejects
   * with the code `UNKNOWN_MEMBER`, `MEMBER_UNAVAILABLE` (closing or dead) or `TIMEOUT`. For the
   * size of a request and its longest timeout, see docs/reference/limits.md#sizes.
   *
   * With `{ tags }`, it asks the member with these tags that has the fewest open requests of this
   * peer, and a suspect only if there is no other. A request that has certainly not started goes to
   * another member. One that may have started is never repeated, and its error is `unconfirmed`.
   */
  request(
    member: string | Member | Role,
    content: string | Uint8Array,
    options?: RequestOptions,
  ): Promise<Answer>;
  /**
   * Sets or removes tags of the peer, and resolves to all its tags. For their size, see
   * docs/reference/limits.md#sizes.
   */
  setTags(changes: TagChanges): Promise<Tags>;
  /**
   * All members with fresh round-trip times, this peer first. It includes the members that have
   * died or left in the last hour.
   */
  fetchMembers(): Promise<MemberInfo[]>;
  /**
   * Forgets the TLS key at an `IP:port`, so that a member can return there with a new key. Call it
   * at each peer that has refused the member. A network with a `secret` or `ca` never needs it.
   */
  forget(address: string): Promise<ForgetResult>;
}
