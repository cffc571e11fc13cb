/** Makes the copies in which programs run. What is large is only read, so a copy links to it. */
import { statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { startOf } from './build-products.js';
import { copyFiles, type Entry, linkFolder, listFiles } from './file-list.js';
import { isShellScript } from './scripts.js';
import { isBulky, mebibyte } from './size-limit.js';
import { isLibraryFolder, isNeverCopied } from './submission-files.js';

export interface CopyPlan {
  readonly from: string;
  readonly copied: readonly Entry[];
  /** The paths of the folders that are linked. */
  readonly linked: readonly string[];
}

const largeFolder = { files: 500, bytes: 16 * mebibyte };

/** Plans copies that link to the installed libraries. */
export async function planCopy(from: string, workFolder: string): Promise<CopyPlan> {
  const linked: string[] = [];
  const copied = await listFiles(from, ({ path, status }) => {
    const file = join(from, path);
    if (isNeverCopied(file, workFolder)) return false;
    if (status.isFile() || !isLibraryFolder(file)) return true;
    if (attempt(() => statSync(file).isDirectory())) linked.push(path);
    return false;
  });
  return { from, copied, linked };
}

/**
 * Also links to the large build folders at the top, such as the `target` of Cargo.
 *
 * @param written a text that names the folders in which a copy has to write.
 */
export function withLargeFoldersLinked({ from, copied, linked }: CopyPlan, written = ''): CopyPlan {
  const topOf = (path: string) => path.split('/', 1).join();
  const sizes = new Map<string, typeof largeFolder>();
  for (const { path, status } of copied.filter(({ path }) => isBulky(path))) {
    const { files = 0, bytes = 0 } = sizes.get(topOf(path)) ?? {};
    sizes.set(topOf(path), { files: files + 1, bytes: bytes + status.size });
  }
  const large = [...sizes]
    .filter(([, { files, bytes }]) => files > largeFolder.files || bytes > largeFolder.bytes)
    .map(([name]) => name)
    .filter((name) => !written.includes(name));
  return {
    from,
    copied: copied.filter(({ path }) => !large.includes(topOf(path))),
    linked: [...large, ...linked.filter((path) => !large.includes(topOf(path)))],
  };
}

const buildToolPattern = /\b(cargo|mvnw?|gradlew?|c?make|dotnet|npm|tsc|javac)\s/;

/** Whether a command or its script calls a build tool, which must be able to write its folder. */
export function buildsAtStart(command: string, { from, copied }: CopyPlan): boolean {
  const words = command.split(/[\s'"]+/).map(posix.normalize);
  const scripts = copied
    .filter(({ path }) => words.includes(path))
    .map(({ path }) => ({ path, text: startOf(join(from, path), 8_192) }))
    .filter(({ path, text }) => isShellScript(path, text));
  return [command, ...scripts.map(({ text }) => text)].some((text) => buildToolPattern.test(text));
}

export async function makeCopy({ from, copied, linked }: CopyPlan, to: string): Promise<void> {
  await copyFiles(from, to, copied);
  for (const path of linked) await linkFolder(join(from, path), join(to, path));
}
