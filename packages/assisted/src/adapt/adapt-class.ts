/** Drafts adapters for a whole class, several submissions at a time. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { archivePattern } from '@hearsay/grader/class/uploads/archive';
import type { StudentSubmission } from '@hearsay/grader/class/uploads/find-submissions';
import { parseFileName } from '@hearsay/grader/class/uploads/student-names';
import { unpackSubmission } from '@hearsay/grader/class/uploads/unpack-submission';
import { filesIn, subfoldersOf } from '@hearsay/grader/program/submission/program-folder';
import { readProject } from '@hearsay/grader/program/submission/project-text';
import { isSystemName } from '@hearsay/grader/program/submission/submission-files';
import { printable } from '@hearsay/runtime/cli/printable';
import { parseAdapter } from '../adapters/load-adapter.js';
import { type AdaptOptions, adaptSubmission } from './adapt-submission.js';
import type { Fit } from './fit.js';
import { guessRuns } from './project-files.js';

export interface ClassDraft {
  readonly student: string;
  /** The new adapter, or the one that was there already; undefined if there is none. */
  readonly file: string | undefined;
  /** Why there is none. */
  readonly problem?: string;
  /** Undefined if the adapter is not new. */
  readonly fit?: Fit;
  /** The same for programs that start, speak and log alike. */
  readonly dialect: string;
}

/** Programs mostly wait, so a processor can serve two. */
const programsPerCpu = 2;

/** Whether a folder holds the submissions of a class, even of one student, instead of a program. */
export function isClassFolder(folder: string): boolean {
  const labels = readdirSync(folder)
    .filter((name) => !isSystemName(name) && !name.endsWith('.yaml'))
    .map(parseFileName);
  const platformNames = new Set(
    labels.flatMap(({ student, id }) => (id === '' ? [] : `${student}_${id}`)),
  );
  if (platformNames.size > 1 || (labels.length > 0 && labels.every(({ id }) => id !== '')))
    return true;
  const isProgram = (path: string): boolean => {
    const files = readProject(path);
    return guessRuns(files, 'seed').length > 0 && guessRuns(files, 'peer').length > 0;
  };
  const subfolders = subfoldersOf(folder);
  const archives = archivesIn(folder) + subfolders.filter((path) => archivesIn(path) > 0).length;
  // Reading the programs of a class takes longer than looking for archives.
  if (archives > 1) return true;
  const programs = archivesIn(folder) + subfolders.filter(isProgram).length;
  return programs > 1 || (archives === 1 && !isProgram(folder));
}

function archivesIn(folder: string): number {
  return filesIn(folder).filter((name) => archivePattern.test(name)).length;
}

/** Writes each adapter beside the submissions, under the student's name. */
export async function adaptClass(
  folder: string,
  submissions: readonly StudentSubmission[],
  options: Omit<AdaptOptions, 'name' | 'submission'>,
  onDraft: (draft: ClassDraft, done: number, all: number) => void,
): Promise<readonly ClassDraft[]> {
  const drafts: ClassDraft[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    for (let index = next++; index < submissions.length; index = next++) {
      const submission = submissions[index];
      if (submission === undefined || options.signal.aborted) return;
      const { student, uploads, folderName } = submission;
      const onStep = (what: string) => options.onStep(`${printable(student)}: ${what}`);
      const own = join(options.folder, folderName);
      const file = join(folder, `${student}.yaml`);
      const draft = existsSync(file)
        ? { student, file, dialect: dialectOf(readFileSync(file, 'utf8')) }
        : await draftOne({ ...options, onStep, folder: own, name: student }, uploads, file);
      if (options.signal.aborted) return;
      drafts.push(draft);
      onDraft(draft, drafts.length, submissions.length);
    }
  };
  const workers = Math.max(1, availableParallelism() * programsPerCpu);
  await Promise.all(Array.from({ length: workers }, work));
  return drafts.toSorted((a, b) => (a.student < b.student ? -1 : 1));
}

async function draftOne(
  options: Omit<AdaptOptions, 'submission'>,
  uploads: Parameters<typeof unpackSubmission>[0],
  file: string,
): Promise<ClassDraft> {
  const { name: student, folder } = options;
  const none = { student, file: undefined, dialect: '' };
  const opened = await unpackSubmission(uploads, join(folder, 'unpacked'));
  if (!opened.ok) return { ...none, problem: opened.error };
  const draft = await adaptSubmission({ ...options, submission: opened.value });
  if (!draft.ok) return { ...none, problem: draft.error };
  const { yaml, fit } = draft.value;
  writeFileSync(file, yaml, { flag: 'wx' });
  return { student, file, fit, dialect: dialectOf(yaml) };
}

function dialectOf(yaml: string): string {
  const adapter = parseAdapter('', yaml);
  if (!adapter.ok) return yaml;
  const { name: _, examples, timing, ...same } = adapter.value;
  return JSON.stringify(same);
}
