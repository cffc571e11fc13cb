import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { Simulator, type SimulatorOptions } from '@hearsay/simulator/simulator';
import { describe, expect, test } from 'vitest';
import { describeAdmission } from './conformance/admission-suite.js';
import { ConformanceNode } from './conformance/conformance-node.js';
import { describeDatagrams } from './conformance/datagram-suite.js';
import { describeRuntime } from './conformance/runtime-suite.js';
import { simulatorHarness } from './conformance/simulator-harness.js';
import { at, connectionOf, spawn } from './network/connected-nodes.js';

describeRuntime('the world', () => simulatorHarness({ latencyMs: 1 }));
describeAdmission('the world', () => simulatorHarness({ latencyMs: 1 }));
describeDatagrams('the world', () => simulatorHarness({ latencyMs: 1 }));
describeRuntime('the world with uneven latencies and small pieces', () =>
  simulatorHarness({ rng: 3, latencyMs: [0, 8], chunkBytes: 1_000 }),
);
describeRuntime('the world that joins writes', () =>
  simulatorHarness({ rng: 5, latencyMs: [0, 8], coalescesWrites: true }),
);

test('each side of a connection sees the fingerprint of the other, if there is one', () => {
  const simulator = new Simulator();
  const [dialer, listener] = [6001, 6002].map((port) =>
    simulator.spawn(
      at(port),
      (runtime) => new ConformanceNode(runtime),
      'peer',
      undefined,
      `key ${port}`,
    ),
  ) as [SimulatedProcess<ConformanceNode>, SimulatedProcess<ConformanceNode>];
  simulator.run({ forMs: 0 });
  dialer.node.dial(at(6002));
  simulator.connect(at(6002), { fingerprint: 'of a stand-in' });
  simulator.connect(at(6002));
  simulator.run({ forMs: 100 });
  const fingerprintsSeenBy = ({ node }: SimulatedProcess<ConformanceNode>) =>
    node.calls.flatMap((entry) => (entry.call === 'opened' ? [entry.info.fingerprint] : []));
  expect(fingerprintsSeenBy(dialer)).toEqual(['key 6002']);
  expect(fingerprintsSeenBy(listener)).toEqual(['key 6001', 'of a stand-in', undefined]);
});

describe('a simulation', () => {
  /** Nodes that dial each other and forward numbers. Returns their records. */
  function play(options: SimulatorOptions): unknown[] {
    const simulator = new Simulator({ latencyMs: [1, 20], ...options });
    const ports = [6001, 6002, 6003, 6004];
    const instances = ports.map((port) =>
      simulator.spawn(at(port), (runtime) => {
        const node: ConformanceNode = new ConformanceNode(runtime, {
          start: () => ports.filter((other) => other < port).map((other) => node.dial(at(other))),
          opened: (entry) => node.send(connectionOf(entry), `${port}`),
          bytesReceived: (entry) => {
            const { text } = entry as { text: string };
            runtime.record({ event: 'stopped', reason: text });
            if (text.length < 30) node.send(connectionOf(entry), `${text}-${port}`);
          },
        });
        return node;
      }),
    );
    simulator.run({ forMs: 1_000 });
    return instances.map((instance) => instance.records);
  }

  test('is the same again with the same random seed', () => {
    expect(play({ rng: 7 })).toEqual(play({ rng: 7 }));
    expect(play({ rng: 7 })).not.toEqual(play({ rng: 8 }));
  });

  test('adds the node and the virtual wall time to each record', () => {
    const simulator = new Simulator({ wallStartMs: 1_000_000 });
    const instance = simulator.spawn(
      at(5001),
      (runtime) =>
        new ConformanceNode(runtime, {
          start: () => runtime.wakeAt(250),
          wake: () => runtime.record({ event: 'stopped', reason: 'enough' }),
        }),
      'seed',
    );
    simulator.run({ forMs: 1_000 });
    expect(instance.records).toEqual([
      {
        wallMs: 1_000_250,
        role: 'seed',
        address: '127.0.0.1:5001',
        record: { event: 'stopped', reason: 'enough' },
      },
    ]);
    expect(simulator.nowMs).toBe(1_000);
  });

  test('runUntil stops as soon as the condition holds, and returns whether it does', () => {
    const simulator = new Simulator();
    const instance = spawn(simulator, 6001);
    instance.node.wakeAt(40);
    expect(simulator.runUntil(() => instance.node.count('wake') === 1, { withinMs: 1_000 })).toBe(
      true,
    );
    expect(simulator.nowMs).toBe(40);
    expect(simulator.runUntil(() => false, { withinMs: 1_000 })).toBe(false);
    expect(simulator.nowMs).toBe(1_040);
  });
});
