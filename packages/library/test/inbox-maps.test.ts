/** The order in which the callbacks of a program run. */
import { expect, test } from 'vitest';
import { Inbox } from '../src/inbox.js';
import { realEnvironment } from '../src/real-environment.js';

/** Runs one callback for each letter, where `c` is a change of a map. @returns their order. */
async function orderOf(letters: string, callbackMs: number): Promise<string> {
  let order = '';
  const monotonicMs = () => order.length * callbackMs;
  const inbox = new Inbox({ ...realEnvironment, monotonicMs });
  for (const letter of letters) inbox.add(() => (order += letter), letter === 'c');
  await new Promise<void>((resolve) => inbox.add(resolve));
  return order;
}

test('a program that keeps up gets messages and changes in the order of their arrival', async () => {
  expect(await orderOf('mmcmmmcccm', 3)).toBe('mmcmmmcccm');
});

test('changes take turns with the messages of a listener that lags behind', async () => {
  expect(await orderOf('mmmmmmmccc', 60)).toBe('mmcmcmcmmm');
});
