/**
 * Turns the options of a seed into a node that is ready to run: for the command and the library.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import { isWildcardIp } from '@hearsay/common/address';
import { watchAddress } from '@hearsay/common/node/address-watch';
import { closedBy } from '@hearsay/common/options/node-options';
import { Random } from '@hearsay/common/random';
import { keyFromSecret, signerOf } from '@hearsay/common/signatures';
import { type DataFile, openDataFile } from '@hearsay/runtime/data-file';
import { type Credentials, credentialsOf } from '@hearsay/runtime/keys/credentials';
import { type Machine, processFacts, warningAbout } from '@hearsay/runtime/machine';
import type { SeedSource } from '@hearsay/runtime/node-config';
import { credentialsFor } from '@hearsay/runtime/node-credentials';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { StartError } from '@hearsay/runtime/start-error';
import { SEED_LIMITS } from '../limits.js';
import { type Seed, startSeed } from '../seed.js';
import type { SeedSettings } from '../settings.js';
import { parseSeedData, type SeedData, seedDataHeader } from '../store/seed-data.js';
import { configEntriesFor, locateSeed } from './own-address.js';

/** Throws a {@link StartError}. */
export async function setUpSeed(
  values: SeedSettings & SeedSource,
  machine: Machine,
): Promise<NodeSetup<Seed>> {
  refuseConflicts(values);
  const { listen, seeds } = await locateSeed(values, warningAbout('ADDRESSES', machine));
  const isClosed = closedBy(values) !== undefined;
  let credentials = await credentialsFor(values, warningAbout('CREDENTIALS', machine));
  if (credentials && !isClosed && values.key === undefined && values.dataDir === undefined) {
    machine.warn(
      'using a new key; after a restart, peers that know this key will refuse the next one. ' +
        'Create a permanent key with `peer keygen`, and give it with --key and --cert',
    );
  }
  const limits = machine.limitsFor('seed');
  let store: DataFile<SeedData> | undefined;
  const { dataDir } = values;
  const complete = (data: SeedData) => {
    const former = data.get('own', 'key');
    // In a closed network the TLS key may change, and the saved key only signs votes.
    if (isClosed) keepKey(data, undefined, machine);
    else if (values.key === undefined) credentials = keepKey(data, credentials, machine);
    return data.get('own', 'key') !== former;
  };
  const isOfOtherNode = (name: string) => seeds.some(({ port }) => name === fileNameOf(port));
  const open = async (folder: string, port: number) => {
    const format = { ...dataFormat, complete, isOfOtherNode };
    const { warn } = warningAbout('DATA_FILE', machine);
    store = await openDataFile(resolve(folder, fileNameOf(port)), warn, format);
  };
  return {
    role: 'seed',
    listen,
    get credentials() {
      return credentials;
    },
    open: dataDir === undefined ? undefined : ({ port }) => open(dataDir, port),
    close: () => store?.file.close(),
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
      const random = new Random(machine.randomSeed());
      const secret = machine.secret();
      const tlsKey = isClosed ? undefined : credentials?.privateKey;
      const key = () => tlsKey ?? keyIn(store?.data) ?? newKey(machine);
      const majority =
        values.decide === 'majority'
          ? { signer: signerOf(key()), seedCount: Math.max(1, seeds.length) }
          : undefined;
      const seed = startSeed(
        { runtime, random, self, seeds, settings: values, limits, secret, store, majority },
        {
          ...processFacts,
          ...(store && { dataFile: store.path }),
          ...(credentials && { transport: 'tls', fingerprint: credentials.fingerprint }),
        },
      );
      watchAddress(seed.context, 'seed', values.host ?? self.ip, machine);
      return seed;
    },
  };
}

function refuseConflicts({ decide, trustReports, dataDir, port }: SeedSettings): void {
  if (decide === 'majority' && trustReports) {
    const why = 'with --trust-reports a single peer decides';
    throw new StartError('INVALID_OPTION', `${why}: leave it out, or --decide majority`);
  }
  if (dataDir !== undefined && port === 0) {
    const why = '--data-dir needs the same port at each start';
    throw new StartError('INVALID_OPTION', `${why}: give one with --port`);
  }
}

const fileNameOf = (port: number) => `seed_${port}.txt`;

const dataFormat = {
  header: seedDataHeader,
  bytesMax: SEED_LIMITS.dataFileBytesMax,
  parse: (text: Buffer) => parseSeedData(text.toString()),
  textOf: (data: SeedData) => data.text(),
  namePattern: /^seed_\d+\.txt$/,
  isEditable: true,
  includes: (data: SeedData, other: SeedData) => data.includes(other),
  effects: {
    empty: 'no peers and no key are restored: if it had data, stop this seed and restore a copy',
    torn: 'the last line, which is left out',
    unwritable: 'new peers are refused',
  },
};

/**
 * Saves a new key in the data, unless it has one that fits the transport.
 *
 * @param temporary new credentials, with TLS. @returns those to use instead.
 */
function keepKey(
  data: SeedData,
  temporary: Credentials | undefined,
  machine: Machine,
): Credentials | undefined {
  const saved = keyIn(data);
  const [certificate] = data.get('own', 'tls')?.split(' ') ?? [];
  if (saved !== undefined && temporary === undefined) return undefined;
  if (saved !== undefined && certificate !== undefined)
    return credentialsOf(saved, new X509Certificate(Buffer.from(certificate, 'base64')));
  const key = temporary?.privateKey ?? newKey(machine);
  data.set('own', 'key', key.export({ type: 'pkcs8', format: 'der' }).toString('base64'));
  const der = temporary?.certificate.replaceAll(/-----.*-----|\s/g, '');
  if (der) data.set('own', 'tls', `${der} end`);
  return temporary;
}

function keyIn(data: SeedData | undefined): KeyObject | undefined {
  const text = data?.get('own', 'key');
  if (text === undefined) return undefined;
  return createPrivateKey({ key: Buffer.from(text, 'base64'), format: 'der', type: 'pkcs8' });
}

function newKey(machine: Machine): KeyObject {
  return keyFromSecret(machine.secret() + machine.secret());
}
