/** Opens the file in which a peer keeps its maps. */

import { resolve } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import type { ServiceValues } from '@hearsay/common/options/service-options';
import { openDataFile } from '@hearsay/runtime/data-file';
import type { Machine } from '@hearsay/runtime/machine';
import { mapFileHeader, parseMapFile, replicaText } from '../maps/map-file.js';
import { Replica } from '../maps/replica.js';

const format = {
  header: mapFileHeader,
  // The state, the changes since it was written, and the largest delta fit together.
  bytesMax: 4 * LIMITS.mapOverfillMax * LIMITS.mapBytesMax,
  parse: (text: Buffer) => parseMapFile(text, LIMITS),
  textOf: replicaText,
  namePattern: /^maps(_\d+)?\.txt$/,
  // A changed entry would spread to new members, and no neighbor would correct it.
  isEditable: false,
  includes: (data: Replica, other: Replica) =>
    [...other.writers.values()].every((writer) => data.lastOf(writer) >= writer.last),
  effects: {
    empty: 'no maps are restored: if it had data, stop this peer and restore a copy',
    torn: 'the last change, which is left out',
    unwritable: 'changes of maps stay only in memory',
  },
};

const unwritable = { append: () => false, sync: () => false, replace: () => false, close() {} };

/** Peers with fixed ports can share a folder, as seeds do. */
export function mapFileOf({ dataDir, port }: ServiceValues) {
  return dataDir && resolve(dataDir, port ? `maps_${port}.txt` : 'maps.txt');
}

/** Rejects with a `StartError`. */
export async function openMapStore(values: ServiceValues, { warn }: Machine) {
  const path = mapFileOf(values);
  if (!path) return undefined;
  try {
    return await openDataFile(path, warn, format);
  } catch (error) {
    // The variable may be meant only for the seeds, so it must not keep a peer from starting.
    if (values.dataDir !== process.env.HEARSAY_DATA_DIR) throw error;
    warn(`this peer cannot save maps in HEARSAY_DATA_DIR: ${(error as Error).message}`);
    return { data: new Replica(LIMITS), file: unwritable };
  }
}
