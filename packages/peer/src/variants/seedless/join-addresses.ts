/**
 * The addresses of `--connect`. A host name stands for all of its addresses. It is resolved with
 * growing pauses, which stay short while the peer needs other peers. The lookups never end, because
 * a new address may belong to a separate part of the network.
 */
import { formatAddress, type NodeId } from '@hearsay/common/address';
import { Backoff } from '@hearsay/common/backoff';
import { withDefaults } from '@hearsay/common/limits';
import { type Contact, formatContact, HostName } from '@hearsay/common/node/host-name';
import type { Timer } from '@hearsay/common/node/timers';
import type { PeerContext } from '../../context.js';
import { SEEDLESS_LIMITS, type SeedlessLimits } from './limits.js';

export interface JoinEvents {
  neighborIds(): Iterable<NodeId>;
  /** A lookup has ended. @param added the addresses that are new. */
  resolved(added: readonly NodeId[]): void;
  /** No name has this address any more, and no neighbor is there. */
  removed(id: NodeId): void;
}

export class JoinAddresses {
  /** The current addresses, without the peer's own. */
  ids: readonly NodeId[];
  private readonly limits: SeedlessLimits;
  private readonly literalIds: readonly NodeId[];
  private readonly names: readonly HostName[];
  /** Addresses that have left their name, but may still belong to a neighbor. */
  private readonly formerIds = new Set<NodeId>();
  private readonly backoff: Backoff;
  private readonly lookupTimer: Timer;
  private readonly pending = new Set<HostName>();
  private needsPeers = true;
  private hasNamedSelf = false;

  constructor(
    private readonly context: PeerContext,
    private readonly contacts: readonly Contact[],
    private readonly events: JoinEvents,
  ) {
    this.limits = withDefaults(SEEDLESS_LIMITS, context.limits);
    this.literalIds = contacts.flatMap((one) => ('ip' in one ? formatAddress(one) : []));
    this.names = contacts.flatMap((one) =>
      'ip' in one ? [] : new HostName(context, one, context.self.ip),
    );
    this.ids = this.currentIds();
    this.backoff = new Backoff(this.limits.refreshBackoffMs, Number.POSITIVE_INFINITY);
    this.lookupTimer = context.timers.create(() => this.resolveAll());
  }

  /** The addresses of each name, including the peer's own. */
  get idsByName(): NodeId[][] {
    return this.names.map(({ addresses }) => addresses.map(formatAddress));
  }

  get isAnswered(): boolean {
    return this.names.every(({ isAnswered }) => isAnswered);
  }

  /** A name without an address may be misspelled, or its members may be yet to start. */
  get missingName(): string | undefined {
    if (this.hasNamedSelf) return undefined;
    return this.names.find(({ addresses }) => addresses.length === 0)?.named.host;
  }

  /** The list as the user gave it. */
  describe(): string[] {
    return this.contacts.map(formatContact);
  }

  start(): void {
    if (this.names.length > 0) this.resolveAll();
  }

  stop(): void {
    this.lookupTimer.clear();
  }

  setNeedsPeers(needsPeers: boolean): void {
    const isNewNeed = needsPeers && !this.needsPeers;
    this.needsPeers = needsPeers;
    if (!isNewNeed || !this.lookupTimer.isSet) return;
    this.backoff.reset();
    this.schedule();
  }

  /** A slow name does not delay the others. */
  private resolveAll(): void {
    this.schedule();
    for (const name of this.names.filter((one) => !this.pending.has(one))) {
      this.pending.add(name);
      name.resolve(() => {
        this.pending.delete(name);
        if (this.lookupTimer.isSet) this.update();
      });
    }
  }

  private schedule(): void {
    const { runtime, settings, random } = this.context;
    const { limits } = this;
    const usualMs = limits.lookupIntervals * settings.livenessIntervalMs;
    const longestMs = this.needsPeers ? Math.min(usualMs, limits.lookupNeededMs) : usualMs;
    const pauseMs = random.jitter(
      this.backoff.next(Math.max(longestMs, limits.refreshBackoffMsMax)),
    );
    // Other peers can cause a need again and again, which must not postpone the lookup.
    const atMs = runtime.monotonicMs() + pauseMs;
    if (atMs <= (this.lookupTimer.atMs ?? atMs)) this.lookupTimer.aboutAfter(pauseMs);
  }

  private update(): void {
    const before = new Set(this.ids);
    this.ids = this.currentIds();
    for (const id of before) this.formerIds.add(id);
    for (const id of this.ids) this.formerIds.delete(id);
    const neighbors = new Set(this.events.neighborIds());
    for (const id of this.formerIds) {
      if (neighbors.has(id)) continue;
      this.formerIds.delete(id);
      this.events.removed(id);
    }
    this.events.resolved(this.ids.filter((id) => !before.has(id)));
  }

  private currentIds(): NodeId[] {
    const { selfId, settings } = this.context;
    const { limits } = this;
    const all = new Set([...this.literalIds, ...this.idsByName.flat()]);
    // With `--advertise`, the peer also has the address on which it listens.
    const listening =
      settings.advertise && formatAddress({ ip: settings.host, port: settings.port });
    for (const id of [selfId, listening ?? selfId]) if (all.delete(id)) this.hasNamedSelf = true;
    return [...all].slice(0, limits.peersPerListMax);
  }
}
