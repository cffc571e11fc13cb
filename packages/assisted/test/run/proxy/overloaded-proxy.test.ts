/** A lab that is overloaded, or accepts a connection, reads separate messages in one piece. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../../../../../test/kit/until.js';
import { ProxyStream } from '../../../src/run/proxy/proxy-stream.js';
import { ProxyHarness } from './proxy-harness.js';

const texts = ['Liveness Request:1770000000:127.0.0.1', '1770000001:127.0.0.1:7'];

test.each([
  ['are written apart on an overloaded machine', true, texts],
  ['stay together on an idle machine', false, [texts.join('')]],
])('two messages without a terminator %s', async (_, isBusy, expected) => {
  const harness = await ProxyHarness.open(['peer 1', 'peer 2'], {}, { isOverloaded: () => isBusy });
  onTestFinished(() => harness.close());
  for (const name of ['peer 1', 'peer 2']) await harness.start(name);
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  one.send('hello');
  await until('the first piece arrives', () => two.receivedText === 'hello');
  one.send(texts.join(''));
  await until('both arrive', () => two.receivedText.endsWith(texts.join('')));
  expect(two.pieces.map(String)).toEqual(['hello', ...expected]);
});

test('a bare port and the first gossip message are written apart on an idle machine', async () => {
  const dialect = { connect: '{port}', gossip: '{*}-Time-{clock}:{ip}:{number}' };
  const harness = await ProxyHarness.open(['peer 1', 'peer 2'], dialect);
  onTestFinished(() => harness.close());
  for (const name of ['peer 1', 'peer 2']) await harness.start(name);
  const [one, two] = await harness.connect('peer 1', 'peer 2');
  const gossip = '2026-Time-01:47:02:127.0.0.1:0';
  one.send(`${harness.proxy.addressOf('peer 1')?.port}${gossip}`);
  await until('both arrive', () => two.receivedText.endsWith(gossip));
  expect(two.pieces.map(String)).toEqual([expect.stringMatching(/^\d+$/), gossip]);
});

test('what follows a hello that needs no answer waits, so that the hello is read alone', async () => {
  const harness = await ProxyHarness.open(['peer 1', 'peer 2'], { connect: 'hi', accepted: [] });
  onTestFinished(() => harness.close());
  for (const name of ['peer 1', 'peer 2']) await harness.start(name);
  const pause = vi.spyOn(ProxyStream.prototype, 'pause');
  onTestFinished(() => pause.mockRestore());
  const one = await harness.dial('peer 1', 'peer 2');
  one.send('hi');
  await until('the grader pauses', () => pause.mock.calls.length > 0);
  one.send(texts.join(''));
  const pieces = () => harness.accepted.get('peer 2')?.[0]?.pieces.map(String) ?? [];
  await until('the rest arrives', () => pieces().join('').length > 'hi'.length);
  expect(pieces()).toEqual(['hi', texts.join('')]);
});
