/** Creates the folder of a run, `runs/<time>-<name>/`, and updates the link `latest`. */

import { mkdirSync, symlinkSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { removePath } from '@hearsay/runtime/system/files';

/** Runs with the same name that start within a second. */
const sameNameMax = 100;

/** Returns the absolute path. Throws if the folder cannot be created. */
export function createRunFolder(runsFolder: string, name: string, wallMs: number): string {
  const time = new Date(wallMs).toISOString().slice(0, 19).replaceAll(':', '-');
  const letters = name.normalize('NFKD').replace(/\p{M}/gu, '');
  const safeName = letters.replace(/[^\w.-]+/g, '-');
  mkdirSync(runsFolder, { recursive: true });
  for (let count = 1; ; count += 1) {
    const folder = resolve(runsFolder, `${time}-${safeName}${count === 1 ? '' : `-${count}`}`);
    try {
      mkdirSync(folder);
    } catch (error) {
      const isThere = (error as NodeJS.ErrnoException).code === 'EEXIST';
      if (isThere && count < sameNameMax) continue;
      throw error;
    }
    // Some file systems have no links, and another run may be creating this one. Windows needs an
    // administrator for any link but a junction.
    const link = join(runsFolder, 'latest');
    attempt(() => removePath(link));
    attempt(() => symlinkSync(basename(folder), link, 'junction'));
    return folder;
  }
}
