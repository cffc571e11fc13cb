/** Reads `program.yaml`, which says how a student's seed and peer are built and started. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { failure, success } from '@hearsay/common/result';
import * as z from 'zod';
import { courseFolder } from '../grade/course-file.js';
import { splitShellWords, splitVariables } from '../program/shell-words.js';
import { filesBelow, findFolderWith } from '../program/submission/program-folder.js';
import { otherSpelling } from '../program/submission/source.js';
import { type Checked, wholeFileProblem } from '../yaml/problem.js';
import { readYamlFile } from '../yaml/yaml-file.js';

export const programFileName = 'program.yaml';

/** The languages that have a starter, each with the file of its seed. */
export const starterSeeds = {
  python: 'seed.py',
  javascript: 'seed.mjs',
  cpp: 'seed.cpp',
  java: 'Seed.java',
} as const;

export type Language = keyof typeof starterSeeds;
export const languages = Object.keys(starterSeeds) as Language[];

export function starterFolder(language: Language): string {
  return join(courseFolder, 'starters', language);
}

const commandLine = z.string().transform((line, context) => {
  const words = splitShellWords(line);
  if (words.ok && splitVariables(words.value).words.length > 0) return words.value;
  context.addIssue(words.ok ? 'write a command after the variables' : words.error);
  return z.NEVER;
});
const commands = z.strictObject({ build: commandLine.optional(), run: commandLine });
const programSchema = z.strictObject({
  version: z.literal(1, 'this Hearsay reads only version 1: install a newer one').default(1),
  seed: commands,
  peer: commands.optional(),
});

export type ProgramFile = z.output<typeof programSchema>;

/** The folder of a submission that has the programs; `root` if there is none. */
export async function findCourseFolder(root: string): Promise<string> {
  for (const file of [programFileName, ...Object.values(starterSeeds)]) {
    const folder = await findFolderWith(root, [file]);
    if (folder !== undefined) return folder;
  }
  return root;
}

/** Whether a submission says that it was written for the course's contract. */
export async function followsContract(root: string): Promise<boolean> {
  const folder = await findFolderWith(root, [programFileName]);
  return folder !== undefined && loadProgramFile(folder).ok;
}

/** A student who has handed in only the starter's source files gets the starter's commands. */
export function loadProgramFile(folder: string): Checked<ProgramFile> {
  const language = languages.find((one) => existsSync(join(folder, starterSeeds[one])));
  const own = join(folder, programFileName);
  const file = existsSync(own) ? own : language && join(starterFolder(language), programFileName);
  if (file === undefined) return failure([wholeFileProblem(programFileName, whyMissing(folder))]);
  const document = readYamlFile(file, programSchema);
  if (document.ok) return success(document.value.value);
  return failure(document.error.map((problem) => ({ ...problem, file: programFileName })));
}

function whyMissing(folder: string): string {
  const paths = filesBelow(folder);
  const others = paths.filter((path) => path.endsWith(`/${programFileName}`));
  if (others.length > 0)
    return `found ${others.slice(0, 3).join(' and ')}: submit only the folder of one program`;
  const [misspelled] = [programFileName, ...Object.values(starterSeeds)].flatMap((name) =>
    otherSpelling(name, paths),
  );
  if (misspelled !== undefined) return `no program was found, because ${misspelled}: rename it`;
  const archives = paths.filter((path) => /\.(zip|tar|t?gz)$/i.test(path));
  if (archives.length > 1) {
    const names = archives.slice(0, 3).join(', ');
    return `found ${archives.length} archives instead (${names}): keep only the one that counts`;
  }
  return 'there is no such file: put it beside the programs, as ASSIGNMENT.md describes';
}
