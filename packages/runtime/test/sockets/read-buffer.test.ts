/** Connections with long frames share one read buffer, and no byte changes or moves for that. */
import { LIMITS } from '@hearsay/common/limits';
import { describe, expect, test, vi } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { makeCredentials } from '../../src/keys/credentials.js';
import { busyWait, type ObservedNode, openNode } from '../observed-node.js';

const textOf = (sender: number) =>
  Array.from({ length: 100_000 }, (_, line) => `${sender} ${line}\n`).join('');

function textAt({ received }: ObservedNode, connection: number): string {
  return received
    .flatMap((one) =>
      one.kind === 'bytesReceived' && one.connection === connection ? one.chunk : [],
    )
    .join('');
}

describe.each([
  ['plain', undefined],
  ['encrypted', await makeCredentials()],
])('%s connections with long frames', (_, credentials) => {
  /** Three connections each send a long text and end. The reader has dialed one of them. */
  async function transfer(chunkMs: number) {
    const texts: string[] = [];
    const reader = await openNode(
      (runtime, event) => {
        if (event.kind === 'opened') runtime.expectBulk?.(event.connection);
        if (event.kind === 'bytesReceived') busyWait(chunkMs);
        if (event.kind === 'ended') texts.push(textAt(reader.node, event.connection));
      },
      { credentials },
    );
    const sender = await openNode(
      (runtime, event) => {
        if (event.kind !== 'opened') return;
        runtime.send(event.connection, Buffer.from(textOf(event.connection)));
        runtime.close(event.connection);
      },
      { credentials, lingerMs: 60_000 },
    );
    for (let n = 0; n < 2; n += 1) sender.runtime.dial(reader.runtime.listenAddress);
    reader.runtime.dial(sender.runtime.listenAddress);
    await until(() => texts.length === 3);
    return texts.sort();
  }

  test.each([
    ['an idle', 0],
    ['a busy', LIMITS.turnMs / 5],
  ])('bring %s node all bytes in order before they end', async (__, chunkMs) => {
    const texts = await transfer(chunkMs);
    expect(texts.map((text, at) => text === textOf(at + 1))).toEqual([true, true, true]);
  });

  test('need no fresh memory for each read, whichever end has dialed', async () => {
    const rounds = 20;
    const openEcho = () =>
      openNode(
        (runtime, event) => {
          if (event.kind === 'opened') runtime.expectBulk?.(event.connection);
          if (event.kind === 'bytesReceived') runtime.send(event.connection, event.chunk);
        },
        { credentials },
      );
    const [dialer, listener] = [await openEcho(), await openEcho()];
    const mocks = [dialer, listener].map(({ node }) => vi.spyOn(node, 'bytesReceived').mock);
    dialer.runtime.send(dialer.runtime.dial(listener.runtime.listenAddress), Buffer.from('x'));
    await until(() => mocks.every(({ calls }) => calls.length >= rounds));
    const buffers = mocks.flatMap(({ calls }) => calls.slice(1).map(([, chunk]) => chunk.buffer));
    expect(new Set(buffers).size).toBe(1);
  });
});
