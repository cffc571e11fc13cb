/** Writes an event as JSON, for monitors and shell handlers. */

import { isUtf8 } from 'node:buffer';
import type { AgentEvent } from '../types.js';
import { base64Of, encodeLine, type JsonEvent } from './protocol.js';

/** Whole, the largest data would need several times its size on the heap. Base64 can split here. */
const pieceBytes = 49_152;

/** JSON needs six bytes for each of these characters, so Base64 is shorter. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const binaryPattern = /[\0-\x08\x0b\x0e-\x1f]/;

/** @param bytesMax longer data of a message is left out. */
export function eventToJson(event: AgentEvent, bytesMax = Infinity): JsonEvent {
  if (event.event === 'query' && event.query.data !== undefined) {
    const query = { ...event.query, data: undefined, base64: base64Of(event.query.data) };
    return { event: 'query', query };
  }
  if (event.event !== 'message' || event.message.data === undefined) return event;
  // A spread would read `text`, which decodes the bytes and is slow for binary ones.
  const { data, author, receivedFrom, sentAt, id, signer, topic } = event.message;
  const rest = { author, receivedFrom, sentAt, id, signer, ...(topic !== undefined && { topic }) };
  const message = { ...rest, bytes: data.length };
  if (data.length > bytesMax) return { event: 'message', message };
  const content = isText(data) ? { text: event.message.text } : { base64: base64Of(data) };
  return { event: 'message', message: { ...message, ...content } };
}

/** The result of `eventToJson` as a line. */
export function eventLine(event: AgentEvent): Uint8Array {
  const json = eventToJson(event, pieceBytes);
  const data = event.event === 'message' ? event.message.data : undefined;
  if (data === undefined || data.length <= pieceBytes) return encodeLine(json);
  const field = isText(data) ? 'text' : 'base64';
  // JSON escapes only ASCII, so the bytes of UTF-8 pass through it as Latin-1, wherever it is cut.
  const encode = (piece: Buffer) =>
    field === 'text' ? JSON.stringify(piece.toString('latin1')).slice(1, -1) : base64Of(piece);
  return Buffer.concat([
    Buffer.from(`${JSON.stringify(json).slice(0, -'}}'.length)},"${field}":"`),
    ...piecesOf(data).map((piece) => Buffer.from(encode(piece), 'latin1')),
    Buffer.from('"}}\n'),
  ]);
}

export function isText(data: Uint8Array): boolean {
  return isUtf8(data) && !piecesOf(data).some((one) => binaryPattern.test(one.toString('latin1')));
}

function piecesOf({ buffer, byteOffset, length }: Uint8Array): Buffer[] {
  const whole = Buffer.from(buffer, byteOffset, length);
  return Array.from({ length: Math.ceil(length / pieceBytes) }, (_, index) =>
    whole.subarray(index * pieceBytes, (index + 1) * pieceBytes),
  );
}
