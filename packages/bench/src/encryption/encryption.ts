/**
 * The cost of encrypted connections and signatures, compared with the same gossip in plain text.
 */

import { quantileOf } from '@hearsay/common/averages';
import { formatNumber, formatPercent } from '@hearsay/common/number-format';
import { groupsOf, medianAt } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark } from '../benchmark.js';
import type { SystemName } from '../dissemination/child.js';
import { missingRequirementOf, runTrial } from '../dissemination/dissemination.js';
import { ratioOf, roundColumn } from '../goals.js';

const amounts = {
  full: { nodes: 50, alone: 100, warmUpMs: 1_500, forMs: 4_000 },
  quick: { nodes: 10, alone: 3, warmUpMs: 50, forMs: 200 },
} as const;

const degree = 8;
/** Few enough that no system loses messages on an idle machine. */
const inFlight = 16;

const encryptedAndSigned: SystemName = 'hearsay, encrypted and signed';

/** By system: its variant in plain text. */
const plainVariantOf = {
  hearsay: 'hearsay',
  'hearsay, encrypted': 'hearsay',
  [encryptedAndSigned]: 'hearsay',
  gossipsub: 'gossipsub',
  'gossipsub, signed': 'gossipsub',
} as const satisfies Partial<Record<SystemName, SystemName>>;
type Compared = keyof typeof plainVariantOf;

export const encryption: Benchmark = {
  question: 'Cost of encryption and signatures',
  setting:
    `${amounts.full.nodes} nodes of one process on loopback, the same random graph for all ` +
    `systems, ${degree} neighbors each, ${inFlight} messages of 50 bytes in flight.`,
  varied: ['system'],
  columns: {
    system: { title: 'system' },
    deliveriesPerS: { title: 'deliveries per second' },
    deliveriesPerCpuS: { title: 'deliveries per CPU second' },
    ofPlain: { title: 'relative to plain text', isShare: true },
    toAllP50Ms: { title: 'ms to reach all nodes, one message at a time, median' },
    bytes: { title: 'bytes received per delivery' },
    linkCpuMs: { title: 'CPU ms per new connection' },
    nodeMb: { title: 'MB of memory per node' },
    lost: { title: 'messages not delivered to all within 3 s', isShare: true },
  },
  derived: ['ofPlain'],
  trials: (size) =>
    (Object.keys(plainVariantOf) as Compared[]).map((system) => ({
      point: { system },
      lack: () => missingRequirementOf(system),
      measure: async () => [await measure(system, size)],
    })),
  conclude: (rows) => {
    const table = withPlainShare(rows);
    const share = (system: Compared) => {
      const median = medianAt(table, 'ofPlain', { system });
      return Number.isNaN(median) ? '?' : formatPercent(median);
    };
    const linkMs = (system: Compared) => formatNumber(medianAt(rows, 'linkCpuMs', { system }), 1);
    return {
      answer:
        `Compared with plain text, a CPU second makes ${share('hearsay, encrypted')} of the ` +
        `deliveries over encrypted connections, and ${share(encryptedAndSigned)} if gossip is ` +
        `also signed (gossipsub: ${share('gossipsub, signed')}). An encrypted connection takes ` +
        `${linkMs('hearsay, encrypted')} ms of CPU time to set up (plain text: ` +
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
      ...{ unit: '×', must: { atLeast: 1 } },
      of: ratioOf(
        'deliveriesPerCpuS',
        { system: encryptedAndSigned },
        { system: 'gossipsub, signed' },
      ),
    },
    {
      name: 'time to all, median: hearsay against gossipsub, both signed',
      ...{ unit: '×', must: { atMost: 1 } },
      of: ratioOf('toAllP50Ms', { system: encryptedAndSigned }, { system: 'gossipsub, signed' }),
    },
  ],
};

/** Adds to each row its share of the plain-text figure of the same system and round. */
function withPlainShare(rows: readonly Row[]): Row[] {
  return groupsOf(rows, [roundColumn]).flatMap((round) =>
    round.map((row) => {
      const system = row.system as Compared;
      const share = ratioOf(
        'deliveriesPerCpuS',
        { system },
        { system: plainVariantOf[system] },
      )(round);
      return { ...row, ofPlain: Number.isFinite(share) ? share : null };
    }),
  );
}

async function measure(system: Compared, size: keyof typeof amounts): Promise<Row> {
  const amount = { ...amounts[size], degree, loads: [{ inFlight }], paddingBytes: 0 };
  const { toAllMs, nodeMb, linkCpuMs, loads } = await runTrial({ system, ...amount });
  const [load] = loads;
  if (load === undefined) throw new Error('nothing was measured');
  const { deliveriesPerS, deliveriesPerCpuS, bytesPerDelivery, lost } = load;
  return {
    ...{ deliveriesPerS, deliveriesPerCpuS, toAllP50Ms: quantileOf(toAllMs, 0.5) },
    ...{ bytes: bytesPerDelivery, linkCpuMs, nodeMb, lost },
  };
}
