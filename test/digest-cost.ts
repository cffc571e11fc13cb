/**
 * What two neighbors say to each other until both know which messages the other lacks, for digests
 * other than the 16 sums that `Repair` sends. The steps are its own, and the bytes those of the
 * messages as they go over a link; the messages that are handed over then are not counted.
 */

import { encode } from '@hearsay/common/protocol/codec';
import { formatTimestamp, type Message, messageIdOf } from '@hearsay/common/protocol/message';
import { hashMessage } from '@hearsay/peer/gossip/seen-messages';
import { PEER_LIMITS } from '@hearsay/peer/limits';

/**
 * By how many first digits of the ids a comparison sums them up; without any sums, it names all.
 */
export const digests = { 'all ids': undefined, '1 sum': 0, '16 sums': 1, '256 sums': 2 } as const;
type Digits = (typeof digests)[keyof typeof digests];

type Ids = readonly string[];
/** The end of a line. */
const endBytes = 1;
/** Sums that fit into one message: 8 digits and a comma each. */
const sumsMax = 100;
/** Any range of time: all have the same length. */
const range = { from: formatTimestamp(1.7e12), to: formatTimestamp(1.7e12 + 300_000) };

/** The ids of two neighbors. @param missed messages that only one has, every other the first. */
export function idsOfTwo(messages: number, missed: number): readonly [Ids, Ids] {
  const ids = Array.from({ length: messages }, (_, n) => messageIdOf(hashMessage(`${n}`).hash));
  const [one, other] = [0, 1].map((turn) => ids.filter((_, n) => n >= missed || n % 2 === turn));
  return [one as Ids, other as Ids];
}

/** Bytes until they agree, when the first begins. */
export function bytesToAgree(digits: Digits, both: readonly [Ids, Ids]): number {
  // In the same order, so that what is the same looks the same.
  const [one, other] = [both[0].toSorted(), both[1].toSorted()];
  return digits === undefined
    ? bytesOfExchange(one, other, '')
    : bytesOfComparison(one, other, '', digits);
}

/** One sends its sums. Where they differ, the other names what it has, or goes on with its own. */
function bytesOfComparison(one: Ids, other: Ids, prefix: string, digits: 0 | 1 | 2): number {
  const parts = Array.from({ length: 16 ** digits }, (_, n) =>
    digits === 0 ? prefix : prefix + n.toString(16).padStart(digits, '0'),
  );
  const sums = chunksOf(parts, sumsMax).map((chunk) => chunk.map(() => '00000000'));
  const asked = sums.map((some) => sizeOf({ kind: 'compare', ...range, prefix, sums: some }));
  const answers = parts.map((part) => {
    const [requester, owner] = [one, other].map((ids) => ids.filter((id) => id.startsWith(part)));
    if (requester === undefined || owner === undefined || `${requester}` === `${owner}`) return 0;
    const isNamed = digits === 0 || owner.length <= PEER_LIMITS.idsPerRepairMax;
    return isNamed
      ? bytesOfExchange(owner, requester, part)
      : bytesOfComparison(owner, requester, part, digits);
  });
  return total([...asked, ...answers]);
}

/**
 * One names what it has; the other asks for what it lacks, and offers the rest, which is wanted.
 */
function bytesOfExchange(owner: Ids, requester: Ids, prefix: string): number {
  const [held, known] = [new Set(owner), new Set(requester)];
  const lacked = owner.filter((id) => !known.has(id));
  const offered = requester.filter((id) => !held.has(id));
  const holding = chunksOf(owner, PEER_LIMITS.idsPerRepairMax);
  return total([
    ...(holding.length === 0 ? [[]] : holding).map((ids) =>
      sizeOf({ kind: 'holding', ...range, prefix, ids }),
    ),
    ...chunksOf(lacked, PEER_LIMITS.idsPerRepairMax).map((ids) => sizeOf({ kind: 'wanted', ids })),
    ...chunksOf(offered, PEER_LIMITS.idsPerRepairMax).flatMap((ids) => [
      sizeOf({ kind: 'offered', ids }),
      sizeOf({ kind: 'wanted', ids }),
    ]),
  ]);
}

function sizeOf(message: Message): number {
  return encode(message).length + endBytes;
}

function chunksOf<T>(all: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(all.length / size) }, (_, n) =>
    all.slice(n * size, (n + 1) * size),
  );
}

function total(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0);
}
