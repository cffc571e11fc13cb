/**
 * Runs in which users call the agent, and defects of the agent that such runs find.
 *
 * @module-tag slow
 */

import type { Gap } from '@hearsay/common/api';
import { Agent } from '@hearsay/service/agent';
import { Delivery } from '@hearsay/service/delivery/delivery';
import { Gaps } from '@hearsay/service/delivery/gaps';
import type { Run } from '@hearsay/service/delivery/sink';
import { SubscriptionTable } from '@hearsay/service/delivery/subscription-table';
import { ListExchange } from '@hearsay/service/members/list-exchange';
import { MemberList } from '@hearsay/service/members/member-list';
import { Answers } from '@hearsay/service/queries/answers';
import { Queries } from '@hearsay/service/queries/queries';
import { Sender } from '@hearsay/service/streams/sender';
import { Source } from '@hearsay/service/streams/source';
import type { Arrived } from '@hearsay/service/streams/stream';
import { StreamLog } from '@hearsay/service/streams/stream-log';
import type { Reply } from '@hearsay/service/types';
import { type Plan, type PlanInput, parsePlan, peerLies } from '@hearsay/simulator/plans/plan';
import { randomPlan } from '@hearsay/simulator/plans/random-plan';
import { shrinkPlan } from '@hearsay/simulator/plans/shrink-plan';
import { GapExcuses } from '@hearsay/simulator/properties/gap-excuses';
import { breachLines, type Property } from '@hearsay/simulator/properties/properties';
import { runOutcomeOf } from '@hearsay/simulator/run-outcome';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { afterEach, expect, test, vi } from 'vitest';
import { play, replace } from './defects.js';

afterEach(() => vi.restoreAllMocks());

/** Peer 1 is cut off for a while, peer 4 restarts, and peer 5 dies for good. */
function planWith(input: PlanInput = {}): Plan {
  const others = ['peer 2', 'peer 3', 'peer 4', 'peer 5'];
  return parsePlan({
    peers: 5,
    seeds: 1,
    forMs: 20_000,
    talkers: 0,
    peer: { livenessIntervalMs: 2_000 },
    agent: { callIntervalMs: 200, largeBytes: [0, 3_000] },
    faults: [
      { kind: 'cut', atMs: 5_000, forMs: 10_000, from: ['peer 1'], to: others },
      { kind: 'crash', atMs: 8_000, forMs: null, node: 'peer 5', death: 'silent' },
      { kind: 'crash', atMs: 16_000, forMs: 1_000, node: 'peer 4' },
    ],
    ...input,
  });
}

test.each<PlanInput>([{}, { transport: 'udp' }, { transport: 'tls', overlay: 'mesh' }])(
  'users publish and ask during faults, and all properties hold: %j',
  (input) => {
    const { breaches, agent } = runOutcomeOf(play(planWith(input)));
    expect(breaches.flatMap(breachLines)).toEqual([]);
    for (const count of Object.values(agent ?? { count: 0 })) expect(count).toBeGreaterThan(10);
  },
);

test('the same plan gives the same calls', () => {
  expect(runOutcomeOf(play(planWith()))).toEqual(runOutcomeOf(play(planWith())));
});

const deliverEveryTopic = () => {
  const { listen } = Agent.prototype;
  vi.spyOn(Agent.prototype, 'listen').mockImplementation(function (this: Agent, ...args) {
    this.subscribe({ pattern: '*' });
    return listen.apply(this, args);
  });
};

test.each<[Property, string, () => void]>([
  [
    'delivered-once',
    'delivers a message twice',
    () =>
      replace(SubscriptionTable.prototype, 'deliver', (real, ...args) => [
        real(...args),
        real(...args),
      ]),
  ],
  [
    'delivered-once',
    'asks its user twice',
    () => replace(Queries.prototype, 'answer', (real, ...args) => [real(...args), real(...args)]),
  ],
  [
    'delivered-if-made',
    'drops a byte of a large message',
    () =>
      replace(SubscriptionTable.prototype, 'deliver', (real, run: Run) => {
        const messages = run.messages.map((one) => ({ ...one, data: one.data?.subarray(1) }));
        real({ ...run, messages });
      }),
  ],
  ['delivered-if-wanted', 'delivers every topic', deliverEveryTopic],
  [
    'delivered-if-wanted',
    'ignores the tags of a query',
    () =>
      replace(Queries.prototype, 'answer', (real, envelope, body: { tags: object }) =>
        // The user can read inherited tags, but the agent compares only an object's own.
        real(envelope, { ...body, tags: Object.create(body.tags) }),
      ),
  ],
  [
    'answers-true',
    'loses the first part of a long answer',
    () =>
      replace(Answers.prototype, 'send', (real, envelope, reply, ...rest) =>
        real(envelope, { ...(reply as Reply), text: (reply as Reply).text.slice(-440) }, ...rest),
      ),
  ],
  [
    'answers-true',
    'confirms a large message that it has not delivered',
    () => replace(SubscriptionTable.prototype, 'deliver', () => {}),
  ],
  [
    'members-agree',
    'never finds a member dead',
    () => replace(MemberList.prototype, 'accuse', () => {}),
  ],
  ['agent-reaches-all', 'sends no answers', () => replace(Answers.prototype, 'send', () => {})],
  ['nothing-unreported', 'sends no batches', () => replace(Sender.prototype, 'wanted', () => {})],
])('%s finds an agent that %s', (property, _, addDefect) => {
  addDefect();
  expect(play(planWith()).breaches[0]?.property).toBe(property);
});

test('members-agree finds an agent that never compares its member list', () => {
  replace(ListExchange.prototype, 'receiveSum', () => {});
  // Frequent changes of tags would bring each record to the restarted peer anyway.
  const plan = planWith({ agent: { callIntervalMs: 2_000, largeBytes: 0 } });
  expect(play(plan).breaches[0]?.property).toBe('members-agree');
});

/** The retention is so short that peer 1 misses messages during its cut. */
const lossy: PlanInput = {
  agent: { callIntervalMs: 200, largeBytes: 100, burstMax: 10, settings: { retentionMs: 2_000 } },
};
const ample: PlanInput = { agent: { ...lossy.agent, settings: {} } };

test.each<PlanInput>([{}, { graph: 'ring' }, { transport: 'tls', isClosed: true }])(
  'bursts and gaps add up if the retention is shorter than a cut: %j',
  (input) => {
    const skipped = vi.spyOn(Gaps.prototype, 'skipped');
    expect(play(planWith({ ...lossy, ...input })).breaches.flatMap(breachLines)).toEqual([]);
    expect(skipped).toHaveBeenCalled();
  },
);

/** Changes what a peer tells its sinks that they have missed. */
function changeGaps(change: (gap: Gap) => Partial<Gap>) {
  replace(SubscriptionTable.prototype, 'report', (real, gaps: Map<unknown, Gap>) =>
    real(new Map([...gaps].map(([sink, gap]) => [sink, { ...gap, ...change(gap) }]))),
  );
}

const inexact = (missed: number) => ({ missed, exact: false, topics: {} });

test.each<[string, () => void]>([
  ['reports no gaps', () => replace(Gaps.prototype, 'skipped', () => {})],
  [
    'reports each gap twice',
    () => replace(Gaps.prototype, 'skipped', (real, ...args) => [real(...args), real(...args)]),
  ],
  [
    'counts too many messages in an exact gap',
    () =>
      changeGaps(({ exact, missed, topics }) =>
        exact ? { missed: missed + 1, topics: { ...topics, '': (topics[''] ?? 0) + 1 } } : {},
      ),
  ],
  [
    'counts too few messages in an inexact gap',
    () => {
      // Otherwise the timing decides whether the gap is first found to be needlessly vague.
      replace(GapExcuses.prototype, 'mayBeVague', () => true);
      changeGaps(() => inexact(1));
    },
  ],
  [
    'counts messages that were never published',
    () => changeGaps(({ missed }) => inexact(missed + 1_000)),
  ],
  [
    'reports a gap after the messages that follow it',
    () => {
      const late: (() => void)[] = [];
      replace(Gaps.prototype, 'skipped', (real, ...args) => late.push(() => real(...args)));
      replace(Delivery.prototype, 'deliver', (real, ...args) => {
        real(...args);
        for (const report of late.splice(0)) report();
      });
    },
  ],
  [
    'delivers a batch backwards',
    () =>
      replace(Delivery.prototype, 'deliver', (real, reader, arrived: Arrived, ...rest) => {
        const batch = { ...arrived.batch, entries: arrived.batch.entries.toReversed() };
        return real(reader, { ...arrived, batch }, ...rest);
      }),
  ],
])('in-order-or-gap finds a peer that %s', (_, addDefect) => {
  addDefect();
  expect(play(planWith(lossy)).breaches[0]?.property).toBe('in-order-or-gap');
});

test('begins-at-call finds a restarted peer that gets messages from long before its start', () => {
  const faults: PlanInput['faults'] = [{ kind: 'crash', atMs: 9_000, forMs: 500, node: 'peer 4' }];
  expect(play(planWith({ ...ample, faults })).breaches).toEqual([]);
  replace(StreamLog.prototype, 'firstSince', (real) => real(Number.NEGATIVE_INFINITY));
  expect(play(planWith({ ...ample, faults })).breaches[0]?.property).toBe('begins-at-call');
});

test('no-needless-gap finds a peer that forgets messages before the retention ends', () => {
  expect(play(planWith(ample)).breaches).toEqual([]);
  replace(StreamLog.prototype, 'append', (real, batch, ring, position, storedMs: number) =>
    real(batch, ring, position, storedMs - 298_000),
  );
  expect(play(planWith(ample)).breaches[0]?.property).toBe('no-needless-gap');
});

const withLiar = (lie: (typeof peerLies)[number]) =>
  planWith({ transport: 'tls', graph: 'ring', faults: [], agent: { ...ample.agent, lie } });

test.each(peerLies)('the peers of a ring get every message though one of them %s', (lie) => {
  const run = play(withLiar(lie));
  expect(run.breaches.flatMap(breachLines)).toEqual([]);
  expect(run.agent?.counts.deliveries).toBeGreaterThan(100);
});

test('a liar shows a peer that accepts any loss from its source', () => {
  replace(Source.prototype, 'acceptLoss', () => true);
  expect(play(withLiar('refuses')).breaches[0]?.property).toBe('no-needless-gap');
});

test('a random plan finds a defect of the agent, and shrinks to fewer peers without faults', async () => {
  deliverEveryTopic();
  const fails = (plan: Plan) => {
    const run = new SimulationRun({ ...plan, talkers: 0 });
    while (run.nowMs < 20_000 && run.breaches.length === 0) run.advance(1_000);
    return run.breaches[0]?.property === 'delivered-if-wanted';
  };
  const plans = Array.from({ length: 300 }, (_, rng) => randomPlan(rng));
  const plan = plans.find(
    ({ agent, peers, files, faults }) => agent && peers === 5 && !files && faults.length > 0,
  );
  expect(plan !== undefined && fails(plan)).toBe(true);
  const smallest = await shrinkPlan(plan as Plan, 30, async (smaller) => fails(smaller));
  expect(smallest).toMatchObject({ faults: [], agent: { topics: 1 } });
  expect(smallest.peers).toBeLessThan(5);
});

test('a plan that hides authors and uses the agent is rejected', () => {
  const plan: PlanInput = { transport: 'udp', peer: { diffusionMs: 100 }, agent: {} };
  expect(() => parsePlan(plan)).toThrow('name their author');
});

test('with `startsEarly`, the first message is sent earlier', () => {
  const firstMessageMs = (startsEarly: boolean) => {
    const run = new SimulationRun(parsePlan({ peers: 2, joinMs: 1_000, peer: { startsEarly } }));
    while (run.oracle.messageCount === 0) run.advance(10);
    return run.nowMs;
  };
  expect(firstMessageMs(true)).toBeLessThan(firstMessageMs(false));
});
