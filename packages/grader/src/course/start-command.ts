/** Finds the program that a command of `program.yaml` means, or says why it cannot be started. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join, posix, resolve } from 'node:path';
import { system } from '@hearsay/runtime/system/system';
import { labVariables, resolveInterpreter } from '../program/sandbox/environment.js';
import { MachineFault } from '../program/sandbox/machine-fault.js';
import { compiledFor, startOf } from '../program/submission/build-products.js';
import { filesIn } from '../program/submission/program-folder.js';
import { filesOf, otherSpelling, type Source } from '../program/submission/source.js';
import { isInside } from '../program/submission/submission-files.js';
import { commandFolderOf } from '../program/submission/virtual-environment.js';
import { programFileName } from './program-file.js';

/** The student's program cannot be built or started. Any other error is a fault of the machine. */
export class StartFailure extends Error {
  constructor(
    message: string,
    readonly hint: string,
    readonly printed: readonly string[] = [],
  ) {
    super(message);
  }
}

const buildHint = `Only source counts, so \`build\` in ${programFileName} must compile it.`;
const pythonPattern = /^py(thon[\d.]*)?(\.exe)?$/;

/** The command as it works in `folder`, which is a copy of the source, and in copies of that. */
export async function resolveCommand(
  [word = '', ...rest]: readonly string[],
  folder: string,
  source: Source,
  isInterpreter = false,
): Promise<string[]> {
  // The interpreter of a script is not examined, since it could be that script again.
  const ofFile = async (path: string) =>
    isInterpreter ? [path, ...rest] : [...(await fileCommand(path, folder, source)), ...rest];
  const ofEnvironment = environmentCommand(word, folder, source);
  if (ofEnvironment !== undefined) return [...ofEnvironment, ...rest];
  if (/[/\\]/.test(word)) return ofFile(word);
  const name = /^py(thon)?$/.test(word) && !isInstalled(word) ? 'python3' : word;
  const program = await resolveInterpreter(name, source.root);
  if (isAbsolute(program) || isInstalled(program)) return [program, ...rest];
  const own = [`./${word}`, `node_modules/.bin/${word}`].find((one) => exists(join(folder, one)));
  if (own !== undefined) return ofFile(own);
  refuseProduct(word, source);
  // A compiler or an interpreter that this machine lacks is not the student's fault.
  throw new MachineFault(
    `this machine has no \`${word}\`: install it, or correct ${programFileName}`,
  );
}

/** Python and pip come from the folder's virtual environment, in the spelling of any system. */
function environmentCommand(word: string, folder: string, { libraries }: Source) {
  const [, named, name = ''] = /^(?:(.+)[/\\](?:bin|Scripts)[/\\])?([^/\\]+)$/.exec(word) ?? [];
  const isPip = /^pip[\d.]*(\.exe)?$/.test(name);
  if (!isPip && !pythonPattern.test(name)) return undefined;
  const atTop = libraries.map(({ path }) => path).filter((path) => !path.includes('/'));
  const python = (named === undefined ? atTop : [named])
    .map((path) => resolve(folder, commandFolderOf(path), 'python'))
    .find((path) => isInside(folder, path) && exists(path));
  if (python === undefined) return undefined;
  return isPip ? [python, '-m', 'pip'] : [python];
}

/** The words that start a file. */
async function fileCommand(word: string, folder: string, source: Source): Promise<string[]> {
  const file = resolve(folder, word);
  if (!exists(file)) {
    refuseProduct(word, source);
    const hint = `Correct the path in ${programFileName}, or let \`build\` make this file.`;
    const remarks = otherSpelling(basename(word), filesOf(source.entries));
    throw new StartFailure([`there is no file ${word}`, ...remarks].join('; '), hint);
  }
  if (!system.hasFileModes || !existsSync(file) || !isInside(folder, realpathSync(file)))
    return [word];
  if (!statSync(file).isFile())
    throw new StartFailure(`${word} is not a file`, `Name your program in ${programFileName}.`);
  const start = startOf(realpathSync(file));
  const isExecutable = (statSync(file).mode & 0o100) !== 0;
  const [, path = '', flags = ''] =
    /^#! *(?:\S*\/env +(?:-S +)?)?([^\s=-][^\s=]*)(?!\S)(.*)/.exec(start) ?? [];
  if (path !== '') {
    const interpreter = isAbsolute(path) && !existsSync(path) ? basename(path) : path;
    return resolveCommand(
      [interpreter, ...(flags.match(/\S+/g) ?? []), word],
      folder,
      source,
      true,
    );
  }
  const target = compiledFor(start);
  if (target !== undefined && target !== system.name) {
    const hint = 'Let `build` compile it for the machine on which it runs.';
    throw new StartFailure(`${word} is a binary for ${target}, but this is ${system.name}`, hint);
  }
  if (target === undefined && (!isExecutable || /\.(py|[cm]?js|rb)$/.test(word))) {
    const hint = `Write its interpreter before it in ${programFileName}, as in python3 seed.py.`;
    throw new StartFailure(`${word} is not executable, because it has no #! line`, hint);
  }
  if (isExecutable) return [word];
  throw new StartFailure(`${word} lacks the execute bit`, `Let \`build\` run chmod +x ${word}.`);
}

/** Throws if a missing program was handed in compiled. */
function refuseProduct(word: string, source: Source): void {
  const isProduct = (path: string) =>
    source.products.some((one) => `${path}/`.startsWith(`${one}/`)) &&
    existsSync(join(source.root, path));
  const missing = [word, `${word}.exe`].map(posix.normalize).find(isProduct);
  if (missing === undefined) return;
  const target = compiledFor(startOf(join(source.root, missing)));
  const kind = target === undefined ? 'comes from an earlier build' : `is a binary for ${target}`;
  throw new StartFailure(
    `${missing} ${kind}, and no \`build\` makes it from the source`,
    buildHint,
  );
}

/** The files that a word such as `src/*.java` stands for, or else the word itself. */
export function expanded(word: string, folder: string): string[] {
  const [, path = '', start = '', end] = /^([^*]*\/)?([^*/]*)\*([^*/]*)$/.exec(word) ?? [];
  if (end === undefined) return [word];
  const names = filesIn(join(folder, path)).filter(
    (one) => one.startsWith(start) && one.endsWith(end),
  );
  return names.length > 0 ? names.map((name) => path + name) : [word];
}

function exists(program: string): boolean {
  return ['', '.exe'].some((end) => existsSync(program + end));
}

function isInstalled(program: string): boolean {
  return labVariables()
    .PATH.split(delimiter)
    .some((folder) => exists(join(folder, program)));
}
