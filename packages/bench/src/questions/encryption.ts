/**
 * The cost of encrypted connections and signatures, compared with gossip in plain text. Hearsay
 * uses TLS 1.3, and signed gossipsub uses Noise. Signatures are the bottleneck: each node verifies
 * each message once, which takes about 75 µs.
 *
 * Bytes are all that the nodes read from their sockets, without IP and TCP headers. The cost of a
 * connection covers both ends in a process that has just started. With signatures it includes the
 * connection back, by which the accepting peer checks the key.
 */

import { numberAt, roughlyAt } from '@hearsay/lab/studies/rows';
import { type Benchmark, namesIn } from '../benchmark.js';
import { ratioOf, withPlainShare } from '../goals.js';
import { usualDegree } from '../graph.js';
import { latencyOf, measureGossip } from '../measuring/load-driver.js';
import { gossipsub } from '../systems/gossipsub.js';
import { hearsayInProcess } from '../systems/hearsay-in-process.js';

const amounts = {
  full: { nodes: 50, alone: 100, warmUpMs: 1_500, forMs: 4_000 },
  quick: { nodes: 6, alone: 3, warmUpMs: 50, forMs: 200 },
} as const;

/** With this few messages in flight, no system loses any on an idle machine. */
const inFlight = 16;

const encryptedAndSigned = 'hearsay, encrypted and signed';

/** The name of a system up to its comma is the name of its variant in plain text. */
const systems = {
  hearsay: hearsayInProcess(),
  'hearsay, encrypted': hearsayInProcess({ encryption: { isSigned: false } }),
  [encryptedAndSigned]: hearsayInProcess({ encryption: { isSigned: true } }),
  gossipsub: gossipsub(),
  'gossipsub, signed': gossipsub({ isSigned: true }),
};
type SystemName = keyof typeof systems;
/** The two systems that the goals compare. */
const bothSigned = [{ system: encryptedAndSigned }, { system: 'gossipsub, signed' }] as const;

export const encryption: Benchmark<{ system: SystemName }> = {
  question: 'Cost of encryption and signatures',
  setting:
    `${amounts.full.nodes} nodes of one process on loopback, the same random graph for all ` +
    `systems, ${usualDegree} neighbors each, ${inFlight} messages of 50 bytes in flight.`,
  varied: ['system'],
  columns: {
    system: { title: 'system' },
    deliveriesPerS: { title: 'deliveries per second' },
    deliveriesPerCpuS: { title: 'deliveries per CPU second' },
    ofPlain: { title: 'deliveries per CPU second relative to plain text', isShare: true },
    toAllP50Ms: { title: 'ms to reach all nodes, one message at a time, median' },
    bytes: { title: 'bytes received per delivery' },
    linkCpuMs: { title: 'CPU ms per new connection' },
    nodeMb: { title: 'MB of memory per node' },
    lost: { title: 'messages not delivered to all within 3 s', isShare: true },
  },
  derived: ['ofPlain'],
  points: () => namesIn(systems).map((system) => ({ system })),
  measure: async ({ system }, size) => {
    const plan = { ...amounts[size], loads: [{ inFlight }] };
    const { toAllMs, loads, ...costs } = await measureGossip(systems[system], plan);
    return [{ ...loads[0], ...latencyOf(toAllMs), ...costs }];
  },
  conclude: (rows) => {
    const table = withPlainShare(rows, 'deliveriesPerCpuS', ({ system }) => ({
      system: String(system).replace(/,.*/, ''),
    }));
    const at = (system: SystemName) => roughlyAt(rows, 'deliveriesPerCpuS', { system });
    const linkMs = (system: SystemName) => numberAt(rows, 'linkCpuMs', { system }, 1);
    return {
      answer:
        `Hearsay makes ${at('hearsay')} deliveries per CPU second in plain text, ` +
        `${at('hearsay, encrypted')} with TLS, and ${at(encryptedAndSigned)} with TLS and ` +
        `signatures (signed gossipsub: ${at('gossipsub, signed')}). Opening a TLS connection ` +
        `takes ${linkMs('hearsay, encrypted')} ms of CPU time at both ends together (plain text: ` +
        `${linkMs('hearsay')} ms).`,
      table,
      panels: [{ x: 'system', y: 'deliveriesPerCpuS', isLogY: true }],
    };
  },
  isNeededForGoals: ({ system }) => system === encryptedAndSigned || system === 'gossipsub, signed',
  // With signatures, Hearsay must be at least as fast as gossipsub.
  goals: [
    {
      name: 'deliveries per CPU second: hearsay against gossipsub, both signed',
      must: { atLeast: 1 },
      canTie: true,
      ...ratioOf('deliveriesPerCpuS', ...bothSigned),
    },
    {
      name: 'time to all, median: hearsay against gossipsub, both signed',
      must: { atMost: 1 },
      canTie: true,
      ...ratioOf('toAllP50Ms', ...bothSigned),
    },
  ],
};
