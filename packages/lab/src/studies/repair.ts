/**
 * How often neighbors should compare their messages. Only the last five minutes are compared, so a
 * long interval leaves some messages missing for good. After a broken link the interval does not
 * matter, since neighbors on a new connection compare after ten seconds.
 */
import { coverage, messagesBetween, round } from './measures.js';
import { medianAt, percentAt } from './rows.js';
import { defineStudy, type Row } from './study.js';

/** All peers have joined when the first measured message is sent. */
const fromMs = 2_000;
const forMs = 310_000;
/** Seconds after which no peer sends new messages, and only comparisons continue. */
const quietS = 200;
/** Seconds after the sending of a message at which deliveries are counted. */
const sampleTimesS = [1, 2, 3, 5, 10, 15, 20, 30, 45, 60, 90, 120, 180, 300];

/** Rate limits among peers: so low that they first refuse many messages, or the defaults. */
const networks = {
  busy: {
    neighborMessagesMax: 10,
    neighborMessagesPerSecondMax: 1,
    ownMessagesMax: 1,
    ownMessagesPerSecondMax: 0.1,
  },
  calm: {},
} as const;
type Network = keyof typeof networks;

export const repair = defineStudy({
  question: 'Anti-entropy interval',
  setting: '100 simulated peers. In the first diagram, rate limits drop most messages at first.',
  sweep: { network: Object.keys(networks) as Network[], periodS: [5, 15, 30, 60, 120] },
  quick: { periodS: [5, 30] },
  repetitions: 3,
  columns: {
    network: { title: 'rate limits: busy drops most messages at first, calm none' },
    periodS: { title: 'seconds between comparisons' },
    afterS: { title: 'seconds after a message was sent' },
    delivered: { title: 'deliveries made by then', isShare: true },
    bytes: { title: 'bytes per second that an idle peer sends for comparisons' },
  },
  plan: ({ network, periodS }, isQuick) => ({
    peers: isQuick ? 50 : 100,
    forMs,
    peer: { gossipIntervalMs: 4_000, gossipCount: 3 },
    limits: { repairIntervalMs: 1_000 * periodS, ...networks[network] },
  }),
  measure: ({ metrics, outcome }) => {
    const messages = messagesBetween(metrics.messages, fromMs);
    const quiet = metrics.seconds.slice(quietS);
    const sent = quiet.reduce((sum, second) => sum + second.repair.bytes, 0);
    const bytes = round(sent / outcome.livingPeers / (forMs / 1_000 - quietS), 2);
    return sampleTimesS.map((afterS) => {
      return { afterS, delivered: coverage(messages, 1_000 * afterS), bytes };
    });
  },
  conclude: (rows) => {
    const at = (periodS: number, afterS: number) =>
      percentAt(rows, 'delivered', { network: 'busy', periodS, afterS }, 0);
    const cost = (periodS: number) => medianAt(rows, 'bytes', { network: 'calm', periodS });
    const periods = [...new Set(rows.map((row) => Number(row.periodS)))];
    return {
      answer:
        `Low rate limits let only ${at(30, 1)} of deliveries through at first. ` +
        `Comparing every 30 s (default) raises the share to ${at(30, 60)} within a minute. It ` +
        `costs an idle peer ${cost(30).toFixed(0)} bytes per second. Comparing every 5 s reaches ` +
        `${at(5, 60)} and costs ${cost(5).toFixed(0)} bytes per second.`,
      panels: [
        {
          x: 'afterS',
          y: 'delivered',
          series: 'periodS',
          isLogX: true,
          rangeY: [0, 1],
          rows: rows.filter(({ network }) => network === 'busy'),
        },
        {
          x: 'periodS',
          y: 'bytes',
          rows: rows.filter(({ network }) => network === 'calm'),
        },
      ],
      table: periods.map((periodS): Row => {
        const samples = [1, 10, 30, 60, 120, 300].map((afterS) => [
          `${afterS} s`,
          at(periodS, afterS),
        ]);
        return { periodS, ...Object.fromEntries(samples), bytes: cost(periodS) };
      }),
    };
  },
});
