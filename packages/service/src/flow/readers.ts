/**
 * The readers at this peer, and the memory of their queues. For `Flow`, it tells which readers are
 * slow, and from which neighbors no more fits.
 *
 * - A reader *works* unless it has made no progress for `stuckMs`.
 * - A working reader is *slow* from `readerBytesMax` on, or earlier if many share the memory.
 * - If the memory is full, only the queues of readers that do not work lose items.
 */

import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import { Reader, type ReaderGroup, type ReaderTerms } from '../memory/reader.js';
import { Unread } from '../memory/unread.js';

/** While all queues are shorter than their part of this, the free memory need not be computed. */
const harmlessBytes = 524_288;

export class Readers implements ReaderGroup {
  readonly unread: Unread;
  readonly slow = new Set<Reader>();
  /** These have brought messages for slow readers while the memory was full, which it still is. */
  readonly excessNeighbors = new Set<string>();
  /** When a slow reader last took an item. */
  tookMs = Number.NEGATIVE_INFINITY;
  /** The readers whose queues have items. */
  private readonly filled = new Set<Reader>();
  private lastSerial = 0;
  private lastId = 0;
  private isDropping = false;
  private readonly peer: HostContext;

  /** @param onChange is called when `slow` has changed, or `excessNeighbors` has become empty. */
  constructor(
    { peer, memory }: ServiceContext,
    private readonly onChange: () => void,
  ) {
    this.peer = peer;
    this.unread = new Unread(memory.shares.unread);
    this.unread.share.owners.push(() => (this.filled.size > 0 ? Infinity : 0));
    memory.reclaimers.push((isEnough) => this.drop(isEnough));
  }

  create<Item>(terms: ReaderTerms): Reader<Item> {
    this.lastId += 1;
    return new Reader(this, `${this.peer.selfId}#${this.lastId}`, terms);
  }

  get nowMs(): number {
    return this.peer.runtime.monotonicMs();
  }

  nextSerial(): number {
    this.lastSerial += 1;
    return this.lastSerial;
  }

  grown(reader: Reader, from?: string): void {
    if (reader.length === 1) this.filled.add(reader);
    if (!this.slow.has(reader)) this.judge(reader, 1);
    if (this.hasRoom()) return;
    this.drop(this.hasRoom);
    if (from !== undefined && this.slow.has(reader) && !this.hasRoom())
      this.excessNeighbors.add(from);
  }

  /** A slow reader stays so down to half of its limit, so that its state changes rarely. */
  shrunk(reader: Reader): void {
    if (reader.length === 0) this.filled.delete(reader);
    if (this.isDropping) return;
    const isSlow = this.slow.has(reader);
    if (isSlow) this.tookMs = this.nowMs;
    this.judge(reader, isSlow ? 1 / 2 : 1);
    if (this.excessNeighbors.size > 0) this.checkRoom();
  }

  /** Finds the readers that have stopped working. This must be repeated while any is slow. */
  review(): void {
    for (const reader of this.slow) this.judge(reader, 1);
    if (this.excessNeighbors.size === 0) return;
    this.drop(this.hasRoom);
    this.checkRoom();
  }

  private judge(reader: Reader, shareOfLimit: number): void {
    const isSlow = this.exceeds(reader, shareOfLimit) && this.isWorking(reader);
    if (isSlow === this.slow.has(reader)) return;
    if (isSlow) this.slow.add(reader);
    else this.slow.delete(reader);
    this.onChange();
  }

  /** The queues may fill half of their memory. The rest is for the messages on their way. */
  private exceeds({ bytes, terms }: Reader, shareOfLimit: number): boolean {
    const { share } = this.unread;
    if (!terms.hasOwnSize && bytes > shareOfLimit * this.peer.limits.readerBytesMax) return true;
    const allBytes = bytes * this.filled.size;
    return allBytes > harmlessBytes && allBytes > (shareOfLimit * (share.bytes + share.room)) / 2;
  }

  isWorking({ isWaitedFor, waitingCalls, progressMs }: Reader): boolean {
    return isWaitedFor && (waitingCalls > 0 || this.nowMs < progressMs + this.peer.limits.stuckMs);
  }

  private readonly hasRoom = (): boolean => this.unread.share.fits(0);

  private checkRoom(): void {
    if (this.slow.size > 0 && !this.hasRoom()) return;
    this.excessNeighbors.clear();
    this.onChange();
  }

  /** A drop can answer a query, for which another share may ask for memory again. */
  private drop(isEnough: () => boolean): void {
    if (this.isDropping) return;
    this.isDropping = true;
    for (let loser = this.nextLoser(); loser && !isEnough(); loser = this.nextLoser())
      loser.terms.dropOldest?.();
    this.isDropping = false;
  }

  /** The newest content stays in any case, so that the largest message passes. */
  private nextLoser(): Reader | undefined {
    let loser: Reader | undefined;
    for (const reader of this.filled) {
      const { serial = Infinity, content } = reader.oldest ?? {};
      const isOlder = serial < (loser?.oldest?.serial ?? Infinity);
      if (isOlder && content !== this.unread.newest && !this.isWorking(reader)) loser = reader;
    }
    return loser;
  }
}
