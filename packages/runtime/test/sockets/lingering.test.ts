import { Socket } from 'node:net';
import { LIMITS } from '@hearsay/common/limits';
import { expect, onTestFinished, test, vi } from 'vitest';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';
import { until } from '../../../../test/kit/until.js';
import { connectClient, openNode } from '../observed-node.js';

followFakeTimers();

/** A node that may have two closing connections, and three clients. */
async function threeConnections() {
  const { runtime, node } = await openNode(() => {}, {
    lingerMs: 60_000,
    lingeringConnectionsMax: 2,
  });
  const gone: number[] = [];
  const callers: Awaited<ReturnType<typeof connectClient>>[] = [];
  for (const connection of [1, 2, 3]) {
    const caller = await connectClient(runtime.listenAddress);
    caller.socket.once('close', () => gone.push(connection));
    callers.push(caller);
    await until(
      () => node.eventNames().filter((event) => event === 'opened').length === connection,
    );
  }
  return { runtime, callers, gone };
}

test('beyond the limit of closing connections, the one closed first is destroyed', async () => {
  const { runtime, callers, gone } = await threeConnections();
  runtime.send(1, Buffer.from('farewell'));
  for (const connection of [2, 1, 2, 3]) runtime.close(connection);
  // No client closes its side. A client notices that its connection was destroyed when it writes.
  await until(() => {
    for (const caller of callers) caller.socket.write('x');
    return gone.length > 0;
  });
  expect(gone).toEqual([2]);
  await until(() => callers[0]?.received() === 'farewell');
});

test('a connection that both sides have closed does not count as closing', async () => {
  const { runtime, callers, gone } = await threeConnections();
  runtime.close(1);
  runtime.close(2);
  callers[1]?.socket.end();
  await until(() => gone.includes(2));
  runtime.close(3);
  for (let turn = 0; turn < 20; turn += 1) {
    for (const connection of [1, 3]) callers[connection - 1]?.socket.write('x');
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(gone).toEqual([2]);
});

test.each([
  ['below', -1, 0],
  ['at', 0, 1],
  ['above', 1, 1],
])(
  'lingerMs: a closed connection that the other side keeps open, %s the limit: destroyed or not',
  async (_, moreMs, cut) => {
    const { runtime, node } = await openNode();
    await connectClient(runtime.listenAddress);
    await until(() => node.eventNames().includes('opened'));
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const destroyed = vi.spyOn(Socket.prototype, 'destroy');
    onTestFinished(() => {
      vi.useRealTimers();
      destroyed.mockRestore();
    });
    runtime.close(1);
    vi.advanceTimersByTime(LIMITS.lingerMs + moreMs);
    expect(destroyed).toHaveBeenCalledTimes(cut);
  },
);
