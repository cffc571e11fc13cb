/**
 * The flags of `peer` and `seed` as options of the library: `--liveness-interval` becomes
 * `livenessInterval`. A new row in the table of a command is therefore also an option here.
 *
 * The shipped types cannot refer to those tables, so the build writes the declaration of
 * this file: the same two types, spelled out, with the help of each flag as its comment.
 */

import type { Duration } from '@hearsay/common/api';
import type { Option, Options } from '@hearsay/common/options/builders';
import { peerOptions } from '@hearsay/peer/settings/options';
import { seedOptions } from '@hearsay/seed/settings';

export const optionTables = { peer: peerOptions, seed: seedOptions };

/** A library has no terminal, and a program has listeners instead of handlers. */
const commandOnly = ['--quiet', '--stdin', '--on', '--handler-timeout', '--handlers-max'] as const;

type CamelCase<Text> = Text extends `${infer First}-${infer Rest}`
  ? `${First}${Capitalize<CamelCase<Rest>>}`
  : Text;

type NameOf<Key, Row extends Option> = Row['flag'] extends (typeof commandOnly)[number]
  ? never
  : Row['kind'] extends 'list'
    ? Key
    : CamelCase<Row['flag'] extends `--${infer Name}` ? Name : never>;

/** What a program gives for each kind of option. `typeNames` must say the same. */
type InputOf<Row extends Option> = {
  switch: boolean;
  time: Duration;
  number: number;
  choice: NonNullable<Row['fallback']>;
  text: string;
  list: readonly string[];
}[Row['kind']];

const typeNames = {
  switch: 'boolean',
  time: 'Duration',
  number: 'number',
  text: 'string',
  list: 'readonly string[]',
};

type FlagsOf<O extends Options> = { [Key in keyof O as NameOf<Key, O[Key]>]: InputOf<O[Key]> };

export type PeerFlags = FlagsOf<typeof peerOptions>;
export type SeedFlags = FlagsOf<typeof seedOptions>;

/** The rows that the library offers. A list is named by its key, which is a plural: `tags`. */
export function offeredRows(options: Options) {
  const camelCase = (flag: string) =>
    flag.slice(2).replace(/-(.)/g, (_, first) => first.toUpperCase());
  return Object.entries(options)
    .filter(([, { flag }]) => !commandOnly.some((one) => one === flag))
    .map(([key, row]) => ({ key, name: row.kind === 'list' ? key : camelCase(row.flag), row }));
}

/** Rewrites the flags in a message as options: `--transport tls` becomes `transport: 'tls'`. */
export function withOptionNames(given: string, options: Options): string {
  const line = given.replace('--secret-file (or HEARSAY_SECRET)', '`secret` or --secret-file');
  const flagPattern = /(?<=^|\s)(--[a-z-]+)(?: (tls|udp|mesh|::)| DIR| IP:PORT)?/g;
  return line.replace(flagPattern, (whole, flag: string, value: string | undefined) => {
    const name = offeredRows(options).find(({ row }) => row.flag === flag)?.name;
    if (name === undefined) return whole;
    if (name === 'open') return '`open: true`';
    return value === undefined ? `\`${name}\`` : `\`${name}: '${value}'\``;
  });
}

/** The text of the shipped declaration of this file. */
export function shippedDeclaration(): string {
  const lines = [
    '// The flags of the commands. types.d.ts replaces those that differ in the library.',
    "import type { Duration } from './types.js';",
  ];
  for (const [role, options] of Object.entries(optionTables)) {
    lines.push(`export interface ${role === 'peer' ? 'PeerFlags' : 'SeedFlags'} {`);
    for (const { name, row } of offeredRows(options)) {
      const comment = withOptionNames(`${row.help} (default: ${row.fallbackText})`, options);
      const words = row.words?.map((word) => `'${word}'`).join(' | ');
      const typeName = row.kind === 'choice' ? words : typeNames[row.kind];
      lines.push(`    /** ${comment} */`, `    ${name}: ${typeName};`);
    }
    lines.push('}');
  }
  return `${lines.join('\n')}\n`;
}
