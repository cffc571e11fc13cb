/** A file of lines that grows at its end, and is replaced when most lines are outdated. */
import type { NodeRole } from '../address.js';
import type { NodeContext } from './base-node.js';
import type { Timer } from './timers.js';

/** Many lines come as bytes, since the heap may have no room for a copy of all its data. */
export type Lines = string | Buffer;

/** The methods return false if the file cannot be written, and never throw. */
export interface Journal {
  /** The lines survive the end of the process. After a failure, they can be appended again. */
  append(lines: Lines): boolean;
  /** All appended lines survive a power failure. */
  sync(): boolean;
  /** Replaces all lines after the header, or leaves the file as it is. Includes a sync. */
  replace(lines: Lines): boolean;
}

export interface ParsedJournal<Data> {
  readonly data: Data;
  /** The line at which a change begins that a crash has cut off. It was never acknowledged. */
  readonly tornLine?: number | undefined;
}

/** Checks the first line of a data file. @returns the cause and the remedy, if it is wrong. */
export function formatProblem(line: string, role: NodeRole, known: number): string | undefined {
  const version = Number(new RegExp(`^# Hearsay ${role} data, format (\\d+)$`).exec(line)?.[1]);
  if (version === known) return undefined;
  return version > known
    ? `a later version of Hearsay wrote it, and this one reads format ${known}; update Hearsay`
    : `this is not the data file of a ${role}, or it is damaged; restore a copy, or move it away`;
}

interface JournalContent {
  /** All lines of a new file. */
  text(): Lines;
  /** @param appended the characters since the file was last written anew. */
  isWorthRewriting(appended: number): boolean;
  /** This follows each sync, and each error. */
  finished?(isSaved: boolean): void;
}

/**
 * A change is appended at once, and the file is synced once per batch of input. After an error the
 * changes stay in memory until they can be appended, or the whole file can be written anew.
 */
export class JournalWriter {
  /** Whether the file lacks changes because of an error. */
  isFailing = false;
  private needsSync = false;
  private appended = 0;
  /** The lines that could not be appended; undefined if they became too many. */
  private unsaved: string | undefined = '';
  private readonly retryTimer: Timer;

  constructor(
    private readonly context: Pick<NodeContext, 'runtime' | 'timers' | 'limits'>,
    private readonly file: Journal,
    private readonly content: JournalContent,
  ) {
    this.retryTimer = context.timers.create(() => this.retry());
  }

  append(lines: Lines): void {
    this.appended += lines.length;
    if (!this.isFailing && this.file.append(lines)) {
      this.needsSync = true;
      this.context.runtime.requestBatchEnd();
      return;
    }
    if (this.unsaved !== undefined) {
      const fits = this.unsaved.length + lines.length <= this.context.limits.unsavedCharactersMax;
      this.unsaved = fits ? this.unsaved + lines.toString() : undefined;
    }
    if (!this.isFailing) this.finish(false);
  }

  /** This must be called at the end of a batch. */
  sync(): void {
    if (!this.needsSync) return;
    // A disk without room for a second file may still have room for many changes.
    const isRewritten = this.content.isWorthRewriting(this.appended) && this.rewrite();
    this.finish(isRewritten || this.file.sync());
  }

  private retry(): void {
    const { file, unsaved } = this;
    this.finish((unsaved !== undefined && file.append(unsaved) && file.sync()) || this.rewrite());
  }

  private rewrite(): boolean {
    this.appended = 0;
    return this.file.replace(this.content.text());
  }

  private finish(isSaved: boolean): void {
    if (isSaved) this.unsaved = '';
    this.isFailing = !isSaved;
    this.needsSync = false;
    if (!isSaved) this.retryTimer.after(this.context.limits.saveRetryMs);
    this.content.finished?.(isSaved);
  }
}
