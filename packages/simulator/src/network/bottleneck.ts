/**
 * One direction of a connection over a narrow link. Bytes wait at the sender and leave in pieces,
 * so a large frame arrives little by little, and a reset destroys what has not left yet.
 */
import { Fifo } from '@hearsay/common/fifo';
import type { Segment } from './delivery-queue.js';
import type { VirtualClock } from './virtual-clock.js';

/** The payload of a TCP packet on Ethernet. */
const pieceBytes = 1_460;

/** One direction of a narrow link. Its connections take turns, packet by packet. */
export interface Lane {
  readonly bytesPerSecond: number;
  freeAtMs: number;
}

export class Bottleneck {
  private waiting = new Fifo<Segment>();

  constructor(
    private readonly clock: VirtualClock,
    private readonly currentLane: () => Lane | undefined,
    private readonly send: (segment: Segment) => void,
  ) {}

  add(segment: Segment): void {
    const wasIdle = this.waiting.length === 0;
    if (typeof segment === 'string') this.waiting.push(segment);
    else {
      for (let from = 0; from < segment.length; from += pieceBytes)
        this.waiting.push(segment.subarray(from, from + pieceBytes));
    }
    if (wasIdle) this.sendNext();
  }

  /** Drops the bytes of a connection that has broken. */
  clear(): void {
    this.waiting = new Fifo();
  }

  private sendNext(): void {
    const piece = this.waiting.at(0);
    if (piece === undefined) return;
    const lane = this.currentLane() ?? { bytesPerSecond: Infinity, freeAtMs: 0 };
    const durationMs = (1_000 * piece.length) / lane.bytesPerSecond;
    lane.freeAtMs = Math.max(lane.freeAtMs, this.clock.nowMs) + durationMs;
    this.clock.at(Math.floor(lane.freeAtMs), () => {
      if (this.waiting.shift() === undefined) return;
      this.send(piece);
      this.sendNext();
    });
  }
}
