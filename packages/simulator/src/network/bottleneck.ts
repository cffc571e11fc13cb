/**
 * One direction of a connection over a narrow link. Bytes wait at the sender and leave in pieces,
 * so a large frame arrives little by little, and a reset destroys what has not left yet.
 */
import { Fifo } from '@hearsay/common/fifo';
import type { Segment } from './delivery-queue.js';
import type { VirtualClock } from './virtual-clock.js';

/** A few packets. Single packets would show nothing more, and take longer to simulate. */
const pieceBytes = 4_096;

export class Bottleneck {
  private readonly waiting = new Fifo<Segment>();

  constructor(
    private readonly clock: VirtualClock,
    private readonly bytesPerSecond: () => number,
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

  private sendNext(): void {
    const piece = this.waiting.at(0);
    if (piece === undefined) return;
    this.clock.after(Math.round((1_000 * piece.length) / this.bytesPerSecond()), () => {
      this.waiting.shift();
      this.send(piece);
      this.sendNext();
    });
  }
}
