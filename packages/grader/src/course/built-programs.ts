/**
 * Builds a student's seed and peer, each in a copy of the folder and only when a stage needs it. A
 * peer that does not compile therefore costs no stage of the seed.
 */

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { NodeRole } from '@hearsay/common/address';
import { system } from '@hearsay/runtime/system/system';
import { resolveInterpreter } from '../program/sandbox/environment.js';
import { limitsSchema } from '../program/sandbox/limits.js';
import { machineFaultIn, memoryKills } from '../program/sandbox/machine-fault.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { runOneShotCommand } from '../program/sandbox/sandboxed-program.js';
import { filesIn } from '../program/submission/program-folder.js';
import { type ProjectFiles, readProject } from '../program/submission/project-text.js';
import { copySubmission } from '../program/submission/submission-files.js';
import { type ProgramFile, programFileName } from './program-file.js';

export const courseLimits = limitsSchema.parse({});

export interface BuiltProgram {
  readonly folder: string;
  readonly command: readonly string[];
}

/** The student's program cannot be built. Any other error is a fault of the machine. */
export class BuildFailure extends Error {
  constructor(
    message: string,
    readonly printed: readonly string[] = [],
  ) {
    super(message);
  }
}

export class BuiltPrograms {
  readonly sources: ProjectFiles;
  private readonly builds = new Map<NodeRole, Promise<BuiltProgram>>();

  constructor(
    private readonly submission: string,
    private readonly file: ProgramFile,
    private readonly workFolder: string,
    private readonly supervisor: ProcessSupervisor,
    private readonly signal: AbortSignal,
  ) {
    this.sources = readProject(submission);
  }

  /** A new copy of the built program, so that no stage sees the files of another. */
  async copy(role: NodeRole, name: string): Promise<BuiltProgram> {
    const building = this.builds.get(role) ?? this.build(role);
    this.builds.set(role, building);
    const { folder, command } = await building;
    return { folder: await this.copyOf(folder, `${name}-${role}`), command };
  }

  private async build(role: NodeRole): Promise<BuiltProgram> {
    const { build, run } = this.file[role] ?? {};
    if (run === undefined) throw new BuildFailure(`${programFileName} has no \`${role}\``);
    const folder = await this.copyOf(this.submission, role);
    if (build !== undefined) {
      // The same file then builds on the student's Windows and on the Linux of staff.
      const libraries = /^(gcc|g\+\+|clang)/.test(build[0] ?? '') ? system.socketLibraries : [];
      const command = [
        ...(await this.resolve(
          build.flatMap((word) => expanded(word, folder)),
          folder,
        )),
        ...libraries,
      ];
      const killsBefore = memoryKills();
      const options = { command, folder, limits: courseLimits, output: `${folder}.output.txt` };
      const printed = await runOneShotCommand(options, this.supervisor, this.signal);
      this.signal.throwIfAborted();
      if (printed !== undefined) {
        const fault = memoryKills() > killsBefore ? 'the memory was full' : machineFaultIn(printed);
        if (fault !== undefined) throw new Error(`the build ended because ${fault}`);
        throw new BuildFailure(`the build failed: ${build.join(' ')}`, printed.split('\n'));
      }
    }
    return { folder, command: await this.resolve(run, folder) };
  }

  private async copyOf(source: string, name: string): Promise<string> {
    const folder = join(this.workFolder, name);
    const copied = await copySubmission(source, folder);
    if (!copied.ok) throw new Error(`the folder cannot be copied: ${copied.error.fix}`);
    return folder;
  }

  /** A compiler or an interpreter that this machine lacks is not the student's fault. */
  private async resolve(
    [word = '', ...rest]: readonly string[],
    folder: string,
  ): Promise<string[]> {
    const name = /^py(thon)?$/.test(word) && !isInstalled(word) ? 'python3' : word;
    const program = await resolveInterpreter(name, this.submission);
    if (/[/\\]/.test(program) || isInstalled(program)) return [program, ...rest];
    if (filesIn(folder).includes(word)) return [`./${word}`, ...rest];
    throw new Error(`this machine has no \`${word}\`: install it, or correct ${programFileName}`);
  }
}

/** The files that a word such as `src/*.java` stands for, or else the word itself. */
function expanded(word: string, folder: string): string[] {
  const [, path = '', start = '', end] = /^([^*]*\/)?([^*/]*)\*([^*/]*)$/.exec(word) ?? [];
  if (end === undefined) return [word];
  const names = filesIn(join(folder, path)).filter(
    (one) => one.startsWith(start) && one.endsWith(end),
  );
  return names.length > 0 ? names.map((name) => path + name) : [word];
}

function isInstalled(program: string): boolean {
  const folders = (process.env.PATH ?? '').split(delimiter);
  return folders.some((folder) =>
    ['', '.exe'].some((end) => existsSync(join(folder, program + end))),
  );
}
