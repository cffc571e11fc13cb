/** Writes the values of RESP, the protocol of Redis, in its versions 2 and 3. */

import { type ByteString, isAscii } from '@hearsay/common/protocol/topic-name';

export type Protocol = 2 | 3;

export const ok = '+OK\r\n';

export const integer = (value: number): ByteString => `:${value}\r\n`;
export const bulk = (bytes: ByteString): ByteString => `$${bytes.length}\r\n${bytes}\r\n`;
export const nothing = (protocol: Protocol): ByteString => (protocol === 3 ? '_\r\n' : '$-1\r\n');

export function array(items: readonly ByteString[]): ByteString {
  return `*${items.length}\r\n${items.join('')}`;
}

/** The line may quote a client's bytes, which must not end it. @param code is its first word. */
export function error(line: ByteString, code = 'ERR'): ByteString {
  return `-${code} ${line.replace(/[\r\n]/g, ' ')}\r\n`;
}

export const syntaxError = error('syntax error');

export function wrongCount(command: string): ByteString {
  return error(`wrong number of arguments for '${command}' command`);
}

export function map(protocol: Protocol, fields: Readonly<Record<string, ByteString>>): ByteString {
  const items = Object.entries(fields).flatMap(([name, value]) => [bulk(name), value]);
  return protocol === 3 ? `%${items.length / 2}\r\n${items.join('')}` : array(items);
}

/** A text that a client shows as it is. */
export function verbatim(protocol: Protocol, text: ByteString): ByteString {
  return protocol === 3 ? `=${text.length + 4}\r\ntxt:${text}\r\n` : bulk(text);
}

/** The lines of `INFO` and the like. */
export function infoLines(fields: object): ByteString {
  return Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('');
}

/** The first byte of a message or of the confirmation of a subscription. Its length follows. */
export const pushMark = (protocol: Protocol): ByteString => (protocol === 3 ? '>' : '*');

export function utf8Of(text: string): ByteString {
  return isAscii(text) ? text : Buffer.from(text).toString('latin1');
}
