/**
 * The replies and messages that one Redis client has yet to read, in order. A reply that is not
 * complete or not due keeps its place in a `Slot`, behind which all later bytes wait. The slot of a
 * confirmation *floats* at first, so that the messages of older subscriptions can pass it.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Share } from '../memory/budget.js';
import { ownBytes } from '../text-memory.js';

export interface Slot {
  text: ByteString;
  /** The number of reasons for which the text must wait. */
  holds: number;
  isAnchored: boolean;
}

/** A text costs the garbage collector less than a buffer, but a backlog must be off the heap. */
export type Part = ByteString | Uint8Array;

/** Charges the buffers of all clients. A long message counts once, however many share its bytes. */
export class SharedBuffers {
  private readonly holders = new Map<Uint8Array, number>();

  constructor(readonly share: Share) {}

  count(buffer: Uint8Array, change: 1 | -1): void {
    const before = this.holders.get(buffer) ?? 0;
    if (before === 0 || before + change === 0) this.share.add(0, change * buffer.length);
    if (before + change === 0) this.holders.delete(buffer);
    else this.holders.set(buffer, before + change);
  }
}

/** Short texts are joined up to this length, so that they share a write. */
const joinedBytesMax = 65_536;
const writtenBytesMax = 262_144;

export class Outbox {
  bytes = 0;
  /** The bytes of the write that has filled the socket, which holds them until it has drained. */
  writtenBytes = 0;
  private written: readonly Part[] | undefined;
  private readonly items = new Fifo<Uint8Array | Slot>();
  private tail: ByteString = '';
  /** These slots follow the tail. */
  private readonly floating = new Fifo<Slot>();

  /** @param write returns false if the socket is full. */
  constructor(
    private readonly write: (parts: readonly Part[]) => boolean,
    private readonly buffers: SharedBuffers,
  ) {}

  /** Whether the socket takes no more for now. */
  get isFull(): boolean {
    return this.written !== undefined;
  }

  drained(): void {
    for (const part of this.written ?? []) this.charge(part, -1);
    this.written = undefined;
    this.writtenBytes = 0;
  }

  /** Without a slot, the text goes ahead of the floating ones. */
  add(text: ByteString, slot?: Slot): void {
    this.bytes += text.length;
    if (slot === undefined) this.tail += text;
    else {
      slot.text += text;
      this.charge(text, 1);
    }
    if (this.tail.length >= joinedBytesMax) this.flush();
  }

  /** Several clients may get the same buffer, which must not change. */
  addShared(buffer: Uint8Array): void {
    this.seal();
    this.bytes += buffer.length;
    // A backlog must not keep whole frames alive for the small parts that it needs.
    const isSmallPart = 2 * buffer.length < buffer.buffer.byteLength;
    this.enqueue(this.isFull && isSmallPart ? ownBytes(buffer) : buffer);
  }

  /** The new slot floats until `anchor` is called. */
  reserve(): Slot {
    const slot = { text: '', holds: 1, isAnchored: false };
    this.floating.push(slot);
    return slot;
  }

  /** Nothing passes the slots so far any more, or with a slot, those up to that one. */
  anchor(last?: Slot): void {
    const { floating } = this;
    if (floating.length === 0 || last?.isAnchored) return;
    this.seal();
    for (let slot = floating.shift(); slot !== undefined; slot = floating.shift()) {
      slot.isAnchored = true;
      this.items.push(slot);
      if (slot === last) return;
    }
  }

  flush(): void {
    if (this.items.length === 0 && !this.isFull && this.tail !== '') {
      const { tail } = this;
      this.tail = '';
      this.bytes -= tail.length;
      this.send([tail]);
    }
    this.seal();
    while (!this.isFull) {
      const parts = this.take(writtenBytesMax, false);
      if (parts.length === 0) return;
      this.send(parts);
    }
  }

  private send(parts: readonly Part[]): void {
    if (this.write(parts)) return;
    this.written = parts;
    for (const part of parts) {
      this.charge(part, 1);
      this.writtenBytes += part.length;
    }
  }

  private charge(part: Part, sign: 1 | -1): void {
    if (typeof part === 'string') this.buffers.share.add(sign * part.length);
    else this.buffers.count(part, sign);
  }

  /** Empties the outbox for a connection that ends. */
  takeAll(): Part[] {
    this.drained();
    this.anchor();
    this.seal();
    return this.take(Number.POSITIVE_INFINITY, true);
  }

  private take(bytesMax: number, ignoresHolds: boolean): Part[] {
    const parts: Part[] = [];
    const { bytes: before, items } = this;
    for (let item = items.at(0); item && before - this.bytes < bytesMax; item = items.at(0)) {
      if ('holds' in item && item.holds > 0 && !ignoresHolds) break;
      const part = 'holds' in item ? item.text : item;
      this.charge(part, -1);
      items.shift();
      this.bytes -= part.length;
      parts.push(part);
    }
    return parts;
  }

  private seal(): void {
    if (this.tail === '') return;
    this.enqueue(this.isFull ? ownBytes(this.tail, 'latin1') : Buffer.from(this.tail, 'latin1'));
    this.tail = '';
  }

  private enqueue(buffer: Uint8Array): void {
    this.items.push(buffer);
    this.charge(buffer, 1);
  }
}
