/** The connections between nodes: who dialed, what they carried, and when they ended. */

import { PairMap } from '@hearsay/grader/history/pair-map';
import type { NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';

interface Connection {
  readonly dial: RunEventOf<'dialed'>;
  messageCount: number;
  firstMessage?: RunEventOf<'said'>;
  lastMessage?: RunEventOf<'said'>;
  /** Undefined while it is open. */
  end?: RunEventOf<'hung-up'> | RunEventOf<'unreachable'>;
}

export class Dials {
  private readonly byNumber = new Map<number, Connection>();
  private readonly byPair = new PairMap<Connection[]>(() => []);

  apply(event: RunEvent): void {
    if (event.kind === 'dialed') {
      const connection = { dial: event, messageCount: 0 };
      this.byNumber.set(event.connection, connection);
      this.byPair.getOrCreate(event.from, event.to).push(connection);
    }
    const connection = 'connection' in event ? this.byNumber.get(event.connection) : undefined;
    if (connection === undefined) return;
    if (event.kind === 'hung-up' || event.kind === 'unreachable') connection.end ??= event;
    if (event.kind !== 'said') return;
    connection.messageCount += 1;
    connection.firstMessage ??= event;
    connection.lastMessage = event;
  }

  /** The connections that a node has opened to another, in order of time. */
  of(dialer: NodeName, other: NodeName): readonly Connection[] {
    return this.byPair.get(dialer, other) ?? [];
  }

  /** The dial from one node to another, if the other had not dialed it before. */
  firstFrom(dialer: NodeName, other: NodeName): RunEvent | undefined {
    const [dial, answer] = [this.of(dialer, other)[0]?.dial, this.of(other, dialer)[0]?.dial];
    return dial && answer && answer.atMs < dial.atMs ? undefined : dial;
  }

  /**
   * Whether two nodes connected to each other at the same time and kept both connections. A program
   * that knows neighbors by their connections then has two neighbors.
   */
  areParallel(oneNumber: number, otherNumber: number): boolean {
    const [one, other] = [this.byNumber.get(oneNumber), this.byNumber.get(otherNumber)];
    if (one === undefined || other === undefined) return false;
    // A connection for one message may carry its answer too.
    const isKept = ({ messageCount, end }: Connection) => messageCount > (end ? 2 : 1);
    return one.dial.from !== other.dial.from && isKept(one) && isKept(other);
  }
}
