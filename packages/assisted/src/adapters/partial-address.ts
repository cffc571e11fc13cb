/**
 * Finds addresses in any text, as programs print them: `127.0.0.1:6001`, `('127.0.0.1', 6001)`,
 * `127.0.0.1,6001`, `127.0.0.1 6001`, `localhost:6001`, `{"ip":"127.0.0.1","port":6001}`, or an IP
 * alone. Positions are included, so that an address can be replaced in place.
 */
import { parseIp, parsePort } from '@hearsay/common/address';

/** Some programs omit the port. */
export interface PartialAddress {
  readonly ip: string;
  readonly port: number | undefined;
}

export interface FoundAddress extends PartialAddress {
  readonly start: number;
  readonly end: number;
  /** As written in the text. */
  readonly host: string;
  readonly hostAt: number;
  readonly portAt: number | undefined;
}

export const hostPattern = String.raw`localhost|\d{1,3}(?:\.\d{1,3}){3}|\[[\da-fA-F:.]{2,45}\]`;
// Between IP and port: a colon or comma, with quotes, spaces and a key; or only a space or another
// sign, but not before a date.
const portNamePattern = String.raw`(?:["']?[Pp]ort["']?\s{0,2}[:=]\s{0,2})?`;
const otherSeparatorPattern = String.raw`(?: {1,2}|-)(?=\d{4,5}(?![\d/:]|[.-]\d))|#(?=\d{4})`;
const namedPattern = String.raw`["']?\s{0,2}[:,]\s{0,2}${portNamePattern}["']?`;
const separatorPattern = `(?:${namedPattern}|${otherSeparatorPattern})`;
// A port is not the start of a longer number, such as a timestamp, nor of an IP or a date.
const portPattern = String.raw`\d{1,5}(?!\d|[.-]\d)`;

const optionalPort = `(?:${separatorPattern}${portPattern})?`;
/** For use in larger patterns. It includes the brackets and quotes that Python prints. */
export const addressPattern = String.raw`[(\[]?["'/]?(?:${hostPattern})${optionalPort}["']?[)\]]?`;

const addressExpression = new RegExp(
  // Java prints `localhost/127.0.0.1:6001`, which is one address.
  `(?<![\\d.])(?:localhost/)?(?<host>${hostPattern})(?:(?<separator>${separatorPattern})(?<port>${portPattern}))?`,
  'g',
);

function ipOf(text: string): string | undefined {
  return text === 'localhost' ? '127.0.0.1' : parseIp(text);
}

export function parsePartialAddress(host = '', port = ''): PartialAddress | undefined {
  const ip = ipOf(host);
  return ip === undefined ? undefined : { ip, port: parsePort(port) };
}

export function findAddresses(text: string): FoundAddress[] {
  const found: FoundAddress[] = [];
  for (const match of text.matchAll(addressExpression)) {
    const { host: hostName = '', separator = '', port: digits } = match.groups ?? {};
    const ip = ipOf(hostName);
    if (ip === undefined) continue;
    const number = digits === undefined ? undefined : parsePort(digits);
    const end = match.index + match[0].length;
    const portAt = digits === undefined ? undefined : end - digits.length;
    const hostAt = (portAt === undefined ? end : portAt - separator.length) - hostName.length;
    found.push({ ip, port: number, start: match.index, end, host: hostName, hostAt, portAt });
  }
  return found;
}

export function findAddress(text: string): PartialAddress | undefined {
  const [first] = findAddresses(text);
  return first === undefined ? undefined : { ip: first.ip, port: first.port };
}

/** A part of a text, and the text that replaces it. */
export interface TextChange {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export function applyChanges(text: string, changes: readonly TextChange[]): string {
  let result = '';
  let from = 0;
  for (const { start, end, text: after } of changes.toSorted((a, b) => a.start - b.start)) {
    result += text.slice(from, start) + after;
    from = end;
  }
  return result + text.slice(from);
}
