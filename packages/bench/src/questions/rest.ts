/**
 * What an idle process uses, compared with a program that does nothing. For serf, the time of the
 * first message is the time until an agent knows another. A peer starts more slowly until it has
 * written its code cache, and with `NODE_EXTRA_CA_CERTS`.
 *
 * Clusters of three sizes show whether that cost grows. No other program may use the loopback
 * interface meanwhile, because its bytes are counted.
 *
 * Members join one at a time, and bytes include all headers. All members share the machine's
 * processors, which delays the news of a kill in a large cluster. The newest member is killed. The
 * death of an old one can take longer to detect, because the others dial it again at once.
 */
import { execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { NodeRole } from '@hearsay/common/address';
import { medianOf } from '@hearsay/common/averages';
import { formatNumber } from '@hearsay/common/number-format';
import { launcherPath } from '@hearsay/lab/cluster/processes/node-process';
import { medianAt, numberAt } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import { type Benchmark, namesIn } from '../benchmark.js';
import { figureAt, type Goal, ratioOf } from '../goals.js';
import { measureCluster } from '../measuring/resting-cluster.js';
import { measureSimulatedMesh } from '../measuring/simulated-mesh.js';
import { trialFolder } from '../measuring/trial-folder.js';
import { usageDuring } from '../measuring/usage.js';
import { withNodes } from '../system.js';
import { hearsayCommands } from '../systems/hearsay-processes.js';
import { lanMembers } from '../systems/lan-members.js';
import { serfProfiles } from '../systems/serf.js';

const amounts = {
  // Node needs about twenty seconds until its memory is stable.
  full: { settleMs: 25_000, restMs: 10_000, sizes: [6, 60, 100], simulated: 500 },
  quick: { settleMs: 100, restMs: 100, sizes: [3], simulated: 8 },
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

const [mesh, serfCluster] = ['lan mesh with a secret', 'serf cluster'] as const;
const simulation = 'simulated lan mesh';
const clusters = { [mesh]: lanMembers, [serfCluster]: serfProfiles.serf };
/** Only the largest clusters have failures. */
const [few, many, most] = amounts.full.sizes;
const clusterTimes = { settleMs: 10_000, restMs: 15_000 };

type Point = {
  program: keyof typeof programs | keyof typeof clusters | typeof simulation;
  members: number;
};
const isCluster = (program: unknown): program is keyof typeof clusters =>
  program === mesh || program === serfCluster;

export const rest: Benchmark<Point> = {
  question: 'Idle cost',
  setting:
    'Four peers and a seed after each peer has sent one message; four serf agents; and an empty ' +
    'program that only loads the same two libraries, commander and winston. Then clusters with a ' +
    'process for each member, of which the largest lose one by SIGKILL and one by SIGSTOP.',
  varied: ['program', 'members'],
  mostlyWaits: true,
  columns: {
    program: { title: 'program' },
    members: { title: 'members' },
    bytesPerS: { title: 'bytes per second and member' },
    killedMs: { title: 'ms until all know of a killed member' },
    frozenMs: { title: 'ms until all know of a frozen member' },
    mb: { title: 'MB of memory' },
    cpu: { title: 'share of a CPU core', isShare: true },
    firstMessageMs: { title: 'ms from start to first message' },
    versionRatio: { title: 'time of --version divided by that of node -e 0' },
  },
  points: (size) => [
    ...namesIn(programs).map((program) => ({ program, members: nodes })),
    ...amounts[size].sizes.flatMap((members) =>
      namesIn(clusters).map((program) => ({ program, members })),
    ),
    { program: simulation, members: amounts[size].simulated },
  ],
  runsOnce: (point) => !isRepeated(point),
  measure: async ({ program, members }, size) => {
    if (program === simulation) return [measureSimulatedMesh(members)];
    if (isCluster(program)) {
      const times = size === 'full' ? clusterTimes : amounts.quick;
      const hasFailures = members === amounts[size].sizes.at(-1);
      return [await measureCluster(clusters[program], { ...times, members, hasFailures })];
    }
    return withNodes<'pids' | 'firstMessageMs', Row[]>(
      programs[program],
      nodes,
      async (network) => {
        await elapsed(amounts[size].settleMs);
        const used = await usageDuring(network.pids, () => elapsed(amounts[size].restMs));
        const versionRatio =
          program === 'peer' || program === 'seed' ? versionRatioOf(program) : null;
        return [{ ...used, firstMessageMs: network.firstMessageMs(), versionRatio }];
      },
    );
  },
  conclude: (rows) => {
    const inClusters = rows.filter(({ program }) => isCluster(program));
    const alone = rows.filter(({ program }) => `${program}` in programs);
    const at = (program: string, column: string) => numberAt(rows, column, { program });
    const cpuPercent = formatNumber(100 * medianAt(rows, 'cpu', { program: 'peer' }), 2);
    return {
      answer:
        `An idle peer uses ${cpuPercent} % of a CPU core and ${at('peer', 'mb')} MB of memory ` +
        `(serf: ${at('serf', 'mb')} MB, an empty Node program: ${at('empty', 'mb')} MB). It ` +
        `sends its first message ${at('peer', 'firstMessageMs')} ms after its start (serf: ` +
        `${at('serf', 'firstMessageMs')} ms).${inClusters.length > 0 ? clusterAnswer(rows) : ''}`,
      panels: [
        { rows: alone, x: 'program', y: 'mb' },
        ...(inClusters.length === 0
          ? [{ x: 'program', y: 'cpu' }]
          : ['bytesPerS', 'cpu'].map((y) => ({
              rows: inClusters,
              x: 'members',
              y,
              series: 'program',
            }))),
      ],
    };
  },
  isNeededForGoals: (point) =>
    isRepeated(point) || !(point.program.startsWith('serf') || point.program === simulation),
  goals: [
    {
      name: 'memory of a peer against the empty program',
      must: { atMost: 1.2 },
      isMeasuredOnce: true,
      ...ratioOf('mb', { program: 'peer' }, { program: 'empty' }),
    },
    {
      name: 'peer --version against node -e 0',
      must: { atMost: 1.5 },
      isMeasuredOnce: true,
      ...figureAt('versionRatio', { program: 'peer' }, '×'),
    },
    idleGoal('peer', 0.002),
    idleGoal('seed', 0.003),
    meshGoal(many, 'bytes per second', 'bytesPerS', 1_500),
    {
      name: `${many} members: processor time against serf`,
      must: { atMost: 2 },
      ...ratioOf('cpu', { program: mesh, members: many }, { program: serfCluster, members: many }),
    },
    growthGoal('bytes', 'bytesPerS'),
    growthGoal('processor time', 'cpu'),
    meshGoal(most, 'bytes per second', 'bytesPerS', 1_500),
    meshGoal(most, 'ms until all know of a killed member', 'killedMs', 1_000),
    meshGoal(most, 'ms until all know of a frozen member', 'frozenMs', 8_000),
  ],
};

/** The ratios of the clusters are measured in each round, and all else once, to save time. */
function isRepeated({ program, members }: Point): boolean {
  return members === many || (members === few && program === mesh);
}

function clusterAnswer(rows: readonly Row[]): string {
  const costOf = (program: string, members: number) =>
    `${numberAt(rows, 'bytesPerS', { program, members })} bytes per second and ` +
    `${formatNumber(100 * medianAt(rows, 'cpu', { program, members }), 2)} % of a core`;
  const secondsOf = (point: Row, column: string) =>
    `${formatNumber(medianAt(rows, column, point) / 1_000, 1)} s`;
  const timeOf = (column: string) => {
    const [own, other] = [mesh, serfCluster].map((program) =>
      secondsOf({ program, members: most }, column),
    );
    return `${own} (serf: ${other})`;
  };
  const simulated = { program: simulation };
  return (
    ` With the profile \`lan\` and a secret, each of ${few} members uses ${costOf(mesh, few)}, ` +
    `and each of ${many} uses ${costOf(mesh, many)} (serf: ${costOf(serfCluster, many)}). ` +
    `Among ${most} members, all know of a killed one after ${timeOf('killedMs')}, and of a ` +
    `frozen one after ${timeOf('frozenMs')}. Among ${amounts.full.simulated} simulated members, ` +
    `these times are ${secondsOf(simulated, 'killedMs')} and ` +
    `${secondsOf(simulated, 'frozenMs')}, and each sends ` +
    `${numberAt(rows, 'bytesPerS', simulated)} bytes per second.`
  );
}

function meshGoal(members: number, what: string, column: string, atMost: number): Goal {
  return {
    name: `${members} members: ${what}`,
    must: { atMost },
    isMeasuredOnce: members === most,
    ...figureAt(column, { program: mesh, members }),
  };
}

function growthGoal(what: string, column: string): Goal {
  return {
    name: `${what} of each of ${many} members against each of ${few}`,
    must: { atMost: 1.5 },
    ...ratioOf(column, { program: mesh, members: many }, { program: mesh, members: few }),
  };
}

function idleGoal(program: NodeRole, atMost: number): Goal {
  return {
    name: `idle ${program}: share of a CPU core`,
    must: { atMost },
    isMeasuredOnce: true,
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
