/**
 * The file that each part of a job writes into its folder, from which `lab merge` puts the parts
 * together. It says which part of which job it is, and has the part's results.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { type Shard, shardCountMax } from '@hearsay/runtime/cli/shard';
import * as z from 'zod';
import { type Rubric, stableName } from '../grade/rubric.js';
import { withShippedNames } from '../grade/shipped-names.js';
import { asReleased, withoutAdded } from '../run/scenario/added-expectations.js';
import { stagesHash } from './course-hashes.js';
import { replaceFile, withoutTexts } from './saved-grading.js';

const fileName = 'shard.json';

const fileSchema = z.object({
  command: z.enum(['grade-all', 'study', 'fuzz']),
  shard: z.object({ number: z.int().min(1), count: z.int().min(1).max(shardCountMax) }),
  job: z.record(z.string(), z.unknown()),
  results: z.unknown(),
});

/** The content of the file. */
export interface ShardFile<Job = Readonly<Record<string, unknown>>, Results = unknown> {
  /** The subcommand of `lab` that wrote it. */
  readonly command: z.infer<typeof fileSchema>['command'];
  readonly shard: Shard;
  /** What all parts have in common: the settings that determine the results. */
  readonly job: Job;
  readonly results: Results;
}

/** A file together with the folder that it was found in. */
type FoundShard<File = ShardFile> = File & { readonly folder: string };

/** All parts of one job, sorted by their numbers. */
export type FoundShards<File = ShardFile> = readonly [FoundShard<File>, ...FoundShard<File>[]];

/** Writes the file. Throws if that fails. */
export function writeShardFile<Job extends object, Results>(
  folder: string,
  file: ShardFile<Job, Results>,
): void {
  replaceFile(join(folder, fileName), `${JSON.stringify(file)}\n`);
}

/** Reads all parts of a job. The error names those that are missing, doubled or of another job. */
export function readShards(folders: readonly string[]): Result<FoundShards, string> {
  const found: FoundShard[] = [];
  for (const folder of folders) {
    const one = readShardFile(folder);
    if (!one.ok) return one;
    found.push(one.value);
  }
  const [first, ...others] = found;
  if (first === undefined) return failure('name the folders of all parts');
  for (const other of others) {
    const difference = differenceBetween(first, other);
    if (difference !== undefined) {
      return failure(`${first.folder} and ${other.folder} are not of one job: ${difference}`);
    }
  }
  const numbers = Array.from({ length: first.shard.count }, (_, index) => index + 1);
  const foldersOf = (number: number): string[] =>
    found.flatMap(({ shard, folder }) => (shard.number === number ? folder : []));
  const missing = numbers.filter((number) => foldersOf(number).length === 0);
  const problems = numbers
    .filter((number) => foldersOf(number).length > 1)
    .map((number) => `part ${number} is given twice: ${foldersOf(number).join(' and ')}`);
  if (missing.length > 0)
    problems.push(`of ${numbers.length} parts, these are missing: ${missing.join(', ')}`);
  if (problems.length > 0) return failure(problems.join('; '));
  const sorted = found.toSorted((a, b) => a.shard.number - b.shard.number);
  return success(sorted as [FoundShard, ...FoundShard[]]);
}

function readShardFile(folder: string): Result<FoundShard, string> {
  const text = attempt(() => readFileSync(join(folder, fileName), 'utf8'));
  if (text === undefined)
    return failure(`${folder} has no ${fileName}: name folders that were written with --shard`);
  try {
    const file = fileSchema.parse(JSON.parse(text));
    if (file.job.rubric) file.job.rubric = withShippedNames(file.job.rubric as Rubric);
    return success({ ...file, folder });
  } catch {
    return failure(`${join(folder, fileName)} is damaged: copy it again, or repeat this part`);
  }
}

/** A rubric stays the same when its items and scenarios are reworded or made more exact. */
function withoutWording({ title, items, scenarios, course }: Rubric): unknown {
  return {
    title,
    course: course && [course.edition, stagesHash(course)],
    items: items.map((item) => [stableName(item), item.points, withoutAdded(item).shownBy]),
    scenarios: scenarios.map(asReleased).map(withoutTexts),
  };
}

/** What distinguishes two jobs: `rng is 1 and 7`; undefined if they are the same. */
function differenceBetween(a: FoundShard, b: FoundShard): string | undefined {
  const [one, other] = [a, b].map(
    ({ command, shard, job }): Readonly<Record<string, unknown>> => ({
      command,
      'number of parts': shard.count,
      ...job,
      rubric: job.rubric && withoutWording(job.rubric as Rubric),
    }),
  );
  const keys = Object.keys({ ...one, ...other });
  const key = keys.find((name) => !isDeepStrictEqual(one?.[name], other?.[name]));
  if (key === undefined) return undefined;
  const [first, second] = [one?.[key], other?.[key]];
  if (Array.isArray(first) && Array.isArray(second)) {
    const lone = [...first, ...second].find(
      (item) => !first.includes(item) || !second.includes(item),
    );
    return `only one has \`${escapeControlCharacters(String(lone))}\` among the ${key}`;
  }
  const isText = [first, second].every((value) => typeof value !== 'object' || value === null);
  return isText ? `${key} is ${first} and ${second}` : `each has another ${key}`;
}
