/** Reads the parts of a job for `lab merge`, and checks that they belong together. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ScenarioRubric } from '@hearsay/assisted/grading/rubric-file';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import {
  type FoundShard,
  type FoundShards,
  shardFileName,
  shardFileSchema,
} from '@hearsay/grader/class/shard-file';
import { comparableRubric, upgradeShard } from './migrations/stored-shard.js';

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
  const text = attempt(() => readFileSync(join(folder, shardFileName), 'utf8'));
  if (text === undefined)
    return failure(
      `${folder} has no ${shardFileName}: name folders that were written with --shard`,
    );
  try {
    return success(upgradeShard({ ...shardFileSchema.parse(JSON.parse(text)), folder }));
  } catch {
    return failure(`${join(folder, shardFileName)} is damaged: copy it again, or repeat this part`);
  }
}

/** What distinguishes two jobs: `rng is 1 and 7`; undefined if they are the same. */
function differenceBetween(a: FoundShard, b: FoundShard): string | undefined {
  const [one, other] = [a, b].map(
    ({ command, shard, job }): Readonly<Record<string, unknown>> => ({
      command,
      'number of parts': shard.count,
      ...job,
      rubric: job.rubric && comparableRubric(job.rubric as ScenarioRubric),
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
