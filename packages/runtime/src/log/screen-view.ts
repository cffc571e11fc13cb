/**
 * How a node's log lines look on its standard output. A program that reads a pipe gets the lines of
 * the file. A person at a terminal gets short lines with the local time, typed messages first, and
 * plain words for normal events, and sees a failure only once.
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import type { LogRecord } from '@hearsay/common/log/records';
import { noteFor, severityOf } from '@hearsay/common/log/severity';
import type { Colors } from '../cli/colors.js';
import { widthOf } from '../cli/printable.js';
import type { Screen } from '../cli/terminal.js';
import type { LogLine } from './line-output.js';
import { PingFilter } from './ping-filter.js';
import { RepeatFilter } from './repeat-filter.js';
import { withoutSignature, wordsOf } from './screen-words.js';

const colorNames = { death: 'red', warning: 'yellow', normal: 'cyan' } as const;

/** `ts:ip:port:GOSSIPn:text` */
const typedPattern = /^[\d.]+:((?:[\d.]+|\[[^\]]*\])(?::\d+)?):GOSSIP\d+:(.+)$/s;

/** `ts:ip:port:GOSSIPn`, or `ts:ip:n` in the literal format */
const automaticPattern = /^[\d.]+:(?:[\d.]+|\[[^\]]*\])(?::\d+:GOSSIP|:)\d+$/;

interface ViewOptions {
  readonly address: string;
  /** The log file, which has the fields that a terminal leaves out. Empty if there is none. */
  readonly path: string;
  readonly colors: Colors;
}

export class ScreenView {
  /** The note of the last line, not counting dead reports. */
  private lastNote: string | undefined;
  private readonly repeats = new RepeatFilter();
  private readonly pings = new PingFilter();
  /** Automatic gossip would bury the file events of a peer that shares a folder. */
  private hidesGossip = false;
  private hasHiddenGossip = false;

  constructor(
    private readonly out: Screen['out'],
    private readonly options: ViewOptions,
  ) {}

  render(batch: readonly LogLine[]): string[] {
    const { path } = this.options;
    // The Message List that a peer logs at its end would push all other lines off the screen.
    const hidesList = path !== '' && batch.some(({ record }) => record.event === 'stopped');
    return batch.flatMap((line) => {
      const { record, text } = line;
      return this.out.isTTY
        ? this.forPerson(line, hidesList)
        : [text.replace(`] ${record.event}`, `] ${this.paint(record, record.event)}`)];
    });
  }

  private forPerson({ record, wallMs }: LogLine, hidesList: boolean): string[] {
    const { colors, address, path } = this.options;
    if (this.repeats.isRepeat(record, wallMs) || this.pings.isSurplus(record)) return [];
    if (record.event === 'peer-started')
      this.hidesGossip = path !== '' && record.share !== undefined;
    if (this.hidesGossip && isAutomaticGossip(record)) return this.hideGossip(wallMs);
    if (hidesList && record.event === 'ml-entry') return [];
    const isHiddenList = hidesList && record.event === 'ml-size';
    const note = isHiddenList ? `the Message List is in ${path}` : noteFor(record);
    // Each neighbor of a dead peer reports it, and the other seeds pass the reports on.
    const isRepeated = note !== undefined && note === this.lastNote;
    if (record.event !== 'dead-reported') this.lastNote = note;
    if (isRepeated) return [];
    if (note !== undefined) {
      // The assignment wants each dead-node message on the screen (A13, A14).
      const words =
        'message' in record ? [...`${note}:`.split(' '), record.message] : note.split(' ');
      return this.rowsOf(wallMs, words.map(escapeControlCharacters));
    }
    const words = wordsOf(record, address, path !== '');
    const rows = this.rowsOf(wallMs, words);
    const typed = typedMessageIn(record);
    if (typed !== undefined)
      return [colors.bold(escapeControlCharacters(typed)), ...rows.map((row) => colors.dim(row))];
    const [first = '', ...rest] = rows;
    return [first.replace(/[a-z-]+/, (title) => this.paint(record, title)), ...rest];
  }

  /** Says once where the messages are. */
  private hideGossip(wallMs: number): string[] {
    if (this.hasHiddenGossip) return [];
    this.hasHiddenGossip = true;
    const path = escapeControlCharacters(this.options.path);
    return this.rowsOf(wallMs, ['automatic gossip is only in', path]);
  }

  /** Breaks a line only between its phrases, so that a message or an address can be copied. */
  private rowsOf(wallMs: number, words: readonly string[]): string[] {
    const { columns } = this.out;
    const time = new Date(wallMs).toTimeString().slice(0, 8);
    const indent = ' '.repeat(time.length);
    const rows = [time];
    for (const word of words) {
      const fitsAfter = (start = '') => !columns || widthOf(`${start} ${word}`) <= columns;
      if (fitsAfter(rows.at(-1))) rows.push(`${rows.pop()} ${word}`);
      else rows.push(`${fitsAfter(indent) ? indent : ' '} ${word}`);
    }
    return rows;
  }

  private paint(record: LogRecord, title: string): string {
    return this.options.colors[colorNames[severityOf(record)]](title);
  }
}

function isAutomaticGossip(record: LogRecord): boolean {
  if (record.event !== 'gossip-made' && record.event !== 'gossip-received') return false;
  return automaticPattern.test(withoutSignature(record.message));
}

/** `author: text`, if the record is the receipt of a text that a user wrote. */
function typedMessageIn(record: LogRecord): string | undefined {
  if (record.event === 'delivered' && record.text !== undefined) {
    const topic = record.topic === undefined ? '' : ` on ${record.topic}`;
    return `${record.author}${topic}: ${record.text}`;
  }
  if (record.event !== 'gossip-received') return undefined;
  // A datagram does not name its author.
  if (record.sentAt !== undefined) return `via ${record.from}: ${record.text}`;
  const [, author, text] = typedPattern.exec(withoutSignature(record.message)) ?? [];
  return text === undefined ? undefined : `${author}: ${text}`;
}
