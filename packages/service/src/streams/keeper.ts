/**
 * Decides which messages of other authors this peer holds for its neighbors. `Copies` is the other
 * side, which asks neighbors to hold them.
 */

import type { ServiceContext } from '../context.js';
import type { Members } from '../members/members.js';
import type { Retention, Shelf } from './retention.js';
import type { Schedule } from './schedule.js';
import type { Stream, StreamReader } from './stream.js';
import type { StreamTable } from './stream-table.js';

/** The part of `Streams` that a keeper uses. The two files may not import each other. */
interface KeeperHost {
  readonly members: Members;
  readonly reader: StreamReader;
  readonly retention: Retention;
  readonly schedule: Schedule;
  readonly table: StreamTable;
}

export class Keeper {
  /** A neighbor has asked this peer to keep the batches that arrive until these times. */
  private readonly keptUntilMs = new WeakMap<Stream, number>();

  constructor(
    private readonly service: ServiceContext,
    private readonly host: KeeperHost,
  ) {}

  keep(stream: Stream): void {
    const { runtime, limits } = this.service.peer;
    this.keptUntilMs.set(stream, runtime.monotonicMs() + limits.wholeBatchesMs);
  }

  /** A batch is spare while its author has it, and has not asked this peer to keep it. */
  shelfFor(stream: Stream, storedMs: number): Shelf {
    const { retention, table, members } = this.host;
    if (stream.isCopy) return retention.fetched;
    const source = table.find(stream.key)?.source;
    const author = source?.selectingAuthor?.neighbor;
    if (author === undefined || source?.isBackfilling) return retention.kept;
    if (stream.facts.authorRun === undefined) stream.identifyAuthor(members.runAt(author.id));
    const isAsked = storedMs <= (this.keptUntilMs.get(stream) ?? -Infinity);
    const isKept = isAsked || this.service.closing.has(author) || this.isRelayed(stream);
    return isKept ? retention.kept : retention.spare;
  }

  /** Whether this peer needs even the messages that it has not subscribed to. */
  needsWhole(stream: Stream): boolean {
    const isMesh = this.service.peer.settings.overlay === 'mesh';
    return !isMesh || this.host.reader.judgesOtherTopics() || this.isRelayed(stream);
  }

  private isRelayed(stream: Stream): boolean {
    return this.host.schedule.eagerFor(stream).some((one) => one.unsentIn(stream) !== undefined);
  }
}
