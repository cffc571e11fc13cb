import { PEER_LIMITS } from '@hearsay/peer/limits';
import { Simulator, type SimulatorOptions } from '@hearsay/simulator/simulator';
import { describe, expect, test } from 'vitest';
import { at, spawn, spawnConnected } from './connected-nodes.js';

/** Two connected nodes in a network with a latency of 10 ms. */
function startPair(options: SimulatorOptions = {}) {
  const simulator = new Simulator({ latencyMs: 10, ...options });
  const [dialer, out, listener, incoming] = spawnConnected(simulator);
  return { simulator, dialer, out, listener, incoming };
}

describe('packets', () => {
  test.each([
    ['are lost', { loss: 0.4 }],
    ['arrive late', { reordering: 0.5, lateMs: [1, 300] as const }],
    ['are duplicated', { duplication: 0.9, bytesPerSecond: 100_000 }],
  ])('that %s only delay a stream: all of it arrives in order', (_, faults) => {
    const { simulator, dialer, out, listener, incoming } = startPair();
    Object.assign(simulator.options, faults);
    const pieces = Array.from({ length: 100 }, (_piece, n) => `${n};`);
    const startMs = simulator.nowMs;
    for (const piece of pieces) dialer.node.send(out, piece);
    simulator.runUntil(() => listener.node.count('bytesReceived') === 100, { withinMs: 3_600_000 });
    expect(listener.node.bytesOf(incoming).toString()).toBe(pieces.join(''));
    expect(simulator.nowMs - startMs).toBeGreaterThan(10);
  });

  test('a lost packet is retransmitted after 200 ms, 400 ms, …', () => {
    const { simulator, dialer, out, listener } = startPair();
    simulator.options.loss = 0.5;
    const delaysMs: number[] = [];
    for (let n = 1; n <= 400; n += 1) {
      const startMs = simulator.nowMs;
      dialer.node.send(out, 'x');
      simulator.runUntil(() => listener.node.count('bytesReceived') === n, { withinMs: 3_600_000 });
      delaysMs.push(simulator.nowMs - startMs - 10);
    }
    const share = (ms: number) => delaysMs.filter((delay) => delay === ms).length / 400;
    expect(share(0)).toBeCloseTo(0.5, 1);
    expect(share(200)).toBeCloseTo(0.25, 1);
    expect(share(600)).toBeCloseTo(0.125, 1);
  });

  test('a limited bandwidth queues them, in each direction separately', () => {
    const { simulator, dialer, out, listener, incoming } = startPair({
      bytesPerSecond: 1_000,
    });
    const startMs = simulator.nowMs;
    dialer.node.send(out, 'x'.repeat(460));
    dialer.node.send(out, 'x'.repeat(460));
    listener.node.send(incoming, 'y'.repeat(60));
    simulator.runUntil(() => dialer.node.count('bytesReceived') === 1, { withinMs: 10_000 });
    expect(simulator.nowMs - startMs).toBe(110);
    simulator.runUntil(() => listener.node.count('bytesReceived') === 2, { withinMs: 10_000 });
    // Each packet also has 40 bytes of headers.
    expect(simulator.nowMs - startMs).toBe(1_010);
  });
});

describe('datagrams', () => {
  const countMax = 1_000;

  /** The numbers of the received datagrams, in order. */
  function receivedNumbers(options: SimulatorOptions): number[] {
    const simulator = new Simulator({ rng: 2, latencyMs: 1, ...options });
    const sender = spawn(simulator, 6001);
    const listener = spawn(simulator, 6002);
    for (let n = 0; n < countMax; n += 1) sender.node.sendDatagram(at(6002), `${n}`);
    simulator.run({ forMs: 1_000 });
    return listener.node.calls.flatMap((entry) => ('from' in entry ? [Number(entry.text)] : []));
  }
  const inOrder = Array.from({ length: countMax }, (_, n) => n);

  test('arrive once and in order on a perfect network', () => {
    expect(receivedNumbers({})).toEqual(inOrder);
  });

  test('are not retransmitted when lost', () => {
    const received = receivedNumbers({ loss: 0.2 });
    expect(received.length).toBeGreaterThan(0.75 * countMax);
    expect(received.length).toBeLessThan(0.85 * countMax);
  });

  test('may be duplicated and reordered', () => {
    const received = receivedNumbers({ duplication: 0.1, reordering: 0.1, lateMs: 50 });
    expect(received.length).toBeGreaterThan(1.05 * countMax);
    expect([...new Set(received)].sort((a, b) => a - b)).toEqual(inOrder);
    expect([...new Set(received)]).not.toEqual(inOrder);
  });

  test('are lost during a cut', () => {
    const simulator = new Simulator({ latencyMs: 1 });
    const sender = spawn(simulator, 6001);
    const listener = spawn(simulator, 6002);
    simulator.cut([sender], [listener]);
    sender.node.sendDatagram(at(6002), 'lost');
    simulator.run({ forMs: 10 });
    simulator.heal();
    simulator.run({ forMs: 1_000 });
    expect(listener.node.count('datagramReceived')).toBe(0);
  });
});

describe('a connection', () => {
  test('that breaks at one end is half open: the other end notices it when it sends', () => {
    const { simulator, dialer, out, listener, incoming } = startPair();
    dialer.disconnect(listener, false);
    simulator.run({ forMs: 3_600_000 });
    expect(dialer.node.callNamesOf(out)).toEqual(['opened', 'closed']);
    expect(listener.node.callNamesOf(incoming)).toEqual(['opened']);
    listener.node.send(incoming, 'hello?');
    simulator.run({ forMs: 100 });
    expect(listener.node.callNamesOf(incoming)).toEqual(['opened', 'closed']);
  });

  test('that is reset breaks at both ends', () => {
    const { simulator, dialer, out, listener, incoming } = startPair();
    dialer.disconnect(listener, true);
    simulator.run({ forMs: 100 });
    expect(dialer.node.callNamesOf(out)).toEqual(['opened', 'closed']);
    expect(listener.node.callNamesOf(incoming)).toEqual(['opened', 'closed']);
  });

  test('to a machine without power stays open until the machine is back', () => {
    const { simulator, dialer, out, listener } = startPair();
    listener.kill('silent');
    dialer.node.send(out, 'hello?');
    const dial = dialer.node.dial(at(6002));
    simulator.run({ forMs: 60_000 });
    expect(dialer.node.callNamesOf(out)).toEqual(['opened']);
    expect(dialer.node.calls.at(-1)).toMatchObject({ connection: dial, reason: 'timed-out' });
    spawn(simulator, 6002);
    dialer.node.send(out, 'and now?');
    simulator.run({ forMs: 100 });
    expect(dialer.node.callNamesOf(out)).toEqual(['opened', 'closed']);
  });

  test('is reset by a restarted machine while two other nodes are cut off', () => {
    const { simulator, dialer, out, listener } = startPair();
    const [from, to] = [new Set(['127.0.0.1:6003']), new Set(['127.0.0.1:6004'])];
    simulator.cuts.add({ from, to, isOneWay: false });
    listener.kill('silent');
    spawn(simulator, 6002);
    dialer.node.send(out, 'hello?');
    simulator.run({ forMs: 100 });
    expect(dialer.node.callNamesOf(out)).toEqual(['opened', 'closed']);
  });
});

describe('a slow process', () => {
  test('needs time for each event, keeps their order, and wakes when it is idle', () => {
    const times: number[] = [];
    const simulator = new Simulator({ latencyMs: 1 });
    const listener = spawn(simulator, 6002, { bytesReceived: (_, self) => times.push(self.nowMs) });
    const client = simulator.connect(at(6002));
    simulator.run({ forMs: 10 });
    listener.slowDown(100);
    for (const text of ['a', 'b', 'c']) client.send(text);
    listener.node.wakeAt(simulator.nowMs + 150);
    simulator.run({ forMs: 1_000 });
    expect(times).toEqual([11, 111, 211]);
    expect(listener.node.calls.at(-1)).toEqual({ call: 'wake', atMs: 311 });
    listener.slowDown(0);
    client.send('d');
    simulator.run({ forMs: 1 });
    expect(times.at(-1)).toBe(1_011);
  });
});

describe('a clock', () => {
  test('that jumps changes the wall time only', () => {
    const simulator = new Simulator();
    const instance = spawn(simulator, 6001);
    simulator.run({ forMs: 1_000 });
    instance.clock.jump(-3_600_000);
    expect(instance.clock.wallMs()).toBe(simulator.wallMs - 3_600_000);
    expect(instance.node.nowMs).toBe(1_000);
  });

  test('that drifts wakes its process by its own time', () => {
    const simulator = new Simulator();
    const instance = spawn(simulator, 6001);
    simulator.run({ forMs: 10_000 });
    instance.clock.drift(1.25);
    instance.node.wakeAt(instance.node.nowMs + 1_000);
    simulator.runUntil(() => instance.node.count('wake') === 1, {
      withinMs: PEER_LIMITS.lostNeighborMs,
    });
    expect(simulator.nowMs).toBe(10_800);
    expect(instance.node.nowMs).toBe(11_000);
  });
});
