/**
 * The shared files of a scenario. Their contents depend only on their names.
 *
 * A fetched file is detected on the disk, whatever the program reports.
 */

import { createHash } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { mkdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { attempt } from '@hearsay/common/result';
import type { NodeName } from '@hearsay/grader/history/run-event';
import { writeInside } from '@hearsay/grader/program/sandbox/inside-folder';
import { fileHash } from '@hearsay/grader/program/submission/submission-files';
import { removePath } from '@hearsay/runtime/system/files';
import { generateContent } from '@hearsay/simulator/cluster/generated-content';
import type { EventRecorder } from '../event-recorder.js';

const pollIntervalMs = 100;
/** Polls without a change, after which a wrong file counts as finished. */
const unchangedChecks = 10;

export interface ScenarioFile {
  readonly name: string;
  readonly bytes: number;
  /** The nodes that have it from the start. */
  readonly at: readonly NodeName[];
}

export class SharedFiles {
  private readonly folders = new Map<NodeName, string>();
  private readonly digests = new Map<string, string>();
  private readonly abortController = new AbortController();
  /** Files with correct contents. */
  private readonly correctPaths: string[] = [];

  constructor(
    private readonly scenarioFiles: readonly ScenarioFile[],
    private readonly recorder: Pick<EventRecorder, 'add'>,
  ) {}

  /** Writes a node's files into its folder, once. */
  async copyTo(node: NodeName, folder: string): Promise<void> {
    if (this.folders.get(node) === folder) return;
    this.folders.set(node, folder);
    await mkdir(folder, { recursive: true });
    for (const { name: file, bytes, at } of this.scenarioFiles) {
      if (!at.includes(node)) continue;
      const path = join(folder, file);
      this.correctPaths.push(path);
      writeInside(dirname(folder), path, generateContent(file, bytes));
      this.recorder.add({ kind: 'has-file', node, file, bytes, isRight: true });
    }
  }

  /** Waits for a file that a node has been told to fetch. */
  expectFile(node: NodeName, file: string): void {
    this.recorder.add({ kind: 'wants-file', node, file });
    const folder = this.folders.get(node);
    // Ends when the file is complete, or with the run.
    if (folder !== undefined) void this.watchFile(node, file, join(folder, file)).catch(() => {});
  }

  /**
   * Records a file fetched by a guest.
   *
   * @param answers number of answers that it came in.
   */
  recordFetched(node: NodeName, file: string, contents: Buffer, answers: number): void {
    const isRight = createHash('sha256').update(contents).digest('hex') === this.digestOf(file);
    const bytes = contents.length;
    this.recorder.add({ kind: 'has-file', node, file, bytes, isRight, answers });
  }

  /**
   * Removes correct files, which may be large and can be generated again. Wrong files are kept for
   * inspection.
   */
  close(): void {
    this.abortController.abort();
    // A program may have replaced its shared folder with a link.
    const isDirect = (path: string) => attempt(() => realpathSync(path)) === path;
    for (const path of this.correctPaths.filter(isDirect)) removePath(path);
  }

  private async watchFile(node: NodeName, file: string, path: string): Promise<void> {
    const { signal } = this.abortController;
    let lastState = '';
    for (
      let unchangedCount = 0;
      !signal.aborted;
      await elapsed(pollIntervalMs, undefined, { signal })
    ) {
      const found = await stat(path).catch(() => undefined);
      const state = found === undefined ? '' : `${found.size} ${found.mtimeMs}`;
      unchangedCount = state === lastState ? unchangedCount + 1 : 0;
      lastState = state;
      if (found === undefined || (unchangedCount !== 0 && unchangedCount !== unchangedChecks))
        continue;
      const wanted = this.scenarioFiles.find(({ name }) => name === file)?.bytes;
      const isRight =
        found.size === wanted && (await fileHash(path)).toString('hex') === this.digestOf(file);
      // Some programs write a file in place, piece by piece.
      if (!isRight && unchangedCount < unchangedChecks) continue;
      this.recorder.add({ kind: 'has-file', node, file, bytes: found.size, isRight });
      if (!isRight) continue;
      this.correctPaths.push(path);
      return;
    }
  }

  /** Expected SHA-256; undefined if the scenario has no such file. */
  private digestOf(file: string): string | undefined {
    const given = this.scenarioFiles.find(({ name }) => name === file);
    const known = this.digests.get(file);
    if (known !== undefined || given === undefined) return known;
    const digest = createHash('sha256').update(generateContent(file, given.bytes)).digest('hex');
    this.digests.set(file, digest);
    return digest;
  }
}
