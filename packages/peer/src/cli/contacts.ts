/** Finds the nodes that the options of a peer name, and the address on which the peer listens. */
import { type Address, formatAddress, isLoopbackIp, sameAddress } from '@hearsay/common/address';
import type { Machine } from '@hearsay/runtime/machine';
import { readSeeds, resolveEndpoints, type SeedSource } from '@hearsay/runtime/node-config';
import { StartError } from '@hearsay/runtime/start-error';
import { type PeerValues, usesSeeds } from '../settings/options.js';

/** The nodes that the options name. */
interface Contacts {
  /** Undefined in a network without seeds. */
  readonly seeds: readonly Address[] | undefined;
  readonly seedCount: number | undefined;
  readonly neighbors: readonly Address[];
  readonly connect: readonly Address[];
}

/** Throws a {@link StartError}. */
export async function locatePeer(
  values: PeerValues & SeedSource,
  machine: Machine,
  skipsSelf: boolean,
): Promise<{ listen: Address; contacts: Contacts }> {
  const named = await findContacts(values, machine);
  const listen = { ip: await chooseIp(values, named, machine), port: values.port };
  const isOther = (one: Address) => !isSame(listen, one) && !isSame(values.advertise, one);
  const contacts = skipsSelf ? { ...named, connect: named.connect.filter(isOther) } : named;
  refuseOwnAddress(values, contacts, listen);
  return { listen, contacts };
}

async function findContacts(values: PeerValues & SeedSource, machine: Machine): Promise<Contacts> {
  const ownIp = values.advertise?.ip ?? values.host;
  const neighbors = await resolveEndpoints('--neighbors', values.neighbors, ownIp, machine);
  const connect = await resolveEndpoints('--connect', values.connect, ownIp, machine);
  const config = usesSeeds(values) ? await readSeeds(values, machine) : undefined;
  return { seeds: config?.seeds, seedCount: config?.seedCount, neighbors, connect };
}

/** The IP to listen on. Warns if other nodes cannot connect to it. */
async function chooseIp(
  { host, advertise }: PeerValues,
  { seeds, neighbors, connect }: Contacts,
  { warn, ipToward }: Machine,
): Promise<string> {
  if (advertise !== undefined && !isReachable(host, advertise.ip)) {
    warn(
      `${formatAddress(advertise)} cannot be reached if the peer listens on ${host}: ` +
        'one is IPv4 and the other IPv6; --host :: accepts both',
    );
  }
  const known = [...(seeds ?? []), ...neighbors, ...connect];
  const remote = known.some(({ ip }) => isLoopbackIp(ip)) ? undefined : known[0];
  if (remote === undefined || !isLoopbackIp(host)) return host;
  const chosen = await ipToward?.(remote);
  if (chosen === undefined && advertise === undefined) {
    warn(
      `${seeds ? 'the seeds' : 'the others'} are on other machines, which cannot reach ` +
        `${host}: set --host to the IP of this machine`,
    );
  }
  return chosen ?? host;
}

/** Throws if the peer would connect to itself. */
function refuseOwnAddress({ config, advertise }: PeerValues, contacts: Contacts, listen: Address) {
  const others = [
    { addresses: contacts.seeds ?? [], what: `a seed in ${config}` },
    { addresses: contacts.neighbors, what: 'one of the --neighbors' },
    { addresses: contacts.connect, what: 'a --connect peer' },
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
