/** The judge tells each number of the rules from the next smaller and the next larger one. */

import { assignmentTiming as timing } from '@hearsay/grader/history/run-history';
import { describe, expect, test } from 'vitest';
import { HistoryBuilder } from './history-builder.js';

const { livenessMs } = timing;

/** Peer 1 probes its neighbor peer 2, at the intervals of the assignment. */
class Probing extends HistoryBuilder {
  readonly link: number;

  constructor(private readonly style: 'kept' | 'dialed' | 'ping' | 'twice' = 'kept') {
    super();
    this.link = this.withFrame({ timing, expectedTiming: timing })
      .start()
      .connect('peer 1', 'peer 2');
  }

  /** The rounds are an interval apart, and the history ends with the last one. */
  rounds(count: number, answered: boolean, apartMs = livenessMs): this {
    for (let round = 0; round < count; round += 1) {
      this.wait(round > 0 ? apartMs : 0).ask(answered);
      if (this.style === 'twice') this.wait(5).ask(answered);
    }
    return this;
  }

  /** Peer 2 is frozen between two rounds, and the history ends when the next one is due. */
  freeze(): this {
    return this.rounds(2, true).wait(4_000).add({ kind: 'stopped', node: 'peer 2' }).wait(9_000);
  }

  reportAfter(ms: number): this {
    return this.wait(ms).report('peer 1', 'seed 1', 'peer 2');
  }

  private ask(answered: boolean): void {
    if (this.style === 'ping') {
      this.add({ kind: 'pinged', node: 'peer 1', whom: 'peer 2', answered });
      return;
    }
    const link = this.style === 'dialed' ? this.dial('peer 1', 'peer 2') : this.link;
    this.send('peer 1', 'peer 2', { kind: 'liveness-request' }, link);
    if (answered) this.send('peer 2', 'peer 1', { kind: 'liveness-reply' }, link);
  }
}

const misses = 'three-misses-first';

describe('A11: a frozen neighbor', () => {
  for (const waitMs of [2_000, livenessMs]) {
    test.each(['kept', 'dialed', 'ping', 'twice'] as const)(
      `must be reported after exactly three rounds (%s, with a timeout of ${waitMs} ms)`,
      (style) => {
        const verdicts = [2, 3, 4].map((count) =>
          new Probing(style).freeze().rounds(count, false).reportAfter(waitMs).verdict(misses),
        );
        expect(verdicts).toEqual(['fail', 'pass', 'fail']);
      },
    );
  }

  test('has not missed a request that leaves together with its report', () => {
    expect(new Probing().freeze().rounds(3, false).reportAfter(1).verdict(misses)).toBe('fail');
    expect(new Probing().freeze().rounds(4, false).reportAfter(1).verdict(misses)).toBe('pass');
  });

  test('may get more requests while the peer asks others about it', () => {
    const run = new Probing()
      .freeze()
      .rounds(4, false)
      .send('peer 1', 'peer 3', { kind: 'chatter' });
    expect(run.reportAfter(3_000).verdict(misses)).toBe('pass');
  });

  test('may miss its last rounds without a request, if the peer has closed the connection', () => {
    const run = new Probing().freeze().rounds(1, false);
    run.wait(2_000).hangUp(run.link, 'peer 1', 'peer 2');
    expect(run.reportAfter(3 * livenessMs - 2_000).verdict(misses)).toBe('pass');
  });

  test('has an open count if the last round may have failed unseen, at the time of the report', () => {
    const run = new Probing().freeze().rounds(1, false);
    run.wait(2_000).hangUp(run.link, 'peer 1', 'peer 2');
    expect(run.reportAfter(2 * livenessMs - 2_000).judge(misses)).toMatchObject({
      verdict: 'unknown',
      saw: expect.stringContaining('does not show whether it had missed 2 or 3 requests'),
    });
  });

  test('has missed one round if it gets a second request over a new connection', () => {
    const verdicts = [2, 3, 4].map((count) => {
      const run = new Probing().freeze().rounds(count, false);
      run.wait(5).send('peer 1', 'peer 2', { kind: 'liveness-request' });
      return run.reportAfter(livenessMs).verdict(misses);
    });
    expect(verdicts).toEqual(['fail', 'pass', 'fail']);
  });

  test('is not excused by a message that the peer has also sent before the death', () => {
    const run = new Probing().send('peer 1', 'peer 3', { kind: 'chatter' });
    run.freeze().rounds(4, false).send('peer 1', 'peer 3', { kind: 'chatter' });
    expect(run.reportAfter(3_000).verdict(misses)).toBe('fail');
  });

  test('that is never reported has missed too many requests, and a grade counts them elsewhere', () => {
    const run = new Probing().freeze().rounds(7, false).wait(1_000);
    expect(run.judge(misses)).toMatchObject({
      verdict: 'fail',
      saw: 'peer 1 has not reported peer 2 after 7 rounds of unanswered requests',
      isUncounted: true,
    });
    expect(run.verdict('reports-dead')).toBe('fail');
  });

  test('that is not reported yet shows no count', () => {
    expect(new Probing().freeze().rounds(2, false).verdict(misses)).toBe('unknown');
  });

  test.each([
    [50, 'unknown'],
    [5_000, 'fail'],
  ])('that is resumed %d ms after the third request, and reported, is %s', (ms, verdict) => {
    const run = new Probing().freeze().rounds(3, false).wait(ms);
    run.add({ kind: 'continued', node: 'peer 2' }).reportAfter(200);
    expect(run.verdict('not-reported')).toBe(verdict);
  });

  test.each([
    [3, 'unknown'],
    [4, 'fail'],
  ])('that is resumed in round %d without a report leaves `reports-dead` %s', (count, verdict) => {
    const run = new Probing().freeze().rounds(count, false);
    run.add({ kind: 'continued', node: 'peer 2' }).wait(livenessMs);
    expect(run.verdict('reports-dead', { about: ['peer 2'] })).toBe(verdict);
  });

  test('must not be reported after two misses, however long it was frozen', () => {
    const run = new Probing()
      .freeze()
      .rounds(2, false)
      .reportAfter(livenessMs - 1_000);
    expect(run.verdict('not-reported')).toBe('fail');
  });
});

describe('A11: a killed neighbor', () => {
  test.each([
    [200, 'fail'],
    [2 * livenessMs - 100, 'fail'],
    [3 * livenessMs - 100, 'unknown'],
    [4 * livenessMs - 100, 'pass'],
    [5 * livenessMs - 100, 'unknown'],
  ])('that is reported %d ms after its death is %s, also with doubled requests', (ms, verdict) => {
    const run = new Probing('twice').rounds(1, true).wait(100).kill('peer 2');
    expect(run.reportAfter(ms).verdict(misses)).toBe(verdict);
  });

  test('may be reported sooner by peers that ask more often than their adapter says', () => {
    const run = new Probing().rounds(3, true, 3_000).wait(1_000).kill('peer 2');
    expect(run.reportAfter(11_000).verdict(misses)).toBe('pass');
  });

  test.each(['peer 2', undefined])(
    'counts as reported before the grader has seen its exit (%s)',
    (dead) => {
      const run = new Probing().rounds(2, true).wait(100);
      run.register('peer 1', 'seed 1');
      run.hangUp(run.link, 'peer 2', 'peer 1').report('peer 1', 'seed 1', dead);
      const sinceMs = run.wait(1_500).kill('peer 2').nowMs;
      run.wait(livenessMs);
      const checks = ['reports-dead', 'reports-to-all-its-seeds', 'reports-once', misses] as const;
      const verdicts = checks.map((check) => run.verdict(check, { sinceMs }));
      expect(verdicts).toEqual(['pass', 'pass', 'pass', 'fail']);
    },
  );

  test('was still alive at a report if it sent a message afterwards', () => {
    const run = new Probing();
    run.hangUp(run.link, 'peer 2', 'peer 1').reportAfter(1).gossip('peer 2', 'peer 3', '1.5 a');
    expect(run.kill('peer 2').verdict('not-reported')).toBe('fail');
  });
});

test('A10: the measured interval must be 13 seconds, whatever the adapter says', () => {
  const verdicts = [6_500, 12_000, 13_000, 13_500, 14_000].map((ms) =>
    new Probing('twice').rounds(4, true, ms).verdict('liveness-interval', { count: 3 }),
  );
  expect(verdicts).toEqual(['fail', 'fail', 'pass', 'pass', 'fail']);
  const silent = new Probing().rounds(1, true).wait(5 * livenessMs);
  expect(silent.verdict('liveness-interval')).toBe('unknown');
});

test('A7: the gossip interval must be 5 seconds', () => {
  const verdicts = [4_000, 5_000, 5_500, 6_000].map((ms) => {
    const run = new Probing();
    for (const number of [1, 2, 3, 4])
      run.wait(ms).gossip('peer 1', 'peer 2', `${number}.5 ip 6001 ${number}`, run.link);
    return run.verdict('gossip-on-time', { about: ['peer 1'] });
  });
  expect(verdicts).toEqual(['fail', 'pass', 'pass', 'fail']);
});
