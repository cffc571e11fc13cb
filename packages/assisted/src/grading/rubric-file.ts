/**
 * Reads rubrics: the items that one edition of the assignment requires, and their points. Several
 * rubrics can weigh the same scenarios differently. This schema defines `rubrics/*.yaml`, and its
 * descriptions are the reference in docs/reference/scenario-files.md.
 */

import { basename, dirname, join, resolve } from 'node:path';
import { failure, success } from '@hearsay/common/result';
import { pointsMax } from '@hearsay/grader/grade/points';
import {
  isNamed,
  isSameName,
  type Rubric,
  type RubricItem,
  stableName,
} from '@hearsay/grader/grade/rubric';
import type { Checked, Problem } from '@hearsay/grader/yaml/problem';
import { readYamlFile } from '@hearsay/grader/yaml/yaml-file';
import * as z from 'zod';
import { loadScenario, type NamedScenario } from '../run/scenario/load-scenarios.js';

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

/** A rubric with all scenarios that it needs. */
export interface ScenarioRubric extends Rubric {
  readonly scenarios: readonly NamedScenario[];
}

/** Reads a rubric and its scenarios. */
export function loadRubric(file: string): Checked<ScenarioRubric> {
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
  const inUse = formerly.find((name) =>
    others.some((other) => isSameName(stableName(other), name)),
  );
  return inUse && `\`${inUse}\` still names another item: give that item a new \`id\``;
}

/** The items with points and the named advice, with only the scenarios that show these. */
export function countedPart(
  rubric: ScenarioRubric,
  advice: readonly string[] = [],
): ScenarioRubric {
  const items = rubric.items.filter(({ item, points }) => points > 0 || advice.includes(item));
  const needed = scenarioIdsOf(items);
  return { ...rubric, items, scenarios: rubric.scenarios.filter(({ id }) => needed.has(id)) };
}
