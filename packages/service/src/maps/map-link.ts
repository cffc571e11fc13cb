/** What this peer knows about one neighbor's maps, and the frames that wait for its window. */

import { Fifo } from '@hearsay/common/fifo';
import type { ServiceLimits } from '../limits.js';
import type { Link } from '../link/link.js';
import { type Producer, ranks } from '../link/producer.js';
import { linesOf, type Part } from '../wire/map-delta.js';
import { type Frame, frameOf, type MapFrame } from '../wire/stream-message.js';
import { unknownLevel } from './readiness.js';
import type { Writer } from './replica.js';

export type Head = Omit<MapFrame, 'type'>;

/** A broken connection loses the frame that is on its way, so long answers have small ones. */
export const longFrameBytes = (limits: ServiceLimits) => limits.framePartBytesMax / 4;

export function mapFrameOf(head: Head, lines: Iterable<string> | Buffer): Frame {
  const body = Buffer.isBuffer(lines) ? lines : Buffer.from([...lines].join(''));
  return frameOf({ type: 'map', ...head }, body);
}

/** Says when this peer fetches from the neighbor. */
type NextFetch =
  | { readonly kind: 'none' }
  /** Equal checksums cancel this fetch, and so does reaching all numbers in `unless`. */
  | { readonly kind: 'planned'; readonly atMs: number; readonly unless?: readonly Part[] }
  /** Writes are known to be missing, so nothing cancels this fetch. */
  | { readonly kind: 'urgent' };

type Sending =
  /** Each frame for the neighbor has been sent or queued. */
  | 'complete'
  /** Frames were left out. The neighbor gets `missed` as soon as the window has room. */
  | 'skipped'
  /** The neighbor has been sent `missed`, and has yet to fetch. */
  | 'awaiting-fetch';

/**
 * Neighbors that keep writing are due again and again, so they take turns. Among those that were
 * never asked, the oldest comes first, because a newcomer is not ready without its answer.
 */
export function byTurn(a: MapLink, b: MapLink): number {
  if (a.askedMs !== b.askedMs) return a.askedMs - b.askedMs;
  return (a.link.startMs ?? Number.MAX_VALUE) - (b.link.startMs ?? Number.MAX_VALUE);
}

export class MapLink implements Producer {
  readonly rank = ranks.maps;
  /** The neighbor's latest checksum and level of readiness, and when it gave them. */
  said: { readonly sum: number; readonly level: number; readonly atMs: number } | undefined;
  /** The neighbor's level when this peer last caught up with it, or else `unknownLevel`. */
  level = unknownLevel;
  /** Whether the neighbor's last note has said that it is short of memory. */
  isFull = false;
  nextFetch: NextFetch = { kind: 'none' };
  /** The state of the neighbor's answer to the last fetch or audit. */
  answer: 'awaited' | 'complete' = 'complete';
  /** When this peer has sent that request. */
  askedMs = Number.NEGATIVE_INFINITY;
  /** The checksums of both peers at the last audit. */
  audited: readonly (number | undefined)[] = [];
  /** The numbers in the request that is arriving. */
  seen = new WeakMap<Writer, number>();
  /** Whether the neighbor gets the pushes of a writer, if that differs from the default. */
  readonly follows = new WeakMap<Writer, boolean>();
  /** The `removedBytes` of the replica at the start of the answer that is being sent. */
  answerMark: number | undefined;
  sending: Sending = 'complete';
  private readonly queue = new Fifo<Frame | Iterator<Frame>>();
  private queuedBytes = 0;

  constructor(
    readonly link: Link,
    private readonly limits: ServiceLimits,
  ) {}

  get isIdle(): boolean {
    return this.queue.length === 0;
  }

  /** A slow neighbor gets the state later, instead of each step towards it. */
  send(frame: Frame): void {
    if (this.queuedBytes > this.limits.streamWindowBytes) this.sending = 'skipped';
    else {
      this.queuedBytes += frame.bytes.length;
      this.queue.push(frame);
      this.link.wake(this);
    }
  }

  /** Sends a request or an answer. Its frames are made only when the window has room for them. */
  sendLong(head: Head, parts: readonly Part[]): void {
    this.queue.push(this.framesOf(head, parts));
    this.link.wake(this);
  }

  next(): Frame | undefined {
    const { queue } = this;
    for (let item = queue.at(0); item !== undefined; item = queue.at(0)) {
      const frame: Frame | undefined = 'next' in item ? item.next().value : item;
      if (frame === item) this.queuedBytes -= frame.bytes.length;
      if (frame === item || frame === undefined) queue.shift();
      if (frame !== undefined) return frame;
    }
    if (this.sending !== 'skipped') return undefined;
    this.sending = 'awaiting-fetch';
    return mapFrameOf({ kind: 'missed' }, []);
  }

  private *framesOf(head: Head, parts: readonly Part[]): Generator<Frame> {
    const lines: string[] = [];
    let bytes = 0;
    for (const line of linesOf(parts)) {
      lines.push(line);
      bytes += Buffer.byteLength(line);
      if (bytes < longFrameBytes(this.limits)) continue;
      yield mapFrameOf({ kind: head.kind, resumes: head.resumes, more: true }, lines.splice(0));
      bytes = 0;
    }
    if (head.kind === 'answer') this.answerMark = undefined;
    yield mapFrameOf(head, lines);
  }
}
