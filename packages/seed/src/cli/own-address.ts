/** Finds the line of config.txt that belongs to this seed, and the addresses to listen on. */
import {
  type Address,
  formatAddress,
  isLoopbackIp,
  isWildcardIp,
  sameAddress,
} from '@hearsay/common/address';
import { addressesOf, type Contact } from '@hearsay/common/node/host-name';
import { retryLookups } from '@hearsay/runtime/host-names';
import type { Machine } from '@hearsay/runtime/machine';
import { type ConfigFile, readSeeds, type SeedSource } from '@hearsay/runtime/node-config';
import { StartError } from '@hearsay/runtime/start-error';
import type { SeedSettings } from '../settings.js';

/** Waits for a name only if it may be this seed's own. Throws a {@link StartError}. */
export async function locateSeed(values: SeedSettings & SeedSource, machine: Machine) {
  const lackOf = ({ contacts }: ConfigFile) => ownNameProblem(contacts, values, machine);
  const read = () => readSeeds(values, machine);
  const file = await retryLookups(read, lackOf, machine.warn, machine.resolveOptions);
  const lack = lackOf(file);
  if (lack !== undefined) {
    const remedy = "check the names, or write this seed's IP there";
    throw new StartError('INVALID_CONFIG', `${lack}: ${remedy}`);
  }
  for (const line of file.warnings) machine.warn(line);
  const seeds = file.contacts;
  const listen = addressesToTry(seeds.flatMap(addressesOf), values);
  if (seeds.length > 0 && !listen.some((own) => configEntriesFor(seeds, own).length > 0)) {
    const where = listen.map(formatAddress).join(', ');
    const problem = `${where} is not in ${values.config}: add it there`;
    if (values.decide === 'majority')
      throw new StartError('INVALID_CONFIG', `${problem}, since only those seeds vote`);
    const mayAppear = seeds.some((seed) => addressesOf(seed).length === 0);
    if (!mayAppear) machine.warn(`${problem}, or no peer will connect to it`);
  }
  return { listen, seeds };
}

/** Undefined if the seed knows its address, or if no lookup can change that. */
function ownNameProblem(
  seeds: readonly Contact[],
  { host, port, decide, config }: SeedSettings,
  { ownIps }: Machine,
): string | undefined {
  const givenIp = host === undefined || isWildcardIp(host) ? undefined : host;
  if (givenIp !== undefined && port !== undefined && decide === 'alone') return undefined;
  const lines = seeds.filter((seed) => seed.port === (port ?? seed.port));
  const known = lines.flatMap(addressesOf);
  const isOwn = ({ ip }: Address) =>
    givenIp === undefined ? isLoopbackIp(ip) || (ownIps?.()?.includes(ip) ?? true) : ip === givenIp;
  // Behind a NAT or a published port, the seed's line has an IP that is not of this machine.
  const isBehindNat = host !== undefined && givenIp === undefined;
  if (known.some(isOwn) || (isBehindNat && lines.length === 1 && known.length > 0))
    return undefined;
  // A name that has another address may still have the old record of this seed.
  const names = lines.flatMap((line) => ('host' in line ? line.host : []));
  if (names.length === 0) return undefined;
  return `no name in ${config} (${names.join(', ')}) has ${givenIp ?? 'an IP of this machine'}`;
}

/** Config entries with this address; for a wildcard address, those with its port. */
export function configEntriesFor(seeds: readonly Contact[], own: Address): readonly Address[] {
  return seeds
    .flatMap(addressesOf)
    .filter((seed) => (isWildcardIp(own.ip) ? seed.port === own.port : sameAddress(seed, own)));
}

/** Addresses to try: from the options, or else all config entries. */
function addressesToTry(
  configured: readonly Address[],
  { host, port: portFlag, config }: SeedSettings,
): readonly Address[] {
  if (portFlag !== undefined) {
    const entries = configured.filter(({ port: known }) => known === portFlag);
    // Seeds on different machines often have the same port. This one uses the address it can bind.
    if (host === undefined && entries.length > 0) return entries;
    return [{ ip: host ?? '127.0.0.1', port: portFlag }];
  }
  if (host === undefined) return configured;
  const ports = configured.filter((seed) => seed.ip === host || isWildcardIp(host));
  if (ports.length === 0) {
    throw new StartError(
      'INVALID_OPTION',
      `${config} has no entry with ${host}: add one, or give --port`,
    );
  }
  return ports.map(({ port: at }) => ({ ip: host, port: at }));
}
