/** The types of the agent's calls that are not public. The public ones are in common's api.ts. */
import type { NodeId } from '@hearsay/common/address';
import type * as api from '@hearsay/common/api';
import type { Result } from '@hearsay/common/result';
import type { Reader } from './memory/reader.js';

export interface AgentError {
  readonly code:
    | 'TEXT_TOO_LONG'
    | 'INVALID_TEXT'
    | 'TOO_MANY_MESSAGES'
    | 'INVALID_OPTION'
    | 'UNKNOWN_MEMBER'
    | 'MEMBER_UNAVAILABLE'
    | 'INVALID_ENTRY'
    | 'MAPS_FULL'
    | 'NOT_SAVED'
    | 'TIMEOUT'
    | 'CLOSED';
  /** The message names the cause and the remedy. */
  readonly message: string;
  /** The message or query had been sent before the error occurred. */
  readonly unconfirmed?: true;
}

/** Receives the result of a call, exactly once. */
export type Done<T> = (result: Result<T, AgentError>) => void;

/** The public options, with their timeout as a number of milliseconds. */
type InMs<Options> = Omit<Options, 'timeout'> & { readonly timeoutMs?: number | undefined };

/** Lets a caller give up a request or a query. The caller ignores its later result. */
export interface Cancellation {
  isCancelled: boolean;
  /** This is set once the call has been sent. It ends the wait for answers. */
  stop?: () => void;
}

export interface RequestOptions {
  readonly timeoutMs?: number | undefined;
  readonly cancellation?: Cancellation | undefined;
}

export type QueryOptions = RequestOptions & Pick<api.AskOptions, 'tags' | 'onAnswer'>;

/** The name or address of a member, or the tags of the members of which any may answer. */
export type Target = string | api.Role;

export interface PublishOptions extends InMs<Omit<api.PublishOptions, 'receipts'>> {
  /** `large` waits for the receipts of a large message only, whatever the profile. */
  readonly receipts?: boolean | 'large' | undefined;
  /** If true, a message that comes too early waits in a queue. Otherwise it is refused. */
  readonly waitsForTurn?: boolean;
  /** The message is not the program's own, but that of a client of the Redis port. */
  readonly isOfClient?: boolean | undefined;
  /** The reader whose code makes the call, such as a handler. */
  readonly caller?: Reader | undefined;
}

/** A checked message that has not been sent yet. */
export interface Checked {
  /** The key of the topic and its name. The content is packed for that key. */
  readonly topic: string | undefined;
  readonly name: string | undefined;
  readonly content: string | Uint8Array;
  /** Whether the content is bytes, or a text that no line can hold. Subscribers then get `data`. */
  readonly isLarge: boolean;
  readonly wantsReceipt: boolean;
  readonly bytes: number;
  /** The size of the content before it was packed, which limits and the log count. */
  readonly givenBytes: number;
  readonly options: PublishOptions;
  readonly caller: Reader | undefined;
  readonly done: Done<api.PublishResult>;
}

/** A message or a query without its content. */
export interface Envelope extends Omit<api.Message, 'text' | 'topic' | 'data'> {
  readonly author: NodeId;
}

export interface Sent {
  readonly id: string;
  readonly sentAt: number;
  readonly sentTo: number;
}

export interface MapWrite extends api.MapSetOptions {
  readonly map: string;
  readonly key: string;
  /** A deletion lacks this field. */
  readonly value?: unknown;
}

export type MemberEventName = 'join' | 'update' | 'suspect' | 'dead' | 'left';

export type AgentEvent =
  /** This includes the messages that this peer has published through `publish`. */
  | { readonly event: 'message'; readonly message: api.Message }
  /** A gap comes at its place among the messages of its author. */
  | { readonly event: 'gap'; readonly gap: api.Gap }
  /** The member is another peer, except in the update that retracts this peer's former run. */
  | { readonly event: MemberEventName; readonly member: api.MemberInfo }
  /** Only queries that ask for the tags of this peer are reported. */
  | { readonly event: 'query'; readonly query: api.Query };

/** If the content is longer than its receiver takes, that gets an `error`. */
export interface Reply extends Pick<api.Answer, 'text' | 'data' | 'error'> {
  /** No responder has started the request, so another member may get it. */
  readonly declined?: true;
}

/**
 * Returns false if it does not handle the query. Otherwise it may call `reply` once.
 * @param bytesMax the longest answer that the asking peer takes.
 */
export type Responder = (
  query: api.Query,
  reply: (reply: Reply) => void,
  bytesMax: number,
) => boolean;

/** A message is ignored if it has no verdict within `validationMs`. */
export type Validator = (message: api.TopicMessage, decide: (verdict: api.Verdict) => void) => void;
