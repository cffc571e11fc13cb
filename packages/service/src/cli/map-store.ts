/** Opens the file in which a peer keeps its maps. */

import { resolve } from 'node:path';
import { LIMITS, withDefaults } from '@hearsay/common/limits';
import type { ServiceValues } from '@hearsay/common/options/service-options';
import { openDataFile } from '@hearsay/runtime/data-file';
import type { Machine } from '@hearsay/runtime/machine';
import { SERVICE_LIMITS } from '../limits.js';
import { mapFileHeader, parseMapFile, replicaText } from '../maps/map-file.js';
import type { Replica } from '../maps/replica.js';

const limits = withDefaults(SERVICE_LIMITS, LIMITS);

const format = {
  header: mapFileHeader,
  // The state, the changes since it was written, and the largest delta fit together.
  bytesMax: 4 * limits.mapOverfillMax * limits.mapBytesMax,
  parse: (text: Buffer) => parseMapFile(text, limits),
  textOf: replicaText,
  namePattern: /^maps(_\d+){0,2}\.txt$/,
  // A changed entry would spread to new members, and no neighbor would correct it.
  isEditable: false,
  includes: (data: Replica, other: Replica) =>
    other.writers.values().every((writer) => data.lastOf(writer) >= writer.last),
  effects: {
    empty: 'no maps can be restored: restore a copy, or delete the file to start without them',
    torn: 'the last change, which is left out',
    unwritable: 'changes of maps stay only in memory',
  },
};

/** `givenPort` is the port of the options, if the peer is a worker that has moved to another. */
type Values = ServiceValues & { readonly givenPort?: number };

/** Peers with fixed ports can share a folder, as seeds do. */
export function mapFileOf({ dataDir, port, givenPort }: Values) {
  const ports = [givenPort, port].filter(Boolean);
  return dataDir && resolve(dataDir, `${['maps', ...ports].join('_')}.txt`);
}

/** Workers change their ports, so each takes over the files that other workers have left. */
function inheritanceOf({ port, givenPort = port }: Values) {
  return {
    namePattern: new RegExp(`^maps_${givenPort}(_\\d+)?\\.txt$`),
    merge: (data: Replica, other: Replica) =>
      data.merge(other.deltaAfter({ get: (writer) => data.lastOf(writer) }, true)),
  };
}

/** Rejects with a `StartError`. */
export async function openMapStore(values: Values, { warn, secret }: Machine) {
  const path = mapFileOf(values);
  if (!path) return undefined;
  // The other members recognize a restarted one by this ID. On a full disk it may stay unsaved.
  const complete = (data: Replica) => {
    data.fileId ??= secret();
    return false;
  };
  return openDataFile(path, warn, { ...format, complete, inherits: inheritanceOf(values) });
}
