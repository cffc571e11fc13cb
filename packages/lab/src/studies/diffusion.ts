/**
 * How well an observer that controls some peers can identify the author of a message. It uses the
 * first-seen estimator of Biryukov, Khovratovich and Pustogarov (CCS 2014). Random delays alone
 * hardly help against it (Fanti and Viswanath, NIPS 2017), so with `--diffusion` an author sends to
 * one neighbor only, as in Dandelion (SIGMETRICS 2017). The guess is still right if the observer
 * runs that neighbor.
 */

import { meanOf } from '@hearsay/common/averages';
import { Random } from '@hearsay/common/random';
import type { MessageMetrics } from '@hearsay/simulator/metrics-collector';
import { lastDeliveryMs, messagesBetween, round } from './measures.js';
import { numberAt, numbersOf, percentAt } from './rows.js';
import { defineStudy } from './study.js';

/** The share of peers that the observer controls. */
const observerShare = 0.1;
/** Random choices of these peers that are evaluated for each run. */
const observerSamples = 20;
/**
 * The peers join within this time, and each sends one message per such interval, so that some
 * always send.
 */
const joinMs = 20_000;
/**
 * Milliseconds before messages are measured, in which they are, and for the last ones to arrive.
 */
const settleMs = 5_000;
const measuredMs = 40_000;
const arrivalMs = 30_000;

/**
 * The first-seen estimator: the neighbor that first delivered the message to one of the observer's
 * peers. It is never one of these, since that peer would have had the message earlier.
 */
export function firstSeen({ receivers, senders }: MessageMetrics, observed: ReadonlySet<string>) {
  return senders[receivers.findIndex((name) => observed.has(name))];
}

export const diffusion = defineStudy({
  question: 'Sender anonymity',
  setting: '100 simulated peers gossip by datagram; an observer runs 10 and compares their logs.',
  sweep: { travelMs: [20, 200], meanMs: [0, 100, 500, 2_000, 5_000] },
  quick: { travelMs: [20], meanMs: [0, 500, 2_000] },
  repetitions: 3,
  columns: {
    travelMs: { title: 'maximum latency of a datagram in ms' },
    meanMs: { title: '--diffusion in ms; 0 is off' },
    found: { title: 'senders that the observer identifies', isShare: true },
    reachedS: { title: 'seconds to reach the last peer' },
  },
  plan: ({ travelMs, meanMs }, isQuick) => ({
    transport: 'udp',
    peers: isQuick ? 30 : 100,
    joinMs,
    forMs: joinMs + settleMs + measuredMs + arrivalMs,
    peer: {
      gossipIntervalMs: joinMs,
      gossipCount: Math.ceil((joinMs + settleMs + measuredMs) / joinMs),
      ...(meanMs === 0 ? {} : { diffusionMs: meanMs }),
    },
    network: { latencyMs: [1, travelMs] },
  }),
  measure: ({ metrics }) => {
    const fromMs = joinMs + settleMs;
    const messages = messagesBetween(metrics.messages, fromMs, fromMs + measuredMs);
    const random = new Random(1);
    const peers = Object.keys(metrics.degrees);
    const found = Array.from({ length: observerSamples }, () => {
      const observed = new Set(
        random.shuffle(peers).slice(0, Math.round(observerShare * peers.length)),
      );
      const others = messages.filter(({ author }) => !observed.has(author));
      return others.filter((one) => firstSeen(one, observed) === one.author).length / others.length;
    });
    const reachedMs = lastDeliveryMs(messages);
    return [{ found: round(meanOf(found), 4), reachedS: round(reachedMs / 1_000, 3) }];
  },
  conclude: (rows) => {
    const at = (meanMs: number) => percentAt(rows, 'found', { travelMs: 20, meanMs }, 0);
    const reached = (meanMs: number) => numberAt(rows, 'reachedS', { travelMs: 20, meanMs }, 1);
    const shortest = Math.min(...numbersOf(rows, 'meanMs').filter((meanMs) => meanMs > 0));
    return {
      answer:
        `An observer that runs a tenth of the peers identifies ${at(0)} of senders by the first ` +
        `copy that it receives. With \`--diffusion ${shortest}\` it identifies ` +
        `${at(shortest)}, and a message needs ${reached(shortest)} s to reach all peers. An ` +
        'observer that knows the graph can identify more.',
      panels: [
        { x: 'meanMs', y: 'found', series: 'travelMs', rangeY: [0, 1] },
        { x: 'meanMs', y: 'reachedS', series: 'travelMs' },
      ],
    };
  },
});
