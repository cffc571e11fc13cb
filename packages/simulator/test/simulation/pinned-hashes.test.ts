/**
 * Short runs with fixed log hashes: they show when a refactoring changes what nodes do or log.
 * A hash may change only with an intended change of behavior, log lines or random draws. Then run
 * `npx vitest run pinned-hashes --update`, and say why in the commit.
 *
 * @module-tag slow
 */
import { type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { runOutcomeOf } from '@hearsay/simulator/run-outcome';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { expect, test } from 'vitest';

/** The beginning of a run's log hash, which is enough to tell two runs apart. */
function hashOf(input: PlanInput): string {
  const peer = { gossipIntervalMs: 500, livenessIntervalMs: 1_000, gossipCount: 5 };
  const run = new SimulationRun(parsePlan({ rng: 11, peers: 6, forMs: 8_000, peer, ...input }));
  while (!run.isOver) run.advance(1_000);
  expect(run.breaches).toEqual([]);
  return runOutcomeOf(run).traceHash.slice(0, 16);
}

test('tcp: seeds and peers in plain text', () => {
  expect(hashOf({})).toMatchInlineSnapshot(`"940c02757c1eee41"`);
});

test('tls: encrypted connections and signed messages', () => {
  expect(hashOf({ transport: 'tls' })).toMatchInlineSnapshot(`"7eff2461402929f2"`);
});

test('udp: gossip by datagram on a static graph, with packet loss', () => {
  expect(hashOf({ transport: 'udp', network: { loss: 0.1 } })).toMatchInlineSnapshot(
    `"ed5f4b558adb86ec"`,
  );
});

test('mesh: every peer is a neighbor of all others', () => {
  expect(hashOf({ overlay: 'mesh' })).toMatchInlineSnapshot(`"cfedfa135089ccbc"`);
});

test('files: peers share files and fetch them', () => {
  expect(hashOf({ files: { count: 2, bytes: 20_000 } })).toMatchInlineSnapshot(
    `"b393dc0de029a067"`,
  );
});

test('agent: users subscribe, publish and ask', () => {
  expect(hashOf({ agent: { callIntervalMs: 200 } })).toMatchInlineSnapshot(`"3e1c4cae9ad47eac"`);
});

test('faults: a cut, a crash and a suspended process', () => {
  const faults: PlanInput['faults'] = [
    { kind: 'cut', atMs: 2_000, forMs: 2_000, from: ['peer 1', 'peer 2'], to: ['peer 3'] },
    { kind: 'crash', atMs: 3_000, forMs: 1_000, node: 'peer 4', death: 'silent' },
    { kind: 'stop', atMs: 3_000, forMs: 2_000, node: 'seed 1' },
  ];
  expect(hashOf({ faults })).toMatchInlineSnapshot(`"fa01caeea448c152"`);
});
