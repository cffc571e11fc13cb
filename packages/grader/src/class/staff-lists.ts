/** The hand-ins that staff should look at, which the terminal and the page of a class list. */

import { escapeControlCharacters, escapeName } from '@hearsay/common/control-characters';
import { type ClassRow, shortError } from './marks-table.js';

export interface StaffList {
  readonly title: string;
  readonly groups: readonly { readonly title?: string; readonly lines: readonly string[] }[];
}

/** The lists that have any entry. Their texts have no control characters. */
export function staffLists(rows: readonly ClassRow[]): StaffList[] {
  const listOf = (title: string, textOf: (row: ClassRow) => string | undefined): StaffList => {
    const lines = linesOf(rows.map((row) => ({ student: row.student, text: textOf(row) })));
    return { title, groups: lines.length > 0 ? [{ lines }] : [] };
  };
  return [
    { title: 'did not build or start', groups: problemGroups(rows) },
    listOf('handed in again after your correction', ({ outdated }) => outdated?.join(', ')),
    listOf('late, as the platform says', ({ late }) => late),
  ].filter(({ groups }) => groups.length > 0);
}

function problemGroups(rows: readonly ClassRow[]): StaffList['groups'] {
  const problems = rows.flatMap(({ student, startProblems = [], page }) =>
    startProblems.map(({ cause, error }) => ({
      student,
      cause: page === undefined ? `${cause} (no grade)` : cause,
      text: shortError(error),
    })),
  );
  return [...Map.groupBy(problems, ({ cause }) => cause)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([cause, group]) => ({ title: escapeControlCharacters(cause), lines: linesOf(group) }));
}

/** Students with the same text share a line, even if it has another port or line number. */
function linesOf(entries: readonly { student: string; text: string | undefined }[]): string[] {
  const listed = entries.filter(({ text }) => text !== undefined);
  const keyOf = ({ text = '' }: (typeof listed)[number]) => text.replace(/\d{5}|(:\d+)+:/g, 'N');
  return [...Map.groupBy(listed, keyOf).values()].map((group) => {
    const names = group.map(({ student }) => escapeName(student)).join(' · ');
    const text = group[0]?.text;
    return text ? `${names}: ${escapeControlCharacters(text)}` : names;
  });
}
