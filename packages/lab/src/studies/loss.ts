/**
 * Coverage by packet loss, for 1 to 6 neighbors that each joining peer picks. Data behind a lost
 * packet waits for its retransmission, so the message rate of the whole network matters. On a busy
 * connection, real TCP often retransmits sooner than the simulated 200 ms.
 */
import { coverage, messagesBetween } from './measures.js';
import { percentAt } from './rows.js';
import { defineStudy } from './study.js';

const peerCount = 80;
const quickPeerCount = 20;
/** Messages per second of all peers together. */
const [quiet, lively] = [4, 40];
/**
 * The peers join within this time, so that each finds the earlier ones. It is a multiple of the
 * interval between two messages of a peer, so that the message rate is constant.
 */
const joinMs = 20_000;
/** Milliseconds before messages are measured, and for the last ones to arrive. */
const settleMs = 4_000;
const arrivalMs = 1_000;
/** Measured messages per run; they take longer at a lower rate. */
const measuredMessages = 80;

export const loss = defineStudy({
  question: 'Delivery under packet loss',
  setting: `${peerCount} simulated peers together send ${quiet} or ${lively} messages per second.`,
  sweep: {
    perSecond: [quiet, lively],
    links: [1, 2, 3, 4, 5, 6],
    loss: [0, 0.1, 0.2, 0.3],
  },
  quick: { links: [1, 4], loss: [0, 0.3] },
  repetitions: 3,
  columns: {
    perSecond: { title: 'messages per second, all peers' },
    links: { title: 'links per joining peer' },
    loss: { title: 'packets lost', isShare: true },
    atOnce: { title: 'deliveries within 0.2 s', isShare: true },
    within1s: { title: 'deliveries within 1 s', isShare: true },
  },
  plan: ({ perSecond, links, loss: share }, isQuick) => {
    const peers = isQuick ? quickPeerCount : peerCount;
    const gossipIntervalMs = (1_000 * peers) / perSecond;
    return {
      peers,
      joinMs,
      forMs: endMs(perSecond) + arrivalMs,
      peer: { neighborsMin: links, gossipIntervalMs, gossipCount: 0 },
      network: { loss: share },
    };
  },
  measure: ({ metrics }, { perSecond }) => {
    const messages = messagesBetween(metrics.messages, joinMs + settleMs, endMs(perSecond));
    return [{ atOnce: coverage(messages, 200), within1s: coverage(messages, 1_000) }];
  },
  conclude: (rows) => {
    const at = (links: number, perSecond: number, column = 'within1s') =>
      percentAt(rows, column, { perSecond, links, loss: 0.3 });
    return {
      answer:
        `The network carries ${lively} messages per second and loses 30 % of packets. With the ` +
        `default of 4 links, ${at(4, lively)} of deliveries are made within 1 s. With 1 link, ` +
        `only ${at(1, lively)} are. Even with 4 links, only ` +
        `${at(4, lively, 'atOnce')} are made within 0.2 s.`,
      panels: [quiet, lively].map((perSecond) => ({
        title: `${perSecond} messages per second`,
        rows: rows.filter((row) => row.perSecond === perSecond),
        x: 'loss',
        y: 'within1s',
        series: 'links',
        rangeY: [0, 1] as const,
      })),
    };
  },
});

/** When the last measured message is sent, in milliseconds. */
function endMs(perSecond: number): number {
  return joinMs + settleMs + (1_000 * measuredMessages) / perSecond;
}
