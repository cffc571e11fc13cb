/**
 * Reads decisions of staff that override the lab's. They are in a file of their own, so that they
 * survive another grading: for a submission and an item of the rubric, the points and the reason.
 * An entry with `deduct` has a name of staff's choice, and takes its points from the total.
 */

import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { failure, success } from '@hearsay/common/result';
import { closest } from 'fastest-levenshtein';
import { stringify } from 'yaml';
import * as z from 'zod';
import type { Checked, Problem } from '../yaml/problem.js';
import { readYamlFile } from '../yaml/yaml-file.js';
import type { Correction } from './grade.js';
import { readingOf } from './migrations/renamed-items.js';
import { pointsMax, roundPoints } from './points.js';
import { type Rubric, type RubricItem, stableName, worthOf } from './rubric.js';
import {
  findStudent,
  type NamedSubmission,
  normalizeName,
  unknownStudentFix,
} from './student-lookup.js';

const text = z.string().min(1);

const deductionFix = 'to deduct points, write `late: { deduct: 10, because: One day late. }`';
/** Names under which staff may try to deduct points. */
const deductionPattern = /^(late\b|lateness|deduct|penalt|total\b)/i;

const entrySchema = z
  .strictObject(
    {
      points: z.number().min(0, `write 0 or more; ${deductionFix}`).optional(),
      deduct: z.number().min(0, 'write the points without a minus sign').max(pointsMax).optional(),
      because: text.describe('the reason, which the student reads'),
      'hand-in': text.optional(),
    },
    {
      error: ({ code, path }) =>
        code === 'invalid_type' && deductionPattern.test(String(path?.at(-1)))
          ? deductionFix
          : undefined,
    },
  )
  .refine(({ points, deduct }) => points !== undefined || deduct !== undefined, {
    path: ['points'],
    error: '`points` is missing: add it',
  })
  .refine(({ points, deduct }) => points === undefined || deduct === undefined, {
    error: 'keep either `points`, which an item earns, or `deduct`, which lowers the total',
  })
  .transform(({ points = 0, deduct, because, 'hand-in': handIn }): Correction => {
    const tie = handIn !== undefined && { handIn };
    if (deduct === undefined) return { points, because, ...tie };
    return { points: deduct, because, isDeduction: true, ...tie };
  });

export const correctionsSchema = z.record(text, z.record(text, entrySchema));

/** Corrections by the student, then by the item's current title or the deduction's name. */
export type Corrections = ReadonlyMap<string, ReadonlyMap<string, Correction>>;

/** In place of a student, this key holds the rulings. No submission has a slash in its name. */
export const rulingsKey = 'N/A';

/** The rulings of the course, and the student's own corrections, which override them. */
export function correctionsOf(all: Corrections, student: string): ReadonlyMap<string, Correction> {
  const rulings = [...(all.get(rulingsKey) ?? [])].map(([title, ruling]): [string, Correction] => [
    title,
    { ...ruling, isRuling: true },
  ]);
  return new Map([...rulings, ...(all.get(student) ?? [])]);
}

/**
 * Points that staff gave for one hand-in do not count for another. A deduction stays, since a later
 * hand-in is no less late. A correction that names no hand-in counts for any.
 */
export function countsFor(correction: Correction, handIn: string | undefined): boolean {
  const { handIn: seen = handIn, isDeduction } = correction;
  return isDeduction === true || handIn === undefined || seen === handIn;
}

/** The corrections that count for the students' present hand-ins. */
export function withoutVoid(
  all: Corrections,
  handInOf: (student: string) => string | undefined,
): Corrections {
  return new Map(
    [...all].map(([student, own]) => {
      return [student, new Map([...own].filter(([, one]) => countsFor(one, handInOf(student))))];
    }),
  );
}

/** Tells staff how to rule on these items; nothing if there are none. */
export function rulingHint(items: readonly RubricItem[]): string[] {
  if (items.length === 0) return [];
  return [
    '# To decide once for all students to whom an item does not apply, add this to',
    `# the file of corrections (${defaultCorrectionsFile}), with your own points and reason:`,
    `${rulingsKey}:`,
    ...items.flatMap((item) => [
      `  ${escapeControlCharacters(stringify(stableName(item), { lineWidth: 0 }).trim())}:`,
      `    points: ${item.points}`,
      '    because: This situation cannot arise in your program.',
    ]),
  ];
}

/** The corrections of a file. */
export interface LoadedCorrections {
  readonly corrections: Corrections;
  /** Corrections that can be read in two ways, each with the reading that counts. */
  readonly warnings: readonly Problem[];
}

/** The submissions and items that corrections can name. */
export interface CorrectableSubmissions {
  readonly submissions: readonly NamedSubmission[];
  /** Whether these are all submissions, so that any other name is a mistake. */
  readonly areAll: boolean;
  /** The rows of a marks.csv that this class has stored in the format of 0.1.0. */
  readonly firstMarks?: readonly Readonly<Record<string, string>>[];
}

/** Read if no other file is named. */
export const defaultCorrectionsFile = 'corrections.yaml';

/**
 * Reads the file. If none is given and there is no `corrections.yaml`, there are no corrections.
 */
export function loadCorrections(
  file: string | undefined,
  { items }: Rubric,
  { submissions, areAll, firstMarks = [] }: CorrectableSubmissions,
): Checked<LoadedCorrections> {
  const found = new Map<string, Map<string, Correction>>();
  const warnings: Problem[] = [];
  const loaded = success({ corrections: found, warnings });
  if (file === undefined && !existsSync(defaultCorrectionsFile)) return loaded;
  const document = readYamlFile(
    file ?? defaultCorrectionsFile,
    correctionsSchema,
    undefined,
    'on their own lines',
  );
  if (!document.ok) return document;
  const { value, problemAt } = document.value;
  const all = Object.values(value).flatMap((corrections) => Object.entries(corrections));
  const problems = Object.entries(value).flatMap(([name, corrections]) => {
    const student = name.toUpperCase() === rulingsKey ? rulingsKey : findStudent(name, submissions);
    if (student === undefined && areAll)
      return problemAt([name], unknownStudentFix(name, submissions));
    const decided = found.get(student ?? name) ?? new Map<string, Correction>();
    if (student !== undefined) found.set(student, decided);
    const marks = firstMarks.find((row) => findStudent(row.student ?? '', submissions) === student);
    const context = { siblings: Object.keys(corrections), all, marks };
    const decide = (key: string, correction: Correction, given: string, shown = given) => {
      const before = decided.get(key) ?? correction;
      decided.set(key, correction);
      if (isDeepStrictEqual(before, correction)) return [];
      // A student and an item may each be listed under two names.
      const fix = `\`${student ?? name}\` has two corrections of \`${shown}\`: keep one`;
      return [problemAt([name, given], escapeControlCharacters(fix))];
    };
    return Object.entries(corrections).flatMap(([given, entry]) => {
      const { points, isDeduction } = entry;
      const { parts, doubt } = readingOf(given, points, items, context);
      if (student === rulingsKey && (isDeduction || parts[0]?.isMarkedByStaff))
        return problemAt([name, given], "this cannot be a ruling: put it under a student's name");
      if (isDeduction && parts.length > 0) {
        const fix = 'this is an item: give it `points`, or rename the deduction, such as to `late`';
        return problemAt([name, given], fix);
      }
      if (isDeduction) return decide(given, entry, given);
      if (parts.length === 0) return problemAt([name, given], unknownItemFix(given, items));
      if (points > worthOf(parts)) {
        const fix = `the item is worth ${worthOf(parts)} points at most`;
        return problemAt([name, given, 'points'], fix);
      }
      if (doubt !== undefined && student !== undefined)
        warnings.push(problemAt([name, given], doubt));
      // The points fill one part after the other.
      return parts.flatMap((part, index) => {
        const left = Math.max(0, points - worthOf(parts.slice(0, index)));
        const share = Math.min(part.points, index === 0 ? left : roundPoints(left));
        return decide(part.item, { ...entry, points: share }, given, stableName(part));
      });
    });
  });
  return problems.length > 0 ? failure(problems) : loaded;
}

/**
 * Suggests the item that a check of this name belongs to, or that begins with these words, or that
 * has the most of them, or else the one with the most similar name.
 */
function unknownItemFix(given: string, items: readonly RubricItem[]): string {
  const wanted = normalizeName(given).toLowerCase();
  const namesOf = (item: RubricItem) =>
    [stableName(item), item.item, ...(item.formerly ?? [])].map((name) =>
      normalizeName(name).toLowerCase(),
    );
  // The beginning of a word is the same in all its forms.
  const stemsOf = (name: string) => name.match(/(?<!\p{L})\p{L}{4}/gu) ?? [];
  const sharedBy = (item: RubricItem) => {
    const stems = new Set(namesOf(item).flatMap(stemsOf));
    return stemsOf(wanted).filter((stem) => stems.has(stem)).length;
  };
  const most = Math.max(...items.map(sharedBy));
  const similar = items.filter((item) => sharedBy(item) === most);
  const nearest = closest(wanted, similar.flatMap(namesOf));
  const found =
    items.find(({ shownBy }) => shownBy.some((one) => `/${one}`.endsWith(`/${wanted}`))) ??
    items.find((item) => namesOf(item).some((name) => name.startsWith(wanted))) ??
    (similar.find((item) => namesOf(item).includes(nearest)) as RubricItem);
  const title = normalizeName(found.item);
  const guess = found.id === undefined ? `\`${title}\`` : `\`${found.id}\` (${title})`;
  const otherwise = deductionPattern.test(given) ? ` Or, ${deductionFix}` : '';
  return `the rubric has no such item: is it ${guess}?${otherwise}`;
}
