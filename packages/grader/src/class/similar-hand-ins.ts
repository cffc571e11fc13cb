/**
 * Finds the hand-ins of a class that are nearly the same. Only staff is told, and no points change.
 * Pairs with a common member form one group, so that 30 copies do not fill 435 lines.
 */

import { escapeName } from '@hearsay/common/control-characters';

/** The share of the smaller hand-in that the other one has too, so that padding hides no copy. */
const similarShare = 0.5;
/** This is about 20 lines. Students who have only begun can share fewer by chance. */
const sharedPrintsMin = 200;

export interface Similarity {
  /** Hand-ins that are nearly the same have the same number. */
  readonly group: number;
  /** How much the hand-in has in common with the most similar one. */
  readonly percent: number;
}

/**
 * @param all the fingerprints of each hand-in. The result has the same order.
 * @param teams of the hand-ins, since partners have the same code.
 */
export function similaritiesOf(
  all: readonly (readonly number[])[],
  teams: readonly (string | undefined)[] = [],
): (Similarity | undefined)[] {
  const handIns = all.map(({ length }, group) => ({ size: length, group, percent: 0 }));
  const owners = new Map<number, number[]>();
  for (const [index, one] of handIns.entries()) {
    const counts = new Uint32Array(index);
    for (const print of all[index] ?? []) {
      const earlier = owners.get(print) ?? [];
      for (const owner of earlier) counts[owner] = (counts[owner] ?? 0) + 1;
      earlier.push(index);
      owners.set(print, earlier);
    }
    const joined = new Set<number>();
    for (const [owner, other] of handIns.slice(0, index).entries()) {
      if (teams[index] !== undefined && teams[index] === teams[owner]) continue;
      const shared = counts[owner] ?? 0;
      const share = shared / Math.min(one.size, other.size);
      if (shared < sharedPrintsMin || share < similarShare) continue;
      joined.add(other.group);
      for (const member of [one, other])
        member.percent = Math.max(member.percent, Math.floor(100 * share));
    }
    for (const other of handIns) if (joined.has(other.group)) other.group = one.group;
  }
  return handIns.map(({ group, percent }) => (percent > 0 ? { group, percent } : undefined));
}

export interface ComparedStudent {
  readonly student: string;
  /** It is for staff alone, so it is in no report and in no table for a platform. */
  readonly similarity?: Similarity;
}

/** A line for each pair or larger group, the most similar first. */
export function similarGroupLines(rows: readonly ComparedStudent[]): string[] {
  const similar = rows
    .flatMap(({ student, similarity }) => (similarity ? { student, ...similarity } : []))
    .sort((a, b) => b.percent - a.percent);
  return [...Map.groupBy(similar, ({ group }) => group).values()].map((members) => {
    const range = [...new Set([members.at(-1)?.percent, members[0]?.percent])].join(' to ');
    const count = members.length > 2 ? `, ${members.length} hand-ins` : '';
    const names = members.map(({ student }) => escapeName(student)).join(' · ');
    return `${range} % in common${count}: ${names}`;
  });
}
