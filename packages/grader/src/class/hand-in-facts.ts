/** What staff must know about a hand-in besides its points: its team, its lateness, its history. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { type Corrections, countsFor, withoutVoid } from '../grade/corrections.js';
import type { NamedSubmission } from '../grade/student-lookup.js';
import { HandInRecord } from './hand-in-record.js';
import type { HandInRemarks } from './marks-table.js';
import type { GradeSheet } from './platforms/sheets/grade-sheet.js';
import { readWorksheet } from './platforms/sheets/moodle-worksheet.js';
import { claimOf, ownersOf } from './platforms/sheets/owners.js';
import type { StudentSubmission } from './uploads/find-submissions.js';
import { handInHash } from './uploads/hand-in-hash.js';

export interface HandIn extends NamedSubmission {
  /** Its `handInHash`, if that is known. */
  readonly handIn?: string | undefined;
  /** What the part of a class has found, which may have had other corrections. */
  readonly outdated?: HandInFacts['outdated'];
}

export interface HandInFacts extends HandInRemarks {
  readonly handIn?: string | undefined;
  /** Partners have the same text. */
  readonly team?: string | undefined;
}

export type ClassFacts = ReadonlyMap<string, HandInFacts>;

/** Canvas puts LATE after the name, or before an anonymous id. */
const canvasLatePattern = /^(?:[^_]*_late_\d+|late_anon_[a-z\d]+)_\d+_/i;
/** The number and the name of a file in Canvas, which all members of a team have in common. */
const canvasFilePattern = /^(?:[^_]*(?:_late)?_\d+|(?:late_)?anon_[a-z\d]+)_(\d+_.+)/i;

/** Hashes one hand-in after the other, since a class may have thousands of files. */
export async function withHashes(submissions: readonly StudentSubmission[]): Promise<HandIn[]> {
  const handIns: HandIn[] = [];
  for (const one of submissions) handIns.push({ ...one, handIn: await handInHash(one.uploads) });
  return handIns;
}

/**
 * The facts that the platform has exported.
 *
 * @param worksheet of Moodle. Without it, the copy that was last written into `out` serves.
 */
export function platformFacts(
  submissions: readonly NamedSubmission[],
  out: string,
  worksheet: GradeSheet | undefined = lastWorksheet(out),
): ClassFacts {
  const claims = worksheet && submissions.map((one) => claimOf(one, worksheet));
  const owners = worksheet && claims && ownersOf(claims, worksheet);
  return new Map(
    submissions.map(({ student, aliases }, index) => {
      const { rows = [], team } = owners?.[index] ?? {};
      const [canvasFile] = aliases
        .flatMap((name) => canvasFilePattern.exec(name)?.[1] ?? [])
        .sort();
      const isLateInCanvas = aliases.some((name) => canvasLatePattern.test(name));
      // A member with an extension keeps the whole team from being late.
      const late = rows.every((row) => row.late) ? rows[0]?.late : undefined;
      return [student, { team: team ?? canvasFile, late: isLateInCanvas ? 'late' : late }];
    }),
  );
}

function lastWorksheet(out: string): GradeSheet | undefined {
  const read = attempt(() => readWorksheet(readFileSync(join(out, 'moodle.csv'))));
  return read?.ok ? read.value : undefined;
}

/**
 * Records the hand-ins that are about to be graded. Returns their facts, and the corrections that
 * count for them. Throws if the record cannot be written.
 */
export function examineHandIns(
  handIns: readonly HandIn[],
  given: Corrections,
  out: string,
  worksheet?: GradeSheet,
): { facts: ClassFacts; corrections: Corrections } {
  const record = new HandInRecord(out);
  for (const { student, handIn } of handIns) if (handIn) record.note(student, handIn, given);
  record.save();
  const exported = platformFacts(handIns, out, worksheet);
  const facts = handIns.map(({ student, handIn, outdated: known = [] }): [string, HandInFacts] => {
    const outdated = record.outdatedOf(student, given).map((name) => {
      const correction = given.get(student)?.get(name);
      const counts = correction && countsFor(correction, handIn);
      return `${name} (${counts ? 'still' : 'no longer'} counts)`;
    });
    return [
      student,
      { ...exported.get(student), handIn, outdated: [...new Set([...known, ...outdated])] },
    ];
  });
  const corrections = withoutVoid(given, (student) => record.handInOf(student));
  return { facts: new Map(facts), corrections };
}
