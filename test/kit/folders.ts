/** The project's folder, and temporary folders that are removed after the test. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cleanUpLater } from './clean-up.js';

export const root = fileURLToPath(new URL('../..', import.meta.url));

/** @param prefix is short by default, because the path of a Unix socket has a low limit. */
export function scratchFolder(prefix = 'hearsay-'): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), prefix)));
  cleanUpLater(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** @param files the contents by their paths. */
export function folderWith(files: Readonly<Record<string, string | Uint8Array>> = {}): string {
  const folder = scratchFolder();
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** Returns the path of a new file. */
export function scratchFile(content: string | Uint8Array, name = 'test.yaml'): string {
  return join(folderWith({ [name]: content }), name);
}
