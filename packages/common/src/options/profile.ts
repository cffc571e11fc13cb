/**
 * What a peer says about itself: its name, tags and topics. This file parses the flags for them,
 * and checks them wherever they come from. A problem is a text with the cause and the remedy.
 */

import type { TopicSelector } from '../api.js';
import { quote } from '../control-characters.js';
import { isObject } from '../json.js';
import { LIMITS } from '../limits.js';
import {
  isKey,
  isPrintable,
  isRate,
  isSize,
  isTopicKey,
  type Profile,
  type TopicLimits,
} from '../protocol/member-profile.js';
import { isNameUpTo } from '../protocol/topic-name.js';
import { failure, type Result, success } from '../result.js';
import { bytesOf, exactBytesText } from '../sizes.js';
import { asSentence } from './parsers.js';

/** Pairs of a key and a value, in which a key may occur several times. */
export type Entries<T> = readonly (readonly [string, T])[];

type Warn = (line: string) => void;

/** The value, or the problem as a sentence. */
export function unless<T>(problem: string | undefined, value: T): Result<T, string> {
  return problem === undefined ? success(value) : failure(asSentence(problem));
}

export function parseName(text: string): Result<string, string> {
  return unless(nameProblem(text), text);
}

/** `role=web`; the value may be empty or have further `=`. */
export function parseTag(text: string): Result<Entries<string>, string> {
  const [key = '', value] = text.split(/=(.*)/s);
  if (value === undefined) return failure('Use KEY=VALUE, like role=web.');
  return unless(tagsProblem({ [key]: value }), [[key, value]]);
}

export function parseTopicName(text: string): Result<string, string> {
  return unless(topicProblem(text), text);
}

export function parsePattern(pattern: string): Result<string, string> {
  return unless(selectorProblem({ pattern }), pattern);
}

/** `builds`, or `builds,rate=5,size=1MB`, which gives an entry for each limit. */
export function parseTopic(text: string): Result<Entries<TopicLimits>, string> {
  const [topic = '', ...parts] = text.split(',');
  const limits: TopicLimits[] = parts.length === 0 ? [{}] : [];
  for (const part of parts) {
    const [, rate] = /^rate=([\d.]+)(?:\/s)?$/.exec(part) ?? [];
    if (rate !== undefined) limits.push({ rate: Number(rate) });
    else if (part.startsWith('size=')) limits.push({ size: bytesOf(part.slice('size='.length)) });
    else {
      const usual = 'Use one topic for each flag, like builds or builds,rate=5,size=1MB.';
      return failure(`${usual} If the name has a comma, use --pattern.`);
    }
  }
  const [problem] = limits.flatMap((one) => topicProblem(topic, one) ?? []);
  return unless(
    problem,
    limits.map((one) => [topic, one]),
  );
}

/** A peer's own tags; null removes one. Of several values for a key, the last one counts. */
export function mergeTags<T extends string | null>(entries: Entries<T>, warn: Warn) {
  const shown = (key: string, value: T) => (value === null ? `--delete ${key}` : `${key}=${value}`);
  const last = Object.fromEntries(entries);
  for (const [key, dropped] of entries) {
    const kept = last[key] as T;
    if (dropped === kept) continue;
    warn(
      `a tag has one value, so ${shown(key, kept)} replaces ${shown(key, dropped)}: ` +
        'give each value a key of its own',
    );
  }
  return last;
}

/** Combines the limits of a topic that is named several times. */
export function mergeTopics(entries: Entries<TopicLimits>, warn: Warn) {
  const merged = new Map<string, TopicLimits>();
  for (const [topic, limits] of entries) {
    const before = merged.get(topic);
    merged.set(topic, before === undefined ? limits : { ...before, ...limits });
  }
  for (const [topic, limits] of merged.size < entries.length ? entries : []) {
    for (const key of ['rate', 'size'] as const) {
      const [dropped, kept] = [limits[key], merged.get(topic)?.[key]];
      if (dropped === undefined || kept === undefined || dropped === kept) continue;
      const [before, after] = [dropped, kept].map(key === 'size' ? exactBytesText : String);
      warn(
        `the topic ${shown(topic)} has one ${key}, so ${after} replaces ${before}: leave one out`,
      );
    }
  }
  return Object.fromEntries(merged);
}

export const nameCharactersMax = 64;

const keyRule = 'use up to 64 letters, digits and . _ / -, beginning with a letter or digit';
const mapRule = 'use up to 128 letters, digits and . _ : / -, beginning with a letter or digit';
const textRule = (bytesMax: number) => `use a well-formed text of 1 to ${bytesMax} bytes`;

function shown(value: unknown): string {
  return typeof value === 'string' ? quote(value.slice(0, 40)) : `a value of type ${typeof value}`;
}

function nameProblem(name: unknown): string | undefined {
  if (isPrintable(name) && name.trim() !== '' && name.length <= nameCharactersMax) return undefined;
  return `${shown(name)} cannot be a name: use 1 to ${nameCharactersMax} printable characters`;
}

export function tagsProblem(tags: unknown): string | undefined {
  if (!isObject(tags)) return "the tags are not an object: write them like { role: 'web' }";
  for (const [key, value] of Object.entries(tags)) {
    if (!isKey(key)) return `${shown(key)} cannot be the name of a tag: ${keyRule}`;
    if (!isPrintable(value)) return `the tag ${key} has an invalid value: use one line of text`;
    const bytes = Buffer.byteLength(value);
    if (bytes > LIMITS.profileBytesMax) return tooLarge(`the tag ${key} has ${bytes} bytes`);
  }
  return undefined;
}

export function topicProblem(topic: unknown, limits: TopicLimits = {}): string | undefined {
  if (!isNameUpTo(topic, LIMITS.topicBytesMax))
    return `${shown(topic)} cannot be the name of a topic: ${textRule(LIMITS.topicBytesMax)}`;
  if (limits.rate !== undefined && !isRate(limits.rate)) {
    const max = LIMITS.topicMessagesPerSecondMax;
    return `the topic ${shown(topic)} has an invalid rate: use 0.001 to ${max} messages per second`;
  }
  if (limits.size === undefined || isSize(limits.size)) return undefined;
  const sizeMax = exactBytesText(LIMITS.largeMessageBytesMax);
  return `the topic ${shown(topic)} has an invalid size: use 1 byte to ${sizeMax}`;
}

export function isPattern(selector: unknown): selector is Exclude<TopicSelector, string> {
  return isObject(selector) && 'pattern' in selector;
}

export function selectorProblem(selector: unknown, limits: TopicLimits = {}): string | undefined {
  if (!isPattern(selector)) return topicProblem(selector, limits);
  const { pattern } = selector;
  if (!isNameUpTo(pattern, LIMITS.patternBytesMax))
    return `${shown(pattern)} cannot be a pattern: ${textRule(LIMITS.patternBytesMax)}`;
  if (limits.rate === undefined && limits.size === undefined) return undefined;
  return `the pattern ${shown(pattern)} cannot have a rate or a size: set them for single topics`;
}

export function mapNameProblem(name: unknown): string | undefined {
  return isTopicKey(name) ? undefined : `${shown(name)} cannot be the name of a map: ${mapRule}`;
}

/** Checks the name, the tags and the number of topics. `topicProblem` checks each topic. */
export function profileProblem(
  { version, name, tags, topics = {} }: Profile,
  count = Object.keys(topics).length,
): string | undefined {
  const problem =
    (name === undefined ? undefined : nameProblem(name)) ??
    tagsProblem(tags ?? {}) ??
    topicCountProblem(count);
  if (problem !== undefined) return problem;
  // With topics, the record needs room for the hash of their list.
  const shortest = { version, name, tags, topics: count > 0 ? { a: {} } : undefined };
  const bytes = Buffer.byteLength(JSON.stringify(shortest));
  return bytes > LIMITS.profileBytesMax ? tooLarge(`they would have ${bytes} bytes`) : undefined;
}

/** @param count includes the patterns, whose weights add up to `patternWeight`. */
export function topicCountProblem(count: number, patternWeight = 0): string | undefined {
  if (patternWeight > LIMITS.patternWeightMax) {
    return (
      `a peer may have ${LIMITS.patternWeightMax} patterns, where each counts once for each byte ` +
      'of its longest text between two stars: use fewer or simpler ones'
    );
  }
  if (count <= LIMITS.topicsMax) return undefined;
  return `a peer may have ${LIMITS.topicsMax} topics, not ${count}: let messages share a topic`;
}

function tooLarge(cause: string): string {
  return (
    `name and tags may have ${LIMITS.profileBytesMax} bytes together, but ${cause}: ` +
    'shorten them, and publish long texts as messages'
  );
}
