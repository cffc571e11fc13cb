/** @module-tag slow */
import { parsePlan } from '@hearsay/simulator/plans/plan';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { describe, expect, test } from 'vitest';

const livenessIntervalMs = 13_000;
const strikesMax = 3;
const runs = 10;
const forMs = 180_000;

// The requirement: "SIGKILL or SIGSTOP any one peer: every seed has removed it within (strikes + 1)
// intervals plus 2 s of its last answer, and no live peer is removed at any seed." It is tested in
// virtual time, so a busy machine has no influence.
describe.each(['ended', 'reset', 'silent', 'stopped'] as const)('a peer (%s)', (death) => {
  test('A11: is removed at every seed within strikes + 1 intervals and 2 s, and no other peer is', () => {
    for (let rng = 1; rng <= runs; rng += 1) {
      const fault = { atMs: 60_000 + 1_700 * rng, node: `peer ${1 + (rng % 8)}` };
      const plan = parsePlan({
        rng,
        forMs,
        peers: 8,
        seeds: 3,
        peer: { livenessIntervalMs, strikesMax, gossipCount: 1 },
        faults: [
          death === 'stopped'
            ? { ...fault, kind: 'stop', forMs }
            : { ...fault, kind: 'crash', forMs: null, death },
        ],
      });
      const removals: { readonly id: string; readonly afterMs: number }[] = [];
      const run = new SimulationRun(plan, {
        recorded(_, { record }, { nowMs }) {
          if (record.event !== 'removed') return;
          removals.push({ id: record.peer, afterMs: nowMs - fault.atMs });
        },
      });
      const victim = run.cluster.peers[rng % 8]?.id;
      run.advance(forMs - 1);
      // The peer was registered with two of three seeds, a majority.
      expect(removals.map(({ id }) => id)).toEqual([victim, victim]);
      const lastMs = Math.max(...removals.map(({ afterMs }) => afterMs));
      expect(lastMs).toBeLessThanOrEqual((strikesMax + 1) * livenessIntervalMs + 2_000);
    }
  });
});
