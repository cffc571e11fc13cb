import { noConnection } from '@hearsay/grader/history/run-event';
import { describe } from 'vitest';
import { expectVerdict, type HistoryBuilder } from './history-builder.js';

const noLogEvents = { seed: new Set<never>(), peer: new Set<never>(), never: new Set<never>() };
const id = '1.5 ip 1 1';
const about = { about: ['peer 2'] };

/** A message reaches peer 2, which has time to log it, and later logs something else. */
function deliverMessage(
  builder: HistoryBuilder,
  line?: Parameters<HistoryBuilder['log']>[2],
): HistoryBuilder {
  builder.start().gossip('peer 1', 'peer 2', id);
  if (line !== undefined) builder.log('peer 2', 'received', line);
  return builder.wait(2_000).log('peer 2', 'neighbor', { about: 'peer 1' });
}

describe('A14: a receipt', () => {
  const logged = 'receipts-logged';
  expectVerdict(
    logged,
    'pass',
    'there is a line for the message',
    (builder) => deliverMessage(builder, { id }),
    about,
  );
  expectVerdict(
    logged,
    'fail',
    'there is no line for the message',
    (builder) => deliverMessage(builder),
    about,
  );
  expectVerdict(
    logged,
    'unknown',
    'the peer has logged nothing since, and may do so when it ends',
    (builder) => builder.start().gossip('peer 1', 'peer 2', id).wait(2_000),
    about,
  );
  expectVerdict(
    logged,
    'unknown',
    'no line contains a message that was sent',
    (builder) => deliverMessage(builder, { id: '7' }),
    about,
  );
  expectVerdict(
    logged,
    'unknown',
    'the adapter has no pattern for the lines',
    (builder) => deliverMessage(builder).withFrame({ logs: noLogEvents }),
    about,
  );

  const onceOnly = 'receipts-logged-once';
  expectVerdict(onceOnly, 'pass', 'the message is logged once', (builder) =>
    deliverMessage(builder, { id }),
  );
  expectVerdict(onceOnly, 'fail', 'a copy is logged too', (builder) =>
    deliverMessage(builder, { id }).log('peer 2', 'received', { id }),
  );
  expectVerdict(onceOnly, 'pass', 'the peer was restarted', (builder) =>
    deliverMessage(builder, { id })
      .kill('peer 2')
      .start('peer 2')
      .log('peer 2', 'received', { id }),
  );
  expectVerdict(onceOnly, 'pass', 'the same line is in two files', (builder) =>
    deliverMessage(builder, { id }).add({
      kind: 'logged',
      node: 'peer 2',
      event: 'received',
      id,
      file: 'screen',
      line: 1,
      text: '',
    }),
  );
  const onScreen = { kind: 'logged', node: 'peer 2', event: 'received', file: 'screen' } as const;
  expectVerdict(
    onceOnly,
    'pass',
    'each copy is printed, and only the first is in the file',
    (builder) =>
      deliverMessage(builder, { id })
        .add({ ...onScreen, id, line: 1, text: '' })
        .add({ ...onScreen, id, line: 2, text: '' }),
  );
  expectVerdict(onceOnly, 'unknown', 'there is no line', (builder) => deliverMessage(builder));

  const sender = 'receipts-name-sender';
  expectVerdict(
    sender,
    'pass',
    'the line names the sender',
    (builder) => deliverMessage(builder, { id, from: 'peer 1' }),
    about,
  );
  expectVerdict(
    sender,
    'fail',
    'the line names no node',
    (builder) => deliverMessage(builder, { id }),
    about,
  );
  expectVerdict(
    sender,
    'pass',
    'the line in the file names the sender, and the printed one does not',
    (builder) =>
      deliverMessage(builder, { id, from: 'peer 1' }).add({ ...onScreen, id, line: 1, text: '' }),
    about,
  );
  expectVerdict(
    sender,
    'pass',
    'the line names only an IP',
    (builder) => deliverMessage(builder, { id, from: '10.0.0.1' }),
    about,
  );
  expectVerdict(
    sender,
    'fail',
    'the line names the author instead of the sender',
    (builder) => {
      builder.start();
      for (const message of ['1.5 ip 3 1', '2.5 ip 3 2']) {
        builder.gossip('peer 3', 'peer 1', message).gossip('peer 1', 'peer 2', message);
        builder.log('peer 2', 'received', { id: message, from: 'peer 3' });
      }
    },
    about,
  );
  expectVerdict(
    sender,
    'fail',
    'datagrams come from ports of no known node',
    (builder) => {
      builder.start();
      for (const text of ['one', 'other']) {
        const said = { kind: 'said', connection: noConnection, nameless: true, text } as const;
        builder.add({
          ...said,
          from: 'peer 1',
          to: 'peer 2',
          message: { kind: 'gossip', id: text },
        });
        builder.log('peer 2', 'received', { id: text, from: 'localhost:40001' });
      }
    },
    about,
  );
  expectVerdict(sender, 'fail', 'there is no line', (builder) => deliverMessage(builder), about);

  const time = 'receipts-have-time';
  expectVerdict(
    time,
    'pass',
    'the line has a time',
    (builder) => deliverMessage(builder, { id, time: '12:00' }),
    about,
  );
  expectVerdict(
    time,
    'fail',
    'the line has no time',
    (builder) => deliverMessage(builder, { id }),
    about,
  );
  expectVerdict(
    time,
    'unknown',
    'part of the line could be a time',
    (builder) =>
      deliverMessage(builder).log('peer 2', 'received', { id, text: 'got it at 12:00:01' }),
    about,
  );

  const list = 'messages-in-list';
  expectVerdict(
    list,
    'pass',
    'there is an entry',
    (builder) => deliverMessage(builder).log('peer 2', 'ml-entry', { id }),
    about,
  );
  expectVerdict(list, 'fail', 'there is none', (builder) => deliverMessage(builder), about);
  expectVerdict(list, 'unknown', 'the peer knows no message', (builder) => builder.start(), about);
});

describe('A13: seeds write', () => {
  const seed = { about: ['seed 1'] };
  const registrations = 'registrations-logged';
  const register = (builder: HistoryBuilder): HistoryBuilder => {
    builder.start().register('peer 1', 'seed 1');
    return builder;
  };
  expectVerdict(
    registrations,
    'pass',
    'each registration has a line',
    (builder) => register(builder).log('seed 1', 'registered', { about: 'peer 1' }).wait(2_000),
    seed,
  );
  expectVerdict(
    registrations,
    'fail',
    'one registration has no line',
    (builder) => register(builder).log('seed 1', 'registered', { about: 'peer 2' }).wait(2_000),
    seed,
  );
  expectVerdict(
    registrations,
    'unknown',
    'the seed hung up without an answer, so it may not have heard the peer',
    (builder) => {
      builder.start().log('seed 1', 'registered', { about: 'peer 2' });
      const connection = builder.dial('peer 1', 'seed 1');
      builder.send('peer 1', 'seed 1', { kind: 'register', peer: 'peer 1' }, connection);
      builder.hangUp(connection, 'seed 1', 'peer 1').wait(2_000);
    },
    seed,
  );
  expectVerdict(
    registrations,
    'pass',
    'one process logs for all seeds',
    (builder) => register(builder).log('seed 3', 'registered', { about: 'peer 1' }).wait(2_000),
    seed,
  );
  expectVerdict(
    registrations,
    'unknown',
    'no peer has registered',
    (builder) => builder.start(),
    seed,
  );

  const dead = 'dead-messages-logged';
  const report = (builder: HistoryBuilder): HistoryBuilder =>
    builder
      .start()
      .log('seed 1', 'registered', { about: 'peer 1' })
      .kill('peer 2')
      .wait(8_000)
      .report('peer 1', 'seed 1', 'peer 2')
      .wait(2_000)
      .log('peer 1', 'made');
  expectVerdict(dead, 'pass', 'both sides have a line', (builder) =>
    report(builder)
      .log('peer 1', 'reported', { about: 'peer 2' })
      .log('seed 1', 'dead-heard', { about: 'peer 2' }),
  );
  expectVerdict(dead, 'fail', 'the seed has none', (builder) =>
    report(builder).log('peer 1', 'reported', { about: 'peer 2' }),
  );
  expectVerdict(dead, 'fail', 'the peer has none', (builder) =>
    report(builder).log('seed 1', 'dead-heard', { about: 'peer 2' }),
  );
  expectVerdict(dead, 'unknown', 'no dead-node message was sent', (builder) =>
    builder.start().kill('peer 2'),
  );
});

describe('A14: a peer that is cut off', () => {
  const cutOff = 'cut-off-logged';

  /** The only neighbor of peer 2 dies. */
  function lose(builder: HistoryBuilder): HistoryBuilder {
    builder.start().connect('peer 1', 'peer 2');
    return builder.kill('peer 1').wait(1_000);
  }

  expectVerdict(cutOff, 'pass', 'the peer logs it', (builder) =>
    lose(builder).log('peer 2', 'cut-off'),
  );
  expectVerdict(cutOff, 'fail', 'the peer does not log it', lose);
  expectVerdict(
    cutOff,
    'pass',
    "the peer logs it before the grader notices the neighbor's exit",
    (builder) => {
      builder.start().connect('peer 1', 'peer 2');
      builder.log('peer 2', 'cut-off').kill('peer 1').wait(1_000);
    },
    { sinceMs: 500 },
  );
  expectVerdict(cutOff, 'fail', 'the peer logged it only before it had a neighbor', (builder) => {
    builder.start().log('peer 2', 'cut-off');
    builder.connect('peer 1', 'peer 2');
    builder.kill('peer 1').wait(1_000);
  });
  expectVerdict(cutOff, 'pass', 'the peer still sends to the dead neighbor', (builder) => {
    lose(builder).gossip('peer 2', 'peer 1', id).log('peer 2', 'cut-off');
  });
  expectVerdict(cutOff, 'unknown', 'the adapter has no pattern for the line', (builder) =>
    lose(builder).withFrame({ logs: noLogEvents }),
  );
  expectVerdict(cutOff, 'unknown', 'the peer has another neighbor', (builder) => {
    builder.start().connect('peer 2', 'peer 3');
    lose(builder);
  });
});
