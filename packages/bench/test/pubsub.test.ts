/** What the benchmark `pubsub` counts as a fault, and when it calls a goal met. */
import { evaluateGoal } from '@hearsay/bench/goals';
import { faultsOf, numberedMessage, Tally } from '@hearsay/bench/measuring/numbered-messages';
import { pubsub } from '@hearsay/bench/questions/pubsub';
import { rowsWith } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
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

/** Rows in which Hearsay just meets every goal, except for a change. */
function rowsAfter(where: Row, change: Row): Row[] {
  const common = { perS: 100, delayMs: 1, largeMs: 500, perCpuS: 20, copies: 1.3, round: 1 };
  const slower = { perS: 94, delayMs: 1.06, largeMs: 530, perCpuS: 1 };
  const memory = { publishedMb: 50, retentionMb: 16, liveMb: 16, residentMb: 16 };
  const faults = { burstFaults: 0, lost: 0, inGaps: 0, disordered: 0 };
  return pubsub.points('full').map((point) => {
    const rival = !point.system.startsWith('hearsay') && slower;
    const isChanged = rowsWith([point], where).length > 0;
    return { ...point, ...common, ...memory, ...faults, ...rival, ...(isChanged && change) };
  });
}

const network = { setup: 'network', system: 'hearsay' };

test.each<[Row, Row, string[]]>([
  [{}, {}, []],
  [{ system: 'nats', content: 'bytes' }, { perS: 101 }, ['bytes']],
  [{ system: 'redis', content: 'text' }, { perS: 101 }, ['text', 'secret']],
  [{ system: 'redis' }, { perS: null }, ['text', 'bytes', 'secret']],
  [{ system: 'redis' }, { delayMs: 0.9 }, ['delay']],
  [{ system: 'hearsay', content: 'text' }, { inGaps: 1 }, ['text', 'delay']],
  [{ system: 'hearsay with secret' }, { burstFaults: 1 }, ['burst']],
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

test('the goals of the 50 processes need no second round', () => {
  const first = rowsAfter({}, {});
  const second = rowsAfter({}, { round: 2 }).filter(({ setup }) => setup !== 'network');
  const missed = pubsub.goals.filter((goal) => !evaluateGoal(goal, [...first, ...second]).isMet);
  expect(missed).toEqual([]);
});
