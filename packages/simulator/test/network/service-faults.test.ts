/** Sleep, narrow links, and the bytes of a process that exits. */
import { Simulator } from '@hearsay/simulator/simulator';
import { expect, test } from 'vitest';
import { at, spawn, spawnConnected } from './connected-nodes.js';

test('a sleeping machine accepts no dial, and only its wall clock counts the sleep', () => {
  const simulator = new Simulator();
  const [dialer, , sleeper] = spawnConnected(simulator);
  const beforeMs = sleeper.monotonicMs();
  sleeper.wakeAt(beforeMs + 50);
  sleeper.sleep();
  const connection = dialer.node.dial(sleeper.address);
  simulator.run({ forMs: 5_000 });
  expect(dialer.node.callNamesOf(connection)).toEqual(['dialFailed']);
  sleeper.wakeUp();
  expect([sleeper.monotonicMs(), sleeper.wallMs()]).toEqual([beforeMs, simulator.wallMs]);
  simulator.runUntil(() => sleeper.node.count('wake') > 0, { withinMs: 100 });
  expect(simulator.nowMs).toBe(beforeMs + 5_050);
});

test('connections share a narrow link, and a reset destroys the bytes that still wait', () => {
  const simulator = new Simulator();
  const sender = spawn(simulator, 6001);
  const readers = [6002, 6003].map((port) => spawn(simulator, port).node);
  const connections = [6002, 6003].map((port) => sender.node.dial(at(port)));
  const arrived = () => readers.map((node) => node.bytesOf(node.incoming).length);
  simulator.run({ forMs: 100 });
  simulator.narrow(sender, 14_600);
  for (const connection of connections) sender.node.send(connection, Buffer.alloc(100_000));
  simulator.run({ forMs: 1_010 });
  expect(arrived()).toEqual([7_300, 7_300]);
  sender.kill('reset');
  simulator.run({ forMs: 20_000 });
  expect(arrived()).toEqual([7_300, 7_300]);
});

test.each([
  [10, 'last words', 'ended'],
  [1_000, '', 'closed'],
])('a reader that is blocked for %i ms after an exit gets "%s"', (forMs, text, lastCall) => {
  const simulator = new Simulator();
  const [writer, connection, reader, incoming] = spawnConnected(simulator);
  reader.suspend();
  writer.interrupt();
  writer.node.send(connection, 'last words');
  writer.node.close(connection);
  writer.exit();
  simulator.run({ forMs });
  reader.resume();
  simulator.run({ forMs: 10 });
  expect(reader.node.bytesOf(incoming).toString()).toBe(text);
  expect(reader.node.callNamesOf(incoming).at(-1)).toBe(lastCall);
});
