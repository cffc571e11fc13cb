/**
 * Streams carry what programs publish, as the epidemic broadcast trees of Scuttlebutt do. Each
 * process numbers its messages from 1, across all topics. That sequence is its stream, which is
 * named by the address and a number for the run. The messages of one turn of the event loop form
 * batches of bounded size. Every peer keeps a log of every stream. With seeds that log has all
 * topics, and in a mesh only the latest batches that the peer has wanted as a whole.
 *
 * Invariants:
 * - A log has no hole. It holds the messages from `first` to before `next`, grows at its end, and
 *   loses its oldest batches to the retention. A jump or a pass empties it.
 * - The reader's position never moves back. Each number that it passes after its beginning is
 *   delivered once, or refused, or counted in a gap, or on a topic that the reader does not want.
 * - A peer asks one neighbor at a time for a stream: its source, which pushes the batches eagerly.
 *   The other neighbors are lazy, and only announce their range in `notes`.
 * - A sender stops when a window of its bytes is unacknowledged. The receiver acknowledges after a
 *   quarter of the window, unless it is busy. `Flow` decides how long an author waits for it.
 *
 * Algorithm:
 * 1. On a new link, both ends send `hello` with their start (`StartTime`), and then `notes` on
 *    all streams that were active since the other's start (`StreamTable`).
 * 2. A peer without a source sends `want` to the first neighbor that is ahead. It prefers the
 *    author, which also sends its first batches to its neighbors unasked (`Source`).
 * 3. The source sends `data` from the wanted number on. For a newcomer, it first names in `base`
 *    the first message that was published after the newcomer's start, or within the history
 *    that it wants. If some of those are evicted, step 6 follows (`Sender`).
 * 4. The peer verifies each batch and its signature (`Receiver`). It lets the validators judge it,
 *    appends it to the log with their refusals marked, and delivers it (`Intake`). It then serves
 *    the neighbors whose source it is.
 * 5. If the link closes, or the source sends too little for `sourceTimeoutMs` while a neighbor
 *    is ahead, the peer asks the neighbor that is ahead and has failed least. It stops the former
 *    source with a note that says that it seeks one.
 * 6. A source that lacks the next message, or has refused it, answers `lacks`. When no better
 *    neighbor is left and a connected author stays silent, the peer asks again and accepts loss.
 *    A jump by `base` is then a gap.
 * 7. If that source has merely joined late, it first tries to backfill: it fetches the older
 *    messages into a second log, and joins the logs when they meet.
 * 8. Notes are also the acknowledgements for which `Handover` waits. An author that stops sends
 *    `end` to the neighbors that are behind. Any member may hold the rest, so they report a gap
 *    only when all members have answered a probe, or after `holderWaitMs` (`Source`).
 * 9. A message may also come from any neighbor as a flooded line (`NumberedLines`). It waits for
 *    the messages before it, and after `missingLineMs` the hole becomes a gap (`EarlyLines`).
 * 10. In a mesh, the author sends `pass` in place of the messages that a neighbor does not want
 *    (`Selection`). The neighbor has them sent again if a new subscription may match (`Receiver`).
 *    While a member is behind or away, a few neighbors get all messages (`Copies`).
 * 11. A peer that has passed messages, or has begun after them, lets no neighbor give them up while
 *    their author may return. Meanwhile it repeats its backfill.
 *
 * The calls run one way. A published message goes from `OwnStream` through the `Schedule` to each
 * `Sender`. A received one goes from the `Receiver` through the `Intake` to `Delivery`, and then
 * to the `Schedule` too. This class builds those parts, and answers the neighbors' requests.
 *
 * Limits: A peer reports only the loss of messages that some member has heard of. So the last
 * messages of an author that crashes can vanish without a gap.
 *
 * wire/stream-message.ts has the frames, and the transcripts `stream-*.txt` show them at work.
 */

import { BoundedMap } from '@hearsay/common/bounded-map';
import { closedBy } from '@hearsay/common/options/node-options';
import type { ServiceContext } from '../context.js';
import type { BatchValidation } from '../delivery/batch-validation.js';
import type { Delivery } from '../delivery/delivery.js';
import { SERVICE_LIMITS } from '../limits.js';
import { Acknowledgements } from '../link/acknowledgements.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import { StartTime } from '../link/start-time.js';
import type { Lane } from '../link/windows.js';
import type { Members } from '../members/members.js';
import type { TopicLists } from '../topic-lists/topic-lists.js';
import {
  type Hello,
  type Keep,
  type Note,
  type Notes,
  parseStreamKey,
  type Retell,
  type StreamKey,
  streamKeyOf,
  type Want,
} from '../wire/stream-message.js';
import { AbsentMembers } from './absent-members.js';
import { Agenda } from './agenda.js';
import { agesIn } from './ages.js';
import { Copies } from './copies.js';
import { DataFrames } from './data-frames.js';
import { Intake } from './intake.js';
import { Keeper } from './keeper.js';
import { LateMembers } from './late-members.js';
import { OwnStream } from './own-stream.js';
import { emptyPast } from './past.js';
import { type Lag, Retention } from './retention.js';
import { Retirement } from './retirement.js';
import { Schedule } from './schedule.js';
import { Sender, type SenderParts } from './sender.js';
import { Senders } from './senders.js';
import { Sources } from './sources.js';
import { Stream } from './stream.js';
import type { StreamLog } from './stream-log.js';
import { StreamTable } from './stream-table.js';
import { Transfers } from './transfers.js';

interface StreamsOptions {
  readonly links: Links;
  readonly members: Members;
  readonly topicLists: TopicLists;
  readonly validation: BatchValidation;
  readonly delivery: Delivery;
  /** Whether the readers and the retention have room for more of a neighbor's frames. */
  takesMore(link: Link, lane: Lane): boolean;
  /** The retention has become overfull, or has room again. */
  onRoomChanged(): void;
}

/** A run has six digits. The modulus is a prime, so that regular restarts get different runs. */
const runsMax = 999_983;

/** Keeps the streams, and a sender for each link. */
export class Streams {
  readonly links: Links;
  readonly members: Members;
  readonly topicLists: TopicLists;
  readonly senders: Senders;
  readonly absent: AbsentMembers;
  readonly table: StreamTable;
  readonly keeper: Keeper;
  readonly intake: Intake;
  readonly acknowledgements: Acknowledgements;
  readonly transfers: Transfers;
  readonly retention: Retention;
  readonly startMs: number;
  /** This is undefined until the peer publishes. */
  own: OwnStream | undefined;
  private readonly copies = new WeakMap<Stream, Copies>();
  private readonly schedule: Schedule;
  private readonly senderParts: SenderParts;
  private readonly retirement: Retirement;
  private readonly startTime: StartTime;
  /** Neighbors have named these runs of the earlier processes at this address. */
  private readonly formerRuns = new BoundedMap<number, true>(2 * SERVICE_LIMITS.streamsMax);
  /** This is undefined unless the peer publishes in a mesh. */
  private lateMembers: LateMembers | undefined;

  constructor(
    private readonly service: ServiceContext,
    { links, members, topicLists, validation, delivery, takesMore, onRoomChanged }: StreamsOptions,
  ) {
    const { peer, signer, memory } = service;
    this.links = links;
    this.members = members;
    this.topicLists = topicLists;
    this.senders = new Senders(service);
    this.absent = new AbsentMembers(service, members, links);
    this.startTime = new StartTime(peer.runtime);
    this.startMs = this.startTime.ms;
    this.retention = new Retention(
      service,
      (stored) => this.keeper.isStillSpare(stored),
      (log) => this.furthestLagIn(log, peer.limits.stuckMs),
      () => Math.min(...this.senders.all.map(({ selection }) => selection?.mayAskFrom ?? Infinity)),
      onRoomChanged,
    );
    const takesMessages = (link: Link) => !this.intake.isPaused && this.transfers.admits(link);
    this.acknowledgements = new Acknowledgements(
      peer,
      (link, lane) => takesMore(link, lane) && (lane === 'maps' || takesMessages(link)),
    );
    const mayMix = signer === undefined || closedBy(peer.settings) !== undefined;
    this.transfers = new Transfers(service, mayMix, () => this.acknowledgements.retry());
    const { senders, absent, startMs, retention, acknowledgements, transfers } = this;
    const agenda = new Agenda(service);
    const schedule = new Schedule(service, senders, agenda);
    const table = new StreamTable(
      { peer, links, transfers, absent, startMs, senders, schedule, retention, delivery },
      memory.shares.members,
    );
    const keeper = new Keeper(service, members, table, schedule, validation);
    const sources = new Sources(service, table.byKey, absent);
    const { budget } = topicLists;
    this.schedule = schedule;
    this.table = table;
    this.keeper = keeper;
    this.intake = new Intake(service, {
      validation,
      acknowledgements,
      keeper,
      retention,
      delivery,
      budget,
      table,
      links,
      absent,
      members,
      startMs,
    });
    this.senderParts = {
      peer,
      topicLists,
      frames: new DataFrames(peer),
      agenda,
      sources,
      retention,
    };
    this.retirement = new Retirement(service, links, senders, table, absent);
    links.listeners.push({
      opened: (link) => this.linkOpened(link),
      closed: (link) => this.linkClosed(link),
    });
  }

  /** The links have sent the frames of this turn. */
  linksRan(): void {
    this.senderParts.frames.clear();
    this.retention.review();
  }

  private furthestLagIn(log: StreamLog, patienceMs: number): Lag | undefined {
    const stream = this.find(log.key);
    if (stream?.log !== log) return undefined;
    let furthest: Lag | undefined;
    for (const sender of this.senders.all) {
      const lag = sender.lagIn(stream, patienceMs);
      if (lag && lag.batch.first < (furthest?.batch.first ?? Infinity)) furthest = lag;
    }
    return furthest;
  }

  /** Whether a neighbor that still reads has yet to be sent some messages of this peer. */
  get isSending(): boolean {
    const { own } = this;
    if (own === undefined) return false;
    const { stream } = own;
    const { stallMs } = this.service.peer.limits;
    // A neighbor may have got the messages from another peer.
    const lacks = ({ held }: Sender) => (held.get(stream)?.last ?? 0) < stream.log.next - 1;
    const isSent = (one: Sender) => one.lagIn(stream, stallMs) === undefined;
    return own.next > stream.log.next || this.senders.all.some((one) => lacks(one) && !isSent(one));
  }

  /** Begins the stream of this peer, if it has none yet. */
  openOwn(): OwnStream {
    if (this.own !== undefined) return this.own;
    const { service, senders, absent, retention, schedule } = this;
    const { peer } = service;
    const { runtime, selfId, settings } = peer;
    let run = 1 + (Math.floor(Math.abs(runtime.wallMs())) % runsMax);
    while (this.formerRuns.has(run) || this.table.find(streamKeyOf(selfId, run)))
      run = 1 + (run % runsMax);
    const stream = new Stream(peer, selfId, run, { kind: 'own' });
    stream.log.restart(1, emptyPast());
    stream.beganAt(runtime.monotonicMs());
    const lateMembers =
      settings.overlay === 'mesh'
        ? new LateMembers(peer, senders, absent, retention, stream, this.copiesOf(stream))
        : undefined;
    this.lateMembers = lateMembers;
    this.own = new OwnStream(service, { retention, schedule, lateMembers }, stream);
    // The neighbors would ask for it anyway, and a program may end right after its first message.
    for (const sender of this.senders.all) {
      this.introduce(stream, sender);
      sender.wanted(stream, { from: 0, historyMs: 0, acceptsLoss: false });
    }
    this.links.activate();
    return this.own;
  }

  copiesOf(stream: Stream): Copies {
    const create = () => new Copies(this.service.peer, this.senders, stream);
    return this.copies.getOrInsertComputed(stream, create);
  }

  private introduce(own: Stream, sender: Sender): void {
    if (this.lateMembers !== undefined) sender.select(own);
    sender.notes.sendSoon(own);
  }

  /** A closing peer sends all that could wait, and tells the authors what it has received. */
  hurry(): void {
    this.own?.seal();
    this.schedule.tick();
    for (const sender of this.senders.all) sender.retryWaiting();
  }

  leave(): void {
    this.tellEnd();
    this.table.leave(this.senders.staying);
  }

  /** A neighbor that is still behind must learn what it misses when this peer is gone. */
  tellEnd(): void {
    for (const sender of this.senders.all) if (this.own) sender.end(this.own.stream);
  }

  // Neighbors

  private linkOpened(link: Link): void {
    const { neighbor } = link;
    const sender = new Sender(this.senderParts, link);
    this.senders.add(sender);
    const runs = this.table.runsAt(neighbor.id);
    const { wantsHistory, overlay } = this.service.peer.settings;
    const awaited = overlay === 'mesh' ? this.absent.awaited : [];
    link.greet({
      ...this.startTime.greeting,
      noHistory: !wantsHistory || undefined,
      stream: this.own?.stream.key,
      ...(runs.length > 0 && { runs }),
      ...(awaited.length > 0 && { awaited }),
    });
    this.senderParts.agenda.eagerChanged();
    if (this.own !== undefined) this.introduce(this.own.stream, sender);
  }

  /** Only the first `hello` of a neighbor counts. */
  greeted(sender: Sender, hello: Hello): void {
    const { link } = sender;
    if (link.start !== undefined) return;
    link.greeted(hello, this.startTime.read(hello, link.offeredMs));
    this.absent.named(hello.awaited);
    if (this.own === undefined) for (const run of hello.runs ?? []) this.formerRuns.set(run, true);
    this.table.announce(sender);
    link.wake(sender);
  }

  private linkClosed(link: Link): void {
    this.senders.get(link.neighbor)?.endTransfer();
    this.senders.delete(link.neighbor);
    this.startTime.linkClosed();
    this.transfers.release(link);
    for (const { source } of this.table.values()) source.removed(link);
    this.lateMembers?.watch();
    this.retirement.checkSoon();
    this.acknowledgements.closed(link);
    this.senderParts.agenda.eagerChanged();
  }

  // Requests

  /** This method and the next return why the frame was dropped, if it was. */
  receiveWant(sender: Sender, want: Want): string | undefined {
    if (!this.takeRequest(sender)) return 'too many requests for streams';
    if (want.awakeMs !== undefined) sender.link.start?.correctByUptime(want.awakeMs);
    const stream = this.find(want.stream);
    if (stream !== undefined) sender.wanted(stream, want);
    else this.table.refuse(sender, want.stream);
    return undefined;
  }

  receiveRetell(sender: Sender, retell: Retell): void {
    if (retell.stream === this.own?.stream.key) sender.sendAgain(this.own.stream, retell);
  }

  receiveKeep(sender: Sender, { stream: key, from = 1, behind = [] }: Keep): void {
    const stream = this.table.find(key)?.stream;
    if (stream === undefined) return;
    this.keeper.keep(stream);
    this.senderParts.sources.backfill(stream, (one) => one === sender.link, from);
    for (const member of behind.slice(0, this.service.peer.limits.absentHoldersMax))
      this.senders.to(member)?.grown(stream, false);
  }

  receiveNotes(sender: Sender, { notes, wantsAges, ages }: Notes): string | undefined {
    if (ages !== undefined) this.table.find(ages[0])?.stream.ages.answered(sender.link, ages[1]);
    if (wantsAges !== undefined) this.tellAges(sender, wantsAges[0], wantsAges[1]);
    return notes.every((note) => this.noted(sender, note)) ? undefined : 'too many new streams';
  }

  private tellAges(sender: Sender, key: StreamKey, from: number): void {
    const log = this.find(key)?.log;
    if (log === undefined || !this.takeRequest(sender)) return;
    const timeline = log === this.own?.stream.log ? this.own.timeline : undefined;
    const ages = agesIn(log, from, this.service.peer.runtime.monotonicMs(), timeline);
    sender.link.send({ type: 'notes', notes: [], ages: [key, ages] });
  }

  private find(key: StreamKey): Stream | undefined {
    return (key === this.own?.stream.key ? this.own : this.table.find(key))?.stream;
  }

  private noted(sender: Sender, note: Note): boolean {
    const [key, , last] = note;
    if (key === this.own?.stream.key) {
      sender.noted(this.own.stream, note);
      return true;
    }
    if (this.table.isDoneWith(key, last)) return true;
    let known = this.table.find(key);
    if (known === undefined) {
      const name = parseStreamKey(key);
      if (name === undefined || !this.takeRequest(sender)) return false;
      known = this.table.open(name.author, name.run);
    }
    sender.noted(known.stream, note);
    known.source.noted(sender.link, note);
    return true;
  }

  private takeRequest({ requestRate }: Sender): boolean {
    return requestRate.take(this.service.peer.runtime.monotonicMs());
  }
}
