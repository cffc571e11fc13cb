/**
 * Decides which messages of other authors this peer holds for its neighbors. `Copies` is the other
 * side, which asks neighbors to hold them.
 */

import type { ServiceContext } from '../context.js';
import type { BatchValidation } from '../delivery/batch-validation.js';
import type { Members } from '../members/members.js';
import type { Schedule } from './schedule.js';
import type { Stream } from './stream.js';
import type { Stored } from './stream-log.js';
import type { StreamTable } from './stream-table.js';

export class Keeper {
  /** A neighbor has asked this peer to keep the batches that arrive until these times. */
  private readonly keptUntilMs = new WeakMap<Stream, number>();

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly table: StreamTable,
    private readonly schedule: Schedule,
    private readonly validation: BatchValidation,
  ) {}

  keep(stream: Stream): void {
    const { runtime, limits } = this.context.peer;
    this.keptUntilMs.set(stream, runtime.monotonicMs() + limits.wholeBatchesMs);
  }

  /** A batch is spare while its author has it, and has not asked this peer to keep it. */
  shelfFor(stream: Stream, storedMs: number): 'spare' | 'kept' | 'fetched' {
    if (stream.kind === 'copy') return 'fetched';
    const source = this.table.find(stream.key)?.source;
    const author = source?.selectingAuthor?.neighbor;
    if (author === undefined || source?.isBackfilling) return 'kept';
    if (stream.facts.authorRun === undefined) stream.identifyAuthor(this.members.runAt(author.id));
    const isAsked = storedMs <= (this.keptUntilMs.get(stream) ?? -Infinity);
    return isAsked || this.context.closing.has(author) || this.isRelayed(stream) ? 'kept' : 'spare';
  }

  isStillSpare({ log, storedMs }: Stored): boolean {
    const stream = this.table.find(log.key)?.stream;
    return stream?.log === log && this.shelfFor(stream, storedMs) === 'spare';
  }

  /** Whether this peer needs even the messages that it has not subscribed to. */
  needsWhole(stream: Stream): boolean {
    const isMesh = this.context.peer.settings.overlay === 'mesh';
    return !isMesh || this.validation.needsOtherTopics || this.isRelayed(stream);
  }

  private isRelayed(stream: Stream): boolean {
    return this.schedule.eagerFor(stream).some((one) => one.unsentIn(stream) !== undefined);
  }
}
