/**
 * Reads what the options of a node name: seeds, addresses of other peers, key files. What cannot be
 * used is a {@link StartError}.
 */

import {
  type Address,
  formatAddress,
  isLoopbackIp,
  isWildcardIp,
  parseIp,
} from '@hearsay/common/address';
import {
  type ConfigProblem,
  type ConfigSeed,
  duplicateFix,
  parseConfig,
} from '@hearsay/common/config-text';
import { addressesOf, type Contact, usableIps } from '@hearsay/common/node/host-name';
import type { Endpoint } from '@hearsay/common/options/parsers';
import { failure, type Result, success } from '@hearsay/common/result';
import { type FileUse, readTextFile } from './files/text-file.js';
import {
  ipsOf,
  loopbackWarning,
  type ResolveOptions,
  resolveHost,
  severalIpsWarning,
} from './host-names.js';
import type { Machine } from './machine.js';
import { StartError, valueOrThrow } from './start-error.js';

export interface SeedSource {
  /** The config file; with `seeds`, only the name for messages. */
  readonly config: string;
  /** Replaces the lines of the file. */
  readonly seeds?: readonly string[] | undefined;
}

/** The caller shows the warnings. */
export async function readSeeds(
  { config, seeds }: SeedSource,
  resolveOptions: ResolveOptions,
): Promise<ConfigFile> {
  if (seeds?.length === 0) return { seeds: [], contacts: [], warnings: [] };
  const read =
    seeds === undefined
      ? await readConfigFile(config, resolveOptions)
      : await resolveConfig(seeds.join('\n'), (line) => `seeds[${line - 1}]`, resolveOptions);
  return valueOrThrow(read, 'INVALID_CONFIG');
}

/**
 * Looks up each name once, because the node resolves it again while it runs.
 * @param ownIp the IP for ports without a host.
 */
export async function resolveContacts(
  named: readonly Endpoint[],
  ownIp: string,
  resolveOptions: ResolveOptions,
): Promise<readonly Contact[]> {
  const resolve = async ({ host = ownIp, port }: Endpoint): Promise<Contact> => {
    const found = await ipsOf(host, resolveOptions);
    const ips = found.ok ? found.value : [];
    const isIp = parseIp(host) !== undefined || /^[\d.]+$/.test(host);
    return isIp && ips[0] !== undefined ? { ip: dialable(ips[0]), port } : { host, port, ips };
  };
  const found = await Promise.all(named.map(resolve));
  return [...new Map(found.map((contact) => [JSON.stringify(contact), contact])).values()];
}

const dialable = (ip: string) => (isWildcardIp(ip) ? '127.0.0.1' : ip);

/**
 * Resolves endpoints that must be known at the start, and removes duplicates.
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
  const resolve = async ({ host = ownIp, port }: Endpoint): Promise<Address> => {
    const found = await resolveHost(host, dialable(ownIp), warn, machine.resolveOptions);
    if (!found.ok) throw new StartError('UNKNOWN_HOST', `${flag}: ${found.error}; give its IP`);
    return { ip: dialable(found.value), port };
  };
  const found = await Promise.all(named.map(resolve));
  return [...new Map(found.map((address) => [formatAddress(address), address])).values()];
}

export interface ConfigFile {
  /** The address of each seed that has one now. */
  readonly seeds: readonly Address[];
  /** One for each seed, also if its host name does not resolve yet. */
  readonly contacts: readonly Contact[];
  readonly warnings: readonly string[];
}

const configUse: FileUse = {
  flag: '--config',
  content: 'IP:port lines',
  createHint: 'create one with the IP:port of each seed on a line',
};

/** Reads a config file and looks up its host names once. The error is one line. Never throws. */
export async function readConfigFile(
  path: string,
  resolveOptions: ResolveOptions = {},
): Promise<Result<ConfigFile, string>> {
  const text = readTextFile(path, configUse);
  if (!text.ok) return text;
  return resolveConfig(text.value, (line) => `${path}:${line}`, resolveOptions);
}

/** Names a line of the config in messages. */
type PlaceOf = (line: number) => string;

async function resolveConfig(
  text: string,
  placeOf: PlaceOf,
  resolveOptions: ResolveOptions,
): Promise<Result<ConfigFile, string>> {
  const config = parseConfig(text);
  if (!config.ok)
    return failure(firstWithCount(config.error.map((problem) => describe(placeOf, problem))));
  const warnings = config.value.warnings.map((warning) => describe(placeOf, warning));
  const firstLines = new Map<string, ConfigSeed>();
  const contacts: Contact[] = [];
  const loopbackLines: ConfigSeed[] = [];
  const resolved = config.value.seeds.map(async (seed) => {
    return { seed, found: await ipsOf(seed.host, resolveOptions) };
  });
  for (const { seed, found } of await Promise.all(resolved)) {
    const { host, port, line } = seed;
    const ips = found.ok ? usableIps(found.value) : [];
    const contact = parseIp(host) === undefined ? { host, port, ips } : { ip: host, port };
    const warning = found.ok
      ? (severalIpsWarning(host, ips) ?? loopbackWarning(host, ips))
      : `no IP of ${host} is known (${found.error}): continuing without this seed until it has one`;
    if (warning !== undefined && 'host' in contact) warnings.push(`${placeOf(line)}: ${warning}`);
    const [id = `${host}:${port}`] = addressesOf(contact).map(formatAddress);
    const first = firstLines.get(id);
    if (first === undefined) {
      firstLines.set(id, seed);
      contacts.push(contact);
      // A name with a warning has its own explanation.
      if (warning === undefined && isLoopbackIp(ips[0] ?? '')) loopbackLines.push(seed);
    } else {
      const problem = { line, text: `${host}:${port}`, fix: duplicateFix(first) };
      warnings.push(describe(placeOf, { code: 'duplicate', ...problem }));
    }
  }
  const seeds = contacts.flatMap((contact) => addressesOf(contact).slice(0, 1));
  const [local] = loopbackLines;
  const remote = seeds.find(({ ip }) => !isLoopbackIp(ip) && !isWildcardIp(ip));
  if (local && remote) warnings.push(`${placeOf(local.line)}: ${mixedWarning(local, remote)}`);
  return success({ seeds, contacts, warnings });
}

function mixedWarning({ host, port }: ConfigSeed, remote: Address): string {
  return (
    `${formatAddress({ ip: host, port })} is a loopback address, but ${formatAddress(remote)} is ` +
    'not. Peers and seeds on other machines cannot reach a seed on loopback, so the peers may ' +
    "not find each other: write the IP of each seed's machine"
  );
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
