/** Turns the options of a seed into a node that is ready to run: for the command and the library. */
import { type Address, formatAddress, isWildcardIp, sameAddress } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import type { Machine } from '@hearsay/runtime/machine';
import { credentialsFor, readSeeds, type SeedSource } from '@hearsay/runtime/node-config';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { StartError } from '@hearsay/runtime/start-error';
import { version } from '@hearsay/runtime/version';
import type { SeedValues } from './options.js';
import { Seed } from './seed.js';

/** Throws a {@link StartError}. */
export async function setUpSeed(
  values: SeedValues & SeedSource,
  machine: Machine,
): Promise<NodeSetup<Seed>> {
  const { seeds } = await readSeeds(values, machine);
  const listen = addressesToTry(seeds, values);
  if (seeds.length > 0 && !listen.some((own) => configEntriesFor(seeds, own).length > 0)) {
    const where = listen.map(formatAddress).join(', ');
    machine.warn(
      `${where} is not in ${values.config}: add it there, or no peer will connect to it`,
    );
  }
  const credentials = await credentialsFor(values, machine);
  if (credentials !== undefined && values.key === undefined) {
    machine.warn(
      'using a new key; after a restart, peers that know this key will refuse the next one. ' +
        'Create a permanent key with `peer keygen`, and give it with --key and --cert',
    );
  }
  const limits = machine.limitsFor('seed');
  return {
    role: 'seed',
    listen,
    credentials,
    advertise: (bound) => {
      if (!isWildcardIp(bound.ip)) return bound;
      // Several seeds on other machines may have this port. Then it is not clear which one this is.
      const [entry, ...others] = configEntriesFor(seeds, bound);
      return others.length === 0 ? entry : undefined;
    },
    limits,
    inUseFix:
      values.port === undefined
        ? `if all seeds of ${values.config} are running, add a line there for one more`
        : undefined,
    makeNode: (runtime, self) => {
      runtime.record({
        event: 'seed-started',
        version,
        node: process.version,
        process: process.pid,
        config: values.config,
        seeds: seeds.map(formatAddress),
        trustReports: String(values.trustReports),
        probeIntervalMs: values.probeInterval,
        ...(credentials && {
          transport: values.transport,
          fingerprint: credentials.fingerprint,
        }),
      });
      const settings = {
        trustReports: values.trustReports,
        probeIntervalMs: values.probeInterval,
        statusIntervalMs: values.statusInterval,
      };
      const random = new Random(machine.randomSeed());
      const secret = machine.secret();
      return new Seed({ runtime, random, self, seeds, settings, limits, secret });
    },
  };
}

/** Config entries with this address; for a wildcard address, those with its port. */
function configEntriesFor(seeds: readonly Address[], own: Address): readonly Address[] {
  return seeds.filter((seed) =>
    isWildcardIp(own.ip) ? seed.port === own.port : sameAddress(seed, own),
  );
}

/** Addresses to try: from the options, or else all config entries. */
function addressesToTry(
  configured: readonly Address[],
  { host, port: portFlag, config }: SeedValues,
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
