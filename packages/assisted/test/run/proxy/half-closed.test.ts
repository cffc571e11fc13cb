/** Programs that never close the connections that they accept do not use up the lab's files. */
import { expect, test, vi } from 'vitest';
import { until } from '../../../../../test/kit/until.js';
import { ProxyHarness, type TestConnection } from './proxy-harness.js';

// A quarter of them is for four half-closed connections, with two files each.
vi.mock('@hearsay/runtime/sockets/connection-limits', () => ({ openFilesMax: () => 32 }));

test('all networks together keep few half-closed connections, and close the oldest first', async () => {
  const harnesses: ProxyHarness[] = [];
  const dialers: TestConnection[] = [];
  for (const _ of [1, 2]) {
    const harness = await ProxyHarness.open(['peer 1', 'peer 2']);
    harnesses.push(harness);
    for (const name of ['peer 1', 'peer 2']) await harness.start(name);
    for (let count = 0; count < 3; count += 1) {
      const [one, two] = await harness.connect('peer 1', 'peer 2');
      one.socket.end('a message');
      await until('the end arrives', () => two.events.includes('end'));
      dialers.push(one);
    }
  }
  const isClosed = () => dialers.map(({ events }) => events.includes('close'));
  await until('the oldest are closed', () => isClosed().filter(Boolean).length === 2);
  expect(isClosed()).toEqual([true, true, false, false, false, false]);
  for (const harness of harnesses) await harness.close();
});
