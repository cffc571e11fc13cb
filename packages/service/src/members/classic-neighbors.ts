/**
 * Finds out whether the network has classic programs, which know no streams and get only gossip.
 * Each of them is next to a member or behind another such program, and that member says so in its
 * record. A lost one still counts for some minutes, since it may only be restarting or cut off.
 *
 * Silence never makes a neighbor classic, because a frozen process or a narrow link is silent too.
 */
import { addressOf } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import { isLive, type MemberEntry } from './member-entry.js';
import type { MemberList } from './member-list.js';

export class ClassicNeighbors {
  /** The neighbors without streams. Invariant: none of them has a link. */
  private readonly neighbors = new Set<Neighbor>();
  /** This runs while a classic neighbor that was lost still counts. */
  private readonly lostTimer: Timer;
  /** The undecided neighbors that a probe is checking, or has found to have ended. */
  private readonly probes = new WeakMap<Neighbor, 'sent' | 'refused'>();
  /** Whether a live member has a classic neighbor. Only `readMembers` changes this. */
  private isNamed = false;
  /** After the last such member has gone, classic programs still count until this time. */
  private namedUntilMs = Number.NEGATIVE_INFINITY;

  /** @param onAppeared is called whenever the network gets its first classic program. */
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
    return this.neighbors.values().some((one) => one.isAnswering || one.kind === 'classic');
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
    const isClassic = this.lacksStreams(neighbor, isUrgent);
    if (isClassic === this.neighbors.has(neighbor)) return;
    if (isClassic) this.neighbors.add(neighbor);
    else this.neighbors.delete(neighbor);
    this.update();
  }

  /** A peer with streams answers an offer at once. */
  private lacksStreams(neighbor: Neighbor, isUrgent: boolean): boolean {
    const { context, links } = this;
    if (neighbor.kind === 'classic') return true;
    if (links.open.has(neighbor)) return false;
    // A link ends with its connection, which says nothing about the neighbor.
    if (this.has(neighbor) || neighbor.connection === undefined) return this.has(neighbor);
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
  claimMerged({ hasClassicNeighbor }: Profile): void {
    if (hasClassicNeighbor || this.isNamed) this.readMembers();
  }

  private readMembers(): void {
    const { list } = this;
    const { runtime, limits } = this.context.peer;
    const isNextToClassic = ({ claim }: MemberEntry) => claim.profile.hasClassicNeighbor === true;
    const [wasNamed, werePresent] = [this.isNamed, this.arePresent()];
    this.isNamed = list.live.values().some((one) => isNextToClassic(one) && isLive(one.status));
    // A partition may have taken the classic program away together with its neighbor.
    if (wasNamed && !this.isNamed && list.entries.values().some(isNextToClassic))
      this.namedUntilMs = runtime.monotonicMs() + limits.repairWindowMs;
    if (this.isNamed && !werePresent) this.onAppeared();
  }

  /** Warns a user of the maps. */
  warnOfMaps(): void {
    const remedy = 'connect the members directly, since classic programs do not pass maps on';
    this.context.peer.runtime.record({ event: 'maps-unsupported', remedy });
  }

  private update(): void {
    this.list.setHasClassicNeighbor(this.neighbors.size > 0 || this.lostTimer.isSet);
    this.readMembers();
  }
}
