/** Which records `--log-events operator` keeps. */
import { expect, test } from 'vitest';
import { OperatorEvents } from '../src/log/operator-events.js';
import type { LogRecord } from '../src/log/records.js';

const neighbor = '10.0.0.2:7000';

/** The indexes of the records that are logged, if they come `stepMs` apart. */
function keptOf(records: readonly LogRecord[], stepMs = 0): number[] {
  const filter = new OperatorEvents();
  return records.flatMap((record, index) =>
    filter.linesFor(record, index * stepMs).map(() => index),
  );
}

test('a failed connection is logged once, and not at all if it led to a former neighbor', () => {
  const failed = { event: 'connect-failed', neighbor, reason: 'refused' } as const;
  const found = { event: 'neighbor', neighbor, kind: 'hearsay', dialedBy: 'us', from: '' } as const;
  const timedOut = { ...failed, reason: 'timed-out' };
  expect(keptOf([failed, failed, timedOut, found, failed], 600_000)).toEqual([0, 2]);
});

test('a refusal is logged once a minute, unless it is routine', () => {
  const refused = { event: 'neighbor-refused', neighbor, by: 'us', reason: 'shut out' } as const;
  const routine = { ...refused, reason: 'duplicate' } as const;
  expect(keptOf([refused, refused, routine, refused], 25_000)).toEqual([0, 3]);
});

test('the warnings about refused messages do not quote them', () => {
  const records: LogRecord[] = [
    { event: 'dropped', reason: 'malformed', bytes: 7, text: 'private', from: neighbor },
    { event: 'gossip-refused', reason: 'too old', message: 'private', from: neighbor },
  ];
  for (const record of records) {
    const logged = JSON.stringify(new OperatorEvents().linesFor(record, 0));
    expect(logged).toContain(record.event);
    expect(logged).not.toContain('private');
  }
});

test('a flood of gaps is logged as few records, whose counts add up', () => {
  const filter = new OperatorEvents();
  const gap = (author: string) => ({ event: 'gap', author, missed: 2, reason: 'expired' }) as const;
  const records = Array.from({ length: 1_000 }, (_, index) => gap(index % 2 === 0 ? 'a' : 'b'));
  const stopped = { event: 'stopped', reason: 'left' } as const;
  const lines = [...records, stopped].flatMap((record) => filter.linesFor(record, 0));
  const sums = ['a', 'b'].map((author) => ({ ...gap(author), missed: 980 }));
  expect(lines).toEqual([...records.slice(0, 20), ...sums, stopped]);
});
