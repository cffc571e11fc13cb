/** A local cluster on claimed ports, so that several can run in parallel. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatAddress } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { claimPorts } from '@hearsay/runtime/ports/run-ports';
import {
  type ClusterCallbacks,
  LocalCluster,
  type LocalClusterOptions,
  type StartError,
} from './local-cluster.js';

/** The config file is written into `logDir`. */
export interface TemporaryClusterOptions extends Omit<LocalClusterOptions, 'config'> {
  readonly seeds: number;
  readonly peers: number;
  readonly seedFlags?: readonly string[];
  readonly peerFlags?: readonly string[];
  /** This ends the network early; the result is then meaningless. */
  readonly signal?: AbortSignal | undefined;
}

/** The caller must end the cluster. The error is a node that did not start. */
export async function startTemporaryCluster(
  options: TemporaryClusterOptions,
  callbacks?: ClusterCallbacks,
): Promise<Result<LocalCluster, StartError>> {
  const { seeds, peers, seedFlags, peerFlags, logDir, signal } = options;
  mkdirSync(logDir, { recursive: true });
  const { ip, ports, release } = await claimPorts(seeds + peers);
  const seedAddresses = ports.slice(0, seeds).map((port) => ({ ip, port }));
  const config = join(logDir, 'config.txt');
  writeFileSync(config, seedAddresses.map((seed) => `${formatAddress(seed)}\n`).join(''));
  const onEnd = (): void => {
    process.off('exit', kill);
    signal?.removeEventListener('abort', abort);
    release();
  };
  const cluster = new LocalCluster({ ...options, config }, { ...callbacks, onEnd });
  const abort = (): void => void cluster.end();
  signal?.addEventListener('abort', abort);
  // If this process exits early, no node may write to a folder that is being removed.
  const kill = (): void => cluster.killAll();
  process.prependListener('exit', kill);
  const error = await cluster.startSeeds(seedAddresses, seedFlags);
  const range = { ip, portFrom: ports[seeds] as number };
  const started = error ? failure(error) : await cluster.startPeers(peers, range, peerFlags);
  if (started.ok) return success(cluster);
  await cluster.end();
  return started;
}
