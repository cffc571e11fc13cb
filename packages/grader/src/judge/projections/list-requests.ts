/**
 * Requests for a seed's list that got no answer. Some programs send the list after a registration,
 * others only when they are asked for it, so only a kind of message counts that has got a list.
 */
import type { NodeName, RunEvent, RunEventOf } from '../../history/run-event.js';

type Request = RunEventOf<'said'>;

export class ListRequests {
  /** The last request on each connection. */
  private readonly unanswered = new Map<number, Request>();
  private readonly answeredKinds = new Set<string>();

  apply(event: RunEvent): void {
    if (event.kind === 'hung-up') {
      // A seed that hangs up without a list has not answered.
      if (this.unanswered.get(event.connection)?.from === event.from)
        this.unanswered.delete(event.connection);
    } else if (event.kind === 'said') this.applyMessage(event);
  }

  private applyMessage(event: Request): void {
    const { connection, message } = event;
    if (message.kind === 'register' || message.kind === 'list-request')
      this.unanswered.set(connection, event);
    else if (message.kind === 'list' || message.kind === 'other') {
      const request = this.unanswered.get(connection);
      if (request === undefined || request.from === event.from) return;
      if (message.kind === 'list') this.answeredKinds.add(request.message.kind);
      this.unanswered.delete(connection);
    }
  }

  /** The requests to a seed in a time that have no answer. */
  unansweredBy(seed: NodeName, sinceMs: number, untilMs: number): Request[] {
    return [...this.unanswered.values()].filter(
      ({ to, atMs, message }) =>
        to === seed && atMs >= sinceMs && atMs <= untilMs && this.answeredKinds.has(message.kind),
    );
  }
}
