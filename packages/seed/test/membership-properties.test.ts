/**
 * Random runs of six peers and their seed: peers start, register before they listen, die, are
 * paused, and are reported correctly and falsely; the seed is paused now and then too. A simple
 * record of the times at which each peer was alive determines the list that the seed must have.
 *
 * @module-tag slow
 */
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Framing, ScriptedPeer, SeedHarness } from './seed-harness.js';

const probeIntervalMs = 4_000;
/** A peer that was down before may be removed by a probe of that time that ends only now. */
const removalGraceMs = 6_000;

const step = fc.record({
  act: fc.oneof(
    { weight: 4, arbitrary: fc.constantFrom('start', 'report', 'report by IP', 'report itself') },
    { weight: 2, arbitrary: fc.constantFrom('start late', 'refresh', 'kill', 'stop', 'resume') },
    { weight: 1, arbitrary: fc.constantFrom('seed stands still', 'register bogus', 'garbage') },
  ),
  peer: fc.nat(5),
  framing: fc.constantFrom<Framing>('tagged', 'line', 'bare'),
  withLinks: fc.boolean(),
  thenMs: fc.oneof(fc.nat(50), fc.nat(3_000)),
});
type RandomStep = typeof step extends fc.Arbitrary<infer S> ? S : never;

/** When a peer was alive, by the wall clock. */
interface Lifetime {
  readonly id: string;
  readonly fromMs: number;
  toMs: number;
}

class RandomRun {
  readonly harness: SeedHarness;
  readonly lifetimes: Lifetime[] = [];
  readonly clients: RawClient[] = [];
  private readonly peers = new Map<string, ScriptedPeer>();
  private readonly stopped = new Set<string>();

  constructor(rng: number) {
    this.harness = new SeedHarness({ rng, latencyMs: [0, 20], settings: { probeIntervalMs } });
  }

  get living(): Lifetime[] {
    return this.lifetimes.filter(({ toMs }) => toMs === Number.POSITIVE_INFINITY);
  }

  perform({ act, peer: index, framing, withLinks, thenMs }: RandomStep): void {
    const { harness } = this;
    const id = `127.0.0.1:${6001 + index}`;
    const peer = this.peers.get(id);
    if (act === 'report') harness.report(id);
    else if (act === 'report by IP') harness.report('127.0.0.1');
    else if (act === 'report itself') harness.report(id, id);
    else if (act === 'garbage') harness.connectAndSend('Dead Node:\n,,,\n127.0.0.1:5001\n');
    else if (act === 'register bogus') harness.connectAndSend(`127.0.0.1:${6101 + index}\n`);
    else if (act === 'seed stands still') this.pauseSeed(thenMs);
    else if (peer === undefined && act === 'start') this.start(id, framing);
    else if (peer === undefined && act === 'start late') this.startLate(id, thenMs);
    else if (peer !== undefined) this.applyToPeer(peer, act, withLinks);
    harness.run(thenMs);
    this.registerAgain();
  }

  /** Waits until the periodic probes have found all dead peers, and no probe is pending. */
  settle(): void {
    for (const id of this.stopped) this.peers.get(id)?.resume();
    for (const id of this.stopped) this.startLifetime(id);
    this.stopped.clear();
    for (let n = 0; n < 40; n += 1) {
      this.harness.run(1_000);
      this.registerAgain();
    }
  }

  private applyToPeer(peer: ScriptedPeer, act: RandomStep['act'], withLinks: boolean): void {
    const { id } = peer;
    if (act === 'kill') {
      this.endLifetime(id);
      this.peers.delete(id);
      this.stopped.delete(id);
      if (withLinks) peer.kill();
      else peer.stopListening();
    } else if (act === 'stop' && !this.stopped.has(id)) {
      this.endLifetime(id);
      this.stopped.add(id);
      peer.pause();
    } else if (act === 'resume' && this.stopped.delete(id)) {
      this.startLifetime(id);
      peer.resume();
    } else if (act === 'refresh' && peer.connection?.received.endsWith('\n') === true) {
      peer.connection.send(`${id}\n`);
    }
  }

  private start(id: string, framing: Framing): void {
    this.peers.set(id, new ScriptedPeer(this.harness.simulator, id));
    this.startLifetime(id);
    this.register(id, framing);
  }

  private startLate(id: string, laterMs: number): void {
    const connection = this.harness.register(id, 'bare');
    this.clients.push(connection);
    this.harness.run(laterMs);
    const peer = new ScriptedPeer(this.harness.simulator, id);
    peer.connection = connection;
    this.peers.set(id, peer);
    this.startLifetime(id);
  }

  private pauseSeed(forMs: number): void {
    this.harness.seed.suspend();
    this.harness.run(forMs);
    this.harness.seed.resume();
  }

  /** A living peer whose registration connection closes registers again. */
  private registerAgain(): void {
    for (const peer of this.peers.values()) {
      if (!this.stopped.has(peer.id) && peer.connection?.ended === true)
        this.register(peer.id, 'line');
    }
  }

  private register(id: string, framing: Framing): void {
    const connection = this.harness.register(id, framing);
    this.clients.push(connection);
    const peer = this.peers.get(id);
    if (peer !== undefined) peer.connection = connection;
  }

  private startLifetime(id: string): void {
    const toMs = Number.POSITIVE_INFINITY;
    this.lifetimes.push({ id, fromMs: this.harness.simulator.wallMs, toMs });
  }

  private endLifetime(id: string): void {
    for (const lifetime of this.living)
      if (lifetime.id === id) lifetime.toMs = this.harness.simulator.wallMs;
  }
}

/** The removals of peers that had been alive for longer than any probe takes. */
function wrongfulRemovals({ harness, lifetimes }: RandomRun): string[] {
  return harness.seed.records.flatMap(({ record, wallMs }) => {
    if (record.event !== 'removed') return [];
    const first = lifetimes.find(({ id }) => id === record.peer);
    const wrong = lifetimes.some(
      (lifetime) =>
        lifetime.id === record.peer &&
        lifetime.fromMs + (lifetime === first ? 0 : removalGraceMs) <= wallMs &&
        wallMs < lifetime.toMs,
    );
    return wrong ? [`${record.peer} ${record.reason}`] : [];
  });
}

test('A12, A15: after any events the list contains exactly the living registered peers, and no living peer is removed', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), fc.nat(), (steps, rng) => {
      const run = new RandomRun(rng);
      for (const each of steps) run.perform(each);
      run.settle();
      expect(wrongfulRemovals(run)).toEqual([]);
      expect([...run.harness.listed].sort()).toEqual(run.living.map(({ id }) => id).sort());
      expect([...run.harness.list].sort()).toEqual(run.living.map(({ id }) => id).sort());
    }),
    { numRuns: 500 },
  );
});

test('A2, A4: after any events no list contains a duplicate, the seed itself or an unverified peer', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), fc.nat(), (steps, rng) => {
      const run = new RandomRun(rng);
      for (const each of steps) run.perform(each);
      run.harness.run(1_000);
      for (const client of run.clients) {
        const lists = client.received.split('\n').filter((text) => text !== '');
        for (const items of lists.map((text) => text.split(','))) {
          // In the list for a classic peer the item before the requester is repeated.
          if (!client.received.endsWith('\n')) {
            const [doubled] = items.splice(-2, 1);
            expect(doubled).toBe(items.at(-2) ?? items[0]);
          }
          expect(items).toEqual([...new Set(items)]);
          expect(items).not.toContain('127.0.0.1:5001');
          expect(items.filter((item) => !/^127\.0\.0\.1:600[1-6]$/.test(item))).toEqual([]);
        }
      }
    }),
    { numRuns: 500 },
  );
});
