/** Finds the items of a stored correction that names an item which was renamed or split since. */

import { isNamed, type RubricItem, stableName, wasNamed, worthOf } from '../rubric.js';

interface ReadingContext {
  /** The names of the student's corrections. */
  readonly siblings: readonly string[];
  /** The corrections of the whole file. */
  readonly all: readonly (readonly [string, { readonly points: number }])[];
  /** The student's row of the first version's marks. */
  readonly marks: Readonly<Record<string, string>> | undefined;
}

/**
 * The items that a correction decides. The name of an item that was split stands for all its parts.
 * If one part kept the title after the split, the title can also mean that part alone, and the file
 * or the earlier marks have to show which is meant.
 */
export function readingOf(
  name: string,
  points: number,
  items: readonly RubricItem[],
  { siblings, all, marks }: ReadingContext,
): { readonly parts: readonly RubricItem[]; readonly doubt?: string } {
  const former = items.filter((item) => wasNamed(item, name));
  const current =
    items.findLast((item) => isNamed(item, name)) ?? (former.length === 1 ? former[0] : undefined);
  if (current === undefined) return { parts: former };
  // Only the oldest title of an item is from before the split.
  const isOldest = wasNamed({ ...current, formerly: current.formerly?.slice(0, 1) }, name);
  const isSplitOff = ({ splitFrom }: RubricItem) =>
    splitFrom !== undefined && splitFrom === current.id && isOldest;
  const others = items.filter(
    (item) => item !== current && (former.includes(item) || isSplitOff(item)),
  );
  const isDecided = (item: RubricItem) =>
    siblings.some((other) => isNamed(item, other) || (isSplitOff(item) && wasNamed(item, other)));
  if (others.every(isDecided)) return { parts: [current] };
  const whole = [current, ...others];
  if (points > current.points) return { parts: whole };
  // One correction with more points than the part has shows that the file is older than the split.
  const isOlder = all.some(([other, one]) => other === name && one.points > current.points);
  const wasMarkedWhole = [current.item, ...(current.formerly ?? [])].some(
    (title) => marks?.[`${title} (${worthOf(whole)})`] === `${points}`,
  );
  const parts = isOlder || wasMarkedWhole ? whole : [current];
  const rest = others.map((item) => `\`${stableName(item)}\``).join(' and ');
  const doubt =
    `this item had ${worthOf(whole)} points before ${rest} was split off, and has ` +
    `${current.points} now. The grader reads the correction as ${points} of ${worthOf(parts)}. ` +
    `Replace the title by \`${stableName(current)}\`; if you mean ${points} of ` +
    `${worthOf(whole)}, also give ${rest} 0 points`;
  return { parts, doubt };
}
