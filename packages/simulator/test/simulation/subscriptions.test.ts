/**
 * Short runs with changing subscriptions, and the defects that their oracle finds.
 *
 * @module-tag slow
 */
import { Agent } from '@hearsay/service/agent';
import { SubscriptionTable } from '@hearsay/service/delivery/subscription-table';
import { Client } from '@hearsay/service/redis/client';
import { Ages } from '@hearsay/service/streams/ages';
import { type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { breachLines, type Property } from '@hearsay/simulator/properties/properties';
import { afterEach, expect, test, vi } from 'vitest';
import { play, replace } from './defects.js';

afterEach(() => vi.restoreAllMocks());

type Subscriptions = NonNullable<PlanInput['agent']>['subscriptions'];

function planOf(subscriptions: Subscriptions, { agent, ...rest }: PlanInput) {
  const users = { callIntervalMs: 60_000, largeBytes: 0, burstMax: 1, ...agent, subscriptions };
  return parsePlan({ overlay: 'mesh', peers: 2, talkers: 0, forMs: 6_000, ...rest, agent: users });
}

const farApart = { forMs: 2_000, network: { latencyMs: 80 } };
const hectic = { publishIntervalMs: 10, changeIntervalMs: 40 };
const cut = { kind: 'cut' as const, atMs: 1_000, forMs: 5_000, from: ['peer 1'], to: ['peer 2'] };

/** Each of these plans has found a defect in the service. */
const plans = {
  'a program that returns to a topic has no hole after its first message': planOf(
    { ...hectic, rooms: 2 },
    { rng: 3, ...farApart },
  ),
  "a Redis client's pattern has no hole on any of its topics": planOf(
    { ...hectic, patterns: true, redisClients: 2 },
    { rng: 1, ...farApart },
  ),
  'a subscription during a partition gets no older messages': planOf({}, { rng: 1, faults: [cut] }),
  'a subscription after a pause gets no older messages': planOf(
    {},
    { rng: 1, faults: [{ kind: 'stop', atMs: 1_000, forMs: 4_000, node: 'peer 2' }] },
  ),
  'an exact gap counts no messages from long before the subscription': planOf(
    {},
    {
      rng: 1,
      peer: { livenessIntervalMs: 500 },
      agent: { settings: { retentionMs: 1_000 } },
      faults: [cut],
    },
  ),
  'a crash does not disconnect the subscribers of unused channels': planOf(
    { unused: 1, redisClients: 2, publishIntervalMs: 20 },
    {
      rng: 2,
      lan: { dnsDelayMs: 0 },
      peers: 3,
      forMs: 4_000,
      limits: { countedTopicsMax: 2 },
      faults: [{ kind: 'crash', atMs: 2_500, forMs: null, node: 'peer 3' }],
    },
  ),
  'subscriptions to unused topics make no author send a message again': planOf(
    { unused: 1 },
    { rng: 2 },
  ),
};

test.each(Object.entries(plans))('%s', (_, plan) => {
  expect(play(plan).breaches.flatMap(breachLines)).toEqual([]);
});

/** Does something else in place of each tenth delivery to a Redis client. */
function disturbClients(disturb: (client: Client) => void): void {
  const { deliver } = Client.prototype;
  let count = 0;
  vi.spyOn(Client.prototype, 'deliver').mockImplementation(function (this: Client, ...message) {
    count += 1;
    if (count % 10 === 0) disturb(this);
    else deliver.apply(this, message);
  });
}

test.each<[Property, string, () => void]>([
  [
    'delivered-if-wanted',
    'never ends a subscription',
    () => replace(Agent.prototype, 'unsubscribe', () => {}),
  ],
  ['in-order-or-gap', 'leaves out messages of a Redis client', () => disturbClients(() => {})],
  [
    'gaps-true',
    'disconnects a Redis client without need',
    () => disturbClients((one) => one.close()),
  ],
])('%s finds a peer that %s', (property, _, addDefect) => {
  addDefect();
  expect(play(planOf({ redisClients: 1 }, {})).breaches[0]?.property).toBe(property);
});

test('begins-at-call finds a peer that takes each message for a new one', () => {
  vi.spyOn(Ages.prototype, 'publishedMsOf').mockReturnValue(Number.POSITIVE_INFINITY);
  const { breaches } = play(plans['a subscription during a partition gets no older messages']);
  expect(breaches[0]?.property).toBe('begins-at-call');
});

test('no-needless-resend finds a peer that ignores the outlines of topics', () => {
  vi.spyOn(SubscriptionTable.prototype, 'within').mockImplementation(function (
    this: SubscriptionTable,
  ) {
    return this.live.lists.flat();
  });
  const plan = plans['subscriptions to unused topics make no author send a message again'];
  expect(play(plan).breaches[0]?.property).toBe('no-needless-resend');
});
