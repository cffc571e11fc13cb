/**
 * Keeps the data file of a seed up to date. A change is appended at once, so a killed process loses
 * nothing. The file is synced once per batch of input, and only then is a registration answered, so
 * a power failure loses none that was acknowledged.
 *
 * After an error the data stays in memory, and the whole file is written anew until that works.
 */
import type { NodeContext } from '@hearsay/common/node/base-node';
import type { Journal } from '@hearsay/common/node/journal';
import type { Timer } from '@hearsay/common/node/timers';
import { deleted, type Section, type SeedData } from './seed-data.js';

export interface SeedStore {
  /** What the file holds. */
  readonly data: SeedData;
  readonly file: Journal;
}

/** The file is not rewritten for fewer outdated lines than this. */
const outdatedLinesMin = 1_000;

export class StoreWriter {
  readonly data: SeedData;
  /** Whether the file lacks changes because of an error. */
  isFailing = false;
  private readonly file: Journal;
  private lineCount: number;
  /** Whether lines were appended since the last sync; deletions count too. */
  private needsSync = false;
  /** Entries that have changed since the last sync, as `section name`. */
  private readonly unsynced = new Set<string>();
  private readonly waiting: ((isSaved: boolean) => void)[] = [];
  private readonly retryTimer: Timer;

  constructor(
    private readonly context: Pick<NodeContext, 'runtime' | 'timers' | 'limits'>,
    { data, file }: SeedStore,
  ) {
    this.data = data;
    this.file = file;
    this.lineCount = data.size;
    this.retryTimer = context.timers.create(() => this.finish(this.rewrite()));
  }

  save(section: Section, name: string, value: string): void {
    if ((this.data.get(section, name) ?? deleted) === value) return;
    const line = this.data.set(section, name, value);
    if (value === deleted) this.unsynced.delete(`${section} ${name}`);
    else this.unsynced.add(`${section} ${name}`);
    if (this.isFailing) return;
    this.lineCount += 1;
    this.needsSync = true;
    if (this.file.append(line)) this.context.runtime.requestBatchEnd();
    else this.finish(false);
  }

  delete(section: Section, name: string): void {
    this.save(section, name, deleted);
  }

  /** Calls back when the entry is on the disk or cannot be written; at once if that is known. */
  whenSynced(section: Section, name: string, done: (isSaved: boolean) => void): void {
    if (!this.unsynced.has(`${section} ${name}`)) done(true);
    else if (this.isFailing) done(false);
    else this.waiting.push(done);
  }

  /** Called at the end of a batch. */
  sync(): void {
    if (this.isFailing || !this.needsSync) return;
    const isMostlyOutdated = this.lineCount > 2 * this.data.size + outdatedLinesMin;
    this.finish(isMostlyOutdated ? this.rewrite() : this.file.sync());
  }

  private rewrite(): boolean {
    this.lineCount = this.data.size;
    return this.file.replace(this.data.text());
  }

  private finish(isSaved: boolean): void {
    this.isFailing = !isSaved;
    this.needsSync = false;
    if (isSaved) this.unsynced.clear();
    else this.retryTimer.after(this.context.limits.saveAgainMs);
    for (const done of this.waiting.splice(0)) done(isSaved);
  }
}
