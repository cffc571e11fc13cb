/** Gives a copy of a submission its `node_modules`, with the commands that an archive breaks. */
import { mkdirSync, realpathSync, statSync, symlinkSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { removePath } from '@hearsay/runtime/system/files';
import { system } from '@hearsay/runtime/system/system';
import { startOf } from './build-products.js';
import { copyFiles, inTurns, linkFolder, listFiles } from './file-list.js';
import { subfoldersOf } from './program-folder.js';
import { makeRunnable } from './scripts.js';
import { isInside } from './submission-files.js';

/** @param path of the folder, below both `from` and `to`. */
export async function addNodeModules(from: string, to: string, path: string, mayLink: boolean) {
  const [original, copy] = [join(from, path), join(to, path)];
  if (mayLink && (await brokenCommands(original)).length === 0) return linkFolder(original, copy);
  const entries = await listFiles(from, () => true, [path]);
  await copyFiles(from, to, entries);
  for await (const entry of inTurns(entries)) {
    // A package may start a program of its own.
    if (/\/[^./]+$/.test(entry.path)) makeRunnable(join(to, entry.path));
  }
  for (const { link, file } of await brokenCommands(copy)) {
    makeRunnable(file);
    mkdirSync(dirname(link), { recursive: true });
    removePath(link);
    symlinkSync(relative(dirname(link), file), link);
  }
}

/** The commands for which `.bin` has no link to an executable file. Windows uses no such links. */
async function brokenCommands(modules: string): Promise<{ link: string; file: string }[]> {
  if (!system.hasFileModes) return [];
  const packages = subfoldersOf(modules).flatMap((folder) =>
    basename(folder).startsWith('@') ? subfoldersOf(folder) : folder,
  );
  const broken = [];
  for await (const folder of inTurns(packages)) {
    for (const [name, path] of commandsOf(folder)) {
      const [link, file] = [join(modules, '.bin', name), join(folder, path)];
      if (!isInside(folder, file) || startOf(file) === '') continue;
      const works = () => realpathSync(link) === realpathSync(file) && statSync(file).mode & 0o100;
      if (!attempt(works)) broken.push({ link, file });
    }
  }
  return broken;
}

function commandsOf(folder: string): [name: string, path: string][] {
  const bin: unknown = attempt(() => JSON.parse(startOf(join(folder, 'package.json'), 1e6)).bin);
  const commands = typeof bin === 'string' ? { [basename(folder)]: bin } : (bin ?? {});
  return Object.entries(commands).filter(
    (one): one is [string, string] => /^\w[\w.-]*$/.test(one[0]) && typeof one[1] === 'string',
  );
}
