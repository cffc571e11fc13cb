/** A run as the checks see it: its nodes, their timing, and all events so far. */
import type { NodeRole } from '@hearsay/common/address';
import type { LogEventName, NodeName, RunEvent } from './run-event.js';

export interface HistoryNode {
  readonly name: NodeName;
  readonly role: NodeRole;
  /** Played by the lab, and therefore not judged. */
  readonly isGuest: boolean;
}

export interface Timing {
  /** Between two messages of a peer. */
  readonly gossipMs: number;
  /** Messages that a peer makes; 0: no limit. */
  readonly gossipCount: number;
  /** Between two liveness requests to a neighbor. */
  readonly livenessMs: number;
  /** Unanswered requests after which a neighbor counts as dead. */
  readonly strikes: number;
}

/** The intervals of the assignment (A7, A10, A11). */
export const assignmentTiming: Timing = {
  gossipMs: 5_000,
  gossipCount: 10,
  livenessMs: 13_000,
  strikes: 3,
};

export interface RunHistory {
  readonly nodes: readonly HistoryNode[];
  readonly timing: Timing;
  /**
   * What the programs should use: the lab's choice, or the assignment's intervals if the program
   * cannot be configured.
   */
  readonly expectedTiming: Timing;
  /** In order of `atMs`. */
  readonly events: readonly RunEvent[];
  /** Time of this history, relative to the start of the run. */
  readonly nowMs: number;
  readonly isComplete: boolean;
  /**
   * Events that the adapter has templates for; the absence of any other proves nothing. `never`:
   * events that the program does not log, according to its adapter. `complete`: roles of which the
   * lab reads all that they write.
   */
  readonly logs: {
    readonly seed: ReadonlySet<LogEventName>;
    readonly peer: ReadonlySet<LogEventName>;
    readonly never: ReadonlySet<LogEventName>;
    readonly complete?: ReadonlySet<NodeRole>;
  };
  /**
   * Whether the proxy sees all messages between peers. If their lists cannot be parsed, peers may
   * connect directly.
   */
  readonly wireComplete: boolean;
  /** Whether the programs may check their neighbors by pings that the lab cannot see. */
  readonly mayPing: boolean;
  /** A warning if the programs ran on an older runtime than they ask for. */
  readonly oldRuntime?: string | undefined;
  /** Whether the programs have a message that refuses a connection. */
  readonly canRefuse: boolean;
  /** Whether the adapter is a draft that was found not fit. */
  readonly isUnfit?: boolean | undefined;
  /**
   * Events beyond the recorder's limit. If there are any, the absence of an event proves nothing.
   */
  readonly omittedEvents: number;
}
