/**
 * Finds out whether the network has nodes without streams: older versions and classic programs.
 * Each of them is next to a newer peer or behind another old node, and that peer says so in its
 * member record. A lost old node still counts for as long as repair could bring it messages.
 */
import { addressOf } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import { isLive, type MemberEntry } from '../members/member-entry.js';
import type { MemberList } from '../members/member-list.js';

export class OldNodes {
  private readonly neighbors = new Set<Neighbor>();
  /** This runs while an old neighbor that was lost still counts. */
  private readonly lostTimer: Timer;
  private readonly probes = new WeakMap<Neighbor, 'sent' | 'answered' | 'refused'>();
  private revision = -1;
  private isNamed = false;
  private namedUntilMs = Number.NEGATIVE_INFINITY;
  private wasPresent = false;

  /** @param onAppeared is called whenever the network gets its first old node. */
  constructor(
    private readonly context: ServiceContext,
    private readonly list: MemberList,
    private readonly links: Links,
    private readonly onAppeared: () => void,
  ) {
    this.lostTimer = context.peer.timers.create(() => this.update());
  }

  has(neighbor: Neighbor): boolean {
    return this.neighbors.has(neighbor);
  }

  get isAnyAnswering(): boolean {
    return [...this.neighbors].some((one) => one.isAnswering || one.kind === 'classic');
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
   * A closing peer cannot wait for the next liveness request. A neighbor is old if it has answered
   * a probe, and at the next call still has not answered the offer on its connection.
   */
  probeUndecided(): void {
    const { context, probes } = this;
    for (const neighbor of this.undecided()) {
      if (probes.get(neighbor) === 'answered' && neighbor.connection !== undefined) {
        this.links.talkOf(neighbor).ignoresOffer = true;
        this.look(neighbor);
      }
      if (probes.has(neighbor)) continue;
      probes.set(neighbor, 'sent');
      context.neighbors.probe(addressOf(neighbor.id), context.peer.limits.stallMs, (outcome) => {
        if (outcome.kind !== 'failed') probes.set(neighbor, 'answered');
        else if (outcome.reason === 'refused') probes.set(neighbor, 'refused');
        else probes.delete(neighbor);
      });
    }
  }

  /** Decides about a neighbor by what it has sent so far. */
  look(neighbor: Neighbor): void {
    if (!this.links.isActive) return;
    const state = this.links.stateOf(neighbor);
    const isOld = state === 'classic' || state === 'lines-only';
    if (isOld === this.neighbors.has(neighbor)) return;
    if (isOld) this.neighbors.add(neighbor);
    else this.neighbors.delete(neighbor);
    this.update();
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.probes.delete(neighbor);
    if (this.neighbors.delete(neighbor))
      this.lostTimer.after(this.context.peer.limits.repairWindowMs);
  }

  /** Must follow each change of the member list. @returns whether old nodes are present. */
  arePresent(): boolean {
    const { runtime, limits } = this.context.peer;
    if (this.revision !== this.list.revision) {
      this.revision = this.list.revision;
      const isBridge = ({ claim }: MemberEntry) => claim.profile.hasOldNeighbor === true;
      const wasNamed = this.isNamed;
      this.isNamed = [...this.list.live].some((one) => isBridge(one) && isLive(one.status));
      // A partition may have taken the old node away together with its neighbor.
      if (wasNamed && !this.isNamed && [...this.list.entries.values()].some(isBridge))
        this.namedUntilMs = runtime.monotonicMs() + limits.repairWindowMs;
    }
    if (!this.isNamed && !this.wasPresent) return false;
    const isPresent = this.isNamed || runtime.monotonicMs() < this.namedUntilMs;
    const hasAppeared = !this.wasPresent;
    this.wasPresent = isPresent;
    if (hasAppeared) this.onAppeared();
    return isPresent;
  }

  /** Warns a user of the maps. */
  warnOfMaps(): void {
    const remedy = 'upgrade the older members, which neither get maps nor pass them on';
    this.context.peer.runtime.record({ event: 'maps-unsupported', remedy });
  }

  private update(): void {
    this.list.setHasOldNeighbor(this.neighbors.size > 0 || this.lostTimer.isSet);
    this.revision = -1;
    this.arePresent();
  }
}
