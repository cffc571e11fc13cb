/**
 * Runs with closes, deploys, sleep and bad links, and the defects that such runs find.
 *
 * @module-tag slow
 */

import { ExtendedLiveness } from '@hearsay/peer/liveness/extended-liveness';
import { PeerMonitor } from '@hearsay/peer/with-service/peer-monitor';
import { Gaps } from '@hearsay/service/delivery/gaps';
import { Handover } from '@hearsay/service/handover/handover';
import { StreamHandover } from '@hearsay/service/handover/stream-handover';
import { Pacer } from '@hearsay/service/link/pacer';
import { SendLimit } from '@hearsay/service/link/send-limit';
import { Detours } from '@hearsay/service/queries/detours';
import { StreamLog } from '@hearsay/service/streams/stream-log';
import { busyProcessPlan } from '@hearsay/simulator/plans/busy-process';
import { type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { breachLines, type Property } from '@hearsay/simulator/properties/properties';
import { afterEach, expect, test, vi } from 'vitest';
import { play, replace } from './defects.js';

afterEach(() => vi.restoreAllMocks());

const [atMs, node] = [5_000, 'peer 1'];
const others = ['peer 2', 'peer 3'];
const agent = { callIntervalMs: 300, largeBytes: 100, burstMax: 3, requests: true };
const job = { kind: 'job', atMs: atMs + 100, node } as const;
const cut = { kind: 'cut' as const, atMs, forMs: 8_000, from: [node], to: others };

const plans = {
  'a job ends': { agent, faults: [job] },
  'a neighbor has moved, and the name server is behind': {
    peers: 2,
    seeds: 0,
    lan: { dnsDelayMs: [3_000, 3_000] },
    faults: [
      { kind: 'close', atMs: 8_000, forMs: 0, nodes: ['peer 2'], moves: true },
      { kind: 'close', atMs: 10_000, forMs: null, nodes: [node] },
    ],
  },
  'a peer is closed again before it has connected': {
    seeds: 0,
    lan: { dnsDelayMs: [0, 0] },
    network: { latencyMs: [100, 100] },
    faults: [
      { kind: 'close', atMs, forMs: 0, nodes: [node] },
      { kind: 'close', atMs: atMs + 50, forMs: null, nodes: [node] },
    ],
  },
  'a job ends while its readers are blocked': {
    agent,
    faults: [
      job,
      ...others.map((one) => ({ kind: 'stop' as const, atMs, forMs: 1_500, node: one })),
    ],
  },
  'the only heir crashes while a reader is cut off': {
    // With this seed, peer 1 publishes before the crash and not after it.
    rng: 16,
    forMs: 20_000,
    agent: { ...agent, callIntervalMs: 6_000 },
    faults: [
      { ...cut, forMs: 15_000, from: ['peer 3'], to: [node, 'peer 2'] },
      { kind: 'crash', atMs: 8_000, forMs: null, node: 'peer 2' },
      { kind: 'close', atMs: 17_000, forMs: null, nodes: [node] },
    ],
  },
  'two replicas are deployed': {
    peers: 2,
    maps: { keys: 500, callIntervalMs: 300 },
    faults: [{ kind: 'deploy', atMs, nodes: [node, 'peer 2'] }],
  },
  'a newcomer is cut off': {
    agent: { ...agent, callIntervalMs: 100, settings: { retentionMs: 1_000 } },
    faults: [cut, { kind: 'crash', atMs: atMs - 100, forMs: 6_000, node }],
  },
  'one link is cut': { agent: { ...agent, burstMax: 0 }, faults: [{ ...cut, to: ['peer 2'] }] },
  'a link is narrow': {
    agent: { callIntervalMs: 200, largeBytes: 100_000 },
    faults: [{ kind: 'narrow', atMs, forMs: 9_000, node, bytesPerSecond: 8_000 }],
  },
} satisfies Record<string, PlanInput>;

function breachesOf(input: PlanInput) {
  const usual = { peers: 3, forMs: 14_000, talkers: 0, peer: { livenessIntervalMs: 1_000 } };
  return play(parsePlan({ overlay: 'mesh', ...usual, ...input })).breaches;
}

test.each(Object.entries(plans))('all properties hold if %s', (_, plan) => {
  expect(breachesOf(plan).flatMap(breachLines)).toEqual([]);
});

test('in-time holds beside a busy process, and finds a peer that takes it for a narrow link', () => {
  const breached = () =>
    [1, 2, 3, 4].flatMap((rng) => play(busyProcessPlan(rng)).breaches.map((one) => one.property));
  expect(breached()).toEqual([]);
  vi.spyOn(SendLimit.prototype, 'isNarrow', 'get').mockReturnValue(true);
  expect(new Set(breached())).toEqual(new Set(['in-time']));
});

const exitAtOnce = () => replace(Handover.prototype, 'close', (_, __, done: () => void) => done());

function reportLossFromSecondClose(): void {
  let closeCount = 0;
  replace(Handover.prototype, 'closed', (real, loss: unknown) => {
    closeCount += 1;
    real(closeCount > 1 ? { messages: 1, entries: 0 } : loss);
  });
}

test.each<[Property, string, keyof typeof plans, () => void]>([
  ['handed-over', 'exits at once', 'a job ends while its readers are blocked', exitAtOnce],
  [
    'handed-over',
    'is ready at once, and exits at once',
    'two replicas are deployed',
    () => {
      exitAtOnce();
      replace(PeerMonitor.prototype, 'whyNotReady', () => undefined);
    },
  ],
  [
    'handed-over',
    'relies on a dead member',
    'the only heir crashes while a reader is cut off',
    () => replace(StreamHandover.prototype, 'isLacked', () => false),
  ],
  [
    'closes-in-time',
    'waits for its timeout',
    'a job ends',
    () => replace(Handover.prototype, 'mayClose', () => false),
  ],
  [
    'closes-in-time',
    'never exits',
    'a job ends',
    () => replace(Handover.prototype, 'close', () => {}),
  ],
  [
    'closes-in-time',
    'reports a false loss',
    'a job ends',
    () => replace(Handover.prototype, 'closed', (real) => real({ messages: 1, entries: 0 })),
  ],
  [
    'closes-in-time',
    'reports a false loss',
    'a neighbor has moved, and the name server is behind',
    reportLossFromSecondClose,
  ],
  [
    'closes-in-time',
    'reports a false loss',
    'a peer is closed again before it has connected',
    reportLossFromSecondClose,
  ],
  [
    'gaps-true',
    'counts messages from before its start',
    'a newcomer is cut off',
    () => replace(StreamLog.prototype, 'spanSince', (real) => real(-Infinity)),
  ],
  [
    'gaps-true',
    'gives no number although it knows one',
    'a newcomer is cut off',
    () => vi.spyOn(Gaps.prototype, 'skipped').mockImplementation(Gaps.prototype.lostTrack),
  ],
  [
    'calls-succeed',
    'takes no detour',
    'one link is cut',
    () => replace(Detours.prototype, 'send', () => false),
  ],
  [
    'removed-if-unreachable',
    'lets its liveness wait behind whole frames',
    'a link is narrow',
    () => {
      replace(ExtendedLiveness.prototype, 'excuseIfProgressing', () => {});
      vi.spyOn(Pacer.prototype, 'add').mockImplementation(function (this: Pacer, frame) {
        Reflect.get(this, 'peer').connections.sendBytes(
          Reflect.get(this, 'connection'),
          frame,
          true,
        );
      });
    },
  ],
])('%s finds a peer that %s, if %s', (property, _, name, addDefect) => {
  addDefect();
  expect(breachesOf(plans[name])[0]?.property).toBe(property);
});
