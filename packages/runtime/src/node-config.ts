/**
 * Reads what the options of a node name: seeds, addresses of other peers, key files. What cannot be
 * used is a {@link StartError}.
 */

import { type Address, formatAddress, isWildcardIp } from '@hearsay/common/address';
import {
  type ConfigProblem,
  type ConfigSeed,
  duplicateFix,
  parseConfig,
} from '@hearsay/common/config-text';
import type { Endpoint } from '@hearsay/common/options/parsers';
import { failure, type Result, success } from '@hearsay/common/result';
import { type FileUse, readTextFile } from './files/text-file.js';
import { type ResolveOptions, resolveHost } from './host-names.js';
import type { Machine } from './machine.js';
import { StartError, valueOrThrow } from './start-error.js';

export interface SeedSource {
  /** The config file; with `seeds`, only the name for messages. */
  readonly config: string;
  /** Replaces the lines of the file. */
  readonly seeds?: readonly string[] | undefined;
}

export async function readSeeds(
  { config, seeds }: SeedSource,
  { warn, resolveOptions }: Machine,
): Promise<ConfigFile> {
  if (seeds?.length === 0) return { seeds: [], seedCount: 0, warnings: [] };
  const read =
    seeds === undefined
      ? await readConfigFile(config, warn, resolveOptions)
      : await resolveConfig(seeds.join('\n'), (line) => `seeds[${line - 1}]`, warn, resolveOptions);
  const file = valueOrThrow(read, 'INVALID_CONFIG');
  for (const line of file.warnings) warn(line);
  return file;
}

/**
 * Resolves endpoints and removes duplicates.
 *
 * @param flag the flag to name in errors.
 * @param ownIp the IP for ports without a host.
 */
export async function resolveEndpoints(
  flag: string,
  named: readonly Endpoint[],
  ownIp: string,
  machine: Machine,
): Promise<readonly Address[]> {
  const warn = (line: string): void => machine.warn(`${flag}: ${line}`);
  const family = ownIp.includes(':') && !isWildcardIp(ownIp) ? 6 : 4;
  const resolve = async ({ host = ownIp, port }: Endpoint): Promise<Address> => {
    const found = await resolveHost(host, { family, onRetry: warn, ...machine.resolveOptions });
    if (!found.ok) throw new StartError('UNKNOWN_HOST', `${flag}: ${found.error}; give its IP`);
    const { ip, warning } = found.value;
    if (warning !== undefined) warn(warning);
    return { ip: isWildcardIp(ip) ? '127.0.0.1' : ip, port };
  };
  const found = await Promise.all(named.map(resolve));
  return [...new Map(found.map((address) => [formatAddress(address), address])).values()];
}

export interface ConfigFile {
  readonly seeds: readonly Address[];
  /** Includes seeds whose host name is unknown. */
  readonly seedCount: number;
  readonly warnings: readonly string[];
}

const configUse: FileUse = {
  flag: '--config',
  content: 'IP:port lines',
  createHint: 'create one with the IP:port of each seed on a line',
};

/**
 * Reads a config file and resolves its host names. A node can start without some seeds, such as
 * stopped containers, if it knows more than half of them. The error is one line. Never throws.
 *
 * @param warn receives a line before a name is retried.
 */
export async function readConfigFile(
  path: string,
  warn: (line: string) => void,
  resolveOptions: Partial<ResolveOptions> = {},
): Promise<Result<ConfigFile, string>> {
  const text = readTextFile(path, configUse);
  if (!text.ok) return text;
  return resolveConfig(text.value, (line) => `${path}:${line}`, warn, resolveOptions);
}

/** Names a line of the config in messages. */
type PlaceOf = (line: number) => string;

async function resolveConfig(
  text: string,
  placeOf: PlaceOf,
  warn: (line: string) => void,
  resolveOptions: Partial<ResolveOptions>,
): Promise<Result<ConfigFile, string>> {
  const config = parseConfig(text);
  if (!config.ok)
    return failure(firstWithCount(config.error.map((problem) => describe(placeOf, problem))));
  const warnings = config.value.warnings.map((warning) => describe(placeOf, warning));
  const seeds = new Map<string, ConfigSeed & Address>();
  const unknown: string[] = [];
  const resolved = config.value.seeds.map(async (seed) => {
    const onRetry = (line: string): void => warn(`${placeOf(seed.line)}: ${line}`);
    return { seed, found: await resolveHost(seed.host, { family: 0, onRetry, ...resolveOptions }) };
  });
  for (const { seed, found } of await Promise.all(resolved)) {
    const { host, port, line } = seed;
    if (!found.ok) {
      unknown.push(`${placeOf(line)}: ${found.error}`);
      continue;
    }
    const { ip, warning } = found.value;
    if (warning !== undefined) warnings.push(`${placeOf(line)}: ${warning}`);
    const id = formatAddress({ ip, port });
    const first = seeds.get(id);
    if (first === undefined) seeds.set(id, { ...seed, ip });
    else {
      const problem = { line, text: `${host}:${port}`, fix: duplicateFix(first) };
      warnings.push(describe(placeOf, { code: 'duplicate', ...problem }));
    }
  }
  if (unknown.length >= config.value.seeds.length / 2) {
    return failure(
      firstWithCount(unknown.map((line) => `${line}: start that host, or write its IP`)),
    );
  }
  warnings.push(...unknown.map((line) => `${line}: continuing without this seed`));
  return success({
    seeds: [...seeds.values()].map(({ ip, port }) => ({ ip, port })),
    seedCount: seeds.size + unknown.length,
    warnings,
  });
}

function firstWithCount([first = '', ...more]: readonly string[]): string {
  return more.length === 0 ? first : `${first} (and ${more.length} more like it)`;
}

function describe(placeOf: PlaceOf, problem: ConfigProblem): string {
  const quoted = JSON.stringify(problem.text);
  const causes: Record<ConfigProblem['code'], string> = {
    'bad-address': `${quoted} is not an address: `,
    'other-format': '',
    duplicate: `${quoted} is a duplicate: `,
    'too-many-seeds': `${quoted} exceeds the maximum number of seeds: `,
    'no-seeds': 'no seeds in this file: ',
  };
  return `${placeOf(problem.line)}: ${causes[problem.code]}${problem.fix}`;
}
