/** Tells versions of the judge apart. scripts/bundle.js makes it a constant. */
import { fileURLToPath } from 'node:url';
import { contentHash } from '../program/submission/submission-files.js';

export function hashJudge(): Promise<string> {
  return contentHash(fileURLToPath(new URL('../judge', import.meta.url)));
}
