import type { ConnectionId, Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import { Simulator } from '@hearsay/simulator/simulator';
import { toAddress } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SEED_LIMITS } from '../src/limits.js';
import { Seed } from '../src/seed.js';
import { livenessAnswer, ScriptedPeer, SeedHarness } from './seed-harness.js';

/** A seed whose connection attempts fail for lack of its own resources while `isPoor` is set. */
class SeedWithoutResources {
  readonly simulator = new Simulator();
  refusesDials = false;
  /** The number of refused attempts, and those that have not failed yet. */
  refusedCount = 0;
  private pendingFailures: ConnectionId[] = [];
  readonly instance = this.simulator.spawn(
    toAddress('127.0.0.1:5001'),
    (runtime) => this.createSeed(runtime),
    'seed',
  );

  private createSeed(runtime: Runtime): Seed {
    const limitedRuntime: Runtime = new Proxy(runtime, {
      get: (target, name: keyof Runtime) => {
        if (name !== 'dial' || !this.refusesDials) {
          const value = target[name] as unknown;
          return typeof value === 'function' ? value.bind(target) : value;
        }
        return () => {
          this.refusedCount += 1;
          this.pendingFailures.push(-this.refusedCount);
          return -this.refusedCount;
        };
      },
    });
    return new Seed({
      runtime: limitedRuntime,
      random: new Random(1),
      self: toAddress('127.0.0.1:5001'),
      seeds: [toAddress('127.0.0.1:5001')],
      settings: { trustReports: false, probeIntervalMs: 60_000, statusIntervalMs: 1_000 },
    });
  }

  /** Lets time pass, and makes refused attempts fail. */
  run(forMs: number): void {
    for (let passed = 0; passed < forMs; passed += 100) {
      this.simulator.run({ forMs: 100 });
      this.failRefusedDials();
    }
  }

  /** Makes the refused attempts fail now. */
  failRefusedDials(): void {
    for (const connection of this.pendingFailures.splice(0))
      this.instance.node.dialFailed(connection, 'no-resources');
  }

  events(event: string): unknown[] {
    return this.instance.records
      .map(({ record }) => record)
      .filter((record) => record.event === event);
  }
}

test('A15: a seed that lacks the resources for a probe removes no peer; it probes as soon as it can', () => {
  const limitedRuntime = new SeedWithoutResources();
  const { simulator } = limitedRuntime;
  const peer = new ScriptedPeer(simulator, '127.0.0.1:6001', livenessAnswer);
  simulator.connect(toAddress('127.0.0.1:5001')).send('127.0.0.1:6001\n');
  limitedRuntime.run(1_000);
  expect(limitedRuntime.events('listed')).toHaveLength(1);
  limitedRuntime.refusesDials = true;
  const report = 'Dead Node:127.0.0.1:6001:1700000000.5:127.0.0.1:6099\n';
  simulator.connect(toAddress('127.0.0.1:5001')).send(report);
  limitedRuntime.run(20_000);
  expect(limitedRuntime.events('removed')).toEqual([]);
  expect(limitedRuntime.events('report-refused')).toEqual([]);
  limitedRuntime.refusesDials = false;
  limitedRuntime.run(3_000);
  expect(limitedRuntime.events('report-refused')).toMatchObject([{ reason: 'it answers' }]);
  peer.kill();
  limitedRuntime.refusesDials = true;
  simulator.connect(toAddress('127.0.0.1:5001')).send(report);
  limitedRuntime.run(5_000);
  expect(limitedRuntime.events('removed')).toEqual([]);
  limitedRuntime.refusesDials = false;
  limitedRuntime.run(3_000);
  expect(limitedRuntime.events('removed')).toMatchObject([{ reason: 'reported' }]);
});

describe('probeRetryMs: a seed that lacked resources', () => {
  test.each([
    ['below', -1, 1],
    ['at', 0, 2],
    ['above', 1, 2],
  ])('%s the limit: has tried again or not', (_, moreMs, tries) => {
    const limitedRuntime = new SeedWithoutResources();
    limitedRuntime.refusesDials = true;
    limitedRuntime.simulator.connect(toAddress('127.0.0.1:5001')).send('127.0.0.1:6001\n');
    expect(
      limitedRuntime.simulator.runUntil(() => limitedRuntime.refusedCount === 1, {
        withinMs: 1_000,
      }),
    ).toBe(true);
    limitedRuntime.failRefusedDials();
    limitedRuntime.simulator.run({ forMs: SEED_LIMITS.probeRetryMs + moreMs });
    expect(limitedRuntime.refusedCount).toBe(tries);
  });
});

test('a listed peer that restarts as a classic program is probed as one', () => {
  const harness = new SeedHarness();
  const before = harness.join('127.0.0.1:6001', 'tagged');
  before.kill();
  // Classic programs return the received fields, including a line end.
  const after = new ScriptedPeer(harness.simulator, '127.0.0.1:6001', (text, own) =>
    text.endsWith('\n') ? undefined : livenessAnswer(text, own),
  );
  harness.register('127.0.0.1:6001', 'bare');
  harness.run(1_000);
  harness.report('127.0.0.1:6001');
  harness.run(3_000);
  expect(after.requests.map(({ text }) => text.endsWith('\n'))).toEqual([false]);
  expect(harness.removals).toEqual([]);
  expect(harness.records('registered').map(({ kind }) => kind)).toEqual(['hearsay', 'classic']);
});

test('A2: the seed itself cannot be registered, not even by its address in IPv6 notation', () => {
  const harness = new SeedHarness();
  for (const address of ['127.0.0.1:5001', '[::ffff:127.0.0.1]:5001', '[::FFFF:7f00:1]:5001']) {
    harness.register(address);
  }
  harness.run(2_000);
  expect(harness.listed).toEqual([]);
  expect(harness.records('register-refused')).toHaveLength(3);
});
