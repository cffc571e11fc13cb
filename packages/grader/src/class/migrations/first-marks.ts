/**
 * The marks that the first version of Hearsay gave a class. They show what an item was worth when
 * staff corrected it, so they are kept when the class is graded again.
 */

import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { parse } from 'csv-parse/sync';
import { classFiles } from '../class-overview.js';
import { settingsFile } from '../class-settings.js';

const keptFile = 'marks-first-version.csv';

/**
 * The rows, by the titles of the columns. There are none if that version never wrote the folder.
 */
export function readFirstMarks(folder: string): Record<string, string>[] {
  // There may be no such file, or a spreadsheet may have changed it.
  return attempt(() => parse(readFileSync(sourceIn(folder)), { bom: true, columns: true })) ?? [];
}

/** Call this before the settings are saved. Throws if the file cannot be written. */
export function keepFirstMarks(folder: string): void {
  const [source, kept] = [sourceIn(folder), join(folder, keptFile)];
  if (existsSync(source) && !existsSync(kept)) copyFileSync(source, kept);
}

/** A folder without settings is from the first version, so its table has the first marks. */
function sourceIn(folder: string): string {
  return join(folder, existsSync(join(folder, settingsFile)) ? keptFile : classFiles.table);
}
