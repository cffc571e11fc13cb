/**
 * Ties each correction to the hand-in that staff saw. The review page writes that hand-in's hash
 * into the correction. For a correction without one, the class's folder records which hand-in had
 * last been graded when the correction first appeared.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import * as z from 'zod';
import type { Corrections } from '../grade/corrections.js';
import type { Correction } from '../grade/grade.js';
import { jsonHash, replaceFile } from './saved-grading.js';

const recordFile = 'hand-ins.json';
const formatVersion = 1;
const entrySchema = z.object({
  student: z.string(),
  /** The hash of the hand-in that was graded last. */
  handIn: z.string(),
  /** The hash of the hand-in for each correction that names none, by the correction's own hash. */
  corrected: z.record(z.string(), z.string()),
});
const recordSchema = z.object({ version: z.literal(formatVersion), entries: z.array(entrySchema) });

export class HandInRecord {
  private readonly entries: Map<string, z.output<typeof entrySchema>>;

  /** @param out the folder of the class's reports. It may have no record yet. */
  constructor(private readonly out: string) {
    const text = () => readFileSync(join(out, recordFile), 'utf8');
    const entries = attempt(() => recordSchema.parse(JSON.parse(text())).entries) ?? [];
    this.entries = new Map(entries.map((entry) => [entry.student, entry]));
  }

  /** The hash of the student's hand-in, if it is known. */
  handInOf(student: string): string | undefined {
    return this.entries.get(student)?.handIn;
  }

  /** Notes the student's present hand-in, and the corrections that are new since the last one. */
  note(student: string, handIn: string, corrections: Corrections): void {
    const former = this.entries.get(student) ?? { handIn, corrected: {} };
    const added = [...(corrections.get(student) ?? [])]
      .filter(([, correction]) => correction.handIn === undefined)
      .map((named) => [jsonHash(named), former.handIn]);
    const corrected = { ...Object.fromEntries(added), ...former.corrected };
    this.entries.set(student, { student, handIn, corrected });
  }

  /** Whether the student has handed in again since staff made this correction. */
  isOutdated(student: string, name: string, correction: Correction): boolean {
    const entry = this.entries.get(student);
    const seen = correction.handIn ?? entry?.corrected[jsonHash([name, correction])];
    return entry !== undefined && seen !== undefined && seen !== entry.handIn;
  }

  /** The names of the student's corrections for which that is so. */
  outdatedOf(student: string, corrections: Corrections): string[] {
    return [...(corrections.get(student) ?? [])]
      .filter(([name, correction]) => this.isOutdated(student, name, correction))
      .map(([name]) => name);
  }

  /** Throws if the file cannot be written. */
  save(): void {
    const record = { version: formatVersion, entries: [...this.entries.values()] };
    replaceFile(join(this.out, recordFile), `${JSON.stringify(record)}\n`);
  }
}
