// A peer for memory-limits.test.ts. It fills a map until it is refused, and prints the error.
import { Worker } from 'node:worker_threads';
import { createPeer } from 'hearsay';

const [maxOldGenerationSizeMb] = process.argv.slice(2).map(Number);
if (maxOldGenerationSizeMb)
  new Worker(new URL(import.meta.url), { resourceLimits: { maxOldGenerationSizeMb } });
else {
  const peer = await createPeer({ profile: 'lan', host: '127.0.0.1' });
  const map = peer.map('filled');
  // A wide character doubles the memory, so the heap is full before the maps reach their own limit.
  const value = `€${'x'.repeat(5_000)}`;
  const write = (_, n) => map.set(`${map.size}:${n}`, value);
  try {
    for (;;) await Promise.all(Array.from({ length: 100 }, write));
  } catch ({ message }) {
    console.log(message);
  }
  await peer.close({ timeout: 0 });
}
