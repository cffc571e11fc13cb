/** The registrations of peers with seeds, by connection. */
import type { NodeName, RunEvent, RunEventOf } from '../../history/run-event.js';

/** A connection over which a peer has registered. */
export interface Registration {
  readonly peer: NodeName;
  readonly seed: NodeName;
  /** The registration message. */
  readonly event: RunEvent;
  /** Whether the seed has answered, or has sent its list over another connection. */
  isAnswered: boolean;
  /** Whether the peer has asked the seed for its list in a message of its own. */
  isListRequested: boolean;
  /** The first list that the seed has sent to the peer since, over any connection. */
  list: RunEventOf<'said'> | undefined;
  /** The side that closed first; undefined while the connection is open. */
  end: RunEventOf<'hung-up'> | undefined;
}

/** A peer that waits for a list for longer may give up. */
const patienceMs = 2_000;

export class Registrations {
  private readonly byConnection = new Map<number, Registration>();
  /** Whether any peer got a list over a connection that it had not ended. */
  private areListsAwaited = false;

  apply(event: RunEvent): void {
    if (event.kind === 'said') {
      const existing = this.byConnection.get(event.connection);
      if (event.message.kind === 'register' && existing === undefined) {
        const { from: peer, to: seed } = event;
        this.byConnection.set(event.connection, {
          peer,
          seed,
          event,
          isAnswered: false,
          isListRequested: false,
          list: undefined,
          end: undefined,
        });
      } else if (event.message.kind === 'registered' && existing !== undefined) {
        existing.isAnswered = true;
      } else if (event.message.kind === 'list-request') {
        for (const one of this.byConnection.values()) {
          if (one.peer === event.from && one.seed === event.to) one.isListRequested = true;
        }
      } else if (event.message.kind === 'list') {
        for (const one of this.byConnection.values()) {
          if (one.peer !== event.to || one.seed !== event.from) continue;
          one.isAnswered = true;
          one.list ??= event;
          this.areListsAwaited ||= one.end === undefined;
        }
      }
    } else if (event.kind === 'unreachable') this.byConnection.delete(event.connection);
    else if (event.kind === 'hung-up') {
      const existing = this.byConnection.get(event.connection);
      if (existing !== undefined) existing.end ??= event;
    }
  }

  of(peer: NodeName, sinceMs: number): Registration[] {
    return [...this.byConnection.values()].filter(
      (one) => one.peer === peer && one.event.atMs >= sinceMs,
    );
  }

  /**
   * Whether a peer hung up before a seed could send its list. In a program whose peers always do,
   * the end of the stream may only end the request.
   */
  hungUpEarly({ peer, event, list, end }: Registration): boolean {
    const cameLater =
      list === undefined || (list.connection === end?.connection && list.atMs > end.atMs);
    const isEarly = end?.from === peer && end.atMs < event.atMs + patienceMs;
    return this.areListsAwaited && isEarly && cameLater;
  }

  get all(): Iterable<Registration> {
    return this.byConnection.values();
  }
}
