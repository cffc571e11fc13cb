/** Parts of this package, from which an autograder and a course's kit are put together. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { version } from '@hearsay/runtime/version';
import { stringify } from 'yaml';
import { type Stage, stageModule } from '../../grade/course-file.js';

export interface ArchiveFile {
  /** The path in the archive, with slashes on every system. */
  readonly path: string;
  readonly content: string | Buffer;
  readonly isProgram: boolean;
}

/** What every command that runs programs and writes a report needs besides its modules. */
export const runnerPaths = [
  'dist/page',
  'dist/THIRD-PARTY-LICENSES.txt',
  'dist/bundled.cdx.json',
  'packages/runtime/bin/launch.cjs',
  'packages/runtime/bin/node-version.cjs',
  'packages/lab/bin/watchdog.sh',
];

export function textFile(path: string, content: string): ArchiveFile {
  return { path, content, isProgram: content.startsWith('#!') };
}

/** The package offers no script or export that its files lack. */
export function manifestFile(bin: Readonly<Record<string, string>>): ArchiveFile {
  const manifest = { name: 'hearsay', version, private: true, type: 'module', bin };
  return textFile('package.json', JSON.stringify(manifest, undefined, 2));
}

/** The files at a path of the project. */
export function filesAt(path: string): ArchiveFile[] {
  const place = join(projectFolder, path);
  const status = statSync(place);
  if (status.isDirectory()) {
    return readdirSync(place).flatMap((name) => filesAt(`${path}/${name}`));
  }
  return [{ path, content: readFileSync(place), isProgram: (status.mode & 0o111) !== 0 }];
}

/**
 * The paths of some bundled entry points and of all that they load.
 *
 * @param commands of the modules that the first entry point loads on demand, those to include.
 */
export function modulePaths(entries: readonly string[], commands: RegExp): string[] {
  const names = new Set(entries);
  for (const name of names) {
    const code = readFileSync(join(projectFolder, 'dist/tools', name), 'utf8');
    const imports = code.matchAll(/(?:from ?|import ?|(import\())"\.\/(.+?\.js)"/g);
    for (const [, call, imported = ''] of imports) {
      const isCommand = name === entries[0] && call !== undefined;
      if (!isCommand || commands.test(imported)) names.add(imported);
    }
  }
  return [...names].map((name) => `dist/tools/${name}`);
}

/** The starters, and these stages as the only ones that the package knows. */
export function stageFiles(stages: readonly Stage[]): ArchiveFile[] {
  const catalog = stages.map(({ id, title, points, about }) => ({ id, title, points, about }));
  return [
    ...filesAt('course/starters'),
    textFile('course/stages.yaml', stringify(catalog, { lineWidth: 0 })),
    ...stages.map(({ id, code }) => textFile(stageModule(id), code)),
  ];
}
