/**
 * Splits work over several machines: `--shard 3/20` does the third of twenty parts. Any scheduler
 * can start the parts, since they need nothing from one another.
 */

import { option, unset } from '@hearsay/common/options/builders';
import { failure, type Result, success } from '@hearsay/common/result';

/** One part of a job. */
export interface Shard {
  /** From 1 to `count`. */
  readonly number: number;
  readonly count: number;
}

export const shardCountMax = 10_000;

export const shardOption = option('--shard K/N', unset('everything'), parseShard, {
  help: 'do only part K of N; `lab merge` puts the parts together',
});

function parseShard(text: string): Result<Shard, string> {
  const [, number = 0, count = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (number >= 1 && number <= count && count <= shardCountMax) return success({ number, count });
  const range =
    number === 0 && count > 0 ? `Parts count from 1: use 1/${count} to ${count}/${count}` : '';
  return failure(`${range || 'Use a part and the number of parts, like 3/20'}.`);
}

/**
 * The items of one part. Neighbors go to different parts, so parts are about equal if neighbors
 * are. Without a shard, all items.
 */
export function itemsOfShard<T>(items: readonly T[], shard: Shard | undefined): readonly T[] {
  if (shard === undefined) return items;
  return items.filter((_, index) => index % shard.count === shard.number - 1);
}

/** The opposite of {@link itemsOfShard}: all items in their order, from those of each part. */
export function joinShards<T>(parts: readonly (readonly T[])[]): readonly T[] {
  const rounds = Math.max(0, ...parts.map((part) => part.length));
  return Array.from({ length: rounds }, (_, round) =>
    parts.flatMap((part) => part.slice(round, round + 1)),
  ).flat();
}

/** The folder for the results of a part, if none is given: `runs/study-loss-3-of-20`. */
export function shardFolder(job: string, { number, count }: Shard): string {
  return `runs/${job}-${number}-of-${count}`;
}

/** What a command says when it has done a part. */
export function shardLine({ number, count }: Shard, folder: string): string {
  return `part ${number} of ${count} for \`lab merge\`: ${folder}`;
}
