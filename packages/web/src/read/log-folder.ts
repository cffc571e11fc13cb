/**
 * Reads the logs of a folder into a recording, and follows them as they grow.
 * Files are known by their inodes, so a rotated log is read to its end before its successor.
 */
import { join } from 'node:path';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { LogBlocks } from '@hearsay/runtime/log/log-reader';
import { type NetworkEvent, noNode } from '../model/network-event.js';
import { Recording } from '../model/recording.js';
import { FileTexts } from './file-texts.js';
import { earlierLives, type FoundFile, isLog, listFiles } from './log-files.js';
import { eventOfCutLine, eventOfLogLine, eventOfStoryLine } from './log-line-event.js';

/** A file that has not changed for this long is complete, also without a last line end. */
const settledMs = 2_000;
/** After this time without a new line, the page no longer calls a network live. */
const growingMs = 15_000;
/** Each row takes 21 bytes of memory. */
const rowsMax = 50_000_000;
/** After this many notes, further files with problems are not named. */
const notesMax = 10;

interface LogFile {
  readonly blocks: LogBlocks;
  readonly name: string;
  lines: number;
  /** Its last readable line. */
  last: NetworkEvent | undefined;
  /** Whether it is no Hearsay log. */
  isForeign: boolean;
}

export interface ReadProgress {
  readonly lines: number;
  /** The share of the bytes that has been read, from 0 to 1. */
  readonly share: number;
}

export class LogFolder {
  private readonly texts = new FileTexts();
  readonly recording = new Recording(this.texts);
  private readonly files = new Map<string, LogFile>();
  /** The process IDs of the nodes that have not stopped. */
  private readonly processes = new Map<string, number | undefined>();
  private readonly nameUses = new Map<string, number>();

  /** @param depth levels of subfolders that are read. */
  constructor(
    private readonly folder: string,
    private readonly depth = 0,
  ) {}

  get hasForeignLogs(): boolean {
    return this.files.values().some(({ isForeign }) => isForeign);
  }

  /** Reads what is new, one block in each step. A file that cannot be read becomes a note. */
  *read(): Generator<ReadProgress> {
    const found = this.list();
    const total = found.reduce((sum, { size }) => sum + size, 0);
    this.recording.isGrowing = found.every(({ size }) => size === 0);
    let done = 0;
    for (const one of found) {
      const ageMs = Date.now() - one.changedMs;
      this.recording.isGrowing ||= ageMs < growingMs;
      try {
        const file = this.fileFor(one);
        while (file.blocks.position < one.size && this.readBlock(file, ageMs > settledMs)) {
          const share = (done + file.blocks.position) / total;
          yield { lines: this.recording.index.length, share };
        }
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (code === undefined) throw error;
        if (code !== 'ENOENT') this.note(`${one.name} cannot be read (${code}).`);
      }
      done += one.size;
    }
  }

  /** The files to read, in order: each node's older logs come before its newer ones. */
  private list(): FoundFile[] {
    const all = listFiles(this.folder, this.depth);
    for (const { name } of all.filter((file) => file.isLink && isLog(file)))
      this.note(`${name} is a link, and links are not followed.`);
    const files = all.filter(({ isLink }) => !isLink);
    const isKnown = ({ inode }: FoundFile) => this.files.has(inode);
    const current = files.filter((file) => isLog(file) && !isKnown(file));
    const older =
      this.files.size === 0 && current.length > 0 ? earlierLives(this.folder, files) : [];
    return [...older, ...files.filter(isKnown), ...current];
  }

  private fileFor({ name, inode, size }: FoundFile): LogFile {
    const path = join(this.folder, name);
    const known = this.files.get(inode);
    if (known !== undefined) {
      known.blocks.path = path;
      if (size === known.blocks.position || known.blocks.isSameFile()) return known;
    }
    const uses = (this.nameUses.get(name) ?? 0) + 1;
    this.nameUses.set(name, uses);
    const file = {
      blocks: new LogBlocks(path),
      name: escapeControlCharacters(uses === 1 ? name : `${name} (${uses})`),
      lines: 0,
      last: undefined,
      isForeign: false,
    };
    this.files.set(inode, file);
    return file;
  }

  /** @returns whether there was a block. */
  private readBlock(file: LogFile, isFinal: boolean): boolean {
    const { recording } = this;
    if (recording.index.length >= rowsMax) {
      recording.notes.add(`Only the first ${rowsMax / 1e6} million lines were read.`);
      return false;
    }
    const next = file.isForeign ? undefined : file.blocks.next(isFinal);
    if (next === undefined) return false;
    const { block, lines } = next;
    const isStory = /(^|\/)story\.txt/.test(file.name);
    const parse = isStory ? eventOfStoryLine : block.isCut ? eventOfCutLine : eventOfLogLine;
    const events = lines.map(parse);
    if (file.lines === 0 && this.isRepeatedStart(events[0]))
      events[0] = { ...events[0], kind: 'other' };
    const first = file.last ?? events.find((event) => event !== undefined);
    const firstLine = file.lines + 1;
    file.lines += lines.length;
    if (first === undefined) {
      file.isForeign = !isStory && !block.isCut && lines.some((line) => line.trim() !== '');
      if (file.isForeign) this.note(`${file.name} does not begin with log lines of Hearsay.`);
      return true;
    }
    const fromRow = recording.index.length;
    const { name, blocks } = file;
    this.texts.blocks.push({
      ...block,
      file: blocks,
      name,
      firstLine,
      fromRow,
      rows: lines.length,
    });
    let last = first;
    events.forEach((event, index) => {
      last = event ?? last;
      if (event?.kind === 'start') this.processes.set(event.node, event.process);
      else if (event?.kind === 'stop') this.processes.delete(event.node);
      const isBlank = event === undefined && (isStory || lines[index]?.trim() === '');
      if (event === undefined && !isBlank) this.note(`${name} has lines that cannot be read.`);
      const { atMs, node, role } = last;
      recording.add(
        event ??
          (isBlank ? { atMs, node: noNode, kind: 'other' } : { atMs, node, role, kind: 'gap' }),
      );
    });
    file.last = last;
    return true;
  }

  /** A running node begins each new file with its `started` line. */
  private isRepeatedStart(event: NetworkEvent | undefined): event is NetworkEvent {
    return event?.kind === 'start' && this.processes.get(event.node) === event.process;
  }

  private note(text: string): void {
    const { notes } = this.recording;
    const note = escapeControlCharacters(text);
    notes.add(notes.size < notesMax || notes.has(note) ? note : 'More files have problems.');
  }
}
