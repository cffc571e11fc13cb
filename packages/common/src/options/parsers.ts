/**
 * Parsers for the values of flags and environment variables. An error is a sentence with the valid
 * range and an example; the command line adds the flag and the value.
 */
import { type Address, parseAddress, parseHost, parseIp, parsePort, portMax } from '../address.js';
import { failure, type Result, success } from '../result.js';

/** The error tells the user what to write. */
export type ValueParser<T> = (text: string) => Result<T, string>;

/** An inclusive range with an example value. */
export interface NumberRange {
  readonly min: number;
  readonly max: number;
  readonly example: number;
}

const unitsMs = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 } as const;

/**
 * A duration such as `500ms`, `5s`, `2m` or `1.5h`; a plain number means seconds.
 *
 * @param rangeMs in milliseconds, like the result, which is rounded.
 */
export function duration(rangeMs: NumberRange): ValueParser<number> {
  const { min, max, example } = rangeMs;
  const [from, to, like] = [min, max, example].map(formatDuration);
  const fix = `Use a duration from ${from} to ${to}, like ${like}.`;
  return (text) => {
    const match = /^(\d+(?:\.\d+)?|\.\d+)(ms|s|m|h)?$/.exec(text);
    if (match === null) return failure(fix);
    const unitMs = unitsMs[(match[2] ?? 's') as keyof typeof unitsMs];
    return inRange(Math.round(Number(match[1]) * unitMs), rangeMs, fix);
  };
}

/** Formats whole milliseconds: `500ms`, `1.5s`, `13s`, `2m`, `1h`. */
export function formatDuration(ms: number): string {
  if (ms !== 0 && ms % unitsMs.h === 0) return `${ms / unitsMs.h}h`;
  if (ms !== 0 && ms % unitsMs.m === 0) return `${ms / unitsMs.m}m`;
  return ms === 0 || ms >= unitsMs.s ? `${ms / unitsMs.s}s` : `${ms}ms`;
}

export function integer(range: NumberRange): ValueParser<number> {
  const fix = `Use a whole number from ${range.min} to ${range.max}, like ${range.example}.`;
  return (text) => (/^-?\d+$/.test(text) ? inRange(Number(text), range, fix) : failure(fix));
}

export function decimal(range: NumberRange): ValueParser<number> {
  const fix = `Use a number from ${range.min} to ${range.max}, like ${range.example}.`;
  return (text) =>
    /^-?(\d+(\.\d+)?|\.\d+)$/.test(text) ? inRange(Number(text), range, fix) : failure(fix);
}

function inRange(value: number, range: NumberRange, fix: string): Result<number, string> {
  return value >= range.min && value <= range.max ? success(value) : failure(fix);
}

export const port: ValueParser<number> = (text) => {
  const value = parsePort(text);
  return value === undefined
    ? failure(`Use a port from 1 to ${portMax}, like 6001.`)
    : success(value);
};

/** An IPv6 address may have brackets or not. */
export const ip: ValueParser<string> = (text) => {
  const value = parseIp(text);
  return value === undefined ? failure('Use an IP, like 127.0.0.1 or ::1.') : success(value);
};

export const address: ValueParser<Address> = (text) => {
  const value = parseAddress(text);
  return value.ok ? value : failure(asSentence(value.error));
};

/** Turns a phrase into the error of a parser, which is a full sentence. */
export function asSentence(phrase: string): string {
  return `${phrase.charAt(0).toUpperCase()}${phrase.slice(1)}.`;
}

/** Refuses `~`, which the shell has not expanded: it would create a folder of that name. */
export const path: ValueParser<string> = (text) =>
  text === '' || /^~(\/|$)/.test(text)
    ? failure('Use the name of a file or folder.')
    : success(text);

export function oneOf<const T extends string>(words: readonly T[]): ValueParser<T> {
  return (text) => {
    const word = words.find((candidate) => candidate === text);
    return word === undefined ? failure(`Use one of ${words.join(', ')}.`) : success(word);
  };
}

/** Wraps the value in a list, for a repeatable flag that takes one value each time. */
export function asList<T>(parse: ValueParser<T>): ValueParser<readonly T[]> {
  return (text) => {
    const parsed = parse(text);
    return parsed.ok ? success([parsed.value]) : parsed;
  };
}

/** Also accepts the word `off` for an interval, which is then infinite. */
export function orOff(parse: ValueParser<number>): ValueParser<number> {
  return (text) => {
    const parsed = text === 'off' ? success(Number.POSITIVE_INFINITY) : parse(text);
    return parsed.ok ? parsed : failure(parsed.error.replace(/\.$/, ', or off.'));
  };
}

/** A node on the command line: `5010`, `127.0.0.1:5010` or `alice.local:5010`. */
export interface Endpoint {
  /** An IP or a name; undefined for this node's own IP. */
  readonly host: string | undefined;
  readonly port: number;
}

/** Also accepts short IPs as `ping` does: `127.1` is `127.0.0.1`. */
function isHost(text: string | undefined): boolean {
  return text === undefined || parseHost(text) !== undefined || /^\d+(?:\.\d+){0,2}$/.test(text);
}

/** Parses endpoints that are separated by commas. */
export const parseEndpoints: ValueParser<readonly Endpoint[]> = (text) => {
  const found: Endpoint[] = [];
  for (const item of text.split(',').map((part) => part.trim())) {
    const [, host, portText = ''] = /^(?:(.*):)?(\d+)$/.exec(item) ?? [];
    const port = parsePort(portText);
    if (port === undefined || !isHost(host)) {
      return failure('Use ports or addresses separated by commas, like 5010,192.0.2.7:5020.');
    }
    found.push({ host, port });
  }
  return success(found);
};
