/** With TLS an address is listed for the key that answers there. */
import { fingerprintOf } from '@hearsay/common/fingerprint';
import { describe, expect, test } from 'vitest';
import { livenessAnswer, ScriptedPeer, SeedHarness } from './seed-harness.js';

const one = '127.0.0.1:6001';
const [itsKey, newKey, attackersKey] = ['its', 'new', 'an attacker`s'].map((name) =>
  fingerprintOf(Buffer.from(name)),
) as [string, string, string];

/** The refused registrations, with the key that answered instead. */
function refusalsOf(harness: SeedHarness) {
  const refused = harness.records('register-refused');
  return refused.map(({ peer, reason, fingerprint, answeredBy }) => {
    expect([peer, reason]).toEqual([one, 'a different key answers there']);
    return [fingerprint, answeredBy];
  });
}

/** A seed that lists a peer with its key. */
function harnessWithPeer() {
  const harness = new SeedHarness();
  const peer = harness.join(one, 'tagged', itsKey);
  harness.run(1_000);
  return { harness, peer };
}

describe('a registration in the name of another peer', () => {
  test('lists no peer if the other one lives, and the log names the sender', () => {
    const harness = new SeedHarness();
    new ScriptedPeer(harness.simulator, one, livenessAnswer, itsKey);
    const attacker = harness.register(one, 'tagged', attackersKey);
    harness.run(30_000);
    expect([harness.listed, attacker.ended]).toEqual([[], true]);
    expect(refusalsOf(harness)).toEqual([[attackersKey, itsKey]]);
    expect(harness.records('register-refused')[0]?.message).toBe(`${one}:Hearsay/1`);
  });

  test('does not keep the other peer from being listed, however often it is repeated', () => {
    const harness = new SeedHarness();
    new ScriptedPeer(harness.simulator, one, livenessAnswer, itsKey);
    const flood = () => {
      for (let n = 0; n < 5; n += 1) harness.register(one, 'tagged', attackersKey);
    };
    flood();
    const own = harness.register(one, 'tagged', itsKey);
    flood();
    harness.run(1_000);
    const again = own.ended ? harness.register(one, 'tagged', itsKey) : own;
    flood();
    harness.runUntil(() => harness.listed.includes(one), 1_000);
    expect(again.ended).toBe(false);
  });

  test('neither replaces nor removes a listed peer, and costs it no connection', () => {
    const { harness, peer } = harnessWithPeer();
    for (let n = 0; n < 20; n += 1) {
      expect(harness.register(one, 'bare', attackersKey).received).toBe('');
      harness.run(500);
    }
    expect([harness.list, harness.removals, peer.connection?.ended]).toEqual([[one], [], false]);
    expect(refusalsOf(harness)).toEqual(Array(20).fill([attackersKey, itsKey]));
    expect(new Set(peer.requests.map(({ text }) => text.endsWith('\n')))).toEqual(new Set([true]));
  });

  test('makes the seed probe the peer at most twice per second', () => {
    const { harness, peer } = harnessWithPeer();
    const before = peer.requests.length;
    for (let n = 0; n < 100; n += 1) {
      harness.register(one, 'tagged', attackersKey);
      harness.run(20);
    }
    expect(peer.requests.length - before).toBeLessThanOrEqual(6);
  });
});

describe('a peer that returns with a new key', () => {
  test('is listed with it when it registers again, and the old key is no longer accepted', () => {
    const { harness, peer } = harnessWithPeer();
    peer.kill();
    new ScriptedPeer(harness.simulator, one, livenessAnswer, newKey);
    const first = harness.register(one, 'tagged', newKey);
    harness.run(100);
    expect([first.ended, refusalsOf(harness)]).toEqual([true, [[newKey, itsKey]]]);
    expect(harness.removals).toEqual([`${one} a different key answers there`]);
    harness.register(one, 'tagged', newKey);
    harness.run(100);
    expect(harness.list).toEqual([one]);
    expect(harness.register(one, 'tagged', itsKey).received).toBe('');
  });

  test('is listed even if it does not listen yet, once the old one has missed three probes', () => {
    const { harness, peer } = harnessWithPeer();
    peer.kill();
    for (let n = 0; n < 3; n += 1) {
      expect(harness.removals).toEqual([]);
      harness.register(one, 'tagged', newKey);
      harness.run(1_000);
    }
    expect(harness.removals).toEqual([`${one} silent`]);
    harness.register(one, 'tagged', newKey);
    harness.run(5_000);
    new ScriptedPeer(harness.simulator, one, livenessAnswer, newKey);
    harness.run(5_000);
    expect(harness.list).toEqual([one]);
  });
});

test('A12: an answer with another key does not count as one of the reported peer', () => {
  const { harness, peer } = harnessWithPeer();
  harness.report(one);
  harness.run(1_000);
  expect(harness.refusals).toEqual([`${one} it answers 127.0.0.1:6099`]);
  peer.kill();
  new ScriptedPeer(harness.simulator, one, livenessAnswer, attackersKey);
  harness.report(one);
  harness.run(1_000);
  expect(harness.removals).toEqual([`${one} reported`]);
});

test('in a closed network, a peer that returns with a new key is accepted at once', () => {
  const harness = new SeedHarness({ settings: { secretFile: 'secret' } });
  harness.join(one, 'tagged', itsKey).kill();
  new ScriptedPeer(harness.simulator, one, livenessAnswer, newKey);
  expect(harness.register(one, 'tagged', newKey).received).toContain(one);
  harness.report(one);
  harness.run(120_000);
  expect([harness.list, harness.removals, refusalsOf(harness)]).toEqual([[one], [], []]);
});
