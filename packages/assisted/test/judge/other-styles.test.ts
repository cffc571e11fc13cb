/**
 * Correct programs of other styles, each of which a careless check would accuse. The defect that
 * looks like it must still be found.
 */
import { describe } from 'vitest';
import { expectVerdict, type HistoryBuilder } from './history-builder.js';

const id = '1700000000.5 127.0.0.1 6001 1';
const about = { about: ['peer 2'] };

describe('both sides connect at once', () => {
  /** Two connections, each with its own request and answer. */
  function connectBoth(builder: HistoryBuilder): readonly [number, number] {
    builder.start();
    const both = [
      builder.connect('peer 1', 'peer 2'),
      builder.connect('peer 2', 'peer 1'),
    ] as const;
    builder.wait(1_000);
    return both;
  }
  const link = 'once-per-link';
  expectVerdict(link, 'pass', 'a message takes both connections', (builder) => {
    for (const connection of connectBoth(builder))
      builder.gossip('peer 1', 'peer 2', id, connection);
    builder.gossip('peer 2', 'peer 3', id);
  });
  expectVerdict(link, 'fail', 'a message takes one of them twice', (builder) => {
    const [connection] = connectBoth(builder);
    builder.gossip('peer 1', 'peer 2', id, connection).gossip('peer 1', 'peer 2', id, connection);
  });
  const back = 'not-back-to-sender';
  expectVerdict(back, 'pass', 'a message leaves by the other connection', (builder) => {
    const [one, other] = connectBoth(builder);
    builder.gossip('peer 1', 'peer 2', id, one).gossip('peer 2', 'peer 1', id, other);
  });
  expectVerdict(back, 'fail', 'a message leaves by the one that it came over', (builder) => {
    const [one] = connectBoth(builder);
    builder.gossip('peer 1', 'peer 2', id, one).gossip('peer 2', 'peer 1', id, one);
  });
  expectVerdict('has-neighbors', 'pass', 'one of two connections is closed again', (builder) => {
    const [one, other] = connectBoth(builder);
    builder.gossip('peer 1', 'peer 2', id, one).hangUp(other, 'peer 2', 'peer 1');
    builder.connect('peer 3', 'peer 1');
  });
});

describe('each message has its own connection', () => {
  const say = (builder: HistoryBuilder, from: string, to: string): void => {
    const connection = builder.dial(from, to);
    builder.gossip(from, to, id, connection).hangUp(connection, from, to);
  };
  expectVerdict('not-back-to-sender', 'fail', 'the author gets its message back', (builder) => {
    builder.start();
    say(builder, 'peer 1', 'peer 2');
    say(builder, 'peer 2', 'peer 1');
  });
  const tell = (builder: HistoryBuilder, from: string, to: string, sender: string): void => {
    const three = '1700000000.5 127.0.0.1 1';
    builder.send(from, to, { kind: 'gossip', id: three }, undefined, `${sender}>${three}`);
  };
  const back = 'not-back-to-sender';
  expectVerdict(back, 'fail', 'each message begins with its sender', (builder) => {
    builder.start();
    tell(builder, 'peer 1', 'peer 2', '127.0.0.1:6001');
    tell(builder, 'peer 2', 'peer 1', '127.0.0.1:6002');
  });
  expectVerdict(back, 'fail', 'a message does not tell who sent it', (builder) => {
    builder.start();
    tell(builder, 'peer 1', 'peer 2', '');
    tell(builder, 'peer 2', 'peer 1', '');
  });
  expectVerdict(back, 'fail', 'each message is confirmed on its connection', (builder) => {
    builder.start();
    for (const [from, to] of [
      ['peer 1', 'peer 2'],
      ['peer 2', 'peer 1'],
    ] as const) {
      const connection = builder.dial(from, to);
      builder.gossip(from, to, id, connection).send(to, from, { kind: 'chatter' }, connection);
      builder.hangUp(connection, from, to);
    }
  });
  expectVerdict('forwards-to-neighbors', 'pass', 'no connection stays open', (builder) => {
    builder.start();
    say(builder, 'peer 1', 'peer 2');
    say(builder, 'peer 2', 'peer 3');
    builder.wait(5_000);
  });
  expectVerdict('has-neighbors', 'pass', 'no connection stays open', (builder) => {
    builder.start();
    say(builder, 'peer 1', 'peer 2');
    say(builder, 'peer 2', 'peer 3');
  });
});

describe('a peer knows itself', () => {
  const self = 'no-self-neighbor';
  expectVerdict(self, 'unknown', 'it logs all peers of its list, itself included', (builder) => {
    builder.start().connect('peer 1', 'peer 2');
    for (const peer of ['peer 1', 'peer 2', 'peer 3'])
      builder.log('peer 1', 'neighbor', { about: peer });
  });
  expectVerdict(self, 'fail', 'it logs only those that it is connected to', (builder) => {
    builder.start().connect('peer 1', 'peer 2');
    for (const peer of ['peer 1', 'peer 2']) builder.log('peer 1', 'neighbor', { about: peer });
  });
});

describe('a log that is written late', () => {
  const deliver = (builder: HistoryBuilder): HistoryBuilder =>
    builder.start().gossip('peer 1', 'peer 2', id).wait(3_000);
  for (const check of [
    ...(['receipts-logged', 'messages-in-list', 'receipts-have-time'] as const),
    'receipts-name-sender' as const,
  ]) {
    expectVerdict(check, 'unknown', 'the log is empty until the program ends', deliver, about);
    expectVerdict(
      check,
      'fail',
      'the log has a later line',
      (builder) => deliver(builder).log('peer 2', 'made', { id: '1700000003.5 127.0.0.1 6002 1' }),
      about,
    );
  }
  const register = (builder: HistoryBuilder): HistoryBuilder => {
    builder.start().register('peer 1', 'seed 1', 'peer 2');
    return builder.wait(3_000);
  };
  expectVerdict('registrations-logged', 'unknown', 'no seed has logged anything', register);
  expectVerdict('lists-logged', 'unknown', 'the peer has logged nothing', register, {
    about: ['peer 1'],
  });
});

describe('a log with the message on the next line', () => {
  const deliver = (builder: HistoryBuilder): HistoryBuilder =>
    builder
      .start()
      .gossip('peer 1', 'peer 2', id)
      .log('peer 2', 'received', { from: 'peer 1', time: '12:00:00' })
      .wait(3_000)
      .log('peer 2', 'made');
  expectVerdict('receipts-logged', 'unknown', 'no line has both', deliver, about);
  expectVerdict('receipts-name-sender', 'pass', 'the first line has the sender', deliver, about);
  expectVerdict('receipts-have-time', 'pass', 'the first line has the time', deliver, about);
});

describe('seeds that tell peers of newcomers', () => {
  /** Seed 1 lists both peers, and then tells peer 1 only of the third. */
  function tell(builder: HistoryBuilder): HistoryBuilder {
    builder.start();
    const connection = builder.register('peer 1', 'seed 1');
    builder.register('peer 2', 'seed 1', 'peer 1');
    return builder.send('seed 1', 'peer 1', { kind: 'list', peers: ['peer 3'] }, connection);
  }
  expectVerdict('living-stay-listed', 'pass', 'they name only the newcomer', tell);
  expectVerdict('listed', 'pass', 'they name only the newcomer', tell, { about: ['peer 1'] });
  expectVerdict('living-stay-listed', 'fail', 'a list that was asked for is short', (builder) => {
    tell(builder).requestList('seed 1', 'peer 3');
  });
});

describe('a list with the asker first', () => {
  const join = (builder: HistoryBuilder, ...peers: string[]): HistoryBuilder => {
    const connection = builder.start().dial('peer 1', 'seed 1');
    builder.send('peer 1', 'seed 1', { kind: 'register', peer: 'peer 1' }, connection);
    return builder.send('seed 1', 'peer 1', { kind: 'list', peers }, connection);
  };
  expectVerdict(
    'gossip-after-connecting',
    'unknown',
    'the list has only the asker, so it need not wait',
    (builder) => {
      join(builder, 'peer 1').log('peer 1', 'made', { id }).wait(5_000).connect('peer 2', 'peer 1');
    },
  );
  expectVerdict('gossip-after-connecting', 'fail', 'the list has another peer', (builder) => {
    join(builder, 'peer 1', 'peer 2').log('peer 1', 'made', { id });
    builder.wait(5_000).connect('peer 1', 'peer 2');
  });
});

describe('a peer that registers with all seeds', () => {
  const registerWithAll = (builder: HistoryBuilder, kept: number): void => {
    const seeds = ['seed 1', 'seed 2', 'seed 3'];
    builder.start();
    const connections = seeds.map((seed) => builder.register('peer 1', seed));
    for (const [index, seed] of seeds.entries())
      if (index >= kept) builder.hangUp(connections[index] as number, 'peer 1', seed);
    builder.wait(5_000);
  };
  const keeps = 'keeps-seed-connections';
  expectVerdict(keeps, 'pass', 'it keeps a majority', (builder) => registerWithAll(builder, 2));
  expectVerdict(keeps, 'fail', 'it keeps only one', (builder) => registerWithAll(builder, 1));
});

describe('answers on another connection', () => {
  const ask = (builder: HistoryBuilder, isAnswered: boolean): void => {
    builder.start();
    for (let time = 0; time < 4; time += 1) {
      builder.send('peer 1', 'peer 2', { kind: 'liveness-request' });
      if (isAnswered) builder.send('peer 2', 'peer 1', { kind: 'liveness-reply' });
      builder.wait(2_000);
    }
  };
  const answers = 'answers-liveness';
  expectVerdict(
    answers,
    'pass',
    'the peer dials to answer',
    (builder) => ask(builder, true),
    about,
  );
  expectVerdict(answers, 'fail', 'it never does', (builder) => ask(builder, false), about);
});
