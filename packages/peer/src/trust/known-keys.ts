/**
 * The keys of other peers, trusted on first use (with TLS). The first key that answers at a dialed
 * address is accepted; later another key is refused there. An announced address counts only once
 * the key has answered at it. And a known key that answers at another address counts as moved only
 * if its owner announced that address: anyone can run a port that leads to another peer.
 *
 * Each key has one address, and each address one key. If there are too many, the newest are
 * evicted, so that a flood of new names does not remove older ones.
 *
 * In a closed network the secret or the certificate authority has admitted every key, so none of
 * these rules apply. Keys may then change with each restart, and several peers may share one.
 */
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Limits } from '@hearsay/common/limits';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import type { RateLimitedLog } from '@hearsay/common/node/rate-limited-log';
import type { KeyRefusal } from '@hearsay/common/reasons';

export interface KnownKeysOptions {
  readonly log: RateLimitedLog;
  readonly limits: Limits;
  /** Undefined without TLS. Then every node is accepted. */
  readonly ownFingerprint: Fingerprint | undefined;
  readonly isClosed?: boolean;
  readonly peerStore: PeerStore | undefined;
  /** Finds the connected neighbor with a key. Any other node with that key has a copy of it. */
  readonly neighborWithKey: (fingerprint: Fingerprint) => NodeId | undefined;
  readonly moved: (from: NodeId, to: NodeId) => void;
  /** Two keys sign messages in the name of an address that was not verified yet. */
  readonly addressDisputed: (id: NodeId) => void;
}

/** The reason is also sent to the refused peer; `mend` tells this peer's user what to do. */
type KeyConflict = { reason: KeyRefusal; mend: string; known?: Fingerprint };

export class KnownKeys {
  /** Oldest first. */
  private readonly keys = new Map<NodeId, Fingerprint>();
  private readonly addresses = new Map<Fingerprint, NodeId>();
  /** Addresses that the owners of keys announced. */
  private readonly claimedAddresses: BoundedMap<Fingerprint, NodeId>;
  /** The first key that signed for an address that was not verified yet. */
  private readonly firstSigners: BoundedMap<NodeId, Fingerprint>;
  /** The last logged refusal, because refused addresses are tried again and again. */
  private readonly loggedRefusals: BoundedMap<NodeId, Fingerprint>;

  constructor(private readonly options: KnownKeysOptions) {
    this.claimedAddresses = new BoundedMap(options.limits.rememberedPeersMax);
    this.firstSigners = new BoundedMap(options.limits.rememberedPeersMax);
    this.loggedRefusals = new BoundedMap(options.limits.rememberedPeersMax);
    for (const { id, fingerprint } of options.peerStore?.peers ?? []) {
      if (fingerprint !== undefined) this.set(id, fingerprint);
    }
  }

  get ids(): Iterable<NodeId> {
    return this.keys.keys();
  }

  keyAt(id: NodeId): Fingerprint | undefined {
    return this.keys.get(id);
  }

  addressOf(fingerprint: Fingerprint | undefined): NodeId | undefined {
    return fingerprint === undefined ? undefined : this.addresses.get(fingerprint);
  }

  isVerified(id: NodeId): boolean {
    const { ownFingerprint, isClosed } = this.options;
    return ownFingerprint === undefined || isClosed === true || this.keys.has(id);
  }

  /** Whether this peer or a connected neighbor has the key. */
  isInUse(fingerprint: Fingerprint | undefined): boolean {
    const { ownFingerprint, neighborWithKey } = this.options;
    if (fingerprint === undefined) return false;
    return fingerprint === ownFingerprint || neighborWithKey(fingerprint) !== undefined;
  }

  /** Remembers the address that the owner of a key has announced. */
  recordClaim(id: NodeId, fingerprint: Fingerprint | undefined): void {
    if (fingerprint === undefined) return;
    this.claimedAddresses.setNewest(fingerprint, id);
    if (this.options.isClosed && this.keys.get(id) !== fingerprint) this.save(id, fingerprint);
  }

  /** Records the key that answers at a dialed address, or returns why that key is refused. */
  acceptDialed(id: NodeId, fingerprint: Fingerprint | undefined): KeyRefusal | undefined {
    const refusal = this.refusalReason(id, fingerprint);
    if (refusal !== undefined || fingerprint === undefined || this.options.isClosed) return refusal;
    const previousId = this.addresses.get(fingerprint);
    // If the key's owner did not announce this address, the port merely forwards to that peer.
    const hasMoved = previousId !== undefined && this.claimedAddresses.get(fingerprint) === id;
    if (previousId === id || (previousId !== undefined && !hasMoved)) return undefined;
    if (hasMoved) this.forget(previousId);
    this.save(id, fingerprint);
    if (hasMoved) this.options.moved(previousId, id);
    return undefined;
  }

  private save(id: NodeId, fingerprint: Fingerprint): void {
    const { peerStore, limits } = this.options;
    const replaced = this.keys.get(id);
    if (replaced !== undefined) this.addresses.delete(replaced);
    else if (this.keys.size >= limits.rememberedPeersMax) this.evictNewest();
    this.set(id, fingerprint);
    peerStore?.savePeer({ id, fingerprint });
  }

  /** Undefined if the key may belong to the node at that address. */
  refusalReason(id: NodeId, fingerprint: Fingerprint | undefined): KeyRefusal | undefined {
    if (fingerprint === undefined || this.options.isClosed) return undefined;
    const conflict = this.conflictOf(id, fingerprint);
    if (conflict !== undefined && this.loggedRefusals.get(id) !== fingerprint) {
      this.loggedRefusals.setNewest(id, fingerprint);
      // This event has a high limit of its own, so that a flood of others cannot hide it.
      this.options.log.writeRequired({ event: 'key-refused', peer: id, ...conflict, fingerprint });
    }
    return conflict?.reason;
  }

  private conflictOf(id: NodeId, fingerprint: Fingerprint): KeyConflict | undefined {
    if (fingerprint === this.options.ownFingerprint) {
      return { reason: "it uses this peer's own key", mend: 'each peer needs its own' };
    }
    const known = this.keys.get(id);
    if (known !== undefined && known !== fingerprint) {
      const reason = 'another key is known there: use its --key, or another port';
      return {
        reason,
        mend: `if its key was replaced, type /forget ${id} or run hearsay forget ${id}`,
        known,
      };
    }
    const neighborId = this.options.neighborWithKey(fingerprint);
    if (neighborId === undefined || neighborId === id) return undefined;
    const mend = 'if these are two peers, give each its own key';
    return { reason: `${neighborId} has the same key`, mend };
  }

  /**
   * Whether a key may sign messages in the name of an address. Without a verified key, the first
   * one may, until another key signs too.
   */
  maySignFor(id: NodeId | undefined, fingerprint: Fingerprint | undefined): boolean {
    if (fingerprint === undefined || id === undefined || this.options.isClosed) return true;
    const found = this.keys.get(id);
    if (found !== undefined) return found === fingerprint;
    // A neighbor that cannot be dialed is known only by its connection.
    if (this.options.neighborWithKey(fingerprint) === id) return true;
    const isFirst = this.firstSigners.getOrInsertComputed(id, () => fingerprint) === fingerprint;
    if (!isFirst) this.options.addressDisputed(id);
    return isFirst;
  }

  /** False if no key was known. */
  forget(id: NodeId): boolean {
    const hadSigner = this.firstSigners.delete(id);
    const fingerprint = this.keys.get(id);
    if (fingerprint === undefined) return hadSigner;
    this.keys.delete(id);
    this.addresses.delete(fingerprint);
    this.loggedRefusals.delete(id);
    this.options.peerStore?.removePeer(id);
    return true;
  }

  /** Evicts the newest peer that is not connected. */
  private evictNewest(): void {
    const absent = ([, fingerprint]: [NodeId, Fingerprint]) =>
      this.options.neighborWithKey(fingerprint) === undefined;
    const [last] = [...this.keys].findLast(absent) ?? [];
    if (last !== undefined) this.forget(last);
  }

  private set(id: NodeId, fingerprint: Fingerprint): void {
    this.keys.set(id, fingerprint);
    this.addresses.set(fingerprint, id);
    this.firstSigners.delete(id);
  }
}
