/** Reads the text files of a submission. */

import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { decodeText } from '@hearsay/runtime/files/text-encoding';
import { readInside } from '../sandbox/inside-folder.js';
import { filesBelow } from './program-folder.js';

/** The text files of a submission by their paths, with slashes. */
export type ProjectFiles = ReadonlyMap<string, string>;

const filesMax = 300;
const bytesMax = 262_144;

export function readProject(folder: string): ProjectFiles {
  const paths = filesBelow(folder).slice(0, filesMax);
  return new Map(paths.map((path) => [path, attempt(() => textOf(folder, path)) ?? '']));
}

/** The text of a file; empty if it is too large or is no text. */
export function textOf(folder: string, path: string): string {
  const bytes = readInside(folder, join(folder, path), bytesMax + 1);
  const text = bytes.length <= bytesMax ? decodeText(bytes) : '';
  return text.includes('\0') ? '' : text;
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
  const sources = sourcesIn(files);
  return sources.length === 0 || sources.some((text) => pingPattern.test(text));
}

/** Whether a program seems to run the command `ping`, which needs a flag for the count. */
export function runsPing(files: ProjectFiles): boolean {
  return sourcesIn(files).some(
    (text) => /["'`/]ping\b/.test(text) && /["' ]-[cn](?![a-z])/.test(text),
  );
}

function sourcesIn(files: ProjectFiles): string[] {
  return [...files].flatMap(([path, text]) =>
    text !== '' && !/\.txt$/i.test(path) && !isDescription(path) ? text : [],
  );
}
