/**
 * Splits received data into messages. A terminator ends a message; without one, each read is a
 * message, unless it contains two or only the start of a gossip message. Any input is accepted, and
 * buffering is bounded.
 */
import { type EnvelopedMessage, hasEnvelope, isPartialFrame, unwrapMessages } from './envelope.js';
import type { Direction, MessageCodec, ParsedMessage } from './message-codec.js';
import { readCharactersMax } from './template.js';

/** Some programs fill each message to a fixed length. So many blanks are its end. */
const padding = ' '.repeat(32);

/** A text that ends inside an address, or has just begun. */
const incompletePattern = /^.$|(?<![\d.])\d{1,3}\.(?:\d{1,3}\.?){0,3}(?:[:,]\d{0,4})?$/s;

/** No node listens on a port with fewer digits. */
const portMin = 1_000;

export interface CompleteMessage extends EnvelopedMessage {
  readonly parsed: ParsedMessage;
}

/** One direction of a connection. Texts hold one character per byte (Latin-1). */
export class MessageSplitter {
  /** The start of an incomplete message. */
  private pending = '';
  private hasLines = false;
  /** Whether a zero byte ends a message. In other dialects it is part of binary data. */
  private readonly endsWithZero: boolean;
  private readonly ends: RegExp;

  constructor(
    private readonly codec: MessageCodec,
    private readonly direction: Direction,
  ) {
    this.endsWithZero = codec.terminator === '\0';
    this.ends = new RegExp(`(?<=[\n${this.endsWithZero ? '\0' : ''}])|(?<=${padding})(?! )`);
  }

  split(piece: string): CompleteMessage[] {
    const envelopes = this.pending === '' ? unwrapMessages(piece) : undefined;
    if (envelopes !== undefined) return envelopes.map(({ raw, text }) => this.complete(text, raw));
    if (this.codec.spansLines && this.pending === '' && this.isKnown(piece)) {
      return [this.complete(piece)];
    }
    return piece.split(this.ends).flatMap((line) => this.splitLine(line));
  }

  /** Returns what is left when the connection ends. */
  finish(): CompleteMessage[] {
    const { pending } = this;
    this.pending = '';
    return pending === '' ? [] : [this.complete(pending)];
  }

  /**
   * Whether the proxy should briefly wait for more data: the text ends inside an address, is too
   * short to identify, or only begins like a message. Some programs send a few bytes at a time.
   */
  isCutShort(piece: string): boolean {
    if (hasEnvelope(piece)) return false;
    if (this.pending === '' && isPartialFrame(piece)) return true;
    const last = piece.split(this.ends).at(-1) ?? '';
    const tail = this.hasEnd(last) ? '' : last;
    const rest = tail === piece ? this.pending + tail : tail;
    if (tail === '' || rest.length > readCharactersMax) return false;
    const parsed = this.codec.read(rest, this.direction);
    // The first part of a list is a list too, and the first digits of a port are a port.
    if (parsed.kind === 'list') return /(?<!\d)\d{1,4}[.:]?$/.test(rest);
    if (parsed.kind !== 'other')
      return 'peer' in parsed && (parsed.peer?.port ?? portMin) < portMin;
    if (this.codec.beginsLikeMessage(rest)) return true;
    if (this.codec.mayBeginGossip(rest)) return false;
    return this.hasLines || this.waitsForLineEnd || incompletePattern.test(rest);
  }

  private hasEnd(line: string): boolean {
    const hasZero = this.endsWithZero && line.endsWith('\0');
    return hasZero || line.endsWith('\n') || line.endsWith(padding);
  }

  /** Written as a loop, since a pattern would backtrack over a long row of `\r`. */
  private stripEnd(line: string): string {
    if (!this.hasEnd(line)) return line;
    const filler = line.endsWith(' ') ? ' ' : '\r';
    let end = line.length - 1;
    while (line[end - 1] === filler) end -= 1;
    return line.slice(0, end);
  }

  private isKnown(text: string): boolean {
    return this.codec.read(text, this.direction).kind !== 'other';
  }

  private isGossip(text: string): boolean {
    const isWhole = this.codec.read(text, this.direction).kind === 'gossip';
    return isWhole || this.codec.mayBeginGossip(text);
  }

  private get waitsForLineEnd(): boolean {
    return this.codec.terminator !== '';
  }

  private splitLine(line: string): CompleteMessage[] {
    const { pending } = this;
    this.pending = '';
    const text = this.stripEnd(pending + line);
    const isEnded = this.hasEnd(line);
    if (
      pending !== '' &&
      !this.waitsForLineEnd &&
      !this.isGossip(text) &&
      this.isKnown(this.stripEnd(line))
    ) {
      // The pending text was not the start of this message.
      return [this.complete(pending), ...this.splitLine(line)];
    }
    if (isEnded) this.hasLines = true;
    // An empty line is not a message, and does not complete one.
    if (text === '') return [];
    const texts = this.codec.splitMessages(text, this.direction);
    if (isEnded && texts.length === 1) return [this.complete(text, pending + line)];
    const last = isEnded ? undefined : texts.pop();
    const messages = texts.map((one) => this.complete(one));
    return last === undefined ? messages : [...messages, ...this.splitRest(last)];
  }

  /** Data after the last terminator: a message, or the start of one. */
  private splitRest(text: string): CompleteMessage[] {
    const message = this.complete(text);
    const isKnown = message.parsed.kind !== 'other';
    // The first message to an unknown program may lack the terminator that all others have.
    const isWhole = isKnown
      ? !(this.waitsForLineEnd && this.hasLines)
      : !this.waitsForLineEnd && !this.codec.mayBeginGossip(text);
    if (isWhole || text.length > readCharactersMax) return [message];
    this.pending = text;
    return [];
  }

  private complete(text: string, raw = text): CompleteMessage {
    return { raw, text, parsed: this.codec.read(text, this.direction) };
  }
}
