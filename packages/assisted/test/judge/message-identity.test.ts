/** Which messages are the same: those with the same text, unless a peer has changed their time. */
import { describe, expect, test } from 'vitest';
import type { CheckName } from '../../src/judge/check-registry.js';
import { projectionsOf } from '../../src/judge/projections/projections.js';
import { chain, expectVerdict, HistoryBuilder } from './history-builder.js';

describe('messages with whole seconds and no port', () => {
  const id = '1700000007 127.0.0.1 1';
  /** Peers 1 and 3 make a message with the same fields at the same time. */
  const sendBoth = (builder: HistoryBuilder, ...texts: readonly [string, string]): void => {
    const { left, right } = chain(builder);
    builder.send('peer 1', 'peer 2', { kind: 'gossip', id }, left, texts[0]);
    builder.send('peer 3', 'peer 2', { kind: 'gossip', id }, right, texts[1]);
  };
  const distinct = 'messages-distinct';
  expectVerdict(distinct, 'fail', 'both have the same text', (builder) =>
    sendBoth(builder, '1700000007:127.0.0.1:1', '1700000007:127.0.0.1:1'),
  );
  expectVerdict(distinct, 'pass', 'their texts differ', (builder) =>
    sendBoth(builder, '1700000007:127.0.0.1:1:tea', '1700000007:127.0.0.1:1:coffee'),
  );
});

expectVerdict(
  'once-per-link',
  'unknown',
  'a message with a greeting may have two authors',
  (builder) => {
    const { left, right } = chain(builder);
    const id = '12:00:07 127.0.0.1 1 hello';
    builder.gossip('peer 1', 'peer 2', id, left);
    builder.gossip('peer 2', 'peer 3', id, right).gossip('peer 2', 'peer 3', id, right);
  },
);

describe('a peer that changes the time of messages', () => {
  const unchanged = 'forwards-unchanged';
  /** Peer 2 forwards three messages of peer 1 to peer 3, and makes one itself. */
  function forward(
    builder: HistoryBuilder,
    idOf: (seconds: number, author: number, number: number) => string,
    delaySeconds: number,
  ): void {
    const { left, right } = chain(builder);
    for (const number of [1, 2, 3]) {
      const seconds = 1_700_000_000 + number;
      builder.gossip('peer 2', 'peer 3', idOf(seconds, 2, number), right);
      builder.gossip('peer 1', 'peer 2', idOf(seconds + 0.25, 1, number), left);
      const sent = idOf(seconds + 0.25 + delaySeconds, 1, number);
      builder.gossip('peer 2', 'peer 3', sent, right).wait(1_000);
    }
  }
  const withPort = (seconds: number, author: number, number: number): string =>
    `${seconds} 127.0.0.1 600${author} ${number}`;
  const withoutPort = (seconds: number, _: number, number: number): string =>
    `${seconds} 127.0.0.1 ${number}`;

  for (const [what, idOf] of [
    ['with', withPort],
    ['without', withoutPort],
  ] as const) {
    expectVerdict(unchanged, 'fail', `messages ${what} a port get a new time`, (builder) =>
      forward(builder, idOf, 0.5),
    );
    expectVerdict(unchanged, 'pass', `messages ${what} a port keep their time`, (builder) =>
      forward(builder, idOf, 0),
    );
  }
  expectVerdict(
    unchanged,
    'pass',
    'all authors have the same port in their messages',
    (builder) => {
      const { left, right } = chain(builder);
      for (const number of [1, 2, 3]) {
        builder.gossip('peer 1', 'peer 2', `${number}.25 127.0.0.1 5000 ${number}`, left);
        builder.gossip('peer 2', 'peer 3', `${number}.25 127.0.0.1 5000 ${number}`, right);
        // Its own message, a moment later.
        builder.gossip('peer 2', 'peer 3', `${number}.5 127.0.0.1 5000 ${number}`, right);
      }
    },
  );
  expectVerdict(unchanged, 'unknown', 'there is no message', (builder) => chain(builder));
  expectVerdict(unchanged, 'unknown', 'no peer forwards anything', (builder) => {
    builder.gossip('peer 1', 'peer 2', '1.5 127.0.0.1 6001 1', chain(builder).left);
  });

  test('loses nothing else for it', () => {
    for (const idOf of [withPort, withoutPort]) {
      const builder = new HistoryBuilder();
      forward(builder, idOf, 0.5);
      const others: readonly CheckName[] = [
        ...(['messages-distinct', 'forwards-to-neighbors', 'not-back-to-sender'] as const),
        ...(['once-per-link', 'receipts-logged-once'] as const),
      ];
      const failing = others.filter((name) => builder.verdict(name) === 'fail');
      expect(failing).toEqual([]);
    }
  });

  describe('one of whose messages the lab could not read', () => {
    /** Peer 2 does not forward the fourth message of peer 1 in any way that can be read. */
    const forwardUnread = (builder: HistoryBuilder, text: string): void => {
      forward(builder, withPort, 0.5);
      const [left, right] = [
        builder.connect('peer 1', 'peer 2'),
        builder.connect('peer 2', 'peer 3'),
      ];
      builder.wait(1_000).gossip('peer 1', 'peer 2', withPort(1_700_000_009, 1, 4), left);
      builder.send('peer 2', 'peer 3', { kind: 'other' }, right, text).wait(3_000);
      builder.send('peer 2', 'peer 3', { kind: 'liveness-request' }, right);
    };
    expectVerdict('forwards-to-neighbors', 'pass', 'it has all but the time', (builder) =>
      forwardUnread(builder, '<1700000010|127.0.0.1|6001|4>'),
    );
    expectVerdict('forwards-to-neighbors', 'fail', 'it is another message', (builder) =>
      forwardUnread(builder, '<1700000010|127.0.0.1|6002|7>'),
    );
  });

  test('is found out once for all checks, since there can be many thousand copies', () => {
    const builder = new HistoryBuilder();
    forward(builder, withPort, 0.5);
    const { changes } = projectionsOf(builder.history).restamping;
    expect(changes).toHaveLength(3);
    expect(projectionsOf(builder.history).restamping.changes).toBe(changes);
  });

  test('is shown both messages', () => {
    const builder = new HistoryBuilder();
    forward(builder, withPort, 0.5);
    expect(builder.judge(unchanged).saw).toBe(
      'peer 2 changes the time of a message that it forwards: it got ' +
        '"1700000001.25 127.0.0.1 6001 1" and sent "1700000001.75 127.0.0.1 6001 1"',
    );
  });
});
