/**
 * What the benchmark `pubsub` counts as a fault, and when it calls a goal met.
 *
 * @module-tag slow
 */
import { evaluateGoal } from '@hearsay/bench/goals';
import { faultsOf, numberedMessage, Tally } from '@hearsay/bench/measuring/numbered-messages';
import { shapes, shareOf, steadyPhases } from '@hearsay/bench/measuring/shapes';
import { pubsub } from '@hearsay/bench/questions/pubsub';
import { rowsWith } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { describe, expect, test } from 'vitest';

describe.each([
  ['text', 'x'.repeat(100)],
  ['bytes', Buffer.alloc(100, 7)],
])('a subscriber of %s', (_, filler) => {
  /** The faults after these messages have arrived, of four that were published. */
  function faultsAfter(numbers: readonly number[], { inGaps = 0, authors = [3, 3, 3, 3] } = {}) {
    const tally = new Tally();
    for (const [n, number] of numbers.entries())
      tally.add(numberedMessage(authors[n] as number, number, filler), 100);
    return faultsOf([{ ...tally, inGaps }], [4]);
  }

  test('finds no fault if each author is in order', () => {
    const faults = faultsAfter([99_999, 0, 100_000, 1], { authors: [0, 1, 0, 1] });
    expect(faults).toEqual({ inGaps: 0, lost: 0, disordered: 0 });
  });

  test('counts a late message and a repeated one', () => {
    expect(faultsAfter([0, 2, 1, 3]).disordered).toBe(1);
    expect(faultsAfter([0, 1, 1, 3]).disordered).toBe(1);
  });

  test('counts a missing message as lost, unless a gap has exactly its number', () => {
    expect([0, 2, 3].map((inGaps) => faultsAfter([0, 3], { inGaps }).lost)).toEqual([2, 0, 1]);
  });

  test('does not count a truncated message', () => {
    const tally = new Tally();
    tally.add(numberedMessage(0, 0, filler).slice(0, 99), 100);
    expect(tally.delivered).toBe(0);
  });
});

test('each member expects exactly the messages on its own topics', () => {
  const shares = (shape: keyof typeof shapes, published: number) =>
    [0, 1, 2, 11].map((node) => shareOf(shapes[shape], node, published));
  expect(shares('selective', 7)).toEqual([0, 7, 0, 0]);
  expect(shares('topics', 1)).toEqual([0, 1, 0, 0]);
  expect(shares('topics', 2_212)).toEqual([0, 202, 201, 201]);
});

/** Rows in which Hearsay just meets every goal, except for a change. */
function rowsAfter(where: Row, change: Row): Row[] {
  const own = { perS: 200, delayMs: 1, largeMs: 500, perCpuS: 20, copies: 1.3, round: 1 };
  const slower = { perS: 100, delayMs: 1.06, largeMs: 530, perCpuS: 1, peakMb: 999 };
  const memory = { publishedMb: 50, retentionMb: 16, liveMb: 16, residentMb: 16, peakMb: 256 };
  const faults = { lost: 0, inGaps: 0, disordered: 0 };
  const steady = (us: number) => ({ p50Us: us, p99Us: us, cpuUs: us });
  const shapesAt = ({ setup, members, pauseMs }: Row) =>
    setup === 'steady'
      ? Object.entries(steadyPhases).filter(([, one]) => one.pauseMs === pauseMs)
      : Object.entries(shapes).filter(([, one], n) =>
          setup === 'shapes' ? one.members === members : n === 0,
        );
  return pubsub
    .points('full')
    .flatMap((point) => shapesAt(point).map(([shape]) => ({ ...point, shape })))
    .map((point) => {
      const rival = !point.system.startsWith('hearsay') && { ...slower, ...steady(100) };
      const isChanged = rowsWith([point], where).length > 0;
      const figures = { ...own, ...steady(70), ...memory, ...faults, ...rival };
      return { ...point, ...figures, ...(isChanged && change) };
    });
}

const network = { setup: 'network', system: 'hearsay' };

test.each<[Row, Row, string[]]>([
  [{}, {}, []],
  [{ system: 'nats', shape: 'bytes' }, { perS: 101 }, ['buffers at a time: speed against']],
  [{ system: 'nats with TLS', shape: 'text' }, { perS: 101 }, ['texts at a time: speed with']],
  [{ system: 'nats', shape: 'spread' }, { perS: 133 }, []],
  [{ system: 'nats', shape: 'spread' }, { perS: 134 }, ['64 requests, 12 members']],
  [{ system: 'nats', shape: 'large' }, { perS: 166 }, []],
  [{ system: 'nats', shape: 'large' }, { perS: 167 }, ['16 kB']],
  [{ system: 'hearsay', shape: 'cold' }, { p50Us: 100, p99Us: 150 }, []],
  [{ system: 'hearsay', shape: 'cold' }, { p99Us: 151 }, ['first 8 s: 99th percentile against']],
  [{ system: 'nats with TLS', shape: 'warm' }, { p50Us: 99 }, ['median delay with a secret']],
  [{ system: 'hearsay', shape: 'sparse' }, { p99Us: 999, cpuUs: 101 }, ['processor time']],
  [{ system: 'hearsay', shape: 'sparse' }, { lost: 1 }, ['median', 'processor time', 'missing']],
  [{ system: 'nats', shape: 'large' }, { perS: null }, ['16 kB']],
  [{ system: 'nats' }, { delayMs: 0.9 }, ['delay']],
  [{ system: 'hearsay', shape: 'topics' }, { inGaps: 1 }, ['topics', 'missing']],
  [{ system: 'hearsay with secret', shape: 'burst' }, { disordered: 1 }, ['burst', 'missing']],
  [{ setup: 'container' }, { peakMb: 257 }, ['peak']],
  [network, { disordered: 1 }, ['copies', 'CPU second', '1 MB']],
  [network, { copies: 1.31, perCpuS: 19, largeMs: 600 }, ['copies', 'CPU second', '1 MB']],
  [network, { largeMs: 528 }, ['1 MB']],
  [{ system: 'gossipsub' }, { disordered: 5 }, []],
  [{ setup: 'frozen' }, { inGaps: 1_000 }, []],
  [{ setup: 'frozen' }, { liveMb: 17 }, ['heap']],
  [{ setup: 'frozen' }, { residentMb: 17 }, ['resident']],
  [{ setup: 'frozen' }, { publishedMb: 15, liveMb: 1 }, ['heap', 'resident']],
  [{ setup: 'frozen' }, { lost: 1 }, ['without a gap']],
])('if %o has %o, the goals that are not met are %o', (where, change, names) => {
  const rows = rowsAfter(where, change);
  const missed = pubsub.goals.filter((goal) => !evaluateGoal(goal, rows).isMet);
  expect(missed.map(({ name }) => name)).toEqual(names.map((one) => expect.stringContaining(one)));
});

test('the answer says so if Hearsay has lost messages', () => {
  const answerWith = (lost: number) => pubsub.conclude(rowsAfter(network, { lost })).answer;
  expect(answerWith(1)).toContain('Hearsay lost or reordered messages');
  expect(answerWith(0)).not.toContain('lost');
});

test('the answer names the worst shape beside the best, also if only the secret is slow', () => {
  const rows = rowsAfter({ shape: 'large', system: 'hearsay with secret' }, { perS: 30 }).map(
    (row) => (row.shape === 'turns' && row.perS === 200 ? { ...row, perS: 450 } : row),
  );
  expect(pubsub.conclude(rows).answer).toContain(
    'best workload (one text per event-loop turn) it is 4.50×, and with a secret 4.50×. ' +
      'In the worst (16 kB messages) it is 2.00×, and with a secret 0.30×.',
  );
});

test('the goals of the 50 processes need no second round', () => {
  const first = rowsAfter({}, {});
  const second = rowsAfter({}, { round: 2 }).filter(({ setup }) => setup !== 'network');
  const missed = pubsub.goals.filter((goal) => !evaluateGoal(goal, [...first, ...second]).isMet);
  expect(missed).toEqual([]);
});
