/**
 * Checks what users give to the agent. A problem is a text with the cause and the remedy, and a
 * refusal is the failed result of a call. Each function returns undefined for valid input.
 */

import type { TagChanges, Tags } from '@hearsay/common/api';
import { isBytes } from '@hearsay/common/bytes';
import { LIMITS, type Limits } from '@hearsay/common/limits';
import { tagsProblem, topicProblem } from '@hearsay/common/options/profile';
import { isIntegerUpTo } from '@hearsay/common/protocol/member-profile';
import { type Failure, failure } from '@hearsay/common/result';
import { exactBytesText } from '@hearsay/common/sizes';
import { SERVICE_LIMITS } from './limits.js';
import type { AgentError, MapWrite, PublishOptions, QueryOptions } from './types.js';
import { bytesIn, isMapKey, notJsonIn } from './wire/map-delta.js';
import { isPlainName } from './wire/topic-key.js';

export const ended = { code: 'CLOSED', message: 'the peer has ended meanwhile' } as const;

export function refusal(code: AgentError['code'], message: string): Failure<AgentError> {
  return failure({ code, message });
}

export function invalidOption(message: string): Failure<AgentError> {
  return refusal('INVALID_OPTION', message);
}

export function withoutRemoved(changes: TagChanges): Tags {
  return Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== null)) as Tags;
}

function timeoutProblem(timeoutMs: unknown): string | undefined {
  if (timeoutMs === undefined || isIntegerUpTo(timeoutMs, SERVICE_LIMITS.queryMsMax))
    return undefined;
  return `the time to wait is invalid: use 1 to ${SERVICE_LIMITS.queryMsMax} whole milliseconds`;
}

export function queryRefusal(text: unknown, { tags, timeoutMs }: QueryOptions) {
  if (typeof text !== 'string' || text === '') {
    return refusal('INVALID_TEXT', 'the query is empty or no text: give at least one character');
  }
  const problem = (tags === undefined ? undefined : tagsProblem(tags)) ?? timeoutProblem(timeoutMs);
  return problem === undefined ? undefined : invalidOption(problem);
}

export const tooManyCalls = refusal(
  'TOO_MANY_MESSAGES',
  'the memory for calls that wait for answers is full: await some of them before you send more',
);

const invalid = (message: string) => refusal('INVALID_TEXT', message);

/** The size of a text or of bytes, and 0 for anything else. */
export function bytesOf(content: unknown): number {
  if (typeof content === 'string') return Buffer.byteLength(content);
  return isBytes(content) ? content.length : 0;
}

export function publishRefusal(
  content: unknown,
  options: PublishOptions,
  limits: Limits = LIMITS,
  bytes = bytesOf(content),
) {
  if (typeof content !== 'string' && !isBytes(content)) {
    const cause = `publish() takes a string or bytes, not ${typeof content}`;
    return invalid(`${cause}: convert it with JSON.stringify`);
  }
  if (content.length === 0 && options.topic === undefined)
    return invalid('the text is empty: give at least one character, or publish it on a topic');
  if (bytes > limits.largeMessageBytesMax) {
    const limit = exactBytesText(limits.largeMessageBytesMax);
    const remedy = 'compress or split it, or offer it as a file with --share';
    const message = `the message has ${bytes} bytes, but the limit is ${limit}: ${remedy}`;
    return refusal('TEXT_TOO_LONG', message);
  }
  const isBeyondAscii = typeof content === 'string' && bytes > content.length;
  const index = isBeyondAscii && !content.isWellFormed() ? content.search(/\p{Surrogate}/u) : -1;
  if (index >= 0) {
    const cause = `half a surrogate pair, ${characterAt(content as string, index)}, has no UTF-8`;
    return invalid(`${cause}: encode the text with JSON.stringify`);
  }
  const { topic, timeoutMs } = options;
  const problem = topic === undefined || isPlainName(topic) ? undefined : topicProblem(topic);
  const message = problem ?? (timeoutMs === undefined ? undefined : timeoutProblem(timeoutMs));
  return message === undefined ? undefined : invalidOption(message);
}

/** With `--diffusion`, a peer sends only lines of gossip, since all else would name it. */
export const namesAuthor = invalidOption(
  'topics, queries and large messages name their author, which --diffusion hides: ' +
    'use a peer without it',
);

/** A larger value is refused without being written as JSON, which could take all memory. */
const measuredBytesMax = 4 * SERVICE_LIMITS.mapValueBytesMax;

export function entryProblem(write: MapWrite): string | undefined {
  const { key, value } = write;
  if (!isMapKey(key))
    return `the key is invalid: use a string of 1 to ${SERVICE_LIMITS.mapKeyBytesMax} bytes`;
  if (!('value' in write)) return undefined;
  if (value === undefined) return 'the value is undefined: use null, or delete the key';
  const room = { bytes: measuredBytesMax };
  const found = isBytes(value) ? undefined : notJsonIn(value, room);
  if (found !== undefined)
    return `JSON cannot hold ${found}: convert it, or give the whole value as bytes`;
  const bytes = room.bytes < 0 ? Infinity : bytesIn(value);
  if (bytes <= SERVICE_LIMITS.mapValueBytesMax) return undefined;
  const size = bytes === Infinity ? `more than ${measuredBytesMax}` : bytes;
  const limit = exactBytesText(SERVICE_LIMITS.mapValueBytesMax);
  return `the value has ${size} bytes, but the limit is ${limit}: use several keys`;
}

function characterAt(text: string, index: number): string {
  const code = text.charCodeAt(index).toString(16).toUpperCase().padStart(4, '0');
  return `U+${code} (at index ${index})`;
}
