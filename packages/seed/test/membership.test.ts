import { describe, expect, test } from 'vitest';
import { type ScriptedPeer, SeedHarness } from './seed-harness.js';

const one = '127.0.0.1:6001';
const two = '127.0.0.1:6002';

/** The times of the probes of a peer, in milliseconds since `sinceMs`. */
const probeTimesAfter = (peer: ScriptedPeer, sinceMs: number) =>
  peer.requests.map(({ atMs }) => atMs - sinceMs).filter((ms) => ms > 0);

describe('Membership: a closed connection removes no peer', () => {
  test.each([
    ['an end of stream', (peer: ScriptedPeer) => peer.connection?.end()],
    ['a reset', (peer: ScriptedPeer) => peer.connection?.reset()],
  ])('%s of the registration connection', (_, close) => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    close(peer);
    harness.run(600_000);
    expect(harness.list).toEqual([one]);
    expect(harness.removals).toEqual([]);
    expect(harness.records('seed-status').at(-1)?.links).toBe(0);
  });

  test('nor does the end of its process, until another peer reports it', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    peer.kill();
    harness.run(30_000);
    expect(harness.list).toEqual([one]);
    harness.report(one);
    harness.run(20);
    expect(harness.list).toEqual([]);
  });
});

describe('Membership: periodic probes', () => {
  const settings = { probeIntervalMs: 10_000 };

  test('a listed peer that is silent for probeIntervalMs is probed, and stays if it answers', () => {
    const harness = new SeedHarness({ settings });
    const peer = harness.join(one);
    const listedMs = harness.simulator.nowMs;
    harness.run(9_900);
    expect(peer.requests).toHaveLength(1);
    harness.run(2_200);
    expect(peer.requests).toHaveLength(2);
    harness.run(100_000);
    expect(probeTimesAfter(peer, listedMs).length).toBeGreaterThanOrEqual(8);
    expect(harness.removals).toEqual([]);
    expect(harness.list).toEqual([one]);
  });

  test.each([
    ['killed', (peer: ScriptedPeer) => peer.kill()],
    ['stopped', (peer: ScriptedPeer) => peer.pause()],
  ])(
    'one that was %s is removed after routineProbeStrikesMax missed probes, an interval apart, not before',
    (_, end) => {
      const harness = new SeedHarness({ settings });
      const peer = harness.join(one);
      end(peer);
      const { routineProbeStrikesMax, routineProbeAnswerMs } = harness.limits;
      // The first probe comes after a whole interval, each other at least 0.8 intervals later.
      harness.run(10_000 + (routineProbeStrikesMax - 1) * 8_000 - 10);
      expect(harness.removals).toEqual([]);
      harness.run(
        routineProbeStrikesMax * (12_000 + routineProbeAnswerMs) +
          100 -
          (10_000 + (routineProbeStrikesMax - 1) * 8_000),
      );
      expect(harness.removals).toEqual([`${one} silent`]);
      expect(peer.connection?.ended).toBe(true);
    },
  );

  test.each([
    ['below', -20, []],
    ['above', 20, [`${one} silent`]],
  ])(
    'one without a report against it has more time to answer: %s routineProbeAnswerMs',
    (_, by, gone) => {
      const begin = () => {
        const harness = new SeedHarness({ settings, limits: { routineProbeStrikesMax: 1 } });
        return { harness, peer: harness.join(one) };
      };
      // The same random numbers each time, so that a first run shows the time of the probe.
      const rehearsal = begin();
      rehearsal.harness.runUntil(() => rehearsal.peer.requests.length === 2);
      const askedMs = rehearsal.peer.requests[1]?.atMs as number;
      const { harness, peer } = begin();
      harness.run(askedMs - 10 - harness.simulator.nowMs);
      peer.pause();
      harness.run(10 + harness.limits.routineProbeAnswerMs + by);
      peer.resume();
      harness.run(100);
      expect(harness.removals).toEqual(gone);
    },
  );

  test.each([1, 2, 3, 4, 5])(
    'one that missed two probes and answers the third stays, and its misses are forgotten: %i',
    (rng) => {
      const harness = new SeedHarness({ settings, rng });
      const peer = harness.join(one);
      for (let round = 0; round < 3; round += 1) {
        const received = peer.requests.length;
        peer.answer = () => undefined;
        harness.runUntil(() => peer.requests.length === received + 2);
        harness.run(1_000);
        const { answer } = harness.join(`127.0.0.1:${6100 + round}`);
        peer.answer = answer;
        harness.runUntil(() => peer.requests.length === received + 3);
      }
      harness.run(5_000);
      expect(harness.removals).toEqual([]);
    },
  );

  test.each([
    ['registrations', `${one}\n`],
    ['reports', 'Dead Node:127.0.0.1:6055:1700000000.5:127.0.0.1:6001\n'],
    ['liveness requests', 'Liveness Request:1700000000.5:127.0.0.1:6001\n'],
  ])('%s in its name do not delay it: a peer that does not answer itself is removed', (_, text) => {
    const harness = new SeedHarness({ settings });
    const peer = harness.join(one);
    const listedMs = harness.simulator.nowMs;
    const speak = (count: number) => {
      for (let n = 0; n < count; n += 1) {
        harness.run(5_000);
        peer.connection?.send(text);
      }
    };
    speak(20);
    expect(probeTimesAfter(peer, listedMs).length).toBeGreaterThanOrEqual(8);
    expect(harness.removals).toEqual([]);
    peer.answer = () => undefined;
    speak(8);
    expect(harness.removals).toEqual([`${one} silent`]);
  });

  test('repeated registrations of a dead peer by others do not keep it on the list', () => {
    const harness = new SeedHarness({ settings });
    harness.join(one).kill();
    const client = harness.connectAndSend('');
    for (let n = 0; n < 20; n += 1) {
      harness.connectAndSend(`${one}\n`);
      client.send(`${one}\n`);
      harness.run(3_000);
    }
    expect(harness.removals[0]).toBe(`${one} silent`);
  });
});

describe('a paused seed counts no missed answers against peers', () => {
  test('for ten seconds, with reports, dial-backs and periodic probes in progress', () => {
    const harness = new SeedHarness({ settings: { probeIntervalMs: 5_000 } });
    const peers = [one, two].map((address) => harness.join(address));
    harness.join('127.0.0.1:6003', 'bare');
    harness.run(4_000);
    harness.register('127.0.0.1:6004', 'bare');
    harness.report(one);
    harness.report('127.0.0.1');
    harness.run(3);
    harness.seed.suspend();
    harness.run(10_000);
    harness.seed.resume();
    harness.run(5_000);
    expect(harness.removals).toEqual([]);
    expect(harness.records('woke-late')).toHaveLength(1);
    expect(harness.list).toEqual([one, two, '127.0.0.1:6003']);
    peers[0]?.kill();
    harness.report(one);
    harness.run(2_000);
    expect(harness.removals).toEqual([`${one} reported`]);
  });

  test.each([3, 4, 5, 6])('nor if the whole machine slept, %i ms after a report', (afterMs) => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    harness.run(1_000);
    harness.report(one);
    harness.run(afterMs);
    harness.seed.suspend();
    peer.pause();
    harness.run(60_000);
    harness.seed.resume();
    harness.run(100);
    peer.resume();
    harness.run(2_000);
    expect(harness.removals).toEqual([]);
    expect(harness.refusals).toEqual([`${one} it answers 127.0.0.1:6099`]);
  });

  test('but peers that are really dead are detected afterwards', () => {
    const harness = new SeedHarness();
    const peer = harness.join(one);
    harness.run(1_000);
    peer.pause();
    harness.report(one);
    harness.run(3);
    harness.seed.suspend();
    harness.run(10_000);
    harness.seed.resume();
    harness.run(harness.limits.probeMs - 10);
    expect(harness.removals).toEqual([]);
    harness.run(20);
    expect(harness.removals).toEqual([`${one} reported`]);
  });

  test.each(['line', 'bare'] as const)(
    'for any time, at any moment of a probe: %s',
    { tags: 'slow' },
    (framing) => {
      for (let stillMs = 100; stillMs <= 2_000; stillMs += 100) {
        for (let afterMs = 0; afterMs <= 10; afterMs += 1) {
          const harness = new SeedHarness();
          harness.join(one, framing);
          harness.run(1_000);
          harness.report(one);
          harness.run(afterMs);
          harness.seed.suspend();
          harness.run(stillMs);
          harness.seed.resume();
          harness.run(3_000);
          expect(harness.removals, `${afterMs} ms after the report, for ${stillMs} ms`).toEqual([]);
        }
      }
    },
  );
});
