/** The interface of a system whose large messages or queries are measured. */

/** A message or query that has not reached all processes after this time is incomplete. */
export const timeoutMs = 10_000;
/** What a handler runs for a query. */
export const shellCommand = 'echo ok';

/** Each call resolves with the milliseconds until all processes were done; null after a timeout. */
export interface Network {
  /** Sends random bytes from a node. Absent if only queries are measured. */
  publish?(node: number): Promise<number | null>;
  /** Asks all nodes, this one included. Absent if the system has no queries. */
  ask?(node: number): Promise<number | null>;
  /** The size of the messages, if the system refuses the wanted one. */
  readonly bytesMax?: number;
  /** The processes and the connections between them, if they carry the messages. */
  readonly overlay?: { readonly pids: readonly number[]; readonly links: number };
}

export interface NetworkOptions {
  readonly nodes: number;
  /** The wanted size of a message. */
  readonly bytes: number;
}

/** Starts nodes, calls `use`, and ends them, at the latest with this process. */
export type WithNetwork = <T>(
  options: NetworkOptions,
  use: (network: Network) => Promise<T>,
) => Promise<T>;
