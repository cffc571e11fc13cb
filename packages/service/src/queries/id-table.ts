/**
 * A map by message ID for entries that come and go quickly. IDs that differ only in their last
 * digit share a block, so consecutive IDs need few look-ups. A plain `Map` also keeps its deleted
 * values alive until the next full garbage collection, which made the short ones slow.
 */

import type { MessageId } from '@hearsay/common/protocol/message';
import { idAfter } from '../wire/batch.js';

type Block<T> = { readonly key: string; readonly slots: (T | undefined)[]; size: number };

const blockSize = 16;
const keyOf = (id: MessageId) => id.slice(0, -1);
const slotOf = (id: MessageId) => '0123456789abcdef'.indexOf(id.charAt(id.length - 1));

export class IdTable<T> {
  private readonly blocks = new Map<string, Block<T>>();
  private last: Block<T> | undefined;

  get isEmpty(): boolean {
    return this.blocks.size === 0;
  }

  get(id: MessageId): T | undefined {
    return this.blockOf(id)?.slots[slotOf(id)];
  }

  set(id: MessageId, value: T): void {
    let block = this.blockOf(id);
    if (block === undefined) {
      block = { key: keyOf(id), slots: new Array(blockSize), size: 0 };
      this.blocks.set(block.key, block);
    }
    const slot = slotOf(id);
    if (block.slots[slot] === undefined) block.size += 1;
    block.slots[slot] = value;
  }

  /** @returns false if there was no such entry. */
  delete(id: MessageId): boolean {
    const [block, slot] = [this.blockOf(id), slotOf(id)];
    if (block?.slots[slot] === undefined) return false;
    block.slots[slot] = undefined;
    block.size -= 1;
    if (block.size > 0) return true;
    this.blocks.delete(block.key);
    this.last = undefined;
    return true;
  }

  /** Visits the entries of `count` consecutive IDs. */
  visit(first: MessageId, count: number, visitor: (value: T) => void): void {
    for (let done = 0; done < count;) {
      const id = done === 0 ? first : idAfter(first, done);
      const slots = this.blockOf(id)?.slots;
      for (let slot = slotOf(id); slot < blockSize && done < count; slot += 1, done += 1) {
        const value = slots?.[slot];
        if (value !== undefined) visitor(value);
      }
    }
  }

  values(): T[] {
    return [...this.blocks.values()].flatMap(({ slots }) =>
      slots.filter((one) => one !== undefined),
    );
  }

  private blockOf(id: MessageId): Block<T> | undefined {
    if (this.last === undefined || !id.startsWith(this.last.key))
      this.last = this.blocks.get(keyOf(id));
    return this.last;
  }
}
