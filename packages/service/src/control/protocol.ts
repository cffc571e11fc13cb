/**
 * The protocol of the control socket: one JSON object per line. Its methods and results are those
 * of the agent. docs/reference/protocol-extensions.md describes it.
 */

import type { Answer, Gap, MapChange, Message, Tags } from '@hearsay/common/api';
import { isBytes } from '@hearsay/common/bytes';
import { quote } from '@hearsay/common/control-characters';
import { type Fields, isObject } from '@hearsay/common/json';
import { pluralize } from '@hearsay/common/pluralize';
import { failure, type Result, success } from '@hearsay/common/result';
import { withLazyText } from '../text-memory.js';
import type { AgentError, AgentEvent } from '../types.js';
import * as is from '../wire/field-checks.js';

/** The version changes only if a client of the previous version would fail. */
export const protocolVersion = 1;

export const CONTROL_LIMITS = {
  clientsMax: 64,
  /** Bytes of one request: 16 MiB of content fit in Base64. */
  requestBytesMax: 25_165_824,
  /** Bytes of the unfinished requests of all clients together. */
  unfinishedBytesMax: 67_108_864,
  /** Bytes of results, changes and other events that wait for one client to read them. */
  unreadBytesMax: 67_108_864,
} as const;

export type ControlLimits = Readonly<Record<keyof typeof CONTROL_LIMITS, number>>;

export interface ControlFailure extends Omit<AgentError, 'code'> {
  readonly code: AgentError['code'] | 'INVALID_REQUEST' | 'TOO_MANY_CLIENTS' | 'TOO_MANY_REQUESTS';
}

/** The greeting is the first line that the peer sends. */
export interface Greeting {
  readonly protocol: number;
  readonly address: string;
  readonly name: string;
  /** The peer closes the connection after this line. */
  readonly error?: ControlFailure;
}

/** A parameter has a JSON type. The agent checks its value. */
const text = { type: 'string', check: is.text };
const number = { type: 'number', check: (value: unknown) => typeof value === 'number' };
const boolean = { type: 'boolean', check: is.boolean };
const tags = { type: 'object', check: isObject as is.Check<Tags> };
const names = is.where(is.listOf(is.text), ({ length }) => length <= 256);
const only = {
  type: 'object with up to 256 "topics" and "patterns"',
  check: is.objectOf({ topics: names, patterns: names }),
};
export type Only = is.Checked<typeof only.check>;
const json = { type: 'value', check: (_value: unknown): _value is unknown => true };

/** A request must have exactly one of the parameters that are marked in this way. */
const main = <P>(parameter: P) => ({ ...parameter, isMain: true });
const content = { text: main(text), base64: main(text) };

const parameters = {
  ping: {},
  members: {},
  publish: {
    ...content,
    timeoutMs: number,
    topic: text,
    receipts: boolean,
    waits: boolean,
    run: number,
  },
  ask: { text: main(text), tags, timeoutMs: number },
  request: { member: text, tags, ...content, timeoutMs: number },
  setTags: { tags: main(tags) },
  // A client gets gaps only if it asks for them.
  monitor: { gaps: boolean, pattern: text, only },
  leave: {},
  forget: { address: main(text) },
  mapList: { map: text, key: text },
  mapSet: { map: text, key: text, value: main(json), base64: main(text), ephemeral: boolean },
  mapDelete: { map: text, key: text },
  mapWatch: { map: main(text) },
};

type Parameter<T> = { type: string; check: is.Check<T>; isMain?: boolean };
type Declared = typeof parameters;
export type Method = keyof Declared;

export type Params<M extends Method> = {
  [Name in keyof Declared[M]]?: Declared[M][Name] extends Parameter<infer T>
    ? T | undefined
    : never;
};

export type Request = { [M in Method]: { method: M; params: Params<M> } }[Method];

/** Unknown names are errors: with `tag` instead of `tags`, a query would go to all members. */
export function readRequest(fields: Fields): Result<Request, string> {
  const shown = (name: string) => quote(name.slice(0, 40));
  const { id: _, method, params = {}, ...rest } = fields;
  if (typeof method !== 'string' || !Object.hasOwn(parameters, method)) {
    return failure(`"method" must be one of ${Object.keys(parameters).join(', ')}`);
  }
  const [misplaced] = Object.keys(rest);
  if (misplaced !== undefined) return failure(`move ${shown(misplaced)} into "params"`);
  if (!isObject(params)) return failure('"params" must be an object');
  const declared: Record<string, Parameter<unknown>> = parameters[method as Method];
  for (const [name, value] of Object.entries(params)) {
    if (!Object.hasOwn(declared, name)) {
      const known = Object.keys(declared).join(', ') || 'none';
      return failure(`${method} has no parameter ${shown(name)}: it takes ${known}`);
    }
    const { type, check } = declared[name] as Parameter<unknown>;
    if (!check(value)) return failure(`"${name}" must be a JSON ${type}`);
  }
  const needed = Object.keys(declared).filter((name) => declared[name]?.isMain);
  if (needed.length > 0 && needed.filter((name) => name in params).length !== 1) {
    const names = needed.map((name) => `"${name}"`).join(' or ');
    return failure(`${method} needs ${needed.length > 1 ? 'either ' : ''}${names} in "params"`);
  }
  const { base64 = '' } = params as { base64?: string };
  // Node skips what is not Base64, which would send other bytes in silence.
  if (Buffer.from(base64, 'base64').toString('base64') !== base64)
    return failure('"base64" is invalid: use standard Base64 with padding, in one line');
  return success({ method, params } as Request);
}

/** A line from the peer after the greeting. An error without an `id` ends the connection. */
export type ControlLine =
  | { readonly id: unknown; readonly result: unknown }
  | { readonly id: unknown; readonly update: unknown }
  | { readonly id?: unknown; readonly error: ControlFailure }
  | JsonEvent
  | ChangeEvent;

/** It has one of `value`, `base64` and `deleted`. */
export interface JsonChange extends Omit<MapChange, 'value'> {
  readonly value?: unknown;
  readonly base64?: string;
  readonly deleted?: true;
}

export interface ChangeEvent {
  readonly event: 'change';
  readonly change: JsonChange;
}

/** A large message has `bytes`, and either `text` or `base64`. */
interface JsonMessage extends Omit<Message, 'text' | 'data'> {
  readonly text?: string;
  readonly base64?: string;
  readonly bytes?: number;
}

export type JsonEvent =
  | Exclude<AgentEvent, { event: 'message' }>
  | { readonly event: 'message'; readonly message: JsonMessage };

export function eventFromJson(event: JsonEvent): AgentEvent {
  if (event.event !== 'message') return event;
  const { text = '', base64, bytes, ...rest } = event.message;
  if (bytes === undefined) return { event: 'message', message: { ...rest, text } };
  const data = base64 === undefined ? Buffer.from(text) : Buffer.from(base64, 'base64');
  return { event: 'message', message: { ...rest, text: data.toString(), data } };
}

/** An answer of bytes has `base64`, and an empty `text` for clients that do not know that field. */
export type JsonAnswer = Omit<Answer, 'data'> & { readonly base64?: string };

export function answerToJson(answer: Answer): JsonAnswer {
  const { address, name, data, error, ms } = answer;
  if (data === undefined) return answer;
  return { address, name, text: '', base64: base64Of(data), ...(error && { error }), ms };
}

export function answerFromJson({ base64, ...answer }: JsonAnswer): Answer {
  if (base64 === undefined) return answer;
  const data = Buffer.from(base64, 'base64');
  return withLazyText({ ...answer, data }, data);
}

export function changeToJson({ map, key, value, ...rest }: MapChange): JsonChange {
  const content = isBytes(value) ? { base64: base64Of(value) } : { value };
  return { map, key, ...(value === undefined ? { deleted: true } : content), ...rest };
}

/** A shell gets a text without its quotes. */
export function valueText(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export function gapText({ author, missed, exact, unknown, reason }: Gap): string {
  if (unknown) return `an unknown number of messages from forgotten authors (${reason})`;
  return `${exact ? '' : 'up to '}${pluralize(missed, 'message')} from ${author} (${reason})`;
}

export function base64Of({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString('base64');
}

export function encodeLine(line: object): Uint8Array {
  return Buffer.from(`${JSON.stringify(line)}\n`);
}
