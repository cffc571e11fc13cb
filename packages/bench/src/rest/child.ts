/** The process of one trial: starts programs, leaves them idle, and measures what they use. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { launcherPath, type NodeProcess } from '@hearsay/cluster/processes/node-process';
import { meanOf, medianOf } from '@hearsay/common/averages';
import { runAsChild, trialFolder } from '../child.js';
import { withSerf } from '../processes/serf.js';
import { cpuShareDuring, residentMbOf } from '../processes/usage.js';
import { withRealNetwork } from '../real-network.js';
import { isSerf, type SerfSystem } from '../rivals.js';

export interface RestOptions {
  readonly program: 'peer' | 'seed' | SerfSystem | 'empty';
  /** Milliseconds until the work of the start is over. */
  readonly settleMs: number;
  readonly restMs: number;
}

/** The result per process. */
export interface RestResult {
  readonly mb: number;
  /** CPU share. */
  readonly cpu: number;
  /**
   * Milliseconds from the start of a peer's process to its first message; with serf, until the
   * agent knows another one to which it could send.
   */
  readonly firstMessageMs: number | null;
  /** The time of `--version` against that of a Node that does nothing. */
  readonly versionRatio?: number | null;
}

/** Each peer sends one message and is silent afterwards. */
const peers = 4;

await runAsChild(({ program, settleMs, restMs }: RestOptions) => {
  if (program === 'empty') return emptyAtRest(settleMs, restMs);
  if (isSerf(program)) return agentsAtRest(program, settleMs, restMs);
  return networkAtRest(program, settleMs, restMs);
});

async function emptyAtRest(settleMs: number, restMs: number): Promise<RestResult> {
  const script = fileURLToPath(new URL('./empty-program.js', import.meta.url));
  const log = join(trialFolder(), 'log.txt');
  const child: ChildProcess = spawn(process.execPath, [script, log], { stdio: 'ignore' });
  process.on('exit', () => child.kill('SIGKILL'));
  await elapsed(settleMs);
  return { ...(await usageOf([child.pid as number], restMs)), firstMessageMs: null };
}

function agentsAtRest(system: SerfSystem, settleMs: number, restMs: number): Promise<RestResult> {
  return withSerf(system, peers, {}, async ({ agents }) => {
    await elapsed(settleMs);
    const used = await usageOf(
      agents.map(({ process }) => process.pid),
      restMs,
    );
    return { ...used, firstMessageMs: agents.at(-1)?.metMs() ?? null };
  });
}

async function networkAtRest(
  program: 'peer' | 'seed',
  settleMs: number,
  restMs: number,
): Promise<RestResult> {
  const made = new Map<string, number>();
  return withRealNetwork(
    {
      ...{ seeds: 1, peers, seedFlags: ['--quiet'], peerFlags: ['--quiet', '--gossip-count', '1'] },
      entry: ({ record, address, wallMs }) => {
        if (record.event === 'gossip-made') made.set(address, wallMs);
      },
    },
    async (cluster) => {
      await elapsed(settleMs);
      const nodes = cluster.nodes.filter(({ role }) => role === program);
      const used = await usageOf(
        nodes.map(({ pid }) => pid as number),
        restMs,
      );
      // Only the last peer finds others at once; the first must wait for a second one.
      const last = nodes.at(-1) as NodeProcess;
      const firstMessageMs = (made.get(last.address) ?? Number.NaN) - last.startedMs;
      return {
        ...used,
        firstMessageMs: program === 'peer' ? firstMessageMs : null,
        versionRatio: versionRatioOf(program),
      };
    },
  );
}

function versionRatioOf(program: 'peer' | 'seed'): number | null {
  const msOf = (...words: string[]) => {
    const beganMs = performance.now();
    execFileSync(process.execPath, words);
    return performance.now() - beganMs;
  };
  const ratio = () => msOf(launcherPath(program), '--version') / msOf('-e', '0');
  return medianOf(Array.from({ length: 5 }, ratio));
}

async function usageOf(pids: readonly number[], restMs: number) {
  const cpu = await cpuShareDuring(pids, () => elapsed(restMs));
  return { mb: meanOf(pids.map(residentMbOf)), cpu };
}
