/**
 * The contents of large messages. A peer that has one, checked against its SHA-256, tells its
 * neighbors; a peer that wants it fetches it from one of them. So it crosses a link at most once.
 *
 * A peer that wants a content says so to the neighbor that announced it, which then wants it too.
 * So peers without the topic carry it only if they are on the way. If no neighbor offers it, the
 * peer asks all of them, with growing pauses.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Timer } from '@hearsay/common/node/timers';
import { encodeAgentMessage } from '@hearsay/common/protocol/agent-message';
import type { MessageId } from '@hearsay/common/protocol/message';
import type { Result } from '@hearsay/common/result';
import type { Neighbor } from '../neighbors/neighbor.js';
import { type AgentContext, sendToPartners } from './agent-context.js';
import { BlockTransfer, type ContentInfo, type TransferFailure } from './block-transfer.js';

export interface Announcement extends ContentInfo {
  readonly author: NodeId;
  /** Undefined for an own message. */
  readonly announcer?: Neighbor;
  /** Called once. The content is offered to others only if `done` gets true. */
  onFetched?(data: Buffer, done: (isAccepted: boolean) => void): void;
  onBlockSent?(bytes: number): void;
}

interface Content extends Announcement {
  /** `over`: refused by the validator, or evicted. */
  state: 'known' | 'wanted' | 'fetching' | 'checking' | 'held' | 'over';
  data: Buffer | undefined;
  /** It is not evicted before this time. */
  neededUntilMs: number;
  pauseMs: number;
  readonly holders: Set<Neighbor>;
  readonly askTimer: Timer;
  readonly expiryTimer: Timer;
}

/** Promises in a row without a single block, after which a neighbor is banned. */
const brokenPromisesMax = 3;

export class Contents {
  /** Whether a connection was ever allowed to bring blocks, which are longer than messages. */
  hasFetched = false;
  /** Oldest first. */
  private readonly all = new Map<MessageId, Content>();
  /** One for each neighbor, so that a slow one delays no others. */
  private readonly transfers = new Map<Neighbor, BlockTransfer>();
  /** Failed transfers in a row, and those of them that brought nothing. */
  private readonly failures = new WeakMap<Neighbor, { all: number; empty: number }>();

  constructor(private readonly context: AgentContext) {}

  /** Evicts contents that are no longer needed. @returns whether this many more bytes fit. */
  makeRoom(bytes: number): boolean {
    const { runtime, limits } = this.context.peer;
    const contents = [...this.all.values()];
    let free = limits.heldContentBytesMax;
    for (const { data, state, size } of contents) if (data || state === 'fetching') free -= size;
    for (const content of contents) {
      if (free >= bytes) break;
      if (content.state !== 'held' || content.neededUntilMs > runtime.monotonicMs()) continue;
      content.state = 'over';
      content.data = undefined;
      free += content.size;
    }
    return free >= bytes;
  }

  /** Offers an own content. @returns a function that allows its eviction. */
  addOwn(announcement: Announcement, data: Buffer): () => void {
    const content = this.remember(announcement);
    content.data = data;
    content.neededUntilMs = Number.POSITIVE_INFINITY;
    this.offer(content);
    return () => {
      content.neededUntilMs = 0;
    };
  }

  add(announcement: Announcement, isWanted: boolean): void {
    const content = this.remember(announcement);
    if (isWanted) this.want(content);
  }

  // Neighbors

  partnerAdded(neighbor: Neighbor): void {
    for (const content of this.all.values()) {
      if (content.state === 'wanted') neighbor.forwardByConnection(lineOf('Wanted', content));
    }
  }

  partnerRemoved(neighbor: Neighbor): void {
    for (const { holders } of this.all.values()) holders.delete(neighbor);
    if (this.endTransfer(neighbor)) this.startTransfers();
  }

  receive(neighbor: Neighbor, what: 'Wanted' | 'Held' | 'Gone', id: MessageId): void {
    const content = this.all.get(id);
    if (content === undefined) return;
    if (what === 'Held') {
      content.holders.add(neighbor);
      if (content.state === 'wanted') this.startTransfers();
    } else if (what === 'Gone') {
      content.holders.delete(neighbor);
      if (this.transfers.get(neighbor)?.content !== content) return;
      this.endTransfer(neighbor);
      this.startTransfers();
    } else if (content.state === 'held') {
      neighbor.forwardByConnection(lineOf('Held', content));
    } else if (content.state === 'known') {
      this.want(content);
    }
  }

  receiveBlock(neighbor: Neighbor, id: MessageId, index: number, base64: string): void {
    const transfer = this.transfers.get(neighbor);
    if (transfer?.content.id === id) transfer.receive(index, base64);
  }

  sendBlock(neighbor: Neighbor, id: MessageId, index: number): void {
    const { contentBlockBytes } = this.context.peer.limits;
    const content = this.all.get(id);
    if (content?.data === undefined || content.state !== 'held') {
      neighbor.forwardByConnection(lineOf('Gone', { id }));
      return;
    }
    const block = content.data.subarray(index * contentBlockBytes, (index + 1) * contentBlockBytes);
    const line = encodeAgentMessage({ kind: 'block', id, index, data: block.toString('base64') });
    this.keep(content);
    if (block.length > 0 && neighbor.forwardByConnection(line)) content.onBlockSent?.(block.length);
    else this.context.recordOffence(neighbor, 'too many requests for blocks');
  }

  // One content

  private remember(announcement: Announcement): Content {
    const { runtime, limits, timers } = this.context.peer;
    if (this.all.size >= limits.largeMessagesMax) {
      const [oldest] = this.all.values();
      this.forget(oldest as Content, 'too many large messages');
    }
    const content: Content = {
      ...announcement,
      state: 'known',
      data: undefined,
      neededUntilMs: 0,
      pauseMs: limits.contentPauseMs,
      holders: new Set(),
      askTimer: timers.create(() => this.askAll(content)),
      expiryTimer: timers.create(() => this.forget(content, 'no neighbor has delivered it')),
    };
    // As long as repair may bring its announcement to others.
    content.expiryTimer.set(runtime.monotonicMs() + limits.repairWindowMs);
    this.all.set(content.id, content);
    return content;
  }

  private forget(content: Content, reason: string): void {
    const { id, size: bytes, author, state } = content;
    this.all.delete(id);
    for (const [neighbor, transfer] of this.transfers) {
      if (transfer.content === content) this.endTransfer(neighbor);
    }
    content.state = 'over';
    content.askTimer.clear();
    content.expiryTimer.clear();
    if (state !== 'wanted' && state !== 'fetching') return;
    this.context.peer.log.write({ event: 'content-missed', id, bytes, reason, author });
  }

  private want(content: Content): void {
    content.state = 'wanted';
    content.askTimer.set(this.context.peer.runtime.monotonicMs() + content.pauseMs);
    if (content.holders.size > 0) this.startTransfers();
    else content.announcer?.forwardByConnection(lineOf('Wanted', content));
  }

  private askAll(content: Content): void {
    const { runtime, limits } = this.context.peer;
    content.pauseMs = Math.min(2 * content.pauseMs, limits.contentPauseMsMax);
    // With a holder, it only waits for its turn or for memory.
    const pauseMs = content.holders.size > 0 ? limits.contentPauseMs : content.pauseMs;
    content.askTimer.set(runtime.monotonicMs() + pauseMs);
    if (content.state !== 'wanted') return;
    if (content.holders.size > 0) this.startTransfers();
    else sendToPartners(this.context, lineOf('Wanted', content));
  }

  private offer(content: Content): void {
    content.state = 'held';
    this.keep(content);
    sendToPartners(this.context, lineOf('Held', content), (one) => content.holders.has(one));
  }

  private keep(content: Content): void {
    const { runtime, limits } = this.context.peer;
    const untilMs = runtime.monotonicMs() + limits.contentPauseMs;
    content.neededUntilMs = Math.max(content.neededUntilMs, untilMs);
  }

  // Transfers

  private startTransfers(): void {
    const failuresOf = (neighbor: Neighbor) => this.failures.get(neighbor)?.all ?? 0;
    for (const content of this.all.values()) {
      if (content.state !== 'wanted') continue;
      const free = [...content.holders].filter((neighbor) => !this.transfers.has(neighbor));
      const [neighbor] = free.sort((a, b) => failuresOf(a) - failuresOf(b));
      if (neighbor === undefined || !this.makeRoom(content.size)) continue;
      content.state = 'fetching';
      this.hasFetched = true;
      const hasOther = () =>
        [...content.holders].some((one) => one !== neighbor && !failuresOf(one));
      const { peer } = this.context;
      const transfer = new BlockTransfer(peer, neighbor, content, hasOther, (result) => {
        this.endTransfer(neighbor);
        this.transferEnded(content, transfer, result);
        this.startTransfers();
      });
      this.transfers.set(neighbor, transfer);
    }
  }

  private endTransfer(neighbor: Neighbor): boolean {
    const transfer = this.transfers.get(neighbor);
    if (transfer === undefined) return false;
    transfer.stop();
    (transfer.content as Content).state = 'wanted';
    return this.transfers.delete(neighbor);
  }

  private transferEnded(
    content: Content,
    { neighbor, startMs }: BlockTransfer,
    result: Result<Buffer, TransferFailure>,
  ): void {
    const { runtime, log } = this.context.peer;
    if (!result.ok) return this.transferFailed(content, neighbor, result.error);
    const { id, size: bytes } = content;
    const ms = Math.round(runtime.monotonicMs() - startMs);
    log.writeRequired({ event: 'content-fetched', id, bytes, ms, from: neighbor.id });
    this.failures.delete(neighbor);
    content.askTimer.clear();
    content.state = 'checking';
    content.data = result.value;
    content.onFetched?.(result.value, (isAccepted) => {
      if (isAccepted && content.state === 'checking') return this.offer(content);
      content.state = 'over';
      content.data = undefined;
    });
  }

  private transferFailed(content: Content, neighbor: Neighbor, reason: TransferFailure): void {
    const { log } = this.context.peer;
    log.writeRequired({ event: 'content-failed', id: content.id, reason, from: neighbor.id });
    const { all, empty } = this.failures.get(neighbor) ?? { all: 0, empty: 0 };
    const failures = { all: all + 1, empty: reason === 'sends nothing' ? empty + 1 : 0 };
    this.failures.set(neighbor, failures);
    // It must promise again: a neighbor that is only suspended then fails once, not for each.
    for (const { holders } of this.all.values()) holders.delete(neighbor);
    if (reason === 'wrong content') this.context.recordOffence(neighbor, reason, true);
    else if (failures.empty >= brokenPromisesMax) {
      this.context.recordOffence(neighbor, 'promises content and sends none', true);
    }
    if (content.holders.size === 0) sendToPartners(this.context, lineOf('Wanted', content));
  }
}

function lineOf(what: 'Wanted' | 'Held' | 'Gone', { id }: { id: MessageId }): string {
  return encodeAgentMessage({ kind: 'content', what, id });
}
