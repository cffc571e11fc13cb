/** A verdict and its sentence come from the same events, and what a run has not shown is open. */

import { hash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { passed } from '../../src/judge/check-helpers.js';
import { checkNames } from '../../src/judge/check-registry.js';
import { extensionMessageIn } from '../../src/run/proxy/extension-messages.js';
import { chain, expectVerdict, HistoryBuilder } from './history-builder.js';

const id = '1.5 ip 6001 1';

test('a pass without an event is open', () => {
  expect(passed('peer 1 listens')).toEqual({
    verdict: 'unknown',
    saw: 'no event of the run shows that peer 1 listens',
    evidence: [],
  });
});

test('no check passes in a run in which nothing has happened', () => {
  const empty = new HistoryBuilder().wait(60_000);
  expect(checkNames.filter((name) => empty.verdict(name) === 'pass')).toEqual([]);
});

describe('`not-reported`', () => {
  const killed = () =>
    new HistoryBuilder().start().kill('peer 2').wait(6_000).report('peer 1', 'seed 1', 'peer 2');

  test('leaves a dead peer out of its sentence, and fails if the scenario names that peer', () => {
    expect(killed().judge('not-reported')).toMatchObject({
      verdict: 'pass',
      saw: 'no peer reported peer 1 and peer 3',
    });
    expect(killed().judge('not-reported', { about: ['peer 2'] })).toMatchObject({
      verdict: 'fail',
      saw: 'peer 1 reported peer 2 as dead, after its process had ended',
    });
  });

  test('says since when it holds if there was an earlier report', () => {
    const parameters = { about: ['peer 2'], sinceMs: 7_000 };
    expect(killed().start('peer 2').wait(9_000).judge('not-reported', parameters).saw).toBe(
      'no peer reported peer 2 after 7.0 s',
    );
  });

  expectVerdict('not-reported', 'unknown', 'a cut kept a logged report from the seeds', (run) => {
    run.start().add({ kind: 'cut', between: ['peer 1', 'seed 1'] });
    run.wait(9_000).log('peer 1', 'reported', { about: 'peer 2' });
  });
});

describe('during a cut', () => {
  const send = (run: HistoryBuilder, ...between: [string, string]): HistoryBuilder => {
    chain(run.add({ kind: 'cut', between }));
    return run.gossip('peer 1', 'peer 2', id).gossip('peer 2', 'peer 1', '2.5 ip 6002 1');
  };
  const about = { about: ['peer 1'] };
  const reaches = 'gossip-reaches-everyone';

  expectVerdict(
    reaches,
    'unknown',
    'a message has reached only the peers that no cut concerns',
    (run) => send(run, 'peer 1', 'peer 3').wait(9_000),
    about,
  );
  expectVerdict(
    reaches,
    'fail',
    'a message misses a peer that is only cut off from a seed',
    (run) => send(run, 'seed 1', 'peer 3').wait(9_000),
    about,
  );
  expectVerdict('overlay-connected', 'fail', 'a peer goes on sending into the cut', (run) => {
    chain(run);
    run.add({ kind: 'cut', between: ['peer 2', 'peer 3'] }).gossip('peer 2', 'peer 3', id, 0);
  });
});

expectVerdict('removed', 'unknown', 'the seed had never known the reported peer', (run) => {
  run.start().kill('peer 2').report('peer 1', 'seed 1', 'peer 2');
  run.wait(3_000).requestList('seed 1', 'peer 1');
});

expectVerdict(
  'listed',
  'unknown',
  'the only list is older than the removal of the peer',
  (run) => {
    run.start().register('peer 1', 'seed 1');
    run
      .requestList('seed 1', 'peer 1')
      .kill('peer 1')
      .log('seed 1', 'removed', { about: 'peer 1' });
  },
  { about: ['peer 1'] },
);

expectVerdict(
  'living-stay-listed',
  'pass',
  'a seed obeys an early report of a frozen peer',
  (run) => {
    run.start().wait(20_000).requestList('seed 1', 'peer 1', 'peer 2');
    run.add({ kind: 'stopped', node: 'peer 2' }).wait(1_000).report('peer 1', 'seed 1', 'peer 2');
    run.add({ kind: 'continued', node: 'peer 2' }).wait(1_000).requestList('seed 1', 'peer 1');
  },
);

expectVerdict('answers-liveness', 'unknown', 'a peer answers every second request', (run) => {
  const { left } = chain(run);
  for (const isAnswered of [false, true, false, true]) {
    run.send('peer 1', 'peer 2', { kind: 'liveness-request' }, left);
    if (isAnswered) run.send('peer 2', 'peer 1', { kind: 'liveness-reply' }, left);
    run.wait(2_000);
  }
});

expectVerdict('reports-once', 'unknown', 'a frozen peer is reported again and again', (run) => {
  run.start().add({ kind: 'stopped', node: 'peer 2' });
  for (let report = 0; report < 4; report += 1)
    run.wait(6_000).report('peer 1', 'seed 1', 'peer 2');
});

describe("Hearsay's repair", () => {
  test.each([
    `Compare:1.000:2.000::${Array(16).fill('0123abcd')}`,
    'Holding:1.000:2.000:a:a123456789abcdef',
    'Offered:a123456789abcdef',
    'Wanted:a123456789abcdef',
    'Extensions:repair',
  ])('is read: %s', (text) => {
    expect(extensionMessageIn(text)?.kind).toBe('extension');
  });

  test.each([
    [id, 'pass'],
    ['another message', 'fail'],
  ])('sends a message again after a request for %s, which is a %s', (requested, verdict) => {
    const run = new HistoryBuilder();
    const { left, right } = chain(run);
    run.gossip('peer 1', 'peer 2', id, left).gossip('peer 2', 'peer 3', id, right);
    const wanted = [hash('sha256', requested).slice(0, 16)];
    run.send('peer 3', 'peer 2', { kind: 'extension', wanted }, right);
    expect(run.gossip('peer 2', 'peer 3', id, right).verdict('once-per-link')).toBe(verdict);
  });
});
