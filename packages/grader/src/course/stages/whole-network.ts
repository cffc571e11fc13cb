/** A network of the student's programs delivers messages before and after a death. */
import type { StudentNode } from '../tester/student-node.js';
import type { Tester } from '../tester/tester.js';

export default async function (t: Tester): Promise<void> {
  const livenessMs = t.interval(400);
  const network = t.network({ gossipMs: livenessMs, livenessMs });
  const join = async () => {
    t.rule('A5', 'Find the last line between your own seeds and peers that got no right answer.');
    const peer = await network.startPeer();
    const isListed = () =>
      t.entries.some(({ from, to }) => from.startsWith('seed') && to === peer.name);
    await t.until(isListed, `${peer.name} has got no Peer List`);
    const hasNeighbor = () => network.peers.length === 1 || network.neighborsOf(peer).length > 0;
    await t.until(hasNeighbor, `${peer.name} has found no neighbor`, undefined, t.refusalMs);
    await t.idle(100);
    return peer;
  };
  await network.startSeeds(3);
  for (let count = 5 + t.random.below(2); count > 0; count -= 1) await join();

  // The peer with the most neighbors dies, and the one with the fewest gets the tester's messages.
  const degreeOf = (peer: StudentNode) => network.neighborsOf(peer).length;
  const byDegree = network.peers.toSorted((a, b) => degreeOf(b) - degreeOf(a));
  const victim = byDegree[0] as StudentNode;
  const send = await network.visit(byDegree.at(-1) as StudentNode);
  const expectDelivery = async () => {
    t.rule('A6', 'Look in the replay for the peer at which the message stops.');
    const sent = new Set<string>();
    const hasOne = (name: string) =>
      network.lines('gossip').some(({ to, text }) => to === name && sent.has(text));
    const unreached = () =>
      network.peers.find(({ name, isStopped }) => !isStopped && !hasOne(name));
    await t.retry(() => {
      const message = t.gossip();
      sent.add(message);
      send(message);
      return t.happens(() => !unreached(), 500);
    });
    const missing = { from: 'a neighbor', to: `${unreached()?.name}`, text: `${[...sent].at(-1)}` };
    t.check(!unreached(), `no message reaches ${unreached()?.name}`, missing);
  };
  await expectDelivery();

  t.rule('A11', 'Check that your peer understands the liveness replies of your own peer.');
  const isAbout = ({ address }: StudentNode, text: string) => text.includes(`Node:${address}:`);
  const isFalse = ({ text }: { text: string }) =>
    network.peers.some((peer) => !peer.isStopped && isAbout(peer, text));
  t.never(() => network.lines('dead-node').find(isFalse), 'this peer is alive');
  t.rule('A11', 'The neighbors of a killed peer must report it.');
  await network.kill(victim);
  const missing = { from: 'a neighbor', to: 'a seed', text: `Dead Node:${victim.address}:TIME:ME` };
  const dueMs = 5 * livenessMs + t.checkMs;
  await t.until(() => network.lines('dead-node')[0], `${victim.name} is dead`, missing, dueMs);

  // A seed has one second to act on a report.
  await t.idle(100);
  const informed = network.lines('dead-node').map(({ to }) => to);
  await t.idle(1_000 + t.refusalMs);
  const newcomer = await join();
  t.rule('A12', 'Check that your seed understands the reports of your own peer.');
  const stale = network
    .lines('addresses')
    .filter(({ from, to }) => to === newcomer.name && informed.includes(from))
    .find(({ text }) => text.includes(victim.address));
  t.check(!stale, `this list must not name ${victim.name}, ${victim.address}`, stale);
  await expectDelivery();
}
