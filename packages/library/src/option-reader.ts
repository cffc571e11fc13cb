/**
 * Checks the options of a call with the parsers of the command line, so that both have the same
 * names, ranges and defaults.
 */

import { inspect } from 'node:util';
import { isObject } from '@hearsay/common/json';
import {
  defaultsOf,
  type Option,
  type Options,
  type Values,
} from '@hearsay/common/options/builders';
import type { ValueParser } from '@hearsay/common/options/parsers';
import { suggestNames } from '@hearsay/common/suggest-names';
import { ConfigError } from './errors.js';
import { offeredRows } from './flag-options.js';

export function invalidOption(name: string, value: unknown, fix: string): ConfigError {
  const shown = inspect(value, { depth: 0, breakLength: Infinity, maxStringLength: 80 });
  return new ConfigError('INVALID_OPTION', `${name}: ${shown} is not valid. ${fix}`);
}

/** Throws unless the options are an object with only these names. */
export function checkNames(options: unknown, names: readonly string[]): void {
  if (!isObject(options)) {
    throw invalidOption('options', options, `Use an object, like { ${names[0]}: … }.`);
  }
  for (const name in options)
    if (!names.includes(name) && Object.hasOwn(options, name)) throw unknownOption(name, names);
}

function unknownOption(unknown: string, names: readonly string[]): ConfigError {
  const similar = suggestNames(unknown, names).join(' or ');
  const fix = similar === '' ? `The options are ${names.join(', ')}.` : `Did you mean ${similar}?`;
  return new ConfigError('INVALID_OPTION', `unknown option ${inspect(unknown)}. ${fix}`);
}

/** The value of each row of a table: the one that the program has given, or the default. */
export function readOptions<O extends Options>(options: O, given: object): Values<O> {
  refuseUnset(options, given as Record<string, unknown>);
  const values = offeredRows(options).map(({ key, name, row }) => [
    key,
    readOption(name, row, (given as Record<string, unknown>)[name]),
  ]);
  return { ...defaultsOf(options), ...Object.fromEntries(values) };
}

/** A program may name all of these and set only one, since each closes the network. */
const closingNames = ['secret', 'secretFile', 'ca'];

/** An explicit `undefined` usually comes from a missing environment variable. */
function refuseUnset(options: Options, given: Record<string, unknown>): void {
  const isClosed = closingNames.some((name) => given[name] !== undefined);
  const names = offeredRows(options).flatMap(({ name, row }) => (row.isForSecurity ? name : []));
  for (const name of ['secret', ...names]) {
    if (!(name in given) || given[name] !== undefined) continue;
    if (isClosed && closingNames.includes(name)) continue;
    const fix = 'Check the variable that should set it, or leave the option out to do without it.';
    throw invalidOption(name, undefined, fix);
  }
}

/** The keys of the rows to which the program has given a value. */
export function givenKeys(options: Options, given: object): string[] {
  const isGiven = (name: string) => (given as Record<string, unknown>)[name] !== undefined;
  return offeredRows(options).flatMap(({ key, name }) => (isGiven(name) ? key : []));
}

function readOption(name: string, row: Option, value: unknown): unknown {
  if (value === undefined) return row.fallback;
  if (row.kind === 'switch') {
    if (typeof value === 'boolean') return value;
    throw invalidOption(name, value, 'Use true or false.');
  }
  // Port 0 means any free port, as in `server.listen(0)`. A command says that by omitting the flag.
  if (name === 'port' && value === 0) return 0;
  if (Array.isArray(value) && row.kind === 'list') {
    return value.flatMap((item, index) => readValue(`${name}[${index}]`, item, row.parse));
  }
  return readValue(name, value, row.parse, row.placeholder === 'TIME' ? 'ms' : '');
}

/** @param unit the unit in which a plain number counts. */
export function readValue<T>(name: string, value: unknown, parse: ValueParser<T>, unit = ''): T {
  // A text of digits counts as a number too, since it may come from an environment variable.
  const isNumber =
    typeof value === 'number' || (typeof value === 'string' && /^[\d.]+$/.test(value));
  const text = isNumber ? `${value}${unit}` : value;
  // Every parser refuses an empty text, and says what it takes.
  const parsed = parse(typeof text === 'string' ? text : '');
  if (parsed.ok) return parsed.value;
  const hint = unit !== '' && isNumber ? ` A number counts in ${unit}.` : '';
  throw invalidOption(name, value, parsed.error + hint);
}
