/** Loads `hearsay/testing` of a commit, or of the built clone. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { builtLibrary } from '../released/git-history.js';
import type { Version } from './run.js';

export async function loadVersion(root: string, commit?: string): Promise<Version> {
  const require = createRequire(join(root, 'package.json'));
  return require(commit === undefined ? 'hearsay/testing' : await builtLibrary(root, commit));
}
