/** Creates the folder of a run, `runs/<time>-<name>/`, and updates the link `latest`. */
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';

/** Runs with the same name that start within a second. */
const sameNameMax = 100;

/** Returns the absolute path. Throws if the folder cannot be created. */
export function createRunFolder(runsFolder: string, name: string, wallMs: number): string {
  const time = new Date(wallMs).toISOString().slice(0, 19).replaceAll(':', '-');
  const letters = name.normalize('NFKD').replace(/\p{M}/gu, '');
  const safeName = letters.replace(/[^\w.-]+/g, '-');
  mkdirSync(runsFolder, { recursive: true });
  for (let attempt = 1; ; attempt += 1) {
    const folder = resolve(runsFolder, `${time}-${safeName}${attempt === 1 ? '' : `-${attempt}`}`);
    try {
      mkdirSync(folder);
    } catch (error) {
      const isThere = (error as NodeJS.ErrnoException).code === 'EEXIST';
      if (isThere && attempt < sameNameMax) continue;
      throw error;
    }
    updateLink(folder, join(runsFolder, 'latest'));
    return folder;
  }
}

/** Does nothing on systems without symbolic links. */
function updateLink(folder: string, link: string): void {
  try {
    rmSync(link, { force: true });
    symlinkSync(basename(folder), link);
  } catch {
    // Another run has just created the link.
  }
}
