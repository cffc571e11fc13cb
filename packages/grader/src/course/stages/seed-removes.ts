/** Reports in each form remove exactly the dead peer, which can then return. */
import type { Tester } from '../tester/tester.js';

export default async function (t: Tester): Promise<void> {
  await t.startSeed();
  const [a, b, c, d] = [await t.peer(), await t.peer(), await t.peer(), await t.peer()];
  t.rule('A2', 'The seed must first answer registrations.');
  for (const peer of t.random.shuffle([a, b, c, d])) await t.register(peer);
  await t.expectList([a, b, c, d]);

  t.rule('A12', 'Remove the peer whose IP and port follow "Dead Node:", and no other.');
  b.die();
  if (a.hangUp) await a.dial();
  await a.say(a.report(b));
  await t.expectList([a, c, d], [b]);

  t.rule('A12', 'A report may name a peer that is not listed. Compare whole addresses.');
  if (a.hangUp) await a.dial();
  await a.say(a.report(b));
  await a.say(a.report({ address: a.address.slice(0, -1) }));
  await t.expectList([a, c, d], [b]);

  t.rule('A12', 'Read a report from the left, because the number of its last fields varies.');
  c.die();
  await a.say(a.report(c, t.ip));
  await t.expectList([a, d], [c]);

  t.rule('A12', 'Accept a report on any connection, and also if it ends with ":Hearsay/1".');
  d.die();
  await a.dial();
  await a.say(`${a.report(d)}:Hearsay/1`);
  await t.expectList([a], [d]);

  t.rule('A12', 'Forget a removed peer completely, so that it can register again.');
  await b.listen();
  await b.dial();
  await t.register(b);
  await t.expectList([a, b], [c, d]);
}
