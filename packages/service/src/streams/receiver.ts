/** Checks the batches and positions that neighbors send, and adds them to their streams. */

import type { Neighbor } from '@hearsay/common/node/service';
import { closedBy } from '@hearsay/common/options/node-options';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { readSigned, type SignedText } from '@hearsay/common/signatures';
import { clockToleranceMs } from '../clock.js';
import type { ServiceContext } from '../context.js';
import { refusedOnTheWay } from '../delivery/received-batch.js';
import type { HostContext } from '../host-context.js';
import type { Link } from '../link/link.js';
import { type Batch, decodeBatch, decodeHeader, type Entry, idOf } from '../wire/batch.js';
import {
  type Base,
  type Data,
  type End,
  joinedOf,
  type Pass,
  type StreamKey,
  streamKeyOf,
} from '../wire/stream-message.js';
import { anyTopic, countedTopicsOf, type Outline } from '../wire/topic-outline.js';
import { linkToAuthorOf } from './authors.js';
import type { Past } from './past.js';
import type { Source, Supplier } from './source.js';
import type { Arrived, Stream } from './stream.js';
import type { Streams } from './streams.js';

type Claim = Pick<Base, 'next' | 'proof'>;

const wantsReceipt = (entry: Entry | undefined) => entry?.wantsReceipt;

export class Receiver {
  private readonly peer: HostContext;
  private readonly isClosed: boolean;
  private readonly isSigned: boolean;

  constructor(
    private readonly service: ServiceContext,
    private readonly streams: Streams,
  ) {
    this.peer = service.peer;
    this.isSigned = service.signer !== undefined;
    this.isClosed = closedBy(service.peer.settings) !== undefined;
  }

  /** @returns why the frame was dropped, if the neighbor is to blame. */
  receiveData(link: Link, message: Data, part: Buffer): string | undefined {
    const { limits } = this.peer;
    const { transfers } = this.streams;
    if (message.more !== true && message.offset === 0) {
      if (transfers.hasBeenUsed) transfers.end(link, message);
      return this.receiveBatch(link, message, part, false);
    }
    const transfer = transfers.add(link, message, part);
    if (transfer.bytes > limits.largeMessageBytesMax + limits.frameBytesMax) {
      transfers.end(link, transfer);
      return 'too long';
    }
    if (message.more !== true)
      return this.receiveBatch(link, message, joinedOf(transfer.parts), transfer.isResumed);
    return void this.streams.table.find(message.stream)?.source.brings(link, message.last);
  }

  private receiveBatch(link: Link, data: Data, bytes: Buffer, isResumed: boolean) {
    const known = this.streams.table.find(data.stream);
    const source = known?.source;
    const isOlder = source?.isBackfilling === true && data.last < (known?.stream.log.first ?? 0);
    const older = isOlder ? source.olderFrom(link) : undefined;
    const stream = older ?? known?.stream;
    // The batch was on its way when this peer changed its source.
    if (data.last < (stream?.position.next ?? 0)) return undefined;
    if (!stream || !source || stream.position.kind === 'unknown')
      return void this.refuseUnasked(link, data.stream, data.last);
    const { neighbor } = link;
    const isTrusted = this.isClosed && neighbor.id === stream.author && !isResumed;
    const batch = decodeBatch(bytes, this.isSigned, isTrusted ? 'author' : 'relay');
    if (batch?.author !== stream.author || batch.run !== stream.run)
      return isResumed ? void source.dropped(link, data.last) : 'malformed batch';
    const { entries } = batch;
    const isNext = batch.first <= stream.position.next && batch.last >= stream.position.next;
    if (isNext && data.refused && !older && !source.acceptLoss(link, 'refused')) return undefined;
    if (!isNext) return void this.dropEarly(link, stream, source, data.last);
    const proof = this.isSigned ? this.service.readSigned(batch.header) : undefined;
    if (this.isSigned && !this.verify(stream, batch, proof, neighbor))
      return void source.dropped(link, data.last);
    source.brought(link, bytes.length);
    const refused = data.refused?.filter((index) => index < entries.length);
    const refusals = refused && new Map(refused.map((index) => [index, refusedOnTheWay]));
    this.add(link, stream, data.ageMs, { batch, bytes, refusals, signer: proof?.signer });
    return undefined;
  }

  /**
   * The frames behind a refused `pass` come again too, and precede any later subscription as well.
   * A busy process reads many of them at once, and may subscribe again before it reads the answer.
   */
  private dropEarly(link: Link, stream: Stream, source: Source, last: number): void {
    if (link === source.selectingAuthor) stream.reader?.resendExtended(last);
    source.dropped(link, last);
  }

  /** An author begins to send unasked. It must stop if this peer was not ready. */
  private refuseUnasked(link: Link, key: StreamKey, last: number): void {
    const source = this.streams.table.find(key)?.source;
    if (source?.current?.link === link) source.dropped(link, last);
    else link.send({ type: 'notes', notes: [[key, 0, 0, true]] });
  }

  private add(
    link: Link,
    stream: Stream,
    ageMs: number,
    fields: Pick<Arrived, 'batch' | 'bytes' | 'refusals' | 'signer' | 'passed'>,
  ): void {
    const { batch, bytes, refusals, signer, passed } = fields;
    const { acknowledgements, intake } = this.streams;
    const { neighbor } = link;
    acknowledgements.charge(link, batch.entries.length);
    // The author reports its progress from the acknowledgements, so this one precedes the receipt.
    if (batch.entries.some(wantsReceipt)) acknowledgements.acknowledge(link);
    // A relay's age leaves out the delays of earlier links, so only the author's tells this time.
    if (neighbor.id === stream.author) link.frameWrittenAt(batch.sentAt + ageMs);
    const arrivedMs = link.connection.lastActiveMs;
    intake.add(stream, {
      batch,
      idAt: stream.idAt,
      bytes,
      passed,
      arrivedMs,
      publishedMs: arrivedMs - ageMs,
      from: neighbor.id,
      signer,
      neighbor,
      refusals,
      link,
      isJudged: false,
      serial: 0,
    });
  }

  /** @param bytes an excerpt, or nothing. */
  receivePass(link: Link, pass: Pass, bytes: Buffer): string | undefined {
    const { neighbor } = link;
    const { from, next, ageMs } = pass;
    const { stream, source } = this.streams.table.find(pass.stream) ?? {};
    if (!stream || stream.position.kind === 'unknown')
      return void this.refuseUnasked(link, pass.stream, next - 1);
    if (source?.current?.link !== link || source.olderFrom(link)) return undefined;
    if (neighbor.id !== stream.author || from > next) return 'pass without authority';
    if (next < stream.position.next) return undefined;
    if (from > stream.position.next) return void this.dropEarly(link, stream, source, next - 1);
    const isExcerpt = bytes.length > 0;
    const batch = isExcerpt ? decodeBatch(bytes, this.isSigned, 'excerpt') : undefined;
    if (isExcerpt && (batch?.form !== 'Batch' || batch.first !== from || batch.last + 1 !== next))
      return 'malformed batch';
    const proof = batch?.header ?? pass.proof;
    if (from < next && !this.isOwnWord(stream, { next, proof }, neighbor))
      return 'position without proof';
    source.brings(link, next - 1);
    const topics = pass.topics ?? countedTopicsOf(pass) ?? anyTopic;
    if (from < next && this.requestResend(stream, source.current, pass, topics)) return undefined;
    source.brought(link, bytes.length);
    const nowMs = this.peer.runtime.monotonicMs();
    const { totals, counts, since, version } = pass;
    const [firstMs, lastMs] = [nowMs - pass.firstAgeMs, nowMs - ageMs];
    const passed = { next, totals, counts, since, proof, firstMs, lastMs, topics, version };
    stream.identifyAuthor(this.streams.members.runAt(stream.author));
    const signer = this.isSigned ? neighbor.fingerprint : undefined;
    if (batch === undefined || next === stream.position.next) {
      stream.pass(passed);
      this.streams.intake.advance(stream);
    } else this.add(link, stream, ageMs, { batch, bytes, refusals: undefined, signer, passed });
    if (counts !== undefined && stream.log.open) link.send({ type: 'retell', stream: stream.key });
    return undefined;
  }

  /** The body of an excerpt has no signature, so the key of the connection must be the author's. */
  private isOwnWord(stream: Stream, position: Claim, neighbor: Neighbor): boolean {
    if (this.provenTime(stream, position, neighbor) === undefined) return false;
    return !this.isSigned || readSigned(position.proof ?? '')?.signer === neighbor.fingerprint;
  }

  /** Asks for left-out messages again if this peer may need them. @returns whether it has asked. */
  private requestResend(stream: Stream, author: Supplier, pass: Pass, topics: Outline): boolean {
    const { topicLists, keeper } = this.streams;
    const { reader } = stream;
    const whole = keeper.needsWhole(stream) || undefined;
    if (!reader?.mayNeed(pass.next - 1, topics, pass.version) && !whole) return false;
    reader?.resendRequested(author.last);
    topicLists.flush();
    author.link.send({ type: 'retell', stream: stream.key, from: stream.position.next, whole });
    return true;
  }

  /** Logs a forged batch. @returns whether the batch is genuine. */
  private verify(
    { idAt }: Stream,
    batch: Batch,
    proof: SignedText | undefined,
    neighbor: Neighbor,
  ): boolean {
    const { author } = batch;
    const reason = this.service.forgeryReasonOf(proof, author, neighbor);
    if (reason === undefined) return true;
    const id = messageIdOf(idOf(batch, 0, idAt));
    this.peer.log.write({ event: 'message-refused', id, reason, author, from: neighbor.id });
    return false;
  }

  receiveBase(link: Link, base: Base): string | undefined {
    const { stream: live, source } = this.streams.table.find(base.stream) ?? {};
    const older = source?.olderFrom(link);
    const stream = older ?? live;
    const { next, proof, ageMs = Infinity, streamAgeMs } = base;
    if (!stream || source?.current?.link !== link) return undefined;
    // This corrects the beginning of the transfer that the backfill has replaced.
    if (older && base.start) return undefined;
    // This answers a backfill that has ended, and names topics that the reader has not missed.
    if (!older && base.skipped && base.skipped.from === source.current.backfilled?.since)
      return undefined;
    const { kind } = stream.position;
    // The frame with the beginning came while this peer had no source, and this one is a loss.
    if (kind === 'unknown' && !older && base.skipped) return void source.dropped(link, next - 1);
    const isFirst = kind === 'unknown' || (kind === 'tentative' && base.start === true);
    if (isFirst && base.vague) stream.markGapInexact();
    if (next <= stream.position.next) return undefined;
    const provenAt = this.provenTime(stream, base, link.neighbor);
    if (provenAt === undefined) return 'position without proof';
    const isDoubtful = isFirst && this.isAfterStart(provenAt) && link.neighbor.id !== stream.author;
    const nowMs = this.peer.runtime.monotonicMs();
    // The source needs this time to tell the author from a later process at its address.
    if (streamAgeMs !== undefined) stream.beganAt(nowMs - streamAgeMs);
    if (!older && (isDoubtful || !isFirst) && !source.acceptLoss(link, 'missing')) return undefined;
    const marks = base.marks?.map(([border, lastAgeMs, nextAgeMs, totals]) => ({
      next: border,
      lastMs: nowMs - lastAgeMs,
      nextMs: nowMs - nextAgeMs,
      totals: new Map(totals),
    }));
    stream.identifyAuthor(this.streams.members.runAt(stream.author));
    const skipped = skippedIn(base, nowMs);
    const totals = base.totals && new Map(base.totals);
    const past = {
      totals,
      lastMs: nowMs - ageMs,
      proof,
      marks,
      skipped,
      isPassed: base.passed === true,
      isGuess: totals === undefined && !this.namesEarlier(base),
    };
    if (isDoubtful) stream.markGapInexact();
    if (isFirst && !isDoubtful) stream.begin(next, past, base.vague !== true);
    else stream.skipTo(next, past);
    this.streams.intake.advance(stream);
    if (link === linkToAuthorOf(this.streams.links, stream)) stream.settle();
    return undefined;
  }

  receiveEnd(link: Link, end: End): void {
    const { neighbor } = link;
    const { stream, source } = this.streams.table.find(end.stream) ?? {};
    if (stream?.author !== neighbor.id || this.provenTime(stream, end, neighbor) === undefined)
      return;
    const { next, totals, proof } = end;
    const lastMs = this.peer.runtime.monotonicMs();
    // The author may still send the rest, for as long as its link is open.
    source?.brings(link, next - 1);
    const past = {
      totals: totals && new Map(totals),
      lastMs,
      proof,
      skipped: skippedIn(end, lastMs),
    };
    source?.endsAt(next, () => {
      stream.skipTo(next, past);
      this.streams.intake.advance(stream);
    });
  }

  /** A neighbor that has guessed a beginning can prove it only with a later batch. */
  private namesEarlier({ next, proof = '' }: Claim): boolean {
    return (decodeHeader(proof, this.isSigned)?.first ?? next) < next;
  }

  /** When the author wrote the proof. Without signatures any position is believed. */
  private provenTime({ key, author }: Stream, { next, proof = '' }: Claim, from: Neighbor) {
    if (!this.isSigned || next === 1) return -Infinity;
    const head = decodeHeader(proof, true);
    if (head === undefined || streamKeyOf(head.author, head.run) !== key) return undefined;
    const isProven =
      head.first + head.count >= next && !this.service.forgeryReason(proof, author, from);
    return isProven ? head.sentAt : undefined;
  }

  /** In an open network, a neighbor could hide a stream's beginning by calling it too old. */
  private isAfterStart(sentAt: number): boolean {
    const { runtime } = this.peer;
    const startedAt = runtime.wallMs() - (runtime.monotonicMs() - this.streams.startMs);
    return !this.isClosed && sentAt > startedAt + clockToleranceMs;
  }
}

function skippedIn({ skipped }: Base | End, nowMs: number): Past['skipped'] {
  return skipped && { ...skipped, firstMs: nowMs - (skipped.ageMs ?? Infinity) };
}
