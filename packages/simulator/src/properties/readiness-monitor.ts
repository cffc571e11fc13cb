/**
 * Checks what readiness promises to a deploy: a ready peer has the maps, and shares no key with
 * another ready owner. The monitor asks each newcomer in the way that `peer.ready()` does.
 */
import type { LogRecord } from '@hearsay/common/log/records';
import { isRunning, type PeerMember, servicePeerOf } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { serviceOf, stays, valuesOf } from './handover-monitor.js';
import type { UnmetProperty } from './properties.js';
import { type Process, ReadinessExcuses, type Start } from './readiness-excuses.js';
import type { SafetyChecker } from './safety-checker.js';

const keys = Array.from({ length: 12 }, (_, n) => `job-${n}`);
const ownerCheckMs = 1_000;
/** Members notice a change at different times: within two liveness intervals and this time. */
const noticeMs = 5_000;

export class ReadinessMonitor {
  private readonly excuses: ReadinessExcuses;
  private agreedMs = 0;

  /** @param isContested whether another write may have replaced a value. */
  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Pick<SafetyChecker, 'report' | 'excuses' | 'troubles'>,
    private readonly isContested: (value: unknown) => boolean,
  ) {
    this.excuses = new ReadinessExcuses(cluster);
    cluster.onPeerStarted.push((peer) => this.watchNewcomer(peer));
    this.watchOwners();
  }

  recorded(peer: PeerMember, record: LogRecord): void {
    this.excuses.recorded(peer, record);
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
    const { simulator } = this.cluster;
    const start = this.startOf(peer);
    const { newcomer } = start;
    const [first = [], ...others] = start.holders.map((one) => start.values.get(one) ?? []);
    const owed = first.filter((value) => others.every((values) => values.includes(value)));
    const startMs = simulator.nowMs;
    const check = () => {
      if (!stays(newcomer)) return;
      if (simulator.nowMs === startMs)
        newcomer.run(() => servicePeerOf(newcomer).agent.watchReadiness());
      const pauseMs = Math.ceil((simulator.nowMs - startMs + 1) / 100);
      if (!isReady(peer)) return simulator.at(simulator.nowMs + pauseMs, check);
      const held = valuesOf(newcomer);
      const lacked = owed
        .filter((value) => !held.includes(value) && !this.isContested(value))
        .filter((value) => !this.checker.excuses.accept(this.excuses.grant(start, value)));
      if (lacked.length === 0) return;
      const found = `it is ready without the writes ${lacked}`;
      this.checker.report('ready-means-caught-up', [peer], found);
    };
    if (owed.length > 0) simulator.at(startMs, check);
  }

  private startOf(peer: PeerMember): Start {
    const { simulator, peers } = this.cluster;
    const others = peers.filter((one) => one !== peer && isRunning(one));
    const cuts = this.checker.troubles.since(simulator.nowMs).filter(({ kind }) => kind === 'cut');
    const isCutOff = ({ instance, joinedMs }: PeerMember) => {
      if (instance === undefined || !stays(instance)) return false;
      // A peer can have the maps of its side of a cut while it still tries to join the other side.
      if (cuts.length > 0 && !servicePeerOf(instance).agent.whyNotCaughtUp()) return true;
      if (joinedMs === undefined) return false;
      return instance.node.neighbors.size === 0 || cuts.some(({ atMs }) => atMs > joinedMs);
    };
    const ready = others.filter(isReady).map(processOf);
    const cutOff = others.filter(isCutOff).map(processOf);
    return {
      newcomer: processOf(peer),
      // If no peer is ready, those that are cut off may be the last survivors.
      holders: ready.length > 0 ? ready : cutOff,
      cutOff,
      alone: others.filter(({ joinedMs }) => joinedMs === undefined).map(processOf),
      values: new Map(others.map(processOf).map((one) => [one, valuesOf(one)])),
    };
  }

  /** Any fault but a wrong clock can keep the news of a member from some others. */
  private watchOwners(): void {
    const { simulator, peers, plan } = this.cluster;
    const { nowMs } = simulator;
    const quorum = Math.floor(peers.length / 2) + 1;
    const isCalm =
      !this.checker.troubles.areConstant &&
      this.checker.troubles.since(nowMs).every(({ kind }) => kind === 'clock');
    const key = isCalm && keys.find((one) => ownersOf(one, peers, quorum).length > 1);
    const sinceMs = Math.max(this.agreedMs, ...peers.map(({ changedAtMs }) => changedAtMs));
    if (!key) this.agreedMs = nowMs;
    else if (nowMs - sinceMs > 2 * plan.peer.livenessIntervalMs + noticeMs)
      return this.checker.report(
        'one-owner',
        ownersOf(key, peers, quorum),
        `each of them owns ${key}`,
      );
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
    return (
      servicePeerOf(peer.instance).agent.useOwners().of(key, { tags: {}, quorum })?.address ===
      peer.id
    );
  });
}
