/**
 * One simulated run: a cluster, its faults, and the properties that must hold. It uses virtual time
 * only; the caller advances it and may inspect it in between.
 *
 * A run has phases. Until `forMs` the faults of the plan happen. Then all faults end, and the
 * network must recover. Then neighbors repair missed messages and fetches finish. If the plan
 * uses the agent, the member lists must agree, and its calls must reach every peer. At last some
 * peers send a message that must reach every peer.
 */

import { formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import type { RecordOf } from '@hearsay/common/log/records';
import { Random } from '@hearsay/common/random';
import { isFoundDead } from '@hearsay/common/reasons';
import { peerDefaults } from '@hearsay/peer/settings/options';
import { isRunning, type Member } from './cluster/cluster-member.js';
import { SimulatedCluster } from './cluster/simulated-cluster.js';
import { type Distribution, sample } from './distribution.js';
import { FaultInjector } from './faults/fault-injector.js';
import { Histogram } from './histogram.js';
import type { SimulatedSocket } from './network/simulated-socket.js';
import { faultScheduleOf } from './plans/fault-schedule.js';
import type { Fault, Plan } from './plans/plan.js';
import type { DeliveryOracle } from './properties/delivery-oracle.js';
import { closeMsMax } from './properties/handover-monitor.js';
import { congestionWaitMs, type LanMonitor } from './properties/lan-monitor.js';
import { type Breach, nodeLabel, type UnmetProperty } from './properties/properties.js';
import { unmetProperties } from './properties/recovery-checks.js';
import { SafetyChecker } from './properties/safety-checker.js';
import { Simulator } from './simulator.js';
import { TraceHash } from './trace-hash.js';
import { AgentWorkload } from './workloads/agent-workload.js';
import { FileWorkload } from './workloads/file-workload.js';
import { MapWorkload } from './workloads/map-workload.js';
import { SteadyWorkload, steadyIntervalMs } from './workloads/steady-workload.js';

/** Observes a run. All methods are optional. */
export interface RunObserver {
  /** A node has logged a line. */
  logged?(member: Member, line: string): void;
  /** A fault began or ended, as a sentence; the time is virtual. */
  announced?(text: string, nowMs: number): void;
  /** The record behind a log line. */
  recorded?(member: Member, entry: LogEntry, run: SimulationRun): void;
  /** A socket has sent bytes, which are one message. */
  sent?(socket: SimulatedSocket, bytes: Uint8Array, run: SimulationRun): void;
}

/** Minimum milliseconds between two checks of the network. */
const checkMsMin = 1_000;
/** The same per peer, for networks of thousands: each check visits all of them. */
const checkMsPerPeer = 0.1;
/** Liveness intervals for the recovery: lost neighbors are retried once per interval. */
const recoveryIntervals = 70;
/** Seed probes until a dead peer is removed whose neighbors are all dead too, plus one. */
const recoveryProbes = 5;
/** Additional milliseconds, since peers retry a seed after up to 30 s. */
const recoveryMs = 60_000;
/** Milliseconds for the whole recovery of a `lan` cluster. */
const lanRecoveryMs = 60_000;
/** Milliseconds for the final messages to reach every peer. */
const finalMessageMs = 30_000;
/**
 * Milliseconds that repair may need to carry a message through the network. Messages that become
 * too old in that time need not arrive.
 */
const disseminationMs = 120_000;
/** Milliseconds for the delivery of one message. */
const deliveryMs = 10_000;
/** Slow readers work off their queues and the series of calls within this time. */
const readingMs = 900_000;
/** Minimum milliseconds between two actions of a workload. */
const actionMsMin = 10;
/** Milliseconds for a wanted file to arrive after the recovery. */
const fileArrivalMs = 300_000;
/** Peers per component that send a final message. */
const finalSendersMax = 3;

type Phase = 'faults' | 'recovery' | 'repair' | 'files' | 'agent' | 'final messages' | 'over';

/** Something that must come true after the faults. What is still unmet in the end is a breach. */
interface Demand {
  readonly withinMs: number;
  /** Returns `too early` if nothing is missing so far, but something may still turn out to be. */
  unmet(): readonly UnmetProperty[] | 'too early';
}

export class SimulationRun {
  readonly cluster: SimulatedCluster;
  readonly oracle: DeliveryOracle;
  readonly safetyChecker: SafetyChecker;
  /** Null if the peers share no files. */
  readonly files: FileWorkload | null;
  /** Null if no user calls the agent. */
  readonly agent: AgentWorkload | null;
  readonly traceHash = new TraceHash();
  phase: Phase = 'faults';
  /** Milliseconds of the recovery. */
  recoveredMs: number | undefined;
  /** From the death of a peer to its removal by each seed that had listed it. */
  readonly detectionTimesMs = new Histogram();
  /** Removals of running peers. */
  falseRemovals = 0;
  private readonly maps: MapWorkload | undefined;
  private readonly steady: SteadyWorkload | undefined;
  private readonly checkMs: number;
  private readonly simulator: Simulator;
  private readonly faultInjector: FaultInjector;
  private readonly faults: readonly Fault[];
  /** The senders of the final messages, and the messages once they are sent. */
  private readonly finalMessages = new Map<Member, string | undefined>();

  constructor(
    readonly plan: Plan,
    private readonly observer: RunObserver = {},
  ) {
    const { rng } = plan;
    this.checkMs = Math.max(checkMsMin, Math.round(checkMsPerPeer * plan.peers));
    const bytesPerSecond = plan.network.bytesPerSecond ?? Number.POSITIVE_INFINITY;
    this.simulator = new Simulator({ rng, ...plan.network, bytesPerSecond, coalescesWrites: true });
    this.faults = faultScheduleOf(plan);
    this.cluster = new SimulatedCluster(this.simulator, plan, (member, entry) =>
      this.recorded(member, entry),
    );
    this.safetyChecker = new SafetyChecker(this.cluster);
    const { oracle, streams, lan, report } = this.safetyChecker;
    this.oracle = oracle;
    this.files = plan.files && new FileWorkload(this.cluster, plan.files, report);
    this.agent = plan.agent && new AgentWorkload(this.cluster, plan.agent, this.safetyChecker);
    this.maps = plan.maps && new MapWorkload(this.cluster, plan.maps, this.safetyChecker);
    this.steady = plan.steady && new SteadyWorkload(this.cluster, plan.steady, this.safetyChecker);
    this.faultInjector = new FaultInjector(
      this.cluster,
      (text) => this.announce(text),
      (count) => oracle.newestMessages(count),
    );
    this.simulator.tapStreams((socket, bytes) => {
      streams.sent(socket, bytes);
      lan?.sent(socket, bytes);
      this.safetyChecker.lineLoad.sent(socket, bytes);
      this.agent?.sent(socket, bytes);
      observer.sent?.(socket, bytes, this);
    });
    this.schedule();
  }

  /** Virtual time in milliseconds. */
  get nowMs(): number {
    return this.simulator.nowMs;
  }

  /** Virtual time in ms at which the network was first complete. */
  get formedMs(): number | undefined {
    return this.safetyChecker.troubles.formedMs;
  }

  get isOver(): boolean {
    return this.phase === 'over';
  }

  get breaches(): readonly Breach[] {
    return this.safetyChecker.breaches;
  }

  /** Delivered segments and datagrams, gossip copies, and datagrams about files. */
  get traffic() {
    const { streams, datagrams, files } = this.safetyChecker;
    const segments = this.simulator.deliveryQueue.delivered + datagrams.copies + files.count;
    return { segments, copies: streams.copies + datagrams.copies, aboutFiles: files.count };
  }

  /** Runs for this much virtual time, or to the end of the run. */
  advance(forMs: number): void {
    try {
      this.simulator.runUntil(() => this.isOver, { withinMs: forMs });
    } catch (error) {
      this.safetyChecker.report('never-throws', [], (error as Error).stack ?? String(error));
      this.phase = 'over';
    }
  }

  private get hadWrongClock(): boolean {
    return this.faults.some(
      (one) => one.kind === 'clock' || (one.kind === 'sleep' && one.behindMs > 0),
    );
  }

  private schedule(): void {
    const { peers, seeds } = this.cluster;
    const { rng, joinMs, forMs, files, agent, maps } = this.plan;
    for (const seed of seeds) this.cluster.start(seed);
    // A clock that is wrong from the start must be wrong before a peer first reads it.
    const isFirst = (one: Fault) =>
      one.kind === 'clock' && one.atMs === 0 && one.rate === 1 && one.forMs;
    const faults = this.faults.filter(({ atMs }) => atMs < forMs);
    this.faultInjector.schedule(faults.filter(isFirst));
    const ordered = this.cluster.lan ? new Random(rng).shuffle(peers) : peers;
    ordered.forEach((peer, n) => {
      this.simulator.at(Math.round((joinMs * n) / peers.length), () => this.cluster.start(peer));
    });
    this.faultInjector.schedule(faults.filter((one) => !isFirst(one)));
    this.simulator.at(joinMs + this.checkMs, () => this.checkWhetherFormed());
    this.simulator.at(forMs, () => this.awaitNext(this.demands()));
    if (files !== null) {
      const fetch = () => this.files?.startRandomFetch();
      this.repeat(files.fetchIntervalMs, new Random(rng ^ 0xfe7c), fetch);
    }
    if (agent !== null) {
      const call = () => this.agent?.makeRandomCall();
      this.repeat(agent.callIntervalMs, new Random(rng ^ 0xca11), call);
    }
    if (agent?.subscriptions !== undefined) {
      const { publishIntervalMs, changeIntervalMs } = agent.subscriptions;
      const workload = this.agent?.subscriptions;
      this.repeat(publishIntervalMs, new Random(rng ^ 0x9ab), () => workload?.publishSome());
      this.repeat(changeIntervalMs, new Random(rng ^ 0xc4a), () => workload?.makeRandomChange());
    }
    if (maps !== undefined)
      this.repeat(maps.callIntervalMs, new Random(rng ^ 0x3a9), () => this.maps?.makeRandomCalls());
    if (this.steady !== undefined)
      this.repeat(steadyIntervalMs, new Random(rng), () => this.steady?.makeCalls());
  }

  /** Repeats an action at random intervals, until the faults end. */
  private repeat(intervalMs: Distribution, random: Random, act: () => void): void {
    const waitMs = Math.max(actionMsMin, Math.round(sample(intervalMs, random)));
    this.simulator.at(this.nowMs + waitMs, () => {
      if (this.phase !== 'faults') return;
      act();
      this.repeat(intervalMs, random, act);
    });
  }

  private checkWhetherFormed(): void {
    if (this.phase !== 'faults') return;
    if (unmetProperties(this.cluster).next().done === true)
      this.safetyChecker.troubles.formedMs = this.nowMs;
    else this.simulator.at(this.nowMs + this.checkMs, () => this.checkWhetherFormed());
  }

  // After the faults

  /** The rest of the run. After each `yield` it goes on only when that demand is met. */
  private *demands(): Generator<Demand> {
    const { cluster, files, agent, maps, plan } = this;
    const { abstainMs, repairWindowMs } = cluster.limits;
    this.phase = 'recovery';
    this.faultInjector.heal();
    this.announce('the faults have ended');
    const { lan, handovers } = this.safetyChecker;
    yield { withinMs: closeMsMax, unmet: () => handovers.unfinished() };
    const usualMs =
      recoveryIntervals * plan.peer.livenessIntervalMs +
      recoveryProbes * plan.seed.probeIntervalMs +
      (cluster.decidesByMajority ? abstainMs : 0) +
      recoveryMs;
    const withinMs = lan ? lanRecoveryMs : usualMs;
    if (lan) yield* this.lanRecovery(lan);
    else yield { withinMs, unmet: () => [...unmetProperties(cluster)] };

    // The network is whole again, and neighbors repair what others have missed.
    this.phase = 'repair';
    this.recoveredMs = this.nowMs - plan.forMs;
    const sinceMs = this.nowMs - Math.max(0, repairWindowMs - disseminationMs);
    // In these plans a gap may rightly replace a final message, so the sequences judge those.
    const { burstMax, lie, classic, settings } = plan.agent ?? {};
    const mayExpire = settings?.retentionBytes;
    const endsHere = agent && (burstMax || lie || mayExpire || plan.limits.streamsMax);
    if (endsHere) agent?.sendFinalCalls(cluster.running(cluster.peers));
    else yield { withinMs: repairWindowMs, unmet: () => this.missingMessages(sinceMs) };
    // In a mesh, a gap waits for as long as a vanished author may return with its messages.
    // An author that gives up its address during a cut has vanished too.
    const hasCut = this.faults.some(({ kind }) => kind === 'cut');
    const hasVanished = this.faults.some(
      (one) =>
        (one.kind === 'crash' && one.death === 'silent') || (hasCut && 'moves' in one && one.moves),
    );
    const returnMs = cluster.isMesh && hasVanished ? peerDefaults.retentionMs : 0;
    const readers = agent?.readers;
    if (readers) yield { withinMs: readingMs, unmet: () => readers.unfinished() };
    if (agent) {
      yield { withinMs: disseminationMs + returnMs, unmet: () => agent.sequences.incomplete() };
      yield { withinMs: 0, unmet: () => agent.delays.overdue };
    }

    if (files !== null) {
      this.phase = 'files';
      const unmet = () => cluster.connectedComponents().flatMap((one) => files.missingFiles(one));
      yield { withinMs: fileArrivalMs, unmet };
    }

    const components = cluster.connectedComponents();
    if (agent !== null) {
      this.phase = 'agent';
      // A liar is banned, and so it is rightly missing from the lists.
      if (lie) return;
      const parts = () => components.flatMap((one) => cluster.servicePartsOf(one));
      yield { withinMs, unmet: () => parts().flatMap((one) => agent.wrongMemberLists(one)) };
      if (classic) {
        const checks = components.map((one) => agent.sendFinalTexts(cluster.servicePartsOf(one)));
        // A peer may wait for the beginning of a stream, and then for the messages before the text.
        const textMs = 2 * cluster.limits.missingLineMs + finalMessageMs;
        yield { withinMs: textMs, unmet: () => checks.flatMap((check) => check()) };
      }
      if (endsHere) return;
      yield { withinMs: plan.agent?.busyMs ?? 0, unmet: () => agent.longPauses() };
      const checks = parts().map((one) => agent.sendFinalCalls(one));
      // The publisher of a large message waits this long for peers that it cannot reach.
      const callMs = cluster.limits.deliveryMs + finalMessageMs;
      yield { withinMs: callMs, unmet: () => checks.flatMap((check) => check()) };
      yield { withinMs: 0, unmet: () => agent.delays.overdue };
    }

    if (maps !== undefined) {
      const unmet = () => components.flatMap((one) => maps.unmet(one));
      yield { withinMs, unmet };
      const unready = () => components.flatMap((one) => maps.readiness.unmet(one));
      yield { withinMs: withinMs + cluster.limits.lostSourceMs, unmet: unready };
    }

    this.phase = 'final messages';
    this.sendFinalMessages(components);
    const unmet = () => components.flatMap((one) => this.withoutFinalMessages(one));
    yield { withinMs: finalMessageMs, unmet };
    // A late event about an earlier process may have made a list wrong again.
    if (lan) yield { withinMs, unmet: () => lan.wrongLists() };
  }

  /** A member that has ended in silence behind a narrow link may be found later than others. */
  private *lanRecovery(lan: LanMonitor): Generator<Demand> {
    const dueMs = this.nowMs + lanRecoveryMs;
    const unmet = (spared: readonly string[] = []) => [
      ...lan.wrongLists(spared),
      ...unmetProperties(this.cluster, spared),
    ];
    yield { withinMs: lanRecoveryMs, unmet: () => unmet(lan.awaitedBehindNarrowLinks()) };
    if (lan.awaitedBehindNarrowLinks().length === 0) return;
    yield { withinMs: dueMs + congestionWaitMs - this.nowMs, unmet };
    if (this.nowMs > dueMs) this.safetyChecker.excuses.accept('ended-behind-narrow-link');
  }

  /** Checks the next demand again and again. The run ends after the last, or with a breach. */
  private awaitNext(demands: Generator<Demand>): void {
    const next = demands.next();
    if (next.done === true) {
      this.phase = 'over';
      return;
    }
    const untilMs = this.nowMs + next.value.withinMs;
    const check = (): void => {
      const unmet = next.value.unmet();
      if (unmet !== 'too early' && unmet.length === 0) return this.awaitNext(demands);
      if (unmet === 'too early' || this.nowMs < untilMs) {
        return this.simulator.at(this.nowMs + this.checkMs, check);
      }
      for (const one of unmet) this.safetyChecker.report(one.property, one.members, one.found);
      this.phase = 'over';
    };
    check();
  }

  /**
   * Members that missed a message which others received, though they had joined before it was sent.
   */
  private missingMessages(sinceMs: number): ReturnType<Demand['unmet']> {
    // With a wrong clock, messages fall outside the repair window.
    const components = this.hadWrongClock ? [] : this.cluster.connectedComponents();
    const unmet = components.flatMap((component): UnmetProperty[] => {
      const missing = this.oracle.findMissing(component, sinceMs, this.nowMs - deliveryMs);
      if (missing === undefined) return [];
      const found = `${missing.members.length} peers lack ${missing.text}`;
      return [{ property: 'nothing-lost', members: missing.members, found }];
    });
    // The newest messages may still be in flight.
    return unmet.length === 0 && this.nowMs < this.plan.forMs + deliveryMs ? 'too early' : unmet;
  }

  private sendFinalMessages(components: readonly (readonly Member[])[]): void {
    const random = new Random(this.plan.rng ^ 0x1a57);
    const senders = components.flatMap((one) => random.shuffle(one).slice(0, finalSendersMax));
    for (const sender of senders) {
      this.finalMessages.set(sender, undefined);
      // On a static graph, equal texts that two peers send within a second are one message.
      const what = this.cluster.hasStaticGraph ? sender.name : 'this';
      sender.instance?.type(`does everybody hear ${what}?`);
    }
    this.announce(`${senders.map(nodeLabel).join(', ')} send the final messages`);
  }

  /** Peers of a component that have not received the final messages of the others. */
  private withoutFinalMessages(component: readonly Member[]): UnmetProperty[] {
    const messages = component.flatMap((peer) =>
      this.finalMessages.has(peer) ? [this.finalMessages.get(peer)] : [],
    );
    const notReached = component.filter(
      (peer) => !messages.every((text) => text !== undefined && this.oracle.hasReached(text, peer)),
    );
    if (notReached.length === 0) return [];
    const found = `${notReached.length} of ${component.length} peers lack the final messages`;
    return [{ property: 'reaches-all', members: notReached, found }];
  }

  // Records

  private recorded(member: Member, entry: LogEntry): void {
    const { record } = entry;
    this.traceHash.addEntry(entry);
    this.observer.logged?.(member, formatLogLine(entry));
    this.safetyChecker.recorded(member, entry);
    this.observer.recorded?.(member, entry, this);
    // A neighbor that is known by datagrams only has no connection yet, so it cannot repair.
    if (record.event === 'neighbor' && record.kind === 'hearsay') member.joinedMs ??= this.nowMs;
    member.metPeers?.recorded(record, this.nowMs);
    this.files?.recorded(member, record);
    if (member.role === 'peer') this.maps?.recorded(member, record);
    if (record.event === 'removed') this.countDetection(record);
    const isFinalMessage =
      this.finalMessages.has(member) && this.finalMessages.get(member) === undefined;
    if (isFinalMessage && record.event === 'gossip-made')
      this.finalMessages.set(member, record.message);
  }

  private countDetection({ peer, reason, reporter }: RecordOf<'removed'>): void {
    const member = this.cluster.memberAt(peer);
    // A peer that leaves reports itself.
    if (member === undefined || reporter === peer) return;
    if (!isRunning(member)) this.detectionTimesMs.add(this.nowMs - member.changedAtMs);
    else if (isFoundDead(reason)) this.falseRemovals += 1;
  }

  private announce(text: string): void {
    this.safetyChecker.votes?.updateSides();
    this.observer.announced?.(text, this.nowMs);
  }
}
