/** A full mesh of peers in one simulated network, for tests. */
import type { NodeId } from '@hearsay/common/address';
import { InMemoryPeerStore } from '@hearsay/common/node/peer-store';
import type { Signer } from '@hearsay/common/signatures';
import type { Peer } from '@hearsay/peer/peer';
import { deterministicSigner } from '../cluster/deterministic-keys.js';
import type { SimulatedProcess } from '../network/simulated-process.js';
import { addressAt, idAt, PeerCluster, type PeerClusterOptions } from './peer-cluster.js';
import { lastRecordOf } from './test-cluster.js';

export interface MeshTestClusterOptions extends PeerClusterOptions {
  /** Whether connections are encrypted and messages signed. */
  readonly hasKeys?: boolean;
}

/** The same name always gives the same key. */
export function testSigner(name: string): Signer {
  return deterministicSigner(1, name);
}

export class MeshTestCluster extends PeerCluster<MeshTestClusterOptions> {
  /** By key: what the last peer with this key has stored. */
  private readonly peerStores = new Map<string, InMemoryPeerStore>();

  /** Starts a peer that knows these members, with the peer store of the last peer with its key. */
  start(
    port: number,
    members: readonly number[] = [],
    key = `key of ${port}`,
  ): SimulatedProcess<Peer> {
    const signer = this.options.hasKeys === true ? testSigner(key) : undefined;
    const previousStore = this.peerStores.get(key) ?? new InMemoryPeerStore(this.limits);
    const peerStore = previousStore.forNextRun(this.simulator.wallMs);
    this.peerStores.set(key, peerStore);
    return this.spawn(addressAt(port), {
      overlay: 'mesh',
      connect: members.map(addressAt),
      alpha: 0,
      signer,
      peerStore,
      settings: { logsPings: true, refusesClassic: true },
    });
  }

  /** The neighbors of a peer, sorted. */
  neighborsOf(port: number): NodeId[] {
    return [...(lastRecordOf(this.peerAt(port), 'peer-status')?.neighbors ?? [])].sort();
  }

  /** Whether each of these peers has all others as neighbors, and no more. */
  isComplete(ports: readonly number[]): boolean {
    return ports.every((port) => {
      const others = ports.filter((other) => other !== port).map(idAt);
      return this.neighborsOf(port).join() === others.sort().join();
    });
  }
}
