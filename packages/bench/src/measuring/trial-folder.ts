/** The temporary files of a trial. Its logs can take gigabytes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Creates a folder that is removed when this process exits. */
export function trialFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-bench-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
