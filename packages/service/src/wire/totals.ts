/** Counts the messages of a stream by topic, so that a gap can leave out the other topics. */

/**
 * The number of messages on each topic, where `''` stands for no topic. The totals of a stream have
 * only its first `countedTopicsMax` topics, so their sum can be less than the number of messages.
 */
export type Totals = Map<string, number>;

export type Counts = Iterable<readonly [topic: string, count: number]>;

export function add(totals: Totals, topic: string, number: number): void {
  const sum = (totals.get(topic) ?? 0) + number;
  if (sum === 0) totals.delete(topic);
  else totals.set(topic, sum);
}

/** Topics that are not counted stay so. */
export function subtract(totals: Totals, part: Counts): void {
  for (const [topic, number] of part) if (totals.has(topic)) add(totals, topic, -number);
}

export function sumOf(totals: Counts): number {
  return [...totals].reduce((sum, [, number]) => sum + number, 0);
}

/**
 * The messages between two positions, with a zero for each counted topic that has none. The totals
 * come from a neighbor, so they count only if they agree with the number of messages.
 */
export function difference(after: Totals | undefined, before: Totals | undefined, count: number) {
  if (after === undefined || before === undefined) return undefined;
  const between = new Map(after);
  for (const [topic, number] of before) between.set(topic, (after.get(topic) ?? 0) - number);
  const isSound = between.values().every((one) => one >= 0) && sumOf(between) <= count;
  return isSound ? between : undefined;
}
