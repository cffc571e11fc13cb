/** Finds the nodes that the options of a peer name, and the address on which the peer listens. */
import {
  type Address,
  formatAddress,
  formatIp,
  isLoopbackIp,
  sameAddress,
} from '@hearsay/common/address';
import {
  addressesOf,
  type Contact,
  formatContact,
  usableIps,
} from '@hearsay/common/node/host-name';
import { loopbackWarning, type ResolveOptions, retryLookups } from '@hearsay/runtime/host-names';
import type { Machine } from '@hearsay/runtime/machine';
import {
  readSeeds,
  resolveContacts,
  resolveEndpoints,
  type SeedSource,
} from '@hearsay/runtime/node-config';
import { StartError } from '@hearsay/runtime/start-error';
import { exposureProblem, mustStayLocal } from '../settings/access.js';
import { type PeerValues, usesSeeds } from '../settings/options.js';
import { chooseIp, type IpChoice } from './listening-ip.js';

/** The nodes that the options name. */
interface Contacts {
  /** Undefined in a network without seeds. */
  readonly seeds: readonly Contact[] | undefined;
  readonly neighbors: readonly Address[];
  readonly connect: readonly Contact[];
  /** Whether `connect` had this peer's own address, which is left out above. */
  readonly listsItself: boolean;
}

/** Throws a {@link StartError}. */
export async function locatePeer(
  values: PeerValues & SeedSource,
  machine: Machine,
): Promise<{ listen: Address; contacts: Contacts }> {
  const { host, advertise, port } = values;
  const ownIp = advertise?.ip ?? host;
  const neighbors = await resolveEndpoints('--neighbors', values.neighbors, ownIp, machine);
  const attempt = async (options: ResolveOptions) => {
    const connect = await resolveContacts(values.connect, ownIp, options);
    const config = usesSeeds(values) ? await readSeeds(values, options) : undefined;
    const all = [...(config?.contacts ?? []), ...neighbors, ...connect];
    // No stranger can reach a simulated peer.
    if (!machine.hasSockets || !mustStayLocal(values))
      return { connect, config, choice: await chooseIp(values, all, machine) };
    const remote = remoteAddressIn(values, all, machine);
    if (remote !== undefined)
      throw new StartError('INVALID_OPTION', exposureProblem(values, remote));
    return { connect, config, choice: { ip: host } as IpChoice };
  };
  const { connect, config, choice } = await retryLookups(
    attempt,
    (result) => result.choice.awaited,
    machine.warn,
    machine.resolveOptions,
  );
  if (choice.ip === undefined) throw new StartError('INVALID_OPTION', choice.doubt);
  const listen = { ip: choice.ip, port };
  const others = connect.flatMap((one) => withoutSelf(one, listen, advertise));
  // A line of the config is one seed, so the first record shows one address for it.
  const seeds = config?.contacts.map((one) =>
    'ip' in one ? one : { ...one, ips: one.ips.slice(0, 1) },
  );
  const isOwn = (one: Address) => [listen, advertise].some((own) => isSame(own, one));
  const listsItself = connect.flatMap(addressesOf).some(isOwn);
  const contacts = { seeds, neighbors, connect: others, listsItself };
  const warnings = [
    ...(config?.warnings ?? []),
    choice.doubt,
    ...reachWarnings(values, listen, { ...contacts, connect }),
  ];
  for (const line of warnings) if (line !== undefined) machine.warn(line);
  refuseOwnAddress(values, contacts, listen);
  return { listen, contacts };
}

/**
 * An address in the options that leads to other machines. A name without an IP counts as one,
 * unless the user has put the peer on loopback, from where it can dial no other machine.
 */
function remoteAddressIn(
  { host, advertise }: PeerValues,
  contacts: readonly Contact[],
  { ipToward }: Machine,
): string | undefined {
  if (!isLoopbackIp(host)) return formatIp(host);
  const isRemote = (one: Contact) =>
    'ip' in one || one.ips.length > 0
      ? addressesOf(one).some(({ ip }) => !isLoopbackIp(ip))
      : ipToward !== undefined;
  const remote = [...(advertise ? [advertise] : []), ...contacts].find(isRemote);
  return remote && formatContact(remote);
}

/** All peers can have the same `--connect`. A name keeps only the IPs that this peer can dial. */
function withoutSelf(contact: Contact, listen: Address, advertise: Address | undefined): Contact[] {
  const { port } = contact;
  const isOther = (ip: string) => ![listen, advertise].some((own) => isSame(own, { ip, port }));
  if ('ip' in contact) return isOther(contact.ip) ? [contact] : [];
  return [{ ...contact, ips: usableIps(contact.ips, (advertise ?? listen).ip).filter(isOther) }];
}

/** Says why other nodes may be unable to connect to this peer. */
function reachWarnings(
  { advertise }: PeerValues,
  { ip: host }: Address,
  { seeds, neighbors, connect }: Contacts,
): (string | undefined)[] {
  const warnings = connect.map((one) => {
    const warning =
      'ip' in one || !isLoopbackIp(host) ? undefined : loopbackWarning(one.host, one.ips);
    return warning && `--connect: ${warning}`;
  });
  if (advertise !== undefined && !isReachable(host, advertise.ip)) {
    warnings.push(
      `${formatAddress(advertise)} cannot be reached if the peer listens on ${host}: ` +
        'one is IPv4 and the other IPv6; --host :: accepts both',
    );
  }
  const all = [...(seeds ?? []), ...neighbors, ...connect];
  const known = all.flatMap(addressesOf);
  const areRemote = all.length > 0 && !known.some(({ ip }) => isLoopbackIp(ip));
  if (areRemote && isLoopbackIp(host) && advertise === undefined) {
    warnings.push(
      `${seeds ? 'the seeds' : 'the others'} ${known.length > 0 ? 'are' : 'may be'} on other ` +
        `machines, which cannot reach ${host}: set --host to the IP of this machine`,
    );
  }
  return warnings;
}

/** Throws if the peer would connect to itself. */
function refuseOwnAddress({ config, advertise }: PeerValues, contacts: Contacts, listen: Address) {
  const others = [
    { addresses: contacts.seeds?.flatMap(addressesOf) ?? [], what: `a seed in ${config}` },
    { addresses: contacts.neighbors, what: 'one of the --neighbors' },
  ];
  for (const { addresses, what } of others) {
    const own = [listen, advertise].find((one) => addresses.some((other) => isSame(one, other)));
    if (own === undefined) continue;
    throw new StartError(
      'INVALID_OPTION',
      `${formatAddress(own)} is the address of ${what}: ` +
        `give this peer another with ${own === listen ? '--port' : '--advertise'}`,
    );
  }
}

function isSame(own: Address | undefined, other: Address): boolean {
  return own !== undefined && sameAddress(own, other);
}

/** Whether connections to one IP arrive at the other: same family, or `::`, which takes both. */
function isReachable(host: string, advertised: string): boolean {
  return host === '::' || host.includes(':') === advertised.includes(':');
}
