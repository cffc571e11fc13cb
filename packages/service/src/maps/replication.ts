/**
 * Keeps the shared maps equal at all peers. They are a state-based CRDT whose changes travel as
 * deltas. They use the links of the streams, but not their logs, which would replay the history.
 * Each process has a writer for lasting entries and one for ephemeral entries. A writer numbers its
 * writes from 1, and stamps each with a time above the stamps that it has seen for the key.
 *
 * Invariants:
 * - A replica has seen all writes of a writer up to that writer's `last`, and none after it. These
 *   numbers are its version vector. A delta that would leave a hole is not merged.
 * - A write that a replica has seen but does not hold is outdated for good. So a deletion needs its
 *   tombstone only against writes that are still unseen, and an answer must be merged whole.
 * - A key has one slot for lasting writes, and one for the ephemeral writes of each live member. In
 *   a slot the higher stamp wins, and then the higher name. Among the writes of one ephemeral
 *   writer the higher number wins. Users see the newest value.
 * - The checksum is the XOR of 32-bit hashes of each writer's `last` and of each held value's
 *   writer and number. Peers take equal checksums for equal replicas.
 *
 * Algorithm:
 * 1. A write is merged at once, and is saved and sent as a `push` at the end of the turn (`Maps`).
 * 2. A peer forwards a push that is new. It keeps one source for each writer, if possible the
 *    author, and answers other pushes with `unfollow`. That leaves an eager tree, as in Plumtree.
 *    A fetch makes the answering neighbor the source. In a mesh, only such neighbors forward.
 * 3. A peer sends a `note` with its checksum on a new link, and lazily after changes, then with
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
 * `mapTombstonesMax` tombstones or `mapIdleWritersMax` writers without entries. A peer that is
 * short of memory leaves deltas out, and fetches them later (`Shortage`).
 *
 * wire/map-delta.ts has the format, and the transcripts `map-*.txt` show these steps.
 */

import { Backoff } from '@hearsay/common/backoff';
import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import type { HostContext } from '../host-context.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import { steps } from '../turn.js';
import {
  type Delta,
  DeltaReader,
  emptyPart,
  linesIn,
  linesOf,
  type Part,
} from '../wire/map-delta.js';
import type { Frame, MapFrame } from '../wire/stream-message.js';
import { BrokenAnswers } from './broken-answers.js';
import type { CatchUp } from './catch-up.js';
import type { Confirmations } from './confirmations.js';
import { Fetch } from './fetch.js';
import type { MapCopy } from './map-copy.js';
import { byTurn, MapLink, mapFrameOf } from './map-link.js';
import { readyLevel, unknownLevel } from './readiness.js';
import type { Replica, Writer } from './replica.js';
import { Shortage } from './shortage.js';

/** With more changed writers than this, a note has only the checksum. */
const notedWritersMax = 512;

export class Replication {
  readonly links = new Map<Link, MapLink>();
  readonly shortage: Shortage;
  private readonly peer: HostContext;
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
  private readonly sources = new WeakMap<Writer, Link>();
  /** The writers that any neighbor has fetched. */
  private readonly followed = new WeakSet<Writer>();
  private readonly unnoted = new Set<Writer>();
  private noteMs = Number.POSITIVE_INFINITY;
  private changedMs = Number.NEGATIVE_INFINITY;
  private auditedMs: number;
  /** The time of the next look at all links. */
  private lookMs = Number.POSITIVE_INFINITY;
  private readonly timer: Timer;

  constructor(
    private readonly context: ServiceContext,
    readonly copy: MapCopy,
    private readonly confirmations: Confirmations,
    private readonly catchUp: CatchUp,
  ) {
    this.peer = context.peer;
    this.replica = copy.replica;
    this.broken = new BrokenAnswers(copy.replica);
    this.shortage = new Shortage(context, copy.replica, () => this.changed([], 0));
    this.patience = new Backoff(this.peer.limits.stallMs, this.peer.limits.repairWindowMs);
    this.auditedMs = this.nowMs;
    this.timer = this.peer.timers.create(() => this.flushSoon());
  }

  /** Greets the neighbors, now and whenever a link opens. */
  start(links: Links): void {
    for (const link of links.open.values()) this.linkOpened(link);
    links.listeners.push({
      opened: (link) => this.linkOpened(link),
      closed: (link) => this.linkClosed(link),
    });
  }

  flushSoon(): void {
    this.context.turn.request(steps.maps);
  }

  /** Whether all writes of this peer have been sent to at least one neighbor that has room. */
  get isSent(): boolean {
    const takers = [...this.links.values()].filter(({ isFull }) => !isFull);
    if (takers.length === 0) return this.links.size > 0;
    return takers.some(({ isIdle, sending }) => isIdle && sending === 'complete');
  }

  /** Sends writes that this peer has made. */
  push(part: Part): void {
    this.hasWritten = true;
    this.changed([part]);
    const frame = mapFrameOf({ kind: 'push' }, linesOf([part]));
    for (const mapLink of this.links.values()) mapLink.send(frame);
  }

  /** This must follow each change of the replica. */
  changed(parts: readonly Part[] = [], noteDelayMs = this.peer.limits.noteIntervalMs): void {
    for (const writer of this.writersOf(parts))
      if (this.unnoted.size <= notedWritersMax) this.unnoted.add(writer);
    this.changedMs = this.nowMs;
    this.noteMs = Math.min(this.noteMs, this.changedMs + noteDelayMs);
    this.lookAt(this.noteMs);
  }

  /**
   * A neighbor answers `missed` with a note if it has the named writes, and else with a fetch.
   * @param askedMs when the caller has last asked each neighbor.
   */
  askToConfirm(writers: readonly Writer[], askedMs: WeakMap<object, number>): void {
    const { nowMs } = this;
    const { noteIntervalMs } = this.peer.limits;
    const named = writers.length > notedWritersMax ? [] : writers;
    for (const mapLink of this.links.values()) {
      if (nowMs < (askedMs.get(mapLink) ?? -Infinity) + noteIntervalMs) continue;
      askedMs.set(mapLink, nowMs);
      mapLink.send(mapFrameOf({ kind: 'missed' }, linesOf(positionsOf(named))));
    }
    this.context.turn.lookAt(nowMs + noteIntervalMs);
  }

  fetchFromAll(): void {
    for (const mapLink of this.links.values()) mapLink.nextFetch = { kind: 'urgent' };
    this.lookAt(this.nowMs);
  }

  /** Makes sure that a turn ends at this time or earlier, with a look at all links. */
  lookAt(atMs: number): void {
    if (atMs >= this.lookMs) return;
    this.lookMs = atMs;
    if (atMs > this.nowMs) this.timer.set(atMs);
    else this.flushSoon();
  }

  /** Sends what is due. */
  flush(): void {
    const { replica, nowMs } = this;
    if (nowMs >= this.lookMs) this.look(nowMs);
    this.catchUp.flush();
    if (nowMs >= this.noteMs || this.level !== this.notedLevel) {
      const note = this.takeNote();
      for (const mapLink of this.links.values()) mapLink.send(note);
    }
    // An answer that is never read would keep replaced values in memory.
    for (const { answerMark = Infinity, link } of this.links.values())
      if (replica.removedBytes - answerMark > this.peer.limits.mapBytesMax) link.close();
  }

  private look(nowMs: number): void {
    const links = [...this.links.values()].sort(byTurn);
    const times = links.map((mapLink) => this.compare(mapLink, nowMs));
    this.catchUp.changed();
    if (this.noteMs > nowMs) times.push(this.noteMs);
    if (!this.fetch && nowMs - this.brokenMs > this.peer.limits.lostSourceMs) this.broken.clear();
    this.shortage.hold(this.unmergedBytes);
    this.lookMs = Number.POSITIVE_INFINITY;
    this.lookAt(Math.min(...times));
  }

  private linkOpened(link: Link): void {
    const mapLink = new MapLink(link, this.peer.limits);
    this.links.set(link, mapLink);
    mapLink.send(this.noteOf([]));
    if (this.hasWritten) mapLink.sending = 'skipped';
    this.lookAt(this.nowMs);
  }

  private linkClosed(link: Link): void {
    this.shortage.end(this.links.get(link) as MapLink);
    this.links.delete(link);
    for (const writer of this.replica.writers.values())
      if (this.sources.get(writer) === link) this.sources.delete(writer);
    if (this.fetch?.from.link === link) this.breakOff(this.fetch);
    this.lookAt(this.nowMs);
  }

  private takeNote(): Frame {
    const writers = this.unnoted.size > notedWritersMax ? [] : [...this.unnoted];
    this.unnoted.clear();
    this.notedLevel = this.level;
    this.noteMs = Number.POSITIVE_INFINITY;
    return this.noteOf(writers);
  }

  private noteOf(writers: readonly Writer[]): Frame {
    const head = {
      kind: 'note',
      sum: this.replica.sum,
      level: this.catchUp.namedLevel,
    } as const;
    const isFull = this.shortage.isOn || undefined;
    return mapFrameOf({ ...head, isFull }, linesOf(positionsOf(writers)));
  }

  // Fetching

  /** Fetches from a neighbor if that is due. @returns when to compare again. */
  private compare(mapLink: MapLink, nowMs: number): number {
    const { fetch, patience } = this;
    const dueMs = Math.max(this.dueMsOf(mapLink), this.shortage.dueMsOf(mapLink, nowMs));
    // Another neighbor may finish its answer first, unless it has stalled.
    const atMs = fetch ? Math.max(dueMs, fetch.lastProgressMs(nowMs) + patience.pauseMs) : dueMs;
    if (nowMs < atMs) return atMs;
    if (fetch !== undefined) {
      fetch.from.nextFetch = { kind: 'urgent' };
      patience.grow();
      this.breakOff(fetch);
    }
    const positions = this.broken.positions();
    const isAudit = mapLink.nextFetch.kind === 'none';
    const kind = isAudit || this.broken.needsAudit(mapLink.link) ? 'audit' : 'fetch';
    if (isAudit) {
      mapLink.audited = [this.replica.sum, mapLink.said?.sum];
      this.auditedMs = nowMs;
    }
    this.fetch = new Fetch(mapLink, this.peer.limits, nowMs);
    mapLink.nextFetch = { kind: 'none' };
    mapLink.answer = 'awaited';
    mapLink.askedMs = nowMs;
    mapLink.sendLong({ kind, ...(!this.broken.isEmpty && { resumes: true }) }, positions);
    return Infinity;
  }

  private breakOff({ from: mapLink, reader }: Fetch): void {
    this.broken.keep(mapLink.link, reader.parts);
    this.brokenMs = this.nowMs;
    this.fetch = undefined;
  }

  /** The memory of the answers that are not whole yet. */
  get unmergedBytes(): number {
    return this.broken.memoryBytes + (this.fetch?.reader.memoryBytes ?? 0);
  }

  /** Leaves out a delta that does not fit into memory. The peer must then catch up anew. */
  private refuse(mapLink: MapLink): void {
    this.broken.clear();
    // The rest of an answer that is arriving is ignored, so it must be asked for again.
    if (this.fetch) this.fetch.from.nextFetch = { kind: 'urgent' };
    this.fetch = undefined;
    this.shortage.hold(0);
    this.shortage.refuse(mapLink);
    mapLink.nextFetch = { kind: 'urgent' };
    for (const one of this.links.values()) one.level = unknownLevel;
    this.lookAt(this.nowMs);
  }

  /** Cancels a fetch that has become needless. @returns the time for a fetch or an audit. */
  private dueMsOf(mapLink: MapLink): number {
    const { said, nextFetch, audited } = mapLink;
    const { sum } = this.replica;
    if (said === undefined || mapLink.answer === 'awaited') return Infinity;
    const isEqual = said.sum === sum;
    if (isEqual) {
      mapLink.level = said.level;
      this.confirmations.confirmAll(mapLink.link);
    }
    if (nextFetch.kind === 'urgent') return -Infinity;
    if (nextFetch.kind === 'planned') {
      if (!isEqual && nextFetch.unless?.some(this.isAhead) !== false) return nextFetch.atMs;
      mapLink.nextFetch = { kind: 'none' };
    }
    if (isEqual || (audited[0] === sum && audited[1] === said.sum)) return Infinity;
    // Checksums differ all the time while writes are on their way, so audits prefer a pause.
    const { noteIntervalMs, repairWindowMs } = this.peer.limits;
    const quietMs = Math.max(this.changedMs, said.atMs) + 2 * noteIntervalMs;
    return Math.min(quietMs, this.auditedMs + repairWindowMs);
  }

  // Receiving

  /** @returns false if the frame is invalid. */
  receive(link: Link, frame: MapFrame, body: Buffer): boolean {
    const mapLink = this.links.get(link) as MapLink;
    const isValid = this.handle(mapLink, frame, body);
    // Most frames are pushes, which call for a fetch only if they leave a gap.
    if (frame.kind === 'push' && mapLink.nextFetch.kind !== 'urgent') return isValid;
    const concernsAll =
      frame.kind === 'answer' || this.level < readyLevel || mapLink.level === unknownLevel;
    this.lookAt(concernsAll ? this.nowMs : this.dueMsOf(mapLink));
    return isValid;
  }

  private handle(mapLink: MapLink, frame: MapFrame, body: Buffer): boolean {
    const { kind } = frame;
    if (kind === 'answer') return this.receiveAnswer(mapLink, frame, body);
    const reader = new DeltaReader();
    for (const line of linesIn(body)) if (!reader.add(line)) return false;
    const { parts } = reader;
    if (kind === 'push')
      return parts.length === 1 && this.receivePush(mapLink, parts[0] as Part, body);
    if (kind === 'fetch' || kind === 'audit') return this.receiveRequest(mapLink, frame, parts);
    if (kind === 'note') this.receiveNote(mapLink, frame, parts);
    else if (kind === 'missed') this.receiveMissed(mapLink, parts);
    else for (const writer of this.writersOf(parts)) mapLink.follows.set(writer, false);
    return true;
  }

  private receiveMissed(mapLink: MapLink, parts: Part[]): void {
    if (parts.length === 0) this.shortage.missed(mapLink);
    if (parts.length === 0 || parts.some(this.isAhead)) mapLink.nextFetch = { kind: 'urgent' };
    else mapLink.send(this.noteOf(this.writersOf(parts)));
  }

  /** The neighbor has shown that it has these writes. */
  private confirm({ link }: MapLink, parts: readonly Part[]): void {
    for (const { writer: name, last } of parts) {
      const writer = this.replica.writers.get(name.id);
      if (writer !== undefined) this.confirmations.confirm(link, writer, last);
    }
  }

  private receiveNote(mapLink: MapLink, frame: MapFrame, parts: Part[]): void {
    const { nowMs } = this;
    const { sum = 0, level = 0, isFull = false } = frame;
    mapLink.isFull = isFull;
    mapLink.said = { sum, level, atMs: nowMs };
    this.confirm(mapLink, parts);
    if (mapLink.nextFetch.kind === 'urgent') return;
    const ahead = parts.filter(this.isAhead);
    const isOnItsWay = this.writersOf(ahead).filter(this.hasSource).length === ahead.length;
    const mayWait =
      parts.length > 0 && mapLink.nextFetch.kind === 'none' && this.level === readyLevel;
    const waitMs = isOnItsWay ? this.peer.limits.sourceTimeoutMs : 0;
    mapLink.nextFetch = mayWait
      ? { kind: 'planned', atMs: nowMs + waitMs, unless: ahead }
      : { kind: 'planned', atMs: nowMs };
  }

  private receivePush(mapLink: MapLink, part: Part, body: Buffer): boolean {
    if (this.isAhead(part) && !this.leavesHole(part) && !this.shortage.admits([part])) {
      if (!this.shortage.concerns(mapLink)) this.refuse(mapLink);
      return true;
    }
    const isNews = this.merge(mapLink, { parts: [part] }).length > 0;
    const writer = this.replica.writers.get(part.writer.id);
    if (writer === undefined || part.last > writer.last) return true;
    const { link } = mapLink;
    if (link.neighbor.id === writer.author || (isNews && !this.hasSource(writer)))
      this.sources.set(writer, link);
    if (this.sources.get(writer) !== link)
      mapLink.send(mapFrameOf({ kind: 'unfollow' }, linesOf(positionsOf([writer]))));
    // In a mesh the author reaches all members itself, except those that ask for help.
    const byDefault = this.peer.settings.overlay !== 'mesh';
    if (!isNews || !(byDefault || this.followed.has(writer))) return true;
    let frame: Frame | undefined;
    for (const other of this.links.values()) {
      if (other === mapLink || !(other.follows.get(writer) ?? byDefault)) continue;
      frame ??= mapFrameOf({ kind: 'push' }, body);
      other.send(frame);
    }
    return true;
  }

  private receiveRequest(
    mapLink: MapLink,
    { kind, more, resumes }: MapFrame,
    parts: Part[],
  ): boolean {
    const { replica } = this;
    const level = this.catchUp.namedLevel;
    if (mapLink.answerMark !== undefined) return false;
    for (const part of parts)
      for (const writer of this.writersOf([part])) mapLink.seen.set(writer, part.last);
    if (!resumes) this.confirm(mapLink, parts);
    if (more) return true;
    const delta = this.copy.withPastHorizon().deltaAfter(mapLink.seen, kind === 'audit');
    // The neighbor has lacked these writers, so it gets their next writes from this peer too.
    const lacked = delta.parts.filter(({ after, last }) => after < last);
    for (const writer of this.writersOf(lacked)) {
      mapLink.follows.set(writer, true);
      this.followed.add(writer);
    }
    mapLink.seen = new WeakMap();
    mapLink.sending = 'complete';
    mapLink.answerMark = replica.removedBytes;
    mapLink.sendLong(
      { kind: 'answer', sum: replica.sum, level, horizon: delta.horizon },
      delta.parts,
    );
    return true;
  }

  private receiveAnswer(mapLink: MapLink, frame: MapFrame, body: Buffer): boolean {
    const { more, horizon, sum = 0, level = 0 } = frame;
    const { fetch } = this;
    if (!more) mapLink.answer = 'complete';
    if (fetch?.from !== mapLink) return true;
    const isValid = fetch.read(body, this.nowMs);
    if (more && !this.shortage.isOn) this.progressMs = this.nowMs;
    if (isValid && more) {
      if (!this.shortage.hold(this.unmergedBytes)) this.refuse(mapLink);
      return true;
    }
    this.fetch = undefined;
    if (!isValid) return false;
    this.patience.reset();
    // The answer includes all that the neighbor has sent before it.
    mapLink.said = { sum, level, atMs: this.nowMs };
    if (mapLink.nextFetch.kind !== 'urgent') mapLink.nextFetch = { kind: 'none' };
    const parts = this.broken.complete(mapLink.link, fetch.reader.parts);
    this.shortage.hold(0);
    if (!this.shortage.admits(parts)) {
      this.refuse(mapLink);
      return true;
    }
    if (!parts.some(this.leavesHole)) {
      mapLink.level = level;
      this.shortage.end(mapLink);
    }
    const news = this.merge(mapLink, { parts, horizon }, 0);
    this.broken.prune();
    for (const writer of this.writersOf(news)) this.sources.set(writer, mapLink.link);
    return true;
  }

  /** @returns the parts that were new. */
  private merge(mapLink: MapLink, delta: Delta, noteDelayMs?: number): Part[] {
    const { replica, copy } = this;
    const { sum } = replica;
    const news: Part[] = [];
    const parts: Part[] = [];
    for (const part of delta.parts) {
      if (!copy.accepts(part.writer)) continue;
      const last = replica.lastOf(part.writer);
      if (this.leavesHole(part)) {
        mapLink.nextFetch = { kind: 'urgent' };
        return [];
      }
      if (part.last > last) news.push(part);
      if (part.last > last || part.outdated.length > 0) parts.push(part);
    }
    if (parts.length > 0) {
      const merged = { parts, horizon: delta.horizon };
      copy.merge(merged);
      copy.save(merged);
      this.flushSoon();
    }
    this.confirm(mapLink, delta.parts);
    if (replica.sum !== sum) this.changed(news, noteDelayMs);
    return news;
  }

  private readonly isAhead = ({ writer, last }: Part) =>
    last > this.replica.lastOf(writer) && this.copy.accepts(writer);

  private readonly leavesHole = ({ writer, after }: Part) =>
    after > this.replica.lastOf(writer) && this.copy.accepts(writer);

  private readonly hasSource = (writer: Writer) => this.sources.has(writer);

  private writersOf(parts: readonly Part[]): Writer[] {
    return parts
      .map(({ writer }) => this.replica.writers.get(writer.id))
      .filter((one) => one !== undefined);
  }

  private get level(): number {
    return this.catchUp.level;
  }

  private get nowMs(): number {
    return this.peer.runtime.monotonicMs();
  }
}

function positionsOf(writers: readonly Writer[]): Part[] {
  return writers.map((writer) => emptyPart(writer, writer.last));
}
