/**
 * Writes what `lab merge` needs of a part of a class, and puts the parts together: the folder is
 * then the same as if one machine had graded the class.
 */
import { existsSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import { failure, type Result, success } from '@hearsay/common/result';
import { joinShards, type Shard } from '@hearsay/runtime/cli/shard';
import { withSlashes } from '@hearsay/runtime/system/files';
import { fingerprintsVersion } from '../course/fingerprints.js';
import { type Corrections, correctionsOf } from '../grade/corrections.js';
import type { Correction } from '../grade/grade.js';
import type { GradingMethod } from '../grade/grading-method.js';
import type { Rubric } from '../grade/rubric.js';
import { isInside, removeFolder } from '../program/submission/submission-files.js';
import type { GradingSetup } from '../report/grading-setup.js';
import { type OverviewOptions, rowFor, writeOverview } from './class-overview.js';
import { updateGrade } from './grade-submission.js';
import type { ClassFacts, HandInFacts } from './hand-in-facts.js';
import type { ClassRow } from './marks-table.js';
import { upgradePoints } from './migrations/former-points.js';
import type { PreparedSubmission } from './prepared-submission.js';
import { loadSavedGrading } from './saved-grading.js';
import { type FoundShards, type ShardFile, writeShardFile } from './shard-file.js';
import { similaritiesOf } from './similar-hand-ins.js';

/** A submission as the file has it. The paths in the folder of the reports are relative to it. */
interface ShardSubmission
  extends Pick<
    PreparedSubmission,
    'student' | 'aliases' | 'folderName' | 'otherAttempts' | 'runnable' | 'problem'
  > {
  readonly isGraded: boolean;
  /** A stored file may lack these two, and the fingerprints. */
  readonly handIn?: HandInFacts['handIn'];
  readonly outdated?: HandInFacts['outdated'];
  /** The machine that merges may not have the hand-ins. */
  readonly fingerprints?: { readonly version: number; readonly hashes: readonly number[] };
  /** The decisions of staff that were applied, by item. */
  readonly corrections: readonly (readonly [string, Correction])[];
}

/** What a part of a class writes for `lab merge`. */
export type ClassShard = ShardFile<
  {
    readonly class: string;
    readonly rubric: GradingSetup['rubric'];
    /** All students of the class. */
    readonly students: readonly string[];
  },
  readonly ShardSubmission[]
>;

/** A part of a class that is graded. */
export interface ClassPart {
  readonly shard: Shard;
  /** All students of the class. */
  readonly students: readonly string[];
}

/** Writes the file of a part. */
export function writeClassShard(
  submissions: readonly PreparedSubmission[],
  { shard, students }: ClassPart,
  { out, title, facts, setup: { rubric, corrections } }: OverviewOptions,
): void {
  const results = submissions.map((one): ShardSubmission => {
    const { student, aliases, folderName, otherAttempts, runnable, problem, saved } = one;
    return {
      student,
      aliases,
      folderName,
      otherAttempts,
      runnable: withSubmissionFolder(runnable, (folder) =>
        isInside(out, folder) ? withSlashes(relative(out, folder)) : folder,
      ),
      problem,
      fingerprints: { version: fingerprintsVersion, hashes: one.fingerprints },
      isGraded: saved?.graded !== undefined,
      handIn: facts?.get(student)?.handIn,
      outdated: facts?.get(student)?.outdated,
      corrections: [...correctionsOf(corrections, student)],
    };
  });
  const job = { class: title, rubric, students };
  writeShardFile(out, { command: 'grade-all', shard, job, results } satisfies ClassShard);
}

function withSubmissionFolder(
  runnable: PreparedSubmission['runnable'],
  change: (folder: string) => string,
): PreparedSubmission['runnable'] {
  if (!runnable.ok) return runnable;
  return success({ ...runnable.value, submission: change(runnable.value.submission) });
}

/** Names the parts that were interrupted, whose last submissions are not graded yet. */
export function unfinishedLines(shards: readonly ClassShard[]): string[] {
  return shards.flatMap(({ shard, results }) => {
    const left = results.filter(
      ({ runnable, isGraded, problem }) => runnable.ok && !isGraded && problem === undefined,
    ).length;
    if (left === 0) return [];
    return `part ${shard.number} is not finished: ${pluralize(left, 'submission')} not graded yet`;
  });
}

function storedFingerprints({ fingerprints }: ShardSubmission): readonly number[] | undefined {
  return fingerprints?.version === fingerprintsVersion ? fingerprints.hashes : undefined;
}

/** Names the parts whose hand-ins cannot be compared with others. */
export function uncomparedLines(shards: readonly ClassShard[]): string[] {
  const fix = 'to compare its hand-ins with the others, repeat its grade-all';
  return shards
    .filter(({ results }) => !results.every(storedFingerprints))
    .map(({ shard }) => `part ${shard.number} is from another version: ${fix}`);
}

/**
 * Puts all parts of a class together in `out`, and returns the rows. If a part is not complete, it
 * writes nothing and returns an error.
 *
 * @param corrections by default those that the parts have applied.
 */
export async function mergeClass(
  shards: FoundShards<ClassShard>,
  out: string,
  method: GradingMethod,
  corrections?: Corrections,
  facts?: ClassFacts,
): Promise<Result<readonly ClassRow[], string>> {
  const [first] = shards;
  for (const { folder, results } of shards) {
    // A submission may have changed the file, and folders are replaced below.
    const strange = results.find(({ folderName }) => !/^[\w-]+$/.test(folderName));
    if (strange !== undefined)
      return failure(`${folder} has a submission with a wrong folder name`);
    const lost = results.find(
      ({ isGraded, folderName }) => isGraded && !existsSync(join(folder, 'reports', folderName)),
    );
    if (lost === undefined) continue;
    return failure(`${join(folder, 'reports', lost.folderName)} is missing: copy the whole folder`);
  }
  const all = joinShards(
    shards.map(({ results, folder }) => results.map((one) => ({ ...one, folder }))),
  );
  const { rubric } = first.job;
  const setup = { rubric, method, corrections: corrections ?? appliedCorrections(shards, rubric) };
  const rows: ClassRow[] = [];
  const similarities = similaritiesOf(
    all.map((one) => storedFingerprints(one) ?? []),
    all.map(({ student }) => facts?.get(student)?.team),
  );
  for (const [index, { folder, ...one }] of all.entries()) {
    for (const kind of ['reports', 'submissions']) {
      await replaceBy(join(folder, kind, one.folderName), join(out, kind, one.folderName));
    }
    const reportFolder = join(out, 'reports', one.folderName);
    const runnable = withSubmissionFolder(one.runnable, (path) => resolve(out, path));
    const stored = runnable.ok ? loadSavedGrading(reportFolder, runnable.value.runHash) : undefined;
    const saved = upgradePoints(stored, one.student, setup);
    const updated =
      runnable.ok && saved
        ? await updateGrade({ ...one, reportFolder }, runnable.value, setup, saved)
        : saved;
    rows.push(rowFor({ ...one, runnable, saved: updated }, { setup, facts }, similarities[index]));
  }
  writeOverview(rows, { out, title: first.job.class, setup });
  return success(rows);
}

/** The corrections of all parts, by the titles of `rubric`. A part may have other titles. */
export function appliedCorrections(shards: readonly ClassShard[], { items }: Rubric): Corrections {
  const applied = shards.flatMap(({ job, results }) => {
    const titles = new Map(job.rubric.items.map(({ item }, index) => [item, items[index]?.item]));
    return results.map(({ student, corrections }) => {
      const retitled = corrections.map(
        ([title, one]) => [titles.get(title) ?? title, one] as const,
      );
      return [student, new Map(retitled)] as const;
    });
  });
  return new Map(applied);
}

/** Replaces a folder by a copy of another, which may not exist. */
async function replaceBy(from: string, to: string): Promise<void> {
  await removeFolder(to);
  if (existsSync(from)) await cp(from, to, { recursive: true, verbatimSymlinks: true });
}
