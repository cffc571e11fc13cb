/** Reads the text files of a submission. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText } from '@hearsay/runtime/files/text-file';
import { isSystemName, libraryFolderNames } from './submission-files.js';

/** The text files of a submission by their paths, with slashes. */
export type ProjectFiles = ReadonlyMap<string, string>;

const filesMax = 300;
const bytesMax = 262_144;
const depthMax = 6;

export function readProject(folder: string): ProjectFiles {
  const files = new Map<string, string>();
  const visit = (below: string, depth: number): void => {
    const entries = readdirSync(join(folder, below), { withFileTypes: true }).filter(
      ({ name }) => !isSystemName(name) && !libraryFolderNames.has(name),
    );
    const pathOf = (name: string): string => (below === '' ? name : `${below}/${name}`);
    for (const path of entries.map(({ name }) => pathOf(name)).sort()) {
      const file = join(folder, path);
      if (files.size < filesMax && statSync(file, { throwIfNoEntry: false })?.isFile())
        files.set(path, textOf(file));
    }
    if (depth >= depthMax) return;
    for (const entry of entries) if (entry.isDirectory()) visit(pathOf(entry.name), depth + 1);
  };
  visit('', 0);
  return files;
}

/** The text of a file; empty if it is too large, is no text or cannot be read. */
function textOf(path: string): string {
  try {
    if (statSync(path).size > bytesMax) return '';
    const { text } = decodeText(readFileSync(path));
    return text.includes('\0') ? '' : text;
  } catch {
    return '';
  }
}

/** Finds the command `ping`, its protocol, and the method of Java that uses it. */
const pingPattern = /\bping|icmp|isReachable/i;
/** Whether people read a file, and the program does not. */
export const isDescription = (path: string): boolean => /readme|\.(?:md|html?)$/i.test(path);

/**
 * Whether a program may check its neighbors by pings that the lab cannot see, such as those of a
 * library. Only a program whose source is there can be known not to.
 */
export function mayPing(files: ProjectFiles): boolean {
  const sources = [...files].filter(
    ([path, text]) => text !== '' && !/\.txt$/i.test(path) && !isDescription(path),
  );
  return sources.length === 0 || sources.some(([, text]) => pingPattern.test(text));
}
