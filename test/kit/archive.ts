/** The archive that users install. CI packs it once, and names it in PACKED_ARCHIVE. */
import { copyFileSync, existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { version } from '@hearsay/runtime/version';
import { root, scratchFolder } from './folders.js';
import { runWell } from './programs.js';

const packed = process.env.PACKED_ARCHIVE;
export const archiveName = `hearsay-${version}.tgz`;

export async function putArchiveInto(folder: string): Promise<void> {
  if (packed) copyFileSync(packed, join(folder, archiveName));
  else await runWell(`npm pack --pack-destination "${folder}"`, { cwd: root });
}

/**
 * Returns the folder of a package that is too large for the devDependencies. In CI, later runs of
 * the tests find it beside the archive.
 */
export async function installTool(name: string, release: string): Promise<string> {
  const cwd = packed ? dirname(packed) : scratchFolder();
  // Tests that run at the same time may install other tools.
  const prefix = `tools/${name}`;
  const folder = join(cwd, prefix, 'node_modules', name);
  const flags = `--prefix ${prefix} --prefer-offline --no-audit --ignore-scripts`;
  if (!existsSync(folder)) await runWell(`npm install ${flags} ${name}@${release}`, { cwd });
  return folder;
}
