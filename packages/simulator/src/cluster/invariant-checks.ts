/**
 * Checks the invariants of a peer's streams, links and memory after its turns. A broken invariant
 * throws, which fails a test, and in a plan breaks the property `never-throws`.
 */
import { sumOf } from '@hearsay/common/averages';
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { SimulatedProcess } from '../network/simulated-process.js';

/** A peer with more streams and links than this skips turns, which bounds the cost per turn. */
const checksPerTurn = 8;
/** A leak stays, so the memory is counted only once a second, and less often if it is large. */
const countMs = { usual: 1_000, perObjectByte: 0.001 };

export function watchInvariants(instance: SimulatedProcess<ServicePeer>): void {
  const { streams } = instance.node.service;
  const { memory } = instance.node.service.context;
  let turnsLeft = 0;
  let nextCountMs = 0;
  instance.afterTurn = () => {
    if (instance.monotonicMs() >= nextCountMs && !instance.node.service.context.isStopped) {
      const objects = sumOf(Object.values(memory.shares), (share) => share.objects);
      nextCountMs = instance.monotonicMs() + countMs.usual + countMs.perObjectByte * objects;
      memory.checkInvariants();
    }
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
