/** The process of one trial: starts a network, and sends messages or queries one at a time. */
import { setTimeout as elapsed } from 'node:timers/promises';
import { medianOf, quantileOf } from '@hearsay/common/averages';
import type { Row } from '@hearsay/studies/study';
import { runAsChild } from '../child.js';
import { readBytesOf } from '../processes/usage.js';
import { isSerf, type SerfSystem } from '../rivals.js';
import type { NetworkOptions, WithNetwork } from './network.js';
import { withHandlerPeers } from './peers.js';
import type { ProgramSystem } from './program.js';
import { withPrograms } from './programs.js';
import { withSerfNetwork } from './serf.js';

export interface AgentOptions extends NetworkOptions {
  readonly system: ProgramSystem | SerfSystem;
  readonly task: 'message' | 'query' | 'query, shell handler';
  /** Messages or queries after the first. */
  readonly times: number;
  /** Milliseconds for the work of the start to end. */
  readonly settleMs: number;
}

/** Milliseconds between two messages or queries, so that each travels alone. */
const pauseMs = 200;

await runAsChild(({ system, task, times, settleMs, ...options }: AgentOptions) => {
  const { nodes } = options;
  return starterOf(system, task === 'query, shell handler')(
    options,
    async (network): Promise<Row> => {
      await elapsed(settleMs);
      const { overlay, bytesMax: bytes = options.bytes } = network;
      const pids = task === 'message' ? (overlay?.pids ?? []) : [];
      const readBefore = await readBytesWhenQuiet(pids, bytes);
      let readBytes = 0;
      const all: (number | null)[] = [];
      for (let n = 0; n <= times; n += 1) {
        all.push((await network[task === 'message' ? 'publish' : 'ask']?.(n % nodes)) ?? null);
        readBytes = (await readBytesWhenQuiet(pids, bytes)) - readBefore;
      }
      const later = all.slice(1).filter((ms) => ms !== null);
      const copiesPer = (count = 0) =>
        pids.length === 0 ? null : readBytes / (all.length * bytes * count);
      return {
        bytes: task === 'message' ? bytes : null,
        firstMs: all[0] ?? null,
        medianMs: medianOf(later),
        worstMs: quantileOf(later, 1),
        incomplete: all.filter((ms) => ms === null).length / all.length,
        copiesPerReceiver: copiesPer(nodes - 1),
        copiesPerLink: copiesPer(overlay?.links),
      };
    },
  );
});

function starterOf(system: AgentOptions['system'], hasHandler: boolean): WithNetwork {
  if (isSerf(system)) return withSerfNetwork(system, hasHandler);
  return hasHandler ? withHandlerPeers : withPrograms(system);
}

/** All bytes that the processes have read, once no more copies of a message arrive. */
async function readBytesWhenQuiet(pids: readonly number[], messageBytes: number): Promise<number> {
  const total = () => pids.reduce((sum, pid) => sum + readBytesOf(pid), 0);
  for (;;) {
    const before = total();
    await elapsed(pauseMs);
    if (total() - before <= messageBytes / 10) return total();
  }
}
