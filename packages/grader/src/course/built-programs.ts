/**
 * Builds a student's seed and peer from their source, and only when a stage needs them. A peer that
 * does not compile therefore costs no stage of the seed, unless one command builds both.
 */

import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { NodeRole } from '@hearsay/common/address';
import { limitsSchema } from '../program/sandbox/limits.js';
import type { MachineFault } from '../program/sandbox/machine-fault.js';
import type { ProcessSupervisor } from '../program/sandbox/process-supervisor.js';
import { splitVariables } from '../program/shell-words.js';
import { copyProblem, tryToLink } from '../program/submission/file-list.js';
import { type ProjectFiles, readProject } from '../program/submission/project-text.js';
import { compiledCodeWarnings, readSource, type Source } from '../program/submission/source.js';
import { isLibraryFolder } from '../program/submission/submission-files.js';
import {
  buildsAtStart,
  type CopyPlan,
  makeCopy,
  planCopy,
  withLargeFoldersLinked,
} from '../program/submission/working-copy.js';
import { separateBuild } from './compiling-runs.js';
import { buildProgram } from './course-build.js';
import { KeptBuilds } from './kept-builds.js';
import { type ProgramFile, programFileName } from './program-file.js';
import { resolveCommand, StartFailure } from './start-command.js';

export const courseLimits = limitsSchema.parse({});
/** Such a build would change the student's own libraries through a link. */
const installingPattern = /\b(install|ci|npm i|yarn|sync|-m venv|virtualenv)\b/;

type Command = readonly string[];

export interface BuiltProgram {
  readonly folder: string;
  /** The copy may link to these folders, and must not change them. */
  readonly builds: readonly string[];
  readonly command: Command;
  /** The variables that stand before the command in program.yaml. */
  readonly variables: Readonly<Record<string, string>>;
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
  /** A download that has failed, although its build has not. */
  failedDownload: MachineFault | undefined;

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
      const exposed = await this.finishGradedBuilds(source);
      const plan = await this.planOnce(await this.buildOnce(source, role));
      const { variables, words } = splitVariables(run);
      const start = separateBuild(words)?.runIn(plan.from) ?? words;
      const command = await this.resolve(start, plan.from, source);
      const isWhole = buildsAtStart(command.join(' '), plan);
      await makeCopy(isWhole ? plan : withLargeFoldersLinked(plan), folder);
      return { folder, builds: [plan.from, ...exposed], command, variables, source };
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
   * In a grading, all builds end, one by one, before a node starts. They share their caches, and a
   * compiler would delay the nodes. Programs that run as the same other user can also write to each
   * other's builds, and could leave links there for the grader to follow.
   *
   * Returns the folders of the builds that are open to that user.
   */
  private async finishGradedBuilds(source: Source): Promise<string[]> {
    const { confinement } = this.options.supervisor;
    if (confinement === undefined) return [];
    const folders: string[] = [];
    for (const role of ['seed', 'peer'] as const) {
      try {
        folders.push(await this.buildOnce(source, role));
      } catch (error) {
        // The stages of a role report why its build has failed.
        if (!(error instanceof StartFailure)) throw error;
      }
    }
    return confinement.method.kind === 'other-user' ? folders : [];
  }

  private planOnce(build: string): Promise<CopyPlan> {
    return this.plans.getOrInsertComputed(build, () => planCopy(build, this.workFolder));
  }

  /** Returns the folder of the build. */
  private buildOnce(source: Source, role: NodeRole): Promise<string> {
    const { build, run = [] } = this.file[role] ?? {};
    const { words } = splitVariables(run);
    const implied = separateBuild(words)?.build;
    const withVariables = implied && [...run.slice(0, -words.length), ...implied];
    const commands = [build, withVariables].filter((one) => one !== undefined);
    const key = JSON.stringify(commands);
    return this.builds.getOrInsertComputed(key, () => this.build(source, commands, role));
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
    const failedDownload = await buildProgram({
      source,
      commands,
      folder,
      supervisor,
      signal,
      mayLinkLibraries: isOwnFolder && !installingPattern.test(commands.flat().join(' ')),
      resolve: (command) => this.resolve(command, folder, source),
    });
    this.failedDownload ??= failedDownload;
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
