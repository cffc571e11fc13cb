/** An overloaded lab reads messages in one piece that were sent one by one. */
import { expect, onTestFinished, test } from 'vitest';
import { ProxyHarness, waitUntil } from './proxy-harness.js';

const texts = ['Liveness Request:1770000000:127.0.0.1', '1770000001:127.0.0.1:7'];

test.each([
  ['are written apart on an overloaded machine', true, texts],
  ['stay together on an idle machine', false, [texts.join('')]],
])('two messages without a terminator %s', async (_, isBusy, expected) => {
  const harness = await ProxyHarness.open(['peer 1', 'peer 2'], {}, { isOverloaded: () => isBusy });
  onTestFinished(() => harness.close());
  for (const name of ['peer 1', 'peer 2']) await harness.start(name);
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  one.send(texts.join(''));
  await waitUntil('both arrive', () => two.receivedText === texts.join(''));
  expect(two.pieces.map(String)).toEqual(expected);
});
