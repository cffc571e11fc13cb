/**
 * Shows a running network. A terminal gets a table that is redrawn in place; a file or pipe gets a
 * line for each event and a summary every few seconds.
 */

import { pluralize } from '@hearsay/common/pluralize';
import type { Colors } from '@hearsay/runtime/cli/colors';
import { printable } from '@hearsay/runtime/cli/printable';
import type { LineStream } from '@hearsay/runtime/cli/progress-line';
import type { Notice } from './notice.js';
import {
  formatTimeOfDay,
  type LiveSnapshot,
  renderLiveView,
  totalsLine,
} from './render-live-view.js';

export interface LiveView {
  addNotice(notice: Notice): void;
  refresh(snapshot: Omit<LiveSnapshot, 'notices'>): void;
  /** Restores the terminal until the next refresh. */
  leaveScreen(): void;
  /** Restores the terminal for good. */
  close(): void;
}

export interface OutputStream extends LineStream {
  readonly rows?: number;
}

/** Events kept for the table. */
const keptNoticesMax = 50;
/** Size of a terminal that does not report one. */
const columnsDefault = 80;
const rowsDefault = 24;

const enterScreen = '\x1b[?1049h\x1b[?25l\x1b[?7l'; // Alternate screen, no cursor, no wrapping.
const leaveScreenCodes = '\x1b[?7h\x1b[?25h\x1b[?1049l';
const cursorHome = '\x1b[H';
const clearLine = '\x1b[K';
const clearBelow = '\x1b[J';

/** Uses the alternate screen, so that the previous contents come back at the end. */
export class TerminalView implements LiveView {
  private readonly notices: Notice[] = [];
  private isOnScreen = false;
  private isClosed = false;

  constructor(
    private readonly out: OutputStream,
    private readonly colors: Colors,
  ) {}

  addNotice(notice: Notice): void {
    this.notices.push(notice);
    // Log lines arrive slightly later than this program's own notices.
    this.notices.sort((a, b) => a.wallMs - b.wallMs);
    if (this.notices.length > keptNoticesMax) this.notices.shift();
  }

  refresh(snapshot: Omit<LiveSnapshot, 'notices'>): void {
    // A slow or paused terminal (Ctrl-S) gets no new frame before it has taken the last.
    if (this.isClosed || this.out.writableNeedDrain === true) return;
    const columns = this.out.columns || columnsDefault;
    const rows = this.out.rows || rowsDefault;
    const style = { columns, colors: this.colors };
    const lines = renderLiveView({ ...snapshot, notices: this.notices }, style, rows);
    const begin = this.isOnScreen ? cursorHome : enterScreen + cursorHome;
    this.isOnScreen = true;
    // Cleared before it is written: after a full line, the cursor is still on its last character.
    const text = lines.map((line, index) =>
      index === lines.length - 1 ? clearBelow + line : clearLine + line,
    );
    this.out.write(begin + text.join('\r\n'));
  }

  leaveScreen(): void {
    if (this.isOnScreen) this.out.write(leaveScreenCodes);
    this.isOnScreen = false;
  }

  close(): void {
    this.leaveScreen();
    this.isClosed = true;
  }
}

const summaryIntervalMs = 5_000;

export class PlainTextView implements LiveView {
  private lastSummaryMs: number | undefined;

  constructor(private readonly out: Pick<OutputStream, 'write'>) {}

  addNotice(notice: Notice): void {
    this.out.write(`${formatTimeOfDay(notice.wallMs)} ${printable(notice.text)}\n`);
  }

  refresh({ network, nowMs, startedMs }: Omit<LiveSnapshot, 'notices'>): void {
    this.lastSummaryMs ??= startedMs;
    if (nowMs - this.lastSummaryMs < summaryIntervalMs) return;
    this.lastSummaryMs = nowMs;
    const peers = network.runningPeers();
    const lists = peers.map((peer) => peer.messageList);
    const strikes = peers.reduce((sum, peer) => sum + peer.strikes.size, 0);
    // A mesh has no seeds to report to.
    const reports = network.isMesh ? '' : ` · dead reports ${network.totals().reports}`;
    this.out.write(
      `${formatTimeOfDay(nowMs)} ${pluralize(peers.length, 'peer')} · ${totalsLine(network)} · ` +
        `seen ${Math.max(0, ...lists)} · strikes ${strikes}${reports}\n`,
    );
  }

  leaveScreen(): void {}

  close(): void {}
}

export function createLiveView(
  out: OutputStream,
  colors: Colors,
  env: NodeJS.ProcessEnv,
): LiveView {
  const canRedraw = out.isTTY === true && env.TERM !== 'dumb';
  return canRedraw ? new TerminalView(out, colors) : new PlainTextView(out);
}
