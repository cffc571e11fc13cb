/** Cases from programs of others: correct behavior that looked like a mistake, and the reverse. */
import { describe } from 'vitest';
import { expectVerdict, type HistoryBuilder } from './history-builder.js';

describe('connections to seeds (A3)', () => {
  const keeps = 'keeps-seed-connections';

  expectVerdict(keeps, 'fail', 'the peer closes the connection before it listens', (builder) => {
    builder.start('seed 1').add({ kind: 'started', node: 'peer 1' });
    builder.hangUp(builder.register('peer 1', 'seed 1'), 'peer 1', 'seed 1').wait(100);
    builder.add({ kind: 'listening', node: 'peer 1' }).wait(5_000);
  });
  expectVerdict(keeps, 'fail', 'the list was asked for over another connection', (builder) => {
    builder.start();
    const connection = builder.dial('peer 1', 'seed 1');
    builder.send('peer 1', 'seed 1', { kind: 'register', peer: 'peer 1' }, connection);
    builder.hangUp(connection, 'peer 1', 'seed 1');
    builder.send('seed 1', 'peer 1', { kind: 'list', peers: ['peer 2'] }).wait(5_000);
  });
});

describe('messages without a receiver (A7)', () => {
  /** Peer 1 is alone at first; then peer 2 joins, and both create two more messages. */
  function build(builder: HistoryBuilder, madeBySecond: number): void {
    builder.start('peer 1').wait(500).start('peer 2');
    const connection = builder.connect('peer 2', 'peer 1');
    for (let number = 1; number <= 3; number += 1) {
      if (number > 1) builder.gossip('peer 1', 'peer 2', `${number} first`, connection);
      if (number <= madeBySecond)
        builder.gossip('peer 2', 'peer 1', `${number} second`, connection);
      builder.wait(1_000);
    }
    builder.wait(5_000);
  }

  expectVerdict(
    'gossip-count',
    'pass',
    'only the first peer created a message while it was alone',
    (builder) => build(builder, 3),
  );
  expectVerdict(
    'gossip-count',
    'fail',
    'the second peer creates too few messages as well',
    (builder) => build(builder, 2),
  );
});

describe('neighbors that are pinged (A10)', () => {
  function build(builder: HistoryBuilder, times: number): void {
    builder.start('peer 1', 'peer 2').connect('peer 1', 'peer 2');
    for (let time = 1; time <= 4; time += 1) {
      builder.wait(2_000);
      for (const [node, whom] of [
        ['peer 1', 'peer 2'],
        ['peer 2', 'peer 1'],
      ] as const) {
        if (time <= times) builder.add({ kind: 'pinged', node, whom, answered: true });
      }
    }
    builder.wait(100);
  }

  expectVerdict('asks-neighbors', 'pass', 'peers ping one another', (builder) => build(builder, 4));
  expectVerdict('asks-neighbors', 'fail', 'the peers stop pinging', (builder) => build(builder, 2));
  expectVerdict(
    'asks-neighbors',
    'fail',
    'a peer finds neighbors before it listens, and never pings them',
    (builder) => {
      builder.start('peer 1').add({ kind: 'started', node: 'peer 2' });
      builder.connect('peer 2', 'peer 1');
      builder.add({ kind: 'listening', node: 'peer 2' });
      for (let time = 1; time <= 4; time += 1) {
        builder.wait(2_000).send('peer 1', 'peer 2', { kind: 'liveness-request' });
      }
    },
  );
});

describe('a message in two pieces', () => {
  expectVerdict(
    'guest-messages-arrive',
    'fail',
    'the peers close the connection after the first piece',
    (builder) => {
      builder.start('peer 1', 'peer 2').connect('peer 1', 'peer 2');
      const id = '1770000000.5 127.0.0.1 7000 1';
      builder.add({
        kind: 'offered',
        node: 'guest 1',
        id,
        text: '1770000000.5:127.0.0.1:7000:GOSSIP1',
      });
      for (const peer of ['peer 1', 'peer 2']) {
        const connection = builder.dial('guest 1', peer);
        builder.send('guest 1', peer, { kind: 'other' }, connection, '1770000000.5:127.');
        builder.hangUp(connection, peer, 'guest 1');
      }
      builder.wait(5_000);
    },
  );
});

describe('programs that log little and use connections the lab does not see', () => {
  const never = new Set(['neighbor', 'made', 'received', 'reported'] as const);
  for (const check of [
    ...(['has-neighbors', 'overlay-connected', 'gossip-on-time', 'gossip-count'] as const),
    ...(['gossip-reaches-everyone', 'reports-dead', 'not-reported'] as const),
  ]) {
    expectVerdict(
      check,
      'unknown',
      'neither logs nor messages show what the programs do',
      (builder) => {
        builder.withFrame({
          wireComplete: false,
          logs: { ...builder.frame.logs, peer: new Set(), never },
        });
        builder.start().wait(1_000).kill('peer 3').wait(20_000);
      },
    );
  }
});
