/** Parses the values of `--name`, `--tag` and `--topic`. Repeatable ones give a list of entries. */
import type { TopicLimits } from '@hearsay/common/protocol/agent-message';
import { failure, type Result, success } from '@hearsay/common/result';
import { nameProblem, tagsProblem, topicProblem } from './agent/checks.js';

/** For `Object.fromEntries`, in which the last of equal keys wins. */
export type Entries<T> = readonly (readonly [string, T])[];

const unitsBytes = { '': 1, k: 1_024, m: 1_048_576 };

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

/** `builds`, or `builds,rate=5,size=1MB`. */
export function parseTopic(text: string): Result<Entries<TopicLimits>, string> {
  const [topic = '', ...parts] = text.split(',');
  const limits: { rate?: number; size?: number } = {};
  for (const part of parts) {
    const [, rate] = /^rate=([\d.]+)(?:\/s)?$/.exec(part) ?? [];
    if (rate !== undefined) limits.rate = Number(rate);
    else if (part.startsWith('size=')) limits.size = bytesOf(part.slice('size='.length));
    else return failure('Use one topic for each flag, like builds or builds,rate=5,size=1MB.');
  }
  return unless(topicProblem(topic, limits), [[topic, limits]]);
}

/** `500`, `64kB`, `1.5MB`, in powers of 1,024; NaN for any other text. */
export function bytesOf(text: string): number {
  const [, number, unit = ''] = /^([\d.]+)(?:([km])i?)?b?$/.exec(text.toLowerCase()) ?? [];
  return Math.floor(Number(number) * unitsBytes[unit as keyof typeof unitsBytes]);
}
