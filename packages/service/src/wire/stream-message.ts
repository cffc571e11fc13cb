/**
 * The messages of the extension `streams`. Each is a binary frame that holds one line of JSON. In a
 * `data` frame, a part of a batch follows that line. Decoding never throws.
 *
 * A frame begins with the byte 255 and the length of the rest, as a 32-bit big-endian number.
 */

import { type NodeId, parseNodeId } from '@hearsay/common/address';
import { type Fields, parseObject } from '@hearsay/common/json';
import { LIMITS } from '@hearsay/common/limits';
import type { FrameBytes } from '@hearsay/common/node/send-queue';
import { binaryHeadBytes, encodeBinaryFrame } from '@hearsay/common/protocol/framing';
import { isTopicKey } from '@hearsay/common/protocol/member-profile';
import type { Direct } from './direct-frame.js';
import { type TopicsFrame, topicsFrameChecks } from './topics-frame.js';

export const streamsExtension = 'streams';

/** `ip:port/run` names the stream of one run of one author. `run` has up to six digits. */
export type StreamKey = string;

/**
 * The sender has the messages from `first` to `last`. If it seeks, it has no source for more: the
 * receiver stops sending that stream, and writes a note as soon as it has more. If the sender has
 * passed, the author has left out messages before `first`, so its earlier notes no longer hold.
 */
export type Note = readonly [
  stream: StreamKey,
  first: number,
  last: number,
  isSeeking: boolean,
  hasPassed?: true,
];

/** The number of messages on each topic, where `''` stands for no topic. */
export type TopicTotals = readonly (readonly [topic: string, count: number])[];

/**
 * The sender will not name this stream. It is owed if it has grown since the receiver's start. A
 * receiver that lacks an owed stream reports a gap of unknown size.
 */
export type Sample = readonly [stream: StreamKey, last: number, ageMs: number, isOwed: boolean];

/** The first frame on a connection. Of the starts that its fields imply, the earliest counts. */
export interface Hello {
  readonly type: 'hello';
  /** The time since the sender's start, with and without the time that it may have slept. */
  readonly uptimeMs: number;
  readonly awakeMs?: number;
  /** The sender's wall clock, and its start by the wall clock of its first neighbor. */
  readonly wallMs?: number;
  readonly startedAt?: number | undefined;
  /** The runs of earlier processes at the receiver's address, which it must not use again. */
  readonly runs?: readonly number[];
  /** The members of a mesh that the sender has lost, and how long ago. They may return. */
  readonly awaited?: readonly (readonly [NodeId, number])[] | undefined;
  /** The sender asks for no messages from before its start. */
  readonly noHistory?: true | undefined;
  /** The names of the frames that the sender understands, such as `data` and `map/push`. */
  readonly frames?: readonly string[];
}

/** The receiver becomes the sender's source for this stream. */
export interface Want {
  readonly type: 'want';
  readonly stream: StreamKey;
  /** 0 asks for the messages since the sender has started, and for `historyMs` before that. */
  readonly from: number;
  readonly historyMs: number;
  /** The sender has found no better source, so it accepts that messages are missing or refused. */
  readonly acceptsLoss: boolean;
  /** A sender that is unsure where its messages begin repeats this field of `hello`. */
  readonly awakeMs?: number | undefined;
  /** The sender has the first bytes of the batch that ends with this message. */
  readonly resume?: readonly [last: number, bytes: number] | undefined;
  /** The sender fetches a copy, for which it needs whole batches, and none before this message. */
  readonly since?: number | undefined;
}

/** The following batches of the stream begin with the message `next`. */
export interface Base {
  readonly type: 'base';
  readonly stream: StreamKey;
  readonly next: number;
  /** The age of the message before `next`, and that of the stream's first message, if known. */
  readonly ageMs?: number | undefined;
  readonly streamAgeMs?: number | undefined;
  /** These count the messages before `next`, if the sender knows them all. They size a gap. */
  readonly totals?: TopicTotals | undefined;
  /** The header of a batch, which proves that the author has come this far. */
  readonly proof?: string | undefined;
  /** Some messages from `next` on may be older than the receiver. */
  readonly vague?: true;
  /** The messages before `next` are older than the receiver. */
  readonly start?: true;
  /** The sender lacks them only because the author has left them out, and may still have them. */
  readonly passed?: true;
  /** Earlier positions, with the ages of the messages before and at each, and their totals. */
  readonly marks?: readonly (readonly [number, number, number, TopicTotals])[] | undefined;
}

/** The author leaves, and its last message is the one before `next`. */
export interface End extends Pick<Base, 'stream' | 'next' | 'totals' | 'proof'> {
  readonly type: 'end';
}

export interface Data {
  readonly type: 'data';
  readonly stream: StreamKey;
  /** The number of the batch's last message. */
  readonly last: number;
  /** The time since the batch was published. Ages need no common clock. */
  readonly ageMs: number;
  /** The indexes of the messages that a peer on the way has refused. */
  readonly refused?: readonly number[] | undefined;
  /** The bytes of the batch before this part. Without it, the part follows the previous one. */
  readonly offset?: number;
  /** The batch goes on in the next `data` frame. */
  readonly more?: true | undefined;
}

/**
 * The author leaves out the messages from `from` to before `next`, since the receiver has not
 * subscribed to them. If it has subscribed to some, an excerpt of one batch follows the line.
 */
export interface Pass extends Pick<Base, 'stream' | 'next' | 'proof'> {
  readonly type: 'pass';
  readonly from: number;
  /** The oldest version of the receiver's topics by which the author has chosen. */
  readonly version: number;
  /** The ages of the first and of the last of these messages. */
  readonly firstAgeMs: number;
  readonly ageMs: number;
  /** These count all messages before `next`. */
  readonly totals?: TopicTotals | undefined;
  /** These count only the messages from `since` on. */
  readonly counts?: TopicTotals | undefined;
  readonly since?: number | undefined;
}

/** The author should tell its position and its totals, and go back to `from` if that is given. */
export interface Retell {
  readonly type: 'retell';
  readonly stream: StreamKey;
  readonly from?: number;
  /** For some time, the author should leave nothing out. */
  readonly whole?: true | undefined;
}

/** The receiver should fetch the messages that it lacks, since the sender may end. */
export interface Keep {
  readonly type: 'keep';
  readonly stream: StreamKey;
  /** The messages before this one are not needed. */
  readonly from?: number;
  /** These members may not hear the author, so the receiver sends them a note. */
  readonly behind?: readonly NodeId[];
}

/** The receiver should answer when it has this version of the sender's topics. */
export interface Sync {
  readonly type: 'sync';
  readonly number: number;
  readonly version: number;
}

/** When the sender read that request, its own messages ended before `next`. */
export interface Synced extends Omit<Sync, 'type' | 'version'> {
  readonly type: 'synced';
  readonly stream?: StreamKey | undefined;
  readonly next?: number | undefined;
}

const mapKinds = [
  // The checksum, the level, and the last numbers of the writers that have changed.
  'note',
  // New writes of one writer.
  'push',
  // The sender has left out frames, so the receiver fetches. If the frame names numbers that the
  // receiver has, it confirms them with a note instead.
  'missed',
  // Both requests give the sender's last number of each writer.
  'fetch',
  'audit',
  // All later writes, with the checksum, the level and the horizon.
  'answer',
  // The sender gets the pushes of these writers from another neighbor.
  'unfollow',
] as const;

/** The lines of a delta follow it. A peer sends none until its user or a neighbor uses a map. */
export interface MapFrame {
  readonly type: 'map';
  readonly kind: (typeof mapKinds)[number];
  /** The request or the answer goes on in the next frame. */
  readonly more?: true;
  /** The numbers of this request include writes that the sender has not merged yet. */
  readonly resumes?: true | undefined;
  readonly sum?: number;
  readonly level?: number;
  readonly horizon?: number | undefined;
}

export interface Ack {
  readonly type: 'ack';
  /** Bytes read of `base`, `data`, `pass` and `map` frames, without the first five of each. */
  readonly bytes: number;
  /** So many of those bytes belong to `map` frames. */
  readonly mapBytes?: number | undefined;
}

/** The next bytes of a counted frame follow it. An empty piece only asks for a `read`. */
export interface Piece {
  readonly type: 'piece';
  readonly more?: true | undefined;
}

/** The sender has read so many pieces. This paces its neighbor, and counts as a sign of life. */
export interface Read {
  readonly type: 'read';
  readonly pieces: number;
  /** This grows by the time for which the sender's program keeps it from reading. */
  readonly blockedMs: number;
  /** The sender takes no more messages for now. */
  readonly isBusy?: true | undefined;
}

/** A peer that is about to leave sends `closing`, and a neighbor that is not answers `staying`. */
export interface Intent {
  readonly type: 'closing' | 'staying';
  /** These members are closing too. */
  readonly others?: readonly NodeId[];
}

/**
 * Members relay this frame around a cut link, and it has crossed `hops` links. Requests, answers
 * and receipts follow it as lines, which their author signs with TLS.
 */
export interface Detour {
  readonly type: 'detour';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly hops: number;
}

export type StreamMessage =
  | MapFrame
  /** The sender has no maps, and this is its level of readiness. */
  | { readonly type: 'level'; readonly level: number }
  | Hello
  | { readonly type: 'notes'; readonly notes: readonly Note[] }
  | { readonly type: 'forgot'; readonly streams: readonly Sample[] }
  | Want
  /** The sender cannot serve a `want` without loss. It goes on after one with `acceptsLoss`. */
  | { readonly type: 'lacks'; readonly stream: StreamKey }
  | Base
  | End
  | Intent
  | Keep
  | Data
  | Pass
  | Retell
  | Sync
  | Synced
  | Detour
  | TopicsFrame
  | Direct
  | Piece
  | Read
  | Ack;

type Check = (value: unknown) => boolean;

const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isText: Check = (value) => typeof value === 'string';
const isFlag: Check = (value) => typeof value === 'boolean';
const isKey: Check = (value) => typeof value === 'string' && value.length <= 64;
const isAddress: Check = (value) => isKey(value) && parseNodeId(value as string) === value;
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
const tupleOf =
  (...checks: Check[]): Check =>
  (value) =>
    Array.isArray(value) && checks.every((check, index) => check(value[index]));

const areTotals = listOf(tupleOf((topic) => topic === '' || isTopicKey(topic), isCount));

const positionChecks: Record<string, Check> = {
  stream: isKey,
  next: (value) => isCount(value) && value !== 0,
  totals: optional(areTotals),
  proof: optional((value) => isText(value) && (value as string).length <= LIMITS.messageBytesMax),
};

const fieldChecks: Record<StreamMessage['type'], Record<string, Check>> = {
  hello: {
    uptimeMs: isCount,
    awakeMs: optional(isCount),
    wallMs: optional(Number.isSafeInteger),
    startedAt: optional(Number.isSafeInteger),
    runs: optional(listOf(isCount)),
    awaited: optional(listOf(tupleOf(isAddress, isCount))),
    frames: optional(listOf(isKey)),
  },
  notes: { notes: listOf(tupleOf(isKey, isCount, isCount, isFlag)) },
  forgot: { streams: listOf(tupleOf(isKey, isCount, isCount, isFlag)) },
  want: {
    stream: isKey,
    from: isCount,
    historyMs: isCount,
    acceptsLoss: isFlag,
    awakeMs: optional(isCount),
    resume: optional(tupleOf(isCount, isCount)),
    since: optional(isCount),
  },
  lacks: { stream: isKey },
  base: {
    ...positionChecks,
    ageMs: optional(isCount),
    streamAgeMs: optional(isCount),
    marks: optional(listOf(tupleOf(isCount, isCount, isCount, areTotals))),
  },
  end: positionChecks,
  closing: { others: optional(listOf(isKey)) },
  staying: {},
  keep: { stream: isKey, from: optional(isCount), behind: optional(listOf(isKey)) },
  data: {
    stream: isKey,
    last: isCount,
    ageMs: isCount,
    refused: optional(listOf(isCount)),
    offset: optional(isCount),
  },
  pass: {
    ...positionChecks,
    from: isCount,
    version: isCount,
    firstAgeMs: isCount,
    ageMs: isCount,
    counts: optional(areTotals),
    since: optional(isCount),
  },
  retell: { stream: isKey, from: optional(isCount) },
  sync: { number: isCount, version: isCount },
  synced: { number: isCount, stream: optional(isKey), next: optional(isCount) },
  ack: { bytes: isCount, mapBytes: optional(isCount) },
  detour: { from: isAddress, to: isAddress, hops: isCount },
  direct: {
    runs: optional(tupleOf(Number.isSafeInteger, Number.isSafeInteger)),
    items: Array.isArray,
  },
  piece: {},
  read: { pieces: isCount, blockedMs: isCount },
  level: { level: isCount },
  topics: topicsFrameChecks,
  map: {
    kind: (value) => mapKinds.some((kind) => kind === value),
    sum: optional(isCount),
    level: optional(isCount),
    horizon: optional(isCount),
  },
};

export type FrameName = Exclude<StreamMessage['type'], 'map'> | `map/${MapFrame['kind']}`;

/** This follows from the decoder's table, so a new frame is announced as soon as it can be read. */
export const knownFrames = Object.keys(fieldChecks).flatMap((type) =>
  type === 'map' ? mapKinds.map((kind) => `map/${kind}`) : type,
);

/** An encoded message keeps its name, so that each channel can check whether it may be sent. */
export interface Frame {
  readonly name: FrameName;
  readonly bytes: Buffer;
  /** The frame goes on in these buffers. */
  readonly body?: readonly Buffer[];
}

export function frameOf(message: StreamMessage, part?: Uint8Array): Frame {
  const name: FrameName = message.type === 'map' ? `map/${message.kind}` : message.type;
  return { name, bytes: encodeStreamMessage(message, part) };
}

/** Copying fewer bytes than these is cheaper than writing them apart. */
const copiedBytesMax = 8_192;

/** Long parts are not copied. @param bytes their length together. */
export function frameOfParts(message: Data, parts: readonly Buffer[], bytes: number): Frame {
  const isCopied = bytes <= copiedBytesMax;
  const head = encodeStreamMessage(message, isCopied ? joinedOf(parts) : undefined);
  if (isCopied) return { name: message.type, bytes: head };
  head.writeUInt32BE(head.length - binaryHeadBytes + bytes, 1);
  return { name: message.type, bytes: head, body: parts };
}

export function joinedOf(parts: readonly Buffer[]): Buffer {
  return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
}

export function partsOf({ bytes, body }: Frame): FrameBytes {
  return body === undefined ? bytes : [bytes, ...body];
}

/** @returns the whole frame. */
export function encodeStreamMessage(message: StreamMessage, part?: Uint8Array): Buffer {
  return encodeBinaryFrame(`${JSON.stringify(message)}\n`, part);
}

/** Unknown fields are ignored. @param payload the content of a frame. */
export function decodeStreamMessage(payload: Buffer) {
  const end = payload.indexOf(0x0a);
  const fields = end < 0 ? undefined : parseObject(payload.toString('utf8', 0, end));
  if (fields === undefined || !isValid(fields)) return undefined;
  return { message: fields as unknown as StreamMessage, part: payload.subarray(end + 1) };
}

function isValid(fields: Fields): boolean {
  const { type } = fields;
  if (typeof type !== 'string' || !Object.hasOwn(fieldChecks, type)) return false;
  const checks = fieldChecks[type as StreamMessage['type']];
  for (const name in checks) if (!checks[name]?.(fields[name])) return false;
  return true;
}

export function streamKeyOf(author: NodeId, run: number): StreamKey {
  return `${author}/${run}`;
}

export function parseStreamKey(key: StreamKey): { author: NodeId; run: number } | undefined {
  const [, address = '', digits] = /^(.+)\/([1-9]\d{0,5})$/.exec(key) ?? [];
  return parseNodeId(address) === address ? { author: address, run: Number(digits) } : undefined;
}
