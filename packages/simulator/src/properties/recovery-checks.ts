/** The properties that hold again after a network has recovered from its faults. */
import type { NodeId } from '@hearsay/common/address';
import type { RecordOf } from '@hearsay/common/log/records';
import { isRunning, type PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { nodeLabel, type UnmetProperty } from './properties.js';

/** A running peer and its own status. */
interface LivePeer {
  readonly member: PeerMember;
  readonly status: RecordOf<'peer-status'>;
}

/**
 * All properties that do not hold at present. The quickest checks come first, for callers that need
 * the first result only.
 * @param spared addresses of ended members that may still count as alive.
 */
export function* unmetProperties(
  cluster: SimulatedCluster,
  spared: readonly NodeId[] = [],
): Generator<UnmetProperty> {
  const living = cluster.peers.flatMap((member): LivePeer | [] =>
    member.instance?.isDead === false ? { member, status: member.instance.node.status() } : [],
  );
  yield* unregisteredPeers(cluster, living);
  yield* wrongSeedLists(cluster, living, spared);
  if (cluster.hasStaticGraph) yield* missingConnections(cluster, living);
  else if (cluster.isMesh) yield* incompleteMeshes(cluster, spared);
  else yield* disconnectedPeers(living);
}

/**
 * Neighbors on a static graph that both run but have no connection. The status cannot tell this: it
 * also names neighbors that are known by datagrams only, which cannot repair losses.
 */
function* missingConnections(
  cluster: SimulatedCluster,
  living: readonly LivePeer[],
): Generator<UnmetProperty> {
  for (const { member } of living) {
    const linked = new Set(member.instance?.node.neighbors.ids());
    const liveNeighbors = (cluster.staticNeighborsOf(member) ?? []).filter(isRunning);
    const missing = liveNeighbors.filter(({ id }) => !linked.has(id));
    if (missing.length === 0) continue;
    const found = `no connection to ${missing.length} of ${liveNeighbors.length} running neighbors`;
    yield { property: 'connected', members: [member, ...missing], found };
  }
}

/** Members of a mesh that lack a neighbor, or have one that is gone. */
function* incompleteMeshes(
  cluster: SimulatedCluster,
  spared: readonly NodeId[],
): Generator<UnmetProperty> {
  for (const component of cluster.connectedComponents()) {
    const all = new Set([...component.map(({ id }) => id), ...spared]);
    for (const member of component) {
      const neighbors = new Set(member.instance?.node.status().neighbors);
      const missing = component.filter((other) => other !== member && !neighbors.has(other.id));
      const gone = neighbors.difference(all).size;
      if (missing.length + gone === 0) continue;
      const found = `${gone} neighbors are dead, and ${missing.length} running peers are missing`;
      yield { property: 'connected', members: [member, ...missing], found };
    }
  }
}

/** Peers that the first one does not reach over connections that both ends know. */
function disconnectedPeers(living: readonly LivePeer[]): UnmetProperty[] {
  const neighbors = new Map(
    living.map(({ member, status }) => [member.id, new Set(status.neighbors)]),
  );
  const [first] = living;
  if (first === undefined) return [];
  const reached = new Set<NodeId>([first.member.id]);
  for (const id of reached) {
    for (const other of neighbors.get(id) ?? []) {
      if (neighbors.get(other)?.has(id) === true) reached.add(other);
    }
  }
  const apart = living.filter(({ member }) => !reached.has(member.id)).map(({ member }) => member);
  if (apart.length === 0) return [];
  const found = `${apart.length} of ${living.length} peers do not reach ${nodeLabel(first.member)}`;
  return [{ property: 'connected', members: apart, found }];
}

function unregisteredPeers(
  { seeds }: SimulatedCluster,
  living: readonly LivePeer[],
): UnmetProperty[] {
  if (seeds.length === 0) return [];
  const needed = Math.floor(seeds.length / 2) + 1;
  const lacking = living.filter(({ status }) => status.seeds.length < needed);
  if (lacking.length === 0) return [];
  const registeredCount = lacking[0]?.status.seeds.length ?? 0;
  const found = `registered with ${registeredCount} seeds instead of ${needed}`;
  return [{ property: 'registered', members: lacking.map(({ member }) => member), found }];
}

/** Seeds that list a peer that is gone, or do not list one that is registered with them. */
function* wrongSeedLists(
  cluster: SimulatedCluster,
  living: readonly LivePeer[],
  spared: readonly NodeId[],
): Generator<UnmetProperty> {
  for (const seed of cluster.seeds.filter(isRunning)) {
    const listed = new Set(seed.instance?.node.listedPeers);
    const own = living.filter(
      ({ status }) => cluster.decidesByMajority || status.seeds.includes(seed.id),
    );
    const missing = own.map(({ member }) => member).filter(({ id }) => !listed.has(id));
    for (const id of [...living.map(({ member }) => member.id), ...spared]) listed.delete(id);
    const gone = [...listed].flatMap((id) => cluster.memberAt(id) ?? []);
    if (missing.length + gone.length === 0) continue;
    const found = `it lists ${gone.length} dead peers, and lacks ${missing.length} running ones`;
    yield { property: 'lists-true', members: [seed, ...missing, ...gone], found };
  }
}
