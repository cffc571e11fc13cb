/** Knows what a submission must not see. The commands name the files that they work with. */
import { realpathSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { isInside } from '../submission/submission-files.js';

/** All paths exist, and contain no links. */
export interface StaffFiles {
  /** The class, the results, the course file and the like, and Hearsay with its solutions. */
  readonly secrets: readonly string[];
  /**
   * The folders around those, which may hold more of the kind, such as a Git history or earlier
   * results. Only the tools in them are shown.
   */
  readonly surroundings: readonly string[];
}

export const temporaryFolders = ['/tmp', '/var/tmp', '/dev/shm'];

/** No program runs without these, even if staff keeps a file directly in one of them. */
const essentialPattern = /^(\/|\/(etc|dev|run|var)|(\/usr(\/local)?)?(\/(s?bin|lib\w*|share))?)$/;

const named = new Set<string>();

/** Hides these files and folders from all submissions that this process runs from now on. */
export function hideFromSubmissions(paths: readonly (string | undefined)[]): void {
  for (const path of paths) if (path) named.add(resolve(path));
}

/** This Hearsay, and the one that npm may have installed among the machine's tools. */
export function hearsayFolders(): string[] {
  return realPaths([projectFolder, join(process.execPath, '../../lib/node_modules/hearsay')]);
}

export function staffFiles(programs: readonly string[], results: readonly string[]): StaffFiles {
  const hearsay = hearsayFolders();
  const given = [...named, ...programs, ...results].map((path) => resolve(path));
  // Hearsay's neighbors may be tools, such as npm.
  const ofStaff = given.filter((path) => !hearsay.some((one) => isInside(one, path)));
  const above = [...ofStaff, ...realPaths(ofStaff)].flatMap(foldersAbove);
  const around = [...above, process.cwd(), homedir(), tmpdir(), ...temporaryFolders];
  const hideable = (paths: string[]): string[] =>
    realPaths([...new Set(paths)]).filter((path) => !essentialPattern.test(path));
  const own = realPaths(programs);
  return {
    secrets: hideable([...given, ...hearsay]),
    surroundings: hideable(around).filter((path) => !own.some((one) => isInside(one, path))),
  };
}

/** Resolves the links in paths, and leaves out duplicates and what does not exist. */
export function realPaths(paths: readonly string[]): string[] {
  return [...new Set(paths.flatMap((path) => attempt(() => realpathSync.native(path)) ?? []))];
}

/** The folders that contain an absolute path, from the root on. */
export function foldersAbove(path: string): string[] {
  const parent = dirname(path);
  return parent === path ? [] : [...foldersAbove(parent), parent];
}
