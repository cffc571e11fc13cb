/** A plan reaches the limits of every owner by their names. */
import { LIMITS } from '@hearsay/common/limits';
import { PEER_LIMITS } from '@hearsay/peer/limits';
import { FILE_LIMITS } from '@hearsay/peer/variants/files/limits';
import { MESH_LIMITS } from '@hearsay/peer/variants/mesh/limits';
import { SEEDLESS_LIMITS } from '@hearsay/peer/variants/seedless/limits';
import { UDP_LIMITS } from '@hearsay/peer/variants/udp/limits';
import { SEED_LIMITS } from '@hearsay/seed/limits';
import { SERVICE_LIMITS } from '@hearsay/service/limits';
import { expect, test } from 'vitest';
import { ALL_LIMITS, type AllLimits } from '../src/all-limits.js';
import { type PlanInput, parsePlan } from '../src/plans/plan.js';
import { SimulationRun } from '../src/simulation-run.js';

interface Owner {
  readonly owner: string;
  readonly table: object;
  /** A plan whose log shows the effect of the changed limit. */
  readonly plan: PlanInput;
  readonly changed: Partial<AllLimits>;
}

const owners: Owner[] = [
  { owner: 'common', table: LIMITS, plan: {}, changed: { peersPerListMax: 1 } },
  { owner: 'the seed', table: SEED_LIMITS, plan: {}, changed: { unlistedPeersMax: 1 } },
  { owner: 'the peer', table: PEER_LIMITS, plan: {}, changed: { gossipSettleMs: 900 } },
  {
    owner: 'a peer without seeds',
    table: SEEDLESS_LIMITS,
    plan: { lan: {}, joinMs: 1_000 },
    changed: { lookupIntervals: 1 },
  },
  {
    owner: 'the mesh',
    table: MESH_LIMITS,
    plan: { overlay: 'mesh', peers: 5 },
    changed: { listedPeersPerLineMax: 1 },
  },
  { owner: 'UDP gossip', table: UDP_LIMITS, plan: { transport: 'udp' }, changed: { resendMs: 1 } },
  {
    owner: 'file sharing',
    table: FILE_LIMITS,
    plan: { files: { count: 3, bytes: 5_000, fetchIntervalMs: 500 } },
    changed: { findMs: 1 },
  },
  {
    owner: 'the service',
    table: SERVICE_LIMITS,
    plan: { lan: { dnsDelayMs: 0 } },
    changed: { memberPeersMax: 1 },
  },
];

function traceOf(plan: PlanInput): string {
  const run = new SimulationRun(parsePlan({ peers: 3, seeds: 1, ...plan }));
  run.advance(8_000);
  return run.traceHash.digest();
}

test('each name belongs to exactly one table', () => {
  const names = owners.flatMap(({ table }) => Object.keys(table));
  expect(names.sort()).toEqual(Object.keys(ALL_LIMITS).sort());
});

test('every limit is a positive integer', () => {
  const isValid = (value: number): boolean => Number.isSafeInteger(value) && value > 0;
  expect(Object.entries(ALL_LIMITS).filter(([, value]) => !isValid(value))).toEqual([]);
});

test("a peer accepts the longest list of a seed, also a classic peer's", () => {
  expect(SEED_LIMITS.classicListBytesMax).toBeLessThanOrEqual(PEER_LIMITS.listBytesMax);
});

test.each(owners)('a limit of $owner in a plan changes the run', ({ table, plan, changed }) => {
  expect(Object.keys(table)).toEqual(expect.arrayContaining(Object.keys(changed)));
  expect(traceOf({ ...plan, limits: changed })).not.toBe(traceOf(plan));
});
