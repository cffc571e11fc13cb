/**
 * A missing log line loses a point only if no other line may say the same: an adapter knows the
 * wording that it has seen, and a program may have more.
 */
import { describe, expect, test } from 'vitest';
import { expectVerdict, HistoryBuilder } from './history-builder.js';

const id = '1770000001.5 127.0.0.1 6001 1';
const next = '1770000002.5 127.0.0.1 6001 2';

describe('a receipt without a known line (A14)', () => {
  const about = { about: ['peer 2'] };
  const logged = 'receipts-logged';
  /** Peer 2 gets two messages and writes down one as usual. */
  const deliver = (builder: HistoryBuilder, ...others: readonly string[]): HistoryBuilder => {
    builder.start().gossip('peer 1', 'peer 2', id).log('peer 2', 'received', { id });
    builder.gossip('peer 1', 'peer 2', next);
    for (const text of others) builder.log('peer 2', 'other', { text });
    return builder.wait(2_000).log('peer 2', 'neighbor', { about: 'peer 1' });
  };
  expectVerdict(
    logged,
    'unknown',
    'another line has the message',
    (builder) => deliver(builder, 'late: 1770000002.5:127.0.0.1:2'),
    about,
  );
  expectVerdict(
    logged,
    'fail',
    'the other line has another message',
    (builder) => deliver(builder, 'late: 1770000003.5:127.0.0.1:3'),
    about,
  );
  expectVerdict(
    logged,
    'fail',
    'such lines stand beside known receipts too',
    (builder) => deliver(builder, 'sent 1770000001.5:127.0.0.1:1', 'sent 1770000002.5:127.0.0.1:2'),
    about,
  );
  const silent = (builder: HistoryBuilder, text: string): HistoryBuilder =>
    builder
      .start()
      .gossip('peer 1', 'peer 2', id)
      .log('peer 2', 'other', { text })
      .wait(2_000)
      .log('peer 2', 'neighbor', { about: 'peer 1' });
  for (const check of ['receipts-name-sender', 'receipts-have-time'] as const) {
    const whole = `10:00:00 <${id}> from 127.0.0.1`;
    expectVerdict(check, 'pass', 'an unknown line has all fields', (b) => silent(b, whole), about);
    expectVerdict(check, 'fail', 'no line has the message', (b) => silent(b, '10:00'), about);
  }
  const timed = 'receipts-have-time';
  expectVerdict(timed, 'fail', 'an unknown line has no time', (b) => silent(b, `<${id}>`), about);
  const clocked = '10:00:00 127.0.0.1 6001 1';
  for (const [verdict, text] of [
    ['fail', `got ${clocked}`],
    ['unknown', `10:00:00 got ${clocked}`],
  ] as const) {
    const build = (builder: HistoryBuilder) =>
      builder
        .start()
        .gossip('peer 1', 'peer 2', clocked)
        .log('peer 2', 'received', { id: clocked, text });
    expectVerdict(timed, verdict, `a template without a time matches "${text}"`, build, about);
  }
});

describe('a seed without a known line (A13)', () => {
  const about = { about: ['seed 1'] };
  const register = (builder: HistoryBuilder): HistoryBuilder => {
    builder.start().register('peer 1', 'seed 1');
    builder.log('seed 1', 'registered', { about: 'peer 1' });
    builder.register('peer 2', 'seed 1');
    return builder;
  };
  expectVerdict(
    'registrations-logged',
    'unknown',
    'another line names the peer',
    (builder) =>
      register(builder)
        .log('seed 1', 'other', { peers: ['peer 2'] })
        .wait(2_000),
    about,
  );
  expectVerdict(
    'registrations-logged',
    'fail',
    'a line with the same words is about each peer',
    (builder) =>
      register(builder)
        .log('seed 1', 'other', { peers: ['peer 1'], text: 'bye 6001' })
        .log('seed 1', 'other', { peers: ['peer 2'], text: 'bye 6002' })
        .wait(2_000),
    about,
  );
});

test('a pattern that fits no registration is shown the line that may be one (A13)', () => {
  const builder = new HistoryBuilder().start();
  for (const peer of ['peer 1', 'peer 2'] as const) {
    builder.register(peer, 'seed 1');
    builder.log('seed 1', 'other', { peers: [peer], text: `hello ${peer}` });
  }
  const result = builder.wait(2_000).judge('registrations-logged', { about: ['seed 1'] });
  expect(result).toMatchObject({
    verdict: 'unknown',
    saw: expect.stringContaining('unless a line does that the adapter has no pattern for'),
    evidence: [{ kind: 'logged', text: 'hello peer 1' }, {}],
  });
});

describe('a report of a death without a known line (A13, A14)', () => {
  const report = (builder: HistoryBuilder, ...misses: readonly string[]): HistoryBuilder => {
    builder.start().log('seed 1', 'registered', { about: 'peer 1' }).kill('peer 2');
    for (const text of misses)
      builder.wait(2_000).log('peer 1', 'other', { peers: ['peer 2'], text });
    builder.report('peer 1', 'seed 1', 'peer 2').log('seed 1', 'dead-heard', { about: 'peer 2' });
    return builder.wait(2_000).log('peer 1', 'made');
  };
  const dead = 'dead-messages-logged';
  expectVerdict(dead, 'unknown', 'another line names the dead node at that time', (builder) =>
    report(builder, 'miss 1', 'miss 2', 'gone'),
  );
  expectVerdict(dead, 'fail', 'the other lines tell of misses', (builder) =>
    report(builder, 'miss 1', 'miss 2', 'miss 3'),
  );
});

describe('a list without a known line (A14)', () => {
  const about = { about: ['peer 1'] };
  const lists = (builder: HistoryBuilder, ...peers: readonly string[]): HistoryBuilder => {
    builder.start().register('peer 1', 'seed 1', 'peer 2', 'peer 3');
    return builder.log('peer 1', 'neighbor', { about: 'peer 2' }).log('peer 1', 'other', { peers });
  };
  expectVerdict(
    'lists-logged',
    'unknown',
    'another line has all its peers',
    (builder) => lists(builder, 'peer 2', 'peer 3'),
    about,
  );
  expectVerdict(
    'lists-logged',
    'fail',
    'another line has one of them',
    (builder) => lists(builder, 'peer 2'),
    about,
  );
});
