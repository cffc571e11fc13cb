/** The registrations of peers with seeds, by connection. */
import {
  type NodeName,
  type RunEvent,
  type RunEventOf,
  roleOf,
} from '@hearsay/grader/history/run-event';

/** A connection over which a peer has registered. */
export interface Registration {
  readonly peer: NodeName;
  readonly seed: NodeName;
  /** The registration message. */
  readonly event: RunEventOf<'said'>;
  /** Whether the seed has answered, or has sent its list over another connection. */
  isAnswered: boolean;
  /** Whether the peer has asked the seed for its list in a message of its own. */
  isListRequested: boolean;
  /** The first list that the seed has sent to the peer since, over any connection. */
  list?: RunEventOf<'said'>;
  /** The side that closed first; undefined while the connection is open. */
  end?: RunEventOf<'hung-up'>;
}

/** A peer that waits for a list for longer may give up. */
const patienceMs = 2_000;

export class Registrations {
  private readonly byConnection = new Map<number, Registration>();
  /** Whether any peer got a list over a connection that it had not ended. */
  private areListsAwaited = false;
  /** The seeds that have sent each peer a list. Some do so before the peer registers. */
  private readonly listed = new Set<string>();

  apply(event: RunEvent): void {
    if (!('connection' in event)) return;
    const { connection, from, to } = event;
    const existing = this.byConnection.get(connection);
    if (event.kind === 'unreachable') this.byConnection.delete(connection);
    if (event.kind === 'hung-up' && existing !== undefined) existing.end ??= event;
    if (event.kind !== 'said') return;
    const { kind } = event.message;
    if (kind === 'register' && existing === undefined && roleOf(to) === 'seed') {
      const isListRequested = this.listed.has(`${to} ${from}`);
      const state = { isAnswered: isListRequested, isListRequested };
      this.byConnection.set(connection, { peer: from, seed: to, event, ...state });
    } else if (kind === 'registered' && existing !== undefined) existing.isAnswered = true;
    else if (kind === 'list-request') {
      for (const one of this.of(from, 0)) one.isListRequested ||= one.seed === to;
    } else if (kind === 'list') {
      this.listed.add(`${from} ${to}`);
      for (const one of this.of(to, 0).filter(({ seed }) => seed === from)) {
        one.isAnswered = true;
        one.list ??= event;
        this.areListsAwaited ||= one.end === undefined;
      }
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
