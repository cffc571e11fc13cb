/**
 * Handles the connection of a neighbor. It offers Hearsay's extensions, passes each text on, and
 * notices if the other end turns out to be a classic program.
 */

import type { ClassicPeers } from './classic-peers.js';
import type { ConnectionSource, Neighbor } from './neighbor.js';

export interface ConnectionEvents {
  receive(text: string, source: ConnectionSource): void;
  /** The names of the extensions to offer over a new connection. */
  extensionsFor(neighbor: Neighbor): readonly string[];
}

interface Endings {
  /** @param hasHeld whether the connection was open for a liveness interval. */
  closed(hasHeld: boolean): void;
  /** Replaces the neighbor by one that has no lasting connection. */
  continueAsClassic(): Neighbor | undefined;
}

export function attachConnection(
  source: Required<ConnectionSource>,
  classic: ClassicPeers,
  peer: ConnectionEvents,
  endings: Endings,
): void {
  const { neighbor, connection } = source;
  const offer = () => neighbor.offer(peer.extensionsFor(neighbor));
  const awaitsOffer = classic.mustOfferFirst(neighbor);
  let hasSpoken = false;
  connection.handler = {
    nodeId: neighbor.id,
    messageReceived: (_, text) => {
      if (!hasSpoken && text.startsWith('Extensions:')) {
        // Only Hearsay offers extensions, so the next request to this address needs no other form.
        classic.recordForm(neighbor.id, false);
        if (awaitsOffer) offer();
      }
      hasSpoken = true;
      peer.receive(text, source);
    },
    closed: () => {
      if (neighbor.connection !== connection) return;
      const hasHeld = neighbor.disconnected();
      if (hasSpoken || hasHeld || !classic.mayBeClassic(neighbor)) return endings.closed(hasHeld);
      // A program that does without the tag, and closes the connection without a word, uses one
      // connection for each line. It lists this peer all the same.
      const sender = endings.continueAsClassic()?.classicSender;
      if (sender !== undefined) sender.isLineFramed = true;
    },
  };
  if (!awaitsOffer) offer();
}
