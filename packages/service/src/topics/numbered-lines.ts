/**
 * Ties flooded lines to the streams. A plain message travels as the assignment's gossip, so that
 * classic programs get it. That line also names its place in its author's stream. A peer adds it to
 * the stream and to the gossip, whichever way it comes, and its users get it from the stream.
 */

import type { Neighbor } from '@hearsay/common/node/service';
import type { ServiceContext } from '../context.js';
import type { ClassicNeighbors } from '../members/classic-neighbors.js';
import type { Members } from '../members/members.js';
import type { Arrived, Stream } from '../streams/stream.js';
import type { KnownStream } from '../streams/stream-table.js';
import type { Streams } from '../streams/streams.js';
import type { Sent } from '../types.js';
import { decodeBatch, decodeHeader } from '../wire/batch.js';
import { EarlyLines } from './early-lines.js';
import { hasUsualRate } from './publish-rate.js';

/** Gossip that is older when it comes in a stream has been flooded long ago. */
const freshMs = 1_000;

/** A line is `unordered` only if it has no number. Any other reaches users through its stream. */
type Placement = 'new' | 'known' | 'unordered';

export class NumberedLines {
  private readonly startedAt: number;
  private readonly earlyLines = new WeakMap<Stream, EarlyLines>();

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly streams: Streams,
    private readonly classic: ClassicNeighbors,
  ) {
    this.startedAt = context.peer.runtime.wallMs();
  }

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
    const known = this.streams.table.open(author, run);
    const { stream, source } = known;
    this.streams.links.activate();
    const canAsk = source.hasSupplier || (neighbor && this.streams.links.open.has(neighbor));
    const owedFrom = this.startedAt - (settings.wantsHistory ? settings.retentionMs : 0);
    const seemsOwed = head.sentAt >= owedFrom;
    if (stream.position.kind === 'unknown') {
      // Classic programs do not keep the order, and repair brings the history only after a while.
      const waitMs = canAsk || settings.wantsHistory ? limits.holeMs : limits.sourcePatienceMs;
      // Repair also brings lines from before this peer's start, which a neighbor can rule out.
      const isStart = canAsk ? first === 1 && seemsOwed : first === 1 || this.isYounger(stream);
      if (isStart) stream.begin();
      else this.earlyLinesOf(known).awaitBeginning(first, waitMs, canAsk === true);
    }
    if (seemsOwed) stream.guessFailed(first);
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
    const { stream } = known;
    const arrived = {
      stream,
      batch,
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
    };
    if (batch.first === stream.position.next) stream.add(arrived);
    else this.earlyLinesOf(known).add(arrived);
    return true;
  }

  /** This peer is owed all messages of an author that has started after it. */
  private isYounger({ author }: Stream): boolean {
    return (this.members.runAt(author) ?? 0) >= this.startedAt;
  }

  private earlyLinesOf({ stream, source }: KnownStream): EarlyLines {
    const { context, streams, earlyLines } = this;
    const lines =
      earlyLines.get(stream) ??
      new EarlyLines(context.peer, stream, source, streams.startMs, () => this.isYounger(stream));
    earlyLines.set(stream, lines);
    return lines;
  }

  /** Gossip that has come only in its stream is still logged, and forwarded to classic programs. */
  addToGossip({ batch, from, neighbor, arrivedMs, publishedMs }: Arrived): void {
    const { flood, peer } = this.context;
    if (flood.has(batch.header)) return;
    const isFresh = peer.runtime.monotonicMs() - publishedMs < freshMs;
    const sharedWith = isFresh ? [] : [...this.streams.links.open.keys()];
    const isRequested = arrivedMs - publishedMs >= freshMs;
    flood.receiveGossip(batch.header, { from, neighbor, sharedWith, isRequested });
  }
}
