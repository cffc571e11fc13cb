/**
 * Renders the live view as lines of text: totals, seeds, peers, recent events and a hint. No line
 * is wider than the terminal, and there are no more lines than it has rows. Rows of peers are cut
 * last.
 */

import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { clip } from '@hearsay/runtime/cli/printable';
import type { NetworkState } from './network-state.js';
import type { PeerState } from './node-state.js';
import { type NodeNamer, peerTable, seedTable, shortNamesFor, sortByPort } from './node-tables.js';
import type { Notice } from './notice.js';

export interface LiveSnapshot {
  readonly network: NetworkState;
  readonly notices: readonly Notice[];
  /** Milliseconds since the epoch. */
  readonly nowMs: number;
  readonly startedMs: number;
  readonly logDir: string;
  /** Last lines, for example how to end the network. */
  readonly hint?: string;
}

/** Events shown even if that costs rows of peers. */
const noticesMin = 2;
const noticesMax = 8;

/** On narrower terminals, events omit the IP that all nodes share. */
const fullAddressesWidth = 110;

export function renderLiveView(
  snapshot: LiveSnapshot,
  style: TerminalStyle,
  rows: number,
): string[] {
  const { notices } = snapshot;
  const { above, peerLines, nameOf } = renderParts(snapshot, style);
  const footer = footLines(snapshot, style.columns, nameOf).map((line) => style.colors.dim(line));
  const availableRows = rows - above.length - footer.length - 2;
  const shownPeers = truncateRows(
    peerLines,
    availableRows - Math.min(noticesMin, notices.length),
    style.columns,
  );
  const noticeCount = Math.min(
    noticesMax,
    notices.length,
    Math.max(0, availableRows - shownPeers.length),
  );
  const shownNotices = notices.slice(notices.length - noticeCount);
  const lines = [
    ...[...above, ...shownPeers, ''],
    ...shownNotices.map((notice) => noticeLine(notice, style, nameOf)),
    ...['', ...footer],
  ];
  return lines.slice(0, rows);
}

/** Totals and both tables, with all peers. */
export function renderTables(snapshot: LiveSnapshot, style: TerminalStyle): string[] {
  const { above, peerLines } = renderParts(snapshot, style);
  return [...above, ...peerLines, ''];
}

function renderParts(
  snapshot: LiveSnapshot,
  style: TerminalStyle,
): { above: string[]; peerLines: string[]; nameOf: NodeNamer } {
  const seeds = sortByPort(snapshot.network.seeds.values());
  const peers = sortByPort(snapshot.network.peers.values());
  const nameOf = shortNamesFor([...seeds, ...peers]);
  const seedLines = snapshot.network.isMesh
    ? []
    : [...seedTable(seeds, snapshot, style, nameOf), ''];
  const peerLines = peerTable(peers, snapshot, style, nameOf);
  return { above: [...headLines(snapshot, style), '', ...seedLines], peerLines, nameOf };
}

function headLines(
  { network, nowMs, startedMs }: LiveSnapshot,
  { columns, colors }: TerminalStyle,
): string[] {
  const runningCount = network.runningPeers().length;
  const formed =
    network.formedMs === undefined
      ? 'forming'
      : `formed after ${formatSeconds(network.formedMs - startedMs)}`;
  const runningSeeds = [...network.seeds.values()].filter(
    (seed) => seed.exitKind === undefined,
  ).length;
  const time = formatElapsed(nowMs - startedMs);
  const peers = pluralize(runningCount, 'peer');
  const nodes = network.isMesh
    ? `mesh of ${peers}`
    : `${pluralize(runningSeeds, 'seed')} · ${peers}`;
  const all = [...network.seeds.values(), ...network.peers.values()];
  const encryption = all.some((node) => node.isEncrypted) ? ' · encrypted' : '';
  const title = `Hearsay ${time} · ${nodes} · ${formed}${encryption}`;
  return [colors.bold(clip(title, columns)), clip(totalsLine(network), columns)];
}

export function totalsLine(network: NetworkState): string {
  const { made, received, duplicates } = network.totals();
  const { pairs, delivered } = network.deliveries.counts;
  const share = pairs === 0 ? '' : ` · delivered ${formatRatio(delivered, pairs)}`;
  return `messages ${made}${share} · received ${received} · duplicates ${duplicates}`;
}

/** Shows `100 %` only if nothing is missing. */
export function formatRatio(part: number, whole: number): string {
  const share = whole === 0 ? 1 : part / whole;
  return share === 1 ? '100 %' : `${(Math.floor(share * 10_000) / 100).toFixed(2)} %`;
}

function formatElapsed(durationMs: number): string {
  const whole = Math.max(0, Math.floor(durationMs / 1_000));
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`;
}

/** Keeps the header and the first rows; the last line says how many are hidden. */
function truncateRows(
  lines: readonly string[],
  availableRows: number,
  width: number,
): readonly string[] {
  const count = Math.max(2, availableRows);
  if (lines.length <= count) return lines;
  const hidden = lines.length - count + 1;
  return [...lines.slice(0, count - 1), clip(`… and ${pluralize(hidden, 'more peer')}`, width)];
}

function noticeLine(notice: Notice, { columns, colors }: TerminalStyle, nameOf: NodeNamer): string {
  const short = (node: string): string => (columns < fullAddressesWidth ? nameOf(node) : node);
  const text = clip(
    `${formatTimeOfDay(notice.wallMs)} ${notice.text.replaceAll(/\S+:\d+/g, short)}`,
    columns,
  );
  if (notice.tone === 'plain') return text;
  return notice.tone === 'bad' ? colors.yellow(text) : colors.green(text);
}

/** Local time. */
export function formatTimeOfDay(wallMs: number): string {
  return new Date(wallMs).toTimeString().slice(0, 8);
}

function footLines(
  { network, logDir, hint }: LiveSnapshot,
  width: number,
  nameOf: NodeNamer,
): string[] {
  const [peer] = sortByPort(network.runningPeers());
  const seedLogs = network.isMesh ? '' : `${logDir}/seedlog_<port>.txt · `;
  const lines = [`logs: ${seedLogs}${logDir}/peerlog_<port>.txt`];
  if (peer !== undefined) lines.push(killHint(peer, width, nameOf));
  if (hint !== undefined) lines.push(...hint.split('\n'));
  return lines.map((line) => clip(line, width));
}

/** The longest form that fits the terminal. */
function killHint({ process, address }: PeerState, width: number, nameOf: NodeNamer): string {
  const candidates = [
    `to see the network recover: kill -9 ${process}  (kills peer ${address})`,
    `kill -9 ${process} kills peer ${address}`,
  ];
  const shortest = `kill -9 ${process} kills peer ${nameOf(address)}`;
  return candidates.find((candidate) => candidate.length <= width) ?? shortest;
}
