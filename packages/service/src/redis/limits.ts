/**
 * The limits for one client of the Redis port. All clients together have the share `clients` of the
 * memory budget. docs/reference/limits.md states the main limits for users.
 */

import { LIMITS } from '@hearsay/common/limits';

const mebibyte = 1_048_576;

export const REDIS_LIMITS = {
  /** Connections at once, as in Redis. The port takes at most half of the process's files. */
  clientsMax: 10_000,
  /** The words of a request, and the bytes of one word. */
  wordsMax: 131_072,
  wordBytesMax: LIMITS.largeMessageBytesMax,
  /** The same before the client has given the password, as in Redis. */
  anonymousWordsMax: 10,
  anonymousWordBytesMax: 16_384,
  /** Bytes that such a client may leave unread, as in Redis. */
  anonymousBytesMax: 1_024,
  /** Bytes of a request that is typed as one line. */
  lineBytesMax: 65_536,
  /** Bytes of an unfinished request and of the requests that wait in a transaction. */
  inputBytesMax: 32 * mebibyte,
  /** A client may leave more than so many bytes unread for only so long, as in Redis. */
  lagBytes: 8 * mebibyte,
  lagMs: 60_000,
  /**
   * Redis disconnects a subscriber at this number of unread bytes. After a partition that many
   * arrive at once, so the port does so only if the client has also read nothing for a while.
   */
  stallBytes: 32 * mebibyte,
  stallMs: 1_000,
} as const;

export type RedisLimits = Readonly<Record<keyof typeof REDIS_LIMITS, number>>;
