import { describe } from 'vitest';
import { expectVerdict, type HistoryBuilder } from './history-builder.js';

const aboutPeer1 = { about: ['peer 1'] };

/** Peer 1 sends peer 2 so many liveness requests at this interval, with or without answers. */
function sendLivenessRequests(
  builder: HistoryBuilder,
  count: number,
  apartMs: number,
  isAnswered = true,
): HistoryBuilder {
  if (builder.events.length === 0) builder.start();
  const connection = builder.connect('peer 1', 'peer 2');
  for (let asked = 0; asked < count; asked += 1) {
    builder.send('peer 1', 'peer 2', { kind: 'liveness-request' }, connection);
    if (isAnswered) builder.send('peer 2', 'peer 1', { kind: 'liveness-reply' }, connection);
    builder.wait(apartMs);
  }
  return builder;
}

describe('A10: liveness', () => {
  const asks = 'asks-neighbors';
  expectVerdict(
    asks,
    'pass',
    'a neighbor gets one request per interval',
    (builder) => sendLivenessRequests(builder, 4, 2_000),
    aboutPeer1,
  );
  expectVerdict(
    asks,
    'fail',
    'a neighbor gets a request at every third interval',
    (builder) => sendLivenessRequests(builder, 3, 6_000),
    aboutPeer1,
  );
  expectVerdict(
    asks,
    'fail',
    'a neighbor gets ten requests per interval',
    (builder) => sendLivenessRequests(builder, 40, 200),
    aboutPeer1,
  );
  expectVerdict(
    asks,
    'fail',
    'one of two neighbors gets no request',
    (builder) => {
      builder.start().connect('peer 1', 'peer 3');
      sendLivenessRequests(builder, 4, 2_000);
    },
    aboutPeer1,
  );
  const onlyGossip = (builder: HistoryBuilder): HistoryBuilder => {
    builder.start().connect('peer 1', 'peer 2');
    return builder.gossip('peer 1', 'peer 2', '1.5 ip 1 1').wait(9_000);
  };
  expectVerdict(asks, 'fail', 'there are no requests', onlyGossip, aboutPeer1);
  expectVerdict(
    asks,
    'unknown',
    'there are no requests, but the program may use `ping`',
    (builder) => onlyGossip(builder).withFrame({ mayPing: true }),
    aboutPeer1,
  );
  expectVerdict(
    asks,
    'unknown',
    'the peer connects again and again without a message',
    (builder) => {
      onlyGossip(builder);
      for (let time = 1; time <= 3; time += 1)
        builder.hangUp(builder.dial('peer 1', 'peer 2'), 'peer 1', 'peer 2');
    },
    aboutPeer1,
  );

  const interval = 'liveness-interval';
  const slow = (builder: HistoryBuilder): HistoryBuilder =>
    sendLivenessRequests(builder, 4, 6_000).withFrame({
      timing: { ...builder.frame.timing, livenessMs: 6_000 },
    });
  expectVerdict(asks, 'pass', 'the program has an interval of its own', slow, aboutPeer1);
  expectVerdict(interval, 'fail', 'the program has an interval of its own', slow);
  expectVerdict(interval, 'pass', 'the program has the interval of the assignment', (builder) =>
    sendLivenessRequests(builder, 4, 2_000),
  );

  const answers = 'answers-liveness';
  const other = { about: ['peer 2'] };
  expectVerdict(
    answers,
    'pass',
    'requests are answered',
    (builder) => sendLivenessRequests(builder, 3, 2_000),
    other,
  );
  expectVerdict(
    answers,
    'fail',
    'three requests in a row are not answered',
    (builder) => sendLivenessRequests(builder, 4, 2_000, false),
    other,
  );
  expectVerdict(
    answers,
    'unknown',
    'the peer was suspended',
    (builder) => {
      builder.start().add({ kind: 'stopped', node: 'peer 2' });
      sendLivenessRequests(builder, 4, 2_000, false);
    },
    other,
  );
});

/** Peer 1 and peer 2 are neighbors, both registered with two seeds, and peer 2 dies. */
function killPeer2(builder: HistoryBuilder): HistoryBuilder {
  builder.start().connect('peer 1', 'peer 2');
  for (const seed of ['seed 1', 'seed 2']) {
    builder.register('peer 1', seed);
    builder.register('peer 2', seed, 'peer 1');
  }
  return builder.wait(5_000).kill('peer 2');
}

describe('A11: dead nodes', () => {
  const reports = 'reports-dead';
  expectVerdict(reports, 'pass', 'a neighbor reports the death to a seed', (builder) =>
    killPeer2(builder).wait(6_000).report('peer 1', 'seed 1', 'peer 2'),
  );
  expectVerdict(reports, 'fail', 'no neighbor reports the death', (builder) =>
    killPeer2(builder).wait(20_000),
  );
  expectVerdict(reports, 'unknown', 'there was only one other peer', (builder) =>
    builder.start('peer 1', 'peer 3').kill('peer 3').wait(20_000),
  );
  expectVerdict(
    reports,
    'fail',
    'a guest that never answers is not reported',
    (builder) => {
      builder.start().connect('guest 1', 'peer 1');
      builder.wait(20_000);
    },
    { about: ['guest 1'], sinceMs: 100 },
  );

  const all = 'reports-to-all-its-seeds';
  expectVerdict(all, 'pass', 'both seeds get the report', (builder) =>
    killPeer2(builder)
      .wait(6_000)
      .report('peer 1', 'seed 1', 'peer 2')
      .report('peer 1', 'seed 2', 'peer 2'),
  );
  const reportWithoutLists = (builder: HistoryBuilder): HistoryBuilder => {
    builder.start().connect('peer 1', 'peer 2');
    for (const seed of ['seed 1', 'seed 2'] as const)
      builder.send(
        'peer 1',
        seed,
        { kind: 'register', peer: 'peer 1' },
        builder.dial('peer 1', seed),
      );
    return builder.kill('peer 2').wait(6_000).report('peer 1', 'seed 1', 'peer 2');
  };
  expectVerdict(all, 'pass', 'no list was read, but each seed that was asked is told', (builder) =>
    reportWithoutLists(builder).report('peer 1', 'seed 2', 'peer 2'),
  );
  expectVerdict(
    all,
    'unknown',
    'no list was read, so the seed that is not told may have refused',
    (builder) => reportWithoutLists(builder).wait(3_000),
  );
  expectVerdict(all, 'fail', 'one of two seeds gets the report', (builder) =>
    killPeer2(builder).wait(6_000).report('peer 1', 'seed 1', 'peer 2').wait(3_000),
  );
  expectVerdict(all, 'pass', 'the other seed is dead as well', (builder) =>
    killPeer2(builder).kill('seed 2').wait(6_000).report('peer 1', 'seed 1', 'peer 2').wait(3_000),
  );
  expectVerdict(all, 'unknown', 'no seed gets a report', (builder) =>
    killPeer2(builder).wait(9_000),
  );

  const form = 'reports-well-formed';
  expectVerdict(form, 'pass', 'the message names the dead node', (builder) =>
    killPeer2(builder).report('peer 1', 'seed 1', 'peer 2'),
  );
  expectVerdict(form, 'pass', 'the message has no port, as in 2024', (builder) =>
    killPeer2(builder).report('peer 1', 'seed 1', undefined),
  );
  expectVerdict(form, 'fail', 'the message names the port of an outgoing connection', (builder) =>
    killPeer2(builder).report('peer 1', 'seed 1', '10.0.0.1:54321'),
  );
  expectVerdict(form, 'pass', 'the message names its reporter only by IP', (builder) =>
    killPeer2(builder).report('peer 1', 'seed 1', 'peer 2', { by: '127.0.0.1' }),
  );
  expectVerdict(form, 'fail', 'the message has no time', (builder) =>
    killPeer2(builder).report('peer 1', 'seed 1', 'peer 2', { lacks: 'its time' }),
  );
  expectVerdict(form, 'fail', 'the message names another node as its reporter', (builder) =>
    killPeer2(builder).report('peer 1', 'seed 1', 'peer 2', { by: 'peer 3' }),
  );
  expectVerdict(form, 'unknown', 'there is no message', (builder) => killPeer2(builder));

  const misses = 'three-misses-first';
  expectVerdict(misses, 'pass', 'the report takes three intervals', (builder) =>
    killPeer2(builder).wait(6_000).report('peer 1', 'seed 1', 'peer 2'),
  );
  expectVerdict(misses, 'fail', 'the report takes one interval', (builder) =>
    killPeer2(builder).wait(2_000).report('peer 1', 'seed 1', 'peer 2'),
  );
  expectVerdict(misses, 'unknown', 'there is no report', (builder) =>
    killPeer2(builder).wait(6_000),
  );

  const living = 'not-reported';
  expectVerdict(living, 'pass', 'no live node is reported', (builder) =>
    builder.start().wait(9_000),
  );
  expectVerdict(living, 'fail', 'a peer reports a live node', (builder) =>
    builder.start().wait(20_000).report('peer 1', 'seed 1', 'peer 3'),
  );
  expectVerdict(living, 'fail', 'a node is reported that has just begun to listen', (builder) =>
    builder.start().report('peer 1', 'seed 1', 'peer 3'),
  );
  expectVerdict(living, 'pass', 'only a guest makes a false report', (builder) =>
    builder.start().wait(20_000).report('guest 1', 'seed 1', 'peer 3'),
  );
  expectVerdict(living, 'fail', 'the node was suspended for only two requests', (builder) =>
    builder
      .start()
      .wait(20_000)
      .add({ kind: 'stopped', node: 'peer 3' })
      .wait(3_000)
      .report('peer 1', 'seed 1', 'peer 3'),
  );
  expectVerdict(living, 'fail', 'the node was suspended for three requests', (builder) =>
    builder
      .start()
      .wait(20_000)
      .add({ kind: 'stopped', node: 'peer 3' })
      .wait(6_500)
      .report('peer 1', 'seed 1', 'peer 3'),
  );
  expectVerdict(living, 'fail', 'the connection between them was cut', (builder) =>
    builder
      .start()
      .wait(20_000)
      .add({ kind: 'cut', between: ['peer 3', 'peer 1'] })
      .wait(6_500)
      .report('peer 1', 'seed 1', 'peer 3'),
  );
  expectVerdict(living, 'unknown', 'the messages cannot be read', (builder) =>
    builder.start().withFrame({
      wireComplete: false,
      logs: { seed: new Set(), peer: new Set(), never: new Set() },
    }),
  );
});

describe('A12: a seed', () => {
  const removed = 'removed';
  const reportToSeed1 = (builder: HistoryBuilder): HistoryBuilder =>
    killPeer2(builder).wait(6_000).report('peer 1', 'seed 1', 'peer 2').wait(3_000);
  expectVerdict(removed, 'pass', 'the seed has removed the dead node', (builder) =>
    reportToSeed1(builder).requestList('seed 1', 'peer 1'),
  );
  expectVerdict(removed, 'fail', 'the seed got a report and still lists the node', (builder) =>
    reportToSeed1(builder).requestList('seed 1', 'peer 1', 'peer 2'),
  );
  expectVerdict(removed, 'unknown', 'the seed got no report', (builder) =>
    killPeer2(builder).wait(9_000).requestList('seed 1', 'peer 1', 'peer 2'),
  );
  expectVerdict(removed, 'unknown', 'the seed has sent no list since', (builder) =>
    reportToSeed1(builder),
  );

  const stay = 'living-stay-listed';
  const listed = (builder: HistoryBuilder): HistoryBuilder =>
    builder.start().wait(20_000).requestList('seed 1', 'peer 1', 'peer 2').wait(1_000);
  expectVerdict(stay, 'pass', 'the seed lists the same peers again', (builder) =>
    listed(builder).requestList('seed 1', 'peer 1', 'peer 2'),
  );
  expectVerdict(stay, 'fail', 'a live peer is missing from the list', (builder) =>
    listed(builder).requestList('seed 1', 'peer 1'),
  );
  expectVerdict(stay, 'fail', 'the seed logs that it removed a live peer', (builder) =>
    listed(builder).log('seed 1', 'removed', { about: 'peer 2' }),
  );
  const slow = (builder: HistoryBuilder, registersFirst: boolean): HistoryBuilder => {
    builder.start('seed 1', 'peer 1').add({ kind: 'started', node: 'peer 2' });
    if (registersFirst) builder.register('peer 2', 'seed 1', 'peer 1');
    builder.wait(5_000).add({ kind: 'listening', node: 'peer 2' });
    if (!registersFirst) builder.register('peer 2', 'seed 1', 'peer 1');
    builder.wait(500).log('seed 1', 'removed', { about: 'peer 2' });
    return builder.requestList('seed 1', 'peer 1', 'peer 2');
  };
  expectVerdict(stay, 'fail', 'the seed removes a peer that started slowly', (builder) =>
    slow(builder, false),
  );
  expectVerdict(
    stay,
    'pass',
    'the removed peer had registered long before it listened',
    (builder) => slow(builder, true),
  );
  expectVerdict(stay, 'pass', 'the missing peer is dead', (builder) =>
    listed(builder).kill('peer 2').wait(9_000).requestList('seed 1', 'peer 1'),
  );
  expectVerdict(stay, 'pass', 'the seed was restarted with an empty list', (builder) =>
    listed(builder).kill('seed 1').start('seed 1').requestList('seed 1', 'peer 1'),
  );
  expectVerdict(stay, 'unknown', 'the seed sends no list', (builder) => builder.start());
});

describe('A program', () => {
  const listens = 'listens';
  expectVerdict(listens, 'pass', 'all started nodes listen', (builder) => builder.start());
  expectVerdict(listens, 'fail', 'a node exits at once', (builder) =>
    builder
      .start('seed 1')
      .add({ kind: 'started', node: 'peer 1' })
      .add({ kind: 'ended', node: 'peer 1', asked: false, how: 'exit code 1' }),
  );
  expectVerdict(listens, 'unknown', 'nothing was started', () => undefined);

  const runs = 'keeps-running';
  expectVerdict(runs, 'pass', 'the grader ends the program', (builder) =>
    builder.start().kill('peer 1'),
  );
  expectVerdict(runs, 'fail', 'the program exits by itself', (builder) =>
    builder.start().add({ kind: 'ended', node: 'peer 1', asked: false, how: 'SIGSEGV' }),
  );
  expectVerdict(runs, 'fail', 'the program exceeds a limit', (builder) =>
    builder.start().add({ kind: 'exceeded', node: 'seed 1', limit: 'more than 512 MiB of memory' }),
  );
  expectVerdict(runs, 'pass', 'the command to exit was typed', (builder) =>
    builder
      .start()
      .add({ kind: 'typed', node: 'peer 1', text: '/quit' })
      .add({ kind: 'ended', node: 'peer 1', asked: false, how: 'exit code 0' }),
  );
  expectVerdict(runs, 'unknown', 'nothing was started', () => undefined);

  const calm = 'stays-calm';
  const load = (builder: HistoryBuilder, ...shares: number[]): void => {
    builder.start().wait(3_000);
    for (const share of shares) {
      builder.wait(1_000).add({ kind: 'load', node: 'seed 1', share, waitedMs: 0, overMs: 1_000 });
    }
  };
  expectVerdict(calm, 'pass', 'the program uses little processor time', (builder) =>
    load(builder, 0.1, 0.02, 0.02, 0.05),
  );
  expectVerdict(calm, 'pass', 'the program is busy for a second', (builder) =>
    load(builder, 0.1, 1, 0.02, 0.05),
  );
  expectVerdict(calm, 'fail', 'the program is busy all the time', (builder) =>
    load(builder, 0.1, 0.98, 1, 0.97),
  );
  expectVerdict(calm, 'pass', 'the program often waits for a processor', (builder) =>
    load(builder, 0.7, 0.8, 0.7),
  );
  expectVerdict(calm, 'unknown', 'the program was measured for only a second', (builder) =>
    load(builder, 0.98),
  );
});
