/** What the lab saw of a program that it does not know yet, in a network of three seeds. */
import type { Address } from '@hearsay/common/address';
import type { NodeName, WirePiece } from '@hearsay/grader/history/run-event';

/** In all texts, nodes have their own addresses, whatever the writer calls them. */
export interface Observation {
  readonly nodes: ReadonlyMap<NodeName, Address>;
  /** The peer that was killed or frozen. */
  readonly killed: NodeName;
  readonly killedAtMs: number;
  /** Milliseconds since the epoch at the start of the run. */
  readonly beganWallMs: number;
  readonly tookMs: number;
  readonly pieces: readonly TimedPiece[];
  readonly lines: readonly ObservedLine[];
  /** Whether peers chose their ports. */
  readonly choosesPorts: boolean;
  /** Whom the peers asked the `ping` command about: nodes, or IPs that identify no node. */
  readonly pinged: readonly string[];
}

export interface TimedPiece extends WirePiece {
  readonly atMs: number;
}

export interface ObservedLine {
  readonly node: NodeName;
  /** Relative to the node's folder, or `stdout`. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
  readonly text: string;
  /** The file is empty or ends in this line, so its program may keep more in a buffer. */
  readonly isUnfinished?: true;
}
