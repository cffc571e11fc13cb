/** No points are lost on one witness, none twice for a crash, and none are given undeservedly. */
import { describe, expect, test } from 'vitest';
import { chain, expectVerdict, HistoryBuilder } from './history-builder.js';

const crash = (builder: HistoryBuilder, node: string): HistoryBuilder =>
  builder.add({ kind: 'ended', node, asked: false, how: 'exit code 1' });

describe('a second witness', () => {
  test('a failure is open, and says why, if a seed logs a registration that the wire lacks', () => {
    const builder = new HistoryBuilder().start();
    builder.log('seed 1', 'registered', { about: 'peer 1' }).wait(9_000);
    expect(builder.judge('registers-with-majority')).toMatchObject({
      verdict: 'unknown',
      doubt: 'the wire lacks the registration of peer 1 that seed 1 logged',
    });
  });

  expectVerdict(
    'has-neighbors',
    'unknown',
    'a lone peer logs the message of another',
    (builder) => {
      builder.start().gossip('peer 1', 'peer 2', '1.5 a', builder.connect('peer 1', 'peer 2'));
      builder.log('peer 3', 'received', { id: '1.5 a' });
    },
  );

  for (const [verdict, peers] of [
    ['unknown', ['peer 2']],
    ['fail', []],
  ] as const) {
    const when = `the wire has no report, and a seed's line names ${peers[0] ?? 'no peer'}`;
    expectVerdict('reports-dead', verdict, when, (builder) => {
      chain(builder);
      builder.kill('peer 2').wait(6_000).log('seed 1', 'other', { peers }).wait(9_000);
    });
  }

  for (const check of ['asks-neighbors', 'reports-dead'] as const) {
    test(`${check} is open if the peers ping an IP that all nodes share`, () => {
      const builder = new HistoryBuilder();
      chain(builder);
      builder.kill('peer 3').wait(20_000);
      expect(builder.judge(check).verdict).toBe('fail');
      builder.add({ kind: 'pinged', node: 'peer 2', whom: '127.0.0.1', answered: true });
      expect(builder.judge(check)).toMatchObject({
        verdict: 'unknown',
        doubt: 'peer 2 pings 127.0.0.1, which is not the IP of one node',
      });
    });
  }

  expectVerdict(
    'not-reported',
    'fail',
    'a peer that pings a shared IP reports a live one',
    (builder) => {
      chain(builder);
      builder.add({ kind: 'pinged', node: 'peer 2', whom: '127.0.0.1', answered: true });
      builder.wait(20_000).report('peer 2', 'seed 1', 'peer 3');
    },
  );

  for (const [verdict, reporter, other] of [
    ['unknown', 'guest 1', []],
    ['fail', 'peer 2', []],
    ['fail', 'guest 1', ['peer 1']],
  ] as const) {
    const when = `one seed ignores ${reporter}, and the other lists ${other[0] ?? 'no peer'}`;
    expectVerdict('removed', verdict, when, (builder) => {
      builder.start().register('peer 1', 'seed 1');
      builder.register('peer 1', 'seed 2');
      builder.kill('peer 1').report(reporter, 'seed 1', 'peer 1');
      builder.report('peer 2', 'seed 2', 'peer 1').wait(9_000);
      builder.requestList('seed 1', 'peer 1').requestList('seed 2', ...other);
    });
  }

  const listed = (builder: HistoryBuilder): HistoryBuilder => {
    builder.start().register('peer 1', 'seed 1');
    return builder.requestList('seed 1', 'peer 1').wait(3_000);
  };
  const stay = 'living-stay-listed';
  expectVerdict(stay, 'unknown', 'a list has an unknown address in place of the peer', (builder) =>
    listed(builder).requestList('seed 1', '127.0.0.1:4000'),
  );
  expectVerdict(stay, 'pass', 'a later list contradicts the line about a removal', (builder) =>
    listed(builder)
      .log('seed 1', 'removed', { about: 'peer 1' })
      .wait(3_000)
      .requestList('seed 1', 'peer 1'),
  );
  test("a seed's own line about the removal of a live peer counts on any machine", () => {
    const builder = listed(new HistoryBuilder()).log('seed 1', 'removed', { about: 'peer 1' });
    expect(builder.judge(stay)).toMatchObject({ verdict: 'fail', isLoadIndependent: true });
  });
  test('a busy machine may explain that removal if the seed has probed the peer', () => {
    const builder = listed(new HistoryBuilder());
    builder.dial('seed 1', 'peer 1');
    const result = builder.wait(1_500).log('seed 1', 'removed', { about: 'peer 1' }).judge(stay);
    expect([result.verdict, result.isLoadIndependent]).toEqual(['fail', undefined]);
  });
  expectVerdict(
    'removed',
    'unknown',
    'a seed logs the removal and still lists the peer',
    (builder) => {
      listed(builder).kill('peer 1').report('peer 2', 'seed 1', 'peer 1');
      builder
        .log('seed 1', 'removed', { about: 'peer 1' })
        .wait(3_000)
        .requestList('seed 1', 'peer 1');
    },
  );
  test('a late report about a restarted peer is blamed on its reporter', () => {
    const builder = listed(new HistoryBuilder()).kill('peer 1').wait(5_000).start('peer 1');
    builder.register('peer 1', 'seed 1');
    builder.report('peer 2', 'seed 1', 'peer 1').requestList('seed 1');
    expect(builder.judge('listed', { about: ['peer 1'] })).toMatchObject({
      verdict: 'unknown',
      saw: 'peer 2 reported peer 1 as dead, which the seeds may obey; peer 1 is on 0 of 1 list',
    });
  });
});

describe('a crash', () => {
  test.each(['overlay-connected', 'few-neighbors'] as const)(
    'does not help to pass `%s`',
    (name) => {
      const builder = new HistoryBuilder();
      builder.gossip('peer 1', 'peer 2', '1.5 a', chain(builder).left);
      expect(builder.verdict(name)).toBe('pass');
      expect(crash(builder, 'peer 3').judge(name)).toMatchObject({
        verdict: 'fail',
        isCrash: true,
        saw: 'peer 3 exited without being told to',
      });
    },
  );

  test('does not excuse a forbidden message', () => {
    const builder = new HistoryBuilder();
    const { left } = chain(builder);
    builder.gossip('peer 1', 'peer 2', '1.5 a', left).gossip('peer 1', 'peer 2', '1.5 a', left);
    expect(crash(builder, 'seed 1').judge('once-per-link').saw).toMatch(/twice/);
  });
});

describe('a peer that registers over one connection', () => {
  for (const [verdict, when] of [
    ['pass', 'keeps'],
    ['fail', 'closes'],
  ] as const) {
    expectVerdict('keeps-seed-connections', verdict, `it ${when} a second one`, (builder) => {
      builder.start().hangUp(builder.register('peer 1', 'seed 1'), 'peer 1', 'seed 1');
      const second = builder.wait(3_000).dial('peer 1', 'seed 1');
      if (when === 'closes') builder.hangUp(second, 'peer 1', 'seed 1');
      builder.wait(5_000);
    });
  }
});

describe('undeserved points', () => {
  for (const [verdict, timeOf] of [
    ['fail', (second: number) => `10:00:${second}`],
    ['pass', (second: number) => `10:00:${second}.25`],
  ] as const) {
    expectVerdict(
      'messages-distinct',
      verdict,
      `messages are a word and ${timeOf(10)}`,
      (builder) => {
        chain(builder);
        for (const second of [10, 15, 20]) {
          builder.gossip('peer 1', 'peer 2', `${timeOf(second)} moo`);
          builder.gossip('peer 3', 'peer 2', `${timeOf(second + 1)} moo`);
        }
      },
    );
  }

  for (const [verdict, refusing] of [
    ['fail', ['peer 3', 'guest 1']],
    ['unknown', ['guest 1']],
  ] as const) {
    const when = `a peer ignores that ${refusing.join(' and ')} hung up on its request`;
    expectVerdict('refusal-is-no-neighbor', verdict, when, (builder) => {
      chain(builder);
      for (const other of refusing) {
        const connection = builder.dial('peer 1', other);
        builder.send('peer 1', other, { kind: 'connect', peer: 'peer 1' }, connection);
        builder.hangUp(connection, other, 'peer 1');
      }
      builder.wait(2_000).gossip('peer 1', 'guest 1', '1.5 a');
    });
  }

  test('links that carry messages one way cannot show an echo', () => {
    const builder = new HistoryBuilder().start();
    builder.gossip('peer 1', 'peer 2', '1.5 a').gossip('peer 2', 'peer 3', '1.5 a');
    expect(builder.judge('not-back-to-sender').isNotApplicable).toBe(true);
  });

  for (const [verdict, guestOf] of [
    ['fail', () => 3],
    ['unknown', (peer: number) => 1 + (peer % 3)],
  ] as const) {
    const when = `four peers dial guests ${[1, 2, 3, 4].map(guestOf)} of three lists`;
    expectVerdict('takes-the-union', verdict, when, (builder) => {
      builder.withFrame({ nodes: new HistoryBuilder({ peers: 4, guests: 3 }).frame.nodes }).start();
      for (const peer of [1, 2, 3, 4]) {
        for (const seed of [1, 2, 3])
          builder.register(`peer ${peer}`, `seed ${seed}`, `guest ${seed}`);
        builder.connect(`peer ${peer}`, `guest ${guestOf(peer)}`);
      }
    });
  }
});

test('the evidence of many duplicates shows both copies of each', () => {
  const builder = new HistoryBuilder();
  const { left } = chain(builder);
  for (let number = 0; number < 20; number += 1)
    builder.gossip('peer 1', 'peer 2', `1.5 m${number >> 1}`, left);
  const texts = builder.judge('once-per-link').evidence.map((one) => 'text' in one && one.text);
  expect(texts).toEqual([0, 0, 1, 1, 2, 2, 3, 3].map((number) => `1.5 m${number}`));
});

test('a peer without a limit for its messages is told so', () => {
  const builder = new HistoryBuilder();
  builder.withFrame({ timing: { ...builder.frame.timing, gossipCount: 0 } });
  const { left } = chain(builder);
  for (const number of [1, 2, 3, 4]) builder.gossip('peer 1', 'peer 2', `1.5 m${number}`, left);
  expect(builder.judge('gossip-count')).toMatchObject({
    saw: 'peer 1 generated 4 of 3 messages, and has no limit',
    isLoadIndependent: true,
  });
});

describe('neighbors that have exchanged no gossip yet', () => {
  for (const [verdict, when] of [
    ['pass', 'stays open'],
    ['fail', 'is closed'],
  ] as const) {
    expectVerdict('has-neighbors', verdict, `a connection without a message ${when}`, (builder) => {
      const connection = builder.start('peer 1', 'peer 2').dial('peer 2', 'peer 1');
      if (verdict === 'fail') builder.hangUp(connection, 'peer 2', 'peer 1');
      builder.wait(5_000);
    });
  }
  for (const [verdict, ms] of [
    ['unknown', 5_000],
    ['fail', 9_000],
  ] as const) {
    expectVerdict(
      'has-neighbors',
      verdict,
      `peers connect after 8 s, and a late one has run ${ms} ms`,
      (builder) => {
        builder.start('peer 1', 'peer 2').wait(8_000).connect('peer 2', 'peer 1');
        builder.start('peer 3').wait(ms);
      },
    );
  }
});
