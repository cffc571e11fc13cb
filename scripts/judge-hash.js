// The hash that tells versions of the judge apart. A class folder stores it, so that
// `lab grade-all` can say which submissions another judge has graded, and retry the ungraded ones.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { filesBelow } from './readiness.js';

/** Hashes the code in a folder. Moving files, or changing their imports or comments, keeps it. */
export function judgeHashOf(folder) {
  const codes = filesBelow(folder).map((file) =>
    readFileSync(file, 'utf8')
      .replace(/^\s*(import [^;]*;|\/\*\*[\s\S]*?\*\/|\/\/.*)/gm, '')
      .replace(/\s+/g, ' ')
      .trim(),
  );
  return createHash('sha256').update(codes.sort().join('\n')).digest('hex');
}
