/**
 * A program that blocks its event loop costs each call only one stretch of its work. A peer may
 * catch up for a quarter of a second, which other tests must not take from it.
 *
 * @module-tag alone
 */
import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { newSecret } from '@hearsay/runtime/keys/secrets';
import { expect, onTestFinished, test } from 'vitest';
import { real } from '../../packages/library/test/nodes.js';
import { root } from '../kit/folders.js';

/** After a stretch of this length, a peer may catch up for the longest time. */
const stretchMs = 1_000;

async function pair(secret?: string) {
  const common = { profile: 'lan', host: '127.0.0.1', port: 0, ...(secret && { secret }) } as const;
  const peer = await real.createPeer(common);
  const stretches = new Int32Array(new SharedArrayBuffer(4));
  const options = { ...common, name: 'busy', connect: [peer.address], topics: ['jobs'] };
  const worker = new Worker(join(root, 'test/e2e/busy-member.js'), {
    workerData: { options, stretches },
  });
  onTestFinished(async () => void (await worker.terminate()));
  await once(worker, 'message');
  await peer.ready({ members: 2 });
  const endStretch = () => {
    Atomics.add(stretches, 0, 1);
    Atomics.notify(stretches, 0);
  };
  return { peer, worker, endStretch };
}

test.each([
  ['without', undefined],
  ['with', newSecret()],
])('%s a secret, a busy member answers before its next stretch of work', async (_, secret) => {
  const { peer, worker, endStretch } = await pair(secret);
  // These calls compile the code, which on a slow machine takes longer than catching up may.
  await peer.request('busy', 'first');
  await peer.publish('first', { topic: 'jobs', receipts: true });
  worker.postMessage('work');
  await once(worker, 'message');
  for (const text of ['second', 'third']) {
    const calls = Promise.all([
      peer.request('busy', text, { timeout: '10s' }),
      peer.publish(text, { topic: 'jobs', receipts: true }),
    ]);
    setTimeout(endStretch, stretchMs);
    expect(await calls).toMatchObject([{ text }, { deliveredTo: 1 }]);
  }
});

test('a loop that computes between its calls of publish lets its messages leave', async () => {
  const options = { profile: 'lan', host: '127.0.0.1', port: 0 } as const;
  const author = await real.createPeer(options);
  const reader = await real.createPeer({ ...options, connect: [author.address] });
  const texts: string[] = [];
  reader.subscribe('jobs', ({ text }) => texts.push(text));
  await author.ready({ members: 2 });
  for (let count = 0; count < 30 && texts.length === 0; count += 1) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
    await author.publish('done', { topic: 'jobs' });
  }
  expect(texts).toContain('done');
});
