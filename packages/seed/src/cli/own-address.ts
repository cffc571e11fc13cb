/** Finds the line of config.txt that belongs to this seed, and the addresses to listen on. */
import { type Address, formatAddress, isWildcardIp, sameAddress } from '@hearsay/common/address';
import { addressesOf, type Contact } from '@hearsay/common/node/host-name';
import { type ResolveOptions, retryLookups } from '@hearsay/runtime/host-names';
import type { Machine } from '@hearsay/runtime/machine';
import { readSeeds, type SeedSource } from '@hearsay/runtime/node-config';
import { StartError } from '@hearsay/runtime/start-error';
import type { SeedSettings } from '../settings.js';

/** Waits for a name only if it may be this seed's own. Throws a {@link StartError}. */
export async function locateSeed(values: SeedSettings & SeedSource, machine: Machine) {
  const attempt = async (options: ResolveOptions) => {
    const file = await readSeeds(values, options);
    return { file, lack: await ownNameProblem(file.contacts, values, machine) };
  };
  const { warn, resolveOptions } = machine;
  const { file, lack } = await retryLookups(attempt, (one) => one.lack, warn, resolveOptions);
  const seeds = file.contacts;
  const mayAppear = seeds.some(isUnresolved);
  if (lack !== undefined && mayAppear) {
    const remedy = "check the names, or write this seed's IP there";
    throw new StartError('INVALID_CONFIG', `${lack}: ${remedy}`);
  }
  for (const line of file.warnings) warn(line);
  const listen = addressesToTry(seeds.flatMap(addressesOf), values);
  if (seeds.length > 0 && !listen.some((own) => configEntriesFor(seeds, own).length > 0)) {
    const where = listen.map(formatAddress).join(', ');
    const problem = `${where} is not in ${values.config}: add it there`;
    if (values.decide === 'majority')
      throw new StartError('INVALID_CONFIG', `${problem}, since only those seeds vote`);
    if (!mayAppear) warn(`${problem}, or no peer will connect to it`);
  }
  return { listen, seeds };
}

const isUnresolved = (seed: Contact) => addressesOf(seed).length === 0;

/** Undefined if the seed knows its address, or if no lookup can change that. */
async function ownNameProblem(
  seeds: readonly Contact[],
  { host, port, decide, config }: SeedSettings,
  { canBind }: Machine,
): Promise<string | undefined> {
  const givenIp = host === undefined || isWildcardIp(host) ? undefined : host;
  if (givenIp !== undefined && port !== undefined && decide === 'alone') return undefined;
  const lines = seeds.filter((seed) => seed.port === (port ?? seed.port));
  const names = lines.flatMap((line) => ('host' in line ? line.host : []));
  // Behind a NAT or a published port, the seed's line has an IP that is not of this machine.
  const isBehindNat = host !== undefined && givenIp === undefined;
  if (names.length === 0 || (isBehindNat && !lines.some(isUnresolved))) return undefined;
  for (const { ip } of lines.flatMap(addressesOf)) {
    if (givenIp === undefined ? ((await canBind?.(ip)) ?? true) : ip === givenIp) return undefined;
  }
  // A name that resolves may still have the record of this seed's last run.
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
