/**
 * The messages of the extension `agent`: members, topics, queries and large messages. Each ends
 * with JSON, in which unknown fields are ignored. Decoding never throws.
 */
import { type NodeId, parseNodeId } from '../address.js';
import type { Tags } from '../api.js';
import { type Fields, isObject, parseObject } from '../json.js';
import { LIMITS } from '../limits.js';

export const agentExtension = 'agent';

export interface TopicLimits {
  /** Messages per second and author. */
  readonly rate?: number | undefined;
  /** Bytes of one message. */
  readonly size?: number | undefined;
}

/** What a member says about itself. */
export interface Profile {
  readonly version: string;
  readonly name?: string | undefined;
  readonly tags?: Tags | undefined;
  readonly topics?: Readonly<Record<string, TopicLimits>> | undefined;
  /** The start time of its process, in the records of other members. Older versions omit it. */
  readonly run?: number | undefined;
  /** It has a neighbor that offers this extension, but no streams. */
  readonly hasOldNeighbor?: true | undefined;
  /** The hash of its topic list, if the record has no room for all its topics. */
  readonly topicsHash?: string | undefined;
}

/** Of two claims about one incarnation, the later in this list wins. */
export const memberStatuses = ['alive', 'suspect', 'dead', 'left'] as const;

export type MemberStatus = (typeof memberStatuses)[number];

/** `Member:status:ip:port:incarnation:profile` */
export interface MemberClaim {
  readonly kind: 'member';
  readonly status: MemberStatus;
  readonly address: NodeId;
  readonly incarnation: number;
  readonly profile: Profile;
  /** The text after the status, as the member wrote and signed it. */
  readonly record: string;
  /** The topic list with the record's hash, once it is known. The profile then has all topics. */
  readonly topicsText?: string | undefined;
}

/** These fields tie a broadcast to its author's stream. */
interface StreamFields {
  readonly run?: number | undefined;
  /** The real topic, if `topic` is a stand-in that older versions accept. */
  readonly name?: string | undefined;
}

/** A text on a topic, the hash of a large message, or a query. */
export type BroadcastBody =
  | (StreamFields & { readonly type: 'Topic'; readonly topic: string; readonly text: string })
  | (StreamFields & {
      readonly type: 'Large';
      readonly topic?: string | undefined;
      readonly sha256: string;
      readonly size: number;
    })
  | { readonly type: 'Query'; readonly text: string; readonly tags: Tags; readonly ms: number };

/** `Type:ts:ip:port:n:body`, for all peers that offer the extension. */
export interface Broadcast {
  readonly kind: 'broadcast';
  readonly timestamp: string;
  readonly author: NodeId;
  readonly number: number;
  readonly body: BroadcastBody;
}

/** `Type:id:ip:port:body`, for one peer: an answer or a receipt, a request, or a topic list. */
export interface DirectMessage {
  readonly kind: 'direct';
  readonly type: 'Answer' | 'Request' | 'Topics';
  readonly id: string;
  readonly from: NodeId;
  readonly body: {
    readonly text: string;
    readonly error?: string;
    /** The text goes on in the next part. */
    readonly more?: boolean;
    /** This is the receipt of that many consecutive messages of a stream, from `id` on. */
    readonly count?: number;
    /** The timeout of a request, and whether its text is the Base64 of bytes. */
    readonly ms?: number;
    readonly base64?: boolean;
  };
}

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
  | DirectMessage
  /** `Content Wanted:id` · `Content Held:id` · `Content Gone:id`; the ID is that of a broadcast. */
  | { readonly kind: 'content'; readonly what: 'Wanted' | 'Held' | 'Gone'; readonly id: string }
  /** `Block:id:index` requests a block, and `Block:id:index:base64` is the answer. */
  | { readonly kind: 'block'; readonly id: string; readonly index: number; readonly data?: string };

const address = String.raw`((?:[\d.]+|\[[^\]]*\]):\d{1,5})`;
const json = String.raw`(\{.*\})(?::Signed:[\w-]+:[\w-]+)?`;
const id = '([0-9a-f]{16})';
const wholeText = (source: string) => new RegExp(`^${source}$`, 's');
const memberPattern = wholeText(String.raw`Member:(\w+):(${address}:(\d{1,15}):${json})`);
const broadcastTitlePattern = /^(Topic|Large|Query):/;
const broadcastPattern = wholeText(
  String.raw`(Topic|Large|Query):(\d{1,12}\.\d{1,9}):${address}:(\d{1,15}):${json}`,
);
const titlePattern =
  /^(?:Members?|Member (?:Probe|Unreached)|Topics?|Large|Query|Answer|Request|Content \w+|Block):/;
const directPattern = wholeText(`(Answer|Request|Topics):${id}:${address}:${json}`);
const sumPattern = wholeText('Members:([0-9a-f]{8})');
const probePattern = wholeText(String.raw`${probeTitle}(-?\d{1,15})`);
const unreachedPattern = wholeText(String.raw`Member Unreached:${address}:(\d{1,15})`);
const contentPattern = wholeText(`Content (Wanted|Held|Gone):${id}`);
const blockPattern = new RegExp(String.raw`^Block:${id}:(\d{1,6})(:|$)`);
const sha256Pattern = /^[0-9a-f]{64}$/;
const keyPattern = /^[A-Za-z0-9][\w./-]{0,63}$/;
const topicPattern = /^[A-Za-z0-9][\w.:/-]{0,127}$/;
const hiddenPattern = /^\{"version":\[([01])(?:,"([\w-]{22})")?[^\]]*\],/;
const unprintablePattern = /[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029]/u;

export function isTopic(value: unknown): value is string {
  return typeof value === 'string' && topicPattern.test(value);
}

/** Whether a text can be the name of a tag, or of a topic that older versions accept. */
export function isKey(value: unknown): value is string {
  return typeof value === 'string' && keyPattern.test(value);
}

/** Whether a text can be the name of a member or the value of a tag. */
export function isPrintable(value: unknown): value is string {
  return typeof value === 'string' && !unprintablePattern.test(value);
}

export function isRate(value: unknown): value is number {
  return typeof value === 'number' && value >= 0.001 && value <= LIMITS.topicMessagesPerSecondMax;
}

export function isSize(value: unknown): value is number {
  return isIntegerUpTo(value, LIMITS.contentBytesMax);
}

export function isIntegerUpTo(value: unknown, max: number): value is number {
  return Number.isInteger(value) && (value as number) >= 1 && (value as number) <= max;
}

const isAbsentOr = (value: unknown, isValid: (value: unknown) => boolean) =>
  value === undefined || isValid(value);
const isMapOf = (isName: typeof isKey, isValid: (value: unknown) => boolean) => (value: unknown) =>
  isObject(value) && Object.entries(value).every(([key, one]) => isName(key) && isValid(one));
const isTags = isMapOf(isKey, isPrintable);
export const isTopics = isMapOf(
  isTopic,
  (one) => isObject(one) && isAbsentOr(one.rate, isRate) && isAbsentOr(one.size, isSize),
);

const isProfile = ({ version, name, tags, topics, run }: Fields) =>
  isPrintable(version) &&
  isAbsentOr(run, Number.isSafeInteger) &&
  isAbsentOr(name, isPrintable) &&
  isAbsentOr(tags, isTags) &&
  isAbsentOr(topics, isTopics);

const hasStreamFields = ({ run, name }: Fields) =>
  isAbsentOr(run, Number.isSafeInteger) && isAbsentOr(name, isTopic);

const bodyChecks: Record<BroadcastBody['type'], (fields: Fields) => boolean> = {
  Topic: ({ topic, text }) => isKey(topic) && typeof text === 'string',
  Large: ({ topic, sha256, size }) =>
    isAbsentOr(topic, isKey) &&
    typeof sha256 === 'string' &&
    sha256Pattern.test(sha256) &&
    isSize(size),
  Query: ({ text, tags, ms }) =>
    typeof text === 'string' && isTags(tags) && isIntegerUpTo(ms, LIMITS.queryMsMax),
};

export function hasAgentTitle(text: string): boolean {
  return titlePattern.test(text);
}

/** The type of a broadcast, without decoding it; undefined for any other text. */
export function broadcastTypeOf(text: string): BroadcastBody['type'] | undefined {
  return broadcastTitlePattern.exec(text)?.[1] as BroadcastBody['type'] | undefined;
}

/** Undefined if the text is no message of this extension. */
export function decodeAgentMessage(text: string): AgentWireMessage | undefined {
  const [head, blockId = '', index, colon] = blockPattern.exec(text) ?? [];
  if (head !== undefined) {
    const block = { kind: 'block', id: blockId, index: Number(index) } as const;
    return colon === '' ? block : { ...block, data: text.slice(head.length) };
  }
  const [, sum] = sumPattern.exec(text) ?? [];
  if (sum !== undefined) return { kind: 'members', sum };
  const [, what, contentId = ''] = contentPattern.exec(text) ?? [];
  if (what !== undefined) return { kind: 'content', what: what as 'Held', id: contentId };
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
  if (status === undefined || member === undefined || !fields || !isProfile(fields)) return;
  const [, flag, topicsHash] = hiddenPattern.exec(body) ?? [];
  const profile = { ...fields, hasOldNeighbor: flag === '1' || undefined, topicsHash } as Profile;
  return { kind: 'member', status, address: member, incarnation: Number(number), profile, record };
}

function decodeBroadcast(text: string): Broadcast | undefined {
  const [, type, timestamp = '', addressText = '', number, body] =
    broadcastPattern.exec(text) ?? [];
  const [author, fields] = [parseNodeId(addressText), body && parseObject(body)];
  if (author === undefined || !fields || !bodyChecks[type as 'Topic'](fields)) return;
  if (type !== 'Query' && !hasStreamFields(fields)) return;
  const typed = { ...fields, type } as BroadcastBody;
  return { kind: 'broadcast', timestamp, author, number: Number(number), body: typed };
}

function decodeDirect(text: string): DirectMessage | undefined {
  const [, type, id = '', addressText = '', body] = directPattern.exec(text) ?? [];
  const [from, fields] = [parseNodeId(addressText), body && parseObject(body)];
  if (from === undefined || !fields || typeof fields.text !== 'string') return;
  if (!isAbsentOr(fields.error, isPrintable)) return;
  if (!isAbsentOr(fields.count, (count) => isIntegerUpTo(count, LIMITS.receiptMessagesMax))) return;
  if (!isAbsentOr(fields.ms, (ms) => isIntegerUpTo(ms, LIMITS.queryMsMax))) return;
  return { kind: 'direct', type, id, from, body: fields } as DirectMessage;
}

/**
 * The JSON of a record. Older versions report a change of any field as an update of the member. So
 * the newer fields are the value of a first key `version`, which the real one replaces in a parser.
 */
export function encodeProfile({ hasOldNeighbor, topicsHash, version, ...rest }: Profile): string {
  const json = JSON.stringify({ version, ...rest });
  if (hasOldNeighbor === undefined && topicsHash === undefined) return json;
  const hidden = [hasOldNeighbor ? 1 : 0, ...(topicsHash === undefined ? [] : [topicsHash])];
  return `{"version":${JSON.stringify(hidden)},${json.slice(1)}`;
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
      const { type, ...fields } = body;
      return `${type}:${timestamp}:${author}:${number}:${JSON.stringify(fields)}`;
    }
    case 'direct':
      return `${message.type}:${message.id}:${message.from}:${JSON.stringify(message.body)}`;
    case 'content':
      return `Content ${message.what}:${message.id}`;
    case 'block': {
      const request = `Block:${message.id}:${message.index}`;
      return message.data === undefined ? request : `${request}:${message.data}`;
    }
  }
}
