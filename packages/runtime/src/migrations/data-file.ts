/**
 * Opens the data files of seeds and peers that have no checksums, as releases up to 0.1.2 wrote
 * them. Their lines need no change, and the node writes the file anew with checksums at its start.
 */
import { unlinkSync } from 'node:fs';
import { attempt } from '@hearsay/common/result';

/**
 * Such a file was replaced through a draft `FILE.new`, which a crash can have left behind. The
 * folder of the file's lock needs that name, and `unlinkSync` removes no folder.
 */
export function removeLeftoverDraft(path: string): void {
  attempt(() => unlinkSync(`${path}.new`));
}

/** The heading of such a file counts no changes, which does not mean that it was cut off. */
export function endsUncountedHeading(line: string): boolean {
  return /^# Process \d+ writes here\.$/.test(line);
}
