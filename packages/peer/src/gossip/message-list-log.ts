/**
 * Writes the message list into the log (A14): its newest rows on request and at exit, and new rows
 * while it grows, so that the log of a killed peer has them too.
 */
import type { Timer } from '@hearsay/common/node/timers';
import { broadcastTypeOf } from '@hearsay/common/protocol/agent-message';
import type { PeerContext } from '../context.js';
import type { HistoryEntry, MessageList } from './message-list.js';

export class MessageListLog {
  /** The first row that was not written yet. */
  private nextRow = 0;
  private readonly timer: Timer | undefined;

  /** @param forwardPending completes the newest rows, which name the recipients. */
  constructor(
    private readonly context: PeerContext,
    private readonly messages: MessageList,
    forwardPending: () => void,
  ) {
    if (context.settings.logsNewRows !== true) return;
    this.timer = context.timers.create(() => {
      forwardPending();
      this.writeNewRows();
    });
  }

  /** Called when the list has a new row. An idle peer has no timer running. */
  schedule(): void {
    if (this.timer === undefined || this.timer.atMs !== undefined) return;
    this.timer.set(this.context.runtime.monotonicMs() + this.context.limits.newRowsMs);
  }

  /** Logs the size of the list and its newest rows, and returns these. */
  writeNewest(): readonly HistoryEntry[] {
    const { runtime, limits } = this.context;
    const rows = this.messages.history.newest(limits.messageRowsMax).filter(isGossip);
    const windowMs = limits.messageWindowMs;
    runtime.record({ event: 'ml-size', entries: this.messages.size, shown: rows.length, windowMs });
    for (const entry of rows) runtime.record(recordOf(entry));
    return rows;
  }

  /** The rows of a burst are spread over several turns, so that they do not slow it down. */
  private writeNewRows(): void {
    const { runtime, limits } = this.context;
    const { history } = this.messages;
    const skipped = history.oldestRow - this.nextRow;
    if (skipped > 0) runtime.record({ event: 'ml-skipped', count: skipped });
    const firstRow = Math.max(this.nextRow, history.oldestRow);
    this.nextRow = Math.min(firstRow + limits.messageRowsMax, history.newestRow + 1);
    for (let row = firstRow; row < this.nextRow; row += 1) {
      const entry = history.entryBefore(history.newestRow - row) as HistoryEntry;
      if (isGossip(entry)) runtime.record({ ...recordOf(entry), row: row + 1 });
    }
    if (this.nextRow <= history.newestRow) this.schedule();
  }
}

/** The agent's broadcasts are not the assignment's messages, and may be for other peers. */
function isGossip({ hashed }: HistoryEntry): boolean {
  return broadcastTypeOf(hashed.text) === undefined;
}

function recordOf({ hashed, sentTo, from }: HistoryEntry) {
  return { event: 'ml-entry', hash: hashed.hash, message: hashed.text, sentTo, from } as const;
}
