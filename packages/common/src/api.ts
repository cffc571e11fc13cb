/**
 * The data that the users of a peer give and get. The agent, the control socket and the library all
 * use these types. The file is shipped as a part of the library's declarations, so it must import
 * nothing, and all that it exports is public.
 */

/** Milliseconds, or a text such as `'500ms'`, `'5s'`, `'2m'`. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h'}`;

export type Tags = Readonly<Record<string, string>>;

/** A message as a peer delivers it. An embedded peer does not receive its own. */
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

/** About other peers in the whole network. The first listener starts the exchange of members. */
export interface MemberEvents {
  'member-join': [member: MemberInfo];
  /** Other tags or another name, or a suspect that is alive. */
  'member-update': [member: MemberInfo];
  'member-suspect': [member: MemberInfo];
  'member-dead': [member: MemberInfo];
  'member-left': [member: MemberInfo];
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
