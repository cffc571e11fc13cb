/**
 * Remembers the files that a class is graded with, so that they are named only once. Without its
 * rubric all grades would be replaced, and without the corrections these would be lost.
 */
import { readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { typedPath } from '@hearsay/runtime/system/command-line';
import { withSlashes } from '@hearsay/runtime/system/files';
import * as z from 'zod';
import { replaceFile } from './saved-grading.js';

/** Options that name files, in the order in which they are printed. */
const names = ['adapter', 'rubric', 'corrections'] as const;

/** Paths of files; undefined if the option is not given. */
export type ClassSettings = Readonly<Record<(typeof names)[number], string | undefined>>;

export const settingsFile = 'settings.json';
const formatVersion = 1;
const file = z.string().min(1).optional();
const savedSchema = z.object({
  version: z.literal(formatVersion),
  adapter: file,
  rubric: file,
  corrections: file,
  submissions: file,
});

/** The options of the last time for those that are not given. */
export function withLastSettings(given: ClassSettings, folder: string): ClassSettings {
  const last = readLast(folder);
  const [adapter, rubric, corrections] = names.map(
    (name) => given[name] ?? (last[name] && relative('', resolve(folder, last[name]))),
  );
  return { adapter, rubric, corrections };
}

/** Saves the options for the next time. Throws if the file cannot be written. */
export function saveSettings(settings: ClassSettings, folder: string, submissions: string): void {
  // Relative, so that the folders can be moved together.
  const [adapter, rubric, corrections] = names.map(
    (name) => settings[name] && withSlashes(relative(folder, settings[name])),
  );
  const files = {
    adapter,
    rubric,
    corrections,
    submissions: withSlashes(relative(folder, submissions)),
  };
  const saved = { version: formatVersion, ...files };
  replaceFile(join(folder, settingsFile), `${JSON.stringify(saved, undefined, 2)}\n`);
}

/** The folder with the submissions that were last graded into this one, if that is known. */
export function lastClassFolder(folder: string): string | undefined {
  const { submissions } = readLast(folder);
  return submissions && (relative('', resolve(folder, submissions)) || '.');
}

/** A line with the options that `used` has and `given` has not, as they are typed. */
export function lastSettingsLines(given: ClassSettings, used: ClassSettings): string[] {
  const options = names.flatMap((name) => {
    const path = used[name];
    return given[name] === undefined && path !== undefined ? `--${name} ${typedPath(path)}` : [];
  });
  return options.length === 0 ? [] : [`as the last time: ${options.join(' ')}`];
}

function readLast(folder: string): Partial<z.output<typeof savedSchema>> {
  // The file is missing the first time, and it may be damaged.
  const text = () => readFileSync(join(folder, settingsFile), 'utf8');
  return attempt(() => savedSchema.parse(JSON.parse(text()))) ?? {};
}
