/**
 * Starts a network of real processes for a measurement. A trial whose network does not form fails.
 */

import type { LocalCluster } from '@hearsay/cluster/processes/local-cluster';
import {
  type TemporaryClusterOptions,
  withTemporaryCluster,
} from '@hearsay/cluster/processes/temporary-cluster';
import { NetworkState } from '@hearsay/cluster/start/network-state';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { trialFolder } from './child.js';

/** Milliseconds for a network to form on a busy machine. */
const formMs = 120_000;

export interface RealNetworkOptions extends Omit<TemporaryClusterOptions, 'logDir'> {
  entry?(entry: LogEntry): void;
}

/** Starts seeds and peers, waits until each peer has sent a message, and calls `measure`. */
export async function withRealNetwork<T>(
  { entry, ...options }: RealNetworkOptions,
  measure: (cluster: LocalCluster, network: NetworkState) => Promise<T>,
): Promise<T> {
  const network = new NetworkState(options.peers);
  const problems: string[] = [];
  const result = await withTemporaryCluster(
    { ...options, logDir: trialFolder() },
    {
      onEntry: (line) => {
        network.apply(line);
        entry?.(line);
      },
      onStderr: (line) => problems.push(line),
    },
    async (cluster) => {
      const isFormed = await cluster.waitUntil(() => {
        network.tick(Date.now());
        return network.isSettled;
      }, formMs);
      if (!isFormed) throw new Error(`the network did not form in ${formMs / 1_000} s`);
      return measure(cluster, network);
    },
  );
  if (!result.ok) throw new Error(`${result.error.node} did not start: ${result.error.code}`);
  // A peer that could not write its log, for example, would distort the figures.
  const [problem] = problems;
  if (problem !== undefined) throw new Error(problem);
  return result.value;
}
