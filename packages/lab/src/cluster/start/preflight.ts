/**
 * Checks before a network starts: the log folder is writable, the config file is valid, and the
 * ports of the seeds are free. Each error says in one line how to fix it.
 */
import { lstatSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Address, addressOf, formatAddress, type NodeId } from '@hearsay/common/address';
import { orThrow, UsageError } from '@hearsay/runtime/cli/usage-error';
import { unwritableReason } from '@hearsay/runtime/files/make-folder';
import { errorCodeOf } from '@hearsay/runtime/files/system-error';
import { readConfigFile } from '@hearsay/runtime/node-config';
import { portState } from '@hearsay/runtime/ports/port-state';
import { likelyUser, listenProblem } from '@hearsay/runtime/system/ports';

export interface PreflightResult {
  /** The seeds whose addresses belong to this machine. */
  readonly seeds: readonly Address[];
  readonly notes: readonly string[];
  /** The file that the nodes read. */
  readonly config: string;
  /** Whether that file has the default seeds, because there is no config.txt. */
  readonly isDefault: boolean;
}

const defaultSeedsText = `# Written by each \`hearsay start\` that finds no config.txt.
127.0.0.1:5001
127.0.0.1:5002
127.0.0.1:5003
`;

const otherSeedsFix = 'write other seeds into a config.txt, one per line, like 127.0.0.1:15001';

/** Throws a `UsageError`. @param given the config that the user has named. */
export async function preflight(
  given: string | undefined,
  logDir: string,
  hasSeeds: boolean,
): Promise<PreflightResult> {
  const problem = unwritableReason(logDir);
  if (problem !== undefined) throw new UsageError(problem);
  const isDefault =
    hasSeeds && given === undefined && !lstatSync('config.txt', { throwIfNoEntry: false });
  const config = isDefault ? join(logDir, 'default-seeds.txt') : (given ?? 'config.txt');
  if (!hasSeeds) return { seeds: [], notes: [], config, isDefault };
  const code = isDefault && errorCodeOf(() => writeFileSync(config, defaultSeedsText));
  if (code)
    throw new UsageError(`cannot write ${config} (${code}): choose another folder with --log-dir`);
  const file = orThrow(await readConfigFile(config));
  const notes = [...file.warnings];
  const localSeeds: Address[] = [];
  for (const seed of file.seeds) {
    const address = formatAddress(seed);
    const state = await portState(seed);
    if (state === 'taken') throw new UsageError(portTakenMessage(address, { config, isDefault }));
    if (state === 'not-allowed') {
      const { cause, choice } = listenProblem('EACCES', seed);
      const fix = isDefault ? otherSeedsFix : `use ${choice} in ${config}`;
      throw new UsageError(`port ${seed.port} of seed ${address} ${cause}: ${fix}`);
    }
    const { cause } = listenProblem('EADDRNOTAVAIL', seed);
    if (state === 'free') localSeeds.push(seed);
    else notes.push(`seed ${address} ${cause}, so it is not started here`);
  }
  if (localSeeds.length === 0) {
    throw new UsageError(
      `no seed in ${config} is an address of this machine: add a line like 127.0.0.1:5001`,
    );
  }
  const duplicate = localSeeds.find(
    (seed, index) => localSeeds.findIndex(({ port }) => port === seed.port) < index,
  );
  if (duplicate !== undefined) {
    throw new UsageError(
      `two seeds in ${config} use port ${duplicate.port} and would share a log file: ` +
        'change one of them',
    );
  }
  return { seeds: localSeeds, notes, config, isDefault };
}

export function portTakenMessage(
  address: NodeId,
  { config, isDefault }: Pick<PreflightResult, 'config' | 'isDefault'>,
): string {
  const fix = isDefault ? otherSeedsFix : `change the port in ${config}`;
  const user = likelyUser(addressOf(address).port);
  return `the port of seed ${address} is in use${user}: stop the other program, or ${fix}`;
}
