/**
 * Builds a submission that must be compiled. The lab's values are written into its sources first,
 * so it is built once for each distinct set of values, in a copy from which the nodes start. The
 * compiler's output is kept for the student.
 */

import { readFile, realpath, writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { Address } from '@hearsay/common/address';
import { type Result, success } from '@hearsay/common/result';
import type { ProcessSupervisor } from '@hearsay/grader/program/sandbox/process-supervisor';
import { SetupError, setupFailure, trySetup } from '@hearsay/grader/program/setup-error';
import { copyProblem } from '@hearsay/grader/program/submission/file-list';
import { missedFiles, readSource } from '@hearsay/grader/program/submission/source';
import { prepareBuild, runBuild } from '@hearsay/grader/program/submission/source-build';
import { isInside } from '@hearsay/grader/program/submission/submission-files';
import type { Adapter } from '../adapters/adapter.js';
import {
  commandWords,
  fillPlaceholders,
  type PlaceholderValues,
} from '../adapters/placeholders.js';
import { withSeeds } from './seed-list.js';

/** The subfolder of a run with all builds but the first. They are not needed after the run. */
export const laterBuildsFolder = 'builds';

/** The folder of a build, or why it failed. */
type BuiltFolder = Result<string, SetupError>;

export class ProgramBuilds {
  /** The key is the list of replacements, with their values filled in. */
  private readonly builds = new Map<string, Promise<BuiltFolder>>();
  /** Compilers that run at the same time, one for each processor. */
  private readonly lanes: Promise<unknown>[] = Array.from({ length: availableParallelism() });
  private count = 0;

  constructor(
    private readonly submission: string,
    private readonly command: string,
    private readonly limits: Adapter['limits'],
    private readonly runFolder: string,
    private readonly supervisor: ProcessSupervisor,
    private readonly signal: AbortSignal,
  ) {}

  /**
   * The folder of the program with these values. Throws if the machine lacks resources.
   *
   * @param values of the node; paths are unknown, since the folder is built before it is copied.
   */
  folderFor(replace: Adapter['replace'], values: PlaceholderValues): Promise<BuiltFolder> {
    const filled = trySetup(() => replace.map((one) => fillPlaceholders(one.with, values)));
    const key = JSON.stringify([replace, filled.ok && filled.value]);
    const known = this.builds.get(key);
    if (known !== undefined) return known;
    this.count += 1;
    const name = this.count === 1 ? 'build' : join(laterBuildsFolder, String(this.count));
    const lane = this.count % this.lanes.length;
    const building = Promise.resolve(this.lanes[lane]).then(() =>
      this.build(replace, values, join(this.runFolder, name)).then(success, setupFailure),
    );
    this.lanes[lane] = building.catch(() => {});
    this.builds.set(key, building);
    return building;
  }

  /** Builds again what has failed, the next time that it is needed. */
  async forgetFailures(): Promise<void> {
    for (const [key, building] of this.builds) {
      const built = await building.catch(() => undefined);
      if (built?.ok !== true) this.builds.delete(key);
    }
  }

  private async build(
    replace: Adapter['replace'],
    values: PlaceholderValues,
    folder: string,
  ): Promise<string> {
    const { signal, limits, supervisor } = this;
    const place = { folder, limits, supervisor, signal };
    const command = commandWords(this.command, { submission: folder, folder }, '`build`');
    const refuse = (error: Error): never => {
      throw new SetupError(copyProblem(error));
    };
    const source = await readSource(this.submission, this.runFolder).catch(refuse);
    await prepareBuild(source, command, place).catch(refuse);
    await replaceAll(replace, values, folder);
    if (signal.aborted) throw new SetupError('the build was cancelled: the grader was interrupted');
    const problem = await runBuild(source, command, place);
    if (problem === undefined) return folder;
    const lines = [withLimitAdvice(problem), ...missedFiles(source, problem.split('\n'))];
    throw new SetupError(`the build failed: ${this.command}\n${lines.join('\n')}`);
  }
}

/** Adds the remedy to the output of a command that has exceeded a limit. */
export function withLimitAdvice(printed: string): string {
  return printed.replace(/^it used more than .*/m, '$&: raise `limits` in the adapter');
}

export function outsideFolderError(path: string): SetupError {
  return new SetupError(`${path} lies outside the folder: name a file of the submission`);
}

/** Whether a path, with links resolved, lies in the folder. */
export async function resolvesInside(folder: string, path: string): Promise<boolean> {
  const real = await realpath(path).catch(() => realpath(dirname(path)).catch(() => undefined));
  // On macOS, /tmp is a link. The folder itself must be none, since a program can replace it.
  const parent = await realpath(dirname(folder));
  return real !== undefined && isInside(join(parent, basename(folder)), real);
}

/** Applies the `replace` of an adapter to a copy of the program. Throws a `SetupError`. */
export async function replaceAll(
  replace: Adapter['replace'],
  values: PlaceholderValues,
  folder: string,
): Promise<void> {
  for (const change of replace) {
    const { in: name, find } = change;
    const path = join(folder, name);
    const replacement = replacementFor(change, values);
    if (!(await resolvesInside(folder, path))) throw outsideFolderError(name);
    // Latin-1 maps every byte to a character, so the rest of the file is unchanged.
    const text = await readFile(path, 'latin1').catch(() => undefined);
    if (text === undefined) throw new SetupError(`there is no file ${name} to replace text in`);
    const [from, to] = [find, replacement].map((one) => Buffer.from(one).toString('latin1'));
    const pieces = splitIgnoringLineEnds(text, from as string);
    if (pieces.length === 1) {
      throw new SetupError(
        `${name} does not contain ${JSON.stringify(find)}: write the exact text`,
      );
    }
    await writeFile(path, pieces.join(to), 'latin1');
  }
}

/** The new text of a replacement. Throws a `SetupError`. */
export function replacementFor(change: Adapter['replace'][number], values: PlaceholderValues) {
  const filled = fillPlaceholders(change.with, values, change.in);
  if (change.with !== '{seeds}') return filled;
  return withSeeds(change.find, filled.split(',').map(addressIn)) ?? filled;
}

function addressIn(text: string): Address {
  const colon = text.lastIndexOf(':');
  return { ip: text.slice(0, colon), port: Number(text.slice(colon + 1)) };
}

/** Splits a text at a separator whose line ends may also be those of Windows. */
function splitIgnoringLineEnds(text: string, separator: string): string[] {
  const pieces = text.split(separator);
  return pieces.length > 1 ? pieces : text.split(separator.replace(/\r?\n/g, '\r\n'));
}
