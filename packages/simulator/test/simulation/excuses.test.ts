/**
 * An excuse covers only what its cause can reach, and a delay has a bound.
 *
 * @module-tag slow
 */
import type { Gap } from '@hearsay/common/api';
import { Patience } from '@hearsay/peer/neighbors/patience';
import { Agent } from '@hearsay/service/agent';
import { SubscriptionTable } from '@hearsay/service/delivery/subscription-table';
import { Sender } from '@hearsay/service/streams/sender';
import { StreamLog } from '@hearsay/service/streams/stream-log';
import { type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import type { Excuse } from '@hearsay/simulator/properties/excuses';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { afterEach, expect, test, vi } from 'vitest';
import { play, replace } from './defects.js';

afterEach(() => vi.restoreAllMocks());

const agent = { callIntervalMs: 300, largeBytes: 100, burstMax: 3 };
const base = { peers: 3, overlay: 'mesh', forMs: 14_000, talkers: 0, agent } as const;
const planWith = (input: PlanInput) =>
  parsePlan({ ...base, peer: { livenessIntervalMs: 1_000 }, ...input });
const cut = {
  kind: 'cut' as const,
  atMs: 4_000,
  forMs: 8_000,
  from: ['peer 1'],
  to: ['peer 2', 'peer 3'],
};
const shortRetention = { ...agent, settings: { retentionMs: 2_000 } };

function changeGaps(change: Partial<Gap>) {
  replace(SubscriptionTable.prototype, 'report', (real, gaps: Map<unknown, Gap>) =>
    real(new Map([...gaps].map(([sink, gap]) => [sink, { ...gap, ...change }]))),
  );
}

/** The plan must hold without the defect. @returns the first property that the defect breaks. */
function brokenBy(input: PlanInput, addDefect: () => void) {
  expect(play(planWith(input)).breaches).toEqual([]);
  addDefect();
  return play(planWith(input)).breaches[0]?.property;
}

test('a run names only the excuses that have decided a verdict', () => {
  const excusesOf = (input: PlanInput) => play(planWith(input)).safetyChecker.excuses.names;
  expect(excusesOf({ agent: shortRetention })).toEqual([]);
  expect(excusesOf({ agent: shortRetention, faults: [cut] })).toContain('retention-time');
});

const restart = { kind: 'crash', atMs: 3_500, forMs: 500, node: 'peer 1' } as const;

// Random plans hardly ever need these excuses.
test.each<[Excuse, PlanInput]>([
  [
    'paused-at-start',
    {
      agent: { ...agent, callIntervalMs: 150 },
      faults: [
        restart,
        { kind: 'sleep', atMs: 4_001, forMs: 5_000, node: 'peer 1', behindMs: 4_000 },
      ],
    },
  ],
  [
    'sleep-behind-wrong-clock',
    {
      peers: 2,
      faults: [
        { kind: 'sleep', atMs: 3_000, forMs: 8_000, node: 'peer 2', behindMs: 3_000 },
        { kind: 'clock', atMs: 3_100, forMs: 14_000, node: 'peer 1', jumpMs: -60_000 },
        restart,
      ],
    },
  ],
  [
    'start-by-wrong-clock',
    {
      graph: 'line',
      transport: 'tls',
      faults: [
        { kind: 'clock', atMs: 0, forMs: 14_000, node: 'peer 3', jumpMs: 60_000 },
        { ...restart, atMs: 5_500, forMs: 2_500 },
      ],
    },
  ],
  [
    'delivered-before-restart',
    {
      transport: 'tls',
      agent: {
        ...agent,
        subscriptions: { rooms: 2, publishIntervalMs: 200, changeIntervalMs: 500, history: true },
      },
      faults: [{ ...restart, atMs: 9_000, keepsState: true }],
    },
  ],
  [
    'streams-unannounced',
    {
      peers: 4,
      forMs: 30_000,
      limits: { announcedStreamsMax: 1 },
      // Only a successor of the jobs' witnesses is left when the partition of peer 4 ends.
      faults: [
        {
          ...cut,
          atMs: 3_000,
          forMs: 22_000,
          from: ['peer 1', 'peer 2', 'peer 3'],
          to: ['peer 4'],
        },
        { kind: 'job', atMs: 11_000, node: 'peer 1', runs: 4 },
        { ...restart, atMs: 19_000, node: 'peer 2' },
        { ...restart, atMs: 19_000, forMs: null },
        { ...restart, atMs: 23_000, forMs: null, node: 'peer 3' },
      ],
    },
  ],
  [
    'holder-unreachable',
    {
      peers: 4,
      forMs: 45_000,
      // Peer 2 holds the messages, and the successor of peer 4 only tells peer 3 of them.
      faults: [
        { ...cut, forMs: 41_000, from: ['peer 1', 'peer 2'], to: ['peer 3'] },
        { ...cut, forMs: 10_000, from: ['peer 4'], to: ['peer 3'] },
        { kind: 'close', atMs: 7_000, forMs: null, nodes: ['peer 1'] },
        { kind: 'close', atMs: 9_000, forMs: 500, nodes: ['peer 4'] },
        { ...cut, atMs: 12_000, forMs: 33_000, from: ['peer 2'], to: ['peer 4'] },
      ],
    },
  ],
  [
    'relay-has-waited',
    {
      overlay: 'ranked',
      graph: 'line',
      forMs: 24_000,
      agent: { ...agent, settings: { retentionMs: 20_000 } },
      faults: [
        { ...cut, forMs: 5_000, from: ['peer 2'], to: ['peer 3'] },
        { ...restart, atMs: 6_000, node: 'peer 2' },
        { ...cut, atMs: 8_500, forMs: 15_000, to: ['peer 2'] },
      ],
    },
  ],
  [
    'only-classic-path',
    { overlay: 'ranked', graph: 'line', peers: 5, agent: { ...agent, classic: 0.3 } },
  ],
  [
    'maps-given-up',
    {
      forMs: 40_000,
      peers: 4,
      seeds: 1,
      overlay: 'ranked',
      agent: null,
      maps: { keys: 200, callIntervalMs: 3_000 },
      faults: [
        {
          ...cut,
          atMs: 8_000,
          forMs: 32_000,
          from: ['peer 1', 'peer 2'],
          to: ['peer 3', 'peer 4'],
        },
        { ...restart, atMs: 8_000, node: 'peer 3' },
        { ...restart, atMs: 8_000, node: 'peer 4' },
      ],
    },
  ],
  [
    'ended-behind-narrow-link',
    {
      lan: {},
      seeds: 0,
      agent: { callIntervalMs: 100, largeBytes: 300_000 },
      faults: [
        { kind: 'narrow', atMs: 8_000, forMs: 6_000, node: 'peer 1', bytesPerSecond: 8_000 },
        { ...restart, atMs: 13_000, forMs: null, death: 'silent' },
      ],
    },
  ],
  [
    'entries-in-data-file',
    {
      peers: 2,
      agent: null,
      maps: { keys: 200, callIntervalMs: 100, dataDir: true },
      faults: [
        { ...cut, atMs: 0, forMs: 9_000, to: ['peer 2'] },
        { kind: 'close', atMs: 8_000, forMs: null, nodes: ['peer 1'] },
      ],
    },
  ],
])('the limit behind %s really exists', (excuse, input) => {
  const { breaches, safetyChecker } = play(planWith({ rng: 7_919, ...input }));
  expect(breaches).toEqual([]);
  expect(safetyChecker.excuses.names).toContain(excuse);
});

test('a retention size that the messages do not fill excuses no gap', () => {
  const input = { agent: { ...agent, settings: { retentionBytes: 5_000_000 } }, faults: [cut] };
  const forgetEarly = () =>
    replace(StreamLog.prototype, 'append', (real, batch, ring, position, storedMs: number) =>
      real(batch, ring, position, storedMs - 298_000),
    );
  expect(brokenBy(input, forgetEarly)).toBe('no-needless-gap');
});

test('a validator excuses no refusal of messages that it accepts', () => {
  const input = { agent: { ...shortRetention, validators: 0.9 }, faults: [cut] };
  expect(brokenBy(input, () => changeGaps({ reason: 'refused' }))).toBe('no-needless-gap');
});

test('a wrong clock excuses no vague gap of a subscription that has begun', () => {
  const clock = { kind: 'clock', atMs: 5_000, node: 'peer 3', jumpMs: 5_000 } as const;
  const input = { agent: shortRetention, faults: [cut, clock] };
  expect(brokenBy(input, () => changeGaps({ exact: false, topics: {} }))).toBe('gaps-true');
});

/** With this random seed, peer 3 is the only classic relay. */
const withClassicRelay = { rng: 2, overlay: 'ranked', peers: 4 } as const;

test('peers that have a path around a classic relay need no excuse', () => {
  const input: PlanInput = {
    ...withClassicRelay,
    graph: 'ring',
    agent: { ...agent, classic: 0.3 },
  };
  const run = play(planWith(input));
  expect(run.cluster.peers.map(({ isClassic }) => isClassic)).toEqual([false, false, true, false]);
  expect(run.breaches).toEqual([]);
  expect(run.safetyChecker.excuses.names).toEqual([]);
});

test('reaches-all finds a text without a topic that does not cross a classic relay', () => {
  const users = { ...agent, burstMax: 0, classic: 0.3 };
  const input: PlanInput = { ...withClassicRelay, graph: 'line', agent: users };
  // A text that wants receipts travels in a batch, and not as gossip.
  const avoidGossip = () =>
    replace(Agent.prototype, 'publish', (real, content, options: object, done) =>
      real(content, { ...options, receipts: true }, done),
    );
  expect(brokenBy(input, avoidGossip)).toBe('reaches-all');
});

test('on a line, only the peers between two others are on their route', () => {
  const run = new SimulationRun(planWith({ peers: 5, graph: 'line' }));
  run.advance(10_000);
  const { routes } = run.safetyChecker;
  const stationOf = (index: number) => routes.stationOf(run.cluster.peers[index]?.instance);
  const route = routes.between(stationOf(1), stationOf(3), 9_000);
  expect(route.map(({ peer }) => peer.name).sort()).toEqual(['peer 2', 'peer 3', 'peer 4']);
});

test('in a mesh, a third member is on a route only if the direct link has had a fault', () => {
  const faults = [{ ...cut, to: ['peer 2'], forMs: 500 }];
  const run = new SimulationRun(planWith({ faults }));
  run.advance(10_000);
  const { routes } = run.safetyChecker;
  const stationOf = (index: number) => routes.stationOf(run.cluster.peers[index]?.instance);
  expect(routes.between(stationOf(0), stationOf(1), 9_000)).toHaveLength(3);
  expect(routes.between(stationOf(0), stationOf(2), 9_000)).toHaveLength(2);
});

/** Plays a plan in which each call of `publish` is held up until the time that `dueMs` returns. */
function playWithStalls(input: PlanInput, dueMs: (nowMs: number) => number) {
  const run = new SimulationRun(planWith(input));
  const { simulator } = run.cluster;
  replace(Agent.prototype, 'publish', (real, ...args) =>
    simulator.at(dueMs(simulator.nowMs), () => real(...args)),
  );
  while (!run.isOver && run.breaches.length === 0) run.advance(1_000);
  return run.breaches[0];
}

test('arrives-in-time finds a publisher that stalls in a healthy network', () => {
  expect(playWithStalls({}, (nowMs) => nowMs + 4_000)).toMatchObject({
    property: 'arrives-in-time',
    found: expect.stringContaining('nothing has hindered it'),
  });
});

test('arrives-in-time finds a publisher that stays stalled long after a partition', () => {
  const stallUntil = (endMs: number) => (nowMs: number) =>
    nowMs < cut.atMs ? nowMs : Math.max(nowMs, endMs);
  expect(
    playWithStalls({ peers: 2, faults: [{ ...cut, to: ['peer 2'] }] }, stallUntil(47_000)),
  ).toMatchObject({
    property: 'arrives-in-time',
    found: expect.stringContaining('has been sound since'),
  });
});

test.each<[string, PlanInput['faults']]>([
  ['whose author still runs', []],
  ['whose author has closed', [{ kind: 'job', atMs: 4_000, node: 'peer 1' }]],
])('history-owed finds a newcomer that hears nothing of a message %s', (_, faults = []) => {
  const subscriptions = { publishIntervalMs: 500, changeIntervalMs: 60_000, history: ['peer 3'] };
  const absence = { ...restart, atMs: 3_000, forMs: 6_000, node: 'peer 3' };
  const input = { agent: { ...agent, subscriptions }, faults: [absence, ...faults] };
  const ignoreHistory = () =>
    replace(Sender.prototype, 'wanted', (real, stream, want: object) =>
      real(stream, { ...want, historyMs: 0 }),
    );
  expect(brokenBy(input, ignoreHistory)).toBe('history-owed');
});

test('a peer may wait longer for an ended member only if a narrow link can be the cause', () => {
  const faults: PlanInput['faults'] = [
    { kind: 'crash', atMs: 13_000, forMs: null, node: 'peer 1', death: 'silent' },
  ];
  const raiseFalseAlarms = () =>
    vi.spyOn(Patience.prototype, 'recordReply').mockImplementation(function (this: Patience) {
      this.recordSign();
    });
  expect(brokenBy({ lan: {}, seeds: 0, peers: 4, faults }, raiseFalseAlarms)).toBe('members-agree');
});
