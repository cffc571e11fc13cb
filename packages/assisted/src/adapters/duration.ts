/**
 * Durations in scenarios and adapters, such as `500ms`, `5s` or `2m`. Scenarios can also count the
 * network's intervals, so that one file fits quick and slow networks: `4 liveness + 2s`, `3
 * gossip`.
 */

import type { Timing } from '@hearsay/grader/history/run-history';
import { suggestValue } from '@hearsay/runtime/cli/did-you-mean';
import * as z from 'zod';

const unitsMs = { ms: 1, s: 1_000, m: 60_000 } as const;
const fixedPattern = /^(\d+(?:\.\d+)?)\s*(ms|s|m)$/;
const intervalsPattern = /^(\d+(?:\.\d+)?)\s+(liveness|gossip)$/;

/** No duration may be longer than a day, which no scenario needs. */
const msMax = 86_400_000;
const intervalsMax = 1_000;
/** Timers set for longer fire immediately. */
const timerMsMax = 2 ** 31 - 1;

/** A sum of milliseconds, liveness intervals and gossip intervals. */
export interface ScenarioDuration {
  readonly ms: number;
  readonly liveness: number;
  readonly gossip: number;
}

function fixedMs(text: string): number | undefined {
  const [, count, unit] = fixedPattern.exec(text) ?? [];
  if (unit === undefined) return undefined;
  return Math.round(Number(count) * unitsMs[unit as keyof typeof unitsMs]);
}

/** The deadline of expectations without `within`. */
export const defaultDeadline: ScenarioDuration = { ms: 5_000, liveness: 0, gossip: 0 };

/** Undefined if the text is not a duration. */
export function parseDuration(text: string): ScenarioDuration | undefined {
  const duration = { ms: 0, liveness: 0, gossip: 0 };
  for (const part of text.split('+').map((word) => word.trim())) {
    const ms = fixedMs(part);
    const [, count, interval] = intervalsPattern.exec(part) ?? [];
    if (ms !== undefined) duration.ms += ms;
    else if (interval === undefined) return undefined;
    else duration[interval as 'liveness' | 'gossip'] += Number(count);
  }
  return duration;
}

/** The duration in milliseconds, but at most as many as a timer can wait. */
export function durationMs(duration: ScenarioDuration, timing: Timing): number {
  const ms =
    duration.ms + duration.liveness * timing.livenessMs + duration.gossip * timing.gossipMs;
  return Math.min(ms, timerMsMax);
}

const fixedFormat = 'a time with its unit, like 500ms, 5s or 2m';
const durationFormat = 'a time like 5s, 3 gossip, or 4 liveness + 2s';

/** What to write instead of this; undefined if nothing is given. */
function durationFix(given: unknown, format: string): string | undefined {
  if (given === undefined) return undefined;
  if (/^\d+$/.test(String(given))) return `add the unit: \`${given}s\``;
  const guess = suggestValue(String(given), (text) => fixedMs(text) !== undefined);
  return `write ${guess === undefined ? format : `\`${guess}\``}`;
}

/** A fixed duration, like `500ms`, `5s` or `2m`; read as milliseconds. */
export const fixedDurationText = z
  .string({ error: ({ input }) => durationFix(input, fixedFormat) })
  .transform((text, context) => {
    const ms = fixedMs(text.trim());
    if (ms !== undefined && ms <= msMax) return ms;
    const limitMessage = 'write a time of 1440m at most';
    const message = ms === undefined ? durationFix(text, fixedFormat) : limitMessage;
    context.addIssue({ code: 'custom', message });
    return z.NEVER;
  });

/** A duration that may count intervals, like `5s` or `4 liveness + 2s`. */
export const scenarioDurationText = z
  .string({ error: ({ input }) => durationFix(input, durationFormat) })
  .transform((text, context) => {
    const duration = parseDuration(text);
    const isWithinLimits =
      duration &&
      duration.ms <= msMax &&
      Math.max(duration.liveness, duration.gossip) <= intervalsMax;
    if (isWithinLimits) return duration;
    const limitMessage = `write a time of 1440m or ${intervalsMax} intervals at most`;
    context.addIssue({
      code: 'custom',
      message: duration === undefined ? durationFix(text, durationFormat) : limitMessage,
    });
    return z.NEVER;
  });
