import { createHash } from 'node:crypto';
import { LIMITS } from '@hearsay/common/limits';
import { MessageList } from '@hearsay/peer/gossip/message-list';
import { MessageHashCache } from '@hearsay/peer/gossip/seen-messages';
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';

const wallStartMs = Date.UTC(2026, 1, 1);

/** A message list with a clock that the test moves. */
class MessageListHarness {
  readonly list: MessageList;
  nowMs = 0;
  /** How far the wall clock was set back. */
  setBackMs = 0;
  hasRoom = true;

  constructor(limits: Partial<AllLimits> = {}, hashCache?: MessageHashCache) {
    const allLimits = { ...ALL_LIMITS, ...limits };
    this.list = new MessageList(
      allLimits,
      hashCache ?? new MessageHashCache(allLimits.recentTextsMin),
    );
  }

  get wallMs(): number {
    return wallStartMs + this.nowMs - this.setBackMs;
  }

  add(text: string, stampMs = this.wallMs) {
    const now = { monotonicMs: this.nowMs, wallMs: this.wallMs };
    return this.list.addIfNew(text, stampMs, 'sender', now, () =>
      this.hasRoom ? undefined : 'too many new messages',
    );
  }

  statusOf(text: string, stampMs?: number): string {
    return this.add(text, stampMs).status;
  }
}

describe('the message list', () => {
  test('A8: has one entry per message, by the SHA-256 of its bytes, and recognizes later copies', () => {
    const harness = new MessageListHarness();
    const text = '1769938200.000:127.0.0.1:6001:GOSSIP1:grüße';
    const { status, hashed } = harness.add(text);
    expect(status).toBe('new');
    expect(hashed?.hash).toBe(createHash('sha256').update(text, 'utf8').digest('hex'));
    expect(harness.statusOf(text)).toBe('known');
    expect(harness.statusOf(`${text} `)).toBe('new');
    expect(harness.list.size).toBe(2);
  });

  test('messageWindowMs: a message as old as the window is accepted, one a millisecond older is not', () => {
    const harness = new MessageListHarness();
    harness.nowMs = 10_000_000;
    expect(harness.statusOf('at', harness.wallMs - LIMITS.messageWindowMs)).toBe('new');
    expect(harness.statusOf('below', harness.wallMs - LIMITS.messageWindowMs + 1)).toBe('new');
    expect(harness.statusOf('above', harness.wallMs - LIMITS.messageWindowMs - 1)).toBe('too old');
    expect(harness.list.size).toBe(2);
  });

  test('clockSkewMs: a message may be that far in the future, and not a millisecond more', () => {
    const harness = new MessageListHarness();
    expect(harness.statusOf('at', harness.wallMs + LIMITS.clockSkewMs)).toBe('new');
    expect(harness.statusOf('below', harness.wallMs + LIMITS.clockSkewMs - 1)).toBe('new');
    expect(harness.statusOf('above', harness.wallMs + LIMITS.clockSkewMs + 1)).toBe(
      'from the future',
    );
  });

  test('forgets a message only when it is too old to be accepted again', () => {
    const harness = new MessageListHarness({ recentTextsMin: 1 });
    const stampMs = harness.wallMs + LIMITS.clockSkewMs;
    harness.add('ahead', stampMs);
    harness.nowMs = LIMITS.messageWindowMs + LIMITS.clockSkewMs;
    expect(harness.statusOf('ahead', stampMs)).toBe('known');
    harness.nowMs += 2_000;
    expect(harness.statusOf('another')).toBe('new');
    expect(harness.list.size).toBe(1);
    harness.add('a third');
    expect(harness.statusOf('ahead', stampMs)).toBe('too old');
  });

  test('recentMessagesMax: so many keep their text; a copy of an older one is still recognized', () => {
    const harness = new MessageListHarness({ recentMessagesMax: 3, recentTextsMin: 1 });
    const held = () => harness.list.history.newest(99).map(({ hashed }) => hashed.text);
    for (const text of ['a', 'b']) harness.add(text);
    expect(held()).toEqual(['a', 'b']);
    harness.add('c');
    expect(held()).toEqual(['a', 'b', 'c']);
    harness.add('d');
    expect(held()).toEqual(['b', 'c', 'd']);
    expect(harness.add('a')).toEqual({ status: 'known' });
    expect(harness.list.history.newest(2).map(({ hashed }) => hashed.text)).toEqual(['c', 'd']);
  });

  test('A8: a message that is refused for lack of space is not remembered: a later copy is new', () => {
    const harness = new MessageListHarness();
    harness.hasRoom = false;
    expect(harness.statusOf('m')).toBe('too many new messages');
    expect(harness.statusOf('old', 0)).toBe('too old');
    expect(harness.list.size).toBe(0);
    harness.hasRoom = true;
    expect(harness.statusOf('m')).toBe('new');
    harness.hasRoom = false;
    expect(harness.statusOf('m')).toBe('known');
  });

  test('peers of one process can share hashes: each recognizes only its own messages', () => {
    const hashCache = new MessageHashCache(4);
    const [one, other] = [
      new MessageListHarness({}, hashCache),
      new MessageListHarness({}, hashCache),
    ];
    expect(one.statusOf('m')).toBe('new');
    expect([one, other].map(({ list }) => list.isRecent('m'))).toEqual([true, false]);
    expect(other.statusOf('m')).toBe('new');
    expect(other.list.isRecent('m')).toBe(true);
    expect(one.statusOf('m')).toBe('known');
  });

  test('a message in this peer’s own name is known only if this peer made it', () => {
    const harness = new MessageListHarness();
    harness.add('mine');
    expect(harness.list.has('mine')).toBe(true);
    expect(harness.list.has('forged')).toBe(false);
  });
});

describe('no message is accepted twice', () => {
  const limits = {
    messageWindowMs: 60_000,
    clockSkewMs: 30_000,
    messageHashesMax: 1_024,
    // Few texts are kept, so that the test depends on the digests.
    recentMessagesMax: 100,
    recentTextsMin: 50,
  };
  /** Messages by number, each with its own time. They are repeated at any time. */
  const arrivals = fc.array(
    fc.record({
      message: fc.nat(30),
      waitMs: fc.nat(20_000),
      flood: fc.constantFrom(0, 0, 0, 0, 0, 700),
    }),
    { maxLength: 50 },
  );

  const stamps = fc.array(fc.nat(200_000), { minLength: 31, maxLength: 31 });

  /** Adds messages, and throws if one is accepted as new a second time. */
  class MessageReceiver {
    readonly harness = new MessageListHarness(limits);
    private readonly accepted = new Set<string>();

    receive(text: string, stampMs: number): void {
      if (this.harness.statusOf(text, stampMs) !== 'new') return;
      if (this.accepted.has(text)) throw new Error(`taken twice: ${text} at ${this.harness.nowMs}`);
      this.accepted.add(text);
    }
  }

  test('A8: whatever the times of messages and copies, and although the wall clock is changed', async () => {
    const jumps = fc.array(fc.integer({ min: -300_000, max: 300_000 }), { maxLength: 5 });
    await fc.assert(
      fc.property(arrivals, stamps, jumps, (script, stampsMs, jumpsMs) => {
        const receiver = new MessageReceiver();
        script.forEach(({ message, waitMs }, turn) => {
          receiver.harness.nowMs += waitMs;
          if (turn % 10 === 9) receiver.harness.setBackMs += jumpsMs[(turn - 9) / 10] ?? 0;
          receiver.receive(`m${message}`, wallStartMs + (stampsMs[message] as number));
        });
      }),
      { numRuns: 300 },
    );
  });

  test('A8: even if a flood evicts digests, except for messages from the future', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(arrivals, stamps, (script, stampsMs) => {
        const receiver = new MessageReceiver();
        const { harness } = receiver;
        for (const { message, waitMs, flood } of script) {
          harness.nowMs += waitMs;
          const stampMs = wallStartMs + (stampsMs[message] as number);
          if (stampMs <= harness.wallMs) receiver.receive(`m${message}`, stampMs);
          for (let n = 0; n < flood; n += 1)
            receiver.receive(`f${harness.nowMs}-${n}`, harness.wallMs);
          if (stampMs <= harness.wallMs) receiver.receive(`m${message}`, stampMs);
        }
      }),
      { numRuns: 150 },
    );
  });

  test('a flood of messages from the future does not block messages of the present', {
    tags: 'slow',
  }, () => {
    const harness = new MessageListHarness(limits);
    for (let n = 0; n < 3_000; n += 1) {
      harness.nowMs += 2;
      expect(harness.statusOf(`f${n}`, harness.wallMs + limits.clockSkewMs)).toBe('new');
      if (n % 100 === 0) expect(harness.statusOf(`now ${n}`, harness.wallMs)).toBe('new');
    }
  });

  test('messageHashesMax: a message whose digest may have been evicted early is refused, a newer one is not', () => {
    const harness = new MessageListHarness(limits);
    harness.nowMs = 10_900;
    const stampMs = harness.wallMs - 400;
    expect(harness.statusOf('first', stampMs)).toBe('new');
    for (let n = 0; n < 1_023; n += 1) harness.add(`f${n}`, harness.wallMs + 5_000);
    expect(harness.statusOf('first', stampMs)).toBe('known');
    expect(harness.statusOf('one more', harness.wallMs + 5_000)).toBe('new');
    expect(harness.statusOf('first', stampMs)).toBe('too old');
    expect(harness.statusOf('a later one', harness.wallMs + 5_000)).toBe('new');
  });

  test('messageHashesMax: own messages are accepted even if a flood from the future has evicted others', () => {
    const harness = new MessageListHarness(limits);
    for (let n = 0; n < 1_100; n += 1) harness.add(`f${n}`, harness.wallMs + limits.clockSkewMs);
    const now = { monotonicMs: harness.nowMs, wallMs: harness.wallMs };
    expect(harness.list.addOwn('mine', now.wallMs, now).text).toBe('mine');
    expect(harness.list.has('mine')).toBe(true);
  });
});
