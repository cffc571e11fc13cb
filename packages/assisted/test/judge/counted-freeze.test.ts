/** A freeze for two probes ends before any neighbor can miss a third. The interval is 2 s. */

import { expect, test } from 'vitest';
import { freezeProgress } from '../../src/run/counted-freeze.js';
import { HistoryBuilder } from './history-builder.js';

const request = { kind: 'liveness-request' } as const;

function frozen(): HistoryBuilder {
  return new HistoryBuilder().start().wait(9_000).add({ kind: 'stopped', node: 'peer 1' });
}

function isOver({ history }: HistoryBuilder): boolean {
  return freezeProgress(history, 'peer 1', 2).isOver;
}

test('it ends with the third request of the first neighbor', () => {
  const run = frozen();
  const states = [1, 2, 3].map(() => {
    const afterFirst = isOver(run.wait(1_000).send('peer 2', 'peer 1', request));
    run.wait(1_000).send('peer 3', 'peer 1', request);
    return afterFirst;
  });
  expect(states).toEqual([false, false, true]);
});

test('it ends with a report', () => {
  const run = frozen().send('peer 2', 'peer 1', request);
  expect([isOver(run), isOver(run.report('peer 2', 'seed 1', 'peer 1'))]).toEqual([false, true]);
});

test('it ends between the second call of `ping` and the third', () => {
  const ping = { kind: 'pinged', node: 'peer 2', whom: 'peer 1', answered: false } as const;
  const run = frozen().add(ping).wait(2_000).add(ping);
  expect([isOver(run.wait(900)), isOver(run.wait(200))]).toEqual([false, true]);
});

test('it ends before the third round is due if the neighbor asks only once', () => {
  const run = frozen().send('peer 2', 'peer 1', request);
  expect([isOver(run.wait(2_900)), isOver(run.wait(200))]).toEqual([false, true]);
});

test('it ends after two intervals if no request can be seen', () => {
  const run = frozen();
  expect([isOver(run.wait(3_900)), isOver(run.wait(200))]).toEqual([false, true]);
});
