/**
 * This peer's copy of the maps, with all that follows from a change of it: the memory is charged,
 * the watchers are told, and the data file grows. Only this class changes the replica.
 */

import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { JournalWriter } from '@hearsay/common/node/journal';
import type { ServiceContext } from '../context.js';
import { isLive } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import { Charge } from '../memory/budget.js';
import type { Delta, WriterName } from '../wire/map-delta.js';
import { deltaText, type MapStore, replicaText } from './map-file.js';
import { type Change, Replica, type Writer } from './replica.js';

/** The data file is not rewritten for fewer outdated characters than this. */
const outdatedCharactersMin = 1_000_000;

export class MapCopy {
  readonly replica: Replica;
  /** Whether the peer has started with entries from its data file. */
  readonly isRestored: boolean;
  readonly journal: JournalWriter | undefined;
  readonly charge: Charge;
  /** The ephemeral entries of these members must be fetched if they turn out to live. */
  readonly absent: BoundedMap<NodeId, true>;
  private readonly watchers = new Map<(changes: Change[]) => void, (map: string) => boolean>();

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    store: MapStore | undefined,
  ) {
    const { peer, memory } = context;
    const replica = store?.data ?? new Replica(peer.limits);
    this.replica = replica;
    this.isRestored = replica.count > 0;
    this.charge = new Charge(memory.shares.maps);
    this.charge.set(replica.memoryBytes);
    this.absent = new BoundedMap(peer.limits.memberPeersMax);
    this.journal =
      store &&
      new JournalWriter(peer, store.file, {
        text: () => replicaText(this.withPastHorizon()),
        isWorthRewriting: (appended) => appended > replica.bytes + outdatedCharactersMin,
      });
  }

  /** @returns a function that removes the listener. */
  watch(isWanted: (map: string) => boolean, listener: (changes: Change[]) => void): () => void {
    this.watchers.set(listener, isWanted);
    return () => this.watchers.delete(listener);
  }

  /** The replica, for a caller that is about to read its horizon. */
  withPastHorizon(): Replica {
    if (this.replica.horizon > 0) this.replica.lowerHorizon(this.stampNow());
    return this.replica;
  }

  /** The ephemeral entries of a member that does not live are ignored. */
  accepts({ author, holder }: WriterName): boolean {
    if (holder === undefined || holder === this.holderAt(author)) return true;
    this.absent.set(author, true);
    return false;
  }

  /** Names the live process at an address, if there is one. */
  holderAt(address: NodeId): string | undefined {
    const { peer, run } = this.context;
    if (address === peer.selfId) return `${address}/${run}`;
    const entry = this.members.list.entries.get(address);
    return entry && isLive(entry.status) ? `${address}/${entry.claim.profile.run}` : undefined;
  }

  merge(delta: Delta): void {
    const { changes, evictions } = this.replica.merge(delta, () => this.stampNow());
    for (const eviction of evictions)
      this.context.peer.log.write({ event: 'maps-full', ...eviction });
    this.changed(changes);
  }

  drop(writer: Writer): void {
    this.changed(this.replica.drop(writer));
  }

  save(delta: Delta): void {
    if (delta.parts.some(({ writer }) => writer.holder === undefined))
      this.journal?.append(deltaText(delta));
  }

  private changed(changes: readonly Change[]): void {
    this.charge.set(this.replica.memoryBytes);
    for (const [tell, isWanted] of this.watchers) {
      const wanted = changes.filter(({ write }) => isWanted(write.map));
      if (wanted.length > 0) tell(wanted);
    }
  }

  private stampNow(): number {
    return Math.floor(1_000 * this.members.clocks.latestMs);
  }
}
