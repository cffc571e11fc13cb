/** A flood must not overload the lab, which carries the liveness requests of all peers too. */
import { Random } from '@hearsay/common/random';
import { expect, test } from 'vitest';
import { AdversarialClient } from '../../../src/run/guests/adversarial-client.js';
import type { GuestPeer } from '../../../src/run/guests/guest-peer.js';

test('a flood goes on only after the lab has handled what the last part caused', async () => {
  let backlog = 0;
  const work = (): void => {
    for (const untilMs = performance.now() + 5; performance.now() < untilMs;);
    backlog -= 1;
    if (backlog > 0) setImmediate(work);
  };
  const parts: { messages: number; backlog: number }[] = [];
  const guest = {
    async sendToNeighbors(texts: readonly string[]) {
      parts.push({ messages: texts.length, backlog });
      backlog += 8;
      setImmediate(work);
    },
  } as unknown as GuestPeer;
  const noAddress = () => Promise.reject(new Error('A flood goes only to neighbors.'));
  const client = new AdversarialClient(guest, new Random(1), noAddress, () => 'gossip');
  await client.send('flood', { what: 'flood', count: 250, to: [], about: [], file: undefined });
  expect(parts).toEqual([100, 100, 50].map((messages) => ({ messages, backlog: 0 })));
});
