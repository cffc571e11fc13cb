/** Coverage by packet loss, for 1 to 6 neighbors that each joining peer picks. */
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
  setting: `${peerCount} peers. ${lively} messages per second is the default rate of 200 peers.`,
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
    const at = (links: number, perSecond: number) =>
      percentAt(rows, 'within1s', { perSecond, links, loss: 0.3 });
    return {
      answer:
        `With 4 links per joining peer (default) and 30 % of packets lost, ${at(4, quiet)} of ` +
        `deliveries are made within 1 s at ${quiet} messages per second, and ${at(4, lively)} at ` +
        `${lively}; with 1 link, ${at(1, quiet)} and ${at(1, lively)}.`,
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
