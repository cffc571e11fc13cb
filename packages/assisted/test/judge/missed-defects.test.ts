/** Defects that look right in part: the first half of a rule is followed, the second is not. */
import { describe, expect, test } from 'vitest';
import { chain, expectVerdict, HistoryBuilder } from './history-builder.js';

describe('a message that is sent back (A8)', () => {
  const back = 'not-back-to-sender';
  const id = '1.5 ip 1 1';

  /** Peer 1, the author, gives the message to both others, who are neighbors too. */
  function triangle(builder: HistoryBuilder) {
    builder.start();
    const connections = {
      toTwo: builder.connect('peer 1', 'peer 2'),
      toThree: builder.connect('peer 1', 'peer 3'),
      between: builder.connect('peer 2', 'peer 3'),
    };
    builder.wait(1_000).gossip('peer 1', 'peer 2', id, connections.toTwo);
    builder.gossip('peer 1', 'peer 3', id, connections.toThree);
    return connections;
  }

  expectVerdict(back, 'fail', 'a copy crossed before the author got it back', (builder) => {
    const { toTwo, between } = triangle(builder);
    builder.gossip('peer 2', 'peer 3', id, between).gossip('peer 3', 'peer 2', id, between);
    builder.gossip('peer 2', 'peer 1', id, toTwo);
  });
  expectVerdict(back, 'fail', 'it returns to both neighbors that it came from', (builder) => {
    const { toTwo, between } = triangle(builder);
    builder.gossip('peer 3', 'peer 2', id, between).gossip('peer 2', 'peer 3', id, between);
    builder.gossip('peer 2', 'peer 1', id, toTwo);
  });
  expectVerdict(back, 'pass', 'one of two copies may have been read first', (builder) => {
    const { toTwo, between } = triangle(builder);
    builder.gossip('peer 3', 'peer 2', id, between).gossip('peer 2', 'peer 1', id, toTwo);
  });
});

describe('a death that is reported again and again (A11)', () => {
  const once = 'reports-once';

  function report(builder: HistoryBuilder, times: number, seed = 'seed 1'): HistoryBuilder {
    builder.start().connect('peer 1', 'peer 2');
    builder.wait(5_000).kill('peer 2').wait(6_000);
    for (let time = 0; time < times; time += 1)
      builder.report('peer 1', seed, 'peer 2').wait(2_000);
    return builder;
  }

  expectVerdict(once, 'fail', 'a seed gets the same report at every interval', (builder) =>
    report(builder, 4),
  );
  expectVerdict(once, 'pass', 'a neighbor with two connections is reported twice', (builder) =>
    report(builder, 2),
  );
  expectVerdict(once, 'pass', 'each seed gets a report', (builder) => {
    report(builder, 1);
    for (const seed of ['seed 2', 'seed 3']) builder.report('peer 1', seed, 'peer 2');
  });
  expectVerdict(once, 'unknown', 'the seed was away in between', (builder) => {
    report(builder, 2).kill('seed 1').start('seed 1');
    builder.report('peer 1', 'seed 1', 'peer 2').report('peer 1', 'seed 1', 'peer 2');
  });
  expectVerdict(once, 'pass', 'the node died again after each report', (builder) => {
    report(builder, 1);
    for (let death = 0; death < 3; death += 1)
      builder.start('peer 2').kill('peer 2').wait(6_000).report('peer 1', 'seed 1', 'peer 2');
  });
  expectVerdict(once, 'unknown', 'there is no report', (builder) => report(builder, 0));

  test('the verdict says how often', () => {
    expect(report(new HistoryBuilder(), 4).judge(once).saw).toBe(
      'peer 1 reported peer 2 to seed 1 4 times',
    );
  });
});

describe('half a registration (A3, A4)', () => {
  /** Peer 1 registers with one seed in full; the second registration is up to the test. */
  function begin(builder: HistoryBuilder): number {
    builder.start().register('peer 1', 'seed 1', 'peer 2');
    const connection = builder.dial('peer 1', 'seed 3');
    builder.send('peer 1', 'seed 3', { kind: 'register', peer: 'peer 1' }, connection);
    return connection;
  }
  const about = { about: ['peer 1'] };

  expectVerdict('registers-with-majority', 'fail', 'it only connects to the others', (builder) => {
    builder.start('peer 1').register('peer 1', 'seed 1');
    builder.dial('peer 1', 'seed 2');
    builder.dial('peer 1', 'seed 3');
  });
  test('a peer that connects to seeds and does not register is told so', () => {
    const builder = new HistoryBuilder().start('peer 1');
    builder.register('peer 1', 'seed 1');
    builder.dial('peer 1', 'seed 2');
    expect(builder.judge('registers-with-majority').saw).toBe(
      'peer 1 registered with 1 of 3 seeds, though it connected to 2; a majority is 2',
    );
  });

  const hangUpEarly = (builder: HistoryBuilder): void => {
    const connection = begin(builder);
    builder.hangUp(connection, 'peer 1', 'seed 3');
    builder.send('seed 3', 'peer 1', { kind: 'list', peers: ['peer 2', 'peer 1'] }, connection);
    builder.wait(5_000);
  };
  expectVerdict('keeps-seed-connections', 'fail', 'the peer leaves before the list', hangUpEarly);
  expectVerdict('keeps-seed-connections', 'pass', 'it keeps those to a majority', (builder) => {
    hangUpEarly(builder);
    builder.register('peer 1', 'seed 2');
    builder.wait(5_000);
  });
  expectVerdict(
    'takes-the-union',
    'fail',
    'the peer never asks one of its seeds for the list',
    (builder) => {
      builder.send('seed 3', 'peer 1', { kind: 'registered' }, begin(builder)).wait(5_000);
    },
    about,
  );
  expectVerdict(
    'takes-the-union',
    'unknown',
    'the peer asks another seed for the list than the one that it registered with',
    (builder) => {
      const first = builder.start().dial('peer 1', 'seed 3');
      builder.send('peer 1', 'seed 3', { kind: 'register', peer: 'peer 1' }, first);
      builder.send('seed 3', 'peer 1', { kind: 'registered' }, first);
      const connection = builder.dial('peer 1', 'seed 2');
      builder.send('peer 1', 'seed 2', { kind: 'list-request' }, connection);
      builder.send('seed 2', 'peer 1', { kind: 'list', peers: ['peer 2'] }, connection).wait(5_000);
    },
    about,
  );
  expectVerdict(
    'takes-the-union',
    'unknown',
    'one of the seeds never answers',
    (builder) => {
      begin(builder);
      builder.wait(5_000);
    },
    about,
  );
});

test.each([
  ['after the peer had left', true],
  ['just before the peer left', false],
])('a list that came %s need not be logged', (_, isLate) => {
  const builder = new HistoryBuilder().start();
  builder.register('peer 1', 'seed 1', 'peer 2');
  const connection = builder.dial('peer 1', 'seed 2');
  builder.send('peer 1', 'seed 2', { kind: 'register', peer: 'peer 1' }, connection);
  if (isLate) builder.hangUp(connection, 'peer 1', 'seed 2');
  builder.send('seed 2', 'peer 1', { kind: 'list', peers: ['peer 3', 'peer 1'] }, connection);
  if (!isLate) builder.hangUp(connection, 'peer 1', 'seed 2');
  builder.log('peer 1', 'list', { peers: ['peer 2', 'peer 1'] });
  builder.log('peer 1', 'union', { peers: ['peer 2'] }).connect('peer 1', 'peer 2');
  builder.wait(5_000);
  expect(builder.verdict('lists-logged', { about: ['peer 1'] })).toBe('pass');
  expect(builder.verdict('takes-the-union', { about: ['peer 1'] })).toBe('unknown');
});

describe('a seed that hangs up (A3)', () => {
  const seeds = 'seeds-keep-connections';
  const hangUp = (builder: HistoryBuilder): HistoryBuilder => {
    const connection = builder.start().register('peer 1', 'seed 1');
    return builder.hangUp(connection, 'seed 1', 'peer 1');
  };
  expectVerdict(seeds, 'fail', 'it closes the connection after the list', (builder) =>
    hangUp(builder).wait(5_000),
  );
  expectVerdict(seeds, 'unknown', 'the peer closes it first', (builder) => {
    const connection = builder.start().register('peer 1', 'seed 1');
    builder.hangUp(connection, 'peer 1', 'seed 1').wait(5_000);
  });
  expectVerdict(seeds, 'pass', 'the peer was reported dead', (builder) => {
    const connection = builder.start().register('peer 1', 'seed 1');
    builder.report('peer 2', 'seed 1', 'peer 1').hangUp(connection, 'seed 1', 'peer 1').wait(5_000);
  });
  expectVerdict(seeds, 'pass', 'the peer has registered again since', (builder) => {
    const connection = builder.start().register('peer 1', 'seed 1');
    builder.register('peer 1', 'seed 1');
    builder.hangUp(connection, 'seed 1', 'peer 1').wait(5_000);
  });
  expectVerdict(seeds, 'unknown', 'no peer has registered', (builder) => builder.start());

  expectVerdict('keeps-seed-connections', 'unknown', 'seeds hang up on a peer', (builder) => {
    hangUp(builder);
    // It registers again, and then gives up.
    const again = builder.register('peer 1', 'seed 1');
    builder.hangUp(again, 'peer 1', 'seed 1').wait(5_000);
  });
});

test('a message in a row of peers is not taken for one that is sent back', () => {
  const builder = new HistoryBuilder();
  const { left, right } = chain(builder);
  builder.gossip('peer 1', 'peer 2', '1.5 ip 1 1', left);
  builder.gossip('peer 2', 'peer 3', '1.5 ip 1 1', right);
  expect(builder.verdict('not-back-to-sender')).toBe('pass');
});

describe('a dead peer on a list (A12)', () => {
  const stay = 'living-stay-listed';
  expectVerdict(stay, 'pass', 'the first peer gets no answer for an empty list', (builder) => {
    const connection = builder.start().dial('peer 1', 'seed 1');
    builder.send('peer 1', 'seed 1', { kind: 'register', peer: 'peer 1' }, connection);
    builder.register('peer 2', 'seed 1', 'peer 1');
    builder.wait(5_000);
  });
  /** Peer 3 dies while it is on the list of seed 1, and peer 2 is the next to ask for it. */
  function askAgain(builder: HistoryBuilder): number {
    builder.start().register('peer 1', 'seed 1');
    builder.register('peer 3', 'seed 1', 'peer 1');
    const connection = builder.kill('peer 3').dial('peer 2', 'seed 1');
    builder.send('peer 2', 'seed 1', { kind: 'register', peer: 'peer 2' }, connection);
    return connection;
  }

  expectVerdict(stay, 'fail', 'the next list is empty', (builder) => {
    const connection = askAgain(builder);
    builder.send('seed 1', 'peer 2', { kind: 'list', peers: ['peer 2'] }, connection);
  });
  expectVerdict(stay, 'fail', 'the next peer gets no list', (builder) => {
    askAgain(builder);
    builder.wait(5_000);
  });
  expectVerdict(stay, 'fail', 'the seed hangs up instead', (builder) => {
    builder.hangUp(askAgain(builder), 'seed 1', 'peer 2').wait(5_000);
  });
  expectVerdict(stay, 'pass', 'the next list has the dead peer too', (builder) => {
    const connection = askAgain(builder);
    const peers = ['peer 1', 'peer 3', 'peer 2'];
    builder.send('seed 1', 'peer 2', { kind: 'list', peers }, connection).wait(5_000);
  });
  expectVerdict(stay, 'pass', 'only the next answer cannot be read', (builder) => {
    const connection = askAgain(builder);
    builder.send('seed 1', 'peer 2', { kind: 'other' }, connection).wait(5_000);
  });
  expectVerdict(stay, 'pass', 'the next peer does not wait for the answer', (builder) => {
    builder.hangUp(askAgain(builder), 'peer 2', 'seed 1').wait(5_000);
  });
});
