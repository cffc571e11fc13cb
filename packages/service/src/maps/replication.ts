/**
 * Keeps the shared maps equal at all peers. They are a state-based CRDT whose changes travel as
 * deltas. They use the channels of the streams, but not their logs, which would replay the history.
 * Each process has a writer for lasting entries and one for ephemeral entries. A writer numbers its
 * writes from 1, and stamps each with a time above the stamps that it has seen for the key.
 *
 * Invariants:
 * - A replica has seen all writes of a writer up to that writer's `last`, and none after it. These
 *   numbers are its version vector. A delta that would leave a hole is not merged.
 * - A write that a replica has seen but does not hold is outdated for good. So a deletion needs its
 *   tombstone only against writes that are still unseen, and an answer must be merged whole.
 * - A key has one slot for lasting writes, and one for the ephemeral writes of each live member. In
 *   a slot the higher stamp wins, and then the higher name. Users see the newest value.
 * - The checksum is the XOR of 32-bit hashes of each writer's `last` and of each held value's
 *   writer and number. Peers take equal checksums for equal replicas.
 *
 * Algorithm:
 * 1. A write is merged at once, and is saved and sent as a `push` at the end of the turn (`Maps`).
 * 2. A peer forwards a push that is new. It keeps one source for each writer, if possible the
 *    author, and answers other pushes with `unfollow`. That leaves an eager tree, as in Plumtree.
 *    A fetch makes the answering neighbor the source. In a mesh, only such neighbors forward.
 * 3. A peer sends a `note` with its checksum on a new channel, and lazily after changes, then with
 *    the changed numbers. If it has left out frames for a slow neighbor, it sends `missed`.
 * 4. A peer that stays behind a note, finds a hole or reads `missed` sends its version vector in a
 *    `fetch`. The `answer` has the later writes that are still current. The peer reads one answer
 *    at a time. If that stalls or breaks off, the next request continues it (`BrokenAnswers`).
 * 5. If the checksums still differ after a pause, the peer sends an `audit`. That answer also names
 *    the outdated writes, as does any answer to a peer that has missed a forgotten deletion.
 *    For that, each writer has the number of its last forgotten tombstone.
 * 6. Notes and requests also show who has a write (`Confirmations`) and who is ready (`CatchUp`).
 * 7. When a member ends, each peer drops its ephemeral writer, and fetches it again if it returns.
 *
 * Limits: Full maps refuse new writes, but still merge those of others. Beyond `mapOverfillMax`, a
 * replica evicts values, which then count as outdated everywhere. A deleted key can return beyond
 * `mapTombstonesMax` tombstones or `mapIdleWritersMax` writers without entries.
 *
 * wire/map-delta.ts has the format, and the transcripts `map-*.txt` show these steps.
 */

import { Backoff } from '@hearsay/common/backoff';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { Channel } from '../link/channel.js';
import type { Streams } from '../streams/streams.js';
import {
  type Delta,
  DeltaReader,
  emptyPart,
  linesIn,
  linesOf,
  type Part,
  type WriterName,
} from '../wire/map-delta.js';
import type { Frame, MapFrame } from '../wire/stream-message.js';
import { BrokenAnswers } from './broken-answers.js';
import type { Confirmations } from './confirmations.js';
import { Fetch } from './fetch.js';
import { byTurn, MapLink, mapFrameOf } from './map-link.js';
import type { Replica, Writer } from './replica.js';

export interface ReplicationHost {
  readonly replica: Replica;
  readonly confirmations: Confirmations;
  /** The ephemeral entries of a member that does not live are ignored. */
  accepts(writer: WriterName): boolean;
  merge(delta: Delta): void;
  readonly catchUp: { readonly level: number; changed(): void; flush(): void };
}

/** A peer at this level has caught up. */
export const readyLevel = 3;
/** With more changed writers than this, a note has only the checksum. */
const notedWritersMax = 512;
/** No event tells that the members have settled, or that a full connection has room again. */
export const pollMs = 100;

export class Replication {
  readonly links = new Map<Channel, MapLink>();
  private readonly context: HostContext;
  private readonly replica: Replica;
  /** The level in the last note to all neighbors. */
  private notedLevel = 0;
  private hasWritten = false;
  private fetch: Fetch | undefined;
  private readonly broken: BrokenAnswers;
  private brokenMs = Number.NEGATIVE_INFINITY;
  /** When the last part of a long answer arrived. */
  progressMs = Number.NEGATIVE_INFINITY;
  private readonly patience: Backoff;
  /** The neighbor that pushes the writes of each writer. */
  private readonly sources = new WeakMap<Writer, Channel>();
  /** The writers that any neighbor has fetched. */
  private readonly followed = new WeakSet<Writer>();
  private readonly unnoted = new Set<Writer>();
  private noteMs = Number.POSITIVE_INFINITY;
  private changedMs = Number.NEGATIVE_INFINITY;
  private auditedMs: number;
  private readonly sending = new Set<MapLink>();
  private channelRevision = -1;
  /** The time of the next look at all links. */
  private lookMs = Number.POSITIVE_INFINITY;
  private readonly timer: Timer;

  constructor(
    private readonly streams: Streams,
    private readonly host: ReplicationHost,
  ) {
    this.context = streams.context;
    this.replica = host.replica;
    this.broken = new BrokenAnswers(host.replica);
    this.patience = new Backoff(this.context.limits.stallMs, this.context.limits.repairWindowMs);
    this.auditedMs = this.nowMs;
    this.timer = this.context.timers.create(() => this.context.runtime.requestBatchEnd());
  }

  /** Whether all writes of this peer have been sent to at least one neighbor. */
  get isSent(): boolean {
    return [...this.links.values()].some(({ isIdle, sending }) => isIdle && sending === 'complete');
  }

  /** Sends writes that this peer has made. */
  push(part: Part): void {
    this.updateLinks();
    this.hasWritten = true;
    this.changed([part]);
    const frame = mapFrameOf({ kind: 'push' }, linesOf([part]));
    for (const link of this.links.values()) link.send(frame);
  }

  /** This must follow each change of the replica. */
  changed(parts: readonly Part[] = [], noteDelayMs = this.context.limits.noteIntervalMs): void {
    for (const writer of this.writersOf(parts))
      if (this.unnoted.size <= notedWritersMax) this.unnoted.add(writer);
    this.changedMs = this.nowMs;
    this.noteMs = Math.min(this.noteMs, this.changedMs + noteDelayMs);
    this.lookAt(this.noteMs);
  }

  /**
   * A neighbor answers `missed` with a note if it has the named writes, and else with a fetch.
   * @param askedMs when the caller has last asked each link.
   */
  askToConfirm(writers: readonly Writer[], askedMs: WeakMap<object, number>): void {
    const { nowMs } = this;
    const { noteIntervalMs } = this.context.limits;
    const named = writers.length > notedWritersMax ? [] : writers;
    for (const link of this.links.values()) {
      if (nowMs < (askedMs.get(link) ?? -Infinity) + noteIntervalMs) continue;
      askedMs.set(link, nowMs);
      link.send(mapFrameOf({ kind: 'missed' }, linesOf(positionsOf(named))));
    }
    this.lookAt(nowMs + noteIntervalMs);
  }

  fetchFromAll(): void {
    for (const link of this.links.values()) link.nextFetch = { kind: 'urgent' };
    this.lookAt(this.nowMs);
  }

  /** Makes sure that a turn ends at this time or earlier, with a look at all links. */
  lookAt(atMs: number): void {
    if (atMs >= this.lookMs) return;
    this.lookMs = atMs;
    if (atMs > this.nowMs) this.timer.set(atMs);
    else this.context.runtime.requestBatchEnd();
  }

  /** Sends what is due. This must run at the end of each turn. */
  flush(): void {
    this.updateLinks();
    const { replica, nowMs } = this;
    if (nowMs >= this.lookMs) this.look(nowMs);
    this.host.catchUp.flush();
    if (nowMs >= this.noteMs || this.level !== this.notedLevel) {
      const note = this.takeNote();
      for (const link of this.links.values()) link.send(note);
    }
    for (const link of this.sending) {
      link.flush();
      if (link.isIdle || !this.links.has(link.channel)) this.sending.delete(link);
      else this.lookAt(nowMs + pollMs);
      // An answer that is never read would keep replaced values in memory.
      if (replica.removedBytes - (link.answerMark ?? Infinity) > this.context.limits.mapBytesMax)
        link.channel.close();
    }
  }

  private look(nowMs: number): void {
    const links = [...this.links.values()].sort(byTurn);
    const times = links.map((link) => this.compare(link, nowMs));
    this.host.catchUp.changed();
    if (this.noteMs > nowMs) times.push(this.noteMs);
    if (!this.fetch && nowMs - this.brokenMs > this.context.limits.lostSourceMs)
      this.broken.clear();
    this.lookMs = Number.POSITIVE_INFINITY;
    this.lookAt(Math.min(...times));
  }

  updateLinks(): void {
    const { links, streams } = this;
    if (this.channelRevision === streams.senders.revision) return;
    this.channelRevision = streams.senders.revision;
    this.lookAt(this.nowMs);
    for (const channel of links.keys()) {
      if (streams.senders.get(channel.neighbor)?.channel === channel) continue;
      links.delete(channel);
      for (const writer of this.replica.writers.values())
        if (this.sources.get(writer) === channel) this.sources.delete(writer);
    }
    if (this.fetch !== undefined && !links.has(this.fetch.link.channel)) this.breakOff(this.fetch);
    for (const { channel } of streams.senders.values()) {
      if (links.has(channel)) continue;
      const link = new MapLink(channel, this.context.limits, () => {
        if (!this.sending.has(link)) this.context.runtime.requestBatchEnd();
        this.sending.add(link);
      });
      links.set(channel, link);
      this.host.confirmations.connected(channel.neighbor);
      link.send(this.noteOf([]));
      if (this.hasWritten) link.sending = 'skipped';
    }
  }

  private takeNote(): Frame {
    const writers = this.unnoted.size > notedWritersMax ? [] : [...this.unnoted];
    this.unnoted.clear();
    this.notedLevel = this.level;
    this.noteMs = Number.POSITIVE_INFINITY;
    return this.noteOf(writers);
  }

  private noteOf(writers: readonly Writer[]): Frame {
    const head = { kind: 'note', sum: this.replica.sum, level: this.level } as const;
    return mapFrameOf(head, linesOf(positionsOf(writers)));
  }

  // Fetching

  /** Fetches from a neighbor if that is due. @returns when to compare again. */
  private compare(link: MapLink, nowMs: number): number {
    const { fetch, patience } = this;
    const dueMs = this.dueMsOf(link);
    // Another neighbor may finish its answer first, unless it has stalled.
    const atMs = fetch ? Math.max(dueMs, fetch.lastProgressMs(nowMs) + patience.pauseMs) : dueMs;
    if (nowMs < atMs) return atMs;
    if (fetch !== undefined) {
      fetch.link.nextFetch = { kind: 'urgent' };
      patience.grow();
      this.breakOff(fetch);
    }
    const positions = this.broken.positions();
    const isAudit = link.nextFetch.kind === 'none';
    const kind = isAudit || this.broken.needsAudit(link.channel) ? 'audit' : 'fetch';
    if (isAudit) {
      link.audited = [this.replica.sum, link.said?.sum];
      this.auditedMs = nowMs;
    }
    this.fetch = new Fetch(link, this.context.limits, nowMs);
    link.nextFetch = { kind: 'none' };
    link.answer = 'awaited';
    link.askedMs = nowMs;
    link.sendLong({ kind, ...(!this.broken.isEmpty && { resumes: true }) }, positions);
    return Infinity;
  }

  private breakOff({ link, reader }: Fetch): void {
    this.broken.keep(link.channel, reader.parts);
    this.brokenMs = this.nowMs;
    this.fetch = undefined;
  }

  /** Cancels a fetch that has become needless. @returns the time for a fetch or an audit. */
  private dueMsOf(link: MapLink): number {
    const { said, nextFetch, audited } = link;
    const { sum } = this.replica;
    if (said === undefined || link.answer === 'awaited') return Infinity;
    const isEqual = said.sum === sum;
    if (isEqual) {
      link.level = said.level;
      this.host.confirmations.confirmAll(link.channel.neighbor);
    }
    if (nextFetch.kind === 'urgent') return -Infinity;
    if (nextFetch.kind === 'planned') {
      if (!isEqual && nextFetch.unless?.some(this.isAhead) !== false) return nextFetch.atMs;
      link.nextFetch = { kind: 'none' };
    }
    if (isEqual || (audited[0] === sum && audited[1] === said.sum)) return Infinity;
    // Checksums differ all the time while writes are on their way, so audits prefer a pause.
    const { noteIntervalMs, repairWindowMs } = this.context.limits;
    const quietMs = Math.max(this.changedMs, said.atMs) + 2 * noteIntervalMs;
    return Math.min(quietMs, this.auditedMs + repairWindowMs);
  }

  // Receiving

  /** @returns false if the frame is invalid. */
  receive(channel: Channel, frame: MapFrame, body: Buffer): boolean {
    this.updateLinks();
    const link = this.links.get(channel) as MapLink;
    const isValid = this.handle(link, frame, body);
    // Most frames are pushes, which call for a fetch only if they leave a gap.
    if (frame.kind === 'push' && link.nextFetch.kind !== 'urgent') return isValid;
    // A handover may wait for what this frame has confirmed.
    this.context.runtime.requestBatchEnd();
    const concernsAll = frame.kind === 'answer' || this.level < readyLevel || link.level < 0;
    this.lookAt(concernsAll ? this.nowMs : this.dueMsOf(link));
    return isValid;
  }

  private handle(link: MapLink, frame: MapFrame, body: Buffer): boolean {
    const { kind } = frame;
    if (kind === 'answer') return this.receiveAnswer(link, frame, body);
    const reader = new DeltaReader();
    for (const line of linesIn(body)) if (!reader.add(line)) return false;
    const { parts } = reader;
    if (kind === 'push')
      return parts.length === 1 && this.receivePush(link, parts[0] as Part, body);
    if (kind === 'fetch' || kind === 'audit') return this.receiveRequest(link, frame, parts);
    if (kind === 'note') this.receiveNote(link, frame, parts);
    else if (kind === 'missed') this.receiveMissed(link, parts);
    else for (const writer of this.writersOf(parts)) link.follows.set(writer, false);
    return true;
  }

  private receiveMissed(link: MapLink, parts: Part[]): void {
    if (parts.length === 0 || parts.some(this.isAhead)) link.nextFetch = { kind: 'urgent' };
    else link.send(this.noteOf(this.writersOf(parts)));
  }

  /** The neighbor has shown that it has these writes. */
  private confirm({ channel }: MapLink, parts: readonly Part[]): void {
    for (const { writer: name, last } of parts) {
      const writer = this.replica.writers.get(name.id);
      if (writer !== undefined) this.host.confirmations.confirm(channel.neighbor, writer, last);
    }
  }

  private receiveNote(link: MapLink, { sum = 0, level = 0 }: MapFrame, parts: Part[]): void {
    const { nowMs } = this;
    link.said = { sum, level, atMs: nowMs };
    this.confirm(link, parts);
    if (link.nextFetch.kind === 'urgent') return;
    const ahead = parts.filter(this.isAhead);
    const isOnItsWay = this.writersOf(ahead).filter(this.hasSource).length === ahead.length;
    const mayWait = parts.length > 0 && link.nextFetch.kind === 'none' && this.level === readyLevel;
    const waitMs = isOnItsWay ? this.context.limits.sourcePatienceMs : 0;
    link.nextFetch = mayWait
      ? { kind: 'planned', atMs: nowMs + waitMs, unless: ahead }
      : { kind: 'planned', atMs: nowMs };
  }

  private receivePush(link: MapLink, part: Part, body: Buffer): boolean {
    const isNews = this.merge(link, { parts: [part] }).length > 0;
    const writer = this.replica.writers.get(part.writer.id);
    if (writer === undefined || part.last > writer.last) return true;
    const { channel } = link;
    if (channel.neighbor.id === writer.author || (isNews && !this.hasSource(writer)))
      this.sources.set(writer, channel);
    if (this.sources.get(writer) !== channel)
      link.send(mapFrameOf({ kind: 'unfollow' }, linesOf(positionsOf([writer]))));
    // In a mesh the author reaches all members itself, except those that ask for help.
    const byDefault = this.context.settings.overlay !== 'mesh';
    if (!isNews || !(byDefault || this.followed.has(writer))) return true;
    let frame: Frame | undefined;
    for (const other of this.links.values()) {
      if (other === link || !(other.follows.get(writer) ?? byDefault)) continue;
      frame ??= mapFrameOf({ kind: 'push' }, body);
      other.send(frame);
    }
    return true;
  }

  private receiveRequest(link: MapLink, { kind, more, resumes }: MapFrame, parts: Part[]): boolean {
    const { replica, level } = this;
    if (link.answerMark !== undefined) return false;
    for (const part of parts)
      for (const writer of this.writersOf([part])) link.seen.set(writer, part.last);
    if (!resumes) this.confirm(link, parts);
    if (more) return true;
    const delta = replica.deltaAfter(link.seen, kind === 'audit');
    // The neighbor has lacked these writers, so it gets their next writes from this peer too.
    const lacked = delta.parts.filter(({ after, last }) => after < last);
    for (const writer of this.writersOf(lacked)) {
      link.follows.set(writer, true);
      this.followed.add(writer);
    }
    link.seen = new WeakMap();
    link.sending = 'complete';
    link.answerMark = replica.removedBytes;
    link.sendLong({ kind: 'answer', sum: replica.sum, level, horizon: delta.horizon }, delta.parts);
    return true;
  }

  private receiveAnswer(link: MapLink, frame: MapFrame, body: Buffer): boolean {
    const { more, horizon, sum = 0, level = 0 } = frame;
    const { fetch } = this;
    if (!more) link.answer = 'complete';
    if (fetch?.link !== link) return true;
    const isValid = fetch.read(body, this.nowMs);
    if (more) this.progressMs = this.nowMs;
    if (isValid && more) return true;
    this.fetch = undefined;
    if (!isValid) return false;
    this.patience.reset();
    // The answer includes all that the neighbor has sent before it.
    link.said = { sum, level, atMs: this.nowMs };
    if (link.nextFetch.kind !== 'urgent') link.nextFetch = { kind: 'none' };
    const parts = this.broken.complete(link.channel, fetch.reader.parts);
    if (!parts.some(this.leavesHole)) link.level = level;
    const news = this.merge(link, { parts, horizon }, 0);
    this.broken.prune();
    for (const writer of this.writersOf(news)) this.sources.set(writer, link.channel);
    return true;
  }

  /** @returns the parts that were new. */
  private merge(link: MapLink, delta: Delta, noteDelayMs?: number): Part[] {
    const { replica, host } = this;
    const { sum } = replica;
    const news: Part[] = [];
    const parts: Part[] = [];
    for (const part of delta.parts) {
      if (!host.accepts(part.writer)) continue;
      const last = replica.lastOf(part.writer);
      if (this.leavesHole(part)) {
        link.nextFetch = { kind: 'urgent' };
        return [];
      }
      if (part.last > last) news.push(part);
      if (part.last > last || part.outdated.length > 0) parts.push(part);
    }
    if (parts.length > 0) host.merge({ parts, horizon: delta.horizon });
    this.confirm(link, delta.parts);
    if (replica.sum !== sum) this.changed(news, noteDelayMs);
    return news;
  }

  private readonly isAhead = ({ writer, last }: Part) =>
    last > this.replica.lastOf(writer) && this.host.accepts(writer);

  private readonly leavesHole = ({ writer, after }: Part) =>
    after > this.replica.lastOf(writer) && this.host.accepts(writer);

  private readonly hasSource = (writer: Writer) => this.sources.has(writer);

  private writersOf(parts: readonly Part[]): Writer[] {
    return parts
      .map(({ writer }) => this.replica.writers.get(writer.id))
      .filter((one) => one !== undefined);
  }

  private get level(): number {
    return this.host.catchUp.level;
  }

  private get nowMs(): number {
    return this.context.runtime.monotonicMs();
  }
}

function positionsOf(writers: readonly Writer[]): Part[] {
  return writers.map((writer) => emptyPart(writer, writer.last));
}
