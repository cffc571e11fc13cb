/** Builds a submission from its source, for the course and for assisted grading. */
import { basename, join, posix } from 'node:path';
import { MachineFault, machineFaultIn } from '../sandbox/machine-fault.js';
import { type OneShotCommand, runOneShotCommand } from '../sandbox/one-shot-command.js';
import type { ProcessSupervisor } from '../sandbox/process-supervisor.js';
import { cmakeConfiguration } from './cmake-step.js';
import type { Entry } from './file-list.js';
import { makefilePattern } from './scripts.js';
import { addLibraries, copySource, filesOf, type Source, wasChanged } from './source.js';
import { removeFolder } from './submission-files.js';

export interface BuildPlace extends Omit<OneShotCommand, 'command' | 'output'> {
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
}

/**
 * Fills the folder, so that the command has to make everything anew. It may have no words. Returns
 * the files that are left out although they may be no products.
 */
export async function prepareBuild(
  source: Source,
  command: readonly string[],
  place: BuildPlace,
  mayLinkLibraries = false,
): Promise<Entry[]> {
  await removeFolder(place.folder);
  const targets = await targetsOfMake(source, command, place);
  await removeFolder(place.folder);
  const withheld = await copySource(source, place.folder, targets);
  await addLibraries(source, place.folder, mayLinkLibraries);
  return withheld;
}

/** Returns the output if the build fails. Throws if the machine lacks resources. */
export async function runBuild(
  source: Source,
  command: readonly string[],
  place: BuildPlace,
): Promise<string | undefined> {
  const configuration = cmakeConfiguration(source, command);
  return (configuration && (await run(configuration, place))) ?? run(command, place);
}

/** The file with the whole output of the last command that has run in a folder. */
export function outputFileOf(folder: string): string {
  return `${folder}.output.txt`;
}

async function run(command: readonly string[], { supervisor, signal, ...place }: BuildPlace) {
  const options = { ...place, command, output: outputFileOf(place.folder) };
  const printed = await runOneShotCommand(options, supervisor, signal);
  const fault = machineFaultIn(printed ?? '');
  if (fault === undefined) return printed;
  throw new MachineFault(`the build ended because ${fault}`, printed?.split('\n'));
}

/**
 * Asks make which files it generates, since a script or a stamp file looks like source. In a trial
 * copy, make touches all of its targets instead of building them. A real build with `-B` would
 * repeat rules such as `mkdir obj`, and fail.
 */
async function targetsOfMake(source: Source, command: readonly string[], place: BuildPlace) {
  const files = filesOf(source.entries);
  const makefile = files.find((path) => makefilePattern.test(path));
  const isMake = /^(g|mingw32-)?make$/.test(basename(command[0] ?? ''));
  // A script probably calls the topmost makefile.
  const make = isMake ? command : makefile && ['make', '-C', posix.dirname(makefile)];
  if (!make || command.length === 0 || command[0] === 'cmake') return new Set<string>();
  await copySource(source, place.folder);
  // The real build reports any error.
  await run([...make, '--always-make', '--touch', '--keep-going'], place);
  return new Set(files.filter((path) => wasChanged(join(place.folder, path))));
}
