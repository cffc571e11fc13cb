/**
 * Measures what each node has written: into its own folder, and into the home and temporary folders
 * that all programs of its submission share.
 */

import { execFile } from 'node:child_process';
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { sumOf } from '@hearsay/common/averages';
import type { ProcessEntry } from '@hearsay/runtime/process/process-entry';
import { system } from '@hearsay/runtime/system/system';
import { blockBytes } from './limits.js';
import { writtenBytesOf } from './process-table.js';

export class DiskAccount {
  /** What the node has added to its folder, and to the shared folders. */
  ownBytes = 0;
  sharedBytes = 0;
  /** What its processes had written to anything at the last check. */
  writtenBytes = 0;
  /** Size of its folder at the last check; undefined before the first check of a large folder. */
  folderBytes: number | undefined;

  /** Create it before the node starts. */
  constructor(readonly folder: string) {
    this.folderBytes = sizeIfSmall(folder);
  }

  get bytes(): number {
    return this.ownBytes + this.sharedBytes;
  }
}

interface Writer {
  readonly disk: DiskAccount;
  readonly processes: readonly ProcessEntry[];
}

export class DiskMeter {
  /** The last known size of each shared folder. */
  private readonly sharedSizes = new Map<string, number>();
  private buildCount = 0;
  /** Whether more than the nodes may have written since the last check. */
  private hasOtherWriters = true;

  constructor(private readonly sharedFolders: () => readonly string[]) {}

  /** A build fills the shared folders, perhaps from another process. No node pays for that. */
  async whileBuilding<Value>(build: Promise<Value>): Promise<Value> {
    this.buildCount += 1;
    try {
      return await build;
    } finally {
      this.buildCount -= 1;
      this.hasOtherWriters = true;
    }
  }

  async measure(nodes: readonly Writer[]): Promise<void> {
    const shared = this.sharedFolders();
    const hadOtherWriters = this.hasOtherWriters;
    this.hasOtherWriters = false;
    const sizes = await sizesOf([...nodes.map(({ disk }) => disk.folder), ...shared]);
    for (const { disk } of nodes) {
      const nowBytes = sizes.get(disk.folder);
      // A folder has no size if measuring it took too long.
      if (nowBytes === undefined) continue;
      // In a common folder, the data is divided equally between the nodes.
      const nodesInFolder = nodes.filter((other) => other.disk.folder === disk.folder).length;
      disk.ownBytes += (nowBytes - (disk.folderBytes ?? nowBytes)) / nodesInFolder;
      disk.folderBytes = nowBytes;
    }
    if (shared.length === 0) return;
    let growth = 0;
    for (const folder of shared) {
      const beforeBytes = this.sharedSizes.get(folder) ?? 0;
      const nowBytes = sizes.get(folder) ?? beforeBytes;
      growth += nowBytes - beforeBytes;
      this.sharedSizes.set(folder, nowBytes);
    }
    const areAlone = !hadOtherWriters && !this.hasOtherWriters && this.buildCount === 0;
    divide(growth, nodes, areAlone);
  }
}

/**
 * Charges the growth of the shared folders to the nodes, by how much each has written. Linux does
 * not count all ways of filling a file, so they share the rest equally if they are alone.
 */
function divide(growth: number, nodes: readonly Writer[], areAlone: boolean): void {
  const written = nodes.map(({ disk, processes }) => {
    const before = disk.writtenBytes;
    disk.writtenBytes = sumOf(processes, ({ pid }) => writtenBytesOf(pid));
    return Math.max(0, disk.writtenBytes - before);
  });
  // The nodes that have written files are the ones that can delete them.
  const weights = growth < 0 ? nodes.map(({ disk }) => disk.sharedBytes) : written;
  const totalWeight = sumOf(weights, (weight) => weight);
  const explained = Math.sign(growth) * Math.min(Math.abs(growth), totalWeight);
  const rest = areAlone ? Math.max(0, growth - explained) / nodes.length : 0;
  for (const [index, { disk }] of nodes.entries())
    disk.sharedBytes += (explained * (weights[index] ?? 0)) / (totalWeight || 1) + rest;
}

/** After a timeout, the sizes printed so far are used. */
const countTimeoutMs = 10_000;
const kibibyte = 1_024;

/**
 * Returns the sizes of folders in bytes, without those that could not be measured. It runs `du` in
 * a separate process, so that many files do not block the connections of the lab.
 */
function sizesOf(folders: Iterable<string>): Promise<ReadonlyMap<string, number>> {
  return new Promise((resolve) => {
    if (!system.hasUnixTools) return resolve(new Map());
    const words = ['-sk', '--', ...new Set(folders)];
    execFile('du', words, { timeout: countTimeoutMs, killSignal: 'SIGKILL' }, (_error, counted) => {
      // Errors only mean that a file disappeared, or that there is no `du`.
      const lines = counted.matchAll(/^(\d+)\t(.*)$/gm);
      resolve(new Map(lines.map(([, size, path = '']) => [path, Number(size) * kibibyte])));
    });
  });
}

/** A folder with at most so many entries can be measured here within milliseconds. */
const smallEntriesMax = 200;

/** Measures a small folder immediately; undefined for any other. */
function sizeIfSmall(folder: string): number | undefined {
  const paths = [folder];
  let bytes = 0;
  try {
    for (const path of paths) {
      if (paths.length > smallEntriesMax) return undefined;
      const entry = lstatSync(path);
      bytes += entry.blocks * blockBytes;
      if (entry.isDirectory()) paths.push(...readdirSync(path).map((name) => join(path, name)));
    }
  } catch {
    return undefined; // A file disappeared while it was counted.
  }
  return bytes;
}
