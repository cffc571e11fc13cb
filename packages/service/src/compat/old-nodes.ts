/**
 * Finds out whether the network has nodes without streams: older versions and classic programs.
 * Each of them is next to a newer peer or behind another old node, and that peer says so in its
 * member record. A lost old node still counts for as long as repair could bring it messages.
 *
 * Silence never makes a neighbor old, because a frozen process or a narrow link is silent too.
 */
import { addressOf } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import { isLive, type MemberEntry } from '../members/member-entry.js';
import type { MemberList } from '../members/member-list.js';

export class OldNodes {
  /** The neighbors without streams. Invariant: none of them has a link. */
  private readonly neighbors = new Set<Neighbor>();
  /** This runs while an old neighbor that was lost still counts. */
  private readonly lostTimer: Timer;
  /** The undecided neighbors that a probe is checking, or has found to have ended. */
  private readonly probes = new WeakMap<Neighbor, 'sent' | 'refused'>();
  /** Whether a live member has an old neighbor. Only `readMembers` changes this. */
  private isNamed = false;
  /** After the last such member has gone, old nodes still count until this time. */
  private namedUntilMs = Number.NEGATIVE_INFINITY;

  /** @param onAppeared is called whenever the network gets its first old node. */
  constructor(
    private readonly context: ServiceContext,
    private readonly list: MemberList,
    private readonly links: Links,
    private readonly onAppeared: () => void,
  ) {
    this.lostTimer = context.peer.timers.create(() => this.update());
    list.listeners.add(() => this.isNamed && this.readMembers());
  }

  has(neighbor: Neighbor): boolean {
    return this.neighbors.has(neighbor);
  }

  get isAnyAnswering(): boolean {
    return [...this.neighbors].some((one) => one.isAnswering || one.kind === 'classic');
  }

  /** Whether an older version answers, which passes all kinds of messages on as lines. */
  get hasRelay(): boolean {
    return [...this.neighbors].some((one) => one.isAnswering && this.context.partners.has(one));
  }

  /** The neighbors without a link that may still get one. */
  undecided(): Neighbor[] {
    const { context, links, probes } = this;
    return [...context.neighbors.list()].filter(
      (one) =>
        !(links.open.has(one) || this.has(one) || context.closing.has(one)) &&
        probes.get(one) !== 'refused',
    );
  }

  /**
   * A handover cannot wait for the next liveness request. A reply over the neighbor's connection
   * decides whether it has streams, and a refused connection shows that it has ended.
   */
  probeUndecided(): void {
    const { context, probes } = this;
    for (const neighbor of this.undecided()) {
      this.look(neighbor, true);
      if (this.has(neighbor) || probes.has(neighbor)) continue;
      probes.set(neighbor, 'sent');
      context.neighbors.requestReply(neighbor);
      context.neighbors.probe(addressOf(neighbor.id), context.peer.limits.stallMs, (outcome) => {
        if (outcome.kind === 'failed' && outcome.reason === 'refused')
          probes.set(neighbor, 'refused');
        else probes.delete(neighbor);
      });
    }
  }

  /**
   * Decides about a neighbor by what it has sent so far.
   * @param isUrgent whether a handover waits for the decision.
   */
  look(neighbor: Neighbor, isUrgent = false): void {
    if (!this.links.isActive) return;
    const isOld = this.lacksStreams(neighbor, isUrgent);
    if (isOld === this.neighbors.has(neighbor)) return;
    if (isOld) this.neighbors.add(neighbor);
    else this.neighbors.delete(neighbor);
    this.update();
  }

  /** A peer with streams offers them together with `agent`, and answers an offer at once. */
  private lacksStreams(neighbor: Neighbor, isUrgent: boolean): boolean {
    const { context, links } = this;
    if (neighbor.kind === 'classic') return true;
    if (links.open.has(neighbor)) return false;
    // A neighbor stays a partner while its connection is broken, but its link has ended.
    if (this.has(neighbor) || neighbor.connection === undefined) return this.has(neighbor);
    if (context.partners.has(neighbor)) return true;
    // Another program may take a moment for its own offer.
    const offeredMs = links.offeredMsOf(neighbor) ?? Infinity;
    const isOverdue =
      neighbor.answeredMs > offeredMs + context.peer.settings.livenessIntervalMs / 2;
    return neighbor.hasReadOffer && (isOverdue || isUrgent);
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.probes.delete(neighbor);
    if (this.neighbors.delete(neighbor))
      this.lostTimer.after(this.context.peer.limits.repairWindowMs);
  }

  arePresent(): boolean {
    return this.isNamed || this.context.peer.runtime.monotonicMs() < this.namedUntilMs;
  }

  /** The member list has merged a claim with this profile. */
  claimMerged({ hasOldNeighbor }: Profile): void {
    if (hasOldNeighbor || this.isNamed) this.readMembers();
  }

  private readMembers(): void {
    const { list } = this;
    const { runtime, limits } = this.context.peer;
    const isBridge = ({ claim }: MemberEntry) => claim.profile.hasOldNeighbor === true;
    const [wasNamed, werePresent] = [this.isNamed, this.arePresent()];
    this.isNamed = [...list.live].some((one) => isBridge(one) && isLive(one.status));
    // A partition may have taken the old node away together with its neighbor.
    if (wasNamed && !this.isNamed && [...list.entries.values()].some(isBridge))
      this.namedUntilMs = runtime.monotonicMs() + limits.repairWindowMs;
    if (this.isNamed && !werePresent) this.onAppeared();
  }

  /** Warns a user of the maps. */
  warnOfMaps(): void {
    const remedy = 'upgrade the older members, which neither get maps nor pass them on';
    this.context.peer.runtime.record({ event: 'maps-unsupported', remedy });
  }

  private update(): void {
    this.list.setHasOldNeighbor(this.neighbors.size > 0 || this.lostTimer.isSet);
    this.readMembers();
  }
}
