/**
 * Older copies of the rubrics in `rubrics/` have no ids and other titles. Such copies are in shard
 * files and in the folders of staff. This file lets today's names find their items.
 */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isNamed, type Rubric, type RubricItem, wasNamed } from '@hearsay/grader/grade/rubric';
import { readYamlFile } from '@hearsay/grader/yaml/yaml-file';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { itemsOf, rubricSchema, type ScenarioRubric } from '../grading/rubric-file.js';

/** The items of each rubric that comes with the grader. */
function readShippedItems(): RubricItem[][] {
  const folder = join(projectFolder, 'rubrics');
  return readdirSync(folder).map((name) => {
    const document = readYamlFile(join(folder, name), rubricSchema);
    return document.ok ? itemsOf(document.value.value) : [];
  });
}

function isCopyOf(shipped: RubricItem, { id = shipped.id, item }: RubricItem): boolean {
  return id === shipped.id && (isNamed(shipped, item) || wasNamed(shipped, item));
}

/** Adds today's ids and titles to a stored copy of a shipped rubric, which keeps its own titles. */
export function withShippedNames(stored: ScenarioRubric): ScenarioRubric {
  for (const shipped of readShippedItems()) {
    const items = shipped.flatMap((today, index) => {
      const copy = stored.items[index];
      if (copy === undefined || !isCopyOf(today, copy)) return [];
      // Today's item may have more expectations than the stored reports have.
      const { item, points, shownBy } = copy;
      if (points !== today.points || shownBy.some((one) => !today.shownBy.includes(one))) return [];
      const added = item === today.item ? [] : [today.item];
      return { ...today, item, shownBy, formerly: [...(today.formerly ?? []), ...added] };
    });
    if (items.length === shipped.length && items.length === stored.items.length)
      return { ...stored, items };
  }
  return stored;
}

/** The item that an id, a title or an earlier title names, in a rubric of any age. */
export function findItem({ items }: Rubric, name: string): RubricItem | undefined {
  const findCopy = () => {
    const shipped = readShippedItems().flat();
    const named = shipped.filter((item) => isNamed(item, name));
    return items.find((item) => named.some((today) => isCopyOf(today, item)));
  };
  return (
    items.find((item) => isNamed(item, name)) ??
    items.find((item) => wasNamed(item, name)) ??
    findCopy()
  );
}
