import { noConnection } from '@hearsay/grader/history/run-event';
import { describe } from 'vitest';
import { chain, expectVerdict, type HistoryBuilder } from './history-builder.js';

describe('A8, A9: forwarding a message', () => {
  const forwards = 'forwards-to-neighbors';
  const id = '1.5 ip 1 1';
  /** Both connections are used again later, which shows that they stayed open. */
  const useConnections = (
    builder: HistoryBuilder,
    { left, right }: { left: number; right: number },
  ): void => {
    builder.wait(3_000).send('peer 2', 'peer 3', { kind: 'liveness-request' }, right);
    builder.send('peer 2', 'peer 1', { kind: 'liveness-request' }, left);
  };
  expectVerdict(forwards, 'pass', 'the peer in the middle forwards the message', (builder) => {
    const connections = chain(builder);
    builder
      .gossip('peer 1', 'peer 2', id, connections.left)
      .gossip('peer 2', 'peer 3', id, connections.right);
    useConnections(builder, connections);
  });
  expectVerdict(forwards, 'fail', 'the peer does not forward it', (builder) => {
    const connections = chain(builder);
    builder.gossip('peer 1', 'peer 2', id, connections.left);
    useConnections(builder, connections);
  });
  expectVerdict(forwards, 'pass', 'the peer forwards it late', (builder) => {
    const connections = chain(builder);
    builder.gossip('peer 1', 'peer 2', id, connections.left);
    useConnections(builder, connections);
    builder.wait(2_000).gossip('peer 2', 'peer 3', id, connections.right);
  });
  expectVerdict(forwards, 'unknown', 'the next connection was no longer used', (builder) => {
    builder.gossip('peer 1', 'peer 2', id, chain(builder).left).wait(5_000);
  });
  expectVerdict(
    forwards,
    'unknown',
    'it is unclear whether the next connection was still open',
    (builder) => {
      const { left, right } = chain(builder);
      builder.send('peer 2', 'peer 3', { kind: 'liveness-request' }, right);
      builder.gossip('peer 1', 'peer 2', id, left).wait(5_000);
    },
  );
  expectVerdict(forwards, 'pass', 'the neighbor sent the message itself', (builder) => {
    const connections = chain(builder);
    builder.gossip('peer 1', 'peer 2', id, connections.left).gossip('peer 1', 'peer 3', id);
    builder.gossip('peer 3', 'peer 2', id, connections.right);
    useConnections(builder, connections);
  });
  expectVerdict(forwards, 'unknown', 'there is no message', (builder) => chain(builder));

  const back = 'not-back-to-sender';
  expectVerdict(back, 'pass', 'the message is only forwarded', (builder) => {
    const { left, right } = chain(builder);
    builder.gossip('peer 1', 'peer 2', id, left).gossip('peer 2', 'peer 3', id, right);
  });
  expectVerdict(back, 'fail', 'the message is sent back', (builder) => {
    const { left } = chain(builder);
    builder.gossip('peer 1', 'peer 2', id, left).gossip('peer 2', 'peer 1', id, left);
  });
  expectVerdict(back, 'pass', 'another neighbor had sent a copy before', (builder) => {
    const { left, right } = chain(builder);
    builder.gossip('peer 1', 'peer 3', id).gossip('peer 1', 'peer 2', id, left);
    builder.gossip('peer 3', 'peer 2', id, right).gossip('peer 2', 'peer 1', id, left);
  });
  expectVerdict(back, 'fail', 'its sender had connected without giving its address', (builder) => {
    chain(builder);
    builder
      .gossip('peer 1', 'peer 2', id)
      .gossip('peer 2', 'peer 3', id)
      .gossip('peer 3', 'peer 2', id);
  });
  /** Peer 2 returns a datagram to peer 3, which is identified only by its port. */
  const returnDatagram = (builder: HistoryBuilder, more: { nameless?: true }): void => {
    builder.start();
    const message = { kind: 'gossip', id: 'good_morning' } as const;
    const said = { kind: 'said', connection: noConnection, message, text: 'good morning' } as const;
    builder.add({ ...said, from: 'peer 1', to: 'peer 3' });
    builder.add({ ...said, from: 'peer 3', to: 'peer 2', ...more });
    builder.add({ ...said, from: 'peer 2', to: 'peer 3' });
  };
  expectVerdict(back, 'fail', 'a datagram is sent back', (builder) => returnDatagram(builder, {}));
  expectVerdict(back, 'fail', 'a datagram came from an unknown port', (builder) =>
    returnDatagram(builder, { nameless: true }),
  );
  expectVerdict(back, 'unknown', 'some messages could not be read', (builder) => {
    const { left } = chain(builder);
    builder.gossip('peer 1', 'peer 2', id, left).gossip('peer 2', 'peer 1', id, left);
    builder.withFrame({ wireComplete: false });
  });

  const link = 'once-per-link';
  expectVerdict(link, 'pass', 'a message is sent once in each direction', (builder) => {
    chain(builder);
    builder.gossip('peer 1', 'peer 2', id).gossip('peer 2', 'peer 1', id);
  });
  expectVerdict(link, 'fail', 'a message arrives twice', (builder) => {
    chain(builder);
    builder.gossip('peer 1', 'peer 2', id).gossip('peer 1', 'peer 2', id);
  });
  expectVerdict(link, 'unknown', 'its receiver was restarted in between', (builder) => {
    chain(builder);
    builder
      .gossip('peer 1', 'peer 2', id)
      .kill('peer 2')
      .start('peer 2')
      .gossip('peer 1', 'peer 2', id);
  });
  /** The messages name neither author nor time, so peer 2 may have created the same one. */
  const common = '1700000007 ip 1';
  const commonDate = '2026-01-01_10:00:07 ip 1';
  const twice = (builder: HistoryBuilder, message = common): HistoryBuilder => {
    builder.gossip('peer 1', 'peer 2', message);
    return builder.gossip('peer 2', 'peer 3', message).gossip('peer 2', 'peer 3', message);
  };
  /** Peer 2 creates two other messages, with these numbers. */
  const others = (builder: HistoryBuilder, one: number, other: number): HistoryBuilder =>
    builder
      .gossip('peer 2', 'peer 3', `1700000008 ip ${one}`)
      .gossip('peer 2', 'peer 3', `1700000009 ip ${other}`);
  expectVerdict(link, 'unknown', 'its author forwards the same one of another peer', (builder) => {
    chain(builder);
    builder.gossip('peer 2', 'peer 3', common).gossip('peer 1', 'peer 2', common);
    builder.gossip('peer 2', 'peer 3', common);
  });
  for (const message of [common, commonDate, '1700000007.0 ip 1', '1700000007000 ip 1']) {
    expectVerdict(link, 'unknown', `its sender may have created '${message}' itself`, (builder) => {
      chain(builder);
      twice(builder, message);
    });
  }
  for (const message of ['2026-01-01_10:00:07.25+00:00 ip 1', '1700000007.25 ip 1']) {
    expectVerdict(link, 'fail', `'${message}' contains an exact time`, (builder) => {
      chain(builder);
      twice(builder, message);
    });
  }
  expectVerdict(link, 'pass', 'two messages differ only in their text', (builder) => {
    const { right } = chain(builder);
    builder
      .gossip('peer 2', 'peer 3', '1700000001 ip 2')
      .gossip('peer 2', 'peer 3', '1700000003 ip 1');
    builder.gossip('peer 1', 'peer 2', common);
    for (const text of ['one', 'other']) {
      builder.send('peer 2', 'peer 3', { kind: 'gossip', id: common }, right, text);
    }
  });
  expectVerdict(link, 'unknown', 'only its author has logged anything yet', (builder) => {
    chain(builder);
    twice(builder.log('peer 1', 'made', { id: common })).wait(5_000);
  });
  expectVerdict(
    link,
    'fail',
    'its sender logged other lines, but no message of its own',
    (builder) => {
      chain(builder);
      twice(builder.log('peer 1', 'made', { id: common })).wait(1_000);
      builder.log('peer 2', 'made', { id: '1700000009 ip 2' });
    },
  );
  expectVerdict(link, 'unknown', 'its sender logged that it created the message too', (builder) => {
    chain(builder);
    twice(builder.log('peer 1', 'made', { id: common })).log('peer 2', 'made', { id: common });
    builder.wait(1_000).log('peer 2', 'made', { id: '1700000009 ip 2' });
  });
  expectVerdict(link, 'fail', 'its sender used the number for another message', (builder) => {
    chain(builder);
    twice(others(builder, 1, 2));
  });
  expectVerdict(link, 'unknown', 'its sender gives all messages the same number', (builder) => {
    chain(builder);
    twice(others(builder, 1, 1));
  });
  expectVerdict(link, 'unknown', 'its sender restarted its numbers after a restart', (builder) => {
    chain(builder);
    twice(others(builder, 1, 2).kill('peer 2').start('peer 2'));
  });
  expectVerdict(link, 'unknown', 'typed messages may have any number', (builder) => {
    chain(builder);
    twice(others(builder, 1, 2).add({ kind: 'typed', node: 'peer 2', text: 'hello' }));
  });
  expectVerdict(link, 'unknown', 'there is no message', (builder) => chain(builder));

  expectVerdict(forwards, 'pass', 'only part of a flood is forwarded', (builder) => {
    const connections = chain(builder);
    for (let number = 0; number < 500; number += 1) {
      builder.gossip('peer 1', 'peer 2', `1.5 ip 1 ${number}`, connections.left);
    }
    builder.wait(20_000).gossip('peer 1', 'peer 2', '2.5 ip 1 1', connections.left);
    builder.gossip('peer 2', 'peer 3', '2.5 ip 1 1', connections.right);
    useConnections(builder, connections);
  });
});
