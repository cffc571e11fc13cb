/**
 * The first version took each file for a submission, and named its report folder after that file.
 * Some versions also kept the separate accents with which macOS stores names.
 */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { findSubmissions, type StudentSubmission } from '../uploads/find-submissions.js';
import { folderNames, parseFileName } from '../uploads/student-names.js';

/** Returns a function that names the report folders which a student may have had. */
export function formerFoldersIn(classFolder: string, out: string) {
  const files = readdirSync(classFolder).toSorted();
  // The folders of other parts of the class count too.
  const taken = new Set(findSubmissions(classFolder, out).map(({ folderName }) => folderName));
  return ({ aliases }: StudentSubmission): string[] => {
    const { student } = parseFileName(aliases[0] ?? '');
    const own = files.filter((name) => aliases.includes(name.normalize('NFC')));
    return [...own, ...aliases, student, student.normalize('NFD')]
      .flatMap((name) => [...folderNames([name]).values()])
      .filter((name) => !taken.has(name))
      .map((name) => join(out, 'reports', name));
  };
}
