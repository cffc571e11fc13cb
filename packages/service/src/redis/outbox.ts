/**
 * The replies and messages that one Redis client has yet to read, in order. A reply that is not
 * complete or not due keeps its place in a `Slot`, behind which all later bytes wait. The slot of a
 * confirmation *floats* at first, so that the messages of older subscriptions can pass it.
 */

import { Fifo } from '@hearsay/common/fifo';
import type { ByteString } from '@hearsay/common/protocol/topic-name';

export interface Slot {
  text: ByteString;
  /** The number of reasons for which the text must wait. */
  holds: number;
  isAnchored: boolean;
}

/** A text costs the garbage collector less than a buffer, but a backlog must be off the heap. */
export type Part = ByteString | Uint8Array;

/** The memory of all clients. A long message counts once, however many clients share its bytes. */
export class ClientMemory {
  bytes = 0;
  private readonly holders = new Map<Uint8Array, number>();

  count(buffer: Uint8Array, change: 1 | -1): void {
    const before = this.holders.get(buffer) ?? 0;
    if (before === 0 || before + change === 0) this.bytes += change * buffer.length;
    if (before + change === 0) this.holders.delete(buffer);
    else this.holders.set(buffer, before + change);
  }
}

/** Short texts are joined up to this length, so that they share a write. */
const joinedBytesMax = 65_536;
const writtenBytesMax = 262_144;

export class Outbox {
  bytes = 0;
  /** Whether the socket takes no more for now. */
  isFull = false;
  private readonly items = new Fifo<Uint8Array | Slot>();
  private tail: ByteString = '';
  /** These slots follow the tail. */
  private readonly floating = new Fifo<Slot>();

  /** @param write returns false if the socket is full. */
  constructor(
    private readonly write: (parts: readonly Part[]) => boolean,
    private readonly memory: ClientMemory,
  ) {}

  /** Without a slot, the text goes ahead of the floating ones. */
  add(text: ByteString, slot?: Slot): void {
    this.bytes += text.length;
    if (slot === undefined) this.tail += text;
    else {
      slot.text += text;
      this.memory.bytes += text.length;
    }
    if (this.tail.length >= joinedBytesMax) this.flush();
  }

  /** Several clients may get the same buffer, which must not change. */
  addShared(buffer: Uint8Array): void {
    this.seal();
    this.bytes += buffer.length;
    this.enqueue(buffer);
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
      this.isFull = !this.write([tail]);
    }
    this.seal();
    while (!this.isFull) {
      const parts = this.take(writtenBytesMax, false);
      if (parts.length === 0) return;
      this.isFull = !this.write(parts);
    }
  }

  /** Empties the outbox for a connection that ends. */
  takeAll(): Part[] {
    this.anchor();
    this.seal();
    return this.take(Number.POSITIVE_INFINITY, true);
  }

  private take(bytesMax: number, ignoresHolds: boolean): Part[] {
    const parts: Part[] = [];
    const { bytes: before, items, memory } = this;
    for (let item = items.at(0); item && before - this.bytes < bytesMax; item = items.at(0)) {
      if ('holds' in item && item.holds > 0 && !ignoresHolds) break;
      const part = 'holds' in item ? item.text : item;
      if ('holds' in item) memory.bytes -= part.length;
      else memory.count(item, -1);
      items.shift();
      this.bytes -= part.length;
      parts.push(part);
    }
    return parts;
  }

  private seal(): void {
    if (this.tail === '') return;
    this.enqueue(Buffer.from(this.tail, 'latin1'));
    this.tail = '';
  }

  private enqueue(buffer: Uint8Array): void {
    this.items.push(buffer);
    this.memory.count(buffer, 1);
  }
}
