/** A peer that has lost its last neighbor says so, with every transport. */

import type { NodeId } from '@hearsay/common/address';
import type { PeerContext } from '../context.js';

/** @param remaining the neighbors that are left after `last`. */
export function logIfCutOff({ log }: PeerContext, remaining: number, last: NodeId): void {
  if (remaining === 0) log.writeRequired({ event: 'cut-off', last });
}
