/**
 * Gives a copy of a submission its virtual environment for Python. Such a folder works only on the
 * machine and at the path where it was made, so the copy gets a new one with the same packages.
 */
import { execFile } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { removePath, renamePath } from '@hearsay/runtime/system/files';
import { system } from '@hearsay/runtime/system/system';
import { startOf } from './build-products.js';
import { copyFiles, linkFolder, listFiles } from './file-list.js';
import { filesIn, subfoldersOf } from './program-folder.js';

const creationTimeoutMs = 60_000;

/** The folder with the commands of an environment that was made on this system. */
export function commandFolderOf(environment: string): string {
  return join(environment, system.hasUnixTools ? 'bin' : 'Scripts');
}

/** @param mayLink whether the original is trusted, so that its own Python may run too. */
export async function addEnvironment(original: string, copy: string, mayLink: boolean) {
  const config = startOf(join(original, 'pyvenv.cfg'), 4_096);
  const [, version = '3'] = /^version\w* *= *(3\.\d+)/m.exec(config) ?? [];
  const own = mayLink ? [join(commandFolderOf(original), 'python')] : [];
  await create(copy, [...own, `python${version}`, 'python3', ...system.otherPythons]);
  const [from, to] = [packagesOf(original), packagesOf(copy)];
  if (from === undefined || to === undefined) return;
  if (mayLink) {
    rmdirSync(to);
    await linkFolder(from, to);
  } else {
    const entries = await listFiles(dirname(from), () => true, [basename(from)]);
    await copyFiles(dirname(from), dirname(to), entries);
    demoteForeignPackages(to);
  }
  addCommands(original, copy);
}

/** Uses the first of these Pythons that works. */
async function create(folder: string, pythons: readonly string[]): Promise<void> {
  // The machine's own packages stay available, as they are to a program without an environment.
  const words = ['-I', '-m', 'venv', '--without-pip', '--system-site-packages', folder];
  const options = { cwd: tmpdir(), timeout: creationTimeoutMs };
  for (const python of pythons) {
    if (await promisify(execFile)(python, words, options).catch(() => false)) return;
  }
  throw new Error(`this machine has no Python that can set up ${basename(folder)}: install one`);
}

/** Finds lib/python3.N/site-packages, or Lib/site-packages of Windows. Follows no link. */
function packagesOf(environment: string): string | undefined {
  return subfoldersOf(environment)
    .filter((folder) => basename(folder).toLowerCase() === 'lib')
    .flatMap(subfoldersOf)
    .flatMap((folder) => [folder, ...subfoldersOf(folder)])
    .find((folder) => basename(folder) === 'site-packages');
}

const wheelSystems: Readonly<Record<string, string>> = { macOS: 'macosx', Windows: 'win' };

/**
 * Puts packages that were compiled for another system or Python at the end of the search path. A
 * build then installs them again, the machine's own come first, and many work without their binary.
 */
function demoteForeignPackages(packages: string): void {
  const [, minor = '\\d+'] = /^python3\.(\d+)/.exec(basename(dirname(packages))) ?? [];
  const platform = wheelSystems[system.name] ?? '\\w*linux';
  const fitting = new RegExp(`^Tag: .*-(none|abi3|cp3${minor})-(any|${platform})`, 'm');
  const foreign = subfoldersOf(packages).filter((folder) => {
    const wheel = startOf(join(folder, 'WHEEL'));
    return wheel !== '' && !fitting.test(wheel);
  });
  if (foreign.length === 0) return;
  const records = foreign.map((folder) => startOf(join(folder, 'RECORD'), 1e6)).join('\n');
  const names = new Set(records.match(/^[^/,\n]+/gm));
  for (const folder of foreign) removePath(folder, { recursive: true });
  const last = join(packages, '../foreign');
  mkdirSync(last);
  for (const name of readdirSync(packages)) {
    if (names.has(name)) renamePath(join(packages, name), join(last, name));
  }
  const addMachine = 'import site, sys; site.addsitepackages(None, [sys.base_prefix])';
  writeFileSync(join(packages, 'foreign.pth'), `${addMachine}\n../foreign\n`);
}

/** Copies commands such as `pip`, whose first lines name the path of the former Python. */
function addCommands(original: string, copy: string): void {
  const [from, to] = [commandFolderOf(original), commandFolderOf(copy)];
  if (!subfoldersOf(original).includes(from)) return;
  const formerStart = /^#!(.*python.*|\/bin\/sh\n'''exec'.*\n' ''')\n/;
  // The shell runs the second line, and Python takes it for a string.
  const start = `#!/bin/sh\n'''exec' "$(dirname "$0")/python" "$0" "$@" #'''\n`;
  for (const name of filesIn(from)) {
    if (existsSync(join(to, name)) || !formerStart.test(startOf(join(from, name)))) continue;
    const code = readFileSync(join(from, name), 'utf8').replace(formerStart, '');
    writeFileSync(join(to, name), start + code, { mode: 0o755 });
  }
}
