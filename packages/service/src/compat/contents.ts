/**
 * The contents of large messages, as older versions transfer them. A peer that has one, checked
 * against its SHA-256, tells its neighbors; a peer that wants it fetches it from one of them. So it
 * crosses each connection at most once.
 *
 * A peer that wants a content says so to the neighbor that announced it, which then wants it too.
 * So peers without the topic carry it only if they are on the way. If no neighbor offers it, the
 * peer asks all of them, with growing pauses.
 */

import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import { Backoff } from '@hearsay/common/backoff';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { MessageId } from '@hearsay/common/protocol/message';
import { failure, type Result, success } from '@hearsay/common/result';
import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import { Charge } from '../memory/budget.js';
import { type ContentMessage, encodeContentMessage } from '../wire/compat/topic-lines.js';

type TransferFailure = 'sends nothing' | 'too slow' | 'wrong content';

interface Announcement {
  readonly id: MessageId;
  readonly sha256: string;
  readonly size: number;
  readonly author: NodeId;
  /** A content that this peer has from the start has no announcer. */
  readonly announcer?: Neighbor;
  /** This is called once. The content is offered to others only if `done` gets true. */
  onFetched?(data: Buffer, done: (isAccepted: boolean) => void): void;
  onBlockSent?(bytes: number): void;
}

interface Content extends Announcement {
  /** A content is `over` when the validator has refused it, or when it was evicted. */
  state: 'known' | 'wanted' | 'fetching' | 'checking' | 'held' | 'over';
  data: Buffer | undefined;
  /** The content is not evicted before this time. */
  neededUntilMs: number;
  readonly askPause: Backoff;
  readonly holders: Set<Neighbor>;
  readonly askTimer: Timer;
  readonly expiryTimer: Timer;
}

/** A neighbor is banned after it has offered content and sent no block this often in a row. */
const brokenPromisesMax = 3;

export class Contents {
  /** Whether a connection was ever allowed to bring blocks, which are longer than messages. */
  private hasFetched = false;
  private readonly all: BoundedMap<MessageId, Content>;
  /** Each neighbor has its own transfer, so that a slow neighbor delays no others. */
  private readonly transfers = new Map<Neighbor, BlockTransfer>();
  /** This counts the failed transfers in a row, and those of them that brought no block. */
  private readonly failures = new WeakMap<Neighbor, { all: number; empty: number }>();
  private readonly charge: Charge;

  constructor(private readonly context: ServiceContext) {
    this.charge = new Charge(context.memory.shares.retained);
    this.charge.share.owners.push(() => this.heldBytes);
    const { largeMessagesMax } = context.peer.limits;
    this.all = new BoundedMap(largeMessagesMax, (one) =>
      this.forget(one, 'too many large messages'),
    );
  }

  /** Evicts contents that are no longer needed. @returns whether this many more bytes fit. */
  makeRoom(bytes: number): boolean {
    const { runtime, limits } = this.context.peer;
    const retainable = Math.max(limits.contentBytesMax, this.context.memory.retainableBytes);
    let free = Math.min(limits.heldContentBytesMax, retainable) - this.heldBytes;
    for (const content of this.all.values()) {
      if (free >= bytes) break;
      if (content.state !== 'held' || content.neededUntilMs > runtime.monotonicMs()) continue;
      content.state = 'over';
      content.data = undefined;
      free += content.size;
    }
    this.recharge();
    return free >= bytes;
  }

  /** This must follow each change of what is held. */
  private recharge(): void {
    this.charge.set(0, this.heldBytes);
  }

  private get heldBytes(): number {
    let bytes = 0;
    for (const { data, state, size } of this.all.values())
      if (data || state === 'fetching') bytes += size;
    return bytes;
  }

  /**
   * Offers a content that this peer has.
   * @returns a function that allows its eviction: at once if its recipients have had their time.
   */
  addOwn(announcement: Announcement, data: Buffer): (isOver: boolean) => void {
    const content = this.remember(announcement);
    content.data = data;
    content.neededUntilMs = Number.POSITIVE_INFINITY;
    this.offer(content);
    return (isOver) => {
      content.neededUntilMs = 0;
      if (!isOver) this.keep(content);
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

  /** A connection that may bring blocks no longer enforces the limit for other lines. */
  isTooLong(line: string): boolean {
    if (!this.hasFetched || line.startsWith('Block:')) return false;
    return Buffer.byteLength(line) > this.context.peer.limits.messageBytesMax;
  }

  receive(neighbor: Neighbor, message: ContentMessage): void {
    if (message.kind === 'content') return this.receiveNotice(neighbor, message.what, message.id);
    const { id, index, data } = message;
    if (data === undefined) return this.sendBlock(neighbor, id, index);
    const transfer = this.transfers.get(neighbor);
    if (transfer?.content.id === id) transfer.receive(index, data);
  }

  private receiveNotice(neighbor: Neighbor, what: 'Wanted' | 'Held' | 'Gone', id: MessageId): void {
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

  private sendBlock(neighbor: Neighbor, id: MessageId, index: number): void {
    const { contentBlockBytes } = this.context.peer.limits;
    const content = this.all.get(id);
    if (content?.data === undefined || content.state !== 'held') {
      neighbor.forwardByConnection(lineOf('Gone', { id }));
      return;
    }
    const block = content.data.subarray(index * contentBlockBytes, (index + 1) * contentBlockBytes);
    const line = encodeContentMessage({ kind: 'block', id, index, data: block.toString('base64') });
    this.keep(content);
    if (block.length > 0 && neighbor.forwardByConnection(line)) content.onBlockSent?.(block.length);
    else this.context.trust.recordOffence(neighbor, 'too many requests for blocks');
  }

  // One content

  private remember(announcement: Announcement): Content {
    const { limits, timers } = this.context.peer;
    const content: Content = {
      ...announcement,
      state: 'known',
      data: undefined,
      neededUntilMs: 0,
      askPause: new Backoff(limits.contentPauseMs, limits.contentPauseMsMax),
      holders: new Set(),
      askTimer: timers.create(() => this.askAll(content)),
      expiryTimer: timers.create(() => this.forget(content, 'no neighbor has delivered it')),
    };
    // The content is kept for as long as repair may bring its announcement to other peers.
    content.expiryTimer.after(limits.repairWindowMs);
    this.all.set(content.id, content);
    return content;
  }

  private forget(content: Content, reason: string): void {
    const { id, size: bytes, author, state } = content;
    this.all.delete(id);
    this.recharge();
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
    content.askTimer.after(content.askPause.pauseMs);
    if (content.holders.size > 0) this.startTransfers();
    else content.announcer?.forwardByConnection(lineOf('Wanted', content));
  }

  private askAll(content: Content): void {
    const { contentPauseMs } = this.context.peer.limits;
    const grownMs = content.askPause.grow();
    // If a neighbor holds the content, the transfer only waits for its turn or for memory.
    content.askTimer.after(content.holders.size > 0 ? contentPauseMs : grownMs);
    if (content.state !== 'wanted') return;
    if (content.holders.size > 0) this.startTransfers();
    else this.context.sendToPartners(lineOf('Wanted', content));
  }

  private offer(content: Content): void {
    content.state = 'held';
    this.recharge();
    this.keep(content);
    this.context.sendToPartners(lineOf('Held', content), (one) => content.holders.has(one));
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
      this.recharge();
      this.hasFetched = true;
      const hasOther = () =>
        [...content.holders].some((one) => one !== neighbor && !failuresOf(one));
      const { peer } = this.context;
      const transfer = new BlockTransfer(peer, neighbor, content, hasOther, (result) => {
        this.endTransfer(neighbor);
        if (result.ok) this.fetched(transfer, result.value);
        else this.transferFailed(transfer, result.error);
        this.startTransfers();
      });
      this.transfers.set(neighbor, transfer);
    }
  }

  private endTransfer(neighbor: Neighbor): boolean {
    const transfer = this.transfers.get(neighbor);
    if (transfer === undefined) return false;
    transfer.stop();
    transfer.content.state = 'wanted';
    this.recharge();
    return this.transfers.delete(neighbor);
  }

  private fetched({ content, neighbor, startMs }: BlockTransfer, data: Buffer): void {
    const { runtime, log } = this.context.peer;
    const { id, size: bytes } = content;
    const ms = Math.round(runtime.monotonicMs() - startMs);
    log.writeRequired({ event: 'content-fetched', id, bytes, ms, from: neighbor.id });
    this.failures.delete(neighbor);
    content.askTimer.clear();
    content.state = 'checking';
    content.data = data;
    this.recharge();
    content.onFetched?.(data, (isAccepted) => {
      if (isAccepted && content.state === 'checking') return this.offer(content);
      content.state = 'over';
      content.data = undefined;
      this.recharge();
    });
  }

  private transferFailed({ content, neighbor }: BlockTransfer, reason: TransferFailure): void {
    const { log } = this.context.peer;
    log.writeRequired({ event: 'content-failed', id: content.id, reason, from: neighbor.id });
    const { all, empty } = this.failures.get(neighbor) ?? { all: 0, empty: 0 };
    const failures = { all: all + 1, empty: reason === 'sends nothing' ? empty + 1 : 0 };
    this.failures.set(neighbor, failures);
    // The neighbor must offer each content again, so a suspended one fails only once in all.
    for (const { holders } of this.all.values()) holders.delete(neighbor);
    if (reason === 'wrong content') this.context.trust.recordOffence(neighbor, reason, true);
    else if (failures.empty >= brokenPromisesMax) {
      this.context.trust.recordOffence(neighbor, 'promises content and sends none', true);
    }
    if (content.holders.size === 0) this.context.sendToPartners(lineOf('Wanted', content));
  }
}

/**
 * Fetches one content from one neighbor, block by block over its connection. TCP keeps the order
 * and adapts the speed, so a small window of requests is all that is needed.
 */
class BlockTransfer {
  readonly startMs: number;
  private readonly data: Buffer;
  private readonly blockCount: number;
  private readonly timeout: Timer;
  private receivedCount = 0;
  private requestedCount = 0;
  private silentAtMs = 0;

  /** @param hasAlternative whether a slow transfer is worth giving up. */
  constructor(
    private readonly peer: HostContext,
    readonly neighbor: Neighbor,
    readonly content: Content,
    hasAlternative: () => boolean,
    private readonly onEnd: (result: Result<Buffer, TransferFailure>) => void,
  ) {
    const { runtime, limits, timers, connections } = peer;
    this.startMs = runtime.monotonicMs();
    this.data = Buffer.alloc(content.size);
    this.blockCount = Math.ceil(content.size / limits.contentBlockBytes);
    this.timeout = timers.create((nowMs) => {
      if (nowMs < this.silentAtMs && !hasAlternative()) return this.timeout.set(this.silentAtMs);
      onEnd(failure(this.receivedCount === 0 ? 'sends nothing' : 'too slow'));
    });
    const lineBytes = 2 * limits.contentBlockBytes + limits.messageBytesMax;
    if (neighbor.connection) connections.setMessageBytesMax(neighbor.connection, lineBytes);
    this.requestMore();
  }

  /** Only the next block is taken. Any other is left over from an earlier transfer. */
  receive(index: number, base64: string): void {
    if (index !== this.receivedCount) return;
    const { contentBlockBytes } = this.peer.limits;
    const offset = index * contentBlockBytes;
    const block = this.data.subarray(offset, offset + contentBlockBytes);
    const isWhole = block.write(base64, 'base64') === block.length;
    this.receivedCount += 1;
    if (isWhole && this.receivedCount < this.blockCount) return this.requestMore();
    const isRight = isWhole && hash('sha256', this.data, 'hex') === this.content.sha256;
    this.onEnd(isRight ? success(this.data) : failure('wrong content'));
  }

  /** The owner must call this also after the transfer has ended by itself. */
  stop(): void {
    this.timeout.clear();
  }

  private requestMore(): void {
    const { runtime, limits } = this.peer;
    const { id } = this.content;
    const end = Math.min(this.blockCount, this.receivedCount + limits.blockRequestsMax);
    for (; this.requestedCount < end; this.requestedCount += 1) {
      this.neighbor.send(encodeContentMessage({ kind: 'block', id, index: this.requestedCount }));
    }
    const bytes = this.receivedCount * limits.contentBlockBytes;
    const earnedMs = this.startMs + (1_000 * bytes) / limits.contentBytesPerSecondMin;
    this.silentAtMs = runtime.monotonicMs() + limits.blockSilenceMs;
    this.timeout.set(Math.min(this.silentAtMs, earnedMs + limits.blockSilenceMs));
  }
}

function lineOf(what: 'Wanted' | 'Held' | 'Gone', { id }: { id: MessageId }): string {
  return encodeContentMessage({ kind: 'content', what, id });
}
