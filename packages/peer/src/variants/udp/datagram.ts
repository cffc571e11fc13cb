/**
 * Gossip datagrams: a message, as classic programs send it, and between Hearsay peers a trailer
 * line `key:author`. The receiver has given the key to the sender over their TCP connection, so
 * other nodes cannot forge the sender. The author is the node that created the message, if it is
 * known.
 */
import { isUtf8 } from 'node:buffer';
import { type NodeId, parseNodeId } from '@hearsay/common/address';

export interface DatagramTrailer {
  readonly key: string;
  readonly author: NodeId | undefined;
}

/** 64 bits, hexadecimal. */
export const trailerKeyDigits = 16;

const trailerPattern = new RegExp(`\\n([0-9a-f]{${trailerKeyDigits}}):([^\\n]*)$`);

export function encodeDatagram(text: string, trailer?: DatagramTrailer): Uint8Array {
  return Buffer.from(
    trailer === undefined ? text : `${text}\n${trailer.key}:${trailer.author ?? ''}`,
  );
}

/** Undefined if the bytes are not text. Never throws. */
export function decodeDatagram(
  bytes: Uint8Array,
): { readonly text: string; readonly trailer?: DatagramTrailer } | undefined {
  if (!isUtf8(bytes)) return undefined;
  const fullText = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString();
  const [trailerLine = '', key, authorText = ''] = trailerPattern.exec(fullText) ?? [];
  const author = parseNodeId(authorText);
  if (key === undefined || (authorText !== '' && author === undefined)) return { text: fullText };
  const text = fullText.slice(0, fullText.length - trailerLine.length);
  return { text, trailer: { key, author } };
}
