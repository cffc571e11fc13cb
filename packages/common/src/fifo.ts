/** A queue whose `shift` takes constant time, unlike that of a long array. */
export class Fifo<T> {
  private items: (T | undefined)[] = [];
  private taken = 0;
  /** Only this class changes the length. */
  length = 0;

  /** The oldest item has the index 0. */
  at(index: number): T | undefined {
    return index < 0 ? undefined : this.items[this.taken + index];
  }

  *[Symbol.iterator](): Iterator<T> {
    for (let index = 0; index < this.length; index += 1) yield this.at(index) as T;
  }

  push(item: T): void {
    this.items.push(item);
    this.length += 1;
  }

  shift(): T | undefined {
    if (this.length === 0) return undefined;
    const item = this.items[this.taken];
    this.items[this.taken] = undefined;
    this.taken += 1;
    this.length -= 1;
    // A queue that is mostly empty would otherwise need a new array for each item.
    if (this.taken >= 32 && 2 * this.taken >= this.items.length) {
      this.items = this.items.slice(this.taken);
      this.taken = 0;
    }
    return item;
  }
}
