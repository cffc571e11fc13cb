/**
 * One row of 21 bytes for each line, in typed arrays: ten million lines fit into memory, and a scan
 * of all takes some 50 ms. The texts stay in their files. The rows of one node are in the order of
 * its log, which is not the order of time if its clock jumped back.
 */
import { kindCodes, type NetworkEvent, noNode } from './network-event.js';

export const noMessage = -1;
/** Further names count as no node. */
const namesMax = 500_000;
/** Further messages are not followed; a Map holds 16.7 million. */
const messagesMax = 16_000_000;

export class LineIndex {
  length = 0;
  times = new Float64Array(0);
  kinds = new Uint8Array(0);
  /** Indexes into {@link names}. */
  nodes = new Int32Array(0);
  others = new Int32Array(0);
  /** Messages are numbered from 0. */
  messages = new Int32Array(0);
  readonly names: string[] = [noNode];
  private readonly nameNumbers = new Map([[noNode, 0]]);
  private readonly messageNumbers = new Map<string | number, number>();

  /** @returns the row. */
  add({ atMs, kind, node, other, message }: NetworkEvent): number {
    if (this.length === this.times.length) this.grow();
    const row = this.length++;
    this.times[row] = atMs;
    this.kinds[row] = kindCodes[kind];
    this.nodes[row] = this.addName(node);
    this.others[row] = other === undefined ? 0 : this.addName(other);
    this.messages[row] = message === undefined ? noMessage : this.addMessage(message);
    return row;
  }

  numberOf(name: string): number | undefined {
    return this.nameNumbers.get(name);
  }

  addName(name: string): number {
    const known = this.nameNumbers.get(name);
    if (known !== undefined) return known;
    if (this.names.length >= namesMax) return 0;
    // A slice of a text would keep the whole text in memory.
    const copy = structuredClone(name);
    this.nameNumbers.set(copy, this.names.length);
    return this.names.push(copy) - 1;
  }

  nodeAt(row: number): string {
    return this.names[this.nodes[row] as number] as string;
  }

  otherAt(row: number): string {
    return this.names[this.others[row] as number] as string;
  }

  /** Whether a gossip message was sent or first received in this row. */
  isGossip(row: number): boolean {
    const kind = this.kinds[row];
    return kind === kindCodes.receive || kind === kindCodes.send;
  }

  private addMessage(key: string | number): number {
    const known = this.messageNumbers.get(key);
    if (known !== undefined) return known;
    const { size } = this.messageNumbers;
    if (size >= messagesMax) return noMessage;
    this.messageNumbers.set(key, size);
    return size;
  }

  private grow(): void {
    const capacity = Math.max(1_024, 2 * this.length);
    this.times = copyInto(new Float64Array(capacity), this.times);
    this.kinds = copyInto(new Uint8Array(capacity), this.kinds);
    this.nodes = copyInto(new Int32Array(capacity), this.nodes);
    this.others = copyInto(new Int32Array(capacity), this.others);
    this.messages = copyInto(new Int32Array(capacity), this.messages);
  }
}

/** Of ranges of rows that follow each other, the one with this row. There must be one. */
export function rangeAt<T extends { readonly fromRow: number }>(
  ranges: readonly T[],
  row: number,
): T {
  let [low, high] = [0, ranges.length - 1];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((ranges[middle] as T).fromRow <= row) low = middle;
    else high = middle - 1;
  }
  return ranges[low] as T;
}

function copyInto<T extends Float64Array | Int32Array | Uint8Array>(larger: T, column: T): T {
  larger.set(column);
  return larger;
}
