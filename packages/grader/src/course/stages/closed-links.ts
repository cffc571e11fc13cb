/** A closed connection counts as misses, and a neighbor that says goodbye is not reported. */
import type { Tester } from '../tester/tester.js';

export default async function (t: Tester): Promise<void> {
  const livenessMs = t.interval(150);
  t.rule('A10', 'The peer must first send liveness requests.');
  const { peer, a, b, seeds } = await t.startLinkedPeer({ livenessMs });
  const c = await t.peer();
  await t.join(c);
  const request = `Liveness Request:TIME:${peer.address}`;
  const count = a.requests.length;
  await a.expect(request, `${a.name} is a neighbor`, () => a.requests[count]);

  t.rule('A5', 'Forget a neighbor that sends "New Connect Refused" on its link.');
  await c.say('New Connect Refused:leaving');
  c.die();
  t.never(() => seeds.flatMap((seed) => seed.reportsOf(c))[0], `${c.name} has ended the link`);

  t.rule('A11', 'Catch the errors of each read and write, and go on with the other neighbors.', b);
  const before = b.requests.length;
  a.die();
  // Only the second write to a closed connection fails.
  for (let sent = 0; sent < 3; sent += 1) await b.say(t.gossip());

  t.rule('A11', 'Keep a neighbor whose connection has closed, and count one miss per interval.', b);
  const text = `Dead Node:${a.address}:TIME:${peer.address}`;
  const report = await t.until(
    () => seeds.flatMap((seed) => seed.reportsOf(a))[0],
    `${a.name} is dead`,
    { from: peer.name, to: 'its seeds', text },
    5 * livenessMs + t.checkMs,
  );
  // The requests to B count the intervals. That of the third may come just after the report.
  await t.idle();
  t.check(
    b.requests.length - before >= 2,
    `${a.name} cannot have missed three requests yet`,
    report,
  );

  t.rule('A11', 'An error on one connection must not end the work on the others.', b);
  const later = b.requests.length + 1;
  await b.expect(request, `${b.name} is still a neighbor`, () => b.requests[later], 2 * livenessMs);
  t.check(!b.hangUp, `${b.name} is still a neighbor`, b.hangUp);
}
