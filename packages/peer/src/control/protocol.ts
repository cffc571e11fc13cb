/**
 * The protocol of the control socket: one JSON object per line. Its methods and results are those
 * of the agent. docs/DAILY-USE.md describes it.
 */
import { isUtf8 } from 'node:buffer';
import type {
  Answer,
  AskResult,
  MemberInfo,
  Message,
  PublishProgress,
  PublishResult,
  Tags,
} from '@hearsay/common/api';
import type { AgentError, AgentEvent } from '../agent/types.js';

/** Changes only if a client of the previous version would fail. */
export const protocolVersion = 1;

export const CONTROL_LIMITS = {
  clientsMax: 64,
  /** Bytes of one request: 16 MB of content fit in Base64. */
  requestBytesMax: 25_165_824,
  /** Bytes of the unfinished requests of all clients together. */
  unfinishedBytesMax: 67_108_864,
  /** Requests of one client that wait for their result. */
  requestsMax: 64,
  /** Lines and bytes that wait for one client to read them. */
  unreadLinesMax: 10_000,
  unreadBytesMax: 67_108_864,
} as const;

export type ControlLimits = Readonly<Record<keyof typeof CONTROL_LIMITS, number>>;

export interface ControlFailure {
  readonly code: AgentError['code'] | 'INVALID_REQUEST' | 'TOO_MANY_CLIENTS' | 'TOO_MANY_REQUESTS';
  /** The cause and the remedy. */
  readonly message: string;
}

/** The first line from the peer. */
export interface Greeting {
  readonly protocol: number;
  readonly address: string;
  readonly name: string;
  /** The peer closes the connection after this line. */
  readonly error?: ControlFailure;
}

export interface Methods {
  ping: { params: object; result: object };
  members: { params: object; result: MemberInfo[] };
  publish: {
    params: {
      text?: string;
      base64?: string;
      topic?: string | undefined;
      timeoutMs?: number | undefined;
    };
    update: PublishProgress;
    result: PublishResult;
  };
  ask: {
    params: { text: string; tags?: Tags | undefined; timeoutMs?: number | undefined };
    update: Answer;
    result: AskResult;
  };
  setTags: { params: { tags: Readonly<Record<string, string | null>> }; result: Tags };
  /** Events follow the result, which names the peer's subscriptions. */
  monitor: { params: object; result: { topics: readonly string[] } };
  leave: { params: object; result: object };
}

export type Method = keyof Methods;

/** A line from the peer after the greeting. An error without an `id` ends the connection. */
export type ControlLine =
  | { readonly id: unknown; readonly result: unknown }
  | { readonly id: unknown; readonly update: unknown }
  | { readonly id?: unknown; readonly error: ControlFailure }
  | JsonEvent;

/** A large message has `bytes`, and either `text` or `base64`. */
interface JsonMessage extends Omit<Message, 'text' | 'data'> {
  readonly text?: string;
  readonly base64?: string;
  readonly bytes?: number;
}

export type JsonEvent =
  | Exclude<AgentEvent, { event: 'message' }>
  | { readonly event: 'message'; readonly message: JsonMessage };

/** Each takes six bytes in JSON. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const binaryPattern = /[\0-\x08\x0b\x0e-\x1f]/;

export function eventToJson(event: AgentEvent): JsonEvent {
  if (event.event !== 'message' || event.message.data === undefined) return event;
  // Not spread: reading `text` decodes the bytes, which is slow for binary ones.
  const { data, author, receivedFrom, sentAt, id, signer, topic } = event.message;
  const rest = { author, receivedFrom, sentAt, id, signer, ...(topic !== undefined && { topic }) };
  const isText = isUtf8(data) && !binaryPattern.test(event.message.text);
  const content = isText ? { text: event.message.text } : { base64: base64Of(data) };
  return { event: 'message', message: { ...rest, bytes: data.length, ...content } };
}

export function eventFromJson(event: JsonEvent): AgentEvent {
  if (event.event !== 'message') return event;
  const { text = '', base64, bytes, ...rest } = event.message;
  if (bytes === undefined) return { event: 'message', message: { ...rest, text } };
  const data = base64 === undefined ? Buffer.from(text) : Buffer.from(base64, 'base64');
  return { event: 'message', message: { ...rest, text: data.toString(), data } };
}

export function base64Of(bytes: Uint8Array): string {
  return bufferOf(bytes).toString('base64');
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}

export function encodeLine(line: object): Uint8Array {
  return Buffer.from(`${JSON.stringify(line)}\n`);
}
