/** The requests of the control socket about shared maps. Each waits until the maps are ready. */
import type { MapChange } from '@hearsay/common/api';
import { success } from '@hearsay/common/result';
import type { Agent } from '../agent.js';
import { refusal } from '../checks.js';
import type { Done } from '../types.js';
import { notJsonIn } from '../wire/map-delta.js';
import { changeToJson, encodeLine, type Method, type Params } from './protocol.js';

interface MapClient {
  readonly isClosed: boolean;
  /** The function that ends the watch of each map. */
  readonly mapWatches: Map<string, () => void>;
  send(lines: Uint8Array): void;
}

export function handleMapRequest(
  agent: Agent,
  method: Method & `map${string}`,
  params: Params<'mapSet'>,
  client: MapClient,
  done: Done<object>,
): void {
  const { map = '', key, base64, ...content } = params;
  if (notJsonIn(content.value) === undefined && hasHugeNumber(content.value))
    return done(refusal('INVALID_ENTRY', 'a number beyond 2^53 can lose digits: put it in quotes'));
  const isAboutAll = method === 'mapList' && params.map === undefined;
  const used = isAboutAll ? agent.useMaps() : agent.useMaps(map);
  if (!used.ok) return done(used);
  const maps = used.value;
  const sendEntries: Done<undefined> = (result) =>
    done(result.ok ? success(maps.list(map, key).map(changeToJson)) : result);
  // The changes of one merge count as one unread line, since there can be very many.
  const sendChanges = (changes: MapChange[]) => client.send(Buffer.concat(changes.map(lineOf)));
  const answer: Done<undefined> = (ready) => {
    if (!ready.ok) done(ready);
    else if (isAboutAll) {
      const sizes = [...maps.copy.replica.maps].map(([name, { size }]) => ({ map: name, size }));
      done(success(sizes.sort((a, b) => (a.map < b.map ? -1 : 1))));
    } else if (method === 'mapList') sendEntries(ready);
    else if (method === 'mapWatch') {
      sendChanges(maps.list(map));
      const watch = () => maps.watch((name) => name === map, sendChanges);
      if (!client.isClosed && !client.mapWatches.has(map)) client.mapWatches.set(map, watch());
      done(success({}));
    } else {
      const bytes = base64 !== undefined && { value: Buffer.from(base64, 'base64') };
      agent.writeMap({ map, key: key ?? '', ...content, ...bytes }, sendEntries);
    }
  };
  maps.whenReady(answer, method !== 'mapList' && method !== 'mapWatch');
}

/** Parsing the request may have rounded such a number, which is often a 64-bit ID. */
function hasHugeNumber(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return typeof value === 'object' && Object.values(value ?? {}).some(hasHugeNumber);
}

function lineOf(change: MapChange): Uint8Array {
  return encodeLine({ event: 'change', change: changeToJson(change) });
}
