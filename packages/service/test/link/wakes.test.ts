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
