// The hash that tells versions of the judge apart. A class folder stores it, so that
// `lab grade-all` can say which submissions another judge has graded, and retry the ungraded ones.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { filesBelow } from './readiness.js';

/**
 * An earlier version hashed the judge's files as they were, with imports and comments. While the
 * code is still that judge's, it keeps that hash, so that finished classes stay finished.
 */
const releasedHashes = {
  '0e7412720f3c8915c0de7acc074976723b3fca13d05a92730bd293ad0b13ea27':
    'f254faa7ffd926a142d2aac67d18838d9ba5946b8fa4761167e1ebb482d4007b',
};

/** Hashes the code in a folder. Moving files, or changing their imports or comments, keeps it. */
export function judgeHashOf(folder) {
  const codes = filesBelow(folder).map((file) =>
    readFileSync(file, 'utf8')
      .replace(/^\s*(import [^;]*;|\/\*\*[\s\S]*?\*\/|\/\/.*)/gm, '')
      .replace(/\s+/g, ' ')
      .trim(),
  );
  const hash = createHash('sha256').update(codes.sort().join('\n')).digest('hex');
  return releasedHashes[hash] ?? hash;
}
