import { LIMITS } from '@hearsay/common/limits';
import type { ConnectionId } from '@hearsay/common/node/runtime';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { Simulator } from '@hearsay/simulator/simulator';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ConformanceNode } from '../conformance/conformance-node.js';
import { at, connectionOf, spawn, spawnConnected } from './connected-nodes.js';

test('streams arrive in chunks of the configured size', () => {
  const simulator = new Simulator();
  const [dialer, connection, listener] = spawnConnected(simulator);
  simulator.options.chunkBytes = 1;
  dialer.node.send(connection, 'abc');
  simulator.run({ forMs: 10 });
  const texts = listener.node.calls.flatMap((entry) => ('text' in entry ? [entry.text] : []));
  expect(texts).toEqual(['a', 'b', 'c']);
});

test('sending before a connection has opened is an error', () => {
  const simulator = new Simulator();
  const instance = spawn(simulator, 6001);
  expect(() => instance.node.send(instance.node.dial(at(6002)), 'too soon')).toThrow(
    'before it has opened',
  );
});

test('drained comes only when the unread bytes fit into the buffers again', () => {
  const simulator = new Simulator({ bufferBytesMax: 10, latencyMs: 20 });
  const [dialer, connection] = spawnConnected(simulator);
  dialer.node.send(connection, '12345');
  simulator.run({ forMs: 10 });
  expect(dialer.node.send(connection, '67890.67890.')).toBe(false);
  simulator.run({ forMs: 39 });
  expect(dialer.node.count('drained')).toBe(0);
  simulator.run({ forMs: 11 });
  expect(dialer.node.count('drained')).toBe(1);
});

test('a dial that is closed or times out opens at neither end', () => {
  const simulator = new Simulator({ latencyMs: 20 });
  const [dialer, listener] = [spawn(simulator, 6001), spawn(simulator, 6002)];
  const closed = dialer.node.dial(at(6002));
  simulator.run({ forMs: 30 });
  dialer.node.close(closed);
  simulator.options.latencyMs = LIMITS.dialMs - 1;
  const timedOut = dialer.node.dial(at(6002));
  simulator.run({ forMs: 4 * LIMITS.dialMs });
  expect(dialer.node.callNamesOf(closed)).toEqual([]);
  expect(dialer.node.callNamesOf(timedOut)).toEqual(['dialFailed']);
  expect(listener.node.count('opened')).toBe(0);
});

test('if a listener stops during the last step of a handshake, the connection breaks', () => {
  const simulator = new Simulator({ latencyMs: 20 });
  const [dialer, listener] = [spawn(simulator, 6001), spawn(simulator, 6002)];
  const connection = dialer.node.dial(at(6002));
  simulator.run({ forMs: 50 });
  listener.node.stopListening();
  simulator.run({ forMs: 50 });
  expect(dialer.node.callNamesOf(connection)).toEqual(['opened', 'closed']);
  expect(listener.node.count('opened')).toBe(0);
});

/**
 * One step of a random script: an action on one of three nodes, and the time until the next step.
 */
const step = fc.record({
  act: fc.oneof(
    { weight: 4, arbitrary: fc.constantFrom('dial', 'send') },
    { weight: 7, arbitrary: fc.constantFrom('close', 'stop', 'resume', 'cut', 'heal', 'mute') },
    { weight: 1, arbitrary: fc.constant('kill') },
  ),
  node: fc.nat(2),
  other: fc.nat(3),
  choice: fc.nat(20),
  thenMs: fc.nat(6),
});

/** Three nodes on which random steps are run. */
class RandomScript {
  /** For each connection that a node has closed: the number of its calls by then. */
  readonly callsAtClose = new Map<ConnectionId, number>();
  readonly instances: readonly SimulatedProcess<ConformanceNode>[];

  constructor(private readonly simulator: Simulator) {
    this.instances = [6001, 6002, 6003].map((port) => spawn(simulator, port));
  }

  connectionsOf(node: ConformanceNode): ConnectionId[] {
    return [...new Set(node.calls.filter((entry) => 'connection' in entry).map(connectionOf))];
  }

  play({ act, node: index, other, choice, thenMs }: StepOf<typeof step>): void {
    const instance = this.instances[index] as SimulatedProcess<ConformanceNode>;
    const connections = this.connectionsOf(instance.node).filter(
      (each) => !this.callsAtClose.has(each),
    );
    const connection = connections[choice % Math.max(1, connections.length)];
    if (act === 'dial') instance.node.dial(at(6001 + other));
    else if (act === 'stop') instance.suspend();
    else if (act === 'resume') instance.resume();
    else if (act === 'kill') instance.kill(choice % 2 === 0 ? 'reset' : 'ended');
    else if (act === 'cut') this.simulator.cut([instance], this.instances);
    else if (act === 'heal') this.simulator.heal();
    else if (act === 'mute') instance.node.stopListening();
    else if (connection !== undefined && act === 'send') instance.node.send(connection, 'abcdefgh');
    else if (connection !== undefined && act === 'close') {
      instance.node.close(connection);
      this.callsAtClose.set(connection, instance.node.callNamesOf(connection).length);
    }
    this.simulator.run({ forMs: thenMs });
  }

  /** Ends all faults and waits until everything has arrived. */
  endAllFaults(): void {
    this.simulator.heal();
    for (const instance of this.instances) instance.resume();
    this.simulator.run({ forMs: 2 * LIMITS.dialMs });
  }
}

type StepOf<A> = A extends fc.Arbitrary<infer T> ? T : never;

test('whatever happens, a connection opens or fails first, ends at most once, and delivers what was sent', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 60 }), fc.nat(), (steps, rng) => {
      const coalescesWrites = rng % 2 === 0;
      const sizes = { bufferBytesMax: 6, chunkBytes: 3 };
      const simulator = new Simulator({ rng, latencyMs: [0, 4], coalescesWrites, ...sizes });
      const script = new RandomScript(simulator);
      for (const each of steps) script.play(each);
      script.endAllFaults();
      for (const { node } of script.instances) {
        expect(node.reentries).toEqual([]);
        for (const connection of script.connectionsOf(node)) {
          const calls = node.callNamesOf(connection);
          expect(calls.join(' ')).toMatch(
            /^(dialFailed|opened( bytesReceived| drained)*( ended)?( drained)*( closed)?)$/,
          );
          expect(calls.length).toBe(script.callsAtClose.get(connection) ?? calls.length);
          const bytes = node.bytesOf(connection).toString();
          expect('abcdefgh'.repeat(100).startsWith(bytes)).toBe(true);
        }
      }
    }),
    { numRuns: 300 },
  );
});
