import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import { RateLimitedLog } from '../../src/node/rate-limited-log.js';
import { Timers } from '../../src/node/timers.js';
import { FakeRuntime } from './fake-runtime.js';

function createLog(): {
  runtime: FakeRuntime;
  log: RateLimitedLog;
  dropMany: (count: number) => void;
  advance: (ms: number) => void;
} {
  const runtime = new FakeRuntime();
  const timers = new Timers(runtime);
  const log = new RateLimitedLog(runtime, LIMITS, timers);
  return {
    runtime,
    log,
    dropMany: (count) => {
      for (let n = 0; n < count; n += 1)
        log.recordDropped('unknown message', `${n}`, '127.0.0.1:40001', 3);
    },
    advance: (ms) => runtime.advance(timers, ms),
  };
}

const perSecond = LIMITS.droppedRecordsPerSecondMax;

describe('a dropped message', () => {
  test('is logged with reason, length, beginning and sender', () => {
    const { runtime, log } = createLog();
    log.recordDropped('unknown message', 'garbage', '127.0.0.1:40001', 7);
    expect(runtime.records).toEqual([
      {
        event: 'dropped',
        reason: 'unknown message',
        bytes: 7,
        text: 'garbage',
        from: '127.0.0.1:40001',
      },
    ]);
  });

  test('is quoted up to quotedCharactersMax', () => {
    const { runtime, log } = createLog();
    const { quotedCharactersMax } = LIMITS;
    for (const length of [quotedCharactersMax - 1, quotedCharactersMax, quotedCharactersMax + 1]) {
      log.recordDropped('unknown message', 'x'.repeat(length), '-', length);
    }
    const [below, at, above] = runtime.recordsOf('dropped');
    expect([below?.text.length, at?.text.length, above?.text.length]).toEqual([
      quotedCharactersMax - 1,
      quotedCharactersMax,
      quotedCharactersMax,
    ]);
    expect(above?.bytes).toBe(quotedCharactersMax + 1);
  });
});

describe('within one second', () => {
  test.each([perSecond - 1, perSecond])(
    '%i records are written, and none are suppressed',
    (count) => {
      const { runtime, log, dropMany, advance } = createLog();
      dropMany(count);
      advance(1_000);
      expect(runtime.recordsOf('dropped')).toHaveLength(count);
      expect(runtime.recordsOf('dropped-more')).toEqual([]);
      expect(log.dropped).toBe(count);
    },
  );

  test.each([1, 1_000])(
    '%i more are suppressed, and reported in one record after the second',
    (more) => {
      const { runtime, log, dropMany, advance } = createLog();
      dropMany(perSecond + more);
      advance(999);
      expect(runtime.records).toHaveLength(perSecond);
      advance(1);
      expect(runtime.records.slice(perSecond)).toEqual([{ event: 'dropped-more', count: more }]);
      expect(log.dropped).toBe(perSecond + more);
    },
  );

  test('the limit is reset one second after the first record', () => {
    const { runtime, dropMany, advance } = createLog();
    dropMany(perSecond + 5);
    advance(1_000);
    dropMany(perSecond + 7);
    advance(1_000);
    expect(runtime.recordsOf('dropped')).toHaveLength(2 * perSecond);
    expect(runtime.recordsOf('dropped-more')).toEqual([
      { event: 'dropped-more', count: 5 },
      { event: 'dropped-more', count: 7 },
    ]);
    advance(60_000);
    expect(runtime.records).toHaveLength(2 * perSecond + 2);
  });
});

test('at the end of a run, suppressed records are reported once', () => {
  const { runtime, log, dropMany, advance } = createLog();
  log.flushSuppressed();
  dropMany(perSecond + 3);
  log.flushSuppressed();
  log.flushSuppressed();
  advance(2_000);
  expect(runtime.recordsOf('dropped-more')).toEqual([{ event: 'dropped-more', count: 3 }]);
});

test('all records that other nodes can cause share the limit', () => {
  const { runtime, log, dropMany, advance } = createLog();
  dropMany(perSecond - 1);
  for (let n = 0; n < 3; n += 1)
    log.write({ event: 'connect-failed', neighbor: 'n', reason: 'refused' });
  advance(1_000);
  expect(runtime.recordsOf('connect-failed')).toHaveLength(1);
  expect(runtime.recordsOf('dropped-more')).toEqual([{ event: 'dropped-more', count: 2 }]);
});

describe('records required by A13', () => {
  const { requiredRecordsMax, requiredRecordsPerSecondMax } = LIMITS;
  const writeReports = (log: RateLimitedLog, count: number) => {
    for (let n = 0; n < count; n += 1)
      log.writeRequired({ event: 'dead-reported', peer: `${n}`, message: 'm', from: 'f' });
  };

  test('are written for a whole network at once, even during a flood of invalid messages', () => {
    const { runtime, log, dropMany } = createLog();
    dropMany(5 * perSecond);
    writeReports(log, requiredRecordsMax);
    expect(runtime.recordsOf('dead-reported')).toHaveLength(requiredRecordsMax);
  });

  test('above the burst are suppressed, counted, and limited per second', () => {
    const { runtime, log, advance } = createLog();
    writeReports(log, requiredRecordsMax + 7);
    expect(runtime.recordsOf('dead-reported')).toHaveLength(requiredRecordsMax);
    advance(1_000);
    expect(runtime.recordsOf('dropped-more')).toEqual([{ event: 'dropped-more', count: 7 }]);
    writeReports(log, 1_000);
    expect(runtime.recordsOf('dead-reported')).toHaveLength(
      requiredRecordsMax + requiredRecordsPerSecondMax,
    );
    advance(1_000);
    expect(runtime.recordsOf('dropped-more').at(-1)).toEqual({
      event: 'dropped-more',
      count: 1_000 - requiredRecordsPerSecondMax,
    });
  });

  test('have one limit per event, so that a flood of one hides no other', () => {
    const { runtime, log } = createLog();
    writeReports(log, 2 * requiredRecordsMax);
    log.writeRequired({ event: 'removed', peer: 'p', reason: 'reported', listed: 0 });
    expect(runtime.recordsOf('removed')).toHaveLength(1);
  });

  test('do not count towards the common limit', () => {
    const { runtime, log, dropMany } = createLog();
    writeReports(log, 2 * requiredRecordsMax);
    dropMany(perSecond);
    expect(runtime.recordsOf('dropped')).toHaveLength(perSecond);
  });
});
