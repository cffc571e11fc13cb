/** What each member of a cluster uses at rest, and how soon all members know of a failure. */
import { readFileSync } from 'node:fs';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Row } from '@hearsay/lab/studies/study';
import { type System, withNodes } from '../system.js';
import { usageDuring } from './usage.js';

interface Amounts {
  readonly members: number;
  readonly settleMs: number;
  readonly restMs: number;
  readonly hasFailures: boolean;
}

export function measureCluster(system: System<'pids' | 'kill'>, amounts: Amounts): Promise<Row> {
  const { members, settleMs, restMs, hasFailures } = amounts;
  return withNodes(system, members, async (network): Promise<Row> => {
    await elapsed(settleMs);
    const [before, beganMs] = [loopbackBytes(), performance.now()];
    const used = await usageDuring(network.pids, () => elapsed(restMs));
    const seconds = (performance.now() - beganMs) / 1_000;
    const figures = { ...used, bytesPerS: (loopbackBytes() - before) / seconds / members };
    if (!hasFailures) return figures;
    const killedMs = (await network.kill(members - 1, 'killed', 0)).nodesMs;
    const frozenMs = (await network.kill(members - 2, 'stopped', 0)).nodesMs;
    return { ...figures, killedMs, frozenMs };
  });
}

/** The bytes of all programs on the loopback interface, with their headers. */
function loopbackBytes(): number {
  return Number(/^ *lo: *(\d+)/m.exec(readFileSync('/proc/net/dev', 'utf8'))?.[1]);
}
