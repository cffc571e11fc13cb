/**
 * A submission that is ready for grading: unpacked, with its adapter and the saved results of
 * earlier runs. One that cannot be run is included too, so that its student is in the table.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { renamePath } from '@hearsay/runtime/system/files';
import { findCourseFolder, followsContract, loadProgramFile } from '../course/program-file.js';
import type { Course } from '../grade/course-file.js';
import type { GradedProgram } from '../grade/start-problem.js';
import { loadAdapter } from '../program/adapters/load-adapter.js';
import { findProgramFolder, ownAdapterFile } from '../program/submission/program-folder.js';
import { contentHash, removeFolder } from '../program/submission/submission-files.js';
import { asReleased } from '../run/scenario/added-expectations.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { formatProblem } from '../yaml/problem.js';
import { migrateStageResults } from './compat/stages-of-0.2.0.js';
import { courseHashes } from './course-hashes.js';
import { judgeHash } from './judge-hash.js';
import {
  jsonHash,
  loadSavedGrading,
  type RunHashes,
  type SavedGrading,
  withoutTexts,
} from './saved-grading.js';
import type { StudentSubmission } from './uploads/find-submissions.js';
import { unpackSubmission } from './uploads/unpack-submission.js';

/**
 * The hash of the judge when a changed judge still required running all submissions again. It stays
 * a constant part of `runHash`, so that results that were saved then are still valid.
 */
const firstJudgeHash = '0dccaea0bd0726b414417799977d1543507641c384b69c72c5465ab4f549c4c8';

/** Titles and descriptions of scenarios, by path, as they were when `runHash` covered them. */
const formerTexts: Readonly<Record<string, { readonly title: string; readonly about?: string }>> =
  JSON.parse(readFileSync(join(projectFolder, 'packages/lab/former-scenario-texts.json'), 'utf8'));

/**
 * The scenarios with their former texts, as the first version hashed them. The ids depend on the
 * folder that the rubric names, so there is one list for each folder of the shipped scenarios.
 */
function withFormerTexts(scenarios: readonly NamedScenario[]): NamedScenario[][] {
  const folders = new Set(Object.keys(formerTexts).map(posix.dirname));
  return [...folders].map((folder) =>
    scenarios.map(({ id, scenario }) => ({
      id,
      scenario: { ...scenario, ...formerTexts[posix.join(folder, id)] },
    })),
  );
}

/** What is needed to run a submission. */
export interface RunnableSubmission extends GradedProgram, RunHashes {
  /** The hash of the code that gives the verdicts: the judge, or the stages of a course. */
  readonly judgeHash: string;
}

/** Why a submission cannot be run: it has no adapter, or there is another problem. */
export interface NotRunnable {
  readonly kind: 'no-adapter' | 'unreadable';
  readonly why: string;
}

/** One submission. */
export interface PreparedSubmission extends StudentSubmission {
  /** The folder of its report, which may not exist yet. */
  readonly reportFolder: string;
  /** The folder that it was unpacked into, or why it could not be. */
  readonly unpacked: Result<string, string>;
  runnable: Result<RunnableSubmission, NotRunnable>;
  saved: SavedGrading | undefined;
  /** Why the lab could not grade it this time. */
  problem?: string | undefined;
}

/** Settings for preparing a submission. */
export interface PrepareOptions {
  /** The folder of the class. */
  readonly folder: string;
  /** The folder of the class's reports. */
  readonly out: string;
  /** The adapter file for submissions that have none. */
  readonly adapterFile: string | undefined;
  readonly scenarios: readonly NamedScenario[];
  readonly course?: Course | undefined;
}

/** Unpacks a submission and finds its adapter. */
export async function prepareSubmission(
  submitted: StudentSubmission,
  options: PrepareOptions,
): Promise<PreparedSubmission> {
  const reportFolder = reportFolderOf(submitted, options.out);
  const unpacked = await unpackAgain(submitted, options);
  const runnable = await makeRunnable(submitted, unpacked, options);
  if (runnable.ok) {
    const former = submitted.formerFolders.map((name) => join(dirname(reportFolder), name));
    await adoptFormerReport(reportFolder, former, runnable.value);
  }
  const saved = runnable.ok ? loadSavedGrading(reportFolder, runnable.value) : undefined;
  return { ...submitted, reportFolder, unpacked, runnable, saved };
}

function reportFolderOf({ folderName }: StudentSubmission, out: string): string {
  return join(out, 'reports', folderName);
}

/** Reads the adapter again, since staff may have corrected or added it in the meantime. */
export async function reloadAdapter(
  prepared: PreparedSubmission,
  options: PrepareOptions,
): Promise<void> {
  const { runnable: before, reportFolder } = prepared;
  prepared.runnable = await makeRunnable(prepared, prepared.unpacked, options);
  const { runnable } = prepared;
  if (!runnable.ok || (before.ok && before.value.runHash === runnable.value.runHash)) return;
  prepared.saved = loadSavedGrading(reportFolder, runnable.value);
}

/** Renames the report folder that an earlier version created under another name. */
async function adoptFormerReport(
  reportFolder: string,
  former: readonly string[],
  hashes: RunHashes,
): Promise<void> {
  const isGraded = (folder: string) => loadSavedGrading(folder, hashes)?.graded !== undefined;
  if (isGraded(reportFolder) || !former.some(isGraded)) return;
  await removeFolder(reportFolder);
  // In the meantime another student with the same files may have taken it.
  const found = former.find(isGraded);
  if (found !== undefined) renamePath(found, reportFolder);
}

/** The adapter that staff has put beside a submission, named after the student or the file. */
function staffAdapterFor(
  { student, uploads }: StudentSubmission,
  folder: string,
): string | undefined {
  const names = readdirSync(folder);
  const files = uploads.map(({ path }) => basename(path).normalize('NFC'));
  const [name] = [student, ...files].flatMap(
    (wanted) => names.find((one) => one.normalize('NFC') === `${wanted}.yaml`) ?? [],
  );
  return name === undefined ? undefined : join(folder, name);
}

async function unpackAgain(
  { uploads, folderName }: StudentSubmission,
  { out }: PrepareOptions,
): Promise<Result<string, string>> {
  const unpackTo = join(out, 'submissions', folderName);
  try {
    await removeFolder(unpackTo);
  } catch (error) {
    return failure(`it cannot be unpacked again: ${(error as Error).message}`);
  }
  return unpackSubmission(uploads, unpackTo);
}

async function makeRunnable(
  submitted: StudentSubmission,
  unpacked: Result<string, string>,
  { folder, out, adapterFile, scenarios, course }: PrepareOptions,
): Promise<Result<RunnableSubmission, NotRunnable>> {
  const unreadable = (why: string) => failure<NotRunnable>({ kind: 'unreadable', why });
  if (!unpacked.ok) return unreadable(unpacked.error);
  try {
    if (course !== undefined) {
      const submission = await findCourseFolder(unpacked.value);
      const program = loadProgramFile(submission);
      if (!program.ok) return unreadable(program.error.map(formatProblem).join('\n'));
      const content = await contentHash(submission);
      migrateStageResults(reportFolderOf(submitted, out), content, course);
      const hashes = courseHashes(content, course);
      return success({ submission, adapter: undefined, ...hashes, earlierRunHashes: [] });
    }
    const staffAdapter = staffAdapterFor(submitted, folder);
    const ownAdapter =
      staffAdapter === undefined ? await ownAdapterFile(unpacked.value) : undefined;
    const file = staffAdapter ?? ownAdapter ?? adapterFile;
    if (file === undefined && (await followsContract(unpacked.value)))
      return unreadable("it follows the course's contract: name your course file with --rubric");
    if (file === undefined) return failure({ kind: 'no-adapter', why: 'it has no adapter' });
    const loaded = loadAdapter(file);
    if (!loaded.ok) return unreadable(loaded.error.map(formatProblem).join('\n'));
    const adapter = loaded.value;
    const root = ownAdapter === undefined ? unpacked.value : dirname(ownAdapter);
    const submission = await findProgramFolder(root, adapter);
    const content = await contentHash(submission);
    const hashOf = (hashed: readonly unknown[], described: unknown = adapter) =>
      jsonHash({ content, adapter: described, scenarios: hashed, judge: firstJudgeHash });
    const runHash = hashOf(scenarios.map(withoutTexts));
    // The adapters of the first version had no `examples`.
    const { examples, ...formerAdapter } = adapter;
    const adapters = Object.keys(examples).length === 0 ? [adapter, formerAdapter] : [adapter];
    const released = scenarios.map(asReleased);
    const forms = [scenarios, released, released.map(withoutTexts), ...withFormerTexts(released)];
    const hashes = forms.flatMap((hashed) =>
      adapters.map((described) => hashOf(hashed, described)),
    );
    const earlierRunHashes = [...new Set(hashes)];
    return success({ submission, adapter, runHash, earlierRunHashes, judgeHash });
  } catch (error) {
    return unreadable(`it cannot be read: ${(error as Error).message}`);
  }
}
