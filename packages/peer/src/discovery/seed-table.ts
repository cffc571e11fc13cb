/**
 * The seeds of a peer in a random order, and their merged lists. This class answers what the other
 * parts of the peer ask about them. `SeedDiscovery` adds the assignment's rules.
 */
import { formatEndpoint, type NodeId } from '@hearsay/common/address';
import type { LivenessRequest } from '@hearsay/common/protocol/message';
import type { PeerContext } from '../context.js';
import { confirmedIds, type DiscoveryEvents } from '../neighbors/discovery.js';
import type { ListRefresh } from './list-refresh.js';
import type { MergedPeerList } from './peer-lists.js';
import type { Registration, RegistrationState } from './registration.js';

export abstract class SeedTable {
  readonly usesSeeds = true;
  abstract readonly needed: number;
  protected abstract readonly registrations: readonly Registration[];
  protected abstract readonly refresh: ListRefresh;
  protected abstract readonly mergedList: MergedPeerList;
  /** The known peers while fewer seeds than a majority answered. */
  private minorityList: ReadonlySet<NodeId> | undefined;
  /** Whether any seed has said that the seeds decide by majority. */
  private comparesLists = false;

  constructor(
    protected readonly context: PeerContext,
    protected readonly peer: DiscoveryEvents,
  ) {}

  get knownPeers(): readonly NodeId[] {
    return this.mergedList.ids;
  }

  knows(id: NodeId): boolean {
    return this.mergedList.has(id);
  }

  get listsToCompare(): readonly (readonly NodeId[])[] {
    return this.comparesLists ? this.mergedList.lists : [];
  }

  /** Only a Hearsay seed can be asked again; a classic seed sends its list once. */
  get canRefresh(): boolean {
    return this.registrations.some(({ kind }) => kind === 'hearsay');
  }

  get rejectsTag(): boolean {
    return !this.canRefresh && this.registrations.some(({ readsPlainLines }) => readsPlainLines);
  }

  get seeds(): readonly NodeId[] {
    return this.registrations.map(({ seed }) => seed);
  }

  get registeredSeeds(): readonly NodeId[] {
    return this.inState('registered').map(({ seed }) => seed);
  }

  describe(): string[] {
    const lines = this.registrations.map(describeRegistration);
    return [`${this.registeredSeeds.length} registered, ${this.needed} needed`, ...lines];
  }

  withNewLists(callback: () => void): void {
    this.refresh.withNewLists(callback);
  }

  setNeedsPeers(needsPeers: boolean): void {
    this.refresh.setNeedsPeers(needsPeers);
  }

  refreshSoon(): void {
    this.refresh.refreshSoon();
  }

  probedBy({ ip, port }: LivenessRequest): readonly NodeId[] {
    const name = formatEndpoint(ip, port);
    const named = this.registrations.filter(({ seed }) =>
      port === undefined ? seed.startsWith(`${name}:`) : seed === name,
    );
    for (const registration of named) registration.probed();
    return named.filter(({ state }) => state === 'registered').map(({ seed }) => seed);
  }

  resetAfterPause(): void {
    for (const registration of this.registrations) registration.resetAfterPause();
  }

  /** A seed runs with `--decide majority`. */
  majorityOffered(): void {
    this.comparesLists = true;
    this.peer.majorityOffered();
  }

  protected inState(...states: readonly RegistrationState[]): Registration[] {
    return this.registrations.filter(({ state }) => states.includes(state));
  }

  /**
   * During a partition, peers may join on both sides and find enough neighbors there. Afterwards
   * all seeds list all of them, but no peer would look for others. So some are tried now.
   */
  protected connectAcrossPartition(hasMajority: boolean): void {
    if (!hasMajority) this.minorityList ??= new Set(this.knownPeers);
    const minorityList = this.minorityList;
    if (!hasMajority || minorityList === undefined) return;
    this.minorityList = undefined;
    const found = this.knownPeers.filter((id) => !minorityList.has(id));
    const confirmed = confirmedIds(this.listsToCompare);
    const preferred = found.filter((id) => confirmed.has(id));
    this.peer.foundAfterPartition(preferred.length > 0 ? preferred : found);
  }
}

/** The count includes this peer, as the seed's own list does. */
function describeRegistration(registration: Registration): string {
  const { seed, state, kind, peerList, isRefreshing } = registration;
  if (state !== 'registered') return `${seed}  ${state}`;
  const line = `${seed}  registered  ${kind}  lists ${peerList.ids.length}`;
  if (kind !== 'hearsay') return `${line} (when this peer registered)`;
  return isRefreshing ? `${line} (an older list: it has not answered yet)` : line;
}
