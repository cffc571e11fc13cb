/** Which connection is closed if there are too many, or if it is silent for too long. */
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../src/limits.js';
import { toAddress } from '../addresses.js';
import { ConnectionsHarness, RecordingHandler } from './connections-harness.js';

describe('linksMax', () => {
  test('connections are accepted up to the limit; the next one evicts another', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 3 });
    const ids = [harness.accept(), harness.accept(), harness.accept()];
    expect([harness.connections.count, harness.closedAmong(ids)]).toEqual([3, []]);
    expect(harness.runtime.records).toEqual([]);
    harness.accept();
    expect([harness.connections.count, harness.closedAmong(ids)]).toEqual([3, [ids[0]]]);
    expect(harness.runtime.records).toEqual([
      { event: 'evicted', bound: 'linksMax', from: '127.0.0.1:40001' },
    ]);
    expect(harness.initialHandler.events).toEqual(['closed evicted']);
  });

  test('silent clients are evicted first, then unidentified ones, then retained ones, oldest first', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 6 });
    // Ordered by last activity, with mixed classes.
    const retained1 = harness.acceptAndReceive();
    const unidentified1 = harness.acceptAndReceive();
    const silent1 = harness.accept();
    harness.connections.retain(retained1);
    harness.advance(10);
    const silent2 = harness.accept();
    const retained2 = harness.acceptAndReceive();
    const unidentified2 = harness.acceptAndReceive();
    harness.connections.retain(retained2);
    // They become active again in another order.
    harness.advance(10);
    harness.receive(retained1.id, 'again\n');
    harness.receive(unidentified1.id, 'again\n');
    const order = [
      silent1,
      silent2,
      unidentified2.id,
      unidentified1.id,
      retained2.id,
      retained1.id,
    ];
    harness.advance(LIMITS.evictionGraceMs);
    for (let gone = 1; gone <= order.length; gone += 1) {
      harness.advance(10);
      harness.connections.retain(harness.acceptAndReceive());
      expect(harness.closedAmong(order)).toEqual(order.slice(0, gone));
      expect(harness.connections.count).toBe(6);
    }
  });

  test('a silent client is safe for evictionGraceMs if an unidentified one can be evicted', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 2 });
    const unidentified = harness.acceptAndReceive();
    const silent = harness.accept();
    harness.advance(LIMITS.evictionGraceMs - 1);
    const newest = harness.accept();
    expect(harness.closedAmong([unidentified.id, silent])).toEqual([unidentified.id]);
    harness.advance(1);
    harness.accept();
    expect(harness.closedAmong([silent, newest])).toEqual([silent]);
  });

  test('if all clients are silent, the oldest is evicted without a grace period', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 1 });
    const first = harness.accept();
    const second = harness.accept();
    expect(harness.closedAmong([first, second])).toEqual([first]);
  });

  test('a dialed connection counts as active from when it opened, not from when it was dialed', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 2 });
    const dialed = harness.connections.dial(toAddress('127.0.0.1:6001'), new RecordingHandler());
    const retained = harness.acceptAndReceive();
    harness.connections.retain(retained);
    harness.connections.opened(dialed.id, {
      direction: 'out',
      remote: toAddress('127.0.0.1:6001'),
    });
    harness.accept();
    expect(harness.closedAmong([dialed.id, retained.id])).toEqual([retained.id]);
  });

  test('dialing evicts unidentified clients, but no retained connections', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 3 });
    const [silent, unidentified, retained] = [
      harness.accept(),
      harness.acceptAndReceive(),
      harness.acceptAndReceive(),
    ];
    harness.connections.retain(retained);
    const ids = [silent, unidentified.id, retained.id];
    harness.dial();
    expect([harness.connections.count, harness.closedAmong(ids)]).toEqual([3, [silent]]);
    harness.dial();
    expect([harness.connections.count, harness.closedAmong(ids)]).toEqual([
      3,
      [silent, unidentified.id],
    ]);
    harness.dial();
    expect([harness.connections.count, harness.closedAmong(ids)]).toEqual([
      4,
      [silent, unidentified.id],
    ]);
  });

  test('a closed connection cannot be retained', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 1 });
    const gone = harness.acceptAndReceive();
    harness.connections.close(gone);
    harness.connections.retain(gone);
    const next = harness.acceptAndReceive();
    harness.connections.retain(next);
    harness.accept();
    expect([harness.connections.count, harness.runtime.isClosed(next.id)]).toEqual([1, true]);
    expect(harness.initialHandler.events).toEqual([
      'message hello',
      'message hello',
      'closed evicted',
    ]);
  });

  test('a flood of connections does not flood the log', () => {
    const harness = new ConnectionsHarness({ connectionsMax: 1 });
    for (let n = 0; n <= 1_000; n += 1) harness.accept();
    harness.advance(1_000);
    const { droppedRecordsPerSecondMax } = LIMITS;
    expect(harness.runtime.recordsOf('evicted')).toHaveLength(droppedRecordsPerSecondMax);
    expect(harness.runtime.recordsOf('dropped-more')).toEqual([
      { event: 'dropped-more', count: 1_000 - droppedRecordsPerSecondMax },
    ]);
  });
});

describe('firstBytesMs', () => {
  test('limits how long a client may send nothing', () => {
    const harness = new ConnectionsHarness();
    const id = harness.accept();
    harness.advance(LIMITS.firstBytesMs - 1);
    expect(harness.runtime.isClosed(id)).toBe(false);
    harness.advance(1);
    expect(harness.runtime.isClosed(id)).toBe(true);
    expect([harness.initialHandler.events, harness.connections.count]).toEqual([
      ['closed silent'],
      0,
    ]);
  });

  test('applies to each connection separately', () => {
    const harness = new ConnectionsHarness();
    const first = harness.accept();
    harness.advance(20_000);
    const second = harness.accept();
    harness.advance(LIMITS.firstBytesMs - 20_000);
    expect(harness.closedAmong([first, second])).toEqual([first]);
    harness.advance(20_000 - 1);
    expect(harness.closedAmong([second])).toEqual([]);
    harness.advance(1);
    expect(harness.closedAmong([second])).toEqual([second]);
  });

  test('applies even if an unidentified connection with a later timeout exists', () => {
    const harness = new ConnectionsHarness();
    const unidentified = harness.acceptAndReceive();
    harness.advance(LIMITS.firstBytesMs);
    const silent = harness.accept();
    harness.advance(LIMITS.firstBytesMs);
    expect(harness.closedAmong([unidentified.id, silent])).toEqual([silent]);
  });

  test('ends with the first byte', () => {
    const harness = new ConnectionsHarness();
    const id = harness.accept();
    harness.advance(LIMITS.firstBytesMs - 1);
    harness.receive(id, 'x');
    harness.advance(LIMITS.firstBytesMs);
    expect(harness.runtime.isClosed(id)).toBe(false);
  });
});

describe('unidentifiedSilenceMs', () => {
  test('limits how long an unidentified client may be silent, from its last byte', () => {
    const harness = new ConnectionsHarness();
    const { id } = harness.acceptAndReceive();
    harness.advance(LIMITS.unidentifiedSilenceMs - 1);
    harness.receive(id, 'again\n');
    harness.advance(LIMITS.unidentifiedSilenceMs - 1);
    expect(harness.runtime.isClosed(id)).toBe(false);
    harness.advance(1);
    expect(harness.runtime.isClosed(id)).toBe(true);
    expect(harness.initialHandler.events.at(-1)).toBe('closed silent');
  });

  test('can be shorter than firstBytesMs', () => {
    const harness = new ConnectionsHarness({ firstBytesMs: 1_000, unidentifiedSilenceMs: 100 });
    harness.accept();
    harness.advance(500);
    const { id } = harness.acceptAndReceive();
    harness.advance(99);
    expect(harness.runtime.isClosed(id)).toBe(false);
    harness.advance(1);
    expect(harness.runtime.isClosed(id)).toBe(true);
  });

  test('does not apply to retained and dialed connections', () => {
    const harness = new ConnectionsHarness();
    const retained = harness.acceptAndReceive();
    harness.connections.retain(retained);
    const dialed = harness.dial();
    harness.advance(100 * LIMITS.unidentifiedSilenceMs);
    expect(harness.closedAmong([retained.id, dialed.id])).toEqual([]);
  });

  test('closes several connections at once, and leaves no timer', () => {
    const harness = new ConnectionsHarness();
    const ids = [
      harness.accept(),
      harness.accept(),
      harness.acceptAndReceive().id,
      harness.acceptAndReceive().id,
    ];
    harness.advance(LIMITS.unidentifiedSilenceMs);
    expect([harness.closedAmong(ids), harness.connections.count]).toEqual([ids, 0]);
    harness.advance(LIMITS.unidentifiedSilenceMs);
    expect(harness.timers.nextDueMs()).toBeUndefined();
  });
});
