/** Stops peers of a real network, and reads from the logs when other nodes noticed. */

import type { LocalCluster } from '@hearsay/cluster/processes/local-cluster';
import type { NetworkState } from '@hearsay/cluster/start/network-state';
import type { NodeId } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { EventName } from '@hearsay/common/log/records';
import { withRealNetwork } from '../real-network.js';
import { loadProcessors } from './busy.js';
import type { DeathDetection, DetectionOptions, DetectionResult } from './detection.js';

const seeds = 3;
/** Milliseconds for a detection on a busy machine. */
const detectionMsMax = 30_000;

/** What the logs say about dead peers, and about peers taken for dead. */
class DeathRecords {
  /** By peer: when the last neighbor removed it. */
  readonly givenUpMs = new Map<NodeId, number>();
  /** Reports and removals at the seeds, in order. */
  readonly atSeeds: { event: EventName; peer: NodeId; seed: NodeId }[] = [];

  add({ role, address, record, wallMs }: LogEntry): void {
    const { event } = record;
    if (event === 'neighbor-lost') this.givenUpMs.set(record.neighbor, wallMs);
    else if (role === 'seed' && (event === 'removed' || event === 'dead-reported'))
      this.atSeeds.push({ event, peer: record.peer, seed: address });
  }

  /** The number of records about a peer at the seed that has most. */
  maxRecordsAtOneSeed(event: 'removed' | 'dead-reported', peer: NodeId): number {
    const own = this.atSeeds.filter((one) => one.event === event && one.peer === peer);
    const seeds = new Set(own.map(({ seed }) => seed));
    return Math.max(0, ...[...seeds].map((seed) => own.filter((one) => one.seed === seed).length));
  }
}

export function measurePeerDeaths(options: DetectionOptions): Promise<DetectionResult> {
  const { system, nodes } = options;
  const deathRecords = new DeathRecords();
  const detection =
    system === 'hearsay --detect fast' ? ['--detect', 'fast'] : ['--liveness-interval', '1s'];
  const common = ['--quiet', '--status-interval', '1s'];
  const peerFlags = [...common, '--log-liveness', 'off', '--gossip-count', '0', ...detection];
  return withRealNetwork(
    {
      seeds,
      peers: nodes,
      seedFlags: common,
      peerFlags,
      entry: (entry) => deathRecords.add(entry),
    },
    (cluster, network) => stopPeers(cluster, network, deathRecords, options),
  );
}

async function stopPeers(
  cluster: LocalCluster,
  network: NetworkState,
  deathRecords: DeathRecords,
  { manner, deaths, settleMs, busyMs }: DetectionOptions,
): Promise<DetectionResult> {
  const detections: DeathDetection[] = [];
  const victims = cluster.nodes.filter(({ role }) => role === 'peer').slice(-deaths);
  for (const victim of deaths > 0 ? victims : []) {
    if (manner === 'killed') victim.kill();
    else victim.suspend();
    const death = network.recordDeath(victim.address, manner, Date.now());
    await cluster.waitUntil(() => network.removedMs(death) !== undefined, detectionMsMax);
    await cluster.waitUntil(() => false, settleMs);
    const removedMs = network.removedMs(death);
    const givenUpMs = deathRecords.givenUpMs.get(victim.address);
    detections.push({
      nodesMs: givenUpMs === undefined ? null : givenUpMs - death.atMs,
      seedsMs: removedMs === undefined ? null : removedMs - death.atMs,
      reports: deathRecords.maxRecordsAtOneSeed('dead-reported', victim.address),
      removals: deathRecords.maxRecordsAtOneSeed('removed', victim.address),
    });
    victim.kill();
  }
  const before = deathRecords.atSeeds.length;
  if (busyMs > 0) await loadProcessors(busyMs);
  await cluster.waitUntil(() => false, settleMs);
  const since = deathRecords.atSeeds.slice(before).filter(({ event }) => event === 'removed');
  return { detections, falseDeaths: new Set(since.map(({ peer }) => peer)).size };
}
