/**
 * The one interface between the questions and the systems that they compare. A question names the
 * abilities that it needs, such as `System<'ask'>`, and the compiler checks that each system in its
 * table has them.
 */
import { encode } from '@hearsay/common/protocol/codec';
import { formatTimestamp } from '@hearsay/common/protocol/message';
import { type BenchGraph, regularGraph } from './graph.js';

/**
 * Starts the nodes of a system, and resolves when they are ready. They end with this process at the
 * latest.
 * @param graph a system that chooses its own connections uses only the number of nodes.
 * @param onMessage is called for the first receipt of a message by each node of this process.
 */
export type System<Ability extends keyof Network> = (
  graph: BenchGraph,
  onMessage: ReceiptHandler,
) => Promise<Running<Ability>>;

export type ReceiptHandler = (text: string) => void;
export type Running<Ability extends keyof Network> = Pick<Network, Ability | 'close'>;
/** The abilities of a system whose nodes all run in the measuring process. */
export type InProcess = 'publish' | 'copies' | 'linkCpuMs';

/** All that the running nodes of a system may be able to do. Nodes are numbered from 0. */
export interface Network {
  /** Sends a short text from a node to all others. */
  publish(node: number, text: string): void;
  /** The times of all published texts, in the order of sending. It is called once, at the end. */
  messageTimes(): Promise<readonly MessageTimes[]>;
  /**
   * Asks all nodes, including the asking one. Resolves with the milliseconds until all had
   * answered, or with null after {@link timeoutMs}.
   */
  ask(node: number): Promise<number | null>;
  /** Copies the shared file from the nodes to a path. */
  fetch(path: string): Promise<unknown>;
  /**
   * Makes a node fail, and resolves when the others have noticed it or have taken too long.
   * @param settleMs a system that is observed through its logs waits this long for late records.
   */
  kill(node: number, manner: Manner, settleMs: number): Promise<Detection>;
  /** Counts the running nodes that are taken for dead during an activity. */
  falseDeathsDuring(activity: () => Promise<void>, settleMs: number): Promise<number>;
  /** Milliseconds from the start of the last node until it could send its first message. */
  firstMessageMs(): number | null;
  /** The process IDs of the nodes, by which their CPU time and memory are read. */
  readonly pids: readonly number[];
  /** The number of received copies including duplicates, if the system counts them. */
  copies?(): number;
  /** CPU milliseconds per new connection, both ends together, if the system can tell. */
  readonly linkCpuMs?: number;
  close(): Promise<void>;
}

export interface MessageTimes {
  /** When the author sent it, and when the last other node received it, in ms since the epoch. */
  madeMs: number;
  lastMs: number;
  /** The number of other nodes that received it. */
  receivers: number;
}

/** How a node fails: by SIGKILL, or by SIGSTOP, which leaves its connections open and silent. */
export type Manner = 'killed' | 'stopped';

/** The detection of one failure. Times are ms after the signal, or null if it took too long. */
export interface Detection {
  /** The time until the last neighbor has dropped the node, or serf's last agent knows. */
  readonly nodesMs: number | null;
  /** The time until the last seed has removed the node from its list. */
  readonly seedsMs?: number | null;
  /** The highest number of removal records at one seed, which should be one. */
  readonly removals?: number;
  /** The highest number of reports that one seed has received. */
  readonly reports?: number;
}

/** A message or a query that has not reached all nodes after this time is incomplete. */
export const timeoutMs = 10_000;
/** The command that a node's handler runs for a query. */
export const shellCommand = 'echo ok';
/** Milliseconds between two checks whether all nodes of this process are connected. */
export const checkMs = 10;
/** The first port in the names of nodes that have no address. */
const portFrom = 6_001;

/** Starts the processes of a system, measures them, and ends them. */
export async function withNodes<Ability extends keyof Network, Result>(
  system: System<Ability>,
  nodes: number,
  measure: (network: Running<Ability>) => Promise<Result>,
): Promise<Result> {
  const network = await system(regularGraph(nodes), () => {});
  const result = await measure(network);
  await network.close();
  return result;
}

/** A gossip message in Hearsay's format (A7), so that all systems carry the same texts. */
export function encodedGossip(node: number, text: string): string {
  return encode({
    kind: 'gossip',
    timestamp: formatTimestamp(Date.now()),
    ip: '127.0.0.1',
    port: portFrom + node,
    number: 1,
    isTitled: true,
    text,
  });
}
