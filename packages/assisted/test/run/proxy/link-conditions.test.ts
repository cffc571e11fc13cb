/** Cut, slow and lossy links, as scenarios request them. Other links are not affected. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { until } from '../../../../../test/kit/until.js';
import { ProxyHarness } from './proxy-harness.js';

let harness: ProxyHarness;

beforeEach(async () => {
  harness = await ProxyHarness.open(['peer 1', 'peer 2', 'peer 3']);
  for (const name of ['peer 1', 'peer 2', 'peer 3']) await harness.start(name);
});

afterEach(() => harness.close());

test('a cut resets connections between two groups and refuses new ones until it is healed', async () => {
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  const [kept, three] = await harness.connect('peer 1', 'peer 3');
  await harness.proxy.changeLinks(['peer 2'], ['peer 1'], { cut: true });
  await until('both ends break', () => [one, two].every(({ events }) => events.includes('close')));
  expect([one.events[0], two.events[0]]).toEqual(['ECONNRESET', 'ECONNRESET']);
  for (const [from, to] of [
    ['peer 1', 'peer 2'],
    ['peer 2', 'peer 1'],
  ] as const) {
    const refused = await harness.dial(from, to);
    await until('it is refused', () => refused.events.includes('close'));
    expect(refused.events[0]).toBe('ECONNREFUSED');
  }
  kept.send('hello');
  await until('others do not notice', () => three.receivedText === 'hello');
  await harness.proxy.heal();
  await harness.connect('peer 1', 'peer 2');
  // The lab broke the connection, so no node is reported as hanging up.
  expect(harness.events.filter(({ kind }) => kind === 'hung-up')).toEqual([]);
});

test('links can be healed between two groups only, and cut again', async () => {
  const { proxy } = harness;
  await proxy.changeLinks(['peer 1'], ['peer 2', 'peer 3'], { cut: true });
  await proxy.changeLinks(['peer 1'], ['peer 2'], { healed: true });
  await harness.connect('peer 1', 'peer 2');
  const refused = async (to: string) => {
    const one = await harness.dial('peer 1', to);
    await until('it is refused', () => one.events.includes('close'));
    return one.events[0];
  };
  expect(await refused('peer 3')).toBe('ECONNREFUSED');
  await proxy.changeLinks(['peer 1'], ['peer 2'], { cut: true });
  expect(await refused('peer 2')).toBe('ECONNREFUSED');
});

test('a cut also applies to clients identified by their first message', async () => {
  await harness.proxy.changeLinks(['peer 1'], ['peer 2'], { cut: true });
  const one = await harness.dial(undefined, 'peer 2');
  one.send(`New Connect Request From:127.0.0.1:${harness.ports.addressOf('peer 1').port}`);
  await until('it breaks', () => one.events.includes('close'));
  expect(harness.accepted.get('peer 2')?.[0]?.receivedText ?? '').toBe('');
});

test('a slow link delays data and keeps its order', async () => {
  await harness.proxy.changeLinks(['peer 1'], ['peer 2', 'peer 3'], { delayMs: 150 });
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  const beganMs = performance.now();
  one.send('hello');
  await until('it is heard', () => harness.events.length === 2);
  await harness.proxy.changeLinks(['peer 1'], ['peer 2'], { delayMs: 1 });
  one.socket.end('you');
  await until('it arrives', () => two.events.includes('end'));
  expect(performance.now() - beganMs).toBeGreaterThan(145);
  expect(two.receivedText).toBe('helloyou');
});

test('a lossy link delays lost data and keeps its order', async () => {
  await harness.proxy.changeLinks(['peer 1'], ['peer 2'], { lossRate: 0.3 });
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  const beganMs = performance.now();
  let text = '';
  for (let number = 0; number < 8; number += 1) {
    one.send(`${number}!`);
    text += `${number}!`;
    await until('it is heard', () => harness.events.length === number + 2);
  }
  await until('all arrives', () => two.receivedText === text);
  expect(performance.now() - beganMs).toBeGreaterThan(195);
});
