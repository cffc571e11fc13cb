/** Hops and latency by the size of the network. */

import { meanOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { lastDeliveryMs, messagesBetween, round } from './measures.js';
import { numberAt } from './rows.js';
import { defineStudy } from './study.js';

/** All peers have joined when the first measured message is sent. */
const fromMs = 5_000;
const forMs = 15_000;

export const spread = defineStudy({
  question: 'Latency by network size',
  setting: '3 simulated peers send messages. Processing takes no time.',
  sweep: { peers: [10, 30, 100, 300, 1_000, 3_000] },
  quick: { peers: [10, 30, 100] },
  repetitions: 3,
  columns: {
    peers: { title: 'peers' },
    hops: { title: 'hops, average' },
    hopsMost: { title: 'hops on the longest path' },
    delayMs: { title: 'ms to reach half of the peers' },
    delayMostMs: { title: 'ms to reach the last peer' },
  },
  plan: ({ peers }) => ({
    peers,
    forMs,
    talkers: 3,
    peer: { gossipIntervalMs: 2_000, gossipCount: 0 },
  }),
  measure: ({ metrics }) => {
    const messages = messagesBetween(metrics.messages, fromMs, forMs - 2_000);
    const mean = (numbers: readonly number[]) => round(meanOf(numbers), 2);
    return [
      {
        hops: mean(messages.flatMap(({ hops }) => hops)),
        hopsMost: mean(messages.map(({ hops }) => Math.max(...hops))),
        delayMs: mean(
          messages.map(({ delaysMs }) => delaysMs[Math.ceil(delaysMs.length / 2) - 1] ?? 0),
        ),
        delayMostMs: round(lastDeliveryMs(messages), 2),
      },
    ];
  },
  conclude: (rows) => {
    const sizes = rows.map(({ peers }) => Number(peers));
    const [least, most] = [Math.min(...sizes), Math.max(...sizes)];
    const at = (peers: number, column: string, decimals = 0) =>
      numberAt(rows, column, { peers }, decimals);
    return {
      answer:
        `From ${formatNumber(least)} to ${formatNumber(most)} peers, the average path grows from ` +
        `${at(least, 'hops', 1)} to ${at(most, 'hops', 1)} hops. If a hop takes 1 to 20 ms, the ` +
        `time to reach the last peer grows from ${at(least, 'delayMostMs')} to ` +
        `${at(most, 'delayMostMs')} ms.`,
      panels: [
        { x: 'peers', y: ['hops', 'hopsMost'], titleY: 'hops', isLogX: true },
        { x: 'peers', y: ['delayMs', 'delayMostMs'], titleY: 'milliseconds', isLogX: true },
      ],
    };
  },
});
