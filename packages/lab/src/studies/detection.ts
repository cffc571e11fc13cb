/**
 * How fast dead peers are removed, and how often running ones, by packet loss and strikes. Most
 * false removals need no report: a seed also probes each peer once a minute, and removes it after
 * three unanswered probes in a row. So more strikes cannot prevent them.
 */
import { detectionOf } from './measures.js';
import { numberAt } from './rows.js';
import { defineStudy } from './study.js';

/** When the first peer dies, and the interval between two deaths, in ms. */
const firstMs = 60_000;
const everyMs = 20_000;
const deaths = 10;
const forMs = 360_000;

export const detection = defineStudy({
  question: 'Failure detection and false removals',
  setting: '100 simulated peers, probed every 13 s as in the assignment; 10 of them lose power.',
  sweep: { strikes: [1, 2, 3, 4, 5], loss: [0, 0.1, 0.2, 0.3, 0.4] },
  quick: { strikes: [1, 3], loss: [0, 0.4] },
  repetitions: 3,
  columns: {
    strikes: { title: 'missed probes before a report' },
    loss: { title: 'packets lost', isShare: true },
    detectionS: { title: 'seconds from failure to removal' },
    falseRemovals: { title: 'false removals per live peer and hour, by 3 seeds' },
    falseReports: { title: 'false reports per live peer and hour' },
  },
  plan: ({ strikes, loss }, isQuick) => ({
    peers: isQuick ? 30 : 100,
    forMs,
    talkers: 0,
    peer: { strikesMax: strikes },
    network: { loss },
    faults: Array.from({ length: deaths }, (_, n) => ({
      kind: 'crash' as const,
      death: 'silent' as const,
      forMs: null,
      atMs: firstMs + n * everyMs,
      node: `peer ${3 * n + 2}`,
    })),
  }),
  measure: (run) => [detectionOf(run, forMs)],
  conclude: (rows) => {
    const at = (column: string, strikes: number, loss: number, decimals = 0) =>
      numberAt(rows, column, { strikes, loss }, decimals);
    return {
      answer:
        `A dead peer is removed after a median of ${at('detectionS', 3, 0)} s with 3 strikes ` +
        `(default), and ${at('detectionS', 1, 0)} s with 1 strike. If 40 % of packets are lost, ` +
        `each live peer is wrongly removed from some seed ${at('falseRemovals', 3, 0.4, 1)} ` +
        'times an hour. With 1 strike, that happens ' +
        `${at('falseRemovals', 1, 0.4, 1)} times an hour.`,
      panels: [
        { x: 'strikes', y: 'detectionS', series: 'loss' },
        { x: 'strikes', y: 'falseRemovals', series: 'loss' },
      ],
    };
  },
});
