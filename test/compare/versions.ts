/** Loads `hearsay/testing` of a commit, or of the built clone. */
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { buildModule } from '../released/git-history.js';
import type { Version } from './run.js';

export async function loadVersion(
  root: string,
  commit: string | undefined,
  scratch: string,
): Promise<Version> {
  const require = createRequire(join(root, 'package.json'));
  if (commit === undefined) return require('hearsay/testing');
  const folder = mkdtempSync(join(scratch, 'version-'));
  return require(await buildModule(root, commit, 'library/testing/index', folder));
}
