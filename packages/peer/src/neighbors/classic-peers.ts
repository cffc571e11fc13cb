/**
 * Remembers which other peers are classic programs, which know none of Hearsay's extensions, and
 * chooses the form in which to approach them.
 */
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { PeerContext } from '../context.js';
import type { Discovery } from './discovery.js';
import type { FirstContactOptions } from './first-contact.js';
import type { Neighbor } from './neighbor.js';

export class ClassicPeers {
  /**
   * Classic peers that have sent a connect request, and no liveness reply since. They list this
   * peer whatever became of the request, and would list it twice after a request of its own.
   */
  readonly requesters: BoundedMap<NodeId, true>;
  /** Peers whose last connection began with a line without the Hearsay tag. */
  private readonly untagged: BoundedMap<NodeId, true>;
  /** When each peer has last sent a connect request with the tag, which only Hearsay does. */
  private readonly taggedMs: BoundedMap<NodeId, number>;

  constructor(
    private readonly context: PeerContext,
    private readonly discovery: Discovery,
  ) {
    this.requesters = new BoundedMap(context.limits.candidateBackoffsMax);
    this.untagged = new BoundedMap(context.limits.candidateBackoffsMax);
    this.taggedMs = new BoundedMap(context.limits.candidateBackoffsMax);
  }

  recordForm(id: NodeId, isPlainLine: boolean): void {
    if (isPlainLine) this.untagged.setNewest(id, true);
    else this.untagged.delete(id);
  }

  recordTaggedRequest(id: NodeId): void {
    this.taggedMs.setNewest(id, this.context.runtime.monotonicMs());
  }

  expectedFormAt(id: NodeId, wasNeighbor: boolean): FirstContactOptions['expectedForm'] {
    const { refusesClassic, overlay } = this.context.settings;
    if (refusesClassic || overlay === 'mesh') return 'taggedLine';
    if (this.untagged.has(id) || this.discovery.rejectsTag) return 'plainLine';
    return wasNeighbor ? 'taggedLine' : undefined;
  }

  /** A program that rejects the tag may fail on an offer of extensions too. */
  mustOfferFirst({ id, isDialedByUs }: Neighbor): boolean {
    return isDialedByUs && this.untagged.has(id);
  }

  /**
   * A Hearsay peer also drops the tag if its first request gets no answer, as from a frozen peer.
   * When it gives up, it closes both connections without a word, like a classic program.
   */
  mayBeClassic({ id, hasAnswered }: Neighbor): boolean {
    const { settings, runtime, limits } = this.context;
    const taggedMs = this.taggedMs.get(id) ?? -Infinity;
    if (runtime.monotonicMs() < taggedMs + limits.connectAnswerMs) return false;
    return !settings.refusesClassic && this.untagged.has(id) && !hasAnswered;
  }
}
