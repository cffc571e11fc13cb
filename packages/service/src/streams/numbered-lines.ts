/**
 * Ties flooded lines to the streams. A plain message travels as the assignment's gossip, so that
 * classic programs get it. That line also names its place in its author's stream. A peer adds it to
 * the stream and to the gossip, whichever way it comes, and its users get it from the stream.
 */

import { addressOf } from '@hearsay/common/address';
import { hasUsualRate } from '@hearsay/common/limits';
import type { GossipHead, Neighbor } from '@hearsay/common/node/service';
import { suitsGossipLine } from '@hearsay/common/protocol/codec';
import type { ServiceContext } from '../context.js';
import type { ClassicNeighbors } from '../members/classic-neighbors.js';
import type { Members } from '../members/members.js';
import type { Sent } from '../types.js';
import { decodeBatch, decodeHeader, type Entry } from '../wire/batch.js';
import { bytesOf } from './retention.js';
import type { Streams } from './streams.js';

/** A line is `unordered` only if it has no number. Any other reaches users through its stream. */
type Placement = 'new' | 'known' | 'unordered';

export class NumberedLines {
  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly streams: Streams,
    private readonly classic: ClassicNeighbors,
  ) {}

  // Sending

  /** At a raised message rate, plain messages travel as gossip only for classic programs. */
  get prefersGossip(): boolean {
    const { limits, settings } = this.context.peer;
    return hasUsualRate(limits) || settings.transport === 'udp' || this.classic.arePresent();
  }

  /** Sends a plain message as gossip. @returns the cause and the remedy if that fails. */
  send(text: string): Sent | string {
    const { flood, peer } = this.context;
    // The format of datagrams has no number.
    const own = peer.settings.transport === 'udp' ? undefined : this.streams.openOwn();
    own?.seal();
    const sent = flood.sendGossip(text, own && { run: own.stream.run, number: own.next });
    if (!sent.ok) return `${sent.error}: add a counter to the text`;
    own?.addLine(sent.value.line);
    return sent.value;
  }

  /**
   * A classic program has appeared, and recent texts may have travelled only in batches. They
   * become gossip now. The latest are flooded, and repair brings the others.
   */
  writeRetainedTexts(): void {
    const { flood, neighbors, peer } = this.context;
    const { recentMessagesMax, ownMessagesMax, lateFloodMs } = peer.limits;
    this.streams.own?.seal();
    const texts = this.retainedTexts().take(recentMessagesMax).toArray();
    for (const [rank, { text, head, ageMs }] of [...texts.entries()].reverse()) {
      const { line, sentAt } = flood.writeGossip(text, head);
      if (flood.has(line)) continue;
      flood.addOwn(line, sentAt);
      if (ageMs < lateFloodMs && rank < ownMessagesMax)
        for (const neighbor of neighbors.list()) neighbor.forward(line);
    }
  }

  /** The plain messages in batches that repair could still bring, with the newest first. */
  private *retainedTexts(): Generator<{ text: string; head: GossipHead; ageMs: number }> {
    const { runtime, limits, selfId } = this.context.peer;
    for (const stored of this.streams.retention.newest(limits.recentMessagesMax)) {
      const ageMs = runtime.monotonicMs() - stored.publishedMs;
      if (ageMs > limits.repairWindowMs) continue;
      const batch = decodeBatch(bytesOf(stored), false);
      if (batch?.form !== 'Batch') continue;
      const { author, run, first, sentAt: wallMs, entries } = batch;
      // Only its author can sign a line.
      if (this.context.signer !== undefined && author !== selfId) continue;
      for (let index = entries.length - 1; index >= 0; index -= 1) {
        const { topic, content: text } = entries[index] as Entry;
        if (topic !== undefined || typeof text !== 'string' || text === '') continue;
        // A faulty author may have put a line break into a text, which would end its line.
        if (stored.refused?.includes(index) || !suitsGossipLine(text)) continue;
        yield {
          text,
          head: { self: addressOf(author), number: first + index, run, wallMs },
          ageMs,
        };
      }
    }
  }

  // Receiving

  /**
   * Finds the place of a flooded line, which was verified on that way. If no neighbor can say where
   * its stream begins for this peer, the first lines decide that.
   */
  private place(line: string, neighbor: Neighbor | undefined): Placement {
    const { limits, settings, selfId } = this.context.peer;
    const head = decodeHeader(line, this.context.signer !== undefined);
    if (head === undefined || head.author === selfId) return 'unordered';
    const { author, run, first } = head;
    const { table, intake } = this.streams;
    const known = table.open(author, run);
    const { stream, source } = known;
    this.streams.links.activate();
    const canAsk = source.hasSupplier || (neighbor && this.streams.links.open.has(neighbor));
    const owedFrom = this.context.run - (settings.wantsHistory ? settings.retentionMs : 0);
    const seemsOwed = head.sentAt >= owedFrom;
    if (stream.position.kind === 'unknown') {
      // Classic programs do not keep the order, and repair brings the history only after a while.
      const waitMs =
        canAsk || settings.wantsHistory ? limits.missingLineMs : limits.sourceTimeoutMs;
      // Repair also brings lines from before this peer's start, which a neighbor can rule out.
      const isStart = canAsk
        ? first === 1 && seemsOwed
        : first === 1 || this.members.isYounger(author);
      if (isStart) {
        stream.begin();
        intake.advance(stream);
      } else intake.earlyLinesOf(known).awaitBeginning(first, waitMs, canAsk === true);
    }
    if (seemsOwed) intake.checkGuess(stream, first);
    return first < stream.position.next ? 'known' : 'new';
  }

  /** @returns false if the line has no place in a stream. */
  addToStream(line: string, from: string, neighbor: Neighbor | undefined) {
    const { runtime } = this.context.peer;
    const place = this.place(line, neighbor);
    if (place !== 'new') return place === 'known';
    const bytes = Buffer.from(`${line}\n`);
    const batch = decodeBatch(bytes, this.context.signer !== undefined);
    if (batch === undefined) return false;
    // A flooded line has no age, and a wrong clock must not make it seem older than a subscriber.
    const publishedMs = runtime.monotonicMs();
    const link = neighbor && this.streams.links.open.get(neighbor);
    const known = this.streams.table.open(batch.author, batch.run);
    this.streams.intake.addLine(known, {
      batch,
      idAt: known.stream.idAt,
      bytes,
      arrivedMs: publishedMs,
      publishedMs,
      from,
      signer: this.context.signer && this.context.readSigned(line)?.signer,
      neighbor,
      link,
      refusals: undefined,
      isJudged: false,
      serial: 0,
    });
    return true;
  }
}
