/** A node that only runs discovery through seeds, without the rest of a peer. */

import { formatAddress, type NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import type { PeerContext } from '@hearsay/peer/context';
import { SeedDiscovery } from '@hearsay/peer/discovery/seed-discovery';
import { completeSettings } from '@hearsay/peer/settings/options';
import { BanList } from '@hearsay/peer/trust/ban-list';
import { KnownKeys } from '@hearsay/peer/trust/known-keys';
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { Simulator } from '@hearsay/simulator/simulator';
import { toAddress } from '@hearsay/simulator/testing/test-cluster';
import { type Script, ScriptedListener } from './scripted-nodes.js';

const settings = completeSettings({
  gossipIntervalMs: 1_000,
  gossipCount: 0,
  livenessIntervalMs: 10_000,
  strikesMax: 3,
  neighborsMin: 4,
  neighborsMax: 64,
  statusIntervalMs: 1_000,
});

/**
 * Typed commands control it: request a refresh, report a dead peer, set whether neighbors are
 * missing, leave.
 */
export class DiscoveryNode extends BaseNode {
  readonly discovery: SeedDiscovery;
  /** How often discovery reported a changed merged list, or candidates to retry. */
  updates = 0;
  /** Peers found only after a majority of the seeds answered again. */
  readonly foundAfterPartition: NodeId[] = [];

  constructor(runtime: Runtime, seeds: readonly NodeId[], limits: AllLimits, seedCount: number) {
    super(runtime, limits, limits.peerConnectionsMax, settings.livenessIntervalMs);
    const { timers, connections, lookups, health, log } = this;
    const self = toAddress('127.0.0.1:6001');
    const selfId = formatAddress(self);
    const random = new Random(1);
    const context: PeerContext = {
      runtime,
      timers,
      connections,
      lookups,
      health,
      log,
      random,
      limits,
      settings,
      self,
      selfId,
      ways: new BoundedMap(limits.peersPerListMax),
      banList: new BanList(runtime, limits),
      knownKeys: new KnownKeys({
        log,
        limits,
        ownFingerprint: undefined,
        peerStore: undefined,
        neighborWithKey: () => undefined,
        moved: () => {},
        addressDisputed: () => {},
      }),
      connectFailures: new BoundedMap(1),
      peerStore: undefined,
    };
    const unresolved = Array.from({ length: seedCount - seeds.length }, (_, n) => ({
      host: `seed${n}`,
      port: 5001,
      ips: [],
    }));
    this.discovery = new SeedDiscovery(
      context,
      {
        knownPeersChanged: () => {
          this.updates += 1;
        },
        neighborIds: () => [],
        mayBeStranger: () => false,
        verifyAddress: () => {},
        foundAfterPartition: (peers) => this.foundAfterPartition.push(...peers),
        namedByNeighbor: () => {},
        ended: () => {},
        majorityOffered: () => {},
      },
      [...seeds.map(toAddress), ...unresolved],
    );
  }

  protected onStart(): void {
    this.discovery.start();
  }

  protected onInputLine(line: 'soon' | 'dead' | 'lacking' | 'enough' | 'leave'): void {
    if (line === 'soon') this.discovery.refreshSoon();
    else if (line === 'dead') this.discovery.reportDead('127.0.0.1:7001');
    else if (line === 'leave') this.discovery.leave();
    else this.discovery.setNeedsPeers(line === 'lacking');
  }

  protected onMessage(): void {}
  protected resetAfterPause(): void {}
  protected onStop(): void {
    this.discovery.stop();
  }
}

/** Starts a node with scripted seeds. @param seedCount seeds in its config. */
export function startDiscoveryNode(
  scripts: readonly Script[],
  limits: Partial<AllLimits> = {},
  seedCount = scripts.length,
) {
  const simulator = new Simulator();
  const seeds = scripts.map(
    (script, n) => new ScriptedListener(simulator, `127.0.0.1:${5_001 + n}`, script),
  );
  const ids = seeds.map(({ id }) => id);
  const instance = simulator.spawn(
    toAddress('127.0.0.1:6001'),
    (runtime) => new DiscoveryNode(runtime, ids, { ...ALL_LIMITS, ...limits }, seedCount),
  );
  return {
    simulator,
    seeds: seeds as [ScriptedListener, ...ScriptedListener[]],
    instance,
    node: instance.node,
  };
}
