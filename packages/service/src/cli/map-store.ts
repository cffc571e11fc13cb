/** Opens the file in which a peer keeps its maps. */

import { existsSync, readdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import type { ServiceValues } from '@hearsay/common/options/service-options';
import { attempt } from '@hearsay/common/result';
import { openDataFile } from '@hearsay/runtime/data-file';
import { readJournal } from '@hearsay/runtime/files/journal-file';
import type { Machine } from '@hearsay/runtime/machine';
import { mapFileHeader, parseMapFile, replicaText } from '../maps/map-file.js';
import { Replica } from '../maps/replica.js';

const format = {
  header: mapFileHeader,
  // The state, the changes since it was written, and the largest delta fit together.
  bytesMax: 8 * LIMITS.mapBytesMax,
  parse: (text: Buffer) => parseMapFile(text, LIMITS),
  textOf: replicaText,
  effects: {
    empty: 'no maps are restored: if it had data, stop this peer and restore a copy',
    torn: 'the last change: it is left out, and all acknowledged changes are kept',
    unwritable: 'changes of maps stay only in memory',
  },
};

const unwritable = { append: () => false, sync: () => false, replace: () => false, close() {} };

/** Peers with fixed ports can share a folder, as seeds do. */
export function mapFileOf({ dataDir, port }: ServiceValues) {
  return dataDir && resolve(dataDir, port ? `maps_${port}.txt` : 'maps.txt');
}

/** Throws a `StartError`. */
export function openMapStore(values: ServiceValues, { warn }: Machine) {
  const path = mapFileOf(values);
  if (!path) return undefined;
  try {
    const isNew = !existsSync(path);
    const store = openDataFile(path, warn, format);
    const other = isNew && unusedFileIn(dirname(path));
    if (other) warn(`${path} is new: if this peer wrote ${other}, stop it and rename that file`);
    return store;
  } catch (error) {
    // The variable may be meant only for the seeds, so it must not keep a peer from starting.
    if (values.dataDir !== process.env.HEARSAY_DATA_DIR) throw error;
    warn(`this peer cannot save maps in HEARSAY_DATA_DIR: ${(error as Error).message}`);
    return { data: new Replica(LIMITS), file: unwritable };
  }
}

/** A peer whose port has changed would otherwise lose its maps in silence. */
function unusedFileIn(folder: string): string | undefined {
  return readdirSync(folder).find((name) => {
    if (!/^maps(_\d+)?\.txt$/.test(name)) return false;
    const found = attempt(() => readJournal(resolve(folder, name), format.bytesMax, ''));
    return found?.ok && found.value.text?.includes('["writer"');
  });
}
