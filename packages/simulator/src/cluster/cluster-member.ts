/** One place in a simulated cluster, where one process after another may run. */

import { type Address, formatAddress, type NodeId, type NodeRole } from '@hearsay/common/address';
import type { InMemoryPeerStore } from '@hearsay/common/node/peer-store';
import type { Signer } from '@hearsay/common/signatures';
import type { Peer } from '@hearsay/peer/peer';
import type { PeerMonitor } from '@hearsay/peer/with-service/peer-monitor';
import { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { Seed } from '@hearsay/seed/seed';
import type { SimulatedProcess } from '../network/simulated-process.js';
import type { Plan } from '../plans/plan.js';
import { deterministicSigner } from './deterministic-keys.js';
import type { InMemoryFileStore } from './in-memory-file-store.js';
import type { MetPeers } from './met-peers.js';
import type { SimulatedDisk } from './simulated-disk.js';

/**
 * Milliseconds after a fault or a late delivery in which a node may still be taken for dead,
 * because earlier probes must time out first.
 */
export const faultGraceMs = 10_000;

/**
 * One place in the cluster. It is a class so that all members have the same object shape, since
 * members are read for every record.
 */
export class ClusterMember<Role extends NodeRole, N extends Peer | Seed> {
  /** For example `peer 3`. */
  readonly name: string;
  /** Changes with `address`, if the member of a `lan` cluster moves. */
  id: NodeId;
  /** Counts all members from 0, the seeds first. */
  readonly index: number;
  /**
   * Holds the key of all processes at this place, if connections are encrypted. Nodes that know the
   * first key refuse any other, so with a new key the network could not recover. In a `lan`
   * cluster each process has a new key.
   */
  signer: Signer | undefined;
  /** The current or last process; undefined before the first. */
  instance: SimulatedProcess<N> | undefined;
  /** Tells whether the process is ready, if the plan has maps, deploys or jobs. */
  monitor: PeerMonitor | undefined;
  /** The number of this process among all that were ever started, from 0. */
  processNumber = -1;
  /** The number of the first process whose peer store the current one has inherited. */
  receiverIndex = -1;
  /** What outlives the process, if connections are encrypted. */
  peerStore: InMemoryPeerStore | undefined;
  /** The shared folder of a peer, if the plan has files. It outlives the process. */
  folder: InMemoryFileStore | undefined;
  /** Its data file, if the plan gives it one. */
  disk: SimulatedDisk | undefined;
  /** The key with which a seed votes. */
  votingKey: Signer | undefined;
  /** Replaced by a new object when a seed loses its data, and so may forget what it knew. */
  memory: object = {};
  hasLied = false;
  /** Whether the current process is a classic relay: the assignment's peer without the service. */
  isClassic = false;
  /** The simulator's time in ms at which a process last started or was told to end. */
  changedAtMs = Number.NEGATIVE_INFINITY;
  /** The simulator's time in ms at which the current process got its first neighbor. */
  joinedMs: number | undefined;
  /**
   * The peers that the process was started with: its neighbors on a static graph, or a member of
   * its mesh.
   */
  knownPeers: readonly ClusterMember<'peer', Peer>[] = [];
  /** This is defined only in a mesh. */
  metPeers: MetPeers | undefined;
  /**
   * The number of faults in progress that may make this member seem dead, and the time until which
   * the last fault may still do so.
   */
  activeFaults = 0;
  suspectUntilMs = 0;
  /** The simulator's time in ms at which its last suspension ends. */
  pausedUntilMs = Number.NEGATIVE_INFINITY;
  /** By how many milliseconds the wall clock of a new process is wrong. */
  clockErrorMs = 0;

  /** @param number counts the members of a role from 1. */
  constructor(
    readonly role: Role,
    number: number,
    public address: Address,
    plan: Plan,
  ) {
    this.name = `${role} ${number}`;
    this.id = formatAddress(address);
    this.index = number - 1 + (role === 'peer' ? plan.seeds : 0);
    this.signer = plan.transport === 'tls' ? deterministicSigner(plan.rng, this.name) : undefined;
  }

  /** Its `--name` in a `lan` cluster. */
  get memberName(): string {
    return this.name.replace(' ', '-');
  }
}

export type PeerMember = ClusterMember<'peer', Peer>;
export type SeedMember = ClusterMember<'seed', Seed>;
export type Member = PeerMember | SeedMember;

/** Throws unless the process has the service. Only `agent.classic` starts peers without it. */
export function servicePeerOf(process: PeerMember['instance']): ServicePeer {
  if (process?.node instanceof ServicePeer) return process.node;
  throw new Error(`no peer with the service has run at ${process?.id}`);
}

export function isRunning({ instance }: Member): boolean {
  return instance !== undefined && !instance.isDead;
}
