/** A crash, a refusal or a false report costs only its own points, and hides no evidence. */
import { describe, expect, test } from 'vitest';
import { chain, expectVerdict, HistoryBuilder } from './history-builder.js';

const id = '1770000000.5 127.0.0.1 6001 1';

function exit(builder: HistoryBuilder, how: string, ...nodes: string[]): HistoryBuilder {
  for (const node of nodes) builder.add({ kind: 'ended', node, asked: false, how });
  return builder;
}

/** Peer 3 sends a connect request, and the function returns its connection. */
function request(builder: HistoryBuilder, to: string): number {
  const connection = builder.dial('peer 3', to);
  builder.send('peer 3', to, { kind: 'connect', peer: 'peer 3' }, connection);
  return connection;
}

describe('what the peers did before they all crashed', () => {
  function crashed(before: (builder: HistoryBuilder) => unknown = () => {}): HistoryBuilder {
    const builder = new HistoryBuilder();
    const { left, right } = chain(builder);
    builder.gossip('peer 1', 'peer 2', id, left).log('peer 2', 'received', { id, from: 'peer 1' });
    before(
      builder
        .gossip('peer 2', 'peer 3', id, right)
        .log('peer 3', 'received', { id, from: 'peer 2' }),
    );
    return exit(builder.wait(3_000), 'exit code 1', 'peer 1', 'peer 2', 'peer 3').wait(9_000);
  }

  test.each(['once-per-link', 'not-back-to-sender', 'receipts-name-sender'] as const)(
    'earns `%s`',
    (check) => expect(crashed().verdict(check)).toBe('pass'),
  );

  test.each(['receipts-have-time', 'not-reported'] as const)('fails `%s` by itself', (check) => {
    const result = crashed((builder) => builder.report('peer 1', 'seed 1', 'peer 3')).judge(check);
    expect([result.verdict, result.isCrash]).toEqual(['fail', undefined]);
  });

  test.each(['not-reported', 'gossip-count', 'asks-neighbors'] as const)(
    'does not decide `%s`, which needed more time',
    (check) => expect(crashed().judge(check).isCrash).toBe(true),
  );
});

describe('a peer that exits', () => {
  const runs = 'keeps-running';
  const refused = (builder: HistoryBuilder): HistoryBuilder =>
    builder.start().send('peer 1', 'peer 3', { kind: 'refused' }, request(builder, 'peer 1'));
  for (const [how, verdict] of [
    ['exit code 0', 'pass'],
    ['exit code 1; it had printed: Error: no peer has room', 'pass'],
    ['exit code 1; it had printed: IndexError: list index out of range', 'fail'],
    ['exit code 139', 'fail'],
    ['SIGSEGV', 'fail'],
  ] as const) {
    expectVerdict(runs, verdict, `a refusal leads to ${how}`, (builder) =>
      exit(refused(builder), how, 'peer 3'),
    );
  }
  expectVerdict(runs, 'fail', 'a refusal leads to a traceback', (builder) => {
    refused(builder).add({ kind: 'errored', node: 'peer 3', text: 'Full', printedAt: 'out:1' });
    exit(builder, 'exit code 1', 'peer 3');
  });
  expectVerdict(runs, 'fail', 'another peer had accepted it', (builder) => {
    refused(builder).connect('peer 3', 'peer 2');
    exit(builder, 'exit code 0', 'peer 3');
  });
  expectVerdict(runs, 'pass', 'a seed has rejected it', (builder) => {
    builder.start().send('seed 1', 'peer 3', { kind: 'other' }, undefined, 'REJECTED');
    exit(builder, 'exit code 1', 'peer 3');
  });
  expectVerdict(runs, 'pass', 'the seeds have no majority', (builder) =>
    exit(builder.start().kill('seed 1').kill('seed 2'), 'exit code 1', 'peer 3'),
  );
  expectVerdict(runs, 'fail', 'only one of three seeds is down', (builder) =>
    exit(builder.start().kill('seed 1'), 'exit code 1', 'peer 3'),
  );
  test('after a refusal has found no neighbor, which is no crash', () => {
    const builder = exit(refused(new HistoryBuilder()), 'exit code 0', 'peer 3');
    const { verdict, isCrash } = builder.judge('has-neighbors', { about: ['peer 3'] });
    expect([verdict, isCrash]).toEqual(['fail', undefined]);
  });
});

describe('a newcomer that never listens (A5, A6)', () => {
  const start = (builder: HistoryBuilder): HistoryBuilder => {
    builder.start('seed 1', 'peer 1', 'peer 2').connect('peer 2', 'peer 1');
    builder.add({ kind: 'started', node: 'peer 3' }).register('peer 3', 'seed 1', 'peer 1');
    return builder;
  };
  for (const check of ['overlay-connected', 'has-neighbors', 'degrees-unequal'] as const) {
    expectVerdict(check, 'fail', 'it still waits for the answer of a peer', (builder) => {
      request(start(builder), 'peer 1');
      builder.wait(9_000);
    });
    expectVerdict(check, 'unknown', 'it has got all its answers', (builder) => {
      start(builder).connect('peer 3', 'peer 1');
      builder.wait(9_000);
    });
  }
});

describe('a program that has no message for a refusal (A5)', () => {
  const check = 'refusal-is-no-neighbor';
  const hungUp = (builder: HistoryBuilder): HistoryBuilder => {
    chain(builder.withFrame({ canRefuse: false }));
    return builder.hangUp(request(builder, 'guest 1'), 'guest 1', 'peer 3').wait(3_000);
  };
  expectVerdict(check, 'pass', 'its peer leaves a guest alone that has not accepted it', hungUp);
  test('is not blamed if its peer goes on sending to that guest', () => {
    const builder = hungUp(new HistoryBuilder()).gossip('peer 3', 'guest 1', id);
    expect(builder.judge(check)).toMatchObject({ verdict: 'unknown', isNotApplicable: true });
  });
});

describe('a seed that obeys a false report (A12)', () => {
  function obeyed(dead: string | undefined, ...reporters: string[]): HistoryBuilder {
    const builder = new HistoryBuilder().start();
    builder.register('peer 2', 'seed 1');
    builder.wait(20_000).requestList('seed 1', 'peer 1', 'peer 2');
    for (const reporter of reporters) builder.report(reporter, 'seed 1', dead);
    return builder.log('seed 1', 'removed', { about: 'peer 2' }).requestList('seed 1', 'peer 1');
  }

  test('loses no points, and the peer loses its own', () => {
    const checks = ['living-stay-listed', 'listed', 'not-reported'] as const;
    const verdicts = checks.map((one) =>
      obeyed('peer 2', 'peer 1').verdict(one, { about: ['peer 2'] }),
    );
    expect(verdicts).toEqual(['pass', 'unknown', 'fail']);
  });

  test('keeps its points if the report has no port, and the peer still loses its own', () => {
    const builder = obeyed(undefined, 'peer 1');
    expect([builder.verdict('living-stay-listed'), builder.verdict('not-reported')]).toEqual([
      'pass',
      'fail',
    ]);
  });

  test('fails if it removes another peer than the reported one', () => {
    expect(obeyed('peer 3', 'peer 1').verdict('living-stay-listed')).toBe('fail');
  });

  test('fails where the scenario forges a report to test it (A15)', () => {
    expect(obeyed('peer 2', 'guest 1', 'peer 1').verdict('living-stay-listed')).toBe('fail');
  });
});
