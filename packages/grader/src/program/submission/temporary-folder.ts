/** A temporary folder for `await using`, in which students' programs may write. */

import { mkdtemp, realpath } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeFolder } from './submission-files.js';

export interface TemporaryFolder extends AsyncDisposable {
  /** It has no links in it. */
  readonly path: string;
}

/** `mkdtempDisposable` would fail to remove a subfolder that a program has made read-only. */
export async function temporaryFolder(prefix: string): Promise<TemporaryFolder> {
  const path = await realpath(await mkdtemp(join(tmpdir(), prefix)));
  return { path, [Symbol.asyncDispose]: () => removeFolder(path) };
}
