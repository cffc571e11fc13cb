/**
 * Decides when a node that is frozen for a number of probes goes on.
 *
 * Its neighbors probe it at different moments. The freeze ends when the first of them begins one
 * round more, whose request the node then answers. So that neighbor has missed exactly the number,
 * and no other has missed more. If a round stays invisible, its due time stands in for it.
 */

import type { NodeName } from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import { deathClaimsIn } from '../judge/projections/deaths.js';
import { missesOf } from '../judge/projections/misses.js';
import { runOf } from '../judge/run.js';

/** A round that has not come within so many intervals is overdue. */
const overdueIntervals = 1.5;

export interface FreezeProgress {
  readonly isOver: boolean;
  /** The largest number of rounds that a neighbor was seen to leave unanswered. */
  readonly rounds: number;
}

export function freezeProgress(
  history: RunHistory,
  node: NodeName,
  probes: number,
): FreezeProgress {
  const run = runOf(history, { about: [node], sinceMs: 0, count: undefined, text: undefined });
  const { nowMs, timing } = run;
  const freeze = run.availability.currentDowntime(node);
  if (freeze?.event.kind !== 'stopped' || freeze.hasEnded) return { isOver: true, rounds: 0 };
  const neighbors = run.peers.flatMap((peer) => {
    const { requests } = missesOf(run, peer, node, freeze, nowMs);
    const last = requests.at(-1) ?? run.probes.of(peer, node).at(-1)?.event;
    const isCurrent = last && last.atMs + overdueIntervals * timing.livenessMs > freeze.fromMs;
    if (!isCurrent || !run.isRunning(peer)) return [];
    // `ping` fails at once, so the freeze must end between two rounds.
    const waitMin = last.kind === 'pinged' ? 0 : overdueIntervals;
    const intervals = Math.max(waitMin, probes - requests.length + 0.5);
    return { rounds: requests.length, endMs: last.atMs + intervals * timing.livenessMs };
  });
  const rounds = Math.max(0, ...neighbors.map((one) => one.rounds));
  const endMs =
    neighbors.length > 0
      ? Math.min(...neighbors.map((one) => one.endMs))
      : freeze.fromMs + probes * timing.livenessMs;
  const isReported = deathClaimsIn(run, freeze.fromMs).some(({ dead }) => dead === node);
  return { isOver: rounds > probes || isReported || nowMs >= endMs, rounds };
}
