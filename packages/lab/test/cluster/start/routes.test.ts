import { expect, test } from 'vitest';
import { Routes } from '../../../src/cluster/start/routes.js';

/** Peer `a` makes the message. The hop `ab` means that `b` has received it from `a`. */
function routesAfter(hops: string, message = '1.5:127.0.0.1:6001:GOSSIP7'): string[] {
  const routes = new Routes();
  const entry = { role: 'peer', wallMs: 0 } as const;
  const fields = { message, hash: 'f' };
  for (const [from = '', address = ''] of hops.split(' '))
    routes.add({ ...entry, address, record: { event: 'gossip-received', ...fields, from } });
  routes.add({ ...entry, address: 'a', record: { event: 'gossip-made', ...fields, neighbors: 1 } });
  for (const nowMs of [2_000, 4_000]) routes.sample(nowMs);
  return routes.latest.map(({ text }) => text);
}

test('the longest route of a message is shown once, in whatever order the logs are read', () => {
  expect(routesAfter('cd ab bc ae')).toEqual(['message 7 took 3 hops: a → b → c → d']);
  expect(routesAfter('ab bc', '1.5:127.0.0.2:8')).toEqual(['message 8 took 2 hops: a → b → c']);
});

test('single hops, routes with a gap and circles are not shown', () => {
  for (const hops of ['ab ac', 'bc cd', 'bc cd db']) expect(routesAfter(hops)).toEqual([]);
});
