/**
 * The lists that seeds have sent. The lab asks for some itself before it judges.
 *
 * A seed often lists a peer only because it has just asked, so a list proves nothing about its
 * requester.
 */
import { type NodeName, type RunEvent, type RunEventOf, roleOf } from './run-event.js';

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
  /** Requests without a list, by requester and seed. */
  private readonly requests = new Set<string>();
  /** Connections without a message so far. Some seeds send their list first. */
  private readonly unused = new Set<number>();
  /** The last request on each connection, until anything answers it. */
  private readonly unanswered = new Map<number, RunEventOf<'said'>>();
  /** Some seeds send the list after a registration, others only when they are asked for it. */
  private readonly answeredKinds = new Set<string>();

  apply(event: RunEvent): void {
    if (event.kind === 'dialed' && roleOf(event.from) === 'peer') this.unused.add(event.connection);
    if (event.kind !== 'said' && event.kind !== 'hung-up') return;
    const { from, to, connection } = event;
    const request = this.unanswered.get(connection);
    const isFirst = this.unused.delete(connection);
    if (event.kind === 'hung-up') {
      // A seed that hangs up without a list has not answered.
      if (request?.from === from) this.unanswered.delete(connection);
      return;
    }
    const { message } = event;
    if (message.kind === 'register' || message.kind === 'list-request') {
      this.requests.add(`${from} ${to}`);
      this.unanswered.set(connection, event);
    } else if (request?.to === from && (message.kind === 'list' || message.kind === 'other')) {
      if (message.kind === 'list') this.answeredKinds.add(request.message.kind);
      this.unanswered.delete(connection);
    }
    if (message.kind !== 'list') return;
    const isAnswer = this.requests.delete(`${to} ${from}`) || (isFirst && roleOf(from) === 'seed');
    this.all.push({ seed: from, requester: to, peers: message.peers, event, isAnswer });
  }

  /** The requests to a seed that have no answer, though others of their kind got a list. */
  unansweredBy(seed: NodeName): RunEventOf<'said'>[] {
    return [...this.unanswered.values()].filter(
      ({ to, message }) => to === seed && this.answeredKinds.has(message.kind),
    );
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
