/**
 * The streams that a neighbor can no longer serve, or that this peer has forgotten too early.
 * Other neighbors get some time to bring them. If an owed one stays away, the reader gets a gap of
 * unknown size, because a sample stands for all earlier streams too.
 */

import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Timer } from '@hearsay/common/node/timers';
import type { StreamKey } from '../wire/stream-message.js';
import type { AbsentMembers } from './absent-members.js';
import type { StreamHost } from './stream.js';

/** A stream has come up to this message, which was published at this time. */
export interface StreamEnd {
  readonly last: number;
  readonly activeMs: number;
}

interface Missed extends StreamEnd {
  readonly isOwed: boolean;
  /** This peer has waited at this position of the stream since that time. */
  wait: { readonly next: number; readonly sinceMs: number };
}

/** The part of `StreamTable` that this class uses. The two files may not import each other. */
interface Table {
  /** Whether the messages up to this one were delivered, reported or not owed. */
  accountsFor(key: StreamKey, last: number): boolean;
  /** The next message that this peer needs, and the last one that a neighbor offers. */
  progressIn(key: StreamKey): { readonly next: number; readonly offeredLast: number };
  giveUp(lost: readonly (readonly [StreamKey, StreamEnd])[]): void;
}

export const samplesMax = 256;

export class MissedStreams {
  /** Invariant: the timer is set while this has entries. */
  private readonly missed = new BoundedMap<StreamKey, Missed>(samplesMax, ({ isOwed }) => {
    this.hasLostTrack ||= isOwed;
  });
  private hasLostTrack = false;
  private readonly timer: Timer;

  constructor(
    private readonly host: StreamHost,
    private readonly absent: AbsentMembers,
    private readonly table: Table,
  ) {
    this.timer = host.peer.timers.create((nowMs) => this.check(nowMs));
  }

  add(key: StreamKey, end: StreamEnd, isOwed: boolean): void {
    const { runtime, limits } = this.host.peer;
    const known = this.missed.get(key);
    const later = known !== undefined && known.last > end.last ? known : end;
    const wait = known?.wait ?? { next: 0, sinceMs: runtime.monotonicMs() };
    this.missed.set(key, { ...later, isOwed: isOwed || known?.isOwed === true, wait });
    if (!this.timer.isSet) this.timer.after(limits.stallMs);
  }

  /** The reader may lack streams that no neighbor can name. */
  addUnnamed(): void {
    this.hasLostTrack = true;
    if (!this.timer.isSet) this.timer.after(this.host.peer.limits.stallMs);
  }

  private check(nowMs: number): void {
    const lost: [StreamKey, Missed][] = [];
    for (const [key, entry] of [...this.missed]) {
      const isOpen = !this.table.accountsFor(key, entry.last);
      if (isOpen && this.continueWait(key, entry, nowMs)) continue;
      if (isOpen) lost.push([key, entry]);
      this.missed.delete(key);
    }
    if (this.missed.size > 0) this.timer.after(this.host.peer.limits.stallMs);
    const hasLostTrack = this.hasLostTrack || lost.some(([, { isOwed }]) => isOwed);
    this.hasLostTrack = false;
    this.table.giveUp(lost);
    if (hasLostTrack) this.host.reader.gaps.lostTrack();
  }

  /**
   * Another neighbor may offer the stream, or in a mesh a member may be late. Either gets
   * `holderWaitMs` for each step. @returns false if this peer waits no longer.
   */
  private continueWait(key: StreamKey, entry: Missed, nowMs: number): boolean {
    const { settings, limits } = this.host.peer;
    const { next, offeredLast } = this.table.progressIn(key);
    if (next > entry.wait.next) entry.wait = { next, sinceMs: nowMs };
    const { sinceMs } = entry.wait;
    if (nowMs >= sinceMs + limits.holderWaitMs) return false;
    if (offeredLast >= entry.last) return true;
    return entry.isOwed && settings.overlay === 'mesh' && !this.absent.probeMembers(sinceMs);
  }
}
