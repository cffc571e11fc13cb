/**
 * The load of the seeds by the size of the network. A seed lists two thirds of the peers here, so
 * its list reaches `peersPerListMax` at 1,500 peers. Up to there the traffic grows with the square
 * of the number of peers. Beyond it, each peer gets a sample.
 */

import { formatNumber } from '@hearsay/common/number-format';
import type { SecondMetrics } from '@hearsay/simulator/metrics-collector';
import { round } from './measures.js';
import { medianAt, numberAt } from './rows.js';
import { defineStudy } from './study.js';

const seedCount = 3;
/** The peers join within this time, in milliseconds. */
const joinMs = 30_000;
/** Seconds after which all peers have found neighbors, and only refreshes remain. */
const restS = 50;
/** The idle part of a run covers two refreshes of each peer, one every 65 s. */
const forMs = 180_000;

export const seeds = defineStudy({
  question: 'Seed traffic by network size',
  setting: 'Traffic of each of 3 simulated seeds; the peers join within 30 s.',
  sweep: { peers: [10, 30, 100, 300, 1_000, 1_400, 2_000, 3_000] },
  quick: { peers: [10, 30] },
  repetitions: 2,
  columns: {
    peers: { title: 'peers' },
    joinKb: { title: 'kB that a seed sends per joining peer' },
    restKb: { title: 'kB per second that a seed sends when idle' },
    restMessages: { title: 'messages per second that a seed receives when idle' },
  },
  plan: ({ peers }) => ({ peers, seeds: seedCount, joinMs, forMs, talkers: 0 }),
  measure: ({ metrics }, { peers }) => {
    const sum = (seconds: readonly SecondMetrics[], of: (second: SecondMetrics) => number) =>
      seconds.reduce((total, second) => total + of(second), 0) / seedCount;
    const [joining, rest] = [metrics.seconds.slice(0, restS), metrics.seconds.slice(restS)];
    const seconds = forMs / 1_000 - restS;
    return [
      {
        joinKb: round(sum(joining, ({ fromSeeds }) => fromSeeds.bytes) / peers / 1_000, 3),
        restKb: round(sum(rest, ({ fromSeeds }) => fromSeeds.bytes) / seconds / 1_000, 4),
        restMessages: round(sum(rest, ({ toSeeds }) => toSeeds.messages) / seconds, 3),
      },
    ];
  },
  conclude: (rows) => {
    const sizes = [...new Set(rows.map(({ peers }) => Number(peers)))];
    const load = (peers: number) => medianAt(rows, 'restKb', { peers });
    const most = sizes.at(-1) ?? 0;
    const hardest = sizes.toSorted((a, b) => load(b) - load(a))[0] ?? 0;
    const joining = Math.max(...sizes.map((peers) => medianAt(rows, 'joinKb', { peers })));
    const at = (column: string, peers: number) => numberAt(rows, column, { peers }, 1);
    return {
      answer:
        `Of the simulated sizes, ${formatNumber(hardest)} peers cause the most traffic: an idle ` +
        `seed sends ${at('restKb', hardest)} kB per second. With ${formatNumber(most)} peers it ` +
        `sends ${at('restKb', most)} kB. Each joining peer costs up to ` +
        `${formatNumber(joining, 1)} kB.`,
      panels: [
        { x: 'peers', y: 'joinKb', isLogX: true, isLogY: true },
        { x: 'peers', y: 'restKb', isLogX: true, isLogY: true },
      ],
    };
  },
});
