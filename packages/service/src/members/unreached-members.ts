/**
 * Handles a member that did not answer a probe at its address. A firewall may block only the
 * connections to that member, so the peer first asks for it through the network, which is SWIM's
 * indirect probe. A member that is alive then sends a new record, and learns of its problem.
 * A peer also learns here that another process has its address.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { sharedAddressRemedy } from '@hearsay/common/reasons';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { ServiceContext } from '../context.js';
import { encodeAgentMessage, type MemberClaim } from '../wire/agent-message.js';
import type { MemberEntry } from './member-entry.js';
import type { MemberList } from './member-list.js';

/** A single failed probe may have been bad luck. */
const failuresBeforeWarning = 2;

export class UnreachedMembers {
  /** The incarnation of each member that has been asked for, so that a flood ends. */
  private readonly sought = new WeakMap<MemberEntry, number>();
  /** The failed probes of this peer since one has arrived. */
  private ownFailures = 0;
  /** The other run whose record has last claimed this peer's address, and since when it does. */
  private rival: { readonly run: number | undefined; readonly sinceMs: number } | undefined;
  private readonly warningRate: TokenBucket;
  private readonly warningTimer: Timer;

  constructor(
    private readonly context: ServiceContext,
    private readonly list: MemberList,
  ) {
    this.warningRate = new TokenBucket(1, 1_000 / context.peer.limits.unreachableWarningMs);
    this.warningTimer = context.peer.timers.create(() => this.warn());
  }

  probeFailed(entry: MemberEntry): void {
    const { health } = this.context.peer;
    const { address } = entry.claim;
    // The liveness requests decide about a connected neighbor, so it needs no new record.
    if (this.context.isAnswering(address)) {
      const notice = encodeAgentMessage({ kind: 'unreached', address, incarnation: 0 });
      if (!health.isCongested) this.context.neighbors.get(address)?.forwardByConnection(notice);
      return;
    }
    this.seek(entry);
  }

  /** If all neighbors have changed meanwhile, the question or its answer may have had no way. */
  private seek(entry: MemberEntry): void {
    const { timers, limits, health } = this.context.peer;
    const { claim } = entry;
    const asked = new Set(this.context.partners);
    this.flood(entry);
    const timer = timers.create(() => {
      if (entry.claim !== claim) return;
      const partners = [...this.context.partners];
      if (partners.length === 0 || partners.some((one) => asked.has(one)))
        return this.list.accuse(claim.address, 'suspect');
      this.sought.delete(entry);
      this.seek(entry);
    });
    timer.after(health.stretch(limits.refuteMs));
  }

  /** Another member has failed to probe this record. */
  receive(from: Neighbor, address: NodeId, incarnation: number): void {
    const entry = this.list.entries.get(address);
    const isCurrent = entry?.claim.incarnation === incarnation;
    if (address !== this.context.peer.selfId) {
      if (isCurrent) this.flood(entry, from);
      return;
    }
    if (isCurrent) this.list.own.announce();
    // Each neighbor passes on a copy, and only the first names the current record.
    if (isCurrent || incarnation === 0) this.countOwnFailure();
  }

  /** The records of a former run end with one refutation, but a running process writes more. */
  ownClaimReceived({ status, profile: { run } }: MemberClaim): void {
    const { runtime, settings } = this.context.peer;
    if (status !== 'alive' || run === this.context.run) return;
    const nowMs = runtime.monotonicMs();
    if (this.rival === undefined || this.rival.run !== run) this.rival = { run, sinceMs: nowMs };
    if (nowMs > this.rival.sinceMs + settings.strikesMax * settings.livenessIntervalMs)
      this.warn(`another member has the same address: ${sharedAddressRemedy}`);
  }

  /** A probe has arrived, or this peer was paused, so no firewall is to blame for the failures. */
  forgetOwnFailures(): void {
    this.ownFailures = 0;
    this.warningTimer.clear();
  }

  private flood(entry: MemberEntry, from?: Neighbor): void {
    const { address, incarnation } = entry.claim;
    if (this.sought.get(entry) === incarnation) return;
    this.sought.set(entry, incarnation);
    const text = encodeAgentMessage({ kind: 'unreached', address, incarnation });
    this.list.exchange.spread(text, from);
  }

  private countOwnFailure(): void {
    const { settings, health } = this.context.peer;
    if (health.isOverloaded || health.isCongested) return;
    this.ownFailures += 1;
    // The warning waits, because a peer reads its input before it notices that it was paused.
    if (this.ownFailures >= failuresBeforeWarning && !this.warningTimer.isSet)
      this.warningTimer.after(settings.livenessIntervalMs);
  }

  private warn(remedy?: string): void {
    const { runtime, selfId, health, connections } = this.context.peer;
    if (health.isCongested || !this.warningRate.take(runtime.monotonicMs())) return;
    runtime.record({
      event: 'unreachable',
      advertised: selfId,
      seeds: this.context.neighbors.registeredSeeds(),
      remedy:
        remedy ??
        connections.failedHandshakes.incomingProblem ??
        'other members cannot connect to this peer, so it depends on its own connections: open ' +
          'its port in the firewall, or give --advertise an IP:PORT that leads to it',
    });
  }
}
