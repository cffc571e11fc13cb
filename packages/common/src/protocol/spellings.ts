/**
 * Accepts other spellings of the same messages: lists as Python prints them, a missing IP, spaces
 * around colons, a number after an address. A text that does not decode is normalized and decoded
 * again. Ambiguous texts are refused. Gossip is forwarded unchanged.
 *
 * Some programs take the Hearsay tag for a part of the address, and repeat it in lists and reports.
 */
import { parseAddress } from '../address.js';
import { hearsayTag } from './message.js';

const ipPattern = '\\d{1,3}(?:\\.\\d{1,3}){3}';
/**
 * List syntax of Python and JSON. Only the plain space is ignored, since other white space is long
 * when it is escaped in logs.
 */
const wrapperPattern = /['"()[\]{} ]/g;
/** An address, optionally followed by that peer's number of neighbors. */
const listItemPattern = new RegExp(`(${ipPattern})[:,](\\d{1,5})(?:[:,]\\d{1,5})?(?=[,;]|$)`, 'g');
/** A registration or connect request with a number after the address. */
const numberedPattern = new RegExp(
  `^((?:New Connect Request From:)?${ipPattern}:\\d{1,5}):\\d{1,9}$`,
);
/** Milliseconds, or a date and time such as `21-12-2026 23-05-09`. */
const foreignTimePattern = '\\d{13}|\\d{1,4}[-/. ][-/.: \\w]{3,36}';
/**
 * Messages that may have such a time. A liveness reply repeats it; in a dead report it becomes 0.
 */
const foreignTimedPattern = new RegExp(
  `^(Dead Node:${ipPattern}(?::\\d{1,5})?|Liveness Request):(${foreignTimePattern}):(${ipPattern}(?::\\d{1,5})?)$`,
);

/**
 * The standard spelling of a text, if it is a message. A liveness request must be answered with its
 * own time, so an unusual one is returned apart.
 */
export function respell(text: string): {
  readonly text: string;
  readonly requestTime: string | undefined;
} {
  const normalizedText = normalizeList(text) ?? normalizeMessage(text);
  const [, , requestTime] = foreignTimedPattern.exec(normalizedText) ?? [];
  return { text: normalizedText.replace(foreignTimedPattern, '$1:0:$3'), requestTime };
}

/**
 * Whether a peer has registered with a number after its address: it expects such numbers in its
 * list.
 */
export function isNumberedRegistration(text: string): boolean {
  return numberedPattern.test(text);
}

/** The list for such a peer: `a:1:0;b:2:0`. The seed does not know the number of neighbors. */
export function toNumberedList(list: string): string {
  return `${list.replaceAll(',', ':0;')}:0`;
}

/**
 * Converts `a:1;b:2`, `,a:1,b:2,`, `a:1:4;b:2:3`, `['a:1', 'b:2']` or `[('a', 1), ('b', 2)]` to
 * `a:1,b:2`. Undefined if the text contains anything else.
 */
export function normalizeList(text: string): string | undefined {
  const addresses: string[] = [];
  const rest = text
    .replaceAll(`:${hearsayTag}`, '')
    .replace(wrapperPattern, '')
    .replace(listItemPattern, (_, host: string, port: string) => {
      addresses.push(`${host}:${port}`);
      return '';
    });
  const isList = addresses.length > 0 && /^[,;]*$/.test(rest);
  return isList && addresses.every((one) => parseAddress(one).ok) ? addresses.join(',') : undefined;
}

/**
 * Removes spaces around fields and a number after an address, corrects `New Connection` and `GOSSIP
 * 1`, and converts gossip timestamps from milliseconds to seconds. Adds `0.0.0.0` where the IP is
 * missing: the receiver then takes that of the connection.
 */
function normalizeMessage(text: string): string {
  return text
    .replace(/ +/g, ' ')
    .replace(/^ | $/g, '')
    .replace(/ ?: ?/g, ':')
    .replace(`:${hearsayTag}:`, ':')
    .replace(/^New Connection (?=Request From:|Accepted$)/, 'New Connect ')
    .replace(/^(?=:)/, '0.0.0.0')
    .replace(/:(?=:|$)/g, ':0.0.0.0')
    .replace(/^(\d{10})(\d{3}):/, '$1.$2:')
    .replace(/:GOSSIP (?=\d)/, ':GOSSIP')
    .replace(numberedPattern, '$1');
}
