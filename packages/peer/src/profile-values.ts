/** Parses the values of `--name`, `--tag` and `--topic`. Repeatable ones give a list of entries. */
import type { TopicLimits } from '@hearsay/common/protocol/agent-message';
import { failure, type Result, success } from '@hearsay/common/result';
import { nameProblem, tagsProblem, topicProblem } from './agent/checks.js';
import { bytesOf, exactBytesText } from './sizes.js';

/** Keys may repeat. */
export type Entries<T> = readonly (readonly [string, T])[];

type Warn = (line: string) => void;

/** The value, or the problem as a sentence. */
export function unless<T>(problem: string | undefined, value: T): Result<T, string> {
  if (problem === undefined) return success(value);
  return failure(`${problem.charAt(0).toUpperCase()}${problem.slice(1)}.`);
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

/** `builds`, or `builds,rate=5,size=1MB`, which gives an entry for each limit. */
export function parseTopic(text: string): Result<Entries<TopicLimits>, string> {
  const [topic = '', ...parts] = text.split(',');
  const limits: TopicLimits[] = parts.length === 0 ? [{}] : [];
  for (const part of parts) {
    const [, rate] = /^rate=([\d.]+)(?:\/s)?$/.exec(part) ?? [];
    if (rate !== undefined) limits.push({ rate: Number(rate) });
    else if (part.startsWith('size=')) limits.push({ size: bytesOf(part.slice('size='.length)) });
    else return failure('Use one topic for each flag, like builds or builds,rate=5,size=1MB.');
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
  return lastValues(entries, (key, dropped, kept) =>
    warn(
      `a tag has one value, so ${shown(key, kept)} replaces ${shown(key, dropped)}: ` +
        'give each value a key of its own',
    ),
  );
}

/** Combines the limits of a topic that is named several times. */
export function mergeTopics(entries: Entries<TopicLimits>, warn: Warn) {
  const limitsOf = (topic: string): TopicLimits => {
    const all = entries.flatMap(([name, limits]) => (name === topic ? Object.entries(limits) : []));
    return lastValues<number>(all, (key, dropped, kept) => {
      const [before, after] = [dropped, kept].map(key === 'size' ? exactBytesText : String);
      warn(`the topic ${topic} has one ${key}, so ${after} replaces ${before}: leave one out`);
    });
  };
  const topics = new Set(entries.map(([topic]) => topic));
  return Object.fromEntries([...topics].map((topic) => [topic, limitsOf(topic)]));
}

function lastValues<T>(
  entries: Entries<T>,
  onDropped: (key: string, dropped: T, kept: T) => void,
): Record<string, T> {
  const last = Object.fromEntries(entries);
  for (const [key, value] of entries) {
    if (value !== last[key]) onDropped(key, value, last[key] as T);
  }
  return last;
}
