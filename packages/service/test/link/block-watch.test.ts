/** Measuring the delays of a link must not keep waking the members that hardly use it. */
import { expect, test, vi } from 'vitest';
import { Mesh } from '../helpers/mesh-cluster.js';

const seconds = 10;

/** Peer 1 acts twice a second. @returns the higher rate of the two peers. */
function wakesPerSecond(act: (cluster: Mesh) => void): number {
  const cluster = new Mesh(['a']).send('a0').wait(5_000);
  const mocks = [1, 2].map((port) => vi.spyOn(cluster.peerAt(port).node, 'wake').mock);
  for (let step = 0; step < 2 * seconds; step += 1) act(cluster.wait(500));
  return Math.max(...mocks.map(({ calls }) => calls.length)) / seconds;
}

test('occasional requests wake their members only a few times each', () => {
  const answered = vi.fn();
  expect(wakesPerSecond((one) => one.agent(1).request('m2', 'x', {}, answered))).toBeLessThan(10);
  expect(answered).toHaveBeenLastCalledWith(expect.objectContaining({ ok: true }));
});

test('occasional messages wake their members far less often than a busy program does', () => {
  expect(wakesPerSecond((one) => one.send('a'.repeat(900)))).toBeLessThan(20);
});

test('a subscriber whose program blocks it in short spells tells its author most of that time', () => {
  const [spells, spellMs] = [50, 80];
  const cluster = new Mesh(['a']).send('a0').wait(5_000);
  const frames = cluster.tapFrames();
  for (let spell = 0; spell < spells; spell += 1) {
    cluster.send('a'.repeat(5_000)).wait(5).peerAt(2).suspend();
    cluster.wait(spellMs).peerAt(2).resume();
  }
  const toldMs = Math.max(...frames.map((one) => (one.type === 'read' ? one.blockedMs : 0)));
  expect(toldMs / (spells * spellMs)).toSatisfy((share: number) => share > 0.6 && share <= 1);
});
