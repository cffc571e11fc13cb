/** Trust on first use: which key belongs to which address. */

import type { KnownPeer, PeerStore } from '@hearsay/common/node/peer-store';
import { RateLimitedLog } from '@hearsay/common/node/rate-limited-log';
import { Timers } from '@hearsay/common/node/timers';
import { KnownKeys } from '@hearsay/peer/trust/known-keys';
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { describe, expect, test } from 'vitest';
import { FakeRuntime } from '../../../common/test/node/fake-runtime.js';

const anotherKeyReason = 'another key is known there: use its --key, or another port';
const [a, b, c] = ['127.0.0.1:8081', '127.0.0.1:8082', '127.0.0.1:8083'];

/** The known keys of a peer with the key `own`. */
function createKnownKeys(limits: Partial<AllLimits> = {}, peers: readonly KnownPeer[] = []) {
  const runtime = new FakeRuntime();
  const neighborsByKey = new Map<string, string>();
  const disputed: string[] = [];
  const moves: string[] = [];
  const saved: string[] = [];
  const peerStore: PeerStore = {
    peers,
    messages: [],
    savePeer: ({ id, fingerprint }) => saved.push(`${id} ${fingerprint}`),
    removePeer: (id) => saved.push(`not ${id}`),
    saveMessage: () => {},
  };
  const allLimits = { ...ALL_LIMITS, ...limits };
  const knownKeys = new KnownKeys({
    log: new RateLimitedLog(runtime, allLimits, new Timers(runtime)),
    limits: allLimits,
    ownFingerprint: 'own',
    peerStore,
    neighborWithKey: (fingerprint) => neighborsByKey.get(fingerprint),
    moved: (from, to) => moves.push(`${from} → ${to}`),
    addressDisputed: (id) => disputed.push(id),
  });
  return { knownKeys, runtime, neighborsByKey, disputed, moves, saved };
}

test('the first key found at an address is trusted, and kept for the next run', () => {
  const { knownKeys, saved } = createKnownKeys();
  expect(knownKeys.isVerified(a)).toBe(false);
  expect(knownKeys.acceptDialed(a, 'key a')).toBeUndefined();
  expect(knownKeys.acceptDialed(a, 'key a')).toBeUndefined();
  expect(knownKeys.isVerified(a)).toBe(true);
  expect(saved).toEqual([`${a} key a`]);
});

test('another key there is refused; both fingerprints and the remedy are logged once', () => {
  const { knownKeys, runtime } = createKnownKeys({}, [{ id: a, fingerprint: 'key a' }]);
  expect(knownKeys.acceptDialed(a, 'key b')).toBeDefined();
  expect(knownKeys.refusalReason(a, 'key b')).toBe(anotherKeyReason);
  expect(runtime.records).toEqual([
    {
      event: 'key-refused',
      peer: a,
      reason: anotherKeyReason,
      mend: `if its key was replaced, type /forget ${a} or run hearsay forget ${a}`,
      known: 'key a',
      fingerprint: 'key b',
    },
  ]);
  knownKeys.forget(a);
  expect(knownKeys.acceptDialed(a, 'key b')).toBeUndefined();
});

test('a key that claims an address proves nothing by that', () => {
  const { knownKeys } = createKnownKeys();
  expect(knownKeys.refusalReason(a, 'key a')).toBeUndefined();
  expect(knownKeys.isVerified(a)).toBe(false);
  expect(knownKeys.acceptDialed(a, 'key b')).toBeUndefined();
});

describe('a known key at a new address', () => {
  test('is the same peer, if it claims that address and its old address is free', () => {
    const { knownKeys, moves, saved } = createKnownKeys();
    knownKeys.acceptDialed(a, 'key a');
    knownKeys.recordClaim(b, 'key a');
    expect(knownKeys.acceptDialed(b, 'key a')).toBeUndefined();
    expect(moves).toEqual([`${a} → ${b}`]);
    expect(knownKeys.acceptDialed(a, 'key c')).toBeUndefined();
    expect(saved).toEqual([`${a} key a`, `not ${a}`, `${b} key a`, `${a} key c`]);
  });

  test('has not moved if it was only reached there: its old address is not freed', () => {
    const { knownKeys, moves } = createKnownKeys();
    knownKeys.acceptDialed(a, 'key a');
    expect(knownKeys.acceptDialed(b, 'key a')).toBeUndefined();
    expect([moves, knownKeys.isVerified(b)]).toEqual([[], false]);
    expect(knownKeys.acceptDialed(a, 'key c')).toBe(anotherKeyReason);
  });

  test('is a copy of the key while a neighbor has it', () => {
    const { knownKeys, neighborsByKey, moves } = createKnownKeys();
    knownKeys.acceptDialed(a, 'key a');
    neighborsByKey.set('key a', a);
    knownKeys.recordClaim(b, 'key a');
    expect(knownKeys.acceptDialed(b, 'key a')).toBe(`${a} has the same key`);
    expect(knownKeys.refusalReason(a, 'key a')).toBeUndefined();
    expect(moves).toEqual([]);
  });
});

test('our own key does not count as another peer', () => {
  const { knownKeys } = createKnownKeys();
  expect(knownKeys.acceptDialed(a, 'own')).toBeDefined();
  expect(knownKeys.refusalReason(a, 'own')).toBe("it uses this peer's own key");
});

test('a key may speak for its own address, and no other key may', () => {
  const { knownKeys, disputed } = createKnownKeys();
  knownKeys.acceptDialed(a, 'key a');
  expect(knownKeys.maySignFor(a, 'key a')).toBe(true);
  expect(knownKeys.maySignFor(a, 'key b')).toBe(false);
  expect(disputed).toEqual([]);
});

test('for an address without a known key the first may speak, until another does, and is looked up', () => {
  const { knownKeys, disputed } = createKnownKeys();
  expect(knownKeys.maySignFor(b, 'liar')).toBe(true);
  expect(knownKeys.maySignFor(b, 'key b')).toBe(false);
  expect(disputed).toEqual([b]);
  knownKeys.acceptDialed(b, 'key b');
  expect(knownKeys.maySignFor(b, 'key b')).toBe(true);
  expect(knownKeys.maySignFor(b, 'liar')).toBe(false);
});

test.each([
  ['below', 4, [a, b, c]],
  ['at', 3, [a, b, c]],
  ['above', 2, [a, c]],
])('rememberedPeersMax: %s the limit, the last one is replaced', (_, most, left) => {
  const { knownKeys } = createKnownKeys({ rememberedPeersMax: most });
  for (const id of [a, b, c]) knownKeys.acceptDialed(id, `key of ${id}`);
  expect([...knownKeys.ids]).toEqual(left);
});
