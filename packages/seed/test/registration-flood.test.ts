/**
 * An attacker registers addresses that accept connections and never answer.
 *
 * @module-tag slow
 */
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import { toAddress } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { livenessAnswer, ScriptedPeer, SeedHarness } from './seed-harness.js';

const one = '127.0.0.1:6001';

/** The address of the n-th silent socket. */
const silentAddress = (n: number) => `127.10.${n >> 8}.${n & 255}:20000`;

/** Registers the address of a socket that accepts connections and stays silent. */
function announceSilent(harness: SeedHarness, n: number, onAccept = () => {}): RawClient {
  harness.simulator.listen(toAddress(silentAddress(n)), { onAccept });
  return harness.connectAndSend(`${silentAddress(n)}\n`);
}

/**
 * Registrations of silent addresses in every step: new ones, and some that did not answer before.
 */
class RegistrationFlood {
  private count = 0;
  private readonly registerAgain: (() => void)[] = [];

  constructor(
    private readonly harness: SeedHarness,
    private readonly newCount: number,
    private readonly againCount: number,
  ) {}

  step(): void {
    for (let n = 0; n < this.newCount; n += 1) this.announce();
    for (const again of this.registerAgain.splice(0, this.againCount)) {
      again();
      this.registerAgain.push(again);
    }
  }

  private announce(): void {
    const number = this.count;
    this.count += 1;
    const again = () => connection.send(`${silentAddress(number)}\n`);
    const connection = announceSilent(this.harness, number, () => this.registerAgain.push(again));
  }
}

/** A peer that listens, registers, and refreshes like a real one without neighbors. */
class NewPeer {
  readonly peer: ScriptedPeer;
  private readonly startedAtMs: number;
  private refreshAtMs: number;
  private pauseMs = 250;

  constructor(
    private readonly harness: SeedHarness,
    address: string,
  ) {
    this.peer = new ScriptedPeer(harness.simulator, address);
    this.peer.connection = harness.connectAndSend(`${address}\n`);
    this.startedAtMs = harness.simulator.wallMs;
    this.refreshAtMs = this.startedAtMs + this.pauseMs;
  }

  refresh(): void {
    if (this.harness.simulator.wallMs < this.refreshAtMs) return;
    this.peer.connection?.send(`${this.peer.id}\n`);
    this.pauseMs = Math.min(2 * this.pauseMs, 1_500);
    this.refreshAtMs += this.pauseMs;
  }

  /** The time until it was listed, in milliseconds. */
  get listedAfterMs(): number {
    const listedAtMs = wallMsOf(this.harness, 'listed', this.peer.id) ?? Number.POSITIVE_INFINITY;
    return listedAtMs - this.startedAtMs;
  }
}

/** When the seed logged that a peer was listed or removed, by its wall clock. */
function wallMsOf(
  harness: SeedHarness,
  event: 'listed' | 'removed',
  peer: string,
): number | undefined {
  const entries = harness.seed.records;
  return entries.find(({ record }) => record.event === event && record.peer === peer)?.wallMs;
}

describe.each([
  ['all new', 7, 0],
  ['and 1,400 of such as were asked in vain', 7, 14],
])('700 registrations per second of addresses that do not answer, %s', (_, ...counts) => {
  const floodMs = 30_000;

  function flooded(rng: number) {
    const harness = new SeedHarness({
      rng,
      limits: { requiredRecordsMax: 1_000_000 },
      settings: { probeIntervalMs: 5_000 },
    });
    const listedPeers = Array.from({ length: 20 }, (_, n) => harness.join(`127.0.0.1:${6001 + n}`));
    const newPeers: NewPeer[] = [];
    const flood = new RegistrationFlood(harness, ...counts);
    let reportedAtMs = 0;
    for (let ms = 0; ms < floodMs + 8_000; ms += 10) {
      if (ms < floodMs) flood.step();
      if (ms < floodMs && ms % 1_000 === 500) {
        newPeers.push(new NewPeer(harness, `127.0.0.1:${7001 + newPeers.length}`));
      }
      if (ms === 15_000) {
        listedPeers[0]?.pause();
        harness.report(one);
        reportedAtMs = harness.simulator.wallMs;
      }
      harness.run(10);
      for (const newPeer of newPeers) newPeer.refresh();
    }
    const removed = wallMsOf(harness, 'removed', one) ?? Number.POSITIVE_INFINITY;
    return { harness, newPeers, listedPeers, removedAfterMs: removed - reportedAtMs };
  }

  test.each([1, 2])('honest new peers are listed, and other peers are not affected: %i', (rng) => {
    const { harness, newPeers, listedPeers, removedAfterMs } = flooded(rng);
    const times = newPeers.map(({ listedAfterMs }) => listedAfterMs);
    expect(times).toHaveLength(30);
    expect(Math.max(...times)).toBeLessThan(8_000);
    expect(times.toSorted((a, b) => a - b)[15]).toBeLessThan(1_500);
    expect(removedAfterMs).toBeLessThan(1_000);
    expect(harness.removals.filter((text) => text.startsWith('127.0.0.1:'))).toEqual([
      `${one} reported`,
    ]);
    const listedIds = listedPeers.slice(1).map(({ id }) => id);
    expect(harness.list).toEqual([...listedIds, ...newPeers.map(({ peer }) => peer.id)]);
    for (const { requests } of listedPeers.slice(1)) expect(requests.length).toBeGreaterThan(5);
  });
});

describe('the order of probes of unverified peers', () => {
  /** A seed that probes one peer at a time, and is waiting for a silent one. */
  function busy() {
    const harness = new SeedHarness({ limits: { probesMax: 1 } });
    announceSilent(harness, 0);
    harness.run(10);
    return harness;
  }

  test('the newest first, and a repeated registration counts as the newest', () => {
    const harness = busy();
    const peers = [6001, 6002, 6003].map((port) => {
      const peer = new ScriptedPeer(harness.simulator, `127.0.0.1:${port}`);
      peer.connection = harness.register(peer.id);
      return peer;
    });
    peers[1]?.connection?.send(`${peers[1].id}\n`);
    harness.run(1_000);
    expect(harness.records('listed').map(({ peer }) => peer)).toEqual(
      [6002, 6003, 6001].map((port) => `127.0.0.1:${port}`),
    );
  });

  /** Registers silent addresses, and returns the order in which they are probed. */
  function announceMany(harness: SeedHarness, count: number): number[] {
    const order: number[] = [];
    for (let n = 1; n <= count; n += 1) {
      harness.simulator.listen(toAddress(silentAddress(n)), { onAccept: () => order.push(n) });
      harness.connectAndSend(`${silentAddress(n)}\n`);
    }
    return order;
  }

  test('those that did not answer before come after those never probed', () => {
    const harness = busy();
    const times = announceMany(harness, 10);
    harness.run(12 * (harness.limits.probeMs + 5));
    expect(times.slice(0, 10)).toEqual([10, 9, 8, 7, 6, 5, 4, 3, 2, 1]);
  });

  test.each([
    ['registers again', true],
    ['does not register again', false],
  ])('one that listens late waits for no earlier registration: it %s', (_, again) => {
    const harness = new SeedHarness({ limits: { probesMax: 1 } });
    const connection = harness.register(one);
    harness.run(50); // It did not answer, and its next probe is not due yet.
    const order = announceMany(harness, 8);
    harness.run(20);
    new ScriptedPeer(harness.simulator, one);
    if (again) connection.send(`${one}\n`);
    harness.runUntil(() => harness.listed.includes(one));
    expect(order).toHaveLength(1);
  });

  test.each([
    ['registers again', true],
    ['does not register again', false],
  ])('one that did not answer a probe comes last: it %s', (_, again) => {
    const harness = new SeedHarness({ limits: { probesMax: 1 } });
    const peer = new ScriptedPeer(harness.simulator, one, () => undefined);
    const connection = harness.register(one);
    const order = announceMany(harness, 8);
    harness.runUntil(() => order.length > 0);
    peer.answer = livenessAnswer;
    for (let n = 0; again && n < 4; n += 1) {
      connection.send(`${one}\n`);
      harness.run(500);
    }
    harness.runUntil(() => harness.listed.includes(one));
    expect(order).toHaveLength(8);
  });
});

describe('unlistedPeersMax', () => {
  const limits = { unlistedPeersMax: 3 };
  const silentPeers = [7001, 7002, 7003, 7004, 7005].map((port) => `127.0.0.2:${port}`);

  test.each([
    ['below', 2, []],
    ['at', 3, []],
    ['above', 5, [`${silentPeers[0]} evicted`, `${silentPeers[1]} evicted`]],
  ])('%s the limit: the oldest that has not answered is evicted', (_, count, removals) => {
    const harness = new SeedHarness({ limits });
    harness.join(one);
    const connections = silentPeers.slice(0, count).map((address) => harness.register(address));
    harness.run(100);
    expect(harness.removals).toEqual(removals);
    expect(connections.filter(({ ended }) => ended)).toHaveLength(removals.length);
    expect(harness.records('evicted').map(({ bound }) => bound)).toEqual(
      removals.map(() => 'unlistedPeersMax'),
    );
    expect(harness.listed).toEqual([one]);
  });

  test('one that registers again is no longer the oldest', () => {
    const harness = new SeedHarness({ limits });
    const [first] = silentPeers.slice(0, 3).map((address) => harness.register(address));
    first?.send(`${silentPeers[0]}\n`);
    harness.run(10);
    harness.register(silentPeers[3] as string);
    expect(harness.removals).toEqual([`${silentPeers[1]} evicted`]);
  });
});

describe('a seed that was paused', () => {
  test('probes listed peers again at once, and unverified ones later', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    harness.run(1_000);
    let connections = 0;
    for (let n = 0; n < 50; n += 1) {
      harness.simulator.listen(toAddress(silentAddress(n)), { onAccept: () => (connections += 1) });
      harness.connectAndSend(`${silentAddress(n)}\n`);
    }
    harness.report(one);
    harness.run(3);
    harness.seed.suspend();
    harness.run(10_000);
    expect(connections).toBe(50);
    harness.seed.resume();
    harness.run(500);
    expect(peer.requests).toHaveLength(3);
    expect(harness.refusals).toEqual([`${one} it answers 127.0.0.1:6099`]);
    expect(connections).toBe(50);
    harness.run(1_000);
    expect(connections).toBe(100);
  });
});
