/** The backlog of a Redis client takes no more memory than its share is charged. */
import { Outbox, type Part, SharedBuffers } from '@hearsay/service/redis/outbox';
import { expect, test } from 'vitest';
import { Mesh } from '../helpers/mesh-cluster.js';

test('the parts of a backlog keep no other bytes in memory', () => {
  const written: Part[] = [];
  const write = (parts: readonly Part[]) => written.push(...parts) > 1;
  const outbox = new Outbox(write, new SharedBuffers(new Mesh([]).sharesAt(1).clients));
  for (const text of ['fills the socket', 'caf\xe9', 'x'.repeat(5_000)]) {
    outbox.add(text);
    outbox.flush();
  }
  outbox.addShared(Buffer.alloc(100_000, 'y').subarray(0, 2_000));
  outbox.drained();
  outbox.flush();
  const backlog = written.slice(1) as Buffer[];
  expect(backlog.map((one) => one.toString('latin1', 0, 4))).toEqual(['caf\xe9', 'xxxx', 'yyyy']);
  expect(backlog.map(({ buffer }) => buffer.byteLength)).toEqual([4, 5_000, 2_000]);
});
