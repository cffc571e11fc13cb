/** Counts the runs in which each excuse has decided a verdict. */
import { type Excuse, excuses } from '../properties/excuses.js';

export type ExcuseCounts = Readonly<Partial<Record<Excuse, number>>>;

/**
 * The sum names every excuse, so that it also shows those that have never applied. A stored part
 * keeps its counts of excuses that no longer exist.
 */
export function sumOfCounts(parts: readonly (ExcuseCounts | undefined)[]): ExcuseCounts {
  const sumOf = (name: Excuse) => parts.reduce((sum, part) => sum + (part?.[name] ?? 0), 0);
  const names = Object.keys(Object.assign({}, excuses, ...parts)) as Excuse[];
  return Object.fromEntries(names.map((name) => [name, sumOf(name)]));
}

/** A table with the most frequent excuse first. It is empty if no excuse has applied. */
export function excuseLines(counts: ExcuseCounts, runs: number): string[] {
  const rows = Object.entries(counts).sort(([, a], [, b]) => b - a);
  const used = rows.filter(([, count]) => count > 0);
  if (used.length === 0) return [];
  const width = Math.max(...rows.map(([name]) => name.length));
  const line = (name: string, count: string, share: string) =>
    `${name.padEnd(width)}${count.padStart(8)}${share.padStart(9)}`;
  const shareOf = (count: number) => `${((100 * count) / runs).toFixed(1)} %`;
  const unused = rows.slice(used.length).map(([name]) => name);
  return [
    line('excuse', 'runs', 'share'),
    ...used.map(([name, count]) => line(name, `${count}`, shareOf(count))),
    ...(unused.length > 0 ? [`not needed: ${unused.join(', ')}`] : []),
  ];
}
