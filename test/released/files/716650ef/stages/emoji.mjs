export default async function (t) {
  t.rule('A8', 'Treat a line as UTF-8.');
  const { a, b } = await t.startLinkedPeer();
  await t.warmUp(a, b);
  const message = t.gossip('🙂');
  await a.say(message);
  await b.expect(message, 'B must get this message');
  t.never(() => a.copies(message)[0], 'A sent this message');
}
