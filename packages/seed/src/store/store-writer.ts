/**
 * Keeps the data file of a seed up to date. A change is appended at once, so a killed process loses
 * nothing. The file is synced once per batch of input, and only then is a registration answered, so
 * a power failure loses none that was acknowledged.
 */
import type { NodeContext } from '@hearsay/common/node/base-node';
import { type Journal, JournalWriter } from '@hearsay/common/node/journal';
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
  private readonly journal: JournalWriter;
  private lineCount: number;
  /** Entries that have changed since the last sync, as `section name`. */
  private readonly unsynced = new Set<string>();
  private readonly waiting: ((isSaved: boolean) => void)[] = [];

  constructor(
    context: Pick<NodeContext, 'runtime' | 'timers' | 'limits'>,
    { data, file }: SeedStore,
  ) {
    this.data = data;
    this.lineCount = data.size;
    this.journal = new JournalWriter(context, file, {
      text: () => {
        this.lineCount = data.size;
        return data.text();
      },
      isWorthRewriting: () => this.lineCount > 2 * data.size + outdatedLinesMin,
      finished: (isSaved) => {
        if (isSaved) this.unsynced.clear();
        for (const done of this.waiting.splice(0)) done(isSaved);
      },
    });
  }

  get isFailing(): boolean {
    return this.journal.isFailing;
  }

  save(section: Section, name: string, value: string): void {
    if ((this.data.get(section, name) ?? deleted) === value) return;
    const line = this.data.set(section, name, value);
    if (value === deleted) this.unsynced.delete(`${section} ${name}`);
    else this.unsynced.add(`${section} ${name}`);
    this.lineCount += 1;
    this.journal.append(line);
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
    this.journal.sync();
  }
}
