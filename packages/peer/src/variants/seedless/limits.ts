/**
 * The limits that only a peer without seeds reads.
 * common/src/limits.ts explains the names, and has the limits that several packages read.
 */
import type { LimitsOf } from '@hearsay/common/limits';
import type { PeerLimits } from '../../limits.js';

export const SEEDLESS_LIMITS = {
  /** Liveness intervals between lookups of a name in `--connect`: 3 s with `--profile lan`. */
  lookupIntervals: 3,
  /** Milliseconds between these lookups at most, while the peer needs other peers. */
  lookupNeededMs: 5_000,
} as const;

export type SeedlessLimits = PeerLimits & LimitsOf<typeof SEEDLESS_LIMITS>;
