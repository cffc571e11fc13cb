/**
 * Reads rubrics: the items that one edition of the assignment requires, and their points. Several
 * rubrics can weigh the same scenarios differently. This schema defines `rubrics/*.yaml`, and its
 * descriptions are the reference in docs/reference/scenario-files.md.
 */

import { basename, dirname, join, resolve } from 'node:path';
import { failure, success } from '@hearsay/common/result';
import * as z from 'zod';
import { loadScenario, type NamedScenario } from '../run/scenario/load-scenarios.js';
import { pointsMax } from '../run/scenario/scenario.js';
import type { Checked, Problem } from '../yaml/problem.js';
import { readYamlFile } from '../yaml/yaml-file.js';
import { type Course, isCourseFile, loadCourse } from './course-file.js';
import { normalizeName } from './student-lookup.js';

const text = z.string().min(1);
const references = z
  .array(
    z.string().regex(/^[\w-]+(\/[\w-]+)+$/, 'write SCENARIO/EXPECTATION, like gossip/gossip-count'),
  )
  .min(1);

const names = {
  id: text.optional().describe("the item's name in corrections"),
  formerly: z
    .array(text)
    .optional()
    .describe('earlier titles or ids, which corrections may still use'),
};

export const rubricSchema = z.strictObject({
  title: text.describe("the rubric's name in reports"),
  scenarios: text.default('../scenarios').describe("the scenarios' folder, relative to this file"),
  items: z
    .array(
      z.strictObject({
        ...names,
        item: text.describe('the title that students read'),
        points: z
          .number()
          .positive()
          .max(pointsMax)
          .describe('the points, earned or lost as a whole'),
        'split-from': text
          .optional()
          .describe("a key for Hearsay's own rubrics only. To split an item, use `formerly`"),
        'shown-by': references.describe('the expectations that must all be met'),
      }),
    )
    .min(1)
    .describe('the requirements'),
  advice: z
    .array(
      z.strictObject({
        ...names,
        item: text.describe('the suggestion that students read'),
        'shown-by': references.describe('the expectations that test the suggestion'),
      }),
    )
    .default([])
    .describe('suggestions, written like items without points'),
});

/** One requirement; without points it is advice. */
export interface RubricItem {
  readonly id?: string | undefined;
  /** Earlier titles and ids. A name that several items share is that of an item that was split. */
  readonly formerly?: readonly string[] | undefined;
  /** The id of the item that this one was a part of, when that item had an earlier title. */
  readonly splitFrom?: string | undefined;
  /** Whether it is a hidden stage of a course. */
  readonly isHidden?: boolean;
  /** The title. */
  readonly item: string;
  readonly points: number;
  /** `scenario/expectation` */
  readonly shownBy: readonly string[];
}

/** A rubric with all scenarios that it needs. */
export interface Rubric {
  readonly title: string;
  readonly items: readonly RubricItem[];
  readonly scenarios: readonly NamedScenario[];
  /** The rubric of a course has an item for each stage, and no scenarios. */
  readonly course?: Course;
}

/** Reads a rubric and its scenarios, or a course file. */
export function loadRubric(file: string): Checked<Rubric> {
  if (isCourseFile(file)) return loadCourseRubric(file);
  const document = readYamlFile(file, rubricSchema);
  if (!document.ok) return document;
  const { value, problemAt } = document.value;
  const folder = resolve(dirname(file), value.scenarios);
  const items = itemsOf(value);
  const scenarios: NamedScenario[] = [];
  const problems: Problem[] = [];
  for (const id of scenarioIdsOf(items)) {
    const loaded = loadScenario(join(folder, `${id}.yaml`));
    if (loaded.ok) scenarios.push({ ...loaded.value, id });
    else problems.push(...loaded.error);
  }
  for (const [index, item] of items.entries()) {
    const path = item.points > 0 ? ['items', index] : ['advice', index - value.items.length];
    for (const reference of item.shownBy) {
      const [id, name] = [dirname(reference), basename(reference)];
      const steps = scenarios.find((one) => one.id === id)?.scenario.steps;
      if (steps?.every((step) => (step.name ?? step.expect) !== name))
        problems.push(problemAt([...path, 'shown-by'], `${id}.yaml expects no \`${name}\``));
    }
    const fix = nameConflict(item, items.toSpliced(index, 1));
    if (fix !== undefined) problems.push(problemAt(path, fix));
  }
  return problems.length > 0
    ? failure(problems)
    : success({ title: value.title, items, scenarios });
}

function loadCourseRubric(file: string): Checked<Rubric> {
  const loaded = loadCourse(file);
  if (!loaded.ok) return loaded;
  const course = loaded.value;
  const items = course.stages.map(({ id, title, points, isHidden }) => ({
    isHidden,
    id,
    item: title,
    points,
    shownBy: [`${id}/passes`],
  }));
  return success({
    title: `${course.title}, edition ${course.edition}`,
    items,
    scenarios: [],
    course,
  });
}

function scenarioIdsOf(items: readonly RubricItem[]): Set<string> {
  return new Set(items.flatMap(({ shownBy }) => shownBy.map(dirname)));
}

/** The items of a rubric's file, followed by its advice. */
export function itemsOf({ items, advice }: z.output<typeof rubricSchema>): RubricItem[] {
  const all: typeof items = [...items, ...advice.map((item) => ({ ...item, points: 0 }))];
  return all.map(({ 'shown-by': shownBy, 'split-from': splitFrom, ...item }) => ({
    ...item,
    shownBy,
    ...(splitFrom !== undefined && { splitFrom }),
  }));
}

/** Says why a correction could not tell an item from the others; undefined if it can. */
function nameConflict(
  { id, item, formerly = [], splitFrom }: RubricItem,
  others: readonly RubricItem[],
): string | undefined {
  if (splitFrom !== undefined && !others.some((other) => other.id === splitFrom))
    return `no other item has the id \`${splitFrom}\`: correct \`split-from\``;
  const own = id === undefined ? [] : [id, item];
  const shared = own.find((name) => others.some((other) => isNamed(other, name)));
  if (shared !== undefined) return `another item is also called \`${shared}\`: rename one of them`;
  const inUse = formerly.find((name) => others.some((other) => isSame(stableName(other), name)));
  return inUse && `\`${inUse}\` still names another item: give that item a new \`id\``;
}

/** The name by which corrections should call an item. */
export function stableName({ id, item }: RubricItem): string {
  return id ?? item;
}

/** Whether this is the item's id or its title. */
export function isNamed(item: RubricItem, name: string): boolean {
  return isSame(stableName(item), name) || isSame(item.item, name);
}

/** Whether this is one of the item's earlier names. */
export function wasNamed({ formerly = [] }: RubricItem, name: string): boolean {
  return formerly.some((former) => isSame(former, name));
}

function isSame(name: string, other: string): boolean {
  return normalizeName(name) === normalizeName(other);
}

/** The items as versions without ids stored and hashed them. */
export function withoutIds(items: readonly RubricItem[]): RubricItem[] {
  return items.map(({ item, points, shownBy }) => ({ item, points, shownBy }));
}

/** The expectations that cost points, as `scenario/expectation`. */
export function scoredExpectations({ items }: Rubric): ReadonlySet<string> {
  return new Set(items.flatMap(({ points, shownBy }) => (points > 0 ? shownBy : [])));
}

/** The items with points and the named advice, with only the scenarios that show these. */
export function countedPart(rubric: Rubric, advice: readonly string[] = []): Rubric {
  const items = rubric.items.filter(({ item, points }) => points > 0 || advice.includes(item));
  const needed = scenarioIdsOf(items);
  return { ...rubric, items, scenarios: rubric.scenarios.filter(({ id }) => needed.has(id)) };
}
