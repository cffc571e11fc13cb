/** Peers that share the map `m`, and scripted neighbors that speak its frames. */

import type { Result } from '@hearsay/common/result';
import type { Maps } from '@hearsay/service/maps/maps';
import type { AgentError } from '@hearsay/service/types';
import { encodeStreamMessage, type MapFrame } from '@hearsay/service/wire/stream-message';
import { idAt } from '@hearsay/simulator/testing/test-cluster';
import type { ScriptedDialer } from '../../../peer/test/helpers/scripted-nodes.js';
import { errorOf } from './agent-cluster.js';
import { StreamCluster } from './stream-cluster.js';

export class MapCluster extends StreamCluster {
  maps(port: number): Maps {
    const maps = this.agent(port).useMaps();
    if (!maps.ok) throw new Error(maps.error.message);
    return maps.value;
  }

  /** Writes without waiting. The value `undefined` deletes the key. */
  write(port: number, keys: readonly string[], value: unknown): this {
    for (const key of keys) {
      this.agent(port).writeMap(
        { map: 'm', key, ...(value !== undefined && { value }) },
        (result) => {
          if (!result.ok) throw new Error(result.error.message);
          this.acceptedCount += 1;
        },
      );
    }
    return this;
  }

  errorOfWrite(port: number, key: string, value: unknown): AgentError | undefined {
    const write = { map: 'm', key, value };
    return errorOf(
      this.finish<Result<undefined, AgentError>>((done) => this.agent(port).writeMap(write, done)),
    );
  }

  entriesAt(port: number): Record<string, unknown> {
    return Object.fromEntries(
      this.maps(port)
        .list('m')
        .map(({ key, value }) => [key, value]),
    );
  }

  /** From now on, the frames of the maps that all peers send. */
  tapMapFrames(): () => (MapFrame & { bytes: number })[] {
    const frames = this.tapFrames();
    return () => frames.filter((frame) => frame.type === 'map');
  }
}

/** The first line of a writer's part, as src/wire/map-delta.ts describes it. */
export function writerRow(
  nonce: string | number,
  after: number,
  last: number,
  port = 9,
): unknown[] {
  return ['writer', `${idAt(port)}/1/${nonce}`, after, last, 0];
}

export function sendFrame(
  { client }: ScriptedDialer,
  head: Omit<MapFrame, 'type'>,
  rows: readonly unknown[] = [],
): void {
  const lines = rows.map((row) => `${typeof row === 'string' ? row : JSON.stringify(row)}\n`);
  client.send(encodeStreamMessage({ type: 'map', ...head }, Buffer.from(lines.join(''))));
}
