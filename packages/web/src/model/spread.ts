/** The way of one gossip message. Hops come from the sender in each line, never from clocks. */

import type { Network } from './network.js';
import type { Receipt } from './source.js';

export interface Hop {
  readonly node: string;
  /** Undefined at a root: the author, or a sender whose own receipt is in no log. */
  readonly parent: Hop | undefined;
  /** 0 at a root. */
  readonly depth: number;
  /** Undefined if only the logs of others name this sender. */
  readonly receipt: Receipt | undefined;
  /** The time of its line, but later than its parent's whatever the clocks say. */
  readonly shownMs: number;
}

export interface Spread {
  /** In order of `shownMs`. */
  readonly hops: readonly Hop[];
  /** Undefined if no log has the line in which it was sent. */
  readonly author: Hop | undefined;
  /** Peers that were running when it was sent, and never logged it. */
  readonly missed: readonly string[];
  /** Peers that may have received it: they have no log, or a gap in it. */
  readonly unknown: readonly string[];
}

/** Between two hops that are logged in the same millisecond. */
const hopMinMs = 0.1;
const waveMs = 2_000;

export function spreadOf(network: Network, receipts: readonly Receipt[]): Spread | undefined {
  const hops = hopsOf(receipts);
  const [first] = hops;
  if (first === undefined) return undefined;
  const author = hops.find(({ receipt }) => receipt !== undefined && receipt.from === undefined);
  const sentMs = (author ?? first).shownMs;
  const lastMs = (hops.at(-1) as Hop).shownMs;
  const reached = new Set(hops.map(({ node }) => node));
  const gaps = network.spans.filter(
    ({ kind, fromMs, toMs = Number.POSITIVE_INFINITY }) =>
      kind === 'unknown' && fromMs <= lastMs && sentMs <= toMs,
  );
  const hasGap = new Set(gaps.map(({ node }) => node));
  const [missed, unknown]: [string[], string[]] = [[], []];
  for (const { name, role, life } of network.stateAt(sentMs).values()) {
    if (role !== 'peer' || reached.has(name)) continue;
    if (life === 'no log' || (life === 'running' && hasGap.has(name))) unknown.push(name);
    else if (life === 'running') missed.push(name);
  }
  return { hops, author, missed, unknown };
}

/**
 * Follows a message only while it is new. A repair may deliver it much later, over links that did
 * not exist when it was sent.
 */
export function firstWaveOf(network: Network, receipts: readonly Receipt[]): Spread | undefined {
  const sentMs = receipts.find(({ from }) => from === undefined)?.atMs ?? 0;
  const offsetMs = Math.max(0, ...network.overview.clocks.map(({ aheadMs }) => Math.abs(aheadMs)));
  const untilMs = sentMs + waveMs + 2 * offsetMs;
  return spreadOf(
    network,
    receipts.filter(({ atMs }) => atMs <= untilMs),
  );
}

function hopsOf(receipts: readonly Receipt[]): Hop[] {
  const firsts = new Map<string, Receipt>();
  for (const receipt of receipts) if (!firsts.has(receipt.node)) firsts.set(receipt.node, receipt);
  const children = Map.groupBy(firsts.values(), ({ from }) => from);
  const hops = new Map<string, Hop>();
  const addTree = (node: string, receipt: Receipt | undefined, shownMs: number): void => {
    if (hops.has(node)) return;
    const queue: Hop[] = [{ node, parent: undefined, depth: 0, receipt, shownMs }];
    // The loop continues over the hops that it adds.
    for (const parent of queue) {
      hops.set(parent.node, parent);
      for (const child of children.get(parent.node) ?? []) {
        if (hops.has(child.node)) continue;
        const shownMs = Math.max(child.atMs, parent.shownMs + hopMinMs);
        queue.push({ node: child.node, parent, depth: parent.depth + 1, receipt: child, shownMs });
      }
    }
  };
  for (const receipt of children.get(undefined) ?? []) addTree(receipt.node, receipt, receipt.atMs);
  for (const { from, atMs } of [...firsts.values()].sort((a, b) => a.atMs - b.atMs))
    if (from !== undefined && !firsts.has(from)) addTree(from, undefined, atMs - hopMinMs);
  // Lines that name each other in a circle.
  for (const receipt of firsts.values()) addTree(receipt.node, receipt, receipt.atMs);
  return [...hops.values()].sort((a, b) => a.shownMs - b.shownMs);
}
