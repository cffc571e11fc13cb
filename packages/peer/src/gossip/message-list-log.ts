/**
 * Writes the message list into the log (A14): its newest rows on request and at exit, and new rows
 * while it grows, so that the log of a killed peer has them too.
 */

import type { RecordOf } from '@hearsay/common/log/records';
import type { Timer } from '@hearsay/common/node/timers';
import type { PeerContext } from '../context.js';
import { mayBeGossip } from './message-format.js';
import type { HistoryEntry } from './message-history.js';
import type { MessageList } from './message-list.js';

export class MessageListLog {
  /** Rows of gossip that are not written yet, oldest first. The history has other rows too. */
  private waitingRows: number[] = [];
  private readonly timer: Timer | undefined;

  /** @param forwardPending completes the newest rows, which name the recipients. */
  constructor(
    private readonly context: PeerContext,
    private readonly messages: MessageList,
    forwardPending: () => void,
  ) {
    if (!context.settings.logsNewRows) return;
    this.timer = context.timers.create(() => {
      forwardPending();
      this.writeNewRows();
    });
  }

  /** Called when a gossip message was added to the list. */
  rowAdded(): void {
    if (this.timer === undefined) return;
    this.waitingRows.push(this.messages.history.newestRow);
    this.schedule();
  }

  /** Logs the size of the list and its newest rows, and returns these. */
  writeNewest(): readonly RecordOf<'ml-entry'>[] {
    const { runtime, limits } = this.context;
    const rows = this.messages.history.newest(limits.messageRowsMax).filter(isGossip).map(recordOf);
    const windowMs = limits.messageWindowMs;
    runtime.record({ event: 'ml-size', entries: this.messages.size, shown: rows.length, windowMs });
    for (const row of rows) runtime.record(row);
    return rows;
  }

  /** The rows of a burst are spread over several turns, so that they do not slow it down. */
  private writeNewRows(): void {
    const { runtime, limits } = this.context;
    const { history } = this.messages;
    const kept = this.waitingRows.filter((row) => row >= history.oldestRow);
    const skipped = this.waitingRows.length - kept.length;
    if (skipped > 0) runtime.record({ event: 'ml-skipped', count: skipped });
    for (const row of kept.splice(0, limits.messageRowsMax)) {
      const entry = history.entryBefore(history.newestRow - row) as HistoryEntry;
      runtime.record({ ...recordOf(entry), row: row + 1 });
    }
    this.waitingRows = kept;
    if (kept.length > 0) this.schedule();
  }

  /** The timer is set only while rows wait, so that an idle peer does not wake up. */
  private schedule(): void {
    if (this.timer?.atMs === undefined) this.timer?.after(this.context.limits.newRowsMs);
  }
}

/** The lines of the service are not the assignment's messages, and may be for other peers. */
function isGossip({ hashed }: HistoryEntry): boolean {
  return mayBeGossip(hashed.text);
}

function recordOf({ hashed, sentTo, notes, from }: HistoryEntry): RecordOf<'ml-entry'> {
  const recipients = new Set(sentTo);
  const alsoFrom: string[] = [];
  /** These neighbors sent their copy before this peer's copy reached them. */
  const crossedWith: string[] = [];
  const skipped: string[] = [];
  for (const [neighbor, note] of notes ?? []) {
    if (note === 'sent a copy') (sentTo.includes(neighbor) ? crossedWith : alsoFrom).push(neighbor);
    else if (note === 'requested it') recipients.add(neighbor);
    else skipped.push(`${neighbor} ${note}`);
  }
  return {
    event: 'ml-entry',
    hash: hashed.hash,
    message: hashed.text,
    sentTo: [...recipients],
    ...(alsoFrom.length > 0 && { alsoFrom }),
    ...(crossedWith.length > 0 && { crossedWith }),
    ...(skipped.length > 0 && { skipped: skipped.join(', ') }),
    from,
  };
}
