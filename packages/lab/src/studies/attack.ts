/**
 * How gossip suffers when a tenth of all peers dies at once: the best-connected ones, or random
 * ones. Networks with a power law are known to survive only the second case (Albert, Jeong and
 * Barabási, Nature 406, 378, 2000).
 */

import type { Random } from '@hearsay/common/random';
import type { RunMetrics } from '@hearsay/simulator/metrics-collector';
import { coverage, messagesBetween } from './measures.js';
import { percentAt } from './rows.js';
import { defineStudy } from './study.js';

/**
 * The peers join within this time, and each sends one message per such interval, so that some
 * always send.
 */
const joinMs = 60_000;
/** When the victims die; all peers have found their neighbors by then. */
const deathMs = 70_000;
/** Milliseconds in which messages are measured, and for the last ones to arrive. */
const observedMs = 80_000;
const settleMs = 5_000;
/** Seconds whose messages are combined into one row. */
const stepS = 5;

/** Orders the peers; the first tenth dies. */
const victims = {
  'the best-connected': ({ degrees }: RunMetrics) =>
    Object.keys(degrees).sort((a, b) => (degrees[b] ?? 0) - (degrees[a] ?? 0)),
  anybody: ({ degrees }: RunMetrics, random: Random) => random.shuffle(Object.keys(degrees)),
} as const;
type Victims = keyof typeof victims;
const [hubs, randomPeers] = Object.keys(victims) as [Victims, Victims];

export const attack = defineStudy({
  question: 'Failure of the best-connected peers',
  setting: '150 simulated peers join one after the other; then 15 lose power at the same time.',
  sweep: { killed: [hubs, randomPeers], links: [1, 2, 3, 4] },
  quick: { links: [1, 4] },
  repetitions: 3,
  columns: {
    killed: { title: 'which peers fail' },
    links: { title: 'links per joining peer' },
    afterS: { title: 'seconds after the failure' },
    within1s: { title: 'deliveries within 1 s', isShare: true },
    atLast: { title: 'deliveries made in the end', isShare: true },
  },
  plan: ({ links }, isQuick) => ({
    peers: isQuick ? 30 : 150,
    joinMs,
    forMs: deathMs + observedMs + settleMs,
    // All peers send, so it does not matter which survive.
    peer: { neighborsMin: links, gossipIntervalMs: joinMs, gossipCount: 0 },
  }),
  intervention: {
    atMs: deathMs,
    faults: (metrics, { killed }, random) => {
      const names = victims[killed](metrics, random);
      return names.slice(0, Math.round(names.length / 10)).map((node) => ({
        kind: 'crash',
        atMs: deathMs,
        forMs: null,
        node,
        keepsState: false,
        death: 'silent',
      }));
    },
  },
  measure: ({ metrics }) =>
    Array.from({ length: observedMs / 1_000 / stepS }, (_, n) => {
      const fromMs = deathMs + 1_000 * n * stepS;
      const messages = messagesBetween(metrics.messages, fromMs, fromMs + 1_000 * stepS);
      return {
        afterS: n * stepS,
        within1s: coverage(messages, 1_000),
        atLast: coverage(messages, Number.POSITIVE_INFINITY),
      };
    }),
  conclude: (rows) => {
    const at = (killed: Victims, links: number) =>
      percentAt(rows, 'within1s', { killed, links, afterS: 0 });
    return {
      answer:
        `Right after the best-connected tenth of the peers fails, ${at(hubs, 4)} of deliveries ` +
        'among the others are made within 1 s with 4 links per joining peer (default). With 1 ' +
        `link, only ${at(hubs, 1)} are. If the failed peers are chosen at random instead, 1 link ` +
        `achieves ${at(randomPeers, 1)}.`,
      panels: [hubs, randomPeers].map((killed) => ({
        title: killed === hubs ? 'The best-connected tenth fails' : 'A random tenth fails',
        rows: rows.filter((row) => row.killed === killed),
        x: 'afterS',
        y: 'within1s',
        series: 'links',
        rangeY: [0, 1] as const,
      })),
    };
  },
});
