/** Temporary YAML files for tests. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/**
 * Writes a temporary file.
 *
 * @returns its path.
 */
export function scratchFile(text: string | Buffer): string {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-scenario-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'test.yaml');
  writeFileSync(file, text);
  return file;
}
