/**
 * Deletes files of a scenario that are not needed once it is judged: the nodes' copies of the
 * submission, and the rest of very long logs. Otherwise a class of hundreds could fill the disk.
 */
import { lstat, readdir, rm, rmdir, truncate } from 'node:fs/promises';
import { join } from 'node:path';

/** Bytes of a log that are kept: some 50,000 lines. */
const fileBytesMax = 4_194_304;
/** Files that are kept of a scenario; a node has one or two logs. */
const filesMax = 500;

/**
 * @param folder of the scenario, with a folder for each node. @param submission the folder that the
 * nodes' folders are copies of.
 */
export async function prune(folder: string, submission: string): Promise<void> {
  let kept = 0;
  const pruneFile = async (path: string, original: string | undefined): Promise<void> => {
    const status = await lstat(path);
    const first = original === undefined ? undefined : await sizeOf(original);
    const isCopy = first === status.size;
    if (isCopy || !status.isFile() || status.size === 0 || kept >= filesMax) return rm(path);
    kept += 1;
    if (status.size > fileBytesMax) await truncate(path, fileBytesMax);
  };
  const pruneFolder = async (path: string, original: string | undefined): Promise<void> => {
    for (const entry of await readdir(path, { withFileTypes: true })) {
      const one = join(path, entry.name);
      const first = original === undefined ? undefined : join(original, entry.name);
      // Only the nodes' folders are copies of the submission.
      const pruned = entry.isDirectory()
        ? pruneFolder(one, path === folder ? submission : first)
        : pruneFile(one, first);
      await pruned.catch(() => {}); // A file that cannot be deleted does no harm.
    }
    if (path !== folder) await rmdir(path).catch(() => {}); // The folder is not empty.
  };
  await pruneFolder(folder, undefined).catch(() => {}); // The folder does not exist.
}

async function sizeOf(path: string): Promise<number | undefined> {
  return (await lstat(path).catch(() => undefined))?.size;
}
