/**
 * A dead-node report without a port concerns all listed peers at an IP. The seed probes them all,
 * and removes those that are silent. Meanwhile, and for a moment afterwards, further reports on
 * that IP wait or are refused, because a short message must not cause many probes again and again.
 *
 * Each report has one outcome: it is refused only if it finds no silent peer.
 */

import { formatIp } from '@hearsay/common/address';
import type { NodeContext } from '@hearsay/common/node/base-node';
import type { ReportRefusal } from '@hearsay/common/reasons';
import type { SeedLimits } from '../limits.js';
import type { PeerList } from './peer-list.js';
import type { Accusation, RegisteredPeer } from './registered-peer.js';

interface BulkProbe {
  /** The reports that share these probes. The first one counts if a peer is silent. */
  readonly accusations: readonly Accusation[];
  /** The reports that wait for the next probes. */
  readonly waiting: Accusation[];
  readonly unanswered: Set<RegisteredPeer>;
  answeredCount: number;
  hasFoundSilent: boolean;
}

interface BulkEvents {
  probe(peer: RegisteredPeer): void;
  refuse(ip: string, reason: ReportRefusal, accusation: Accusation): void;
  /** All listed peers at the IP have answered. */
  refute(ip: string, reason: ReportRefusal, accusation: Accusation): void;
}

export class BulkProbes {
  private readonly byIp = new Map<string, BulkProbe>();

  constructor(
    private readonly context: NodeContext<SeedLimits>,
    private readonly list: PeerList,
    private readonly events: BulkEvents,
  ) {}

  accuse(ip: string, accusation: Accusation): void {
    const running = this.byIp.get(ip);
    if (running === undefined) return this.start(ip, [accusation]);
    // The report may be about a second peer, which has died since it answered.
    if (accusation.isAmbiguous && running.waiting.length < this.context.limits.waitingReportsMax)
      running.waiting.push(accusation);
    else this.events.refuse(formatIp(ip), 'the peers at this IP were just probed', accusation);
  }

  accusationAgainst(peer: RegisteredPeer): Accusation | undefined {
    const bulkProbe = this.byIp.get(peer.address.ip);
    return bulkProbe?.unanswered.has(peer) ? bulkProbe.accusations[0] : undefined;
  }

  /** @param outcome is `gone` if the peer has left the list for another reason than a report. */
  recordOutcome(peer: RegisteredPeer, outcome: 'answered' | 'silent' | 'gone'): void {
    const { ip } = peer.address;
    const bulkProbe = this.byIp.get(ip);
    if (bulkProbe?.unanswered.delete(peer) !== true) return;
    if (outcome === 'answered') bulkProbe.answeredCount += 1;
    bulkProbe.hasFoundSilent ||= outcome === 'silent';
    if (bulkProbe.unanswered.size === 0) this.conclude(ip, bulkProbe);
  }

  private start(ip: string, accusations: readonly Accusation[]): void {
    const unanswered = new Set(this.list.listedAt(ip));
    const bulkProbe = {
      accusations,
      waiting: [],
      unanswered,
      answeredCount: 0,
      hasFoundSilent: false,
    };
    this.byIp.set(ip, bulkProbe);
    if (unanswered.size === 0) this.conclude(ip, bulkProbe);
    for (const peer of [...unanswered]) this.events.probe(peer);
  }

  private conclude(ip: string, bulkProbe: BulkProbe): void {
    const { accusations, waiting, answeredCount: count, hasFoundSilent } = bulkProbe;
    const { refuse, refute } = this.events;
    const name = formatIp(ip);
    for (const accusation of accusations.slice(hasFoundSilent ? 1 : 0)) {
      if (hasFoundSilent) this.accuse(ip, accusation);
      else if (count === 0) refuse(name, 'already removed', accusation);
      else refute(name, `${count} of ${count} peers at this IP answered`, accusation);
    }
    const restTimer = this.context.timers.create(() => {
      this.byIp.delete(ip);
      if (waiting.length > 0) this.start(ip, waiting);
    });
    restTimer.after(this.context.limits.portlessReportPauseMs);
  }
}
