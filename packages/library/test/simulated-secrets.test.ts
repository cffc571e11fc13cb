/** `hearsay/testing` admits the same nodes to a closed network as real sockets do. */
import { newSecret } from '@hearsay/runtime/keys/secrets';
import { expect, test } from 'vitest';
import type { PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';

const [secret, other] = [newSecret(), newSecret()];

test.each<[string, PeerOptions, number]>([
  ['the same secret joins', { secret }, 2],
  ['the secret among others joins', { secret: [other, secret] }, 2],
  ['another secret stays alone', { secret: other }, 1],
  ['TLS and no secret stays alone', { transport: 'tls' }, 1],
  ['no TLS stays alone', {}, 1],
])('a peer with %s', async (_, options, count) => {
  const network = createNetwork();
  const member = await network.createPeer({ profile: 'lan', secret });
  const peer = await network.createPeer({ profile: 'lan', connect: [member.address], ...options });
  await network.run('10s');
  for (const one of [member, peer]) expect(await one.members()).toHaveLength(count);
});

test('a closed seed lists only the peer that has its secret', async () => {
  const network = createNetwork();
  const seed = await network.createSeed({ secret });
  const member = await network.createPeer({ secret });
  await network.createPeer({ secret: other }).catch(() => {});
  await network.run('10s');
  expect(seed.members()).toEqual([{ address: member.address }]);
});
