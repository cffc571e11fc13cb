// Tests a presence list through a partition. The virtual time passes in a moment.
// Run it with: node partition.test.js
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNetwork } from 'hearsay/testing';

for (const rng of [1, 2, 3]) {
  test(`a server that is cut off goes offline, and comes back (rng ${rng})`, async () => {
    const network = createNetwork({ rng, loss: 0.02, delay: ['5ms', '40ms'] });
    async function start(name, connect) {
      const peer = await network.createPeer({ connect });
      const online = peer.map('online');
      await online.set(name, true, { ephemeral: true });
      return { peer, online };
    }
    const one = await start('web-1', []);
    const two = await start('web-2', [one.peer.address]);
    const three = await start('web-3', [one.peer.address]);
    const areAllOnline = () => [one, two, three].every(({ online }) => online.size === 3);
    await network.runUntil(areAllOnline);

    network.partition([three.peer]);
    await network.run('15s');
    assert.deepEqual([...one.online.keys()], ['web-1', 'web-2']);
    assert.deepEqual([...three.online.keys()], ['web-3']);

    network.heal();
    await network.runUntil(areAllOnline, { within: '1m' });
  });
}
