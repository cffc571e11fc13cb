/**
 * Splits a byte stream into message texts. Two framings exist: lines end with `\n`, preceded by any
 * number of `\r`; messages of classic programs have no terminator, so a message is whatever arrived
 * before a pause or the end of the stream. A message that ends with the Hearsay tag is complete,
 * and lines follow it.
 *
 * A connection can also allow binary frames between its lines: the byte 255, which begins no UTF-8,
 * the length in four bytes, and the payload.
 *
 * The buffer never exceeds the size of one message. The decoder has no clock: its user calls {@link
 * FrameDecoder.take} after a pause.
 */
import { isAscii, isUtf8 } from 'node:buffer';
import { endsWithTag } from './message.js';

export type FrameEvent =
  | { readonly kind: 'message'; readonly text: string }
  | { readonly kind: 'binary'; readonly payload: Buffer }
  | {
      readonly kind: 'broken';
      readonly code: 'too long' | 'not text' | 'incomplete line';
      /** Total length, and the first bytes as Latin-1. */
      readonly bytes: number;
      readonly beginning: string;
    };

const lineFeed = 0x0a;
const carriageReturn = 0x0d;
export const binaryMark = 0xff;
export const binaryHeadBytes = 5;
const beginningBytesMax = 64;
/**
 * Unterminated text up to this length is checked for completeness after every chunk. Classic
 * messages and lists are shorter; a longer text ends with a pause.
 */
const completenessCheckBytesMax = 16_384;
/** Larger buffers are freed after each message; most messages need less. */
const retainedBufferBytesMax = 256;
const emptyBuffer = Buffer.alloc(0);

/** ASCII is the same in both, and decodes faster as Latin-1. */
type Encoding = 'latin1' | 'utf8';

let lastText = '';
let lastIsLine = false;
let lastBytes: Buffer = emptyBuffer;

/** Encodes a message. The result is cached, since gossip is sent to many connections in a row. */
export function encodeFrame(text: string, isLine: boolean): Uint8Array {
  if (text !== lastText || isLine !== lastIsLine) {
    lastText = text;
    lastIsLine = isLine;
    lastBytes = Buffer.from(isLine ? `${text}\n` : text, 'utf8');
  }
  return lastBytes;
}

/** The payload is a text and the bytes that follow it. */
export function encodeBinaryFrame(text: string, bytes: Uint8Array = emptyBuffer): Buffer {
  const length = Buffer.byteLength(text) + bytes.length;
  const frame = Buffer.allocUnsafe(binaryHeadBytes + length);
  frame.set(bytes, writeBinaryHead(frame, 0, text, length));
  return frame;
}

/** Begins a frame whose payload has this length and begins with the text. @returns its end. */
export function writeBinaryHead(target: Buffer, at: number, text: string, length: number): number {
  target[at] = binaryMark;
  target.writeUInt32BE(length, at + 1);
  return at + binaryHeadBytes + target.write(text, at + binaryHeadBytes);
}

const httpPattern = /^(?:post\b|host:|[a-z]+ \S+ HTTP\/\d)/i;

/**
 * Whether a line belongs to the head of an HTTP request. A port that reads lines must hang up then,
 * because any web page can make a browser send it a request whose body has valid lines.
 */
export function isHttp(line: string): boolean {
  return httpPattern.test(line);
}

/**
 * Whether a stream begins with a TLS handshake (22) or alert (21) record. The major version is 3
 * from SSL 3 to TLS 1.3 (RFC 8446, 5.1).
 */
export function isTls([type, version]: Uint8Array): boolean {
  return (type === 22 || type === 21) && version === 3;
}

/** A node of a closed network ends its TLS server name with this. The domain is reserved. */
export const labelsEnd = '.hearsay.invalid';

/** Whether a TLS record is such a node's hello, or its alert `access_denied`. */
export function isFromClosedNetwork(record: Uint8Array): boolean {
  const isAlert = record[0] === 21;
  return isAlert ? record[6] === 49 : Buffer.from(record).includes(labelsEnd);
}

export class FrameDecoder {
  /** Whether the other side has sent a line feed or the Hearsay tag. */
  isLineFramed = false;
  /** The longest payload of a binary frame. Without it, all bytes are text. */
  binaryBytesMax: number | undefined;
  /** The binary frame that is arriving. Until its length is known, this is only its head. */
  binary: { frame: Buffer; filled: number } | undefined;
  /** The first `bufferedBytes` are in use. */
  private buffer: Buffer = emptyBuffer;
  private bufferedBytes = 0;
  /** Bytes beyond `bytesMax`, which were not stored. */
  private skippedBytes = 0;
  /** Whether the only skipped byte is a `\r`, which belongs to the line end. */
  private isOnlyReturnSkipped = false;

  /** @param bytesMax maximum message size; it can be changed between messages. */
  constructor(public bytesMax: number) {}

  get pendingBytes(): number {
    return this.bufferedBytes + this.skippedBytes;
  }

  /** The buffered text if it could be an unterminated message, else undefined. */
  get pendingText(): string | undefined {
    if (this.isLineFramed || this.bufferedBytes === 0 || this.skippedBytes > 0) return undefined;
    const event = decodeFrame(this.buffer, 0, this.bufferedBytes, 'utf8');
    return event?.kind === 'message' ? event.text : undefined;
  }

  /**
   * Adds a chunk and returns the messages that it completes. None of them refers to the chunk.
   * @param isComplete whether an unterminated text is complete without a pause.
   */
  push(chunk: Uint8Array, isComplete?: (text: string) => boolean): FrameEvent[] {
    const events: FrameEvent[] = [];
    const bytes = Buffer.isBuffer(chunk)
      ? chunk
      : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    let encoding: Encoding | undefined;
    let start = 0;
    while (start < bytes.length) {
      const isMark = bytes[start] === binaryMark && this.binaryBytesMax !== undefined;
      if (this.binary !== undefined || (isMark && this.bufferedBytes + this.skippedBytes === 0)) {
        start = this.takeBinary(bytes, start, events);
        continue;
      }
      const end = bytes.indexOf(lineFeed, start);
      if (end < 0) break;
      this.isLineFramed = true;
      // Almost all messages are ASCII. Latin-1 gives the same text for them in half the time.
      encoding ??= isAscii(bytes) ? 'latin1' : 'utf8';
      const event = this.takeLine(bytes, start, end, encoding);
      start = end + 1;
      if (event !== undefined) events.push(event);
    }
    if (start === bytes.length && this.bufferedBytes === 0) return events;
    this.bufferBytes(bytes.subarray(start));
    if (this.bufferedBytes > completenessCheckBytesMax) return events;
    const text = this.pendingText;
    if (text === undefined) return events;
    if (endsWithTag(text)) this.isLineFramed = true;
    else if (isComplete?.(text) !== true) return events;
    events.push(this.take() as FrameEvent);
    return events;
  }

  /**
   * Call this at the end of the stream. An incomplete line is not a message: `…:50` could be the
   * beginning of `…:5001`.
   */
  end(): FrameEvent | undefined {
    const event = this.take();
    if (!this.isLineFramed || event?.kind !== 'message') return event;
    return brokenFrame('incomplete line', Buffer.from(event.text), Buffer.byteLength(event.text));
  }

  /** Returns the buffered bytes as one message, after a line end or a pause. */
  take(): FrameEvent | undefined {
    const total = this.pendingBytes;
    const isTooLong = this.skippedBytes > 0 && !this.isOnlyReturnSkipped;
    const bytes = this.buffer.subarray(0, this.bufferedBytes);
    this.bufferedBytes = 0;
    this.skippedBytes = 0;
    if (this.buffer.length > retainedBufferBytesMax) this.buffer = emptyBuffer;
    return isTooLong
      ? brokenFrame('too long', bytes, total)
      : decodeFrame(bytes, 0, bytes.length, 'utf8', total);
  }

  /** Reads on in a binary frame. @returns the place of the first byte that it has not used. */
  private takeBinary(bytes: Buffer, start: number, events: FrameEvent[]): number {
    const bytesMax = this.binaryBytesMax as number;
    if (this.binary === undefined && start + binaryHeadBytes <= bytes.length) {
      const length = bytes.readUInt32BE(start + 1);
      const end = start + binaryHeadBytes + length;
      if (end <= bytes.length && length <= bytesMax) {
        const payload = Buffer.allocUnsafe(length);
        bytes.copy(payload, 0, start + binaryHeadBytes, end);
        events.push({ kind: 'binary', payload });
        return end;
      }
      if (length <= bytesMax) this.binary = { frame: Buffer.allocUnsafe(end - start), filled: 0 };
    }
    const { frame, filled } = this.binary ?? { frame: Buffer.alloc(binaryHeadBytes), filled: 0 };
    const copied = bytes.copy(frame, filled, start);
    this.binary = filled + copied < frame.length ? { frame, filled: filled + copied } : undefined;
    if (this.binary !== undefined) return start + copied;
    const length = frame.readUInt32BE(1);
    if (length > bytesMax) events.push(brokenFrame('too long', frame, length));
    else if (binaryHeadBytes + length === frame.length)
      events.push({ kind: 'binary', payload: frame.subarray(binaryHeadBytes) });
    else {
      this.binary = { frame: Buffer.allocUnsafe(binaryHeadBytes + length), filled: frame.length };
      frame.copy(this.binary.frame);
    }
    return start + copied;
  }

  /** Most lines arrive in one chunk and need no buffer. */
  private takeLine(
    bytes: Buffer,
    start: number,
    end: number,
    encoding: Encoding,
  ): FrameEvent | undefined {
    if (this.pendingBytes === 0 && end - start <= this.bytesMax)
      return decodeFrame(bytes, start, end, encoding);
    this.bufferBytes(bytes.subarray(start, end));
    return this.take();
  }

  /** Copies the bytes, since a view would keep the whole chunk in memory. */
  private bufferBytes(bytes: Buffer): void {
    if (bytes.length === 0) return;
    const copied = Math.min(this.bytesMax - this.bufferedBytes, bytes.length);
    const needed = this.bufferedBytes + copied;
    if (needed > this.buffer.length) {
      // Not from Node's buffer pool: a small message would keep a whole pool slab in memory.
      const size = Math.min(this.bytesMax, Math.max(2 * needed, retainedBufferBytesMax));
      const larger = Buffer.allocUnsafeSlow(size);
      this.buffer.copy(larger, 0, 0, this.bufferedBytes);
      this.buffer = larger;
    }
    bytes.copy(this.buffer, this.bufferedBytes, 0, copied);
    this.bufferedBytes = needed;
    if (copied === bytes.length) return;
    this.skippedBytes += bytes.length - copied;
    this.isOnlyReturnSkipped = this.skippedBytes === 1 && bytes.at(-1) === carriageReturn;
  }
}

/**
 * Removes `\r` at the end, so that every node forwards the same text, and the zero bytes that C
 * programs send around their texts.
 */
function decodeFrame(
  bytes: Buffer,
  start: number,
  end: number,
  encoding: Encoding,
  total = end - start,
): FrameEvent | undefined {
  let first = start;
  let last = end;
  while (first < last && bytes[first] === 0) first += 1;
  while (last > first && (bytes[last - 1] === carriageReturn || bytes[last - 1] === 0)) last -= 1;
  if (last === first) return undefined; // An empty line is ignored.
  const text = bytes.toString(encoding, first, last);
  if (encoding === 'latin1') return { kind: 'message', text };
  // Invalid UTF-8 decodes to U+FFFD, so only texts that contain it need a check.
  if (text.includes('\ufffd') && !isUtf8(bytes.subarray(first, last))) {
    return brokenFrame('not text', bytes.subarray(start, end), total);
  }
  return { kind: 'message', text };
}

type BrokenFrame = FrameEvent & { readonly kind: 'broken' };

function brokenFrame(code: BrokenFrame['code'], bytes: Buffer, total: number): BrokenFrame {
  const beginning = bytes.subarray(0, beginningBytesMax).toString('latin1');
  return { kind: 'broken', code, bytes: total, beginning };
}
