/**
 * The rules of every {@link Runtime} as a test suite. It runs on the simulator and on real sockets,
 * so it waits for conditions instead of fixed times.
 */
import type { Address } from '@hearsay/common/address';
import type { ConnectionId } from '@hearsay/common/node/runtime';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type CallHandlers, ConformanceNode, type NodeCall } from './conformance-node.js';
import type { HarnessSocket, RuntimeHarness } from './runtime-harness.js';

/** Milliseconds to wait for something that must not happen. */
const graceMs = 60;

/** Declares the suite for one runtime. */
export function describeRuntime(name: string, makeHarness: () => RuntimeHarness): void {
  describe(`the rules of Runtime on ${name}`, () => {
    let harness: RuntimeHarness;
    let recorders: ConformanceNode[];
    beforeEach(() => {
      harness = makeHarness();
      recorders = [];
    });
    afterEach(async () => {
      await harness.close();
      for (const recorder of recorders) {
        expect(recorder.reentries, 'a node was re-entered').toEqual([]);
        expect(recorder.count('start')).toBe(1);
      }
    });

    /** Starts a node at its own address. */
    async function spawn(handlers: CallHandlers = {}): Promise<[ConformanceNode, Address]> {
      let recorder: ConformanceNode | undefined;
      const address = await harness.spawn((runtime) => {
        recorder = new ConformanceNode(runtime, handlers);
        recorders.push(recorder);
        return recorder;
      });
      return [recorder as ConformanceNode, address];
    }

    /** Starts a node, and connects a plain socket to it. */
    async function spawnWithSocket(
      handlers: CallHandlers = {},
    ): Promise<[ConformanceNode, ConnectionId, HarnessSocket, Address]> {
      const [node, address] = await spawn(handlers);
      const socket = harness.connect(address);
      await harness.until(() => socket.open && node.incoming !== undefined);
      return [node, node.incoming as ConnectionId, socket, address];
    }

    /** Starts two nodes, of which the first dials the second. */
    async function spawnLinked(): Promise<
      [ConformanceNode, ConnectionId, ConformanceNode, ConnectionId]
    > {
      const [dialer] = await spawn();
      const [listener, address] = await spawn();
      const connection = dialer.dial(address);
      await harness.until(() => dialer.count('opened') === 1 && listener.count('opened') === 1);
      return [dialer, connection, listener, listener.incoming as ConnectionId];
    }

    /** Waits by the node's own clock, for something that must not happen. */
    async function pass(node: ConformanceNode): Promise<void> {
      const untilMs = node.nowMs + graceMs;
      node.wakeAt(untilMs);
      await harness.until(() => node.nowMs >= untilMs);
    }

    test('each lookup is answered later, with the IPs or with an error', async () => {
      const [node] = await spawn();
      // A name with an empty label is never sent to a name server.
      for (const host of ['localhost', '1..2']) node.lookUp(host);
      expect(node.count('lookedUp')).toBe(0);
      await harness.until(() => node.count('lookedUp') === 2);
      const found = { ok: true, value: expect.arrayContaining(['127.0.0.1']) };
      expect(node.calls).toContainEqual({ call: 'lookedUp', host: 'localhost', ips: found });
      const failed = { ok: false, error: 'ENOTFOUND' };
      expect(node.calls).toContainEqual({ call: 'lookedUp', host: '1..2', ips: failed });
    });

    describe('dialing', () => {
      test('a dial opens at both ends, and each end knows the other', async () => {
        const [dialer] = await spawn();
        const [listener, address] = await spawn();
        const connection = dialer.dial(address);
        expect(dialer.callNamesOf(connection)).toEqual([]);
        await harness.until(() => dialer.count('opened') === 1 && listener.count('opened') === 1);
        expect(dialer.calls.at(-1)).toEqual({
          call: 'opened',
          connection,
          info: { direction: 'out', remote: address, fingerprint: harness.fingerprint },
        });
        const { info } = listener.calls.at(-1) as Extract<NodeCall, { call: 'opened' }>;
        expect(info.direction).toBe('in');
        expect(info.fingerprint).toBe(harness.fingerprint);
        expect(info.remote.ip).toBe(address.ip);
        expect(info.remote.port).toBeGreaterThan(0);
      });

      test('a refused dial fails once and never opens', async () => {
        const [node] = await spawn();
        const connection = node.dial(await harness.unusedAddress());
        await harness.until(() => node.count('dialFailed') === 1);
        await pass(node);
        expect(node.callNamesOf(connection)).toEqual(['dialFailed']);
        const failure = node.calls.find((entry) => entry.call === 'dialFailed');
        expect(failure).toMatchObject({ reason: 'refused' });
      });

      test('a dial that the node has closed causes no events', async () => {
        const [node] = await spawn();
        const [, address] = await spawn();
        const toListener = node.dial(address);
        const toUnused = node.dial(await harness.unusedAddress());
        node.close(toListener);
        node.close(toUnused);
        await pass(node);
        expect([...node.callNamesOf(toListener), ...node.callNamesOf(toUnused)]).toEqual([]);
      });

      test('no two connections of a node have the same ID', async () => {
        const [listener, address] = await spawn();
        const [node] = await spawn();
        const unused = await harness.unusedAddress();
        const connections = new Set<ConnectionId>();
        for (let round = 1; round <= 4; round += 1) {
          connections.add(node.dial(address)).add(node.dial(unused));
          await harness.until(
            () => listener.count('opened') === round && node.count('dialFailed') === round,
          );
        }
        expect(connections.size).toBe(8);
      });
    });

    describe('bytes', () => {
      test('bytes arrive complete and in order, in both directions at once', async () => {
        const [dialer, out, listener, incoming] = await spawnLinked();
        const pieces = Array.from({ length: 200 }, (_, index) =>
          Buffer.from(`${index}:${'x'.repeat((index * 37) % 1_500)};`),
        );
        for (const piece of pieces) {
          dialer.send(out, piece);
          listener.send(incoming, piece);
        }
        const whole = Buffer.concat(pieces);
        await harness.until(
          () =>
            listener.bytesOf(incoming).length >= whole.length &&
            dialer.bytesOf(out).length >= whole.length,
        );
        expect(listener.bytesOf(incoming).equals(whole)).toBe(true);
        expect(dialer.bytesOf(out).equals(whole)).toBe(true);
      });

      test('a half-close gives ended after the last bytes, and the other direction still works', async () => {
        const [node, connection, socket] = await spawnWithSocket();
        socket.send('question');
        socket.end();
        await harness.until(() => node.count('ended') === 1);
        expect(node.bytesOf(connection).toString()).toBe('question');
        node.send(connection, 'answer');
        await harness.until(() => socket.receivedBytes.length === 6);
        await pass(node);
        expect(socket.receivedBytes.toString()).toBe('answer');
        const calls = node.callNamesOf(connection).filter((call) => call !== 'bytesReceived');
        expect(calls).toEqual(['opened', 'ended']);
        node.close(connection);
        await harness.until(() => socket.ended);
      });

      test('send returns false when the buffers are full, and drained follows when there is room', async () => {
        const piece = Buffer.alloc(65_536, 'a');
        const bytesMax = 256 * piece.length;
        let [sentBytes, refusals] = [0, 0];
        const fill = (node: ConformanceNode, connection: ConnectionId) => {
          for (let hasRoom = true; hasRoom && sentBytes < bytesMax; sentBytes += piece.length) {
            hasRoom = node.send(connection, piece);
            if (!hasRoom) refusals += 1;
          }
        };
        const [node, connection, socket] = await spawnWithSocket({
          drained: (entry, self) => fill(self, (entry as { connection: ConnectionId }).connection),
        });
        socket.pause();
        fill(node, connection);
        await pass(node);
        expect(sentBytes, 'without a reader the buffers fill up').toBeLessThan(bytesMax);
        expect(node.count('drained')).toBe(refusals - 1);
        socket.resume();
        await harness.until(() => socket.receivedBytes.length >= bytesMax);
        await harness.until(() => node.count('drained') === refusals);
        expect(sentBytes).toBe(bytesMax);
        expect(socket.receivedBytes.length).toBe(bytesMax);
        expect(node.send(connection, 'more'), 'drained means that there is room').toBe(true);
      });
    });

    describe('the end of a connection', () => {
      test('what was sent before close arrives completely, and then the end', async () => {
        const [node, connection, socket] = await spawnWithSocket();
        const bytes = Buffer.alloc(1_000_000, 'hearsay ');
        node.send(connection, bytes);
        node.close(connection);
        await harness.until(() => socket.ended || socket.closed);
        expect(socket.receivedBytes.equals(bytes)).toBe(true);
        expect(socket.ended).toBe(true);
      });

      test('incoming data does not destroy what was sent before close', async () => {
        const [node, connection, socket] = await spawnWithSocket();
        const bytes = Buffer.alloc(1_000_000, 'hearsay ');
        socket.send('not heard any more');
        node.send(connection, bytes);
        node.close(connection);
        await harness.until(() => socket.ended || socket.closed);
        expect(socket.receivedBytes.equals(bytes)).toBe(true);
      });

      test('after its own close a node gets no more events of the connection', async () => {
        const [node, connection, socket] = await spawnWithSocket();
        socket.send('not heard any more');
        node.close(connection);
        await harness.until(() => socket.ended);
        socket.send('nor this');
        socket.end();
        await pass(node);
        expect(node.callNamesOf(connection)).toEqual(['opened']);
      });

      test('when both sides close at once, neither gets an event', async () => {
        const [dialer, out, listener, incoming] = await spawnLinked();
        dialer.close(out);
        listener.close(incoming);
        await pass(dialer);
        expect(dialer.callNamesOf(out)).toEqual(['opened']);
        expect(listener.callNamesOf(incoming)).toEqual(['opened']);
      });

      test('a connection that is reset gives closed exactly once, and sending to it is harmless', async () => {
        const [node, connection, socket] = await spawnWithSocket();
        socket.reset();
        await harness.until(() => node.count('closed') === 1);
        expect(node.send(connection, 'too late'), 'there is no room to wait for').toBe(true);
        node.close(connection);
        await pass(node);
        const calls = node.callNamesOf(connection).filter((call) => call !== 'ended');
        expect(calls).toEqual(['opened', 'closed']);
      });

      test('a node that keeps sending to a closed end gets closed once', async () => {
        const [listener, address] = await spawn();
        let sends = false;
        const [dialer] = await spawn({
          wake: (_, self) => {
            if (!sends || self.count('closed') > 0) return;
            self.send(out, 'hello?');
            self.wakeAt(self.nowMs + 10);
          },
        });
        const out = dialer.dial(address);
        await harness.until(() => dialer.count('opened') === 1 && listener.count('opened') === 1);
        const incoming = listener.incoming as ConnectionId;
        listener.close(incoming);
        await harness.until(() => dialer.count('ended') === 1);
        await pass(dialer);
        expect(dialer.callNamesOf(out)).toEqual(['opened', 'ended']);
        sends = true;
        dialer.wakeAt(dialer.nowMs);
        await harness.until(() => dialer.count('closed') === 1);
        await pass(dialer);
        expect(dialer.count('closed')).toBe(1);
        expect(listener.bytesOf(incoming).length).toBe(0);
      });
    });

    describe('re-entry', () => {
      // After every test the recorded re-entries are checked.
      test('no event arrives during a call of the node', async () => {
        const unused = await harness.unusedAddress();
        const [, address] = await spawn({
          opened: (entry, self) =>
            self.send((entry as { connection: ConnectionId }).connection, 'welcome'),
          bytesReceived: (entry, self) =>
            self.close((entry as { connection: ConnectionId }).connection),
        });
        const [node] = await spawn({
          start: (_, self) => {
            self.wakeAt(self.nowMs);
            self.dial(address);
            self.dial(unused);
          },
          opened: (entry, self) =>
            self.send((entry as { connection: ConnectionId }).connection, 'thanks'),
          dialFailed: (_, self) => self.wakeAt(self.nowMs - 1),
          ended: (entry, self) => self.close((entry as { connection: ConnectionId }).connection),
        });
        await harness.until(() => node.count('dialFailed') === 1 && node.count('ended') === 1);
        await harness.until(() => node.count('wake') >= 1);
      });
    });

    describe('time', () => {
      test('the monotonic clock never goes back, and the wall clock counts from the epoch', async () => {
        let wallMs = 0;
        const times: number[] = [];
        await harness.spawn((runtime) => {
          const look = () => {
            times.push(runtime.monotonicMs());
            wallMs = runtime.wallMs();
            if (times.length < 20) runtime.wakeAt(runtime.monotonicMs() + 1);
          };
          return new ConformanceNode(runtime, { start: look, wake: look });
        });
        await harness.until(() => times.length === 20);
        expect(times).toEqual([...times].sort((a, b) => a - b));
        expect(wallMs).toBeGreaterThan(Date.UTC(2025, 0, 1));
      });

      test('a wake comes once, and not too early', async () => {
        const [node] = await spawn();
        const wantedMs = node.nowMs + 30;
        node.wakeAt(wantedMs);
        await harness.until(() => node.count('wake') === 1);
        expect((node.calls.at(-1) as { atMs: number }).atMs).toBeGreaterThanOrEqual(wantedMs);
        const untilMs = node.nowMs + graceMs;
        await harness.until(() => node.nowMs >= untilMs || node.count('wake') > 1);
        expect(node.count('wake')).toBe(1);
      });

      test('a later wakeAt replaces an earlier one, whichever time is sooner', async () => {
        const [node] = await spawn();
        const startMs = node.nowMs;
        node.wakeAt(startMs + 10);
        node.wakeAt(startMs + 50);
        await harness.until(() => node.count('wake') === 1);
        expect(node.nowMs).toBeGreaterThanOrEqual(startMs + 50);
        node.wakeAt(node.nowMs + 3_600_000);
        node.wakeAt(node.nowMs + 5);
        await harness.until(() => node.count('wake') === 2);
        expect(node.nowMs).toBeLessThan(startMs + 3_600_000);
      });

      test('wakeAt without a time clears the wake', async () => {
        const [node] = await spawn();
        const startMs = node.nowMs;
        node.wakeAt(startMs + 10);
        node.wakeAt(undefined);
        await harness.until(() => node.nowMs >= startMs + graceMs);
        expect(node.count('wake')).toBe(0);
      });

      test('a time in the past causes a wake soon, but not during the call', async () => {
        const [node] = await spawn();
        node.wakeAt(node.nowMs - 1_000);
        expect(node.count('wake')).toBe(0);
        await harness.until(() => node.count('wake') === 1);
      });

      test('bytes that have arrived come before a late wake', async () => {
        const [node, connection, socket, address] = await spawnWithSocket();
        node.wakeAt(node.nowMs + 20);
        socket.send('on time');
        harness.pauseProcess(address, 100);
        await harness.until(() => node.count('wake') === 1);
        expect(node.callNamesOf(connection).slice(0, 2)).toEqual(['opened', 'bytesReceived']);
        const calls = node.calls.map((entry) => entry.call);
        expect(calls.indexOf('bytesReceived')).toBeLessThan(calls.indexOf('wake'));
        expect(node.bytesOf(connection).toString()).toBe('on time');
      });

      test('batchEnded comes after all received data of all connections, once per request', async () => {
        const [node, , socket, address] = await spawnWithSocket({
          bytesReceived: (_, self) => {
            if (self.count('bytesReceived') === 1) self.requestBatchEnd();
          },
          batchEnded: (_, self) => {
            if (self.count('batchEnded') === 1) self.requestBatchEnd();
          },
        });
        const another = harness.connect(address);
        await harness.until(() => another.open && node.count('opened') === 2);
        socket.send('one');
        another.send('two');
        harness.pauseProcess(address, 100);
        await harness.until(() => node.count('batchEnded') === 2);
        await pass(node);
        const calls = node.calls.map((entry) => entry.call);
        expect(calls.slice(3, 6)).toEqual(['bytesReceived', 'bytesReceived', 'batchEnded']);
        expect(node.count('batchEnded')).toBe(2);
      });
    });

    describe('listening', () => {
      test('stopListening refuses new connections and keeps the open ones', async () => {
        const [node, connection, socket, address] = await spawnWithSocket();
        node.stopListening();
        const newcomer = harness.connect(address);
        await harness.until(() => newcomer.failed !== undefined || newcomer.closed);
        expect(newcomer.failed).toBe('refused');
        socket.send('still here');
        await harness.until(() => node.bytesOf(connection).toString() === 'still here');
        node.send(connection, 'good');
        await harness.until(() => socket.receivedBytes.toString() === 'good');
        expect(node.count('opened')).toBe(1);
      });
    });
  });
}
