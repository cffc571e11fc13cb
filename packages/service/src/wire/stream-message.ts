/**
 * The messages of the extension `streams`. Each is a binary frame that holds one line of JSON. In a
 * `data` frame, a part of a batch follows that line. Decoding never throws.
 *
 * A frame begins with the byte 255 and the length of the rest, as a 32-bit big-endian number.
 */

import { type NodeId, parseNodeId } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import { encodeBinaryFrame } from '@hearsay/common/protocol/framing';
import { isTopicKey } from '@hearsay/common/protocol/member-profile';
import { isRequestKey } from './agent-message.js';
import { directFields } from './direct-frame.js';
import * as is from './field-checks.js';
import { topicsFields } from './topics-frame.js';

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

/**
 * The sender will not name this stream. It is owed if it has grown since the receiver's start. A
 * receiver that lacks an owed stream reports a gap of unknown size.
 */
export type Sample = readonly [stream: StreamKey, last: number, ageMs: number, isOwed: boolean];

/** The messages up to each number are at least so old. */
export type AgeList = readonly (readonly [last: number, ageMs: number])[];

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

const isName = (value: unknown): value is string => typeof value === 'string' && value.length <= 64;
const isAddress = is.where(isName, is.address);
const areTotals = is.listOf(is.tupleOf(is.either(is.oneOf(''), isTopicKey), is.count));
/** An outline covers the topics of some messages. topic-outline.ts explains it. */
const isOutline = is.listOf(is.where(is.text, (text) => /^[\w.:/-]{0,128}\*?$/.test(text)));

/** The position in a stream that lies before the message `next`. */
const position = {
  stream: isName,
  next: is.where(is.count, (next) => next > 0),
  /** These count the messages before `next`, if the sender knows them all. They size a gap. */
  totals: is.optional(areTotals),
  /** The header of a batch, which proves that the author has come this far. */
  proof: is.optional(is.where(is.text, (text) => text.length <= LIMITS.messageBytesMax)),
};

/** This describes the messages from `from` to before `next`. None of them is older than `ageMs`. */
const skipped = is.optional(
  is.objectOf({ from: is.count, topics: isOutline, ageMs: is.optional(is.count) }),
);

/** All slow readers of one member. It replaces that member's reports with a lower serial. */
const slowReport = is.objectOf({
  member: isAddress,
  serial: is.count,
  readers: is.listOf(
    is.objectOf({
      id: isName,
      /** The topics and patterns that it reads. Without them, it reads all of its member's. */
      keys: is.optional(is.listOf(is.either(is.oneOf(''), isTopicKey))),
      /** The readers that its own calls of `publish` depend on. */
      waitsFor: is.listOf(isName),
      /** The time since its last progress. */
      quietMs: is.count,
    }),
  ),
});

/** Each type of frame, with its fields. */
const frames = {
  /** The first frame on a connection. Of the starts that its fields imply, the earliest counts. */
  hello: {
    /** The time since the sender's start, with and without the time that it may have slept. */
    uptimeMs: is.count,
    awakeMs: is.count,
    /** The sender's wall clock, and its start by the wall clock of its first neighbor. */
    wallMs: is.integer,
    startedAt: is.optional(is.integer),
    /** The runs of earlier processes at the receiver's address, which it must not use again. */
    runs: is.optional(is.listOf(is.count)),
    /** The members of a mesh that the sender has lost, and how long ago. They may return. */
    awaited: is.optional(is.listOf(is.tupleOf(isAddress, is.count))),
    /** The sender's own stream, if it has published anything. */
    stream: is.optional(isName),
    /** The sender asks for no messages from before its start. */
    noHistory: is.mark,
    /** The names of all frames, such as `data` and `map/push`. A peer must send this list. */
    frames: is.optional(is.listOf(isName)),
  },
  notes: {
    notes: is.listOf(is.tupleOf<Note>(isName, is.count, is.count, is.boolean)),
    /** The receiver should answer with the `ages` in this stream, from this message on. */
    wantsAges: is.optional(is.tupleOf(isName, is.count)),
    ages: is.optional(is.tupleOf(isName, is.listOf(is.tupleOf(is.count, is.count)))),
    slow: is.optional(slowReport),
  },
  forgot: {
    streams: is.listOf(is.tupleOf<Sample>(isName, is.count, is.count, is.boolean)),
    /** The age of the newest stream that a member may lack, and that the sender cannot name. */
    unnamedAgeMs: is.optional(is.count),
  },
  /** The receiver becomes the sender's source for this stream. */
  want: {
    stream: isName,
    /** 0 asks for the messages since the sender has started, and for `historyMs` before that. */
    from: is.count,
    historyMs: is.count,
    /** The time since the sender first asked any neighbor for that history. */
    waitedMs: is.optional(is.count),
    /** The sender has found no better source, so it accepts missing or refused messages. */
    acceptsLoss: is.boolean,
    /** A sender that is unsure where its messages begin repeats this field of `hello`. */
    awakeMs: is.optional(is.count),
    /** The sender has the first bytes of the batch that ends with this message. */
    resume: is.optional(is.tupleOf<[last: number, bytes: number]>(is.count, is.count)),
    /** The sender fetches a copy, so it needs whole batches, and none before this message. */
    since: is.optional(is.count),
  },
  /** The sender cannot serve a `want` without loss. It goes on after one with `acceptsLoss`. */
  lacks: { stream: isName },
  /** The following batches of the stream begin with the message `next`. */
  base: {
    ...position,
    skipped,
    /** The age of the message before `next`, and that of the stream's first message, if known. */
    ageMs: is.optional(is.count),
    streamAgeMs: is.optional(is.count),
    /** Some messages from `next` on may be older than the receiver. */
    vague: is.mark,
    /** The messages before `next` are older than the receiver. */
    start: is.mark,
    /** The author may still have them, so the receiver lets no neighbor give them up. */
    passed: is.mark,
    /** Earlier positions, with the ages of the messages before and at each, and their totals. */
    marks: is.optional(is.listOf(is.tupleOf(is.count, is.count, is.count, areTotals))),
  },
  /** The author leaves, and its last message is the one before `next`. */
  end: { ...position, skipped },
  /** The sender is about to leave, and so are the members in `others`. */
  closing: {
    others: is.optional(is.listOf(isName)),
    /** The sender never starts a later request of the receiver than this one. */
    lastRequest: is.optional(isRequestKey),
  },
  /** A neighbor that is not about to leave answers `closing` with this frame. */
  staying: {},
  /** The receiver should fetch the messages that it lacks, since the sender may end. */
  keep: {
    stream: isName,
    /** The messages before this one are not needed. */
    from: is.optional(is.count),
    /** These members may not hear the author, so the receiver sends them a note. */
    behind: is.optional(is.listOf(isName)),
  },
  data: {
    stream: isName,
    /** The number of the batch's last message. */
    last: is.count,
    /** The time since the batch was published. Ages need no common clock. */
    ageMs: is.count,
    /** The indexes of the messages that a peer on the way has refused. */
    refused: is.optional(is.listOf(is.count)),
    /** The bytes of the batch before this part. */
    offset: is.count,
    /** The batch goes on in the next `data` frame. */
    more: is.mark,
  },
  /**
   * The author leaves out the messages from `from` to before `next`, since the receiver has not
   * subscribed to them. If it has subscribed to some, an excerpt of one batch follows the line.
   */
  pass: {
    ...position,
    from: is.count,
    /** The oldest version of the receiver's topics by which the author has chosen. */
    version: is.count,
    /** The ages of the first and of the last of these messages. */
    firstAgeMs: is.count,
    ageMs: is.count,
    /** Unlike the totals, these count only the messages from `since` on. */
    counts: is.optional(areTotals),
    since: is.optional(is.count),
    /** This covers the topics of the messages, unless the counts name them all. */
    topics: is.optional(isOutline),
  },
  /** The author should tell its position and its totals, and go back to `from` if that is given. */
  retell: {
    stream: isName,
    from: is.optional(is.count),
    /** For some time, the author should leave nothing out. */
    whole: is.mark,
  },
  /** The receiver should answer when it has this version of the sender's topics. */
  sync: { number: is.count, version: is.count },
  /** When the sender read that request, its own messages ended before `next`. */
  synced: { number: is.count, stream: is.optional(isName), next: is.optional(is.count) },
  ack: {
    /** Bytes read of `base`, `data`, `pass` and `map` frames, without the first five of each. */
    bytes: is.count,
    /** So many of those bytes belong to `map` frames. */
    mapBytes: is.optional(is.count),
  },
  /**
   * Members relay this frame around a cut link, and it has crossed `hops` links. Requests, answers
   * and receipts follow it as lines, which their author signs with TLS.
   */
  detour: { from: isAddress, to: isAddress, hops: is.count },
  direct: directFields,
  /** The next bytes of a counted frame follow it. An empty piece only asks for a `read`. */
  piece: { more: is.mark },
  /** The sender has read so many pieces. This paces its neighbor, and counts as a sign of life. */
  read: {
    pieces: is.count,
    /** This is always 0. */
    blockedMs: is.count,
    /** The sender takes no more messages for now. */
    isBusy: is.mark,
  },
  /**
   * The sender's link to this member is congested, so either of the two may be slow to answer.
   * While the member is suspected, each peer outside of a mesh passes this on once.
   */
  congested: { member: isAddress },
  /** The sender has no maps, and this is its level of readiness. */
  level: { level: is.count },
  topics: topicsFields,
  /** The lines of a delta follow it. A peer sends none until its user or a neighbor uses a map. */
  map: {
    kind: is.oneOf(...mapKinds),
    /** The request or the answer goes on in the next frame. */
    more: is.mark,
    /** The numbers of this request include writes that the sender has not merged yet. */
    resumes: is.mark,
    /** The sender of this note is short of memory, so no write should wait for it. */
    isFull: is.mark,
    sum: is.optional(is.count),
    level: is.optional(is.count),
    horizon: is.optional(is.count),
  },
};

type Frames = typeof frames;

/** The JSON of a frame with one of these types. */
export type StreamMessage<Type extends keyof Frames = keyof Frames> = {
  [One in Type]: { readonly type: One } & is.FieldsOf<Frames[One]>;
}[Type];

export type Hello = StreamMessage<'hello'>;
export type Want = StreamMessage<'want'>;
export type Notes = StreamMessage<'notes'>;
export type SlowReport = is.Checked<typeof slowReport>;
export type Base = StreamMessage<'base'>;
export type End = StreamMessage<'end'>;
export type Forgot = StreamMessage<'forgot'>;
export type Keep = StreamMessage<'keep'>;
export type Data = StreamMessage<'data'>;
export type Pass = StreamMessage<'pass'>;
export type Retell = StreamMessage<'retell'>;
export type Sync = StreamMessage<'sync'>;
export type Synced = StreamMessage<'synced'>;
export type Ack = StreamMessage<'ack'>;
export type Detour = StreamMessage<'detour'>;
export type Read = StreamMessage<'read'>;
export type MapFrame = StreamMessage<'map'>;

export const knownFrames = Object.keys(frames).flatMap((type) =>
  type === 'map' ? mapKinds.map((kind) => `map/${kind}`) : type,
);

/** An encoded message. */
export interface Frame {
  readonly bytes: Buffer;
  /** The frame goes on in these buffers. */
  readonly body?: readonly Buffer[] | undefined;
  /** A link calls this when its neighbor has acknowledged the frame, which must carry messages. */
  readonly onAcknowledged?: (() => void) | undefined;
}

export function frameOf(message: StreamMessage, part?: Uint8Array): Frame {
  return { bytes: encodeStreamMessage(message, part) };
}

export function joinedOf(parts: readonly Buffer[]): Buffer {
  return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
}

/** @returns the whole frame. */
export function encodeStreamMessage(message: StreamMessage, part?: Uint8Array): Buffer {
  return encodeBinaryFrame(`${JSON.stringify(message)}\n`, part);
}

const checks = new Map<unknown, (fields: unknown) => boolean>(
  Object.entries(frames).map(([type, fields]) => [type, is.objectOf(fields)]),
);

/** Unknown fields are ignored. @param payload the content of a frame. */
export function decodeStreamMessage(payload: Buffer) {
  const end = payload.indexOf(0x0a);
  let fields: { readonly type?: unknown } | null;
  try {
    fields = JSON.parse(payload.toString(undefined, 0, Math.max(0, end)));
  } catch {
    return undefined;
  }
  if (!checks.get(fields?.type)?.(fields)) return undefined;
  return { message: fields as StreamMessage, part: payload.subarray(end + 1) };
}

export function streamKeyOf(author: NodeId, run: number): StreamKey {
  return `${author}/${run}`;
}

export function parseStreamKey(key: StreamKey): { author: NodeId; run: number } | undefined {
  const [, address = '', digits] = /^(.+)\/([1-9]\d{0,5})$/.exec(key) ?? [];
  return parseNodeId(address) === address ? { author: address, run: Number(digits) } : undefined;
}
