/**
 * Frames and lists name a topic by its *key*, which has at most 128 plain characters. So a frame
 * with many topics has a bounded size, whatever their names are.
 *
 * - A plain name is its own key, unless it looks like one of the following keys. It begins with a
 *   letter or digit, and has only those and `. _ : / -`.
 * - The key of another name of up to 88 bytes holds it in Base64url: `hearsay:t:dXNlckBob21l`.
 * - The key of a longer name is `hearsay:T:` and the SHA-256 of that Base64url text. The text and a
 *   space then begin the content of each message. The text also stands beside the key in a list.
 * - A subscription by pattern has such a key too, with `p` or `P` in place of `t` or `T`.
 */

import { hash } from 'node:crypto';
import type { TopicSelector } from '@hearsay/common/api';
import { isTopicKey } from '@hearsay/common/protocol/member-profile';
import { type ByteString, bytesOfName, nameOfBytes } from '@hearsay/common/protocol/topic-name';
import { NameCache } from '../text-memory.js';

type Content = string | Buffer;

const prefix = 'hearsay:';
const headLength = `${prefix}t:`.length;
const codedPattern = /^hearsay:[tTpP]:[\w-]*$/;
const heldCharactersMax = 128 - headLength;

/** Coding a name takes longer than publishing a message. */
const recentKeys = new NameCache<string>();
const recentNames = new NameCache<string>();

let lastPlainName = 'a';

/** This runs several times for each message, so one character rules most keys out. */
const isCoded = (key: string) =>
  key.length >= headLength && key[headLength - 1] === ':' && codedPattern.test(key);
const encode = (name: string) => Buffer.from(bytesOfName(name), 'latin1').toString('base64url');
const decode = (text: string) => nameOfBytes(Buffer.from(text, 'base64url').toString('latin1'));

function codedKeyOf(kind: 't' | 'p', name: string): string {
  const text = encode(name);
  if (text.length <= heldCharactersMax) return `${prefix}${kind}:${text}`;
  return `${prefix}${kind.toUpperCase()}:${hash('sha256', text, 'base64url')}`;
}

/** Whether a value is a name that is its own key. */
export function isPlainName(name: unknown): boolean {
  if (name === lastPlainName) return true;
  if (!isTopicKey(name) || isCoded(name)) return false;
  lastPlainName = name;
  return true;
}

export function keyOf(selector: TopicSelector): string {
  if (typeof selector !== 'string') return codedKeyOf('p', selector.pattern);
  if (isPlainName(selector)) return selector;
  return recentKeys.get(selector) ?? recentKeys.add(selector, codedKeyOf('t', selector));
}

export function isPatternKey(key: string): boolean {
  return isCoded(key) && /p/i.test(key[prefix.length] as string);
}

function isHashed(key: string): boolean {
  return isCoded(key) && /[TP]/.test(key[prefix.length] as string);
}

/** What must accompany the key of a long name or pattern. This is undefined for any other key. */
export function spellingOf(key: string, name: string): string | undefined {
  return isHashed(key) ? encode(name) : undefined;
}

/** The name or the pattern of a key. For a hash, it is undefined without the spelling. */
export function nameOf(key: string, spelling?: string): string | undefined {
  if (!isCoded(key)) return key;
  if (isHashed(key)) return spelling === undefined ? undefined : decode(spelling);
  return recentNames.get(key) ?? recentNames.add(key, decode(key.slice(headLength)));
}

/** The bytes with which each name begins whose key begins with this text. */
export function nameStartsOf(keyStart: string): ByteString[] {
  if (`${prefix}t:`.startsWith(keyStart) || keyStart.startsWith(`${prefix}T`)) return [''];
  if (!isCoded(keyStart)) return [keyStart];
  return [keyStart, Buffer.from(keyStart.slice(headLength), 'base64url').toString('latin1')];
}

/** The content as it travels under a key. */
export function packed<C extends string | Uint8Array>(key: string, name: string, content: C) {
  const spelling = spellingOf(key, name);
  if (spelling === undefined) return content;
  if (typeof content === 'string') return `${spelling} ${content}`;
  return Buffer.concat([Buffer.from(`${spelling} `), content]);
}

/** The name of a message's topic. If the content begins with another name, the key must do. */
export function topicIn(key: string, content: Content): string {
  const known = key[headLength - 1] === ':' ? nameOf(key) : key;
  if (known !== undefined) return known;
  const end = Math.max(0, content.indexOf(' '));
  const name = decode(
    typeof content === 'string' ? content.slice(0, end) : content.toString('latin1', 0, end),
  );
  return keyOf(name) === key ? name : key;
}

/** The content as its author has given it. */
export function unpacked(key: string, content: Content): Content {
  if (!isHashed(key)) return content;
  const start = content.indexOf(' ') + 1;
  return typeof content === 'string' ? content.slice(start) : content.subarray(start);
}
