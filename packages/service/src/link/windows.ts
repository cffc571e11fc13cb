/**
 * Counts the unacknowledged bytes in one direction of a link. Messages and maps have a window
 * each, so that neither waits for the reader of the other.
 */

import { invariant } from '../invariant.js';
import type { Ack } from '../wire/stream-message.js';

const lanes = ['messages', 'maps'] as const;
export type Lane = (typeof lanes)[number];

export class Windows {
  readonly counted = { messages: 0, maps: 0 };
  /** Invariant: in neither lane does this exceed the counted bytes. */
  private readonly acknowledged = { bytes: 0, mapBytes: 0 };

  count(lane: Lane, bytes: number): void {
    this.counted[lane] += bytes;
  }

  openBytes(lane: Lane): number {
    const { counted, acknowledged } = this;
    const mapBytes = counted.maps - acknowledged.mapBytes;
    const bytes = counted.messages + counted.maps - acknowledged.bytes;
    return lane === 'maps' ? mapBytes : bytes - mapBytes;
  }

  /** The acknowledgement of all bytes so far. */
  get complete(): Ack {
    const { messages, maps } = this.counted;
    return { type: 'ack', bytes: messages + maps, mapBytes: maps || undefined };
  }

  /** Acknowledges all bytes of one lane, and no further bytes of the other. */
  ackOf(lane: Lane): Ack {
    const { bytes, mapBytes } = this.acknowledged;
    const maps = lane === 'maps' ? this.counted.maps : mapBytes;
    return { type: 'ack', bytes: bytes + this.openBytes(lane), mapBytes: maps || undefined };
  }

  /** An acknowledgement of nothing new, or of bytes that were never counted, is ignored. */
  apply(ack: Ack): void {
    const isValid = lanes.every(
      (lane) => this.positionIn(lane, ack) <= this.positionIn(lane, this.complete),
    );
    if (!isValid || ack.bytes <= this.acknowledged.bytes) return;
    this.acknowledged.bytes = ack.bytes;
    this.acknowledged.mapBytes = ack.mapBytes ?? 0;
  }

  covers(lane: Lane, ack: Ack): boolean {
    return this.positionIn(lane, ack) <= this.positionIn(lane, this.acknowledged);
  }

  checkInvariants(): void {
    for (const lane of lanes)
      invariant(this.openBytes(lane) >= 0, 'only counted bytes are acknowledged');
  }

  private positionIn(lane: Lane, { bytes, mapBytes = 0 }: Omit<Ack, 'type'>): number {
    return lane === 'maps' ? mapBytes : bytes - mapBytes;
  }
}
