/**
 * Chooses the events that the live view shows. The first report and the first removal of each
 * recent death are pinned, so that routine events cannot push them off the screen.
 */
import type { Notice } from './notice.js';

const recentMax = 40;
/** Enough for two deaths. */
const pinnedMax = 4;
/** All neighbors notice a death within one liveness interval. A later report is of a new death. */
const sameDeathMs = 15_000;

export class NoticeBoard {
  /** In both lists, the newest comes first. */
  private recent: Notice[] = [];
  private pinned: Notice[] = [];

  add(notice: Notice): void {
    if (notice.isRepeat) return;
    // Log lines arrive slightly later than this program's own notices.
    const withNotice = (others: Notice[]) => [notice, ...others].sort(newestFirst);
    const isSame = ({ deathStep, wallMs }: Notice) =>
      deathStep === notice.deathStep && notice.wallMs - wallMs < sameDeathMs;
    if (notice.deathStep !== undefined && !this.recent.some(isSame) && !this.pinned.some(isSame))
      this.pinned = withNotice(this.pinned).slice(0, pinnedMax);
    this.recent = withNotice(this.recent).slice(0, recentMax);
  }

  /** The rows for the pinned events and for the newest other event. */
  get rowsWanted(): number {
    return this.pinned.length + 1;
  }

  /** The events for this many rows, the oldest first. */
  select(rows: number): Notice[] {
    const chosen = [...new Set([...this.pinned, ...this.recent])].slice(0, Math.max(0, rows));
    const all = new Set([...this.recent, ...this.pinned]);
    return [...all].filter((notice) => chosen.includes(notice)).reverse();
  }
}

function newestFirst(a: Notice, b: Notice): number {
  return b.wallMs - a.wallMs;
}
