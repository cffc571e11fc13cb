/** The command-line flags that `npm start` passes to its seeds and peers. */

import type { NodeId } from '@hearsay/common/address';
import type { Overlay } from './network-state.js';

/** `quick` is for watching; `assignment` uses the intervals of the assignment. */
export type Timing = 'quick' | 'assignment';

export type TransportName = 'tcp' | 'tls';

export interface NodeSettings {
  readonly timing: Timing;
  readonly transport: TransportName;
  readonly overlay: Overlay;
  readonly decide?: 'alone' | 'majority' | undefined;
}

/** Gossip interval, message count and liveness interval. */
const timings: Record<Timing, readonly [gossip: string, count: string, liveness: string]> = {
  quick: ['1s', '0', '1s'],
  assignment: ['5s', '10', '13s'],
};

export function seedFlags(settings: NodeSettings): string[] {
  return [...commonFlags(settings), '--decide', settings.decide ?? 'alone'];
}

function commonFlags({ transport }: NodeSettings): string[] {
  return ['--quiet', '--status-interval', '1s', '--transport', transport];
}

/** @param member a peer that is already in the mesh, which the new one joins through. */
export function peerFlags(settings: NodeSettings, member?: NodeId): string[] {
  const [gossip, count, liveness] = timings[settings.timing];
  const isMesh = settings.overlay === 'mesh';
  return [
    ...commonFlags(settings),
    ...['--gossip-interval', gossip, '--gossip-count', count, '--strikes', '3'],
    ...(isMesh ? ['--overlay', 'mesh', '--period', liveness] : ['--liveness-interval', liveness]),
    ...(isMesh && member !== undefined ? ['--connect', member] : []),
  ];
}
