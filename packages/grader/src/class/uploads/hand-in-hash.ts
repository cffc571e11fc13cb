/** Tells one hand-in of a student from the next, so that a correction can name its hand-in. */

import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import { hasProductName, isProductFolder } from '../../program/submission/build-products.js';
import { listFiles } from '../../program/submission/file-list.js';
import {
  fileHash,
  isLibraryFolder,
  isNeverCopied,
  isSystemName,
} from '../../program/submission/submission-files.js';
import type { Upload } from './find-submissions.js';

/** Staff may write an adapter into a student's folder, or try the program there. */
const staffPattern = /(^|\/)(adapter\.yaml|(seed|peer)log_\d+\.txt)$/;
/** This is short enough to type. A student cannot aim at a hash that only staff sees. */
const hashDigits = 12;

/**
 * The hash covers what the student has handed in, but not the names that a platform has added.
 * Files of corrections store it, so it must stay the same in later versions.
 */
export async function handInHash(uploads: readonly Pick<Upload, 'path' | 'kind'>[]) {
  try {
    const parts: string[] = [];
    for (const { path, kind } of uploads) {
      if (kind === 'folder') parts.push(...(await partsOf(path)));
      else if (typeof kind === 'string') parts.push((await fileHash(path)).toString('hex'));
    }
    return createHash('sha256').update(parts.sort().join('\n')).digest('hex').slice(0, hashDigits);
  } catch {
    return 'unreadable';
  }
}

async function partsOf(folder: string): Promise<string[]> {
  const entries = await listFiles(folder, ({ path, status }) => {
    const file = join(folder, path);
    if (isSystemName(basename(path)) || isNeverCopied(file, '')) return false;
    if (status.isDirectory()) return !isLibraryFolder(file) && !isProductFolder(file);
    return status.isFile() && !hasProductName(path) && !staffPattern.test(path);
  });
  const parts: string[] = [];
  for (const { path } of entries.filter(({ status }) => status.isFile()))
    parts.push(`${path.normalize('NFC')} ${(await fileHash(join(folder, path))).toString('hex')}`);
  return parts;
}
