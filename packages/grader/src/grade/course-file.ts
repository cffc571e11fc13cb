/**
 * Reads a course file, which chooses the edition, the points and the hidden stages, and may add
 * stages, items that staff marks, and text for the handout. It can stand wherever a rubric can.
 */

import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { randomSeedMax } from '@hearsay/common/options/node-options';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { suggestNames } from '@hearsay/common/suggest-names';
import { decodeExactly, legacyFix } from '@hearsay/runtime/files/text-encoding';
import { projectFolder } from '@hearsay/runtime/project-folder';
import * as z from 'zod';
import type { Checked, Problem } from '../yaml/problem.js';
import { readYamlFile } from '../yaml/yaml-file.js';
import { pointsMax } from './points.js';
import { normalizeName } from './student-lookup.js';

export const editions = [2024, 2025, 2026] as const;
export type Edition = (typeof editions)[number];

export const courseFileName = 'course.yaml';
/** The folder with the handout, the starters, the list of stages and the default course file. */
export const courseFolder = join(projectFolder, 'course');
export const defaultCourseFile = join(courseFolder, courseFileName);

/** Each stage is a module of its own, so that a kit can leave the hidden ones out. */
export function stageModule(id: string): string {
  return `dist/stages/${id}.js`;
}

const text = z.string().min(1);
const points = z.number().min(0).max(pointsMax);
const editionFix = `write one of ${editions.join(', ')}`;
const edition = z.preprocess(Number, z.literal(editions, editionFix));
const stageKeys = {
  id: z.string().regex(/^[a-z][a-z\d-]*$/, 'use small letters, digits and hyphens'),
  title: text,
  points,
  about: text,
};
const catalogSchema = z.array(z.strictObject({ ...stageKeys, edition: edition.optional() }));
const itemSchema = z.strictObject({
  ...stageKeys,
  points: z.number().positive().max(pointsMax),
  about: text.optional(),
});
const handoutText = z
  .string()
  .refine((one) => !/^[^\s:]+\.(md|txt)$/i.test(one), 'write the text itself, and no file name');
const courseSchema = z.strictObject({
  version: z.literal(1, 'this Hearsay reads only version 1: install a newer one').default(1),
  title: text.default('A gossip network'),
  edition,
  points: z.record(z.string(), points).nullish(),
  rng: z.int().min(0).max(randomSeedMax).optional(),
  hidden: z.array(text).nullish(),
  stages: z.array(z.strictObject({ ...stageKeys, file: text })).nullish(),
  items: z.array(itemSchema).nullish(),
  handout: handoutText.nullish(),
});

export interface Stage {
  readonly id: string;
  /** Hidden stages come last, so that students and staff see the same numbers. */
  readonly number: number;
  readonly title: string;
  readonly about: string;
  readonly points: number;
  readonly isHidden: boolean;
  /** A JavaScript module, whose default export plays the stage. */
  readonly code: string;
}

export interface Course {
  readonly title: string;
  readonly edition: Edition;
  /** The random seed for grades. */
  readonly rng: number | undefined;
  readonly stages: readonly Stage[];
  /** The paths of the stages that staff has written. */
  readonly ownStageFiles: readonly string[];
  /** What staff marks, such as a report. */
  readonly items?: readonly z.output<typeof itemSchema>[];
  /** Markdown that stands below the title of the handout. */
  readonly handout?: string;
}

/**
 * Whether a file is meant as a course file, even if it has mistakes. A rubric has `items` too, but
 * these name the expectations that show them, and have no `title`.
 */
export function isCourseFile(file: string): boolean {
  const read = readYamlFile(file, z.looseObject({}));
  const content = read.ok ? read.value.value : {};
  const itemKeys = [content.items].flat().flatMap((item) => Object.keys(item ?? {}));
  if (itemKeys.includes('shown-by')) return false;
  const ownKeys = ['edition', 'hidden', 'points', 'stages', 'handout'];
  return itemKeys.includes('title') || ownKeys.some((key) => key in content);
}

/** @param otherEdition replaces that of the file. */
export function loadCourse(file: string, otherEdition?: Edition): Checked<Course> {
  const document = readYamlFile(file, courseSchema);
  if (!document.ok) return document;
  const catalog = readYamlFile(join(courseFolder, 'stages.yaml'), catalogSchema);
  if (!catalog.ok) return catalog;
  const { value, problemAt } = document.value;
  const year = otherEdition ?? value.edition;
  const problems: Problem[] = [];
  const all = catalog.value.value
    .filter((stage) => (stage.edition ?? year) === year)
    .map((stage) => ({
      ...stage,
      code: readFileSync(join(projectFolder, stageModule(stage.id)), 'utf8'),
    }));
  const ownStageFiles: string[] = [];
  for (const [index, stage] of (value.stages ?? []).entries()) {
    const path = resolve(dirname(file), stage.file);
    ownStageFiles.push(path);
    const code = codeIn(path);
    if (!code.ok)
      problems.push(problemAt(['stages', index, 'file'], `${stage.file} ${code.error}`));
    if (all.some(({ id, title }) => id === stage.id || title === stage.title))
      problems.push(problemAt(['stages', index], 'another stage has this id or title: rename it'));
    all.push({ ...stage, code: code.ok ? code.value : '' });
  }
  const items = value.items ?? [];
  for (const [index, item] of items.entries()) {
    // A correction can call an item by either name.
    const taken = [...all, ...items.slice(0, index)].flatMap(({ id, title }) => [id, title]);
    if (taken.some((name) => [item.id, normalizeName(item.title)].includes(normalizeName(name)))) {
      const fix = 'a stage or another item has this id or title: rename it';
      problems.push(problemAt(['items', index], fix));
    }
  }
  const ids = all.map(({ id }) => id);
  const [hidden, chosenPoints] = [value.hidden ?? [], new Map(Object.entries(value.points ?? {}))];
  const checkId = (id: string, path: readonly PropertyKey[]): void => {
    if (ids.includes(id)) return;
    const [similar] = suggestNames(id, ids);
    const fix = similar ? `did you mean \`${similar}\`?` : `use one of ${ids.join(', ')}`;
    problems.push(problemAt(path, `the edition ${year} has no stage \`${id}\`: ${fix}`));
  };
  for (const id of chosenPoints.keys()) checkId(id, ['points', id]);
  for (const [index, id] of hidden.entries()) checkId(id, ['hidden', index]);
  if (ids.every((id) => hidden.includes(id)))
    problems.push(problemAt(['hidden'], 'all stages are hidden: leave the students at least one'));
  const stages = all
    .map(({ id, title, about, code, ...stage }) => {
      const points = chosenPoints.get(id) ?? stage.points;
      return { id, title, about, code, points, isHidden: hidden.includes(id) };
    })
    .sort((a, b) => Number(a.isHidden) - Number(b.isHidden))
    .map((stage, index) => ({ ...stage, number: index + 1 }));
  if (problems.length > 0) return failure(problems);
  return success({
    title: value.title,
    edition: year,
    rng: value.rng,
    stages,
    ownStageFiles,
    ...(items.length > 0 && { items }),
    ...(value.handout && { handout: value.handout }),
  });
}

/** A character that is read wrongly could change what a stage demands. */
function codeIn(file: string): Result<string, string> {
  const decoded = attempt(() => decodeExactly(readFileSync(file)));
  if (decoded === undefined)
    return failure('cannot be read: write its path from the folder of this file');
  return decoded.ok ? success(decoded.value.text) : failure(legacyFix);
}
