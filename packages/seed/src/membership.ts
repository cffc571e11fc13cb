/**
 * Decides which peers are listed. The seed trusts only answers to its own liveness requests. A new
 * peer is listed after the first answer (dial-back), and a reported peer stays if it answers. All
 * others are probed now and then, because a peer can die together with its neighbors; slowly, so
 * that reports come first (A11). Messages in a peer's name do not delay these probes: they may be
 * forged.
 *
 * With TLS, a peer is identified by the key that answers at its address. A registration with
 * another key is rejected, and the address is probed at once, because the peer may have a new key.
 */

import { type Address, formatAddress, formatIp } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { NodeContext } from '@hearsay/common/node/node-context';
import type { DeadNodeMessage } from '@hearsay/common/protocol/message';
import type { RemovalReason, ReportRefusal } from '@hearsay/common/reasons';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { type Accusation, matchesKey, PeerList, type RegisteredPeer } from './peer-list.js';
import { BulkProbes, type ProbeOutcome, Prober } from './prober.js';

export interface MembershipEvents {
  /** Random text for the {@link PeerSampler}. */
  readonly samplingSecret: string;
  /** The key of a peer is known now. @returns whether a connection with that key has registered. */
  keyIdentified(peer: RegisteredPeer): boolean;
  listed(peer: RegisteredPeer): void;
  removed(peer: RegisteredPeer): void;
  /** Called when a peer is removed, with the first report that no other seed has forwarded. */
  reportAccepted(report: DeadNodeMessage): void;
}

export class Membership {
  readonly list: PeerList;
  removals = 0;
  refusals = 0;
  private readonly prober: Prober<RegisteredPeer>;
  protected readonly bulkProbes: BulkProbes;

  constructor(
    protected readonly context: NodeContext,
    private readonly probeIntervalMs: number,
    protected readonly events: MembershipEvents,
  ) {
    const { namedPeersMax, sampledPeersMax, removedPeersMax } = context.limits;
    this.list = new PeerList(
      namedPeersMax,
      sampledPeersMax,
      events.samplingSecret,
      removedPeersMax,
    );
    this.prober = new Prober<RegisteredPeer>(
      context,
      (peer, outcome, fingerprint) => this.handleProbeOutcome(peer, outcome, fingerprint),
      (peer) =>
        peer.accusations.length > 0 || this.bulkProbes.accusationAgainst(peer) !== undefined,
    );
    this.bulkProbes = new BulkProbes(context, (ip, reason, accusation) =>
      this.rejectReport(formatIp(ip), reason, accusation),
    );
  }

  /** Finds or adds a peer that has registered. An unlisted peer is probed until it answers. */
  admit(address: Address, kind: 'hearsay' | 'classic', fingerprint?: Fingerprint): RegisteredPeer {
    const peer = this.list.get(formatAddress(address)) ?? this.addUnlisted(address);
    if (peer.isListed && !matchesKey(peer, fingerprint)) {
      if (!this.prober.isPending(peer)) this.probeUnlessJustAnswered(peer);
      return peer;
    }
    // A listed Hearsay peer may have been replaced by a classic program. The opposite is ignored,
    // because a forged registration would change how a classic peer is probed; Hearsay peers answer
    // both kinds of probes.
    if (!peer.isListed || kind === 'classic') peer.kind = kind;
    if (!peer.isListed) this.dialBack(peer);
    return peer;
  }

  /** Handles a dead report: the reported peer is probed. */
  accuse(peer: RegisteredPeer, accusation: Accusation): void {
    // A classic peer registers before it listens, so its neighbors may take it for dead. Until it
    // is listed, only the dial-back decides.
    if (!peer.isListed) return this.rejectReport(peer.id, 'not listed yet', accusation);
    if (peer.accusations.length >= this.context.limits.accusationsMax) {
      return this.rejectReport(peer.id, 'too many reports at once', accusation);
    }
    peer.accusations.push(accusation);
    // If a probe is queued already, this moves it before those of peers without a report.
    if (this.prober.isPending(peer)) this.prober.probe(peer);
    else this.probeUnlessJustAnswered(peer);
  }

  /** Handles a dead report without a port: all listed peers at the IP are probed. */
  accuseAllAt(ip: string, accusation: Accusation): void {
    const peers = this.list.listedAt(ip);
    if (!this.bulkProbes.start(ip, peers, accusation)) {
      return this.rejectReport(formatIp(ip), 'the peers at this IP were just probed', accusation);
    }
    for (const peer of [...peers])
      if (!this.prober.isPending(peer)) this.probeUnlessJustAnswered(peer);
  }

  /** Removes a peer because of the first report. The others are logged as refused. */
  removeReported(peer: RegisteredPeer, accusations: readonly Accusation[]): void {
    const [first, ...others] = accusations;
    this.remove(peer, 'reported', first?.reporter);
    for (const accusation of others) this.rejectReport(peer.id, 'already removed', accusation);
    // Reports that another seed forwarded are not forwarded again.
    const firsthand = accusations.find(({ report }) => !report.isForwarded && !report.isTagged);
    if (firsthand === undefined || firsthand.isPassedOn) return;
    firsthand.isPassedOn = true;
    this.events.reportAccepted(firsthand.report);
  }

  rejectReport(peer: string, reason: ReportRefusal, { reporter, from }: Accusation): void {
    this.refusals += 1;
    this.context.log.writeRequired({ event: 'report-refused', peer, reason, reporter, from });
  }

  /** The process was paused, so answers may have been missed. */
  restartProbes(): void {
    this.prober.restart();
  }

  protected addUnlisted(address: Address): RegisteredPeer {
    const { timers, limits } = this.context;
    if (this.list.unlistedCount >= limits.unlistedPeersMax) {
      this.evict(this.list.oldestUnlisted, 'unlistedPeersMax');
    }
    const peer: RegisteredPeer = {
      id: formatAddress(address),
      address,
      kind: 'classic',
      fingerprint: undefined,
      isListed: false,
      isRestored: false,
      connections: new Set(),
      logBudget: new TokenBucket(limits.linksPerPeerMax, limits.registeredRecordsPerSecondMax),
      answeredAtMs: Number.NEGATIVE_INFINITY,
      missedProbes: 0,
      accusations: [],
      probeTimer: timers.create(() => this.probe(peer)),
      dialBackPauseMs: 0,
      dialBackUntilMs: 0,
    };
    this.list.add(peer);
    return peer;
  }

  private evict(peer: RegisteredPeer | undefined, bound: 'peersMax' | 'unlistedPeersMax'): void {
    if (peer === undefined) return;
    this.context.log.write({ event: 'evicted', bound, from: peer.id });
    this.remove(peer, 'evicted');
  }

  private dialBack(peer: RegisteredPeer): void {
    const { runtime, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    this.list.refresh(peer);
    peer.dialBackPauseMs = limits.dialBackPauseMs;
    peer.dialBackUntilMs = nowMs + limits.dialBackMs;
    if (this.prober.isPending(peer)) return this.prober.probe(peer);
    // Registering again must not lead to more probes.
    const dueMs = peer.probeTimer.atMs;
    if (dueMs === undefined) this.probe(peer);
    else peer.probeTimer.set(Math.min(dueMs, nowMs + peer.dialBackPauseMs));
  }

  /** Reports in a row share one probe, so that a seed cannot be used to flood a peer. */
  private probeUnlessJustAnswered(peer: RegisteredPeer): void {
    const { runtime, limits } = this.context;
    const notBeforeMs = peer.answeredAtMs + limits.refutedMs;
    if (runtime.monotonicMs() < notBeforeMs) peer.probeTimer.set(notBeforeMs);
    else this.probe(peer);
  }

  protected probeLater(peer: RegisteredPeer): void {
    const { runtime, random } = this.context;
    peer.probeTimer.set(runtime.monotonicMs() + random.jitter(this.probeIntervalMs));
  }

  protected probe(peer: RegisteredPeer): void {
    peer.probeTimer.clear();
    this.prober.probe(peer);
  }

  private handleProbeOutcome(
    peer: RegisteredPeer,
    outcome: ProbeOutcome,
    fingerprint?: Fingerprint,
  ): void {
    const { runtime, random, limits } = this.context;
    const nowMs = runtime.monotonicMs();
    // This says nothing about the peer: the seed had no resources, or was paused.
    if (outcome === 'unknown') return peer.probeTimer.set(nowMs + limits.probeAgainMs);
    const accusations = peer.accusations;
    peer.accusations = [];
    const isAlive = outcome === 'alive';
    if (isAlive && this.identifyKey(peer, fingerprint))
      return this.confirmAlive(peer, accusations, nowMs);
    const bulkAccusation = this.bulkProbes.accusationAgainst(peer);
    if (bulkAccusation !== undefined) accusations.unshift(bulkAccusation);
    if (accusations.length > 0) {
      this.foundDead(peer, outcome, accusations);
    } else if (peer.isListed && isAlive) {
      this.remove(peer, 'a different key answers there');
    } else if (peer.isListed) {
      peer.missedProbes += 1;
      if (peer.missedProbes >= limits.sweepStrikesMax) this.foundDead(peer, outcome, []);
      else this.probeLater(peer);
    } else if (nowMs >= peer.dialBackUntilMs) {
      this.remove(peer, 'never answered');
    } else {
      peer.probeTimer.set(nowMs + random.jitter(peer.dialBackPauseMs));
      peer.dialBackPauseMs = Math.min(2 * peer.dialBackPauseMs, limits.dialBackPauseMsMax);
    }
  }

  /**
   * Stores the key of a new peer, and rejects connections with other keys. @returns whether the
   * right key answered.
   */
  protected identifyKey(peer: RegisteredPeer, fingerprint: Fingerprint | undefined): boolean {
    if (peer.isListed || fingerprint === undefined) return peer.fingerprint === fingerprint;
    peer.fingerprint = fingerprint;
    return this.events.keyIdentified(peer) || peer.isRestored;
  }

  private confirmAlive(
    peer: RegisteredPeer,
    accusations: readonly Accusation[],
    nowMs: number,
  ): void {
    peer.answeredAtMs = nowMs;
    peer.missedProbes = 0;
    // One probe interval, or up to a fifth more.
    const pauseMs = Math.max(
      this.probeIntervalMs,
      this.context.random.jitter(this.probeIntervalMs),
    );
    peer.probeTimer.set(nowMs + pauseMs);
    for (const accusation of accusations) this.rejectReport(peer.id, 'it answers', accusation);
    this.bulkProbes.recordOutcome(peer, true);
    if (peer.isListed) this.list.refresh(peer);
    else this.foundNew(peer);
  }

  /** A peer that is not listed has answered. */
  protected foundNew(peer: RegisteredPeer): void {
    this.markListed(peer);
  }

  /** A listed peer is silent after a report, or several times in a row. */
  protected foundDead(peer: RegisteredPeer, _: ProbeOutcome, accusations: Accusation[]): void {
    if (accusations.length > 0) this.removeReported(peer, accusations);
    else this.remove(peer, 'silent');
  }

  protected markListed(peer: RegisteredPeer): void {
    const { list, context } = this;
    if (list.listedCount >= context.limits.peersMax) this.evict(list.longestSilent, 'peersMax');
    list.markListed(peer);
    context.log.writeRequired({ event: 'listed', peer: peer.id });
    this.events.listed(peer);
  }

  protected remove(peer: RegisteredPeer, reason: RemovalReason, reporter?: string): void {
    peer.probeTimer.clear();
    this.prober.cancel(peer);
    this.list.delete(peer);
    this.removals += 1;
    const listed = this.list.listedCount;
    const reporterField = reporter === undefined ? {} : { reporter };
    const record = { event: 'removed', peer: peer.id, reason, listed, ...reporterField } as const;
    // Removals of unlisted peers are rate-limited: there can be very many.
    if (peer.isListed) this.context.log.writeRequired(record);
    else this.context.log.write(record);
    this.bulkProbes.recordOutcome(peer, false);
    this.events.removed(peer);
  }
}
