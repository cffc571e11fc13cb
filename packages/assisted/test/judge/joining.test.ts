import { describe, expect, test } from 'vitest';
import { expectVerdict, HistoryBuilder } from './history-builder.js';

describe('A3: seeds', () => {
  const majority = 'registers-with-majority';
  expectVerdict(majority, 'pass', 'the peer registered with two of three seeds', (builder) => {
    builder.start('peer 1').register('peer 1', 'seed 1');
    builder.register('peer 1', 'seed 3');
  });
  expectVerdict(majority, 'fail', 'it registered twice with the same seed', (builder) => {
    builder.start('peer 1').register('peer 1', 'seed 1');
    builder.register('peer 1', 'seed 1');
  });
  expectVerdict(majority, 'fail', 'the peer registered with two of four seeds', (builder) => {
    builder.withFrame({ nodes: new HistoryBuilder({ seeds: 4 }).frame.nodes }).start('peer 1');
    builder.register('peer 1', 'seed 1');
    builder.register('peer 1', 'seed 2');
  });
  expectVerdict(majority, 'fail', 'after a restart it registered with only one seed', (builder) => {
    builder.start('peer 1').register('peer 1', 'seed 1');
    builder.register('peer 1', 'seed 2');
    builder.kill('peer 1').start('peer 1').register('peer 1', 'seed 1');
  });
  expectVerdict(majority, 'unknown', 'its messages cannot be read', (builder) => {
    builder.withFrame({ wireComplete: false }).start('peer 1');
  });
  expectVerdict(
    majority,
    'pass',
    'only the logs of the seeds show the registrations',
    (builder) => {
      builder.withFrame({ wireComplete: false }).start('peer 1');
      for (const seed of ['seed 1', 'seed 2']) builder.log(seed, 'registered', { about: 'peer 1' });
    },
  );

  const keeps = 'keeps-seed-connections';
  expectVerdict(keeps, 'pass', 'the connections stay open', (builder) => {
    builder.start().register('peer 1', 'seed 1');
    builder.wait(5_000);
  });
  expectVerdict(
    keeps,
    'fail',
    'the peer closes the connection after it received its list',
    (builder) => {
      builder.start().hangUp(builder.register('peer 1', 'seed 1'), 'peer 1', 'seed 1').wait(5_000);
    },
  );
  expectVerdict(keeps, 'unknown', 'the seed closes the connection first', (builder) => {
    const connection = builder.start().register('peer 1', 'seed 1');
    builder
      .hangUp(connection, 'seed 1', 'peer 1')
      .hangUp(connection, 'peer 1', 'seed 1')
      .wait(5_000);
  });
  expectVerdict(keeps, 'pass', 'the peer dies', (builder) => {
    builder.start().hangUp(builder.register('peer 1', 'seed 1'), 'peer 1', 'seed 1').wait(100);
    builder.kill('peer 1').wait(5_000);
  });
  expectVerdict(keeps, 'pass', 'another connection replaces it', (builder) => {
    builder.start().hangUp(builder.register('peer 1', 'seed 1'), 'peer 1', 'seed 1').wait(100);
    builder.register('peer 1', 'seed 1');
    builder.wait(5_000);
  });
  expectVerdict(keeps, 'pass', 'the seed had been suspended', (builder) => {
    const connection = builder.start().register('peer 1', 'seed 1');
    builder.add({ kind: 'stopped', node: 'seed 1' }).wait(4_000);
    builder.hangUp(connection, 'peer 1', 'seed 1').wait(5_000);
  });
  expectVerdict(keeps, 'unknown', 'no peer has registered', (builder) => builder.start());

  const random = 'chooses-seeds-at-random';
  const choose = (builder: HistoryBuilder, peer: string, ...seeds: string[]): void => {
    builder.start(peer);
    for (const seed of seeds) builder.register(peer, seed);
  };
  const many = (builder: HistoryBuilder, peers: number): string[] => {
    builder
      .withFrame({ nodes: new HistoryBuilder({ peers }).frame.nodes })
      .start('seed 1', 'seed 2', 'seed 3');
    return Array.from({ length: peers }, (_, index) => `peer ${index + 1}`);
  };
  expectVerdict(random, 'pass', 'two peers chose differently', (builder) => {
    builder.start('seed 1', 'seed 2', 'seed 3');
    choose(builder, 'peer 1', 'seed 1', 'seed 2');
    choose(builder, 'peer 2', 'seed 3', 'seed 2');
  });
  expectVerdict(random, 'unknown', 'an old runtime may repeat its random numbers', (builder) => {
    builder.withFrame({ oldRuntime: 'go.mod asks for a newer Go' });
    for (const peer of many(builder, 10)) choose(builder, peer, 'seed 1', 'seed 2');
  });
  expectVerdict(random, 'fail', 'ten peers chose the same two of three', (builder) => {
    for (const peer of many(builder, 10)) choose(builder, peer, 'seed 1', 'seed 2');
  });
  expectVerdict(random, 'unknown', 'three peers chose the same, which may be chance', (builder) => {
    for (const peer of many(builder, 3)) choose(builder, peer, 'seed 1', 'seed 2');
  });
  expectVerdict(random, 'unknown', 'all peers registered with all seeds', (builder) => {
    for (const peer of many(builder, 10)) choose(builder, peer, 'seed 1', 'seed 2', 'seed 3');
  });
  expectVerdict(random, 'unknown', 'the third seed did not run', (builder) => {
    for (const peer of many(builder, 10)) {
      if (peer === 'peer 1') builder.kill('seed 3');
      choose(builder, peer, 'seed 1', 'seed 2');
    }
  });
});

describe('A4: lists', () => {
  const union = 'takes-the-union';
  const sendDifferentLists = (builder: HistoryBuilder): void => {
    builder.start('peer 1').register('peer 1', 'seed 1', 'peer 2');
    builder.register('peer 1', 'seed 2', 'peer 3');
  };
  expectVerdict(
    union,
    'pass',
    'the peer connects to peers that different seeds listed',
    (builder) => {
      sendDifferentLists(builder);
      builder.dial('peer 1', 'peer 2');
      builder.dial('peer 1', 'peer 3');
    },
  );
  expectVerdict(
    union,
    'unknown',
    'it only answers one of them, which had connected to it',
    (builder) => {
      sendDifferentLists(builder);
      builder.dial('peer 2', 'peer 1');
      builder.dial('peer 1', 'peer 2');
      builder.dial('peer 1', 'peer 3');
    },
  );
  expectVerdict(union, 'pass', 'it logs a union that contains both', (builder) => {
    sendDifferentLists(builder);
    builder.log('peer 1', 'union', { peers: ['peer 3', 'peer 2'] });
  });
  expectVerdict(union, 'fail', 'its union contains only the last list', (builder) => {
    sendDifferentLists(builder);
    builder.log('peer 1', 'union', { peers: ['peer 3'] });
  });
  expectVerdict(union, 'unknown', 'all lists were the same', (builder) => {
    builder.start('peer 1').register('peer 1', 'seed 1', 'peer 2');
    builder.register('peer 1', 'seed 2', 'peer 2');
    builder.log('peer 1', 'union', { peers: ['peer 2'] });
  });

  const logged = 'lists-logged';
  expectVerdict(logged, 'pass', 'there is a line for each list', (builder) => {
    sendDifferentLists(builder);
    builder.log('peer 1', 'list').log('peer 1', 'list');
  });
  expectVerdict(logged, 'fail', 'there is one line for two lists', (builder) => {
    sendDifferentLists(builder);
    builder.log('peer 1', 'list');
  });
  expectVerdict(logged, 'unknown', 'the adapter has no pattern for them', (builder) => {
    sendDifferentLists(builder);
    builder.withFrame({ logs: { seed: new Set(), peer: new Set(), never: new Set() } });
  });
  expectVerdict(
    logged,
    'fail',
    'the adapter says that the program does not log them',
    (builder) => {
      sendDifferentLists(builder);
      builder.withFrame({ logs: { seed: new Set(), peer: new Set(), never: new Set(['list']) } });
    },
  );
  expectVerdict(logged, 'unknown', 'no seed gave a list', (builder) => builder.start());
});

describe('A2: the seeds', () => {
  const listed = 'listed';
  const join = (builder: HistoryBuilder): void => {
    builder.start().register('peer 1', 'seed 1');
    builder.register('peer 1', 'seed 2');
  };
  expectVerdict(
    listed,
    'pass',
    'both seeds list the peer',
    (builder) => {
      join(builder);
      builder.requestList('seed 1', 'peer 1').requestList('seed 2', 'peer 1');
    },
    { about: ['peer 1'] },
  );
  expectVerdict(
    listed,
    'fail',
    'one of two seeds does not list it',
    (builder) => {
      join(builder);
      builder.requestList('seed 1', 'peer 1').requestList('seed 2');
    },
    { about: ['peer 1'] },
  );
  expectVerdict(
    listed,
    'unknown',
    'only the peer itself received the lists',
    (builder) => {
      join(builder);
      builder.register('peer 1', 'seed 1', 'peer 1');
    },
    { about: ['peer 1'] },
  );

  const silent = 'seeds-do-not-gossip';
  expectVerdict(silent, 'pass', 'only peers send gossip', (builder) => {
    builder.start().gossip('peer 1', 'peer 2', '1.5 ip 1 1');
  });
  expectVerdict(silent, 'fail', 'a seed forwards a message', (builder) => {
    builder
      .start()
      .gossip('peer 1', 'seed 1', '1.5 ip 1 1')
      .gossip('seed 1', 'peer 2', '1.5 ip 1 1');
  });
  expectVerdict(silent, 'unknown', 'there is no gossip', (builder) => builder.start());
});

test('what a peer did before a restart does not count after it', () => {
  const builder = new HistoryBuilder().start('peer 1');
  builder.register('peer 1', 'seed 1');
  builder.register('peer 1', 'seed 2');
  expect(builder.verdict('registers-with-majority')).toBe('pass');
  builder.kill('peer 1').start('peer 1');
  expect(builder.verdict('registers-with-majority')).toBe('fail');
});
