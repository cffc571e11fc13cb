/** Builds a submission from its source, for the course and for assisted grading. */
import { basename, join, posix } from 'node:path';
import type { Limits } from '../sandbox/limits.js';
import { machineFaultIn, memoryKills } from '../sandbox/machine-fault.js';
import type { ProcessSupervisor } from '../sandbox/process-supervisor.js';
import { runOneShotCommand } from '../sandbox/sandboxed-program.js';
import { makefilePattern } from './scripts.js';
import { addLibraries, copySource, filesOf, type Source, wasChanged } from './source.js';
import { removeFolder } from './submission-files.js';

export interface BuildPlace {
  readonly folder: string;
  readonly limits: Limits;
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
}

/** Fills the folder, so that the command has to make everything anew. It may have no words. */
export async function prepareBuild(
  source: Source,
  command: readonly string[],
  place: BuildPlace,
  mayLinkLibraries = false,
): Promise<void> {
  const targets = await targetsOfMake(source, command, place);
  await removeFolder(place.folder);
  await copySource(source, place.folder, targets);
  await addLibraries(source, place.folder, mayLinkLibraries);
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

async function run(command: readonly string[], { folder, limits, supervisor, signal }: BuildPlace) {
  const killsBefore = memoryKills();
  const options = { command, folder, limits, output: `${folder}.output.txt` };
  const printed = await runOneShotCommand(options, supervisor, signal);
  if (printed === undefined) return undefined;
  const fault = memoryKills() > killsBefore ? 'the memory was full' : machineFaultIn(printed);
  if (fault !== undefined) throw new Error(`the build ended because ${fault}\n${printed}`);
  return printed;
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

/** The step that a command such as `cmake --build build` expects the student to have typed. */
function cmakeConfiguration(source: Source, command: readonly string[]): string[] | undefined {
  const line = command.join(' ');
  const [, tool] = /\b(cmake --build|make|ninja)\b/.exec(line) ?? [];
  if (tool === undefined || /\bcmake (?!--build)/.test(line)) return undefined;
  const [, folder = '.'] = /(?:--build|-C|\bcd) ([^\s;&]+)/.exec(line) ?? [];
  const wasConfigured = source.products.includes(posix.join(folder, 'CMakeCache.txt'));
  if (!wasConfigured && tool !== 'cmake --build') return undefined;
  const lists = filesOf(source.entries).filter((path) => basename(path) === 'CMakeLists.txt');
  const list = lists.find((path) => path === posix.join(folder, '../CMakeLists.txt')) ?? lists[0];
  if (list === undefined) return undefined;
  const generator = tool === 'ninja' ? ['-G', 'Ninja'] : [];
  return ['cmake', '-S', posix.dirname(list), '-B', folder, ...generator];
}
