/**
 * Estimates how far the clocks of nodes differ, as NTP does: a message cannot arrive before it was
 * sent, so each one bounds the offset between two clocks from one side. The estimate is the middle
 * between the tightest bounds. Bounds that contradict each other show that a clock has jumped.
 * The error is about the delay of the quickest message. Seeds see no gossip, so their clocks are
 * known only at registrations. The reference is the clock that the fewest messages contradict.
 */

import { type LineIndex, noMessage, rangeAt } from './line-index.js';
import { kindCodes } from './network-event.js';

/** The offset of a node's clock from one row of its log on. */
export interface ClockSegment {
  fromRow: number;
  readonly aheadMs: number;
  readonly errorMs: number;
}

/** By the number of a node. Nodes whose clocks are right have no entry. */
export type ClockSegments = ReadonlyMap<number, readonly ClockSegment[]>;

/** A row of one node that is known to come before or after a row of another. */
interface Ordering {
  readonly row: number;
  readonly otherRow: number;
  readonly isAfter: boolean;
}

/** Times are whole milliseconds, and a node logs its message after it has sent it. */
const toleranceMs = 2;
/** Smaller differences are not worth a correction; a busy process is as late. */
const offsetMinMs = 100;
/** Of more lines, a sample of the messages is used. */
const sampledRowsMax = 300_000;

export function estimateClocks(index: LineIndex, isSeed: (name: string) => boolean): ClockSegments {
  const orderings = orderingsIn(index, isSeed);
  const { times } = index;
  const contradictions = new Map<number, number>();
  for (const [node, all] of orderings) {
    const wrong = all.filter(({ row, otherRow, isAfter }) => {
      const laterMs = (times[row] as number) - (times[otherRow] as number);
      return (isAfter ? -laterMs : laterMs) > offsetMinMs;
    });
    contradictions.set(node, wrong.length / all.length);
  }
  const segments = new Map<number, ClockSegment[]>();
  if (contradictions.values().every((share) => share === 0)) return segments;
  // The most trusted clocks come first, and each is compared with those before it.
  const waiting = [...orderings.keys()].sort(
    (a, b) =>
      (contradictions.get(a) as number) - (contradictions.get(b) as number) ||
      (orderings.get(b)?.length as number) - (orderings.get(a)?.length as number),
  );
  const reachable = new Set<number>();
  while (waiting.length > 0) {
    const next = waiting.findIndex((node) => reachable.has(node));
    const node = waiting.splice(Math.max(0, next), 1)[0] as number;
    const all = orderings.get(node) as Ordering[];
    segments.set(node, segmentsOf(index, node, all, segments));
    for (const { otherRow } of all) reachable.add(index.nodes[otherRow] as number);
  }
  return new Map(segments.entries().filter(([, own]) => own.some(({ aheadMs }) => aheadMs !== 0)));
}

/** A limit for the offset of a clock at one row. */
interface Bound {
  readonly row: number;
  readonly lowMs: number;
  readonly highMs: number;
}

function segmentsOf(
  index: LineIndex,
  node: number,
  orderings: readonly Ordering[],
  aligned: ClockSegments,
): ClockSegment[] {
  const { times, nodes } = index;
  const bounds = orderings.flatMap(({ row, otherRow, isAfter }): Bound[] => {
    const others = aligned.get(nodes[otherRow] as number);
    if (others === undefined) return [];
    const { aheadMs, errorMs } = rangeAt(others, otherRow);
    const offsetMs = (times[row] as number) - (times[otherRow] as number) + aheadMs;
    const slackMs = errorMs + toleranceMs;
    return isAfter
      ? [{ row, lowMs: Number.NEGATIVE_INFINITY, highMs: offsetMs + slackMs }]
      : [{ row, lowMs: offsetMs - slackMs, highMs: Number.POSITIVE_INFINITY }];
  });
  const segments: ClockSegment[] = [];
  let before: Bound[] = [];
  for (const group of consistentGroups(bounds.sort((a, b) => a.row - b.row))) {
    const segment = { fromRow: 0, ...estimateOf(group) };
    const last = segments.at(-1);
    if (last !== undefined) {
      // The jump came after the last bound that rules out the new offset.
      const { aheadMs } = segment;
      const ruledOut = before.findLast(({ lowMs, highMs }) => aheadMs < lowMs || aheadMs > highMs);
      const toRow = (group[0] as Bound).row;
      const fromRow = ruledOut?.row ?? toRow;
      segment.fromRow = jumpRow(index, node, fromRow, toRow, Math.sign(aheadMs - last.aheadMs));
    }
    segments.push(segment);
    before = group;
  }
  return segments;
}

/** Splits the bounds wherever no offset satisfies them all. There is at least one group. */
function consistentGroups(bounds: readonly Bound[]): Bound[][] {
  const groups: Bound[][] = [[]];
  let [lowMs, highMs] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (const bound of bounds) {
    [lowMs, highMs] = [Math.max(lowMs, bound.lowMs), Math.min(highMs, bound.highMs)];
    if (lowMs > highMs) {
      ({ lowMs, highMs } = bound);
      groups.push([]);
    }
    groups.at(-1)?.push(bound);
  }
  return groups;
}

function estimateOf(bounds: readonly Bound[]): Omit<ClockSegment, 'fromRow'> {
  const lowMs = bounds.reduce((max, one) => Math.max(max, one.lowMs), Number.NEGATIVE_INFINITY);
  const highMs = bounds.reduce((min, one) => Math.min(min, one.highMs), Number.POSITIVE_INFINITY);
  if (lowMs <= offsetMinMs && highMs >= -offsetMinMs) return { aheadMs: 0, errorMs: 0 };
  if (!Number.isFinite(highMs - lowMs))
    return { aheadMs: lowMs > 0 ? lowMs : highMs, errorMs: offsetMinMs };
  return { aheadMs: Math.round((lowMs + highMs) / 2), errorMs: Math.ceil((highMs - lowMs) / 2) };
}

/** The row of a node, after `fromRow`, at which its time makes the largest step in a direction. */
function jumpRow(index: LineIndex, node: number, fromRow: number, toRow: number, sign: number) {
  let [best, bestMs, last] = [toRow, Number.NEGATIVE_INFINITY, fromRow];
  for (let row = fromRow + 1; row <= toRow; row += 1) {
    if (index.nodes[row] !== node) continue;
    const stepMs = sign * ((index.times[row] as number) - (index.times[last] as number));
    if (stepMs > bestMs) [best, bestMs] = [row, stepMs];
    last = row;
  }
  return best;
}

/** By the number of a node. */
function orderingsIn(index: LineIndex, isSeed: (name: string) => boolean): Map<number, Ordering[]> {
  const { nodes, others, kinds, messages, length } = index;
  const orderings = new Map<number, Ordering[]>();
  const add = (first: number | undefined, second: number | undefined): void => {
    if (first === undefined || second === undefined || nodes[first] === nodes[second]) return;
    orderings
      .getOrInsert(nodes[first] as number, [])
      .push({ row: first, otherRow: second, isAfter: false });
    orderings
      .getOrInsert(nodes[second] as number, [])
      .push({ row: second, otherRow: first, isAfter: true });
  };
  const step = Math.ceil(length / sampledRowsMax);
  const rowsByKey = new Map<string, number[]>();
  const wanted: number[] = [];
  for (let row = 0; row < length; row += 1) {
    const message = messages[row] as number;
    if (kinds[row] === kindCodes.start) rowsByKey.getOrInsert(`start ${nodes[row]}`, []).push(row);
    else if (kinds[row] === kindCodes.register) {
      rowsByKey.getOrInsert(`register ${nodes[row]} ${others[row]}`, []).push(row);
      wanted.push(row);
    } else if (message !== noMessage && message % step === 0 && index.isGossip(row)) {
      rowsByKey.getOrInsert(`message ${message} ${nodes[row]}`, []).push(row);
      if (kinds[row] === kindCodes.receive) wanted.push(row);
    }
  }
  // After a restart a line can occur twice, and then it is unclear which one is meant.
  const only = (key: string) =>
    rowsByKey.get(key)?.length === 1 ? rowsByKey.get(key)?.[0] : undefined;
  for (const row of wanted) {
    const [node, other] = [nodes[row], others[row]];
    if (kinds[row] === kindCodes.receive) add(only(`message ${messages[row]} ${other}`), row);
    else if (isSeed(index.nodeAt(row)) && only(`register ${node} ${other}`) !== undefined) {
      // Seeds see no gossip. They log a registration between the peer's start and its answer.
      const answered = only(`register ${other} ${node}`);
      if (answered === undefined) continue;
      add(only(`start ${other}`), row);
      add(row, answered);
    }
  }
  return orderings;
}
