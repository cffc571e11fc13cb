/**
 * Checks what readiness promises to a deploy: a ready peer has the maps, and shares no key with
 * another ready owner. The monitor asks each newcomer in the way that `peer.ready()` does.
 */
import type { LogRecord } from '@hearsay/common/log/records';
import { contactsOf } from '@hearsay/peer/with-service/expected-peers';
import type { PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { serviceOf, stays, valuesOf } from './handover-monitor.js';
import type { ReportBreach, UnmetProperty } from './properties.js';
import type { Troubles } from './troubles.js';

type Process = NonNullable<PeerMember['instance']>;

const keys = Array.from({ length: 12 }, (_, n) => `job-${n}`);
const ownerCheckMs = 1_000;
/** Members notice a change at different times: within two liveness intervals and this time. */
const noticeMs = 5_000;

export class ReadinessMonitor {
  /** These processes have reported that they may lack entries, or could not know of them. */
  private readonly excused = new WeakSet<Process>();
  private agreedMs = 0;

  /** @param isContested whether another write may have replaced a value. */
  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly troubles: Troubles,
    private readonly isContested: (value: unknown) => boolean,
    private readonly report: ReportBreach,
  ) {
    cluster.onPeerStarted.push((peer) => this.watchNewcomer(peer));
    this.watchOwners();
  }

  recorded({ instance }: PeerMember, { event }: LogRecord): void {
    if (event === 'maps-incomplete' && instance) this.excused.add(instance);
  }

  /** A peer without neighbors cannot tell whether it is cut off, so it need not be ready. */
  unmet(members: readonly PeerMember[]): UnmetProperty[] {
    const unready = members.length > 1 ? members.filter((one) => !isReady(one)) : [];
    const found = unready[0]?.monitor?.whyNotReady();
    if (found) return [{ property: 'ready-means-caught-up', members: unready, found }];
    const key = keys.find((one) => ownersOf(one, members, 0).length !== 1);
    if (key === undefined || members.length < 2 || this.cluster.connectedComponents().length > 1)
      return [];
    return [{ property: 'one-owner', members, found: `${key} has no owner or several` }];
  }

  /** A newcomer is owed the values that all ready peers had at its start. */
  private watchNewcomer(peer: PeerMember): void {
    const { simulator, peers } = this.cluster;
    const process = peer.instance as Process;
    const cuts = this.troubles.since(simulator.nowMs).filter(({ kind }) => kind === 'cut');
    // A peer that is cut off may be the last survivor, so its state must be enough too.
    const isCutOff = ({ instance, joinedMs }: PeerMember) =>
      stays(instance) &&
      joinedMs !== undefined &&
      (instance?.node.neighbors.size === 0 || cuts.some(({ atMs }) => atMs > joinedMs));
    // The same holds for a peer that has the state of its side, but is still joining or closing.
    const hasItsSide = ({ instance }: PeerMember) =>
      cuts.length > 0 && instance?.isDead === false && !instance.node.agent.whyNotCaughtUp();
    const elders = peers
      .filter((one) => one !== peer && (isReady(one) || isCutOff(one) || hasItsSide(one)))
      .map(processOf);
    const [first = [], ...others] = elders.map(valuesOf);
    const owed = first.filter((value) => others.every((values) => values.includes(value)));
    const startMs = simulator.nowMs;
    const check = () => {
      if (!stays(process)) return;
      if (simulator.nowMs === startMs) process.run(() => process.node.agent.watchReadiness());
      const pauseMs = Math.ceil((simulator.nowMs - startMs + 1) / 100);
      if (!isReady(peer)) return simulator.at(simulator.nowMs + pauseMs, check);
      const held = valuesOf(process);
      const lacked = owed.filter((value) => !held.includes(value) && !this.isContested(value));
      if (lacked.length > 0 && this.couldKnow(process, elders))
        this.report('ready-means-caught-up', [peer], `it is ready without the writes ${lacked}`);
      else if (lacked.length > 0) this.excused.add(process);
    };
    if (owed.length > 0) simulator.at(startMs, check);
  }

  /** Whether a running holder is among its contacts, and no ready neighbor has misled it. */
  private couldKnow(process: Process, elders: readonly Process[]): boolean {
    const group = [process, ...this.cluster.peers.flatMap(({ instance }) => instance ?? [])].filter(
      (one) => one === process || process.node.neighbors.has(one.id),
    );
    if (group.some((one) => this.excused.has(one))) return false;
    const contacts = group.flatMap(({ node }) => contactsOf(node));
    return elders.some((one) => stays(one) && contacts.includes(one.id));
  }

  /** Any fault but a wrong clock can keep the news of a member from some others. */
  private watchOwners(): void {
    const { simulator, peers, plan } = this.cluster;
    const { nowMs } = simulator;
    const quorum = Math.floor(peers.length / 2) + 1;
    const isCalm =
      !this.troubles.areConstant &&
      this.troubles.since(nowMs).every(({ kind }) => kind === 'clock');
    const key = isCalm && keys.find((one) => ownersOf(one, peers, quorum).length > 1);
    const sinceMs = Math.max(this.agreedMs, ...peers.map(({ changedAtMs }) => changedAtMs));
    if (!key) this.agreedMs = nowMs;
    else if (nowMs - sinceMs > 2 * plan.peer.livenessIntervalMs + noticeMs)
      return this.report('one-owner', ownersOf(key, peers, quorum), `each of them owns ${key}`);
    if (nowMs < plan.forMs) simulator.at(nowMs + ownerCheckMs, () => this.watchOwners());
  }
}

const processOf = ({ instance }: PeerMember) => instance as Process;

function isReady({ instance, monitor }: PeerMember): boolean {
  return stays(instance) && monitor !== undefined && monitor.whyNotReady() === undefined;
}

function ownersOf(key: string, peers: readonly PeerMember[], quorum: number): PeerMember[] {
  return peers.filter((peer) => {
    if (!isReady(peer) || !serviceOf(peer.instance)?.members.list.isActive) return false;
    return processOf(peer).node.agent.useOwners().of(key, { quorum })?.address === peer.id;
  });
}
