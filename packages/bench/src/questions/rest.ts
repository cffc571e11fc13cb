/**
 * What an idle process uses, compared with a program that does nothing. For serf, the time of the
 * first message is the time until an agent knows another. A peer starts more slowly until it has
 * written its code cache, and with `NODE_EXTRA_CA_CERTS`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { launcherPath } from '@hearsay/cluster/processes/node-process';
import type { NodeRole } from '@hearsay/common/address';
import { medianOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { medianAt, numberAt } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import { type Benchmark, namesIn } from '../benchmark.js';
import { figureAt, type Goal, ratioOf } from '../goals.js';
import { trialFolder } from '../measuring/trial-folder.js';
import { usageDuring } from '../measuring/usage.js';
import { withNodes } from '../system.js';
import { hearsayCommands } from '../systems/hearsay-processes.js';
import { serfProfiles } from '../systems/serf.js';

const amounts = {
  // Node needs about twenty seconds until its memory is stable.
  full: { settleMs: 25_000, restMs: 20_000 },
  quick: { settleMs: 100, restMs: 100 },
} as const;

const nodes = 4;
/** Each peer sends one message and is silent afterwards. */
const silentNetwork = { seeds: 1, peerFlags: ['--gossip-count', '1'] };

const programs = {
  peer: hearsayCommands(silentNetwork),
  seed: hearsayCommands({ ...silentNetwork, measured: 'seed' }),
  ...serfProfiles,
  empty: startEmptyProgram,
};

export const rest: Benchmark<{ program: keyof typeof programs }> = {
  question: 'Idle cost',
  setting:
    'Four peers and a seed after each peer has sent one message; four serf agents; and an empty ' +
    'program that only loads the same two libraries, commander and winston.',
  varied: ['program'],
  mostlyWaits: true,
  columns: {
    program: { title: 'program' },
    mb: { title: 'MB of memory' },
    cpu: { title: 'share of a CPU core', isShare: true },
    firstMessageMs: { title: 'ms from start to first message' },
    versionRatio: { title: 'time of --version divided by that of node -e 0' },
  },
  points: () => namesIn(programs).map((program) => ({ program })),
  measure: ({ program }, size) =>
    withNodes<'pids' | 'firstMessageMs', Row[]>(programs[program], nodes, async (network) => {
      await elapsed(amounts[size].settleMs);
      const used = await usageDuring(network.pids, () => elapsed(amounts[size].restMs));
      const versionRatio =
        program === 'peer' || program === 'seed' ? versionRatioOf(program) : null;
      return [{ ...used, firstMessageMs: network.firstMessageMs(), versionRatio }];
    }),
  conclude: (rows) => {
    const at = (program: string, column: string) => numberAt(rows, column, { program });
    const cpuPercent = formatNumber(100 * medianAt(rows, 'cpu', { program: 'peer' }), 2);
    return {
      answer:
        `An idle peer uses ${cpuPercent} % of a CPU core and ${at('peer', 'mb')} MB of memory ` +
        `(serf: ${at('serf', 'mb')} MB, an empty Node program: ${at('empty', 'mb')} MB). It ` +
        `sends its first message ${at('peer', 'firstMessageMs')} ms after its start (serf: ` +
        `${at('serf', 'firstMessageMs')} ms).`,
      panels: [
        { x: 'program', y: 'mb' },
        { x: 'program', y: 'cpu' },
      ],
    };
  },
  isNeededForGoals: ({ program }) => !(program in serfProfiles),
  goals: [
    {
      name: 'memory of a peer against the empty program',
      must: { atMost: 1.2 },
      ...ratioOf('mb', { program: 'peer' }, { program: 'empty' }),
    },
    {
      name: 'peer --version against node -e 0',
      must: { atMost: 1.5 },
      ...figureAt('versionRatio', { program: 'peer' }, '×'),
    },
    idleGoal('peer', 0.002),
    idleGoal('seed', 0.003),
  ],
};

function idleGoal(program: NodeRole, atMost: number): Goal {
  return {
    name: `idle ${program}: share of a CPU core`,
    must: { atMost },
    ...figureAt('cpu', { program }),
  };
}

async function startEmptyProgram() {
  const script = fileURLToPath(new URL('../programs/empty.js', import.meta.url));
  const child = spawn(process.execPath, [script, join(trialFolder(), 'log.txt')], {
    stdio: 'ignore',
  });
  process.on('exit', () => child.kill('SIGKILL'));
  return { pids: [child.pid as number], firstMessageMs: () => null, close: async () => {} };
}

/** The time that `--version` takes, divided by the time of a Node that does nothing. */
function versionRatioOf(program: NodeRole): number | null {
  const msOf = (...words: string[]) => {
    const beganMs = performance.now();
    execFileSync(process.execPath, words);
    return performance.now() - beganMs;
  };
  const ratio = () => msOf(launcherPath(program), '--version') / msOf('-e', '0');
  return medianOf(Array.from({ length: 5 }, ratio));
}
