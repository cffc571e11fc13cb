/**
 * One simulated run: a cluster, its faults, and the properties that must hold. It uses virtual time
 * only; the caller advances it and may inspect it in between.
 *
 * A run has phases. Until `forMs` the faults of the plan happen. Then all faults end, and the
 * network must recover. Then neighbors repair missed messages and fetches finish. At last some
 * peers send a message that must reach every peer.
 */

import { formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import type { RecordOf } from '@hearsay/common/log/records';
import { isFileMessage } from '@hearsay/common/protocol/file-message';
import { Random } from '@hearsay/common/random';
import { isFoundDead } from '@hearsay/common/reasons';
import { isRunning, type Member } from './cluster/cluster-member.js';
import { SimulatedCluster } from './cluster/simulated-cluster.js';
import { sample } from './distribution.js';
import { FaultInjector } from './faults/fault-injector.js';
import { faultScheduleOf } from './faults/fault-schedule.js';
import { RecentDelays } from './faults/recent-delays.js';
import { Histogram } from './histogram.js';
import type { SimulatedSocket } from './network/simulated-socket.js';
import { type Fault, limitsOf, type Plan } from './plans/plan.js';
import { DatagramMonitor } from './properties/datagram-monitor.js';
import { DeliveryOracle } from './properties/delivery-oracle.js';
import { FileMonitor } from './properties/file-monitor.js';
import { type Breach, nodeLabel, type UnmetProperty } from './properties/properties.js';
import { unmetProperties } from './properties/recovery-checks.js';
import { SafetyChecker } from './properties/safety-checker.js';
import { StreamMonitor } from './properties/stream-monitor.js';
import { Simulator } from './simulator.js';
import { TraceHash } from './trace-hash.js';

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
/** Milliseconds for the final messages to reach every peer. */
const finalMessageMs = 30_000;
/**
 * Milliseconds that repair may need to carry a message through the network. Messages that become
 * too old in that time need not arrive.
 */
const disseminationMs = 120_000;
/** Milliseconds for the delivery of one message. */
const deliveryMs = 10_000;
/** Minimum milliseconds between two fetches. */
const fetchMsMin = 10;
/** Milliseconds for a wanted file to arrive after the recovery. */
const fileArrivalMs = 300_000;
/** Peers per component that send a final message. */
const finalSendersMax = 3;

/** Nothing is missing so far, but it is too early to tell. */
const waiting = 'waiting';

type Phase = 'faults' | 'recovery' | 'repair' | 'files' | 'final messages' | 'over';

export class SimulationRun {
  readonly cluster: SimulatedCluster;
  readonly oracle: DeliveryOracle;
  readonly safetyChecker: SafetyChecker;
  readonly traceHash = new TraceHash();
  phase: Phase = 'faults';
  /** Virtual time in ms at which the network was first complete. */
  formedMs: number | undefined;
  /** Milliseconds of the recovery. */
  recoveredMs: number | undefined;
  /** From the death of a peer to its removal by each seed that had listed it. */
  readonly detectionTimesMs = new Histogram();
  /** Removals of running peers. */
  falseRemovals = 0;
  private readonly checkMs: number;
  private readonly simulator: Simulator;
  private readonly faultInjector: FaultInjector;
  private readonly recentDelays = new RecentDelays();
  private readonly streamMonitor: StreamMonitor;
  private readonly datagramMonitor: DatagramMonitor;
  private readonly fileMonitor: FileMonitor;
  private readonly random: Random;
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
    this.random = new Random(rng ^ 0x1a57);
    this.faults = faultScheduleOf(plan);
    this.cluster = new SimulatedCluster(this.simulator, plan, (member, entry) =>
      this.recorded(member, entry),
    );
    this.oracle = new DeliveryOracle(this.cluster, limitsOf(plan));
    this.faultInjector = new FaultInjector(this.simulator, this.cluster, {
      announced: (text) => this.announce(text),
      newestMessages: (count) => this.oracle.newestMessages(count),
    });
    this.safetyChecker = new SafetyChecker(plan, this.cluster, this.oracle, {
      nowMs: () => this.nowMs,
      canSend: (from, to) => this.simulator.canSend(from, to),
      hadRecentDelay: (one, other) => this.recentDelays.hasBetween(one, other, this.nowMs),
    });
    this.streamMonitor = new StreamMonitor((socket, text) => {
      const ends = [socket.owner.id, socket.counterpart?.owner.id ?? ''].flatMap(
        (id) => this.cluster.memberAt(id) ?? [],
      );
      this.safetyChecker.addBreach('once-a-link', ends, `${text} was sent again`);
    });
    this.simulator.tapStreams((socket, bytes) => {
      this.streamMonitor.sent(socket, bytes);
      this.observer.sent?.(socket, bytes, this);
    });
    this.datagramMonitor = new DatagramMonitor(limitsOf(plan), (from, to, text) =>
      this.safetyChecker.addBreach('once-a-link', [from, to], `${text} was sent again`),
    );
    this.fileMonitor = new FileMonitor(this.cluster, (property, member, found) =>
      this.safetyChecker.addBreach(property, [member], found),
    );
    this.simulator.tapDatagrams((from, to, bytes) => {
      if (plan.files !== null && isFileMessage(bytes)) {
        return this.fileMonitor.sent(from, to, bytes, this.nowMs);
      }
      const [sender, receiver] = [this.cluster.memberAt(from), this.cluster.memberAt(to)];
      if (sender && receiver) this.datagramMonitor.sent(sender, receiver, bytes, this.nowMs);
    });
    this.simulator.tapDelays((one, other, arrivalMs) => {
      this.recentDelays.add(one, other, this.nowMs, arrivalMs);
    });
    this.schedule();
  }

  /** Virtual time in milliseconds. */
  get nowMs(): number {
    return this.simulator.nowMs;
  }

  get isOver(): boolean {
    return this.phase === 'over';
  }

  get breaches(): readonly Breach[] {
    return this.safetyChecker.breaches;
  }

  /** Delivered segments and datagrams, gossip copies, and datagrams about files. */
  get traffic() {
    const { copies } = this.datagramMonitor;
    const segments = this.simulator.segmentsDelivered + copies + this.fileMonitor.count;
    return {
      segments,
      copies: this.streamMonitor.copies + copies,
      aboutFiles: this.fileMonitor.count,
    };
  }

  /** Runs for this much virtual time, or to the end of the run. */
  advance(forMs: number): void {
    try {
      this.simulator.runUntil(() => this.isOver, { withinMs: forMs });
    } catch (error) {
      this.safetyChecker.addBreach('never-throws', [], (error as Error).stack ?? String(error));
      this.phase = 'over';
    }
  }

  private schedule(): void {
    const { peers, seeds } = this.cluster;
    const { joinMs, forMs } = this.plan;
    for (const seed of seeds) this.cluster.start(seed);
    peers.forEach((peer, n) => {
      this.simulator.at(Math.round((joinMs * n) / peers.length), () => this.cluster.start(peer));
    });
    this.faultInjector.schedule(this.faults.filter(({ atMs }) => atMs < forMs));
    this.simulator.at(joinMs + this.checkMs, () => this.checkWhetherFormed());
    this.simulator.at(forMs, () => this.startRecovery());
    if (this.plan.files !== null)
      this.scheduleFetch(this.plan.files, new Random(this.plan.rng ^ 0xfe7c));
  }

  /** Repeatedly lets a random peer fetch a file. */
  private scheduleFetch(files: NonNullable<Plan['files']>, random: Random): void {
    const waitMs = Math.max(fetchMsMin, Math.round(sample(files.fetchIntervalMs, random)));
    this.simulator.at(this.nowMs + waitMs, () => {
      if (this.phase !== 'faults') return;
      this.cluster.files?.startRandomFetch(this.cluster.running(this.cluster.peers));
      this.scheduleFetch(files, random);
    });
  }

  private checkWhetherFormed(): void {
    if (this.phase !== 'faults') return;
    if (unmetProperties(this.cluster).next().done === true) this.formedMs = this.nowMs;
    else this.simulator.at(this.nowMs + this.checkMs, () => this.checkWhetherFormed());
  }

  // Phases after the faults

  private startRecovery(): void {
    this.phase = 'recovery';
    this.faultInjector.heal();
    this.announce('the faults have ended');
    const { peer, seed } = this.plan;
    const withinMs =
      recoveryIntervals * peer.livenessIntervalMs +
      recoveryProbes * seed.probeIntervalMs +
      (this.cluster.decidesByMajority ? limitsOf(this.plan).abstainMs : 0) +
      recoveryMs;
    this.checkUntil(this.nowMs + withinMs, () => {
      const unmet = [...unmetProperties(this.cluster)];
      if (unmet.length === 0) this.startRepair();
      return unmet;
    });
  }

  /** The network is whole again, and neighbors repair what others have missed. */
  private startRepair(): void {
    this.phase = 'repair';
    this.recoveredMs = this.nowMs - this.plan.forMs;
    const { repairWindowMs } = limitsOf(this.plan);
    const sinceMs = this.nowMs - Math.max(0, repairWindowMs - disseminationMs);
    this.checkUntil(this.nowMs + repairWindowMs, () => {
      const unmet = this.missingMessages(sinceMs);
      if (unmet.length > 0) return unmet;
      // The newest messages may still be in flight.
      if (this.nowMs < this.plan.forMs + deliveryMs) return waiting;
      this.awaitFiles();
      return [];
    });
  }

  /** Peers that lack a file fetch it again if necessary. */
  private awaitFiles(): void {
    this.phase = 'files';
    this.checkUntil(this.nowMs + fileArrivalMs, () => {
      const { files } = this.cluster;
      const unmet =
        files && this.cluster.connectedComponents().flatMap((one) => files.missingFiles(one));
      if (unmet === undefined || unmet.length === 0) this.sendFinalMessages();
      return unmet ?? [];
    });
  }

  /**
   * Members that missed a message which others received, though they had joined before it was sent.
   */
  private missingMessages(sinceMs: number): readonly UnmetProperty[] {
    // With a wrong clock, messages fall outside the repair window.
    if (this.faults.some(({ kind }) => kind === 'clock')) return [];
    return this.cluster.connectedComponents().flatMap((component): UnmetProperty[] => {
      const missing = this.oracle.findMissing(component, sinceMs, this.nowMs - deliveryMs);
      if (missing === undefined) return [];
      const found = `${missing.members.length} peers lack ${missing.text}`;
      return [{ property: 'nothing-lost', members: missing.members, found }];
    });
  }

  private sendFinalMessages(): void {
    this.phase = 'final messages';
    const components = this.cluster.connectedComponents();
    const senders = components.flatMap((component) =>
      this.random.shuffle(component).slice(0, finalSendersMax),
    );
    for (const sender of senders) {
      this.finalMessages.set(sender, undefined);
      // On a static graph, equal texts that two peers send within a second are one message.
      const what = this.cluster.hasStaticGraph ? sender.name : 'this';
      sender.instance?.type(`does everybody hear ${what}?`);
    }
    this.announce(`${senders.map(nodeLabel).join(', ')} send the final messages`);
    this.checkUntil(this.nowMs + finalMessageMs, () => {
      const unmet = components.flatMap((component) => this.withoutFinalMessages(component));
      if (unmet.length === 0) this.phase = 'over';
      return unmet;
    });
  }

  /** Peers of a component that have not received the final messages of the others. */
  private withoutFinalMessages(component: readonly Member[]): UnmetProperty[] {
    const messages = component.flatMap((peer) =>
      this.finalMessages.has(peer) ? [this.finalMessages.get(peer)] : [],
    );
    const notReached = component.filter(
      (peer) =>
        !messages.every((text) => text !== undefined && this.oracle.hasReached(text, [peer])),
    );
    if (notReached.length === 0) return [];
    const found = `${notReached.length} of ${component.length} peers lack the final messages`;
    return [{ property: 'reaches-all', members: notReached, found }];
  }

  /** Repeats a check until nothing is missing. What is still missing at `untilMs` is a breach. */
  private checkUntil(
    untilMs: number,
    check: () => readonly UnmetProperty[] | typeof waiting,
  ): void {
    const unmet = check();
    if (unmet !== waiting && unmet.length === 0) return;
    if (unmet === waiting || this.nowMs < untilMs) {
      this.simulator.at(this.nowMs + this.checkMs, () => this.checkUntil(untilMs, check));
      return;
    }
    for (const { property, members, found } of unmet)
      this.safetyChecker.addBreach(property, members, found);
    this.phase = 'over';
  }

  // Records

  private recorded(member: Member, entry: LogEntry): void {
    const { record } = entry;
    const line = formatLogLine(entry);
    this.traceHash.add(line);
    this.observer.logged?.(member, line);
    this.safetyChecker.recorded(member, entry);
    this.observer.recorded?.(member, entry, this);
    // A neighbor that is known by datagrams only has no connection yet, so it cannot repair.
    if (record.event === 'neighbor' && record.kind === 'hearsay') {
      member.joinedMs ??= this.nowMs;
      member.metPeerIds?.add(record.neighbor);
    }
    const wrong = this.cluster.files?.recorded(member, record);
    if (wrong !== undefined) this.safetyChecker.addBreach('file-as-given', [member], wrong);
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
