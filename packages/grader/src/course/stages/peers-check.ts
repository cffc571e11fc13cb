/** The peer checks suspects for its neighbors, and asks them before it reports. */
import type { PlayedNode } from '../tester/played-node.js';
import type { Tester } from '../tester/tester.js';

export default async function (t: Tester): Promise<void> {
  const livenessMs = t.interval(150);
  t.rule('A10', 'The peer must first send liveness requests.');
  const { peer, a, b, seeds } = await t.startLinkedPeer({ livenessMs });
  const c = await t.peer();
  await t.join(c);
  const reportOf = (one: PlayedNode) => seeds.flatMap((seed) => seed.reportsOf(one))[0];

  const [live, dead, frozen] = [await t.peer(), await t.peer(), await t.peer()];
  const probeHint = 'Probe the suspect over a new connection, and keep serving the link meanwhile.';
  const expectCheck = ({ address, isAlive }: PlayedNode) => {
    const text = `Check Reply:${address}:${isAlive ? 'alive' : 'dead'}`;
    return b.expect(text, 'the peer must tell the result of its probe', undefined, t.checkMs);
  };
  t.rule('A16', probeHint, live, frozen);
  dead.die();
  frozen.freeze();
  for (const suspect of [live, dead, frozen]) await b.say(`Check Request:${suspect.address}`);
  for (const suspect of [live, dead]) await expectCheck(suspect);

  t.rule('A16', 'Ask all other neighbors. After one "alive", count the misses from zero.', a);
  const question = `Check Request:${a.address}`;
  const answered = a.requests.length;
  let isVouchedFor = true;
  a.freeze('no longer answers your peer');
  b.answers['check-request'] = () => undefined;
  t.never(() => isVouchedFor && (reportOf(a) ?? a.hangUp), `${b.name} can still reach ${a.name}`);
  for (const one of [b, c])
    await one.expect(question, 'the peer must ask before it reports', undefined, 5 * livenessMs);
  await t.idle();
  await b.say(`Check Reply:${a.address}:alive`);
  const missed = a.requests.length - answered;
  const find = () => b.copies(question)[1];
  const again = await b.expect(question, `${a.name} still does not answer`, find, 5 * livenessMs);
  t.check(a.requests.length - answered >= 2 * missed - 1, '"alive" must clear the misses', again);
  isVouchedFor = false;

  t.rule('A16', probeHint, frozen);
  await expectCheck(frozen);
  t.rule('A16', 'Wait at most two seconds for the answers, and then report.');
  b.remark('does not answer this time');
  const text = `Dead Node:${a.address}:TIME:${peer.address}`;
  const missing = { from: peer.name, to: 'its seeds', text };
  await t.until(() => reportOf(a), 'no neighbor has said "alive"', missing, t.checkMs + livenessMs);
}
