/**
 * Recognizes what a build has made. The content and the tools' own marks decide, since file times
 * are arbitrary after an archive, and a folder called `build` or `bin` may hold source code.
 */
import { existsSync, lstatSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { readUpTo } from '@hearsay/runtime/files/text-file';
import { copiedBytesMax } from './size-limit.js';

/** The first bytes of a regular file, one character for each. Any other path has none. */
export function startOf(file: string, bytesMax = 512): string {
  const status = attempt(() => lstatSync(file));
  return status?.isFile() ? readUpTo(file, Math.min(status.size, bytesMax)).toString('latin1') : '';
}

/** Java's classes begin like the programs of macOS for several processors. */
const signatures = [
  ['Linux', '\x7fELF'],
  ['Windows', 'MZ'],
  ['macOS', '\xcf\xfa\xed\xfe'],
  ['macOS', '\xce\xfa\xed\xfe'],
  ['macOS', '\xca\xfe\xba\xbe'],
] as const;

/** The system for which a file with this start was compiled; undefined for any other file. */
export function compiledFor(start: string): string | undefined {
  const [name] = signatures.find(([, signature]) => start.startsWith(signature)) ?? [];
  // A text may begin with MZ too.
  return name === 'Windows' && !start.includes('\0') ? undefined : name;
}

const toolFolderPattern = /^(__pycache__|CMakeFiles|\.gradle|\.?zig-cache|.*\.dSYM)$/;

/** Whether a tool has made this folder and everything in it. */
export function isProductFolder(folder: string): boolean {
  const [parent, name] = [dirname(folder), basename(folder)];
  const isBeside = (file: string) => existsSync(join(parent, file));
  if (toolFolderPattern.test(name) || isBeside('CACHEDIR.TAG')) return true;
  // These are the folders of .NET.
  if (name === 'obj') return isBeside('obj/project.assets.json');
  if (/^(Debug|Release)$/.test(name)) return isBeside('../obj/project.assets.json');
  if (name === '_deps') return isBeside('CMakeCache.txt');
  return basename(parent) === 'target' && ['../Cargo.toml', '../pom.xml'].some(isBeside);
}

const productPattern =
  /\.(o|obj|exe|class|pyc|[gp]ch|pdb|rlib|rmeta|tsbuildinfo|ninja_(log|deps))$|CMakeCache\.txt$/;
const libraryPattern = /\.(jar|a|lib|so[.\d]*|dylib|dll|pyd|node|wasm)$/;
/** A compiler's list of the headers that it has read, with the paths of the student's machine. */
const dependenciesPattern = /^[^\s:]+( \S+\.d)? ?:\s+(\\|\S+\.\w+)\s/;

export function hasProductName(path: string): boolean {
  return productPattern.test(path);
}

/** A compiled library may come from another author, so the source cannot always replace it. */
export function isCompiledLibrary(path: string): boolean {
  return libraryPattern.test(path);
}

/** Whether a regular file shows by itself that a build has made it. */
export function isProductFile(file: string): boolean {
  if (hasProductName(file)) return true;
  if (isCompiledLibrary(file)) return false;
  const start = startOf(file);
  if (file.endsWith('.d') && dependenciesPattern.test(start)) return true;
  return compiledFor(start) !== undefined;
}

/** Folders with these names usually hold the files of other authors. */
const foreignFolderPattern = /(^|\/)(libs?|vendor|third[-_]?party|external|deps|tools|org|com)\//i;

/**
 * Sorts out the files that were made from the others: JavaScript from TypeScript, and the student's
 * own jars and static libraries. A *doubtful* file only looks like a product. It may be a library
 * or a script that no build makes again, so its loss must cost no points.
 *
 * @param paths of the files that do not show by themselves that they are products.
 * @param words of the commands that start the programs.
 */
export function productsAmong(root: string, paths: readonly string[], words: readonly string[]) {
  const typed = new Set(paths.filter((path) => /(?<!\.d)\.[cm]?ts$/.test(path)));
  const outFolders = paths
    .filter((path) => typed.size > 0 && /(^|\/)tsconfig[^/]*\.json$/.test(path))
    .flatMap((path) => outFolderOf(root, path) ?? [])
    .filter((folder) => !typed.values().some((path) => path.startsWith(folder)));
  const sources = paths.filter((path) => /\.(java|kt|scala|c|cc|cpp|cxx|[cm]?ts)$/.test(path));
  const stems = sources.map((path) => `/${path.replace(/\.\w+$/, '')}`);
  const hasSource = (name: string) => stems.some((stem) => stem.endsWith(`/${name}`));
  const namesIn = (path: string, pattern: RegExp) =>
    [...startOf(join(root, path), copiedBytesMax).matchAll(pattern)].map(([, name = '']) => name);

  const isOwnJar = (path: string) =>
    words.some((word, at) => words[at - 1] === '-jar' && posix.normalize(word) === path) ||
    namesIn(path, jarClassPattern).some(
      (name) => hasSource(name) || words.includes(name.replaceAll('/', '.')),
    );
  // The classes of most libraries have a package.
  const lacksPackage = (path: string) =>
    namesIn(path, jarClassPattern).some((name) => !name.includes('/'));
  const isOwnArchive = (path: string) => {
    const members = namesIn(path, archiveMemberPattern);
    return 2 * members.filter(hasSource).length >= Math.max(1, members.length);
  };
  const isTranslated = (path: string) =>
    typed.has(path.replace(/js$/, 'ts')) || outFolders.some((folder) => path.startsWith(folder));

  const derived = paths.filter((path) => {
    if (path.endsWith('.jar')) return isOwnJar(path) || lacksPackage(path);
    if (path.endsWith('.a')) return isOwnArchive(path);
    return /\.[cm]?js$/.test(path) && isTranslated(path);
  });
  const isDoubtful = (path: string): boolean => {
    if (path.endsWith('.jar')) return !isOwnJar(path);
    if (path.endsWith('.a')) return true;
    const [name = ''] = basename(path).split(/[.$]/);
    if (hasSource(name)) return false;
    if (/\.([cm]?js|o|obj)$/.test(path)) return true;
    const isProgram = words.some((word) =>
      path.endsWith('.class') ? word.split('.').at(-1) === name : posix.normalize(word) === path,
    );
    return foreignFolderPattern.test(path) && !isProgram && /(\/[^.]+|\.class|\.exe)$/.test(path);
  };
  return { derived, isDoubtful };
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: they begin an entry of a zip's index.
const jarClassPattern = /PK\x01\x02.{42}([\w/]{1,200})\.class/gs;
const archiveMemberPattern = /\b([\w-]{1,80})(?:\.\w{1,3})?\.o[/\0 ]/g;

/** The folder, with a final slash, into which this tsconfig.json lets the compiler write. */
function outFolderOf(root: string, config: string): string | undefined {
  const text = startOf(join(root, config), 65_536).replace(/\/\/.*/g, '');
  const [, folder] = /"outDir"\s*:\s*"([^"]+)"/.exec(text) ?? [];
  return folder && posix.join(posix.dirname(config), folder, '/');
}
