/**
 * Shows a running network. A terminal gets a table that is redrawn in place; a file or pipe gets a
 * line for each event and a summary every few seconds.
 */
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { Colors, TerminalStyle } from '@hearsay/runtime/cli/colors';
import { clip, printable } from '@hearsay/runtime/cli/printable';
import type { LineStream } from '@hearsay/runtime/cli/progress-line';
import type { LocalNode, NetworkState } from '../state/network-state.js';
import type { Notice } from './notice.js';
import { NoticeBoard } from './notice-board.js';
import { formatRatio } from './summary.js';
import { NodeTables, sortByPort } from './tables.js';

export interface LiveSnapshot {
  readonly network: NetworkState;
  /** Both times are milliseconds since the epoch. */
  readonly nowMs: number;
  readonly startedMs: number;
  readonly logDir: string;
  /** The log of each node, which has a longer name if another machine uses the usual one. */
  readonly logFiles: ReadonlyMap<string, string>;
  /** Recent routes of messages, the oldest first. */
  readonly routes?: readonly Notice[];
  /** The last lines of the screen, which say for example how to end the network. */
  readonly hint?: string;
}

export interface LiveView {
  addNotice(notice: Notice): void;
  refresh(snapshot: LiveSnapshot): void;
  /** Restores the terminal until the next refresh. */
  leaveScreen?(): void;
  /** Restores the terminal for good. */
  close?(): void;
}

/** The title of the table and five peers. Blank lines give way to these rows. */
const peerRowsMin = 6;
/** A lower terminal shows only the newest route. */
const allRoutesRows = 30;
/** On narrower terminals, events omit the IP that all nodes share. */
const fullAddressesWidth = 110;
/** The size of a terminal that does not report one. */
const columnsDefault = 80;
const rowsDefault = 24;

const enterScreen = '\x1b[?1049h\x1b[?25l\x1b[?7l'; // Alternate screen, no cursor, no wrapping.
const leaveScreenCodes = '\x1b[?7h\x1b[?25h\x1b[?1049l';
const cursorHome = '\x1b[H';
const clearLine = '\x1b[K';
const clearBelow = '\x1b[J';

/** Uses the alternate screen, so that the previous contents come back at the end. */
export class TerminalView implements LiveView {
  private readonly notices = new NoticeBoard();
  private isOnScreen = false;
  private isClosed = false;

  constructor(
    private readonly out: LineStream & { readonly rows?: number },
    private readonly colors: Colors,
  ) {}

  addNotice(notice: Notice): void {
    this.notices.add(notice);
  }

  refresh(snapshot: LiveSnapshot): void {
    // A slow or paused terminal (Ctrl-S) gets no new frame before it has taken the last.
    if (this.isClosed || this.out.writableNeedDrain === true) return;
    const columns = this.out.columns || columnsDefault;
    const rows = this.out.rows || rowsDefault;
    const lines = renderLiveView(snapshot, this.notices, { columns, colors: this.colors }, rows);
    const begin = this.isOnScreen ? cursorHome : enterScreen + cursorHome;
    this.isOnScreen = true;
    // Clearing after a full line would erase its last character, so each line is cleared first.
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
  private lastRoute: Notice | undefined;
  private lastSummaryMs: number | undefined;

  constructor(private readonly out: Pick<LineStream, 'write'>) {}

  addNotice(notice: Notice): void {
    this.out.write(`${formatTimeOfDay(notice.wallMs)} ${printable(notice.text)}\n`);
  }

  refresh({ network, nowMs, startedMs, routes }: LiveSnapshot): void {
    this.lastSummaryMs ??= startedMs;
    if (nowMs - this.lastSummaryMs < summaryIntervalMs) return;
    const route = routes?.at(-1);
    if (route !== undefined && route !== this.lastRoute) this.addNotice(route);
    this.lastRoute = route;
    this.lastSummaryMs = nowMs;
    const peers = network.runningPeers();
    const lists = peers.map((peer) => peer.counters.messageList);
    const strikes = peers.reduce((sum, peer) => sum + peer.open.strike.size, 0);
    // A mesh has no seeds to report to.
    const reports = network.isMesh ? '' : ` · dead reports ${network.totals().reports}`;
    this.out.write(
      `${formatTimeOfDay(nowMs)} ${pluralize(peers.length, 'peer')} · ${totalsLine(network)} · ` +
        `seen ${Math.max(0, ...lists)} · strikes ${strikes}${reports}\n`,
    );
  }
}

/**
 * Renders one screen: totals, seeds, peers, routes, events and hints. No line is wider than the
 * terminal, and there are no more lines than it has rows. If rows are scarce, older events go
 * first, then removed peers, then all but a few peers, then blank lines, and at last the hints.
 */
export function renderLiveView(
  snapshot: LiveSnapshot,
  notices: NoticeBoard,
  style: TerminalStyle,
  rows: number,
): string[] {
  const { columns, colors } = style;
  const { above, peerLines, tables } = renderTables(snapshot, style);
  const footer = footLines(snapshot, columns, tables).map((line) =>
    colors.dim(clip(line, columns)),
  );
  const lineOf = ({ wallMs, tone, text }: Notice) => {
    const said =
      columns < fullAddressesWidth ? text.replaceAll(/\S+:\d+/g, tables.shortName) : text;
    const line = clip(`${formatTimeOfDay(wallMs)} ${said}`, columns);
    return tone === 'plain' ? line : tone === 'bad' ? colors.yellow(line) : colors.green(line);
  };
  const { network, routes = [] } = snapshot;
  const routeLines =
    rows < allRoutesRows || routes.length === 0
      ? routes.slice(-1).map(lineOf)
      : [...routes.map(lineOf), ''];
  const freeRows = rows - above.length - routeLines.length - footer.length - 2;
  const peerRows = Math.max(peerRowsMin, freeRows - notices.rowsWanted);
  const isPresent = (peer: LocalNode) => network.stateOf(peer) !== 'removed';
  const table =
    peerLines.length <= peerRows
      ? peerLines
      : tables.peerLines([...network.peers.values()].filter(isPresent));
  const hidden = table.length - peerRows + 1;
  if (hidden > 1)
    table.splice(-hidden, hidden, clip(`… and ${pluralize(hidden, 'more peer')}`, columns));
  const events = notices.select(Math.max(notices.rowsWanted, freeRows - table.length));
  const lines = [...above, ...table, '', ...routeLines, ...events.map(lineOf), '', ...footer];
  while (lines.length > rows && lines.includes('')) lines.splice(lines.indexOf(''), 1);
  return lines.slice(0, rows);
}

/** Renders the table of peers, and what stands above it: the title, the totals and the seeds. */
export function renderTables(snapshot: LiveSnapshot, style: TerminalStyle) {
  const { network, nowMs, startedMs, logFiles } = snapshot;
  const { formedMs, isMesh } = network;
  const formed =
    formedMs === undefined ? 'forming' : `formed after ${formatSeconds(formedMs - startedMs)}`;
  const seconds = Math.max(0, Math.floor((nowMs - startedMs) / 1_000));
  const time = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  const seeds = isMesh ? 'mesh of' : `${pluralize(network.runningSeeds().length, 'seed')} ·`;
  const peers = pluralize(network.runningPeers().length, 'peer');
  const all = [...network.seeds.values(), ...network.peers.values()];
  const encryption = all.some(({ started }) => started.isEncrypted) ? ' · encrypted' : '';
  const title = clip(`Hearsay ${time} · ${seeds} ${peers} · ${formed}${encryption}`, style.columns);
  const tables = new NodeTables(network, logFiles, style);
  const above = [style.colors.bold(title), clip(totalsLine(network), style.columns), ''];
  if (!isMesh) above.push(...tables.seedLines(), '');
  return { above, peerLines: tables.peerLines(), tables };
}

function totalsLine(network: NetworkState): string {
  const { made, received, duplicates } = network.totals();
  const { pairs, delivered } = network.deliveries.counts;
  const share = pairs === 0 ? '' : ` · delivered ${formatRatio(delivered, pairs)}`;
  return `messages ${made}${share} · received ${received} · duplicates ${duplicates}`;
}

/** The hint on how to kill a peer takes the longest form that fits the terminal. */
function footLines({ network, logDir, hint }: LiveSnapshot, width: number, tables: NodeTables) {
  const seedLogs = network.isMesh ? '' : `${logDir}/seedlog_<port>.txt · `;
  const lines = [`logs: ${seedLogs}${logDir}/peerlog_<port>.txt`];
  const peer = sortByPort(network.runningPeers()).find(({ name }) => !network.isOnlyPath(name));
  if (peer !== undefined) {
    const kill = `kill -9 ${peer.started.process}`;
    const long = `to see the network recover: ${kill}  (kills peer ${peer.name})`;
    const fitting = [long, `${kill} kills peer ${peer.name}`].find(({ length }) => length <= width);
    lines.push(fitting ?? `${kill} kills peer ${tables.shortName(peer.name)}`);
  }
  return [...lines, ...(hint?.split('\n') ?? [])];
}

/** Formats the local time. */
function formatTimeOfDay(wallMs: number): string {
  return new Date(wallMs).toTimeString().slice(0, 8);
}
