/**
 * The estimate of clock offsets, against the simulator, which knows the true time of each line.
 *
 * @module-tag slow
 */
import type { PlanInput } from '@hearsay/simulator/plans/plan';
import { expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { address, open, quickPeers, simulate } from './sample-logs.js';

const jump = (node: string, jumpMs: number, atMs = 0, rate = 1) =>
  ({ kind: 'clock', atMs, node, jumpMs, rate }) as const;

/** For each line of a peer: how far its raw and its aligned time are from the truth. */
async function errorsOf(plan: PlanInput) {
  const { files, trueTimes } = simulate({ peers: 8, forMs: 30_000, peer: quickPeers, ...plan });
  const { recording } = await open(folderWith(files));
  const { clocks } = recording.overview(true);
  const [raw, aligned] = [false, true].map((isAligned) =>
    [...trueTimes]
      .filter(([id]) => id.startsWith('peer'))
      .map(([id, trueMs]) =>
        Math.abs(
          (recording.times(isAligned)[recording.texts.rowOf(id) as number] as number) - trueMs,
        ),
      )
      .sort((a, b) => a - b),
  ) as [number[], number[]];
  const at = (errors: number[], share: number) =>
    errors[Math.floor(share * (errors.length - 1))] as number;
  return { clocks, rawMaxMs: at(raw, 1), alignedMs: at(aligned, 0.995) };
}

test.each([1, 2, 3])(
  'right clocks get no offset, with slow links, losses and pauses (rng %i)',
  async (rng) => {
    const { clocks, alignedMs } = await errorsOf({
      rng,
      network: { latencyMs: [1, 400], loss: 0.05 },
      faults: [
        { kind: 'stop', atMs: 5_000, forMs: 6_000, node: 'peer 2' },
        { kind: 'crash', atMs: 9_000, forMs: 5_000, node: 'peer 3' },
        { kind: 'crash', atMs: 12_000, forMs: 5_000, node: 'seed 1' },
      ],
    });
    expect([clocks, alignedMs <= 1]).toEqual([[], true]);
  },
);

test.each([4_200, -4_200, 300, 45_000])(
  'a clock that is off by %i ms is found within its stated error, and aligned',
  async (ms) => {
    const { clocks, rawMaxMs, alignedMs } = await errorsOf({ faults: [jump('peer 4', ms, 7_300)] });
    expect(clocks.map(({ node }) => node)).toEqual([address(6004)]);
    expect(Math.abs((clocks[0]?.aheadMs ?? 0) - ms)).toBeLessThanOrEqual(clocks[0]?.errorMs ?? 0);
    expect(clocks[0]?.errorMs).toBeLessThan(20);
    expect([rawMaxMs >= Math.abs(ms) - 1, alignedMs < 20]).toEqual([true, true]);
  },
);

test('three machines with three clocks are aligned to the one with the most nodes', async () => {
  const faults = [
    jump('peer 1', 2_000),
    jump('peer 2', 2_000),
    jump('peer 7', -9_000),
    jump('peer 8', -9_000),
  ];
  const { clocks, alignedMs } = await errorsOf({ peers: 10, faults });
  const rounded = Object.fromEntries(
    clocks.map(({ node, aheadMs }) => [node, Math.round(aheadMs / 50) * 50]),
  );
  expect(rounded).toEqual({
    [address(6001)]: 2_000,
    [address(6002)]: 2_000,
    [address(6007)]: -9_000,
    [address(6008)]: -9_000,
  });
  expect(alignedMs).toBeLessThan(30);
});

test('a clock that runs 5 % fast is followed to a tenth of a second', async () => {
  const { clocks, rawMaxMs, alignedMs } = await errorsOf({
    forMs: 60_000,
    faults: [jump('peer 4', 0, 0, 1.05)],
  });
  expect(clocks.map(({ node, varies }) => [node, varies])).toEqual([[address(6004), true]]);
  expect(rawMaxMs).toBeGreaterThan(2_900);
  expect(alignedMs).toBeLessThan(100);
});

test("a seed's clock is found by registrations, although it sees no gossip", async () => {
  const { clocks } = await errorsOf({ joinMs: 5_000, faults: [jump('seed 2', 20_000)] });
  expect(clocks.map(({ node }) => node)).toEqual([address(5002)]);
  expect(Math.abs((clocks[0]?.aheadMs ?? 0) - 20_000)).toBeLessThanOrEqual(clocks[0]?.errorMs ?? 0);
});
