/**
 * Up to version 0.2.0, a folder that was merged with other uploads got links to its libraries, and
 * no copies. The hash of its saved results therefore covers those links.
 */

import { basename, join, relative } from 'node:path';
import { contentHash, isInside } from '../../program/submission/submission-files.js';
import { mayBeProgram, type Upload } from '../uploads/find-submissions.js';
import { originalNames } from '../uploads/unpack-submission.js';

const linkedNames = new Set(['node_modules', '.venv', 'venv']);

/** Returns undefined unless folders were merged into `unpacked`, where the program lies. */
export async function formerContentHash(
  uploads: readonly Upload[],
  unpacked: string,
  program: string,
): Promise<string | undefined> {
  const names = originalNames(uploads);
  const folders = uploads.flatMap(({ path, kind }, index) =>
    kind === 'folder' ? { original: path, copy: join(unpacked, names[index] as string) } : [],
  );
  if (folders.length === 0 || uploads.filter(mayBeProgram).length < 2) return undefined;
  return contentHash(program, (folder) => {
    if (!linkedNames.has(basename(folder))) return undefined;
    const merged = folders.find(({ copy }) => copy !== folder && isInside(copy, folder));
    return merged && join(merged.original, relative(merged.copy, folder));
  });
}
