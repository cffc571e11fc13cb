/**
 * Peers that were refused as neighbors and still send gossip or liveness requests. They may do so
 * after either side has accepted the other, or after the refusing peer has sent such a message
 * itself. In a program that confirms connect requests, hanging up without an answer is a refusal.
 * A peer that respects it has shown the right behavior. A peer that ignores it is blamed only if
 * the program's own peers refuse in this way.
 */

import { PairMap } from '@hearsay/grader/history/pair-map';
import type { NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';

/** Messages that were in flight when the refusal arrived do not count. */
const inFlightMs = 1_000;

/** A refusal, and the first message that ignores it. */
interface IgnoredRefusal {
  readonly from: NodeName;
  readonly to: NodeName;
  readonly refusal: RunEvent;
  readonly message: RunEvent;
}

type Refusal = RunEventOf<'said'> | RunEventOf<'hung-up'>;

export class Refusals {
  private readonly allIgnored: IgnoredRefusal[] = [];
  private readonly refusals: Refusal[] = [];
  /** What each peer has last heard from another. */
  private readonly states = new PairMap<{ answer?: Refusal | 'accepted' }>(() => ({}));
  /** The senders of connect requests without an answer, by connection. */
  private readonly requesters = new Map<number, NodeName>();
  areRequestsConfirmed = false;
  private doPeersHangUp = false;

  get ignored(): IgnoredRefusal[] {
    return this.allIgnored.filter(({ refusal }) => this.counts(refusal));
  }

  wasRefused(peer: NodeName): boolean {
    const areAllRespected = this.areRequestsConfirmed && this.allIgnored.length === 0;
    return this.of(peer).some((one) => areAllRespected || this.counts(one));
  }

  /** All refusals that a peer has got, in words or by a closed connection. */
  of(peer: NodeName): Refusal[] {
    return this.refusals.filter(({ to }) => to === peer);
  }

  /** The refusals that a peer has to respect, since it was not accepted later. */
  standing(peer: NodeName): Refusal[] {
    return this.refusals.filter((one) => this.states.get(peer, one.from)?.answer === one);
  }

  apply(event: RunEvent): void {
    if (event.kind === 'said') this.applyMessage(event);
    else if (event.kind === 'hung-up') {
      if (this.requesters.get(event.connection) === event.to) this.refuse(event);
      this.requesters.delete(event.connection);
    } else if (event.kind === 'ended') {
      // A restarted node has forgotten refusals and neighbors.
      for (const other of this.states.keys) {
        delete this.states.getOrCreate(other, event.node).answer;
        delete this.states.get(event.node, other)?.answer;
      }
    }
  }

  private applyMessage(event: RunEventOf<'said'>): void {
    const { from, to, atMs, connection, message } = event;
    const [forth, back] = [this.states.getOrCreate(from, to), this.states.getOrCreate(to, from)];
    if (message.kind === 'connect') this.requesters.set(connection, from);
    else this.requesters.delete(connection);
    if (message.kind === 'accepted') {
      this.areRequestsConfirmed = true;
      forth.answer = 'accepted';
      back.answer = 'accepted';
    } else if (message.kind === 'refused') this.refuse(event);
    else if (message.kind === 'gossip' || message.kind === 'liveness-request') {
      const refusal = forth.answer;
      if (typeof refusal !== 'object') back.answer = 'accepted';
      else if (atMs > refusal.atMs + inFlightMs) {
        this.allIgnored.push({ from, to, refusal, message: event });
        forth.answer = 'accepted';
      }
    }
  }

  /** If two peers ask each other at the same time, one is refused, and yet they are neighbors. */
  private refuse(refusal: Refusal): void {
    const state = this.states.getOrCreate(refusal.to, refusal.from);
    if (state.answer === 'accepted') return;
    state.answer = refusal;
    this.refusals.push(refusal);
    this.doPeersHangUp ||= refusal.kind === 'hung-up' && refusal.from.startsWith('peer');
  }

  private counts({ kind }: RunEvent): boolean {
    return kind === 'said' || (this.areRequestsConfirmed && this.doPeersHangUp);
  }
}
