/**
 * Creates the folders that nodes run in: a copy of the submission for each node, or one that all
 * share. A copy has the lab's addresses written into the program, and the file that lists the
 * seeds. Programs that need no copy get an empty folder with that file.
 */

import { mkdir, realpath, truncate, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Address } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import type { NodeName } from '../../history/run-event.js';
import { type Adapter, programConfigsOf } from '../adapters/adapter.js';
import { fillCommand, fillPlaceholders, type PlaceholderValues } from '../adapters/placeholders.js';
import { matchingFiles } from '../sandbox/log-follower.js';
import type { ProcessSupervisor } from '../sandbox/process-supervisor.js';
import { runOneShotCommand } from '../sandbox/sandboxed-program.js';
import type { ProgramBuilds } from './build.js';
import { type NodeFolderError, outsideFolderError, replaceAll, resolvesInside } from './build.js';
import { copySubmission, isInside } from './submission-files.js';

export interface NodeFolderRequest {
  readonly name: NodeName;
  readonly values: PlaceholderValues;
  /** The seeds as this node is to know them. */
  readonly seeds: () => Promise<readonly Address[]>;
}

/** Also the prefix of its log names in reports. */
const sharedFolderName = 'all';

export class NodeFolders {
  private readonly createdFolders = new Map<string, Promise<Result<PlaceholderValues, string>>>();
  /** How often each node has been given a new folder. */
  private readonly replacements = new Map<NodeName, number>();
  private readonly abortController = new AbortController();

  constructor(
    private readonly adapter: Adapter,
    private submission: string,
    /** The folder of the run. */
    private readonly folder: string,
    private readonly supervisor: ProcessSupervisor,
    /** Undefined if there is nothing to build. */
    private readonly builds?: ProgramBuilds,
  ) {}

  /** Builds the program before a node starts, since that may take long. `prepare` reports errors. */
  async build(values: PlaceholderValues): Promise<void> {
    await this.builds?.folderFor(this.adapter.replace, this.commonValues(values));
  }

  /** Nodes that share a folder run the same copy, so it must not contain the values of one node. */
  private commonValues(values: PlaceholderValues): PlaceholderValues {
    if (this.adapter.folder === 'own') return values;
    const { ip, port, neighbors, 'neighbor-ports': neighborPorts, advertised, ...common } = values;
    return common;
  }

  /** Relative to the folder of the run. */
  folderNameFor(node: NodeName): string {
    if (this.adapter.folder === 'shared') return sharedFolderName;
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
   * restarted program finds its old files. The error says what to fix.
   */
  async prepare(request: NodeFolderRequest): Promise<Result<PlaceholderValues, string>> {
    const name = this.folderNameFor(request.name);
    const known = this.createdFolders.get(name);
    if (this.adapter.folder === 'own') {
      const made = await (known ?? this.create(name, request, request.values));
      // Its addresses may have changed since the first start.
      return made.ok ? success({ ...made.value, ...request.values }) : made;
    }
    const made = await (known ?? this.create(name, request, this.commonValues(request.values)));
    return made.ok ? this.rewriteSeedList(request) : made;
  }

  /** In a shared folder, each node finds the seed list that was written for it when it starts. */
  async rewriteSeedList({
    name,
    values,
    seeds,
  }: NodeFolderRequest): Promise<Result<PlaceholderValues, string>> {
    const { adapter, submission } = this;
    const folder = join(this.folder, this.folderNameFor(name));
    const listed = await rewriteSeedList({
      submission,
      folder,
      adapter,
      values,
      seeds: await seeds(),
    });
    return listed.ok ? success(listed.value) : failure(listed.error.fix);
  }

  private create(
    name: string,
    { seeds }: NodeFolderRequest,
    values: PlaceholderValues,
  ): Promise<Result<PlaceholderValues, string>> {
    const creation = this.copyProgram(join(this.folder, name), seeds, values).then((made) =>
      made.ok ? this.runPrepareCommand(name, made.value) : made,
    );
    this.createdFolders.set(name, creation);
    return creation;
  }

  private async copyProgram(
    folder: string,
    seeds: NodeFolderRequest['seeds'],
    values: PlaceholderValues,
  ): Promise<Result<PlaceholderValues, string>> {
    const built = await this.builds?.folderFor(this.adapter.replace, values);
    if (built?.ok === false) return built;
    // What is built has the values already.
    const adapter = built === undefined ? this.adapter : { ...this.adapter, replace: [] };
    const submission = built?.value ?? this.submission;
    this.submission = submission;
    const all = await seeds();
    const made = await createNodeFolder({ submission, folder, adapter, values, seeds: all });
    return made.ok ? made : failure(made.error.fix);
  }

  /** Runs the adapter's `prepare` command in the new folder. */
  private async runPrepareCommand(
    name: string,
    values: PlaceholderValues,
  ): Promise<Result<PlaceholderValues, string>> {
    const { prepare, limits } = this.adapter;
    if (prepare === undefined) return success(values);
    const command = fillCommand(prepare, values);
    if (!command.ok) return failure(`\`prepare\`: ${command.error.fix}`);
    const folder = join(this.folder, name);
    const prepareCommand = {
      command: command.value,
      folder,
      limits,
      output: `${folder}.prepare.txt`,
    };
    const problem = await runOneShotCommand(
      prepareCommand,
      this.supervisor,
      this.abortController.signal,
    );
    return problem === undefined ? success(values) : failure(`\`prepare\` failed: ${problem}`);
  }
}

export interface NodeFolderOptions {
  readonly submission: string;
  /** Created if it does not exist; otherwise it must be empty. */
  readonly folder: string;
  readonly adapter: Adapter;
  /** Those of the folder itself are added. */
  readonly values: PlaceholderValues;
  /** In the order of the config file. */
  readonly seeds: readonly Address[];
}

/** Returns the given values and those of the folder, for the command line and the answers. */
export async function createNodeFolder(
  options: NodeFolderOptions,
): Promise<Result<PlaceholderValues, NodeFolderError>> {
  const { adapter } = options;
  await mkdir(options.folder, { recursive: true });
  const located = await placeholdersIn(options);
  if (!located.ok) return located;
  const { submission, folder, ...values } = located.value;
  if (adapter.copy) {
    const copied = await copySubmission(submission, folder);
    if (!copied.ok) return failure({ code: 'copy', fix: `${submission}: ${copied.error.fix}` });
    const changed = await replaceAll(adapter.replace, located.value, folder);
    if (!changed.ok) return changed;
    await clearOldLogs(adapter, located.value, folder);
  } else if (adapter.replace.length > 0) {
    return failure({ code: 'replace', fix: 'only a copy can be changed: write `copy: true`' });
  }
  const written = await writeSeedList(adapter, options.seeds, folder, values['config-file']);
  return written.ok ? success(located.value) : written;
}

async function rewriteSeedList(
  options: NodeFolderOptions,
): Promise<Result<PlaceholderValues, NodeFolderError>> {
  const located = await placeholdersIn(options);
  if (!located.ok) return located;
  const { folder, 'config-file': config } = located.value;
  const written = await writeSeedList(options.adapter, options.seeds, folder, config);
  return written.ok ? success(located.value) : written;
}

type FolderPlaceholders = Required<
  Pick<PlaceholderValues, 'submission' | 'folder' | 'config-file'>
>;

/** The folder must exist. */
async function placeholdersIn({
  adapter,
  ...options
}: NodeFolderOptions): Promise<Result<PlaceholderValues & FolderPlaceholders, NodeFolderError>> {
  const name = fillPlaceholders(adapter.config.file, options.values);
  if (!name.ok) return failure({ code: 'field', fix: name.error.fix });
  const folder = await realpath(options.folder);
  const submission = await realpath(options.submission).catch(() => options.submission);
  const places = { 'config-file': join(folder, name.value), shared: join(folder, 'shared') };
  return success({ ...options.values, submission, folder, ...places });
}

/**
 * Clears the logs that came with the submission, since they describe other runs: also those of
 * other ports, which another node in a shared folder may get.
 */
async function clearOldLogs(
  adapter: Adapter,
  values: PlaceholderValues,
  folder: string,
): Promise<void> {
  const logsOf = (template: string, filled: PlaceholderValues): string[] => {
    const name = fillPlaceholders(template, filled);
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
  { config }: Adapter,
  seeds: readonly Address[],
  folder: string,
  path: string,
): Promise<Result<void, NodeFolderError>> {
  const lines = config.first === undefined ? [] : [config.first];
  for (const { ip, port } of seeds) {
    const line = fillPlaceholders(config.line, { ip, port: String(port) });
    if (!line.ok) return failure({ code: 'field', fix: `config: ${line.error.fix}` });
    lines.push(line.value);
  }
  if (!isInside(folder, path)) return failure(outsideFolderError(path));
  await mkdir(dirname(path), { recursive: true });
  if (!(await resolvesInside(folder, path))) return failure(outsideFolderError(path));
  await writeFile(path, lines.join('\n') + (config['last-newline'] ? '\n' : ''));
  return success(undefined);
}
