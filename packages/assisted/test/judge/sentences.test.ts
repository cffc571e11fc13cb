/** What a verdict says must be true, and enough to understand it. */

import type { CheckResult } from '@hearsay/grader/run/verdict';
import { expect, test } from 'vitest';
import type { CheckParameters } from '../../src/judge/check.js';
import type { CheckName } from '../../src/judge/check-registry.js';
import { chain, HistoryBuilder } from './history-builder.js';

const typed = 'text-reaches-everyone';

function judge(
  build: (builder: HistoryBuilder) => unknown,
  name: CheckName,
  parameters: Partial<CheckParameters>,
): Pick<CheckResult, 'verdict' | 'saw'> {
  const builder = new HistoryBuilder();
  build(builder);
  const { verdict, saw } = builder.judge(name, parameters);
  return { verdict, saw };
}

/** Cuts two of three peers in a row apart; the first has the text then. */
function sendWhileCut(builder: HistoryBuilder): HistoryBuilder {
  chain(builder);
  builder.add({ kind: 'cut', between: ['peer 1', 'peer 3'] });
  builder.add({ kind: 'cut', between: ['peer 2', 'peer 3'] });
  return builder.gossip('peer 1', 'peer 2', 'hello').wait(3_000);
}

test('a text that only some peers got during a cut is said to have reached these', () => {
  expect(judge(sendWhileCut, typed, { text: 'hello' })).toEqual({
    verdict: 'unknown',
    saw: '"hello" reached peer 2, but not peer 3, while links were cut or peers were down',
  });
});

test('a text that all peers got has reached them, though links were cut', () => {
  const healed = (builder: HistoryBuilder): HistoryBuilder =>
    sendWhileCut(builder).gossip('peer 2', 'peer 3', 'hello');
  expect(judge(healed, typed, { text: 'hello' })).toEqual({
    verdict: 'pass',
    saw: '"hello" reached peer 2 and peer 3',
  });
});

test('a text that did not arrive is quoted', () => {
  const send = (builder: HistoryBuilder): unknown =>
    chain(builder) && builder.gossip('peer 1', 'peer 2', 'hello').wait(3_000);
  expect(judge(send, typed, { text: 'hello' }).saw).toBe('"hello" did not reach peer 3');
});

test('a peer that is expected to be dead, and is not, is named', () => {
  const killOther = (builder: HistoryBuilder): unknown => builder.start().kill('peer 2');
  expect(judge(killOther, 'removed', { about: ['peer 3'] }).saw).toBe(
    'the grader has not killed peer 3',
  );
});

test('a peer with too few neighbors is told how many it should have', () => {
  expect(judge(chain, 'has-neighbors', { about: ['peer 2'], count: 9 }).saw).toBe(
    'peer 2 is connected to peer 1 and peer 3, not to 9 peers',
  );
});
