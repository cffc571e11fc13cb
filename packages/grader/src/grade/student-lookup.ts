/**
 * Finds submissions by the names that people type. One name has several forms: macOS writes `ü` as
 * `u` and an accent, and the table of marks escapes control characters and formulas.
 */
import { escapeControlCharacters, escapeName } from '@hearsay/common/control-characters';
import { closest } from 'fastest-levenshtein';

/** A submission with all names that it is known by. */
export interface NamedSubmission {
  readonly student: string;
  /** Other names that staff may use: those of its files, with and without their extensions. */
  readonly aliases: readonly string[];
}

/** The student with this name; undefined if there is none. */
export function findStudent(
  name: string,
  submissions: readonly NamedSubmission[],
): string | undefined {
  const wanted = normalizeName(name);
  const found =
    submissions.find(({ student }) => normalizeName(student) === wanted) ??
    submissions.find(({ aliases }) => aliases.some((alias) => normalizeName(alias) === wanted));
  return found?.student;
}

/** The message for an unknown name, with the most similar known one. */
export function unknownStudentFix(name: string, submissions: readonly NamedSubmission[]): string {
  const students = submissions.map(({ student }) => escapeControlCharacters(student));
  const guess =
    students.length === 0 ? '' : `: is it \`${closest(escapeControlCharacters(name), students)}\`?`;
  return `there is no submission of \`${escapeControlCharacters(name)}\`${guess}`;
}

/**
 * The same text for all names that look the same in a file, in the table of marks and on a page.
 */
export function normalizeName(name: string): string {
  const text = escapeName(name.normalize('NFC')).replace(/^'(?=[=+@＝＋－＠-])/, '');
  return text.replace(/\s+/g, ' ').trim();
}
