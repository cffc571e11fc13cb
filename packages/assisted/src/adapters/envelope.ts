/**
 * Unwraps messages that a program sends with a length prefix, or as pickled Python objects.
 *
 * A length is accepted only if it leads exactly to the end of the data, or to another length.
 */
import { changePickled, findPickles, isPickled, unpickle } from './pickle.js';

export interface EnvelopedMessage {
  /** The message as it was sent, with its length or its terminator. */
  readonly raw: string;
  /** The message without its length, and with a pickled object as JSON. */
  readonly text: string;
}

/** Data with more messages is a flood, and is not unwrapped. */
const envelopesMax = 4_096;
/** This is enough for a list of a thousand peers. A larger number is probably no length. */
const frameBytesMax = 65_536;
/** So many bytes without a word before a pickled object are its length in an unknown framing. */
const headerBytesMax = 16;

/** A way to put a message's length before it. */
interface Framing {
  /** Where the message starts, and its length. */
  read(text: string): readonly [start: number, length: number] | undefined;
  /** @param header the header that the new one replaces. */
  write(length: number, header: string): string;
}

/** A length in so many bytes. No text has a byte below 32 where such a length has its high ones. */
function binaryFraming(size: number, order: 'big-endian' | 'little-endian'): Framing {
  const inOrder = (bytes: string) =>
    order === 'big-endian' ? bytes : [...bytes].reverse().join('');
  return {
    read(text) {
      const bytes = inOrder(text.slice(0, size));
      const isLength = size === 2 ? bytes < ' ' : bytes.startsWith('\0'.repeat(size - 2));
      if (bytes.length < size || !isLength) return undefined;
      return [size, Buffer.from(bytes, 'latin1').readUInt16BE(size - 2)];
    },
    write: (length) =>
      inOrder(String.fromCharCode(length >> 8, length & 0xff).padStart(size, '\0')),
  };
}

/** A length in so many digits, with zeros or blanks before it. */
function decimalFraming(size: number): Framing {
  return {
    read: (text) =>
      /^(?:0| +)\d+$/.test(text.slice(0, size)) ? [size, Number(text.slice(0, size))] : undefined,
    write: (length, header) => String(length).padStart(size, header.charAt(0)),
  };
}

const framings: readonly Framing[] = [
  // Python: f'{len(message):<10}'
  {
    read: (text) => {
      const [header, digits] = /^(\d{1,8}) {2,}/.exec(text) ?? [];
      return header === undefined ? undefined : [header.length, Number(digits)];
    },
    write: (length, header) => String(length).padEnd(header.length),
  },
  // Java: writeUTF(message), writeInt(length); Python: struct.pack('!I', len(message))
  ...[2, 4, 8].map((size) => binaryFraming(size, 'big-endian')),
  // C: send(socket, &length, sizeof length, 0)
  ...[4, 8].map((size) => binaryFraming(size, 'little-endian')),
  ...[4, 5, 6, 8, 10, 16].map(decimalFraming),
];

export function hasEnvelope(piece: string): boolean {
  return framesIn(piece) !== undefined;
}

/** Returns undefined if the data has no envelope. Texts hold one character per byte. */
export function unwrapMessages(piece: string): EnvelopedMessage[] | undefined {
  return framesIn(piece)?.frames.map(({ header, content, end = '' }) => ({
    raw: header + content + end,
    text: readableText(content),
  }));
}

/** Of an object that is more than plain data, only its texts and numbers are shown. */
function readableText(content: string): string {
  if (!isPickled(content)) return content;
  return unpickle(content) ?? JSON.stringify(textsIn(content));
}

/** The texts that {@link changeTexts} would change. */
export function textsIn(piece: string): string[] {
  const texts: string[] = [];
  changeTexts(piece, (text) => {
    texts.push(text);
    return text;
  });
  return texts;
}

/** Whether a message has a length, but has not arrived as a whole. */
export function isPartialFrame(piece: string): boolean {
  // Texts may begin with a line end.
  if (/^[\t\n\r]/.test(piece)) return false;
  return framings.some(({ read }) => {
    const [start, length] = read(piece) ?? [0, 0];
    return length > 0 && length < frameBytesMax && start + length > piece.length;
  });
}

/**
 * Changes the texts of messages and keeps their envelopes right. In a pickled object, each text and
 * each number is changed for itself.
 */
export function changeTexts(piece: string, change: (text: string) => string): string {
  const found = framesIn(piece);
  if (found === undefined) return change(piece);
  const changed = found.frames.map(({ header, content, end = '' }) => {
    const text = isPickled(content) ? changePickled(content, change) : change(content);
    const framing = text.length === content.length ? undefined : found.framing;
    return (framing?.write(text.length, header) ?? header) + text + end;
  });
  return changed.join('');
}

interface Frame {
  readonly header: string;
  readonly content: string;
  /** The line end of a text between pickled objects. */
  readonly end?: string;
}

/** Pickled objects show their own ends, so they may have no framing. */
function framesIn(piece: string): { framing?: Framing; frames: Frame[] } | undefined {
  for (const framing of framings) {
    const frames = splitByLength(piece, framing);
    if (frames !== undefined) return { framing, frames };
  }
  const objects = findPickles(piece);
  if (objects.length === 0) return undefined;
  const frames = objects.flatMap(({ start, end }, index) => {
    const before = piece.slice(objects[index - 1]?.end ?? 0, start);
    const header = before.length <= headerBytesMax && !/[a-z]{2}/i.test(before) ? before : '';
    return [...linesOf(before.slice(header.length)), { header, content: piece.slice(start, end) }];
  });
  return { frames: [...frames, ...linesOf(piece.slice(objects.at(-1)?.end))] };
}

function linesOf(text: string): Frame[] {
  return (text.match(/[^\n]*\n|[^\n]+/g) ?? []).map((line) => {
    const content = line.replace(/\r?\n$/, '');
    return { header: '', content, end: line.slice(content.length) };
  });
}

function splitByLength(piece: string, { read }: Framing): Frame[] | undefined {
  const frames: Frame[] = [];
  for (let at = 0; at < piece.length;) {
    const [start, length] = read(piece.slice(at)) ?? [0, 0];
    const end = at + start + length;
    if (length === 0 || end > piece.length || frames.length === envelopesMax) return undefined;
    frames.push({
      header: piece.slice(at, at + start),
      content: piece.slice(at + start, end),
    });
    at = end;
  }
  return frames.length === 0 ? undefined : frames;
}

/** The readable text of one message, whether it has an envelope or not. */
export function unwrapMessage(raw: string): string {
  const first = framesIn(raw)?.frames[0];
  return first === undefined ? raw : readableText(first.content);
}
