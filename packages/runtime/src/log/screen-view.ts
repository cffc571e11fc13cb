/**
 * How a node's log lines look on its standard output. A program that reads a pipe gets the lines of
 * the file. A person at a terminal gets typed messages first, short hashes, and plain words for
 * normal events.
 */
import { escapeControlCharacters, quote } from '@hearsay/common/control-characters';
import type { EventName, LogRecord } from '@hearsay/common/log/records';
import { noteFor, severityOf } from '@hearsay/common/log/severity';
import type { Colors } from '../cli/colors.js';

const colorNames = { death: 'red', warning: 'yellow', normal: 'cyan' } as const;

/** Enough to tell messages and keys apart, and to find them in the file. */
const shownCharacters = 9;

const signaturePattern = /:Signed:[\w-]{43}:[\w-]{86}$/;
/** `ts:ip:port:GOSSIPn:text` */
const typedPattern = /^[\d.]+:((?:[\d.]+|\[[^\]]*\])(?::\d+)?):GOSSIP\d+:(.+)$/s;

export class ScreenView {
  /** The note of the last line, not counting dead reports. */
  private lastNote: string | undefined;

  /** @param advice what a person can do after an event; shown below its line. */
  constructor(
    private readonly colors: Colors,
    private readonly isTerminal: boolean,
    private readonly advice: Partial<Record<EventName, string>> = {},
  ) {}

  /** The lines to show for a record. @param text its line in the file. */
  render(record: LogRecord, text: string): string[] {
    const lines = this.isTerminal ? this.forPerson(record, text) : [this.colorize(record, text)];
    const advice = this.advice[record.event];
    return advice === undefined ? lines : [...lines, this.colors.bold(advice)];
  }

  private forPerson(record: LogRecord, text: string): string[] {
    const note = noteFor(record);
    // Each neighbor of a dead peer reports it, and the other seeds pass the reports on.
    const isRepeated = note !== undefined && note === this.lastNote;
    if (record.event !== 'dead-reported') this.lastNote = note;
    if (isRepeated) return [];
    if (note !== undefined) {
      const header = text.slice(0, text.indexOf(`] ${record.event}`) + 1);
      // The assignment wants each dead-node message on the screen (A13, A14).
      const message = 'message' in record ? `: ${quote(record.message)}` : '';
      return [`${header} ${escapeControlCharacters(note)}${message}`];
    }
    const line = shortened(record, text);
    const typed = typedMessageIn(record);
    if (typed === undefined) return [this.colorize(record, line)];
    return [this.colors.bold(escapeControlCharacters(typed)), this.colors.dim(`  ${line}`)];
  }

  private colorize(record: LogRecord, line: string): string {
    const paint = this.colors[colorNames[severityOf(record)]];
    return line.replace(`] ${record.event}`, `] ${paint(record.event)}`);
  }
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

/** The line of a gossip record without the signature and the text's copy, and with short hashes. */
function shortened(record: LogRecord, text: string): string {
  if (!('hash' in record && 'message' in record)) return text;
  let line = text;
  const replace = (name: string, value: string | undefined, shown: (value: string) => string) => {
    if (value === undefined) return;
    line = line.replace(` ${name}=${quote(value)}`, () => shown(value));
  };
  if (record.event === 'gossip-received') {
    replace('text', record.text, () => '');
    replace('signer', record.signer, (key) => ` signer=${key.slice(0, shownCharacters)}…`);
  }
  replace('message', record.message, (message) => ` message=${quote(withoutSignature(message))}`);
  replace('hash', record.hash, (hash) => ` hash=${hash.slice(0, shownCharacters)}…`);
  return line;
}

function withoutSignature(message: string): string {
  return message.replace(signaturePattern, '');
}
