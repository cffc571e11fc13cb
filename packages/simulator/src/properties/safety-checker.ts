/**
 * Checks the properties that hold at all times. It compares the records of the nodes with what the
 * simulator knows, and lets monitors watch what the nodes send.
 */
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { RecordOf } from '@hearsay/common/log/records';
import { isFoundDead } from '@hearsay/common/reasons';
import { isFileMessage } from '@hearsay/peer/variants/files/file-message';
import { isRunning, type Member, type PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { DatagramMonitor } from './datagram-monitor.js';
import { type Delivery, DeliveryOracle } from './delivery-oracle.js';
import { UsedExcuses } from './excuses.js';
import { FileMonitor } from './file-monitor.js';
import { HandoverMonitor } from './handover-monitor.js';
import { LanMonitor } from './lan-monitor.js';
import { LineLoad } from './line-load.js';
import { type Breach, nodeLabel, type ReportBreach } from './properties.js';
import { Reachability } from './reachability.js';
import { Routes } from './routes.js';
import { StreamMonitor } from './stream-monitor.js';
import { Troubles } from './troubles.js';
import { VoteMonitor } from './vote-monitor.js';

/** Maximum number of breaches that are kept, since the first ones explain most. */
const breachesMax = 20;

/** What users publish is checked where they receive it, whether it travels as gossip or not. */
const isPublished = ({ message }: { message: string }) => message.includes(':message ');

export class SafetyChecker {
  readonly breaches: Breach[] = [];
  readonly excuses = new UsedExcuses();
  readonly oracle: DeliveryOracle;
  readonly streams: StreamMonitor;
  readonly datagrams: DatagramMonitor;
  readonly files: FileMonitor;
  /** Given if the seeds decide by majority. */
  readonly votes: VoteMonitor | undefined;
  readonly lan: LanMonitor | undefined;
  readonly troubles: Troubles;
  readonly routes: Routes;
  readonly lineLoad: LineLoad;
  readonly handovers: HandoverMonitor;
  private readonly reachability: Reachability;

  constructor(private readonly cluster: SimulatedCluster) {
    const { simulator, plan } = cluster;
    this.oracle = new DeliveryOracle(cluster);
    this.reachability = new Reachability(simulator);
    this.troubles = new Troubles(cluster);
    this.routes = new Routes(cluster, this.troubles, this.reachability);
    this.lineLoad = new LineLoad(cluster);
    this.handovers = new HandoverMonitor(cluster, this);
    this.streams = new StreamMonitor(cluster, this.report);
    this.datagrams = new DatagramMonitor(cluster, this.report);
    this.files = new FileMonitor(cluster, this.report);
    if (cluster.decidesByMajority)
      this.votes = new VoteMonitor(cluster, this.reachability, this.report);
    this.lan = cluster.lan && new LanMonitor(cluster, this.reachability, this);
    simulator.tapDatagrams((from, to, bytes) => {
      const monitor = plan.files !== null && isFileMessage(bytes) ? this.files : this.datagrams;
      monitor.sent(from, to, bytes);
    });
  }

  readonly report: ReportBreach = (property, members, found) => {
    if (this.breaches.length >= breachesMax) return;
    const atMs = this.cluster.simulator.nowMs;
    this.breaches.push({ property, atMs, nodes: members.map(nodeLabel), found });
  };

  /** Checks a record of a member. */
  recorded(member: Member, { record }: LogEntry): void {
    const { limits } = this.cluster;
    if (member.role === 'seed') this.votes?.recorded(member, record);
    else {
      this.routes.recorded(member, record);
      this.handovers.recorded(member, record);
    }
    switch (record.event) {
      case 'gossip-made':
        return isPublished(record) ? undefined : this.oracle.addMessage(member, record);
      case 'gossip-received':
        return isPublished(record) ? undefined : this.checkDelivery(member, record);
      case 'removed':
        return this.checkRemoval(member, record);
      case 'neighbor-lost':
        return this.checkNeighborLoss(member, record);
      case 'union':
        if (record.peers.includes(member.id))
          this.report('not-itself', [member], 'in its own list of known peers');
        return this.checkLimit(member, 'known peers', record.peers.length, limits.peersMax);
      case 'peer-status':
        return this.checkPeerStatus(member, record);
      case 'seed-status':
        return this.checkSeedStatus(member, record);
    }
  }

  checkDelivery(member: Member, record: Delivery): void {
    const wrong = this.oracle.addDelivery(member, record);
    if (wrong === undefined) return;
    const property = wrong === 'twice' ? 'delivered-once' : 'delivered-if-made';
    this.report(property, [member], `${record.message} from ${record.from}, ${wrong}`);
  }

  /** In a mesh only neighbors decide about a death. On a narrow link, one breaks a transfer. */
  private checkNeighborLoss(member: Member, { neighbor, reason }: RecordOf<'neighbor-lost'>): void {
    const other = this.cluster.memberAt(neighbor);
    const isGivenUp =
      this.cluster.simulator.narrowLinks.size > 0
        ? reason === 'dead' || reason === 'connection lost, but the peer answers'
        : reason === 'dead' && this.cluster.isMesh;
    if (!isGivenUp || other === undefined) return;
    // In a `lan` cluster, the events that users get are checked instead.
    if (this.lan !== undefined) return;
    if (!isRunning(other) || this.reachability.mayMissEachOther(member, other)) return;
    // The other end has dropped the neighbor, which is judged there. Its goodbye may be lost.
    if (reason !== 'dead' && !(other as PeerMember).instance?.node.neighbors.get(member.id)) return;
    // The neighbor may mean the previous process, whose connection nothing has ended.
    const { livenessIntervalMs, strikesMax } = this.cluster.plan.peer;
    const { nowMs } = this.cluster.simulator;
    if (nowMs - (other.joinedMs ?? nowMs) < (strikesMax + 1) * livenessIntervalMs) return;
    if (this.excuses.accept(this.lineLoad.mayStarve(member, other))) return;
    this.report('removed-if-unreachable', [member, other], 'it takes a running neighbor for dead');
  }

  private checkRemoval(seed: Member, { peer, reason, reporter }: RecordOf<'removed'>): void {
    const member = this.cluster.memberAt(peer);
    const wasFoundDead = isFoundDead(reason);
    if (member === undefined || !wasFoundDead || !isRunning(member)) return;
    // A certificate may arrive long after the probes, so the votes are checked instead.
    if (this.votes !== undefined || this.reachability.mayMissEachOther(seed, member)) return;
    // A seed verifies a report itself, unless it was told to trust reports.
    const trusted = this.cluster.plan.seed.trustReports
      ? this.cluster.memberAt(reporter ?? '')
      : undefined;
    if (trusted !== undefined && this.reachability.mayMissEachOther(trusted, member)) return;
    if (this.excuses.accept(this.lineLoad.mayStarve(seed, member))) return;
    const by = reporter === undefined ? '' : ` by ${reporter}`;
    this.report('removed-if-unreachable', [seed, member], `removed as ${reason}${by}`);
  }

  private checkPeerStatus(member: Member, status: RecordOf<'peer-status'>): void {
    const { neighbors, ml, links, seeds } = status;
    if (neighbors.includes(member.id)) this.report('not-itself', [member], 'its own neighbor');
    const { neighborsMax } = this.cluster.plan.peer;
    const { peerConnectionsMax, connectRequestsMax, messageHashesMax } = this.cluster.limits;
    this.checkLimit(member, 'neighbors', neighbors.length, neighborsMax);
    const rowsMax = Math.max(1_024, 2 ** Math.ceil(Math.log2(messageHashesMax)));
    this.checkLimit(member, 'message list', ml, rowsMax);
    // Connections that a peer dials itself may exceed the limit.
    const own = neighborsMax + connectRequestsMax + this.cluster.plan.seeds;
    this.checkLimit(member, 'connections', links, peerConnectionsMax + own);
    this.checkLimit(member, 'seeds', seeds.length, this.cluster.plan.seeds);
  }

  private checkSeedStatus(member: Member, status: RecordOf<'seed-status'>): void {
    const { peersMax, unlistedPeersMax, seedConnectionsMax, probesMax } = this.cluster.limits;
    this.checkLimit(member, 'listed peers', status.listed ?? status.peers.length, peersMax);
    this.checkLimit(member, 'unlisted peers', status.unlistedCount, unlistedPeersMax);
    const voting = member.role === 'seed' ? member.instance?.node.voting : undefined;
    // A seed that votes also probes for rounds and to check itself, and dials each seed twice.
    const dialed = (voting ? 3 : 1) * (probesMax + this.cluster.plan.seeds);
    this.checkLimit(member, 'connections', status.links, seedConnectionsMax + dialed);
    if (voting !== undefined) {
      const { ballotsMax, removalsMax } = this.cluster.limits;
      this.checkLimit(member, 'ballots', voting.ballotCount, ballotsMax + this.cluster.plan.peers);
      this.checkLimit(member, 'removals', voting.certificates.removalCount, removalsMax);
      this.votes?.checkSteps();
    }
    for (const id of status.peers) {
      const listed = this.cluster.memberAt(id);
      if (listed?.role !== 'peer') this.report('not-itself', [member], `it lists ${id}`);
    }
  }

  private checkLimit(member: Member, what: string, count: number, countMax: number): void {
    if (count <= countMax) return;
    this.report('within-bounds', [member], `${count} ${what}, above the limit of ${countMax}`);
  }
}
