import { setImmediate as turn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { LIMITS } from '@hearsay/common/limits';
import { hashMessage } from '@hearsay/peer/gossip/seen-messages';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type HistoryEntry, MessageHistory } from '../../src/gossip/message-history.js';
import { PEER_LIMITS } from '../../src/limits.js';

/** A simple model: an array whose start is cut off. */
interface HistoryRow extends HistoryEntry {
  readonly stampMs: number;
}

const limits = { ...ALL_LIMITS, recentMessagesMax: 20, messageRowsMax: 3, repairWindowMs: 1_000 };
const messages = Array.from({ length: 120 }, (_, n) => hashMessage(`message ${n}`));

// Time passes, and a message arrives that is a bit old, or from the future.
const arrival = fc.record({
  passedMs: fc.oneof(
    { weight: 20, arbitrary: fc.nat(20) },
    { weight: 1, arbitrary: fc.constant(700) },
  ),
  aheadMs: fc.integer({ min: -500, max: 100 }),
  // A few repeated sources, and more of them than are remembered.
  source: fc.oneof(fc.nat(2), fc.nat(1_000)),
  neighbors: fc.subarray(['a', 'b', 'c']),
  isLookedAtBefore: fc.boolean(),
});

test('the history drops its oldest messages when they are too many or too old', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(fc.array(arrival, { maxLength: messages.length, size: 'max' }), (arrivals) => {
      const history = new MessageHistory(limits);
      let rows: HistoryRow[] = [];
      let lostMs = Number.NEGATIVE_INFINITY;
      let nowMs = 10_000;
      const evict = () => {
        while (rows.length > 0) {
          const [oldest, ...others] = rows as [HistoryRow, ...HistoryRow[]];
          const isOver = rows.length > limits.recentMessagesMax;
          const isOld = oldest.stampMs < nowMs - 1_000 && rows.length > limits.messageRowsMax;
          if (!isOver && !isOld) return;
          if (isOver) lostMs = Math.max(lostMs, Math.min(oldest.stampMs, oldest.receivedAtMs));
          rows = others;
        }
      };
      arrivals.forEach(({ passedMs, aheadMs, source, neighbors, isLookedAtBefore }, n) => {
        const from = `from ${source}`;
        nowMs += passedMs;
        if (isLookedAtBefore) {
          history.evictOld(nowMs);
          evict();
          expect(history.newest(1_000)).toHaveLength(rows.length);
        }
        const stampMs = nowMs + aheadMs;
        const hashed = messages[n] as HistoryRow['hashed'];
        history.add(hashed, stampMs, nowMs, from);
        history.recordRecipients(history.newestRow, neighbors);
        const notes = n % 3 === 0 ? new Map([[`other ${n}`, 'sent a copy' as const]]) : undefined;
        for (const note of notes ?? []) history.recordNote(history.newestRow, ...note);
        rows.push({ hashed, from, sentTo: neighbors, notes, stampMs, receivedAtMs: nowMs });
        evict();
        const entries = rows.map(({ stampMs: _, ...entry }) => entry);
        expect(history.newest(1_000)).toEqual(entries);
        expect(history.newest(2)).toEqual(entries.slice(-2));
        expect(history.completeSinceMs(nowMs)).toBe(Math.max(nowMs - 1_000, lostMs + 1));
        expect([0, 1, 25].map((others) => history.entryBefore(others))).toEqual(
          [0, 1, 25].map((others) => entries.at(-1 - others)),
        );
        const part = { fromMs: nowMs - 300, toMs: nowMs, prefix: '' };
        const inPart = rows.filter((row) => row.stampMs >= part.fromMs && row.stampMs < nowMs);
        expect(history.messagesIn(part)).toEqual(inPart.map(({ hashed }) => hashed));
      });
    }),
  );
});

test('messages from one source to the same neighbors share one array of these', () => {
  const history = new MessageHistory(ALL_LIMITS);
  const hear = (source: number, neighbors: readonly string[]) => {
    history.add(hashMessage(`message of ${source}`), 0, 0, `from ${source}`);
    history.recordRecipients(history.newestRow, [...neighbors]);
    return history.newest(1)[0]?.sentTo;
  };
  const first = hear(1, ['a', 'b']);
  expect(hear(2, ['b', 'c'])).toEqual(['b', 'c']);
  expect(hear(1, ['a', 'b'])).toBe(first);
  const second = hear(1, ['a']);
  expect(second).toEqual(['a']);
  // Of very many sources only the last are remembered, and all entries stay correct.
  for (let source = 3; source < 200; source += 1) expect(hear(source, ['a'])).toEqual(['a']);
  expect(hear(199, ['a'])).toBe(hear(199, ['a']));
  expect(hear(1, ['a'])).not.toBe(second);
});

test('dropped messages are not kept in memory', { tags: 'slow' }, async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const history = new MessageHistory(limits);
  const add = (n: number, nowMs: number) => {
    const hashed = hashMessage(`passing message ${n}`);
    history.add(hashed, nowMs, nowMs, 'a peer');
    return new WeakRef(hashed);
  };
  const early = Array.from({ length: 15 }, (_, n) => add(n, 0));
  add(15, 10_000);
  // A weak reference holds until the end of the turn in which it was created.
  await turn();
  collectGarbage();
  const alive = early.filter((reference) => reference.deref() !== undefined);
  expect(alive).toHaveLength(limits.messageRowsMax - 1);
});

test('a message that is kept with its text still has its digest', () => {
  expect(PEER_LIMITS.messageHashesMax).toBeGreaterThanOrEqual(LIMITS.recentMessagesMax);
});

test('a row with rowNotesMax notes takes no further neighbor, but updates those that it has', () => {
  const history = new MessageHistory({ ...limits, rowNotesMax: 2 });
  history.add(hashMessage('message'), 0, 0, 'sender');
  for (const neighbor of ['a', 'b', 'c']) history.recordNote(0, neighbor, 'is unreachable');
  history.recordNote(0, 'b', 'requested it');
  const notes = Object.fromEntries(history.newest(1)[0]?.notes ?? []);
  expect(notes).toEqual({ a: 'is unreachable', b: 'requested it' });
});
