/**
 * Slow readers pass their properties, and each property finds a defect in the rule that it checks.
 * @module-tag slow
 */
import { Obstacles } from '@hearsay/service/flow/obstacles';
import { Readers } from '@hearsay/service/flow/readers';
import { Sender } from '@hearsay/service/streams/sender';
import { type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { afterEach, expect, test, vi } from 'vitest';
import { play, replace } from './defects.js';

afterEach(() => vi.restoreAllMocks());

const network = { rng: 1, overlay: 'mesh', peers: 3, forMs: 20_000, talkers: 0 } as const;
const users = { topics: 3, callIntervalMs: 300, burstMax: 1, largeBytes: 0 };
const settings = { messageRate: 10_000_000 };

const withReaders = (memoryBytes: number): PlanInput => ({
  ...network,
  limits: { readerBytesMax: 3_000 },
  agent: { ...users, settings, readers: { count: 2, workMs: 100, publish: true, memoryBytes } },
});
const withPauses: PlanInput = {
  ...network,
  limits: { streamWindowBytes: 2_000 },
  agent: { ...users, burstMax: 100, busyMs: 3_000, settings: { ...settings, retentionMs: 1_000 } },
};

const changeReports = (change: object) => () =>
  replace(Obstacles.prototype, 'ofMember', (real, member: string, readers: object[]) =>
    real(
      member,
      readers.map((one) => ({ ...one, ...change })),
    ),
  );

const defects: [property: string, defect: string, plan: PlanInput, plant: () => void][] = [
  ['readers-go-on', 'a cycle is not recognized', withReaders(1e6), changeReports({ waitsFor: [] })],
  [
    'slows-own-topics',
    'a reader holds all topics',
    withReaders(1e6),
    changeReports({ keys: ['topic-1', 'topic-2', 'topic-3'] }),
  ],
  [
    'reader-loses-nothing',
    'no reader counts as working',
    withReaders(20_000),
    () => replace(Readers.prototype, 'isWorking', () => false),
  ],
  [
    'no-needless-gap',
    'the retention evicts what a neighbor lacks',
    withPauses,
    () => replace(Sender.prototype, 'lagIn', () => undefined),
  ],
];

test.each(defects)('%s holds, and fails if %s', (property, _, plan, plant) => {
  expect(play(parsePlan(plan)).breaches).toEqual([]);
  plant();
  expect(play(parsePlan(plan)).breaches[0]?.property).toBe(property);
});
