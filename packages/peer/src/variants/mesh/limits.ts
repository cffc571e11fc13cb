/**
 * The limits that only a full mesh reads.
 * common/src/limits.ts explains the names, and has the limits that several packages read.
 */
import type { LimitsOf } from '@hearsay/common/limits';
import type { PeerLimits } from '../../limits.js';

export const MESH_LIMITS = {
  /** Peers in one list message of a neighbor: as many IPv6 addresses as fit. */
  listedPeersPerLineMax: 20,
  /** Milliseconds for which a peer named only by a neighbor is dialed, unless it is named again. */
  namedPeerMs: 60_000,
} as const;

export type MeshLimits = PeerLimits & LimitsOf<typeof MESH_LIMITS>;
