/** Bans a neighbor that misbehaves. */

import type { PeerContext } from '../context.js';
import type { Neighbor } from './neighbor.js';
import type { Neighbors } from './neighbors.js';

/** A neighbor, or a classic program that gossips by datagram. */
type Offender = Pick<Neighbor, 'id' | 'banKey'>;

/** The ban follows after too many offences, or at once after a severe one. */
export function recordOffence(
  { banList, runtime }: PeerContext,
  neighbors: Neighbors,
  offender: Offender | undefined,
  reason: string,
  isSevere = false,
): void {
  if (offender === undefined) return;
  const forMs = banList.recordOffence(offender.banKey, isSevere);
  if (forMs === undefined) return;
  runtime.record({ event: 'shut-out', peer: offender.id, reason, forMs });
  const neighbor = neighbors.get(offender.id);
  if (neighbor !== undefined) neighbors.remove(neighbor, 'shut out');
}
