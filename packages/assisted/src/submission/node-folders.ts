/**
 * Creates the folders that nodes run in: a copy of the submission for each node, or one that all
 * share. A copy has the lab's addresses written into the program, and the file that lists the
 * seeds. Programs that need no copy get an empty folder with that file.
 */

import { mkdir, realpath, truncate } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Address, formatAddress } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import { readInside, writeInside } from '@hearsay/grader/program/sandbox/inside-folder';
import { matchingFiles } from '@hearsay/grader/program/sandbox/log-follower';
import { runOneShotCommand } from '@hearsay/grader/program/sandbox/one-shot-command';
import type { ProcessSupervisor } from '@hearsay/grader/program/sandbox/process-supervisor';
import { SetupError, trySetup } from '@hearsay/grader/program/setup-error';
import { copyProblem } from '@hearsay/grader/program/submission/file-list';
import { isInside } from '@hearsay/grader/program/submission/submission-files';
import {
  buildsAtStart,
  makeCopy,
  planCopy,
  withLargeFoldersLinked,
} from '@hearsay/grader/program/submission/working-copy';
import { decodeExactly, encodeText } from '@hearsay/runtime/files/text-encoding';
import { type Adapter, programConfigsOf } from '../adapters/adapter.js';
import {
  commandWords,
  fillPlaceholders,
  type PlaceholderValues,
  usesPlaceholder,
} from '../adapters/placeholders.js';
import {
  outsideFolderError,
  type ProgramBuilds,
  replaceAll,
  resolvesInside,
  withLimitAdvice,
} from './build.js';
import { withSeeds } from './seed-list.js';

/** A submission, and where it runs. */
export interface ProgramRun {
  readonly adapter: Adapter;
  /** The folder of the submission. */
  readonly submission: string;
  /** This is undefined if there is nothing to build. */
  readonly builds?: Pick<ProgramBuilds, 'folderFor'> | undefined;
  /** A new folder, in which the programs run and leave their logs. */
  readonly folder: string;
  readonly supervisor: ProcessSupervisor;
  /** Whether busy loops run at full speed, because a check looks for them. */
  readonly maySpin?: boolean;
}

export interface NodeFolderRequest {
  readonly name: NodeName;
  readonly values: PlaceholderValues;
  /** The seeds as this node is to know them. */
  readonly seeds: () => Promise<readonly Address[]>;
}

/** The folder of all nodes, if they share one. Reports show it before the names of the logs. */
const sharedFolderName = 'all';

export class NodeFolders {
  private readonly createdFolders = new Map<string, Promise<FolderValues>>();
  /** How often each node has been given a new folder. */
  private readonly replacements = new Map<NodeName, number>();
  private readonly abortController = new AbortController();

  constructor(private readonly run: ProgramRun) {}

  /**
   * Builds the program before a node starts, since that may take long. `prepare` reports errors.
   */
  async build(request: NodeFolderRequest): Promise<void> {
    const values = this.commonValues(await this.valuesOf(request));
    await this.run.builds?.folderFor(this.run.adapter.replace, values);
  }

  private async valuesOf({ name, values, seeds }: NodeFolderRequest): Promise<PlaceholderValues> {
    const { adapter } = this.run;
    const isTold = usesPlaceholder(adapter, 'seeds') || usesPlaceholder(adapter, 'seed-port');
    const listed = isTold ? await seeds() : [];
    return { ...values, ...rosterValues(name, listed) };
  }

  /** Nodes that share a folder run the same copy, so it must not contain the values of one node. */
  private commonValues(values: PlaceholderValues): PlaceholderValues {
    if (this.run.adapter.folder === 'own') return values;
    const { ip, port, neighbors, 'neighbor-ports': neighborPorts, advertised, ...rest } = values;
    const { number, index, seeds, 'seed-port': seedPort, ...common } = rest;
    return common;
  }

  /** Returns the node's folder, relative to that of the run. */
  folderNameFor(node: NodeName): string {
    if (this.run.adapter.folder === 'shared') return sharedFolderName;
    const replacements = this.replacements.get(node);
    return node.replace(' ', '-') + (replacements === undefined ? '' : `-${replacements + 1}`);
  }

  /** Gives the node an empty folder at its next start. */
  replaceFolder(node: NodeName): void {
    this.replacements.set(node, (this.replacements.get(node) ?? 0) + 1);
  }

  /** Resolves when no folder is being created any more. */
  async close(): Promise<void> {
    this.abortController.abort();
    await Promise.allSettled(this.createdFolders.values());
  }

  /**
   * Creates the folder when the node first starts, and returns the values of all placeholders. A
   * restarted program finds its old files. In a shared folder, each call writes the list of seeds
   * anew, so that a node finds the one that was written for it. Throws a `SetupError`.
   */
  async prepare(asked: NodeFolderRequest): Promise<PlaceholderValues> {
    const request = { ...asked, values: await this.valuesOf(asked) };
    const name = this.folderNameFor(request.name);
    const creation = this.createdFolders.getOrInsertComputed(name, () =>
      this.create(name, request),
    );
    const created = await creation;
    const { folder, config } = this.run.adapter;
    // The node's addresses may have changed since its first start.
    if (folder === 'own') return { ...created, ...request.values };
    await writeSeedList(config, await request.seeds(), created);
    return { ...request.values, ...created };
  }

  /** Copies the program, and runs the adapter's `prepare` command in the copy. */
  private async create(name: string, request: NodeFolderRequest): Promise<FolderValues> {
    const folder = join(this.run.folder, name);
    const values = this.commonValues(request.values);
    const built = await this.run.builds?.folderFor(this.run.adapter.replace, values);
    if (built?.ok === false) throw built.error;
    // A build contains the values already.
    const adapter = built === undefined ? this.run.adapter : { ...this.run.adapter, replace: [] };
    const submission = built?.value ?? this.run.submission;
    const seeds = await request.seeds();
    const located = await createNodeFolder({ submission, folder, adapter, values, seeds });
    if (adapter.prepare === undefined) return located;
    const command = commandWords(adapter.prepare, located, '`prepare`');
    const prepare = {
      command,
      folder,
      readable: [submission],
      limits: adapter.limits,
      output: `${folder}.prepare.txt`,
    };
    const problem = await runOneShotCommand(
      prepare,
      this.run.supervisor,
      this.abortController.signal,
    );
    if (problem !== undefined)
      throw new SetupError(`\`prepare\` failed: ${withLimitAdvice(problem)}`);
    return located;
  }
}

/** The values that say which node of the network a program is, and who its seeds are. */
export function rosterValues(name: NodeName, seeds: readonly Address[]): PlaceholderValues {
  // A peer of the program may stand in for the lab or for a guest, and needs a number of its own.
  const number = Number(/\d*$/.exec(name)?.[0]) + (/^(?:seed|peer) /.test(name) ? 0 : 90);
  const seed = seeds[roleOf(name) === 'seed' ? number - 1 : 0];
  const listed = seed && { seeds: seeds.map(formatAddress).join(','), 'seed-port': `${seed.port}` };
  return { number: `${number}`, index: `${number - 1}`, ...listed };
}

export interface NodeFolderOptions {
  readonly submission: string;
  /** Created if it does not exist; otherwise it must be empty. */
  readonly folder: string;
  readonly adapter: Adapter;
  /** The placeholders that are paths are added to these. */
  readonly values: PlaceholderValues;
  /** The seeds are in the order of the config file. */
  readonly seeds: readonly Address[];
}

/** The values of a node, with the placeholders that are paths. */
type FolderValues = PlaceholderValues & Record<'submission' | 'folder' | 'config-file', string>;

/** Returns the values for the command line and the answers. Throws a `SetupError`. */
export async function createNodeFolder(options: NodeFolderOptions): Promise<FolderValues> {
  const { adapter, values, seeds } = options;
  await mkdir(options.folder, { recursive: true });
  const folder = await realpath(options.folder);
  const submission = await realpath(options.submission).catch(() => options.submission);
  const configFile = join(folder, fillPlaceholders(adapter.config.file, values));
  const places = { 'config-file': configFile, shared: join(folder, 'shared') };
  const located = { ...values, submission, folder, ...places };
  if (adapter.copy) {
    try {
      const plan = await planCopy(submission, folder);
      const isWhole = programConfigsOf(adapter).some(({ run }) => buildsAtStart(run, plan));
      await makeCopy(isWhole ? plan : withLargeFoldersLinked(plan, writtenPlaces(adapter)), folder);
    } catch (error) {
      throw new SetupError(copyProblem(error as Error), submission);
    }
    await replaceAll(adapter.replace, located, folder);
    await clearOldLogs(adapter, located);
  } else if (adapter.replace.length > 0) {
    throw new SetupError('only a copy can be changed: write `copy: true`');
  }
  await writeSeedList(adapter.config, seeds, located);
  return located;
}

/** The parts of an adapter that name the places in which the grader or a program writes. */
function writtenPlaces(adapter: Adapter): string {
  const ofPrograms = programConfigsOf(adapter).map(({ log, run }) => [
    log,
    /\bcd [^;&]+/.exec(run),
  ]);
  return JSON.stringify([adapter.config, adapter.replace, adapter.prepare, ofPrograms]);
}

/**
 * Clears the logs that came with the submission, since they describe other runs: also those of
 * other ports, which another node in a shared folder may get.
 */
async function clearOldLogs(adapter: Adapter, values: FolderValues): Promise<void> {
  const { folder } = values;
  const logsOf = (template: string, filled: PlaceholderValues): string[] => {
    const name = trySetup(() => fillPlaceholders(template, filled));
    return name.ok ? matchingFiles(name.value, folder) : [];
  };
  const logs = programConfigsOf(adapter)
    .flatMap(({ log }) => log)
    .flatMap((template) => [
      ...logsOf(template, values),
      // `{port}.txt` must not match `words.txt`.
      ...(template.includes('{port}')
        ? logsOf(template, { ...values, ip: '*', port: '*' }).filter((log) => /\d{4}/.test(log))
        : []),
    ]);
  for (const path of new Set(logs.map((log) => join(folder, log)))) {
    if (await resolvesInside(folder, path)) await truncate(path).catch(() => {});
  }
}

async function writeSeedList(
  config: Adapter['config'],
  seeds: readonly Address[],
  { folder, 'config-file': path }: FolderValues,
): Promise<void> {
  if (config.templates !== undefined) {
    for (const name of config.templates) await fillTemplate(folder, name, seeds);
    return;
  }
  const lines = seedListLines(config, seeds, 'config');
  if (!isInside(folder, path)) throw outsideFolderError(path);
  await mkdir(dirname(path), { recursive: true });
  if (!(await resolvesInside(folder, path))) throw outsideFolderError(path);
  writeInside(folder, path, lines.join('\n') + (config['last-newline'] ? '\n' : ''));
}

/** Changes the addresses in a config file of the submission, and keeps its encoding. */
async function fillTemplate(folder: string, name: string, seeds: readonly Address[]) {
  const path = join(folder, name);
  if (!(await resolvesInside(folder, path))) throw outsideFolderError(name);
  const bytes = attempt(() => readInside(folder, path)) ?? Buffer.alloc(0);
  const decoded = decodeExactly(bytes);
  // The addresses are ASCII, so a file in an unknown encoding is edited byte by byte.
  const text = withSeeds(decoded.ok ? decoded.value.text : bytes.toString('latin1'), seeds);
  if (text === undefined) {
    const fix = 'in the adapter, name another file or use `config.line`';
    const problem = `${name} lists no seed's address: ${fix}`;
    throw new SetupError(problem, '`config.templates`');
  }
  const filled = decoded.ok
    ? encodeText(decoded.value.byteOrderMark + text, decoded.value.encoding)
    : Buffer.from(text, 'latin1');
  writeInside(folder, path, filled);
}

/** The lines of the file that lists the seeds. Throws a `SetupError` that names `place`. */
export function seedListLines(
  { first, line }: Adapter['config'],
  seeds: readonly Address[],
  place?: string,
): string[] {
  const lines = seeds.map(({ ip, port }) => fillPlaceholders(line, { ip, port: `${port}` }, place));
  return first === undefined ? lines : [first, ...lines];
}
