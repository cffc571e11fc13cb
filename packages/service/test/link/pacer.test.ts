/**
 * Pacers behind one router that queues their bytes in order.
 *
 * @module-tag slow
 */
import { LIMITS } from '@hearsay/common/limits';
import type { Connection } from '@hearsay/common/node/connections';
import { type FrameBytes, lengthOf } from '@hearsay/common/node/send-queue';
import { Timers } from '@hearsay/common/node/timers';
import { Pacer } from '@hearsay/service/link/pacer';
import { SendLimit } from '@hearsay/service/link/send-limit';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { VirtualClock } from '@hearsay/simulator/network/virtual-clock';
import { expect, test } from 'vitest';
import type { HostContext } from '../../src/host-context.js';
import { SERVICE_LIMITS } from '../../src/limits.js';

const headerBytes = 50;
const progressMs = 250;
const frame = Buffer.alloc(60_000);

class Router {
  readonly clock = new VirtualClock();
  carriedBytes = 0;
  private readonly limits: SendLimit[] = [];
  private freeAtMs = 0;

  /** Whether the pacers belong to one peer. Otherwise they know nothing of each other. */
  isOnePeer = true;

  constructor(
    public kbits: number,
    public roundTripMs = 10,
  ) {}

  get queueMs(): number {
    return Math.max(0, this.freeAtMs - this.clock.nowMs);
  }

  /** @param startMs the time from which the sender always has more data. */
  connect(startMs = this.clock.nowMs): Pacer {
    const { clock } = this;
    let wakes = 0;
    const wakeAt = (ms?: number) => {
      // As in a runtime, each call replaces the one before.
      wakes += 1;
      const own = wakes;
      if (ms !== undefined)
        clock.at(Math.ceil(ms), () => own === wakes && timers.fireDue(clock.nowMs));
    };
    const runtime = { monotonicMs: () => clock.nowMs, wakeAt };
    const timers: Timers = new Timers(runtime);
    const refill = () => {
      while (clock.nowMs >= startMs && pacer.isIdle) pacer.add(frame, frame.length);
    };
    let arrivalMs = 0;
    const report = (pieces: number, passedMs: number) => {
      arrivalMs = Math.max(arrivalMs, Math.ceil(passedMs + this.roundTripMs));
      clock.at(arrivalMs, () => {
        pacer.confirmed({ type: 'read', pieces, blockedMs: 0 });
        pacer.flush();
        refill();
      });
    };
    const sendBytes = (_: Connection, bytes: FrameBytes) => {
      this.carriedBytes += lengthOf(bytes);
      const sendingMs = (8 * (lengthOf(bytes) + headerBytes)) / this.kbits;
      this.freeAtMs = clock.nowMs + this.queueMs + sendingMs;
      // The neighbor reports its progress while a long frame arrives.
      for (let ms = progressMs; ms < sendingMs; ms += progressMs)
        report(pacer.sentPieces, this.freeAtMs - sendingMs + ms);
      if (bytes === frame || !Buffer.from(bytes as Uint8Array).includes('piece')) return true;
      report(pacer.sentPieces + 1, this.freeAtMs);
      return true;
    };
    const health = { recordCongestion() {} };
    const parts = { runtime, timers, limits: ALL_LIMITS, health, connections: { sendBytes } };
    const context = parts as unknown as HostContext;
    const known = this.isOnePeer ? this.limits : [];
    const limit = new SendLimit(context, () => known.some(({ seemsNarrow }) => seemsNarrow));
    limit.path.recordGreeting(this.roundTripMs + this.queueMs);
    known.push(limit);
    const pacer: Pacer = new Pacer(context, {} as Connection, limit, () => {
      pacer.flush();
      refill();
    });
    if (startMs < Infinity) clock.at(startMs, refill);
    return pacer;
  }

  /** @returns the share of the bandwidth that was used, and the longest queue. */
  run(ms: number): { share: number; queueMs: number } {
    const before = this.carriedBytes;
    let queueMs = 0;
    for (let passedMs = 0; passedMs < ms; passedMs += 50) {
      const untilMs = this.clock.nowMs + 50;
      while (this.clock.step(untilMs));
      this.clock.skipTo(untilMs);
      queueMs = Math.max(queueMs, this.queueMs);
    }
    return { share: (8 * (this.carriedBytes - before)) / this.kbits / ms, queueMs };
  }
}

test.each([
  [1, 64, 0],
  [8, 128, 0],
  [8, 128, 2_000],
  [16, 256, 500],
  [5, 2_000, 0],
  [5, 2_000, 3_000],
])('%i senders fill %i kbit/s with a short queue if they start %i ms apart', (count, kbits, ms) => {
  const router = new Router(kbits);
  for (let sender = 0; sender < count; sender += 1) router.connect(sender * ms);
  router.run(30_000);
  const { share, queueMs } = router.run(300_000);
  expect(share).toBeGreaterThan(0.75);
  expect(queueMs).toBeLessThan(LIMITS.dialMs);
});

test.each([
  [8, 128, 0],
  [8, 128, 2_000],
  [5, 2_000, 3_000],
])(
  '%i peers that share %i kbit/s and start %i ms apart keep the queue short after a window each',
  (count, kbits, ms) => {
    const router = new Router(kbits);
    router.isOnePeer = false;
    for (let sender = 0; sender < count; sender += 1) router.connect(sender * ms);
    const windowsMs = (8 * count * 1.5 * LIMITS.streamWindowBytes) / kbits;
    router.run(30_000 + windowsMs);
    const { share, queueMs } = router.run(300_000);
    expect(share).toBeGreaterThan(0.75);
    expect(queueMs).toBeLessThan(LIMITS.dialMs);
  },
);

test.each([
  [10, 4 * SERVICE_LIMITS.linkDelayMs],
  [160, 2 * LIMITS.dialMs],
])('senders whose handshakes have met a queue do not drive it up (%i ms)', (ms, queueMsMax) => {
  const router = new Router(128, ms);
  for (let sender = 0; sender < 8; sender += 1) {
    router.connect();
    router.run(2_000);
  }
  const queuesMs = Array.from({ length: 100 }, () => router.run(5_000).queueMs);
  expect(queuesMs.filter((queueMs) => queueMs < queueMsMax).length).toBeGreaterThan(80);
});

test.each([
  [600, 0.75],
  [3_000, 0.35],
])('a sender follows a round trip that grows to %i ms, and back', (ms, shareMin) => {
  const router = new Router(256);
  router.connect();
  router.run(5_000);
  router.roundTripMs = ms;
  router.run(20 * ms);
  const { share, queueMs } = router.run(100 * ms);
  expect(share).toBeGreaterThan(shareMin);
  expect(queueMs).toBeLessThan(2 * LIMITS.dialMs);
  router.roundTripMs = 10;
  router.run(30 * ms);
  expect(router.run(20_000).queueMs).toBeLessThan(2 * SERVICE_LIMITS.linkDelayMs);
});

test('the empty pieces of requests do not make a queue pass for the path', () => {
  const router = new Router(256);
  const pacers = Array.from({ length: 8 }, () => router.connect());
  const queuesMs = Array.from({ length: 200 }, () => {
    for (const pacer of [...pacers, ...pacers, ...pacers]) pacer.sendPiece();
    return router.run(200).queueMs;
  });
  expect(Math.max(...queuesMs.slice(20))).toBeLessThan(LIMITS.dialMs);
});

test('a link that suddenly narrows is not filled a second time', () => {
  const router = new Router(16_000);
  router.connect();
  router.run(3_000);
  router.kbits = 128;
  router.run(router.run(1_000).queueMs);
  expect(router.run(20_000).queueMs).toBeLessThan(LIMITS.dialMs);
});

test('light traffic never waits for a pause', () => {
  const router = new Router(10_000);
  const pacer = router.connect(Infinity);
  router.roundTripMs = 600;
  for (let message = 0; message < 200; message += 1) {
    pacer.add(Buffer.alloc(100), 100);
    expect(pacer.isIdle).toBe(true);
    router.run(100);
  }
});

test('a peer that ends during a pause hands all its data to the system', () => {
  const router = new Router(64);
  const pacer = router.connect(Infinity);
  pacer.add(frame, frame.length);
  router.run(500);
  router.roundTripMs = 600;
  while (!pacer.limit.path.isPaused && !pacer.isIdle) router.run(50);
  expect(router.carriedBytes).toBeLessThan(frame.length / 3);
  pacer.release();
  expect(router.carriedBytes).toBeGreaterThan(frame.length);
});
