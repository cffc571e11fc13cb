/** Duplicates and latency by degree: the cost and the benefit of more connections. */
import { meanOf } from '@hearsay/common/averages';
import { lastDeliveryMs, messagesBetween, round } from './measures.js';
import { medianAt, numbersOf } from './rows.js';
import { defineStudy } from './study.js';

/** All peers have joined when the first measured message is sent. */
const fromMs = 5_000;
const forMs = 25_000;

export const duplicates = defineStudy({
  question: 'Duplicates and latency by number of links',
  setting: '200 simulated peers, 4 of which send messages; packets take 1 to 20 ms.',
  sweep: { links: [2, 3, 4, 5, 6, 8, 10] },
  quick: { links: [2, 4, 8] },
  repetitions: 5,
  columns: {
    links: { title: 'links per joining peer' },
    degree: { title: 'neighbors per peer, average' },
    duplicates: { title: 'duplicates per delivery' },
    delayMostMs: { title: 'ms to reach the last peer' },
  },
  plan: ({ links }, isQuick) => ({
    peers: isQuick ? 30 : 200,
    forMs,
    talkers: 4,
    peer: { neighborsMin: links, gossipIntervalMs: 2_000, gossipCount: 0 },
  }),
  measure: ({ outcome, metrics }) => {
    const messages = messagesBetween(metrics.messages, fromMs, forMs - 2_000);
    return [
      {
        degree: round(meanOf(Object.values(metrics.degrees)), 2),
        duplicates: round(outcome.copies / outcome.deliveries - 1, 3),
        delayMostMs: round(lastDeliveryMs(messages), 2),
      },
    ];
  },
  conclude: (rows) => {
    const at = (links: number, column: string, decimals = 1) =>
      medianAt(rows, column, { links }).toFixed(decimals);
    const rowsByDegree = rows.map((row) => {
      return { ...row, degree: medianAt(rows, 'degree', { links: row.links ?? null }) };
    });
    const ends = numbersOf(rowsByDegree, 'degree');
    const points = [Math.min(...ends), Math.max(...ends)].map((x) => ({ x, y: x - 2 }));
    return {
      answer:
        `With 4 links per joining peer (default), each peer receives ${at(4, 'duplicates')} ` +
        `duplicates of a message, and the last peer has it after ${at(4, 'delayMostMs', 0)} ms. ` +
        `With 8 links, there are ${at(8, 'duplicates')} duplicates and it takes ` +
        `${at(8, 'delayMostMs', 0)} ms.`,
      panels: [
        {
          rows: rowsByDegree,
          x: 'degree',
          y: 'duplicates',
          guides: [{ points, name: 'neighbors minus 2' }],
        },
        { rows: rowsByDegree, x: 'degree', y: 'delayMostMs' },
      ],
    };
  },
});
