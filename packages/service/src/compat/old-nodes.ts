/**
 * Finds out whether the network has nodes without streams: older versions and classic programs.
 * Each of them is next to a newer peer or behind another old node, and that peer says so in its
 * member record. A lost old node still counts for as long as repair could bring it messages.
 */
import { addressOf } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import { isLive, type MemberEntry } from '../members/member-entry.js';
import type { MemberList } from '../members/member-list.js';
import type { Streams } from '../streams/streams.js';

export class OldNodes {
  private readonly neighbors = new Set<Neighbor>();
  /** This runs while an old neighbor that was lost still counts. */
  private readonly lostTimer: Timer;
  private readonly probes = new WeakMap<Neighbor, 'sent' | 'answered' | 'ignores' | 'refused'>();
  private revision = -1;
  private isNamed = false;
  private namedUntilMs = Number.NEGATIVE_INFINITY;
  private wasPresent = false;

  /** @param onAppeared is called whenever the network gets its first old node. */
  constructor(
    private readonly context: ServiceContext,
    private readonly list: MemberList,
    private readonly streams: Streams,
    private readonly onAppeared: () => void,
  ) {
    this.lostTimer = context.peer.timers.create(() => this.update());
  }

  get arePresent(): boolean {
    return this.check();
  }

  has(neighbor: Neighbor): boolean {
    return this.neighbors.has(neighbor);
  }

  get isAnyAnswering(): boolean {
    return [...this.neighbors].some((one) => one.isAnswering || one.kind === 'classic');
  }

  /** The neighbors without a channel that may still get one. */
  undecided(): Neighbor[] {
    const { context, streams, probes } = this;
    return [...context.neighbors.list()].filter(
      (one) =>
        !(streams.senders.has(one) || this.has(one) || context.closing.has(one)) &&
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
        probes.set(neighbor, 'ignores');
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
    const { streams, context } = this;
    if (!streams.isActive) return;
    const offersOnlyAgent = context.partners.has(neighbor) && !streams.senders.has(neighbor);
    const isOld = neighbor.kind === 'classic' || offersOnlyAgent || this.hasIgnoredOffer(neighbor);
    if (isOld === this.neighbors.has(neighbor)) return;
    if (isOld) this.neighbors.add(neighbor);
    else this.neighbors.delete(neighbor);
    this.update();
  }

  /** Whether a neighbor has answered a later request, but not the offer of `streams`. */
  private hasIgnoredOffer(neighbor: Neighbor): boolean {
    const offeredMs = this.streams.offeredMs.get(neighbor) ?? Infinity;
    // An earlier answer may have been on its way when the offer was sent.
    const lateMs = offeredMs + this.context.peer.settings.livenessIntervalMs / 2;
    const hasAnswered = neighbor.answeredMs > lateMs || this.probes.get(neighbor) === 'ignores';
    return !this.streams.senders.has(neighbor) && hasAnswered;
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.probes.delete(neighbor);
    if (this.neighbors.delete(neighbor))
      this.lostTimer.after(this.context.peer.limits.repairWindowMs);
  }

  /** Must follow each change of the member list. @returns whether old nodes are present. */
  check(): boolean {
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
    this.check();
  }
}
