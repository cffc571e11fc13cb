/**
 * A program that does nothing loses what it does not do; a program that cannot act, or whose
 * messages cannot be read, does not.
 */
import { describe, expect, test } from 'vitest';
import type { CheckName } from '../../src/judge/check-registry.js';
import { expectVerdict, HistoryBuilder } from './history-builder.js';

/** What peers show only if they send something, by what they do not send. */
const needed = {
  registrations: [
    ...(['registers-with-majority', 'chooses-seeds-at-random', 'keeps-seed-connections'] as const),
    ...(['takes-the-union', 'lists-logged', 'registrations-logged'] as const),
  ],
  neighbors: [
    ...(['has-neighbors', 'overlay-connected', 'few-neighbors', 'refusal-is-no-neighbor'] as const),
    ...(['asks-neighbors', 'answers-liveness'] as const),
  ],
  gossip: [
    ...([
      'gossip-on-time',
      'gossip-count',
      'gossip-after-connecting',
      'messages-distinct',
    ] as const),
    ...(['gossip-reaches-everyone', 'forwards-to-neighbors', 'not-back-to-sender'] as const),
    ...(['once-per-link', 'receipts-logged', 'receipts-logged-once', 'messages-in-list'] as const),
    ...(['receipts-have-time', 'receipts-name-sender'] as const),
  ],
} satisfies Record<string, readonly CheckName[]>;

/** Peers that run and send nothing. */
const idle = (builder: HistoryBuilder): HistoryBuilder => builder.start().wait(15_000);

describe.each(Object.entries(needed))('peers without %s', (_, names) => {
  for (const name of names) {
    expectVerdict(name, 'fail', 'the peers run and send nothing', idle);
    test(`\`${name}\` is undecided when a single peer runs`, () => {
      const builder = new HistoryBuilder().start('seed 1', 'peer 1').wait(15_000);
      const alone: readonly CheckName[] = ['registers-with-majority', 'gossip-reaches-everyone'];
      if (!alone.includes(name)) expect(builder.verdict(name)).toBe('unknown');
    });
    expectVerdict(name, 'unknown', 'nothing that the peers send can be read', (builder) => {
      builder.start();
      for (const to of ['peer 1', 'peer 2', 'seed 1', 'seed 2'])
        builder.send('peer 3', to, { kind: 'other' }, undefined, 'x1 7f 22');
      for (const from of ['peer 1', 'peer 2'])
        for (const to of ['peer 3', 'seed 1'])
          builder.send(from, to, { kind: 'other' }, undefined, 'x1 7f 22');
      builder.wait(15_000);
    });
  }
});

describe('a death that no peer reports (A11)', () => {
  const deaths: readonly CheckName[] = [
    ...([
      'reports-dead',
      'reports-to-all-its-seeds',
      'reports-once',
      'three-misses-first',
    ] as const),
    'reports-well-formed',
  ];
  const neighbors = (builder: HistoryBuilder): void => {
    builder.start().connect('peer 1', 'peer 2');
    builder.connect('peer 2', 'peer 3');
    builder.wait(3_000).kill('peer 2');
  };
  for (const name of deaths) {
    expectVerdict(name, 'fail', 'the neighbors never report it', (builder) => {
      neighbors(builder);
      builder.wait(15_000);
    });
    expectVerdict(name, 'unknown', 'the seeds got a message that cannot be read', (builder) => {
      neighbors(builder);
      builder.wait(6_000).send('peer 1', 'seed 1', { kind: 'other' }, undefined, 'gone: 5002');
      builder.wait(9_000);
    });
  }
  for (const [whom, verdict] of [
    ['peer 2', 'fail'],
    ['peer 1', 'unknown'],
  ] as const) {
    const when = `a neighbor has only asked ${whom}, and peer 2 dies`;
    expectVerdict('three-misses-first', verdict, when, (builder) => {
      builder.start().connect('peer 1', 'peer 2');
      builder.connect('peer 2', 'peer 3');
      builder.send('peer 3', whom, { kind: 'liveness-request' });
      builder.wait(3_000).kill('peer 2').wait(15_000);
    });
  }
  expectVerdict('dead-messages-logged', 'unknown', 'there is nothing to log', (builder) => {
    neighbors(builder);
    builder.wait(15_000);
  });
});

test('the verdict says what was missing, and for how long', () => {
  expect(idle(new HistoryBuilder()).judge('not-back-to-sender').saw).toBe(
    '3 peers ran for 15.0 s and sent no message',
  );
});

expectVerdict(
  'has-neighbors',
  'fail',
  'peers only ask how many neighbors others have',
  (builder) => {
    builder.start();
    for (const [from, to, text] of [
      ['peer 1', 'peer 2', 'How many neighbors?'],
      ['peer 2', 'peer 1', '0'],
    ] as const)
      builder.send(from, to, { kind: 'other' }, undefined, text);
    builder.wait(15_000);
  },
);

expectVerdict(
  'has-neighbors',
  'fail',
  'the peer has exited by itself',
  (builder) => {
    builder.start().connect('peer 1', 'peer 2');
    builder.add({ kind: 'ended', node: 'peer 3', asked: false, how: 'exit code 1' }).wait(5_000);
  },
  { about: ['peer 3'] },
);

describe('messages of unknown senders', () => {
  const socket = '127.0.0.1:41000';
  expectVerdict('registers-with-majority', 'unknown', 'an unknown address registers', (builder) => {
    builder.start().send(socket, 'seed 1', { kind: 'register', peer: undefined }).wait(15_000);
  });
  expectVerdict('has-neighbors', 'unknown', 'an unknown address asks a peer', (builder) => {
    builder.start().send(socket, 'peer 1', { kind: 'liveness-request' }).wait(15_000);
  });
});
