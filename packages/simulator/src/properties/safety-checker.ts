/**
 * Checks the properties that hold at all times, by comparing the records of the nodes with what the
 * simulator knows.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { RecordOf } from '@hearsay/common/log/records';
import { isFoundDead } from '@hearsay/common/reasons';
import { isRunning, type Member } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { limitsOf, type Plan } from '../plans/plan.js';
import type { DeliveryOracle } from './delivery-oracle.js';
import { type Breach, nodeLabel, type Property } from './properties.js';
import { VoteMonitor } from './vote-monitor.js';

/** Maximum number of breaches that are kept, since the first ones explain most. */
const breachesMax = 20;

export interface RunConditions {
  /** Virtual time in milliseconds. */
  nowMs(): number;
  canSend(from: Member, to: Member): boolean;
  /** Whether a delivery between two nodes was late a moment ago. */
  hadRecentDelay(one: NodeId, other: NodeId): boolean;
}

export class SafetyChecker {
  readonly breaches: Breach[] = [];
  /** Given if the seeds decide by majority. */
  readonly votes: VoteMonitor | undefined;
  private readonly limits: Limits;

  constructor(
    private readonly plan: Plan,
    private readonly cluster: SimulatedCluster,
    private readonly oracle: DeliveryOracle,
    private readonly conditions: RunConditions,
  ) {
    this.limits = limitsOf(plan);
    if (!cluster.decidesByMajority) return;
    this.votes = new VoteMonitor(cluster, {
      ...conditions,
      mayMisjudge: (seed, peer) => peer !== undefined && this.mayMissEachOther(seed, peer),
      addBreach: (property, members, found) => this.addBreach(property, members, found),
    });
  }

  /** Checks a record of a member. */
  recorded(member: Member, { record }: LogEntry): void {
    if (member.role === 'seed') this.votes?.recorded(member, record);
    switch (record.event) {
      case 'gossip-made':
        return this.oracle.addMessage(member, record, this.conditions.nowMs());
      case 'gossip-received':
        return this.checkDelivery(member, record);
      case 'removed':
        return this.checkRemoval(member, record);
      case 'neighbor-lost':
        return this.checkNeighborLoss(member, record);
      case 'union':
        if (record.peers.includes(member.id))
          this.addBreach('not-itself', [member], 'in its own list of known peers');
        return this.checkLimit(member, 'known peers', record.peers.length, this.limits.peersMax);
      case 'peer-status':
        return this.checkPeerStatus(member, record);
      case 'seed-status':
        return this.checkSeedStatus(member, record);
    }
  }

  addBreach(property: Property, members: readonly Member[], found: string): void {
    if (this.breaches.length >= breachesMax) return;
    const nodes = members.map(nodeLabel);
    this.breaches.push({ property, atMs: this.conditions.nowMs(), nodes, found });
  }

  private checkDelivery(member: Member, record: RecordOf<'gossip-received'>): void {
    const wrong = this.oracle.addDelivery(member, record, this.conditions.nowMs());
    if (wrong === undefined) return;
    const property = wrong === 'twice' ? 'delivered-once' : 'delivered-if-made';
    this.addBreach(property, [member], `${record.message} from ${record.from}, ${wrong}`);
  }

  /** In a mesh only the neighbors of a peer decide whether it is dead. */
  private checkNeighborLoss(member: Member, { neighbor, reason }: RecordOf<'neighbor-lost'>): void {
    const other = this.cluster.memberAt(neighbor);
    if (!this.cluster.isMesh || reason !== 'dead' || other === undefined) return;
    if (!isRunning(other) || this.mayMissEachOther(member, other)) return;
    // The neighbor may mean the previous process, whose connection nothing has ended.
    const { livenessIntervalMs, strikesMax } = this.plan.peer;
    const nowMs = this.conditions.nowMs();
    if (nowMs - (other.joinedMs ?? nowMs) < (strikesMax + 1) * livenessIntervalMs) return;
    this.addBreach(
      'removed-if-unreachable',
      [member, other],
      'it takes a running neighbor for dead',
    );
  }

  private checkRemoval(seed: Member, { peer, reason, reporter }: RecordOf<'removed'>): void {
    const member = this.cluster.memberAt(peer);
    const wasFoundDead = isFoundDead(reason);
    if (member === undefined || !wasFoundDead || !isRunning(member)) return;
    // A certificate may arrive long after the probes, so the votes are checked instead.
    if (this.votes !== undefined || this.mayMissEachOther(seed, member)) return;
    const reportingPeer = this.cluster.memberAt(reporter ?? '');
    // A seed verifies a report itself, unless it was told to trust reports.
    if (reportingPeer !== undefined && this.plan.seed.trustReports) {
      if (
        this.mayBeUnreachable(reportingPeer) ||
        this.conditions.hadRecentDelay(reportingPeer.id, peer)
      )
        return;
    }
    const by = reporter === undefined ? '' : ` by ${reporter}`;
    this.addBreach('removed-if-unreachable', [seed, member], `removed as ${reason}${by}`);
  }

  private mayMissEachOther(one: Member, other: Member): boolean {
    if (this.mayBeUnreachable(one) || this.mayBeUnreachable(other)) return true;
    return this.conditions.hadRecentDelay(one.id, other.id);
  }

  private mayBeUnreachable({ activeFaults, suspectUntilMs }: Member): boolean {
    return activeFaults > 0 || suspectUntilMs >= this.conditions.nowMs();
  }

  private checkPeerStatus(member: Member, status: RecordOf<'peer-status'>): void {
    const { neighbors, ml, links, seeds } = status;
    if (neighbors.includes(member.id)) this.addBreach('not-itself', [member], 'its own neighbor');
    const { neighborsMax } = this.plan.peer;
    const { peerLinksMax, connectRequestsMax, digestsMax } = this.limits;
    this.checkLimit(member, 'neighbors', neighbors.length, neighborsMax);
    this.checkLimit(
      member,
      'message list',
      ml,
      Math.max(1_024, 2 ** Math.ceil(Math.log2(digestsMax))),
    );
    // Connections that a peer dials itself may exceed the limit.
    const own = neighborsMax + connectRequestsMax + this.plan.seeds;
    this.checkLimit(member, 'connections', links, peerLinksMax + own);
    this.checkLimit(member, 'seeds', seeds.length, this.plan.seeds);
  }

  private checkSeedStatus(member: Member, status: RecordOf<'seed-status'>): void {
    const { peersMax, unlistedPeersMax, seedLinksMax, probesMax } = this.limits;
    this.checkLimit(member, 'listed peers', status.listed ?? status.peers.length, peersMax);
    this.checkLimit(member, 'unlisted peers', status.unlistedCount, unlistedPeersMax);
    const voting = member.role === 'seed' ? member.instance?.node.voting : undefined;
    // A seed that votes also probes for rounds and to check itself, and dials each seed twice.
    const dialed = (voting ? 3 : 1) * (probesMax + this.plan.seeds);
    this.checkLimit(member, 'connections', status.links, seedLinksMax + dialed);
    if (voting !== undefined) {
      const { ballotsMax, removalsMax } = this.limits;
      this.checkLimit(member, 'ballots', voting.ballotCount, ballotsMax + this.plan.peers);
      this.checkLimit(member, 'removals', voting.certificates.removalCount, removalsMax);
      this.votes?.checkSteps();
    }
    for (const id of status.peers) {
      const listed = this.cluster.memberAt(id);
      if (listed?.role !== 'peer') this.addBreach('not-itself', [member], `it lists ${id}`);
    }
  }

  private checkLimit(member: Member, what: string, count: number, countMax: number): void {
    if (count <= countMax) return;
    this.addBreach('within-bounds', [member], `${count} ${what}, above the limit of ${countMax}`);
  }
}
