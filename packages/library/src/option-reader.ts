/**
 * Checks the options of a call with the parsers of the command line, so that both have the same
 * names, ranges and defaults.
 */
import { inspect } from 'node:util';
import { suggestNames } from '@hearsay/common/suggest-names';
import type { ValueParser } from '@hearsay/runtime/cli/option-values';
import type { Setting, Settings, Values } from '@hearsay/runtime/cli/settings';
import { ConfigError } from './errors.js';

export function invalidOption(name: string, value: unknown, fix: string): ConfigError {
  const shown = inspect(value, { depth: 0, breakLength: Infinity, maxStringLength: 80 });
  return new ConfigError('INVALID_OPTION', `${name}: ${shown} is not valid. ${fix}`);
}

/** Throws unless the options are an object with only these names. */
export function checkNames(options: unknown, names: readonly string[]): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    throw invalidOption('options', options, `Use an object, like { ${names[0]}: … }.`);
  }
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const similar = suggestNames(unknown, names).join(' or ');
  const fix = similar === '' ? `The options are ${names.join(', ')}.` : `Did you mean ${similar}?`;
  throw new ConfigError('INVALID_OPTION', `unknown option ${inspect(unknown)}. ${fix}`);
}

/** The value of each setting: that of the options, or the default. */
export function readSettings<S extends Settings>(settings: S, options: object): Values<S> {
  const values = Object.entries(settings).map(([name, setting]) => [
    name,
    readSetting(name, setting, (options as Record<string, unknown>)[name]),
  ]);
  return Object.fromEntries(values);
}

function readSetting(name: string, setting: Setting, value: unknown): unknown {
  if (!('parse' in setting)) {
    if (value === undefined || typeof value === 'boolean') return value === true;
    throw invalidOption(name, value, 'Use true or false.');
  }
  const { parse, fallback } = setting;
  if (value === undefined) return fallback;
  // As in `server.listen(0)`. The commands say it by leaving the flag out.
  if (name === 'port' && value === 0) return 0;
  if (Array.isArray(value) && Array.isArray(fallback)) {
    return value.flatMap((item, index) => readValue(`${name}[${index}]`, item, parse));
  }
  return readValue(name, value, parse, setting.value === 'TIME' ? 'ms' : '');
}

/** @param unit that of a number. */
export function readValue<T>(name: string, value: unknown, parse: ValueParser<T>, unit = ''): T {
  // Also a number from an environment variable, which the commands would take for seconds.
  const isNumber =
    typeof value === 'number' || (typeof value === 'string' && /^[\d.]+$/.test(value));
  const text = isNumber ? `${value}${unit}` : value;
  // Every parser refuses an empty text, and says what it takes.
  const parsed = parse(typeof text === 'string' ? text : '');
  if (parsed.ok) return parsed.value;
  const hint = unit !== '' && isNumber ? ` A number counts in ${unit}.` : '';
  throw invalidOption(name, value, parsed.error + hint);
}

/** Rewrites the flags in a message as options: `--transport tls` becomes `transport: 'tls'`. */
export function withOptionNames(line: string, settings: Settings): string {
  const flagPattern = /(?<=^|\s)(--[a-z-]+)(?: (tls|udp|mesh|::)| DIR| IP:PORT)?/g;
  return line.replace(flagPattern, (whole, flag: string, value: string | undefined) => {
    const name = Object.keys(settings).find((one) => settings[one]?.flag === flag);
    if (name === undefined) return whole;
    return value === undefined ? `\`${name}\`` : `\`${name}: '${value}'\``;
  });
}
