/**
 * Builds a student's seed and peer from their source, and only when a stage needs them. A peer that
 * does not compile therefore costs no stage of the seed, unless one command builds both.
 */

import { existsSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import type { NodeRole } from '@hearsay/common/address';
import { system } from '@hearsay/runtime/system/system';
import { limitsSchema } from '../program/sandbox/limits.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { copyProblem, tryToLink } from '../program/submission/file-list.js';
import { type ProjectFiles, readProject } from '../program/submission/project-text.js';
import {
  compiledCodeWarnings,
  missedProducts,
  readSource,
  type Source,
} from '../program/submission/source.js';
import { prepareBuild, runBuild } from '../program/submission/source-build.js';
import { isLibraryFolder } from '../program/submission/submission-files.js';
import {
  buildsAtStart,
  type CopyPlan,
  makeCopy,
  planCopy,
  withLargeFoldersLinked,
} from '../program/submission/working-copy.js';
import { separateBuild } from './compiling-runs.js';
import { KeptBuilds } from './kept-builds.js';
import { type ProgramFile, programFileName } from './program-file.js';
import { expanded, resolveCommand, StartFailure } from './start-command.js';

export const courseLimits = limitsSchema.parse({});
/** Compilers and package managers need much more than a node. */
const buildLimits = limitsSchema.parse({ memory: 4_096, disk: 4_096, processes: 256 });
/** Such a build would change the student's own libraries through a link. */
const installingPattern = /\b(install|ci|npm i|yarn|sync|-m venv|virtualenv)\b/;

type Command = readonly string[];

export interface BuiltProgram {
  readonly folder: string;
  /** The copy may link to these folders, and must not change them. */
  readonly builds: readonly string[];
  readonly command: Command;
  readonly source: Source;
}

export interface BuildOptions {
  readonly submission: string;
  /** Whether a student tests it. Only then are builds kept, and libraries used where they are. */
  readonly isOwnFolder?: boolean;
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
}

export class BuiltPrograms {
  readonly sources: ProjectFiles;
  /** The key is the list of commands, so that the seed and the peer can share a build. */
  private readonly builds = new Map<string, Promise<string>>();
  /** The key is the folder of a build. */
  private readonly plans = new Map<string, Promise<CopyPlan>>();
  private readonly kept: KeptBuilds | undefined;
  private source: Promise<Source> | undefined;
  readonly warnings = new Set<string>();

  constructor(
    private readonly file: ProgramFile,
    private readonly workFolder: string,
    private readonly options: BuildOptions,
  ) {
    this.sources = readProject(options.submission);
    this.kept = options.isOwnFolder ? KeptBuilds.open() : undefined;
    this.linkOuterModules(workFolder);
  }

  /** A new copy of the built program, so that no stage sees the files of another. */
  async copy(role: NodeRole, name: string): Promise<BuiltProgram> {
    const { run } = this.file[role] ?? {};
    if (run === undefined)
      throw new StartFailure(`${programFileName} has no \`${role}\``, 'Add its commands.');
    const folder = join(this.workFolder, `${name}-${role}`);
    try {
      const { seed, peer } = this.file;
      const runWords = [...seed.run, ...(peer?.run ?? [])].flatMap((word) => word.split(' '));
      this.source ??= readSource(this.options.submission, this.workFolder, runWords);
      const source = await this.source;
      const exposed = await this.finishExposedBuilds(source);
      const plan = await this.planOnce(await this.buildOnce(source, role));
      const words = separateBuild(run)?.runIn(plan.from) ?? run;
      const command = await this.resolve(words, plan.from, source);
      const isWhole = buildsAtStart(command.join(' '), plan);
      await makeCopy(isWhole ? plan : withLargeFoldersLinked(plan), folder);
      return { folder, builds: [plan.from, ...exposed], command, source };
    } catch (error) {
      throw new Error(`the folder cannot be copied: ${copyProblem(error as Error)}`);
    }
  }

  /** Waits for the builds, which end soon after the signal has aborted. */
  async close(): Promise<void> {
    await Promise.allSettled([...this.builds.values(), ...this.plans.values()]);
    this.kept?.close();
  }

  /**
   * Programs that run as the same other user can write to each other's builds, and so could leave
   * links there for the grader to follow. All builds then end, one by one, before the grader lists
   * their files or starts a node.
   */
  private async finishExposedBuilds(source: Source): Promise<string[]> {
    if (this.options.supervisor.confinement?.method.kind !== 'other-user') return [];
    const folders: string[] = [];
    for (const role of ['seed', 'peer'] as const) {
      // The stages of a role report why its build has failed.
      const folder = await this.buildOnce(source, role).catch(() => undefined);
      if (folder !== undefined) folders.push(folder);
    }
    return folders;
  }

  private planOnce(build: string): Promise<CopyPlan> {
    const plan = this.plans.get(build) ?? planCopy(build, this.workFolder);
    this.plans.set(build, plan);
    return plan;
  }

  /** Returns the folder of the build. */
  private buildOnce(source: Source, role: NodeRole): Promise<string> {
    const { build, run } = this.file[role] ?? {};
    const commands = [build, run && separateBuild(run)?.build].filter((one) => one !== undefined);
    const key = JSON.stringify(commands);
    const building = this.builds.get(key) ?? this.build(source, commands, role);
    this.builds.set(key, building);
    return building;
  }

  private async build(source: Source, commands: Command[], role: NodeRole): Promise<string> {
    let folder = join(this.workFolder, role);
    if (this.kept === undefined || commands.length === 0) {
      await this.buildIn(folder, source, commands);
    } else {
      const slot = await this.kept.slotFor(source, JSON.stringify(commands), (empty) => {
        this.linkOuterModules(empty);
        return this.buildIn(join(empty, 'program'), source, commands);
      });
      folder = join(slot, 'program');
    }
    for (const warning of compiledCodeWarnings(source, folder)) this.warnings.add(warning);
    return folder;
  }

  private async buildIn(folder: string, source: Source, commands: Command[]): Promise<void> {
    const { supervisor, signal, isOwnFolder = false } = this.options;
    const place = { folder, limits: buildLimits, supervisor, signal };
    const mayLink = isOwnFolder && !installingPattern.test(commands.flat().join(' '));
    await prepareBuild(source, commands[0] ?? [], place, mayLink);
    for (const build of commands) {
      // The same file then builds on the student's Windows and on the Linux of staff.
      const libraries = /^(gcc|g\+\+|clang)/.test(build[0] ?? '') ? system.socketLibraries : [];
      const words = [...build.flatMap((word) => expanded(word, folder)), ...libraries];
      const printed = await runBuild(source, await this.resolve(words, folder, source), place);
      signal.throwIfAborted();
      if (printed === undefined) continue;
      const lines = printed.replaceAll(folder + sep, '').split('\n');
      const problem = [`the build failed: ${build.join(' ')}`, ...missedProducts(source, lines)];
      throw new StartFailure(problem.join('; '), 'Correct the first error.', lines);
    }
  }

  /** A student may also name a command among the libraries of a parent folder. */
  private resolve([word = '', ...rest]: Command, folder: string, source: Source) {
    const outer = resolve(source.root, word);
    const isOuter = word.startsWith('..') && isLibraryFolder(dirname(dirname(outer)));
    const program = isOuter && this.options.isOwnFolder ? outer : word;
    return resolveCommand([program, ...rest], folder, source);
  }

  /** Node also searches parent folders, so the copies in `parent` get the nearest modules. */
  private linkOuterModules(parent: string): void {
    if (!this.options.isOwnFolder) return;
    for (let at = this.options.submission; at !== dirname(at); at = dirname(at)) {
      const modules = join(dirname(at), 'node_modules');
      if (!existsSync(modules)) continue;
      // Most programs need none of these modules, so they are not worth a copy.
      tryToLink(modules, join(parent, 'node_modules'));
      return;
    }
  }
}
