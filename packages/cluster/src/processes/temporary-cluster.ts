/**
 * Runs a local cluster for the duration of a callback. Its ports are claimed, so several clusters
 * can run in parallel.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatAddress } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { claimPorts } from '../ports/run-ports.js';
import { type ClusterCallbacks, LocalCluster, type StartError } from './local-cluster.js';

export interface TemporaryClusterOptions {
  readonly seeds: number;
  readonly peers: number;
  readonly seedFlags?: readonly string[];
  readonly peerFlags?: readonly string[];
  /** Folder for the config file and the logs. */
  readonly logDir: string;
  /** Whether the peers read lines from standard input. */
  readonly takesInput?: boolean;
  /** Ends the network early; the result is then meaningless. */
  readonly signal?: AbortSignal;
}

/** Always ends the network. The error is a node that did not start. */
export async function withTemporaryCluster<T>(
  {
    seeds,
    peers,
    seedFlags,
    peerFlags,
    logDir,
    takesInput = false,
    signal,
  }: TemporaryClusterOptions,
  callbacks: ClusterCallbacks,
  use: (cluster: LocalCluster) => Promise<T>,
): Promise<Result<T, StartError>> {
  const { ip, ports, release } = await claimPorts(seeds + peers);
  const seedAddresses = ports.slice(0, seeds).map((port) => ({ ip, port }));
  const config = join(logDir, 'config.txt');
  const cluster = new LocalCluster({ config, logDir, takesInput }, callbacks);
  const abort = (): void => void cluster.end();
  signal?.addEventListener('abort', abort);
  // If this process exits early, no node may write to a folder that is being removed.
  const kill = (): void => {
    for (const node of cluster.runningNodes) node.kill();
  };
  process.prependListener('exit', kill);
  try {
    mkdirSync(logDir, { recursive: true });
    writeFileSync(config, seedAddresses.map((seed) => `${formatAddress(seed)}\n`).join(''));
    const started = await Promise.all(
      seedAddresses.map((seed) => cluster.startSeed(seed, seedFlags)),
    );
    for (const seed of started) if (!seed.ok) return seed;
    const portFrom = ports[seeds] as number;
    const startedPeers = await cluster.startPeers(peers, { ip, portFrom }, peerFlags);
    return startedPeers.ok ? success(await use(cluster)) : failure(startedPeers.error);
  } finally {
    process.off('exit', kill);
    signal?.removeEventListener('abort', abort);
    await cluster.end();
    release();
  }
}
