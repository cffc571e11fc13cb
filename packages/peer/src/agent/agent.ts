/**
 * What a peer offers beyond the assignment: members, topics, queries and large messages. The
 * library, the control socket and the handlers all use this interface.
 *
 * Callbacks run inside the peer, possibly before the call that takes them returns. They must not
 * throw, so code of a user has to be deferred.
 */
import type { NodeId } from '@hearsay/common/address';
import type { MemberStatus, Tags, TopicLimits } from '@hearsay/common/protocol/agent-message';
import type { Result } from '@hearsay/common/result';
import type { DeliveredMessage } from '../gossip/gossip.js';

export interface Agent {
  /**
   * The members as this peer knows them now, itself first, with those that are dead or have left.
   * Sends nothing. Until a peer of the network uses the agent, others have only an address.
   */
  members(): Member[];
  /** The same, after the member list has arrived and round-trip times were measured. */
  refreshMembers(done: (members: Member[]) => void): void;
  /** Starts the exchange of member lists in the whole network; it goes on from then on. */
  watchMembers(): void;
  /** Sets tags, and removes those whose value is null. @returns all tags. */
  setTags(changes: Readonly<Record<string, string | null>>): Result<Tags, AgentError>;
  /** The topics that this peer subscribes to. */
  readonly topics: readonly string[];
  /** Subscribing again replaces the limits. */
  subscribe(topic: string, limits?: TopicLimits): Result<undefined, AgentError>;
  unsubscribe(topic: string): void;
  /**
   * Events about members need `watchMembers`. Messages without a text are left out.
   * @returns a function that removes the listener.
   */
  listen(listener: (event: AgentEvent) => void): () => void;
  /** Calls `done` once; for a large message, when all recipients have it or the time is over. */
  publish(
    content: string | Uint8Array,
    options: PublishOptions,
    done: (result: Result<PublishResult, AgentError>) => void,
  ): void;
  /** Calls `done` once: when all members with the tags have answered, or the time is over. */
  ask(
    text: string,
    options: QueryOptions,
    done: (result: Result<QueryResult, AgentError>) => void,
  ): void;
  /** Responders are tried in turn. @returns a function that removes this one. */
  respond(responder: Responder): () => void;
  /** Replaces the validator of a topic; undefined removes it. */
  validate(topic: string, validator: Validator | undefined): Result<undefined, AgentError>;
}

export interface AgentError {
  readonly code:
    | 'TEXT_TOO_LONG'
    | 'INVALID_TEXT'
    | 'TOO_MANY_MESSAGES'
    | 'INVALID_OPTION'
    | 'CLOSED';
  /** The cause and the remedy. */
  readonly message: string;
  /** The message or query had gone out before the error. */
  readonly unconfirmed?: true;
}

export interface NamedPeer {
  readonly address: NodeId;
  /** The address, unless the peer was given a name. */
  readonly name: string;
}

export interface Member extends NamedPeer {
  readonly tags: Tags;
  readonly status: MemberStatus;
  /** The last measured round-trip time. */
  readonly rttMs: number | undefined;
  /** Undefined for a peer that has not described itself, such as a classic program. */
  readonly version: string | undefined;
}

export interface AgentMessage extends DeliveredMessage {
  readonly topic?: string;
  /** The bytes of a message that was fetched in blocks; `text` is their reading as UTF-8. */
  readonly data?: Uint8Array;
}

export interface Query {
  readonly id: string;
  readonly text: string;
  /** The peer that asks. */
  readonly author: NodeId;
  /** The tags that it asks for. */
  readonly tags: Tags;
  /** How long it waits for answers. */
  readonly timeoutMs: number;
}

/** `update`: other tags or another name, or a suspect that is alive. */
export type MemberEventName = 'join' | 'update' | 'suspect' | 'dead' | 'left';

export type AgentEvent =
  /** Also for the messages that this peer has published through `publish`. */
  | { readonly event: 'message'; readonly message: AgentMessage }
  /** Only about other peers. */
  | { readonly event: MemberEventName; readonly member: Member }
  /** Only for queries that ask for the tags of this peer. */
  | { readonly event: 'query'; readonly query: Query };

export interface PublishOptions {
  readonly topic?: string | undefined;
  /** The longest wait for the recipients of a large message. */
  readonly timeoutMs?: number | undefined;
  /** For a large message: at the start, and whenever a peer has it or a block was sent. */
  readonly onProgress?: ((progress: PublishProgress) => void) | undefined;
}

export interface PublishProgress {
  readonly bytes: number;
  /** Sent by this peer, to all neighbors together. */
  readonly sentBytes: number;
  /** Other peers that have the message. */
  readonly deliveredTo: number;
  /** Other peers that should get it. */
  readonly recipients: number;
}

export interface PublishResult {
  /** The number of neighbors that it was sent to. */
  readonly sentTo: number;
  /** Live members that subscribe, without this peer. Absent for a message of the assignment. */
  readonly recipients?: number;
  /** Only for a large message: the other peers that have it. */
  readonly deliveredTo?: number;
  /** Only for a large message: the recipients that lack it; `silent`, or another reason. */
  readonly missing?: readonly (NamedPeer & { readonly reason: string })[];
}

export interface QueryOptions {
  /** Only members with all these tags are asked. */
  readonly tags?: Tags | undefined;
  readonly timeoutMs?: number | undefined;
  readonly onAnswer?: ((answer: Answer) => void) | undefined;
}

export interface Reply {
  /** Cut off after `answerBytesMax`, which `error` then says. */
  readonly text: string;
  /** Why there is no answer, or no whole one: `no handler`, `exit code 1`, … */
  readonly error?: string;
}

export interface Answer extends NamedPeer, Reply {
  /** Since the query was sent. */
  readonly ms: number;
}

export interface QueryResult {
  readonly answers: readonly Answer[];
  /** Live members with the tags that did not answer in time. */
  readonly silent: readonly NamedPeer[];
  /** Members with the tags that count as dead, so the query did not wait for them. */
  readonly dead: readonly NamedPeer[];
  readonly ms: number;
}

/** Returns false if the query is not for it. Otherwise it may call `reply`, once. */
export type Responder = (query: Query, reply: (reply: Reply) => void) => boolean;

/** `ignore` and `reject` neither deliver nor forward; `reject` also counts against the sender. */
export type Verdict = 'accept' | 'ignore' | 'reject';

/** Without a verdict within `validationMs`, the message is ignored. */
export type Validator = (message: AgentMessage, decide: (verdict: Verdict) => void) => void;
