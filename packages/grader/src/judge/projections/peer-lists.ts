/**
 * The lists that seeds have sent. The lab asks for some itself before it judges.
 *
 * A seed often lists a peer only because it has just asked, so a list proves nothing about its
 * requester.
 */
import type { NodeName, RunEvent } from '../../history/run-event.js';

export interface SentPeerList {
  readonly seed: NodeName;
  readonly requester: NodeName;
  readonly peers: readonly NodeName[];
  readonly event: RunEvent;
  /** Whether it was asked for. Some seeds also tell peers of newcomers, which is no whole list. */
  readonly isAnswer: boolean;
}

export class PeerLists {
  /** In order of time. */
  readonly all: SentPeerList[] = [];
  /** Every peer that was ever on a list. */
  readonly listedPeers = new Set<NodeName>();
  /** Requests without an answer, by requester and seed. */
  private readonly requests = new Set<string>();

  apply(event: RunEvent): void {
    if (event.kind !== 'said') return;
    const { from, to, message } = event;
    if (message.kind === 'register' || message.kind === 'list-request')
      this.requests.add(`${from} ${to}`);
    if (message.kind !== 'list') return;
    const { peers } = message;
    const isAnswer = this.requests.delete(`${to} ${from}`);
    this.all.push({ seed: from, requester: to, peers, event, isAnswer });
    for (const peer of peers) this.listedPeers.add(peer);
  }

  /** The lists of a seed that show whether it lists a peer. */
  conclusiveFor(peer: NodeName, seed: NodeName, sinceMs: number): SentPeerList[] {
    return this.all.filter(
      (list) =>
        list.isAnswer &&
        list.seed === seed &&
        list.requester !== peer &&
        list.event.atMs >= sinceMs,
    );
  }
}
