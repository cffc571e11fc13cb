/**
 * Which of two nodes dialed first, where a dialer said nothing, and whether a receiver can know the
 * sender of a message.
 */

import {
  type NodeName,
  noConnection,
  type RunEvent,
  type RunEventOf,
} from '../../history/run-event.js';
import { PairMap } from './pair-map.js';

/** Messages in which the sender names itself. */
const identifyingMessages: ReadonlySet<string> = new Set([
  'connect',
  'liveness-request',
  'register',
]);

export class Dials {
  private readonly firstDials = new PairMap<{ dial?: RunEventOf<'dialed'> }>(() => ({}));
  private readonly dialers = new Map<number, NodeName>();
  private readonly ended = new PairMap<RunEventOf<'hung-up'>[]>(() => []);
  private readonly messageCounts = new Map<number, number>();
  /** When the dialer of each connection had identified itself. */
  private readonly identifiedMs = new Map<number, number>();

  apply(event: RunEvent): void {
    if (event.kind === 'dialed') {
      const { connection, from, to } = event;
      this.dialers.set(connection, from);
      const pair = this.firstDials.getOrCreate(...sorted(from, to));
      pair.dial ??= event;
    } else if (event.kind === 'hung-up') {
      this.ended.getOrCreate(event.from, event.to).push(event);
    } else if (event.kind === 'said') {
      const { connection, atMs, message } = event;
      this.messageCounts.set(connection, (this.messageCounts.get(connection) ?? 0) + 1);
      if (identifyingMessages.has(message.kind) && !this.identifiedMs.has(connection))
        this.identifiedMs.set(connection, atMs);
    }
  }

  /** The dial from one node to another, if the other had not dialed it before. */
  firstFrom(dialer: NodeName, other: NodeName): RunEvent | undefined {
    const dial = this.firstDials.get(...sorted(dialer, other))?.dial;
    return dial?.from === dialer ? dial : undefined;
  }

  /** The ends of connections that a node opened and closed without a message. */
  withoutWord(dialer: NodeName, other: NodeName): readonly RunEvent[] {
    return (this.ended.get(dialer, other) ?? []).filter(
      ({ connection }) =>
        this.dialers.get(connection) === dialer && !this.messageCounts.has(connection),
    );
  }

  /**
   * Whether two nodes connected to each other at the same time and kept both connections. A program
   * that knows neighbors by their connections then has two neighbors.
   */
  areParallel(one: number, other: number): boolean {
    const isKept = (connection: number): boolean => (this.messageCounts.get(connection) ?? 0) > 1;
    const dialers = [this.dialers.get(one), this.dialers.get(other)];
    return one !== other && dialers[0] !== dialers[1] && isKept(one) && isKept(other);
  }

  /**
   * Whether the receiver of a message can tell its sender. A dialer knows the node that it dialed;
   * the other side sees an ephemeral port until the dialer names itself. A datagram comes from its
   * sender's port.
   */
  isSenderKnown({ connection, from, atMs, nameless }: RunEventOf<'said'>): boolean {
    if (connection === noConnection) return !nameless;
    const dialer = this.dialers.get(connection);
    const identifiedMs = this.identifiedMs.get(connection) ?? Number.POSITIVE_INFINITY;
    return dialer !== undefined && (dialer !== from || identifiedMs <= atMs);
  }
}

function sorted(one: NodeName, other: NodeName): [NodeName, NodeName] {
  return one < other ? [one, other] : [other, one];
}
