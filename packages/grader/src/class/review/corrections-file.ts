/**
 * The file of corrections during a review. Staff may edit it meanwhile, so it is read for each
 * request. A changed copy replaces it only if the lab reads exactly the wanted decisions from it.
 */

import {
  chmodSync,
  existsSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { failure, type Result, success } from '@hearsay/common/result';
import { decodeExactly, decodeText, encodeText } from '@hearsay/runtime/files/text-encoding';
import { removePath, renamePath } from '@hearsay/runtime/system/files';
import {
  type CorrectableSubmissions,
  type Corrections,
  loadCorrections,
  rulingsKey,
} from '../../grade/corrections.js';
import type { Correction } from '../../grade/grade.js';
import type { Rubric } from '../../grade/rubric.js';
import { type NamedSubmission, normalizeName } from '../../grade/student-lookup.js';
import { formatProblem } from '../../yaml/problem.js';
import { parseFileName } from '../uploads/student-names.js';
import { type CorrectionChange, editCorrections, namesIn } from './corrections-edit.js';

/** A change, with the decision that the user saw when making it. */
export interface ReviewedChange extends CorrectionChange {
  readonly before: Correction | undefined;
}

export class CorrectionsFile {
  constructor(
    readonly path: string,
    private readonly rubric: Rubric,
    private readonly students: readonly string[],
    private readonly firstMarks: NonNullable<CorrectableSubmissions['firstMarks']> = [],
  ) {}

  /** The decisions; none if the file does not exist yet. The error has a line for each problem. */
  read(path = this.path): Result<Corrections, string> {
    if (!existsSync(path)) return success(new Map());
    const submissions = this.submissionsIn(decodeText(bytesOf(path)));
    const correctable = { submissions, areAll: false, firstMarks: this.firstMarks };
    const loaded = loadCorrections(path, this.rubric, correctable);
    if (!loaded.ok) return failure(loaded.error.map(formatProblem).join('\n'));
    return success(loaded.value.corrections);
  }

  /** Makes all changes or none. Returns why it made none. Throws if the file cannot be written. */
  write(changes: readonly ReviewedChange[]): string | undefined {
    const bytes = bytesOf(this.path);
    const current = this.read();
    if (!current.ok) return current.error;
    const wanted = this.byStudent(current.value);
    const edited = `${this.path} was changed meanwhile. The page now shows it: decide again.`;
    for (const { student, item, before, after } of changes) {
      const own = wanted.get(student);
      if (!isDeepStrictEqual(own?.get(item.item), before)) return edited;
      if (after === undefined) own?.delete(item.item);
      else own?.set(item.item, after);
    }
    const original = decodeExactly(bytes);
    // The file was valid when `read` read it, so these bytes are from before an edit.
    if (!original.ok) return edited;
    const { text, encoding, byteOrderMark } = original.value;
    const changed = editCorrections(text, changes, this.submissionsIn(text));
    // A link stays a link.
    const target = existsSync(this.path) ? realpathSync(this.path) : this.path;
    const copy = `${target}.${process.pid}.new`;
    try {
      writeFileSync(copy, encodeText(byteOrderMark + changed, encoding), { flush: true });
      if (existsSync(target)) chmodSync(copy, statSync(target).mode);
      const written = this.read(copy);
      if (!written.ok || !isDeepStrictEqual(this.byStudent(written.value), wanted))
        return `The page cannot make this change without changing others. Edit ${this.path}.`;
      if (!bytesOf(this.path).equals(bytes)) return edited;
      renamePath(copy, target);
      return undefined;
    } finally {
      removePath(copy);
    }
  }

  /** A copy that has every student, and the rulings. */
  private byStudent(corrections: Corrections): Map<string, Map<string, Correction>> {
    return new Map(
      [...this.students, rulingsKey].map((student) => [student, new Map(corrections.get(student))]),
    );
  }

  /** Staff may call a student by the name of a submitted file. */
  private submissionsIn(text: string): NamedSubmission[] {
    const names = namesIn(text).map(
      (name) => [name, normalizeName(parseFileName(name).student)] as const,
    );
    return this.students.map((student) => {
      const own = normalizeName(student);
      return { student, aliases: names.flatMap(([name, owner]) => (owner === own ? name : [])) };
    });
  }
}

function bytesOf(path: string): Buffer {
  return existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
}
