/**
 * The file that each part of a job writes into its folder, from which `lab merge` puts the parts
 * together. It says which part of which job it is, and has the part's results.
 */

import { join } from 'node:path';
import { type Shard, shardCountMax } from '@hearsay/runtime/cli/shard';
import * as z from 'zod';
import { replaceFile } from './saved-grading.js';

export const shardFileName = 'shard.json';

export const shardFileSchema = z.object({
  command: z.enum(['grade-all', 'study', 'fuzz']),
  shard: z.object({ number: z.int().min(1), count: z.int().min(1).max(shardCountMax) }),
  job: z.record(z.string(), z.unknown()),
  results: z.unknown(),
});

/** The content of the file. */
export interface ShardFile<Job = Readonly<Record<string, unknown>>, Results = unknown> {
  /** The subcommand of `lab` that wrote it. */
  readonly command: z.infer<typeof shardFileSchema>['command'];
  readonly shard: Shard;
  /** What all parts have in common: the settings that determine the results. */
  readonly job: Job;
  readonly results: Results;
}

/** A file together with the folder that it was found in. */
export type FoundShard<File = ShardFile> = File & { readonly folder: string };

/** All parts of one job, sorted by their numbers. */
export type FoundShards<File = ShardFile> = readonly [FoundShard<File>, ...FoundShard<File>[]];

/** Writes the file. Throws if that fails. */
export function writeShardFile<Job extends object, Results>(
  folder: string,
  file: ShardFile<Job, Results>,
): void {
  replaceFile(join(folder, shardFileName), `${JSON.stringify(file)}\n`);
}
