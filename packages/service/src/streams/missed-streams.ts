/**
 * The streams that a neighbor can no longer serve, or that this peer has forgotten too early.
 * Other neighbors get some time to bring them. If an owed one stays away, the reader gets a gap of
 * unknown size, because a sample stands for all earlier streams too.
 */

import { BoundedMap } from '@hearsay/common/bounded-map';
import type { HostContext } from '../host-context.js';
import type { StreamKey } from '../wire/stream-message.js';
import type { AbsentMembers } from './absent-members.js';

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

/** The next message that this peer needs, and the last one that a neighbor offers. */
export interface Progress {
  readonly next: number;
  readonly offeredLast: number;
}

export const samplesMax = 256;

export class MissedStreams {
  private readonly missed = new BoundedMap<StreamKey, Missed>(samplesMax, ({ isOwed }) => {
    this.hasLostTrack ||= isOwed;
  });
  private hasLostTrack = false;

  constructor(
    private readonly peer: HostContext,
    private readonly absent: AbsentMembers,
  ) {}

  get isEmpty(): boolean {
    return this.missed.size === 0;
  }

  add(key: StreamKey, end: StreamEnd, isOwed: boolean): void {
    const { runtime } = this.peer;
    const known = this.missed.get(key);
    const later = known !== undefined && known.last > end.last ? known : end;
    const wait = known?.wait ?? { next: 0, sinceMs: runtime.monotonicMs() };
    this.missed.set(key, { ...later, isOwed: isOwed || known?.isOwed === true, wait });
  }

  /** The reader may lack streams that no neighbor can name. */
  addUnnamed(): void {
    this.hasLostTrack = true;
  }

  /**
   * Removes the streams for which this peer waits no longer.
   * @param progressUpTo gives undefined if the messages were delivered, reported or not owed.
   * @returns the streams that will not come, and whether the reader must hear of a gap.
   */
  takeLost(progressUpTo: (key: StreamKey, last: number) => Progress | undefined) {
    const lost: [StreamKey, Missed][] = [];
    for (const [key, entry] of [...this.missed]) {
      const progress = progressUpTo(key, entry.last);
      if (progress !== undefined && this.continueWait(entry, progress)) continue;
      if (progress !== undefined) lost.push([key, entry]);
      this.missed.delete(key);
    }
    const hasLostTrack = this.hasLostTrack || lost.some(([, { isOwed }]) => isOwed);
    this.hasLostTrack = false;
    return { lost, hasLostTrack };
  }

  /**
   * Another neighbor may offer the stream, or in a mesh a member may be late. Either gets
   * `holderWaitMs` for each step. @returns false if this peer waits no longer.
   */
  private continueWait(entry: Missed, { next, offeredLast }: Progress): boolean {
    const { settings, limits, runtime } = this.peer;
    const nowMs = runtime.monotonicMs();
    if (next > entry.wait.next) entry.wait = { next, sinceMs: nowMs };
    const { sinceMs } = entry.wait;
    if (nowMs >= sinceMs + limits.holderWaitMs) return false;
    if (offeredLast >= entry.last) return true;
    return entry.isOwed && settings.overlay === 'mesh' && !this.absent.probeMembers(sinceMs);
  }
}
