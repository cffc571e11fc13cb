/**
 * Decides which peers are listed. The seed trusts only answers to its own liveness requests. A new
 * peer is listed after the first answer (dial-back), and a reported peer stays if it answers. All
 * others get periodic probes, because a peer can die together with its neighbors. These probes are
 * rare, so that a report usually comes first (A11). Messages in a peer's name do not delay them,
 * since such messages may be forged.
 *
 * In an open network with TLS, a peer is identified by the key that answers at its address. A
 * registration with another key is rejected, and the address is probed at once, because the peer
 * may have a new key.
 */

import { type Address, formatAddress, formatEndpoint, type NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { NodeContext } from '@hearsay/common/node/base-node';
import type { SeedAddress } from '@hearsay/common/node/seed-address';
import type { DeadNodeMessage } from '@hearsay/common/protocol/message';
import type { RemovalReason, ReportRefusal } from '@hearsay/common/reasons';
import type { SeedLimits } from '../limits.js';
import { mayName } from '../loopback-peers.js';
import type { SeedSettings } from '../settings.js';
import type { StoreWriter } from '../store/store-writer.js';
import type { PeerKind } from '../voting-message.js';
import { BulkProbes } from './bulk-probes.js';
import { PeerList } from './peer-list.js';
import { type ProbeOutcome, Prober } from './prober.js';
import { type Accusation, RegisteredPeer } from './registered-peer.js';
import { ReportForwarder } from './report-forwarder.js';

/** What the parts of one seed share. */
export interface SeedContext extends NodeContext<SeedLimits> {
  /** The seeds of config.txt, without this one. */
  readonly otherSeeds: readonly SeedAddress[];
  /** Whether only members can connect. Then keys identify nothing, and a new key is accepted. */
  readonly isClosed: boolean;
  readonly store: StoreWriter | undefined;
  readonly settings: SeedSettings;
}

export class Membership {
  readonly list: PeerList;
  removals = 0;
  refusals = 0;
  private readonly prober: Prober<RegisteredPeer>;
  protected readonly bulkProbes: BulkProbes;
  private readonly forwarders: readonly ReportForwarder[];
  /** The last peer at each IP that was removed as dead. */
  private readonly lastDeaths: BoundedMap<string, { readonly id: NodeId; readonly atMs: number }>;

  /** @param secret random text for the samples of a long list. */
  constructor(
    protected readonly context: SeedContext,
    secret: string,
  ) {
    this.list = new PeerList(context.limits, secret);
    this.lastDeaths = new BoundedMap(context.limits.removedPeersMax);
    this.forwarders = context.otherSeeds.map((seed) => new ReportForwarder(context, seed));
    this.prober = new Prober<RegisteredPeer>(
      context,
      (peer, outcome, fingerprint) =>
        this.handleProbeOutcome(peer, outcome, context.isClosed ? undefined : fingerprint),
      (peer) =>
        peer.accusations.length > 0 || this.bulkProbes.accusationAgainst(peer) !== undefined,
    );
    this.bulkProbes = new BulkProbes(context, this.list, {
      probe: (peer) => {
        if (!this.prober.isPending(peer)) this.probeUnlessJustAnswered(peer);
      },
      refuse: (...refusal) => this.rejectReport(...refusal),
      refute: (...refusal) => this.refuteReport(...refusal),
    });
  }

  /** Finds or adds a peer that has registered. An unlisted peer is probed until it answers. */
  admit(address: Address, kind: PeerKind, fingerprint?: Fingerprint): RegisteredPeer {
    const peer = this.list.get(formatAddress(address)) ?? this.addUnlisted(address);
    if (peer.isListed && !peer.matchesKey(fingerprint)) {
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

  /**
   * Finds the peers that a dead report (A12) accuses.
   * @param from the connection that brought it.
   * @param isFromHearsay whether a Hearsay node sent it. Such a node leaves out the port even at a
   * shared IP, because it relies on the seed to find the dead peer with probes.
   */
  examineReport(report: DeadNodeMessage, from: string, isFromHearsay = false): void {
    const needsProbes = isFromHearsay && report.port === undefined;
    const trustReports = this.context.settings.trustReports && !needsProbes;
    const id = formatEndpoint(report.ip, report.port);
    const reporter = formatEndpoint(report.reporterIp, report.reporterPort);
    const accusation: Accusation = { reporter, from, report, isPassedOn: false };
    const [first, second] =
      report.port === undefined ? this.list.listedAt(report.ip) : [this.list.get(id)];
    if (first === undefined) {
      // All neighbors of a dead peer report it, so most reports come after its removal.
      const reason = this.list.wasListed(id) ? 'already removed' : 'not on the list';
      this.rejectReport(id, reason, accusation);
    } else if (second === undefined) {
      if (trustReports) this.removeDead(first, [accusation]);
      else this.accuse(first, accusation);
    } else if (trustReports) {
      this.rejectReport(id, 'several peers at this IP', accusation);
    } else {
      this.bulkProbes.accuse(report.ip, { ...accusation, isAmbiguous: needsProbes });
    }
  }

  /** Probes a reported peer. */
  private accuse(peer: RegisteredPeer, accusation: Accusation): void {
    // A classic peer registers before it listens, so its neighbors may take it for dead. Until it
    // is listed, only the dial-back decides.
    if (!peer.isListed) return this.rejectReport(peer.id, 'not listed yet', accusation);
    if (peer.accusations.length >= this.context.limits.waitingReportsMax) {
      return this.rejectReport(peer.id, 'too many reports at once', accusation);
    }
    peer.accusations.push(accusation);
    // If a probe is queued already, this moves it before those of peers without a report.
    if (this.prober.isPending(peer)) this.prober.probe(peer);
    else this.probeUnlessJustAnswered(peer);
  }

  /**
   * Removes a dead peer. If it was reported, the first report counts and the others are refused.
   */
  protected removeDead(peer: RegisteredPeer, accusations: readonly Accusation[]): void {
    const [first, ...others] = accusations;
    this.lastDeaths.setNewest(peer.address.ip, {
      id: peer.id,
      atMs: this.context.runtime.monotonicMs(),
    });
    this.remove(peer, first === undefined ? 'silent' : 'reported', first?.reporter);
    for (const accusation of others) this.rejectReport(peer.id, 'already removed', accusation);
    // Reports that another seed forwarded are not forwarded again.
    const firsthand = accusations.find(({ report }) => !report.isForwarded && !report.isTagged);
    if (firsthand === undefined || firsthand.isPassedOn) return;
    firsthand.isPassedOn = !firsthand.isAmbiguous;
    // The other seeds may not probe, so they are told which of the peers at the IP is dead.
    const report = { ...firsthand.report, ...(firsthand.isAmbiguous && peer.address) };
    for (const forwarder of this.forwarders)
      if (mayName(this.context, peer.id, forwarder.seed)) forwarder.forward(report);
  }

  private rejectReport(
    peer: string,
    reason: ReportRefusal,
    { reporter, from }: Accusation,
    note?: string,
  ): void {
    this.refusals += 1;
    const record = { event: 'report-refused', peer, reason, reporter, from } as const;
    this.context.log.writeRequired(note === undefined ? record : { ...record, note });
  }

  /**
   * The accused peers have answered. That proves a report false only if it names a port. Otherwise
   * it may mean another peer at that IP, which this seed has just removed or has never listed.
   */
  private refuteReport(accused: string, reason: ReportRefusal, accusation: Accusation): void {
    const { runtime, limits } = this.context;
    const { ip, port } = accusation.report;
    if (port !== undefined) return this.rejectReport(accused, reason, accusation);
    const death = this.lastDeaths.get(ip);
    const isRecent = death && runtime.monotonicMs() - death.atMs < limits.lateReportMs;
    if (isRecent && this.list.get(death.id) === undefined)
      return this.rejectReport(death.id, 'already removed', accusation);
    const note = 'the report names no port, so it may mean a peer that this seed does not list';
    this.rejectReport(accused, reason, accusation, note);
  }

  /** The process was paused, so answers may have been missed. */
  restartProbes(): void {
    this.prober.restart();
  }

  protected addUnlisted(address: Address): RegisteredPeer {
    if (this.list.unlistedCount >= this.context.limits.unlistedPeersMax) {
      this.evict(this.list.oldestUnlisted, 'unlistedPeersMax');
    }
    const peer: RegisteredPeer = new RegisteredPeer(this.context, address, () => this.probe(peer));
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
    peer.dialBackPauses.reset();
    peer.dialBackUntilMs = nowMs + limits.dialBackMs;
    if (this.prober.isPending(peer)) return this.prober.probe(peer);
    // Registering again must not lead to more probes.
    const dueMs = peer.probeTimer.atMs;
    if (dueMs === undefined) this.probe(peer);
    else peer.probeTimer.set(Math.min(dueMs, nowMs + limits.dialBackPauseMs));
  }

  /** Reports in a row share one probe, so that a seed cannot be used to flood a peer. */
  private probeUnlessJustAnswered(peer: RegisteredPeer): void {
    const { runtime, limits } = this.context;
    const notBeforeMs = peer.answeredAtMs + limits.refutedMs;
    if (runtime.monotonicMs() < notBeforeMs) peer.probeTimer.set(notBeforeMs);
    else this.probe(peer);
  }

  protected probeLater(peer: RegisteredPeer): void {
    const { random, settings } = this.context;
    peer.probeTimer.after(random.jitter(settings.probeIntervalMs));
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
    const { runtime, random, limits, settings } = this.context;
    // This says nothing about the peer: the seed had no resources, or was paused.
    if (outcome === 'unknown') return peer.probeTimer.after(limits.probeRetryMs);
    const accusations = peer.accusations;
    peer.accusations = [];
    const isAlive = outcome === 'alive';
    if (isAlive && this.identifyKey(peer, fingerprint)) return this.confirmAlive(peer, accusations);
    const bulkAccusation = this.bulkProbes.accusationAgainst(peer);
    if (bulkAccusation !== undefined) accusations.unshift(bulkAccusation);
    if (accusations.length > 0) {
      this.foundDead(peer, outcome, accusations);
    } else if (peer.isListed && isAlive) {
      this.remove(peer, 'a different key answers there');
    } else if (peer.isListed) {
      peer.missedProbes += 1;
      if (peer.missedProbes >= limits.routineProbeStrikesMax) this.foundDead(peer, outcome, []);
      else this.probeLater(peer);
    } else if (runtime.monotonicMs() >= peer.dialBackUntilMs) {
      this.remove(peer, 'never answered');
    } else {
      // Some programs read only one of the two formats, so the seed tries them in turn.
      const wasLiteral = (peer.probeFormat ?? settings.format) === 'literal';
      if (outcome === 'silent' && !peer.isTagged)
        peer.probeFormat = wasLiteral ? 'ports' : 'literal';
      peer.probeTimer.after(random.jitter(peer.dialBackPauses.next()));
    }
  }

  /**
   * Stores the key of a new peer.
   * @returns whether the key that registered is the one that answered.
   */
  protected identifyKey(peer: RegisteredPeer, fingerprint: Fingerprint | undefined): boolean {
    if (peer.isListed || fingerprint === undefined) return peer.fingerprint === fingerprint;
    peer.setKey(fingerprint);
    return peer.connections.size > 0 || peer.isRestored;
  }

  private confirmAlive(peer: RegisteredPeer, accusations: readonly Accusation[]): void {
    const { runtime, random, settings } = this.context;
    peer.answeredAtMs = runtime.monotonicMs();
    peer.missedProbes = 0;
    // The next periodic probe follows after one interval, or up to a fifth later.
    const { probeIntervalMs } = settings;
    peer.probeTimer.after(Math.max(probeIntervalMs, random.jitter(probeIntervalMs)));
    for (const accusation of accusations) this.refuteReport(peer.id, 'it answers', accusation);
    this.bulkProbes.recordOutcome(peer, 'answered');
    if (peer.isListed) this.list.refresh(peer);
    else this.foundNew(peer);
  }

  /** A peer that is not listed has answered. */
  protected foundNew(peer: RegisteredPeer): void {
    this.markListed(peer);
  }

  /** A listed peer is silent after a report, or several times in a row. */
  protected foundDead(peer: RegisteredPeer, _: ProbeOutcome, accusations: Accusation[]): void {
    this.removeDead(peer, accusations);
  }

  protected markListed(peer: RegisteredPeer): void {
    const { list, context } = this;
    if (list.listedCount >= context.limits.peersMax) this.evict(list.longestSilent, 'peersMax');
    list.markListed(peer);
    context.log.writeRequired({ event: 'listed', peer: peer.id });
    // The connections of listed peers are evicted last.
    for (const connection of peer.connections.keys()) context.connections.retain(connection);
  }

  private remove(peer: RegisteredPeer, reason: RemovalReason, reporter?: string): void {
    peer.probeTimer.clear();
    this.prober.cancel(peer);
    this.list.delete(peer);
    this.removals += 1;
    const listed = this.list.listedCount;
    const record = {
      event: 'removed',
      peer: peer.id,
      reason,
      listed,
      ...(reporter && { reporter }),
    } as const;
    // There can be very many removals of unlisted peers, so their records have the lower limit.
    if (peer.isListed) this.context.log.writeRequired(record);
    else this.context.log.write(record);
    this.bulkProbes.recordOutcome(peer, reason === 'reported' ? 'silent' : 'gone');
    this.context.store?.delete('peer', peer.id);
    // If the peer is alive, it notices the closed connection and registers again.
    for (const connection of peer.connections.keys()) peer.close(connection);
  }
}
