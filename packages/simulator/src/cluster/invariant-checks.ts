/**
 * Checks the invariants of a peer's streams and links after its turns. A broken invariant throws,
 * which fails a test, and in a plan breaks the property `never-throws`.
 */
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { SimulatedProcess } from '../network/simulated-process.js';

/** A peer with more streams and links than this skips turns, which bounds the cost per turn. */
const checksPerTurn = 8;

export function watchInvariants(instance: SimulatedProcess<ServicePeer>): void {
  const { streams } = instance.node.service;
  let turnsLeft = 0;
  instance.afterTurn = () => {
    turnsLeft -= 1;
    if (turnsLeft > 0 || !streams.links.isActive) return;
    const known = streams.table.values();
    turnsLeft = (known.length + streams.senders.all.length) / checksPerTurn;
    streams.own?.stream.log.checkInvariants();
    for (const { stream, source } of known) {
      stream.checkInvariants();
      source.checkInvariants();
    }
    for (const sender of streams.senders.all) sender.checkInvariants();
  };
}
