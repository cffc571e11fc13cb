/** Seeds without a majority change no list (A16). */
import type { NodeName } from '@hearsay/grader/history/run-event';
import { expectVerdict, type HistoryBuilder } from './history-builder.js';

const newcomers = 'newcomers-need-majority';
const removals = 'removals-need-majority';
const old = ['peer 1', 'peer 2'];

/** Seed 1 lists two peers; then other seeds are killed. */
function without(builder: HistoryBuilder, ...seeds: NodeName[]): HistoryBuilder {
  builder.start().requestList('seed 1', ...old);
  for (const seed of seeds) builder.kill(seed);
  return builder;
}

const alone = (builder: HistoryBuilder) => without(builder, 'seed 2', 'seed 3');

function joins(builder: HistoryBuilder, peer = 'peer 3'): HistoryBuilder {
  builder.register(peer, 'seed 1', ...old);
  return builder.wait(4_000);
}

function dies(builder: HistoryBuilder): HistoryBuilder {
  return builder.kill('peer 1').report('guest 1', 'seed 1', 'peer 1').wait(4_000);
}

function cutOff(builder: HistoryBuilder): HistoryBuilder {
  for (const seed of ['seed 2', 'seed 3']) builder.add({ kind: 'cut', between: [seed, 'peer 3'] });
  return builder;
}

expectVerdict(newcomers, 'pass', 'a lone seed shows a new peer only to that peer', (builder) =>
  joins(alone(builder)).requestList('seed 1', ...old),
);
expectVerdict(newcomers, 'fail', 'a lone seed shows a new peer to others', (builder) =>
  joins(alone(builder)).requestList('seed 1', ...old, 'peer 3'),
);
expectVerdict(newcomers, 'fail', 'two of four seeds list a new peer', (builder) => {
  const fourth = { name: 'seed 4', role: 'seed', isGuest: false } as const;
  builder.withFrame({ nodes: [...builder.frame.nodes, fourth] });
  joins(without(builder, 'seed 3', 'seed 4')).requestList('seed 1', ...old, 'peer 3');
});
expectVerdict(newcomers, 'fail', 'a seed lists a peer that only one seed can reach', (builder) =>
  joins(cutOff(without(builder))).requestList('seed 2', ...old, 'peer 3'),
);
expectVerdict(newcomers, 'unknown', 'a second seed could reach the peer for a while', (builder) => {
  joins(cutOff(without(builder))).add({ kind: 'healed', between: ['seed 2', 'peer 3'] });
  cutOff(builder).requestList('seed 1', ...old, 'peer 3');
});
expectVerdict(newcomers, 'pass', 'the peer is listed after a second seed returns', (builder) =>
  joins(alone(builder))
    .requestList('seed 1', ...old)
    .start('seed 2')
    .requestList('seed 1', ...old, 'peer 3'),
);
expectVerdict(newcomers, 'unknown', 'two of three seeds list a new peer', (builder) =>
  joins(without(builder, 'seed 3')).requestList('seed 1', ...old, 'peer 3'),
);
expectVerdict(newcomers, 'unknown', 'the peer had registered before the seeds died', (builder) =>
  joins(joins(without(builder)).kill('seed 2').kill('seed 3')).requestList('seed 1', 'peer 3'),
);
expectVerdict(newcomers, 'pass', 'a lone seed lists no peer at all', (builder) =>
  joins(alone(builder)).requestList('seed 1').wait(4_000),
);
expectVerdict(newcomers, 'unknown', 'the seed has never listed any peer', (builder) =>
  joins(builder.start().kill('seed 2').kill('seed 3')).requestList('seed 1').wait(4_000),
);
for (const [answer, verdict] of [
  ['timeout', 'pass'],
  ['{"status": "no quorum", "ts": 1798514744.2914}', 'pass'],
  [undefined, 'pass'],
  ['pending 6001 6002 6003', 'unknown'],
] as const) {
  expectVerdict(newcomers, verdict, `a lone seed answers ${answer ?? 'nothing'}`, (builder) => {
    alone(builder);
    for (const peer of ['peer 3', 'lab']) {
      builder.send(peer, 'seed 1', { kind: 'register', peer });
      if (answer) builder.send('seed 1', peer, { kind: 'other' }, undefined, answer);
      builder.wait(4_000);
    }
  });
}
expectVerdict(removals, 'pass', 'only a list after the minority still has the peer', (builder) =>
  dies(alone(builder))
    .start('seed 2')
    .requestList('seed 1', ...old),
);
expectVerdict(removals, 'pass', 'only the log shows a removal after the minority', (builder) =>
  dies(alone(builder)).start('seed 2').log('seed 1', 'removed', { about: 'peer 1' }),
);
expectVerdict(newcomers, 'unknown', 'the seed has had no time to list the peer', (builder) => {
  alone(builder).register('peer 3', 'seed 1');
  builder.wait(1_000).requestList('seed 1', ...old);
});
expectVerdict(
  newcomers,
  'unknown',
  'the new peer is a guest, and none was ever listed',
  (builder) => joins(alone(builder), 'guest 1').requestList('seed 1', ...old),
);
expectVerdict(newcomers, 'pass', 'a proposal to another seed looks like a list', (builder) =>
  joins(alone(builder))
    .send('seed 1', 'seed 2', { kind: 'list', peers: ['peer 3'] })
    .requestList('seed 1', ...old),
);

expectVerdict(removals, 'pass', 'a lone seed keeps a reported peer', (builder) =>
  dies(alone(builder)).requestList('seed 1', ...old),
);
expectVerdict(removals, 'fail', 'a reported peer leaves the list of a lone seed', (builder) =>
  dies(alone(builder)).requestList('seed 1', 'peer 2'),
);
expectVerdict(removals, 'fail', 'only the log of a lone seed shows a removal', (builder) =>
  dies(alone(builder)).log('seed 1', 'removed', { about: 'peer 1' }),
);
expectVerdict(removals, 'pass', 'a later list contradicts a line of the log', (builder) =>
  dies(alone(builder))
    .log('seed 1', 'removed', { about: 'peer 1' })
    .requestList('seed 1', ...old),
);
expectVerdict(removals, 'pass', 'the peer is removed after a second seed returns', (builder) =>
  dies(alone(builder))
    .requestList('seed 1', ...old)
    .start('seed 2')
    .log('seed 1', 'removed', { about: 'peer 1' })
    .requestList('seed 1', 'peer 2'),
);
expectVerdict(removals, 'unknown', 'two of three seeds remove a peer', (builder) =>
  dies(without(builder, 'seed 3')).requestList('seed 1', 'peer 2'),
);
expectVerdict(removals, 'unknown', 'the seed got no report', (builder) =>
  alone(builder)
    .kill('peer 1')
    .wait(4_000)
    .requestList('seed 1', ...old),
);
expectVerdict(removals, 'unknown', 'a lone seed sends an empty list', (builder) =>
  dies(alone(builder)).requestList('seed 1'),
);
expectVerdict(removals, 'unknown', 'the seed has never listed the peer', (builder) =>
  dies(builder.start().kill('seed 2').kill('seed 3')).requestList('seed 1', 'peer 2'),
);
expectVerdict(removals, 'unknown', 'the seed has lost its list in a restart', (builder) =>
  dies(alone(builder)).kill('seed 1').start('seed 1').requestList('seed 1', 'peer 2'),
);

/** Two seeds get a report, and only the first removes the peer. */
function removedByOne(builder: HistoryBuilder): void {
  dies(without(builder));
  builder.report('guest 1', 'seed 2', 'peer 1').wait(4_000);
  builder.requestList('seed 1', 'peer 2').requestList('seed 2', ...old);
}

expectVerdict('removed', 'pass', 'one seed is enough, and has done it', removedByOne, { count: 1 });
expectVerdict('removed', 'fail', 'two seeds must, and one has done it', removedByOne, { count: 2 });
expectVerdict(
  'removed',
  'unknown',
  'two seeds must, and only one got a report',
  (builder) => dies(without(builder)).requestList('seed 1', 'peer 2'),
  { count: 2 },
);
