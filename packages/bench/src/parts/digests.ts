/**
 * The digest set of the message list, compared with a JavaScript Set of hexadecimal texts. The
 * digests are random numbers, so hashing is not measured.
 */
import { Random } from '@hearsay/common/random';
import { DigestSet } from '@hearsay/peer/gossip/seen-messages';
import { usedBytes } from '@hearsay/simulator/threads/used-memory';
import { type Amount, measureRate, type PartResult } from './measure-rate.js';

/** Lookups between two looks at the clock. */
const batch = 10_000;
/** A prime step that visits all entries, each far from the one before. */
const stride = 514_229;
const rng = 1;

export const digestParts = {
  'digests: add': ({ entries }: Amount): PartResult => {
    const digests = randomDigests(entries);
    const beforeBytes = usedBytes().buffers;
    const beganMs = performance.now();
    const set = filledSet(digests, entries);
    const tookMs = performance.now() - beganMs;
    const entryBytes = (usedBytes().buffers - beforeBytes) / set.size;
    return { perS: (entries * 1_000) / tookMs, entryBytes };
  },
  'digests: look up': ({ entries, forMs }: Amount): PartResult => {
    const digests = randomDigests(entries);
    const set = filledSet(digests, entries);
    const perS = lookUpRate({ entries, forMs }, (entry) =>
      set.has(digests[2 * entry] as number, digests[2 * entry + 1] as number),
    );
    return { perS };
  },
  'digests: forget': ({ entries }: Amount): PartResult => {
    const set = filledSet(randomDigests(entries), entries);
    const beganMs = performance.now();
    set.forgetBefore(Number.MAX_SAFE_INTEGER);
    return { perS: (entries * 1_000) / (performance.now() - beganMs) };
  },
  'Set of texts: look up': ({ entries, forMs }: Amount): PartResult => {
    const beforeBytes = usedBytes().heap;
    const digests = randomDigests(entries);
    const texts = Array.from({ length: entries }, (_, n) => textOf(digests, n));
    const set = new Set(texts);
    const entryBytes = (usedBytes().heap - beforeBytes) / entries;
    const perS = lookUpRate({ entries, forMs }, (entry) => set.has(texts[entry] as string));
    return { perS, entryBytes };
  },
};

function lookUpRate({ entries, forMs }: Amount, has: (entry: number) => boolean): number {
  let entry = 0;
  let lost = 0;
  const perS = measureRate(forMs, () => {
    for (let n = 0; n < batch; n += 1) {
      entry = (entry + stride) % entries;
      if (!has(entry)) lost += 1;
    }
    return batch;
  });
  if (lost > 0) throw new Error(`the set lost ${lost} entries`);
  return perS;
}

/** Two 32-bit integers per digest. */
function randomDigests(entries: number): Uint32Array {
  const random = new Random(rng);
  return Uint32Array.from({ length: 2 * entries }, () => random.below(2 ** 32));
}

function filledSet(digests: Uint32Array, entries: number): DigestSet {
  const set = new DigestSet(entries);
  for (let at = 0; at < digests.length; at += 2) {
    set.add(digests[at] as number, digests[at + 1] as number, 0, 0);
  }
  return set;
}

function textOf(digests: Uint32Array, entry: number): string {
  return [digests[2 * entry], digests[2 * entry + 1]]
    .map((half) => (half as number).toString(16).padStart(8, '0'))
    .join('');
}
