/**
 * Peers that were refused as neighbors and still send gossip or liveness requests. They may do so
 * after either side has accepted the other, or after the refusing peer has sent such a message
 * itself.
 */

import type { NodeName, RunEvent, RunEventOf } from '../../history/run-event.js';
import { PairMap } from './pair-map.js';

/** Messages that were in flight when the refusal arrived do not count. */
const inFlightMs = 1_000;

/** A refusal, and the first message that ignores it. */
export interface IgnoredRefusal {
  readonly requester: NodeName;
  readonly refuser: NodeName;
  readonly refusal: RunEvent;
  readonly message: RunEvent;
}

interface ConnectState {
  isAccepted: boolean;
  refusal: RunEventOf<'said'> | undefined;
}

export class Refusals {
  readonly ignored: IgnoredRefusal[] = [];
  /** All peers that were refused once. */
  readonly refused = new Set<NodeName>();
  private readonly states = new PairMap<ConnectState>(() => ({
    isAccepted: false,
    refusal: undefined,
  }));

  /** The refusals that a peer has to respect, since it was not accepted later. */
  standing(peer: NodeName): readonly RunEventOf<'said'>[] {
    return [...this.states.allFrom(peer).values()].flatMap(({ refusal }) => refusal ?? []);
  }

  apply(event: RunEvent): void {
    if (event.kind === 'said') this.applyMessage(event);
    else if (event.kind === 'ended') {
      // A restarted node has forgotten refusals and neighbors.
      for (const one of this.states.keys) {
        for (const [other, state] of this.states.allFrom(one)) {
          if (one !== event.node && other !== event.node) continue;
          state.isAccepted = false;
          state.refusal = undefined;
        }
      }
    }
  }

  private applyMessage(event: RunEventOf<'said'>): void {
    const { from, to, atMs, message } = event;
    if (message.kind === 'accepted') {
      this.accept(from, to);
      this.accept(to, from);
    } else if (message.kind === 'refused') {
      // If two peers ask each other at the same time, one is refused and they are neighbors all the
      // same.
      const state = this.states.getOrCreate(to, from);
      if (state.isAccepted) return;
      state.refusal = event;
      this.refused.add(to);
    } else if (message.kind === 'gossip' || message.kind === 'liveness-request') {
      const { refusal } = this.states.getOrCreate(from, to);
      if (refusal === undefined) this.accept(to, from);
      else if (atMs > refusal.atMs + inFlightMs) {
        this.ignored.push({ requester: from, refuser: to, refusal, message: event });
        this.accept(from, to);
      }
    }
  }

  /** From now on a node may send gossip to another. */
  private accept(one: NodeName, other: NodeName): void {
    const state = this.states.getOrCreate(one, other);
    state.isAccepted = true;
    state.refusal = undefined;
  }
}
