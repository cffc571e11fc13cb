/**
 * The messages of the extension `agent`: members, queries, requests and answers. Most of them end
 * with JSON, in which unknown fields are ignored. Decoding never throws.
 */

import { type NodeId, parseNodeId } from '@hearsay/common/address';
import { parseObject } from '@hearsay/common/json';
import {
  isKey,
  isPrintable,
  isTopicKey,
  type Profile,
} from '@hearsay/common/protocol/member-profile';
import { SERVICE_LIMITS } from '../limits.js';
import * as is from './field-checks.js';
import { marksIn } from './member-record.js';
import { areTerms } from './topics-frame.js';

export const agentExtension = 'agent';

/** Of two claims about one incarnation, the later in this list wins. */
export const memberStatuses = ['alive', 'suspect', 'dead', 'left'] as const;

export type MemberStatus = (typeof memberStatuses)[number];

const isTags = is.recordOf(isKey, isPrintable);
const isTopics = is.recordOf(isTopicKey, areTerms);

const isProfile = is.objectOf({
  version: isPrintable,
  run: is.integer,
  name: is.optional(isPrintable),
  tags: is.optional(isTags),
  topics: is.optional(isTopics),
});

const isQuery = is.objectOf({
  text: is.text,
  tags: isTags,
  ms: is.positiveUpTo(SERVICE_LIMITS.queryMsMax),
  /** The author has sent the query to every member itself. */
  direct: is.mark,
});

/** This identifies a request, and the only process that may run it. */
export type RequestKey = readonly [run: number, number: number, receiverRun: number];
export const isRequestKey = is.where(
  is.tupleOf<RequestKey>(is.integer, is.integer, is.integer),
  (key) => key.length === 3,
);

/** UTF-8 cannot hold half of a surrogate pair, so a text that has one travels in UTF-16. */
const encodings = ['bytes', 'utf8', 'utf16le'] as const;
export type Part = readonly [index: number, totalBytes: number, (typeof encodings)[number]];

/** In a `direct` frame, these rare fields follow the others in an object. */
export const extraDirectFields = {
  /** The bytes of this message are one part of a long content, or the bytes of an answer. */
  part: is.optional(
    is.where(
      is.tupleOf<Part>(is.count, is.count, is.oneOf(...encodings)),
      (part) => part.length === 3,
    ),
  ),
  /** The member has not started the request, and never will. The answer's `error` says why. */
  declined: is.mark,
};

const isDirectBody = is.objectOf({
  text: is.text,
  error: is.optional(isPrintable),
  /** The text goes on in the next part. */
  more: is.mark,
  /** This is the receipt of that many consecutive messages of a stream, from `id` on. */
  count: is.optional(is.positiveUpTo(SERVICE_LIMITS.receiptMessagesMax)),
  /** The timeout of a request, and whether its text is the Base64 of bytes. */
  ms: is.optional(is.positiveUpTo(SERVICE_LIMITS.queryMsMax)),
  base64: is.mark,
  once: is.optional(isRequestKey),
  /** Each request has this mark. */
  takesParts: is.mark,
  ...extraDirectFields,
});

/** `Member:status:ip:port:incarnation:profile` */
export interface MemberClaim {
  readonly kind: 'member';
  readonly status: MemberStatus;
  readonly address: NodeId;
  readonly incarnation: number;
  readonly profile: Profile;
  /** The text after the status, as the member wrote and signed it. */
  readonly record: string;
}

export type QueryBody = is.Checked<typeof isQuery>;

/** `Query:ts:ip:port:n:body`, for all peers that offer the extension. */
export interface Broadcast {
  readonly kind: 'broadcast';
  readonly timestamp: string;
  readonly author: NodeId;
  readonly number: number;
  readonly body: QueryBody;
}

/** `Type:id:ip:port:body`, for one peer: an answer, a receipt or a request. */
export interface DirectMessage {
  readonly kind: 'direct';
  readonly type: 'Answer' | 'Request';
  readonly id: string;
  readonly from: NodeId;
  readonly body: is.Checked<typeof isDirectBody>;
  /** The bytes of a request or a part, whose text is then empty. A line has them in Base64. */
  readonly data?: Buffer | undefined;
}

/** The message in the form that a line can hold. */
export function withBase64({ data, ...message }: DirectMessage): DirectMessage {
  if (data === undefined) return message;
  return { ...message, body: { ...message.body, text: data.toString('base64'), base64: true } };
}

/** Undoes `withBase64`. */
export function withData(message: DirectMessage): DirectMessage {
  const { base64, text, ...rest } = message.body;
  if (base64 !== true) return message;
  return { ...message, body: { ...rest, text: '' }, data: Buffer.from(text, 'base64') };
}

export const queryTitle = 'Query:';
export const probeTitle = 'Member Probe:';
export const probeAnswers = { here: 'Member Here', absent: 'Member Absent' } as const;

export type AgentWireMessage =
  | MemberClaim
  /** `Members:sum` */
  | { readonly kind: 'members'; readonly sum: string }
  /** `Member Probe:run` asks for one run at an address, and gets one of the `probeAnswers`. */
  | { readonly kind: 'probe'; readonly run: number }
  /** `Member Unreached:ip:port:incarnation`: a probe of that record got no answer. */
  | { readonly kind: 'unreached'; readonly address: NodeId; readonly incarnation: number }
  | Broadcast
  | DirectMessage;

const address = String.raw`((?:[\d.]+|\[[^\]]*\]):\d{1,5})`;
const json = String.raw`(\{.*\})(?::Signed:[\w-]+:[\w-]+)?`;
const id = '([0-9a-f]{16})';
const wholeText = (source: string) => new RegExp(`^${source}$`, 's');
const memberPattern = wholeText(String.raw`Member:(\w+):(${address}:(\d{1,15}):${json})`);
const broadcastPattern = wholeText(
  String.raw`${queryTitle}(\d{1,12}\.\d{1,9}):${address}:(\d{1,15}):${json}`,
);
const titlePattern = /^(?:Members?|Member (?:Probe|Unreached)|Query|Answer|Request):/;
const directPattern = wholeText(`(Answer|Request):${id}:${address}:${json}`);
const sumPattern = wholeText('Members:([0-9a-f]{8})');
const probePattern = wholeText(String.raw`${probeTitle}(-?\d{1,15})`);
const unreachedPattern = wholeText(String.raw`Member Unreached:${address}:(\d{1,15})`);

export function hasAgentTitle(text: string): boolean {
  return titlePattern.test(text);
}

/** Undefined if the text is no message of this extension. */
export function decodeAgentMessage(text: string): AgentWireMessage | undefined {
  const [, sum] = sumPattern.exec(text) ?? [];
  if (sum !== undefined) return { kind: 'members', sum };
  return decodeBroadcast(text) ?? decodeMember(text) ?? decodeDirect(text) ?? decodeProbe(text);
}

function decodeProbe(text: string): AgentWireMessage | undefined {
  const [, run] = probePattern.exec(text) ?? [];
  if (run !== undefined) return { kind: 'probe', run: Number(run) };
  const [, addressText = '', number] = unreachedPattern.exec(text) ?? [];
  const member = parseNodeId(addressText);
  if (member === undefined) return undefined;
  return { kind: 'unreached', address: member, incarnation: Number(number) };
}

function decodeMember(text: string): MemberClaim | undefined {
  const [, word, record = '', addressText = '', number, body = ''] = memberPattern.exec(text) ?? [];
  const status = memberStatuses.find((one) => one === word);
  const [member, fields] = [parseNodeId(addressText), body && parseObject(body)];
  if (status === undefined || member === undefined || !isProfile(fields)) return;
  const profile = { ...fields, ...marksIn(body) } as Profile;
  return { kind: 'member', status, address: member, incarnation: Number(number), profile, record };
}

function decodeBroadcast(text: string): Broadcast | undefined {
  const [, timestamp = '', addressText = '', number, body] = broadcastPattern.exec(text) ?? [];
  const [author, fields] = [parseNodeId(addressText), body && parseObject(body)];
  if (author === undefined || !isQuery(fields)) return;
  return { kind: 'broadcast', timestamp, author, number: Number(number), body: fields };
}

function decodeDirect(text: string): DirectMessage | undefined {
  const [, type, id = '', addressText = '', body] = directPattern.exec(text) ?? [];
  const [from, fields] = [parseNodeId(addressText), body && parseObject(body)];
  if (from === undefined || !isDirectBody(fields)) return;
  return { kind: 'direct', type, id, from, body: fields } as DirectMessage;
}

/** Without a signature, except for a claim, whose record contains it. */
export function encodeAgentMessage(message: AgentWireMessage): string {
  switch (message.kind) {
    case 'member':
      return `Member:${message.status}:${message.record}`;
    case 'members':
      return `Members:${message.sum}`;
    case 'probe':
      return `${probeTitle}${message.run}`;
    case 'unreached':
      return `Member Unreached:${message.address}:${message.incarnation}`;
    case 'broadcast': {
      const { timestamp, author, number, body } = message;
      return `${queryTitle}${timestamp}:${author}:${number}:${JSON.stringify(body)}`;
    }
    case 'direct':
      return `${message.type}:${message.id}:${message.from}:${JSON.stringify(message.body)}`;
  }
}
