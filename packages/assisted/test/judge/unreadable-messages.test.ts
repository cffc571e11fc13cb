/** Silence decides nothing where the lab could not read most of what the programs said. */
import { describe } from 'vitest';
import { chain, expectVerdict, type HistoryBuilder } from './history-builder.js';

const unreadable = '\\u0000\\u0019%\\u0007';

/** A guest's two messages reach all peers; the peers also exchange others. */
function sendGlued(builder: HistoryBuilder, unread: number): void {
  const { left, right } = chain(builder);
  for (const number of [1, 2]) {
    const id = `1.5 127.0.0.1 6009 ${number}`;
    builder.add({ kind: 'offered', node: 'guest 1', id, text: id });
    builder.gossip('guest 1', 'peer 1', id);
    builder.gossip('peer 1', 'peer 2', id, left).gossip('peer 2', 'peer 3', id, right);
  }
  for (let sent = 0; sent < unread; sent += 1)
    builder.send('peer 1', 'peer 2', { kind: 'other' }, left, unreadable);
}

describe('two messages in one piece', () => {
  const guests = 'guest-messages-arrive';
  expectVerdict(guests, 'pass', 'nearly all messages can be read', (builder) =>
    sendGlued(builder, 2),
  );
  expectVerdict(guests, 'unknown', 'most messages cannot be read', (builder) =>
    sendGlued(builder, 40),
  );
});

describe('a rule that forbids something', () => {
  for (const check of ['not-back-to-sender', 'once-per-link', 'messages-distinct'] as const) {
    const gossip = (builder: HistoryBuilder, unread: number): void => {
      sendGlued(builder, unread);
      builder.gossip('peer 3', 'peer 2', '2.5 127.0.0.1 6003 1');
      builder.gossip('peer 2', 'peer 3', '3.5 127.0.0.1 6002 1');
    };
    expectVerdict(check, 'pass', 'the messages show no violation', (builder) => gossip(builder, 0));
    expectVerdict(check, 'unknown', 'most messages cannot be read', (builder) =>
      gossip(builder, 40),
    );
  }
  const quiet = (builder: HistoryBuilder, text: string): void => {
    builder.start();
    for (const peer of ['peer 1', 'peer 2', 'peer 3'])
      builder.send(peer, 'seed 1', { kind: 'other' }, undefined, text);
    builder.wait(9_000);
  };
  expectVerdict('not-reported', 'unknown', 'the seeds get what cannot be read', (builder) =>
    quiet(builder, unreadable),
  );
  expectVerdict('not-reported', 'pass', 'the seeds get only a greeting', (builder) =>
    quiet(builder, 'hello'),
  );
});

describe('peers that tell their seeds how many neighbors they have', () => {
  /** The lab cannot read this, but it names no other node. */
  function tell(builder: HistoryBuilder, port: string): HistoryBuilder {
    builder.start().connect('peer 1', 'peer 2');
    for (const seed of ['seed 1', 'seed 2']) {
      const connection = builder.dial('peer 1', seed);
      const register = { kind: 'register', peer: 'peer 1' } as const;
      builder.send('peer 1', seed, register, connection, '{"kind":"register","port":6001}');
      builder.send(seed, 'peer 1', { kind: 'list', peers: ['peer 1'] }, connection);
      for (const degree of [1, 2, 3]) {
        const text = `{"kind":"degree","port":${port},"degree":${degree}}`;
        builder.send('peer 1', seed, { kind: 'other' }, connection, text);
      }
    }
    return builder.wait(9_000);
  }
  expectVerdict('not-reported', 'pass', 'they name only themselves', (b) => tell(b, '6001'));
  expectVerdict('not-reported', 'unknown', 'they name another node', (b) => tell(b, '6002'));
  expectVerdict('three-misses-first', 'fail', 'they name only themselves', (builder) =>
    tell(builder, '6001').kill('peer 2').wait(15_000),
  );
});

describe('a message that may have arrived unread', () => {
  const send = (builder: HistoryBuilder, text: string): HistoryBuilder => {
    const { left, right } = chain(builder);
    const message = { kind: 'gossip', id: 'good_morning' } as const;
    builder.send('peer 1', 'peer 2', message, left, 'good morning');
    return builder.send('peer 2', 'peer 3', { kind: 'other' }, right, text).wait(5_000);
  };
  const typed = 'text-reaches-everyone';
  const parameters = { text: 'good morning' };
  expectVerdict(typed, 'fail', 'another text arrived', (b) => send(b, '9:00'), parameters);
  expectVerdict(
    typed,
    'unknown',
    'the text arrived in an unknown form',
    (builder) => send(builder, '<good morning>'),
    parameters,
  );
});
