/** The items of a grade and their points, which a course file or a rubric file defines. */

import { success } from '@hearsay/common/result';
import type { Checked } from '../yaml/problem.js';
import { type Course, loadCourse } from './course-file.js';
import { normalizeName } from './student-lookup.js';

/** One requirement; without points it is advice. */
export interface RubricItem {
  readonly id?: string | undefined;
  /** Earlier titles and ids. A name that several items share is that of an item that was split. */
  readonly formerly?: readonly string[] | undefined;
  /** The id of the item that this one was a part of, when that item had an earlier title. */
  readonly splitFrom?: string | undefined;
  /** Whether it is a hidden stage of a course. */
  readonly isHidden?: boolean;
  /** No program is tested for such an item, so it is open until a correction gives its points. */
  readonly isMarkedByStaff?: true;
  /** The title. */
  readonly item: string;
  readonly points: number;
  /** `scenario/expectation` */
  readonly shownBy: readonly string[];
}

/** It is plain data, which a shard file stores. */
export interface Rubric {
  readonly title: string;
  readonly items: readonly RubricItem[];
  /** The rubric of a course has an item for each stage, followed by those that staff marks. */
  readonly course?: Course;
}

export function loadCourseRubric(file: string): Checked<Rubric> {
  const loaded = loadCourse(file);
  if (!loaded.ok) return loaded;
  const course = loaded.value;
  const stages = course.stages.map(({ id, title, points, isHidden }) => ({
    isHidden,
    id,
    item: title,
    points,
    shownBy: [`${id}/passes`],
  }));
  const marked = (course.items ?? []).map(({ id, title, points }): RubricItem => {
    return { id, item: title, points, shownBy: [], isMarkedByStaff: true };
  });
  return success({
    title: `${course.title}, edition ${course.edition}`,
    items: [...stages, ...marked],
    course,
  });
}

/** The name by which corrections should call an item. */
export function stableName({ id, item }: RubricItem): string {
  return id ?? item;
}

/** Whether this is the item's id or its title. */
export function isNamed(item: RubricItem, name: string): boolean {
  return isSameName(stableName(item), name) || isSameName(item.item, name);
}

/** Whether this is one of the item's earlier names. */
export function wasNamed({ formerly = [] }: RubricItem, name: string): boolean {
  return formerly.some((former) => isSameName(former, name));
}

export function isSameName(name: string, other: string): boolean {
  return normalizeName(name) === normalizeName(other);
}

/** The items with only those fields that decide their points. */
export function withoutIds(items: readonly RubricItem[]): RubricItem[] {
  return items.map(({ item, points, shownBy }) => ({ item, points, shownBy }));
}

/** The expectations that cost points, as `scenario/expectation`. */
export function scoredExpectations({ items }: Rubric): ReadonlySet<string> {
  return new Set(items.flatMap(({ points, shownBy }) => (points > 0 ? shownBy : [])));
}

export function worthOf(items: readonly RubricItem[]): number {
  // Fewer digits drop the rounding errors of the sum.
  return Number(items.reduce((sum, { points }) => sum + points, 0).toPrecision(15));
}

/** @param isLeftOut gets a reference of the form `scenario/expectation`. */
export function withoutExpectations(
  items: readonly RubricItem[],
  isLeftOut: (reference: string) => boolean,
): RubricItem[] {
  return items.map((item) => ({ ...item, shownBy: item.shownBy.filter((one) => !isLeftOut(one)) }));
}
