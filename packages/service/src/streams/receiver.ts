/** Checks the batches and positions that neighbors send, and adds them to their streams. */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext, Neighbor } from '@hearsay/common/node/service';
import { closedBy } from '@hearsay/common/options/node-options';
import { messageIdOf } from '@hearsay/common/protocol/message';
import type { Channel } from '../link/channel.js';
import type { Inflow } from '../link/inflow.js';
import { type Batch, decodeBatch, decodeHeader, idOf, lastOf } from '../wire/batch.js';
import { type Base, type Data, type End, streamKeyOf } from '../wire/stream-message.js';
import { emptyPast } from './past.js';
import type { Retention } from './retention.js';
import { clockToleranceMs } from './start-time.js';
import { refusedOnTheWay, type Stream, type StreamHost } from './stream.js';
import type { StreamTable } from './stream-table.js';
import type { Transfer, Transfers } from './transfers.js';

/** Says why a header cannot be from its author, if so. */
export type Verifier = (header: string, author: NodeId, neighbor: Neighbor) => string | undefined;

export interface ReceiverHost extends StreamHost {
  readonly inflow: Inflow;
  readonly retention: Retention;
  readonly table: StreamTable;
  readonly transfers: Transfers;
}

export class Receiver {
  private readonly context: HostContext;

  constructor(
    private readonly streams: ReceiverHost,
    private readonly verify: Verifier | undefined,
  ) {
    this.context = streams.context;
  }

  /** @returns why the frame was dropped, if the neighbor is to blame. */
  receiveData(channel: Channel, message: Data, part: Buffer): string | undefined {
    const { limits } = this.context;
    const { transfers } = this.streams;
    const transfer = transfers.add(channel, message, part);
    if (transfer.bytes > limits.contentBytesMax + limits.frameBytesMax) {
      transfers.end(channel, transfer);
      return 'too long';
    }
    if (message.more !== true) return this.receiveBatch(channel, message, transfer);
    return void this.streams.table.find(message.stream)?.source.brings(channel, message.last);
  }

  private receiveBatch(
    channel: Channel,
    data: Data,
    { parts, isResumed }: Transfer,
  ): string | undefined {
    const { stream: live, source } = this.streams.table.find(data.stream) ?? {};
    const older = data.last < (live?.log.first ?? 0) ? source?.olderFrom(channel) : undefined;
    const stream = older ?? live;
    // The batch was on its way when this peer changed its source.
    if (data.last < (stream?.nextToReceive ?? 0)) return undefined;
    if (!stream || !source || stream.nextToReceive === 0) {
      // An author begins to send unasked. It must stop if this peer was not ready.
      if (source?.current?.channel === channel) source.dropped(channel, data.last);
      else channel.send({ type: 'notes', notes: [[data.stream, 0, 0, true]] });
      return undefined;
    }
    const bytes = this.streams.retention.copy(parts);
    const whole = parts.length === 1 ? (parts[0] as Buffer) : Buffer.from(bytes);
    const batch = decodeBatch(whole, this.verify !== undefined);
    if (batch === undefined || streamKeyOf(batch.author, batch.run) !== stream.key)
      return isResumed ? void source.dropped(channel, data.last) : 'malformed batch';
    const { neighbor } = channel;
    const { entries } = batch;
    const isNext = batch.first <= stream.nextToReceive && lastOf(batch) >= stream.nextToReceive;
    if (isNext && data.refused && !older && !source.acceptLoss(channel, 'refused'))
      return undefined;
    if (!isNext || !this.isGenuine(stream, batch, neighbor)) {
      source.dropped(channel, data.last);
      return undefined;
    }
    this.streams.inflow.charge(channel, entries.length);
    source.brought(channel, bytes.length);
    // The author reports its progress from the acknowledgements, so this one precedes the receipt.
    if (entries.some(({ wantsReceipt }) => wantsReceipt)) this.streams.inflow.acknowledge(channel);
    const refused = data.refused?.filter((index) => index < entries.length);
    const refusals = new Map(refused?.map((index) => [index, refusedOnTheWay]));
    const publishedMs = this.context.runtime.monotonicMs() - data.ageMs;
    const from = neighbor.id;
    stream.add(
      { stream, batch, bytes, publishedMs, from, neighbor, refusals, isJudged: false },
      true,
    );
    return undefined;
  }

  private isGenuine({ idAt }: Stream, batch: Batch, neighbor: Neighbor): boolean {
    const { header, author } = batch;
    const reason = this.verify?.(header, author, neighbor);
    if (reason === undefined) return true;
    const id = messageIdOf(idOf(batch, 0, idAt));
    this.context.log.write({ event: 'message-refused', id, reason, author, from: neighbor.id });
    return false;
  }

  receiveBase(channel: Channel, base: Base): string | undefined {
    const { stream: live, source } = this.streams.table.find(base.stream) ?? {};
    const older = source?.olderFrom(channel);
    const stream = older ?? live;
    const { next, proof, ageMs = Infinity, streamAgeMs } = base;
    if (!stream || source?.current?.channel !== channel) return undefined;
    const isFirst = stream.nextToReceive === 0 || (stream.isUnsettled && base.start === true);
    if (isFirst && base.vague) stream.isVague = true;
    if (next <= stream.nextToReceive) return undefined;
    const provenAt = this.provenTime(stream, base, channel.neighbor);
    if (provenAt === undefined) return 'position without proof';
    const isDoubtful =
      isFirst && this.isAfterStart(provenAt) && channel.neighbor.id !== stream.author;
    if (!older && (isDoubtful || !isFirst) && !source.acceptLoss(channel, 'missing'))
      return undefined;
    const nowMs = this.context.runtime.monotonicMs();
    if (streamAgeMs !== undefined) stream.beganMs ??= nowMs - streamAgeMs;
    if (isFirst) stream.isVague = isDoubtful || base.vague === true;
    if (isDoubtful) stream.jump(1, emptyPast());
    else if (isFirst && base.totals === undefined) stream.guessedFirst = next;
    const past = { totals: base.totals && new Map(base.totals), lastMs: nowMs - ageMs, proof };
    const marks = base.marks?.map(([border, lastAgeMs, nextAgeMs, totals]) => ({
      next: border,
      lastMs: nowMs - lastAgeMs,
      nextMs: nowMs - nextAgeMs,
      totals: new Map(totals),
    }));
    stream.jump(next, { ...past, marks }, isFirst && !isDoubtful);
    if (channel.neighbor.id === stream.author) stream.isUnsettled = false;
    return undefined;
  }

  receiveEnd(channel: Channel, end: End): void {
    const { neighbor } = channel;
    const { stream, source } = this.streams.table.find(end.stream) ?? {};
    if (stream?.author !== neighbor.id || this.provenTime(stream, end, neighbor) === undefined)
      return;
    const { next, totals, proof } = end;
    const lastMs = this.context.runtime.monotonicMs();
    // The author may still send the rest, for as long as its channel is open.
    source?.brings(channel, next - 1);
    source?.endsAt(next, () => {
      stream.isVague ||= stream.nextToReceive === 0;
      stream.jump(1, emptyPast());
      stream.jump(next, { totals: totals && new Map(totals), lastMs, proof });
    });
  }

  /** When the author wrote the proof. Without signatures any position is believed. */
  private provenTime({ key, author }: Stream, { next, proof = '' }: Base | End, from: Neighbor) {
    if (this.verify === undefined || next === 1) return -Infinity;
    const head = decodeHeader(proof, true);
    if (head === undefined || streamKeyOf(head.author, head.run) !== key) return undefined;
    const isProven = head.first + head.count >= next && !this.verify(proof, author, from);
    return isProven ? head.sentAt : undefined;
  }

  /** In an open network, a neighbor could hide a stream's beginning by calling it too old. */
  private isAfterStart(sentAt: number): boolean {
    const { runtime, settings } = this.context;
    const startedAt = runtime.wallMs() - (runtime.monotonicMs() - this.streams.startMs);
    return closedBy(settings) === undefined && sentAt > startedAt + clockToleranceMs;
  }
}
