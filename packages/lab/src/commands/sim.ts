/** `lab sim`: runs seeds and peers in a simulated network. */
import { writeFileSync } from 'node:fs';
import { readYamlFile } from '@hearsay/grader/yaml/yaml-file';
import { variableOf } from '@hearsay/runtime/cli/command-line';
import { decimal, duration, integer, oneOf, path } from '@hearsay/runtime/cli/option-values';
import { ProgressLine } from '@hearsay/runtime/cli/progress-line';
import { type Program, type Settings, setting, type Values } from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import type { Distribution } from '@hearsay/simulator/distribution';
import { withExplicitFaults } from '@hearsay/simulator/plans/fault-schedule';
import {
  type Plan,
  type PlanInput,
  planCharactersMax,
  planSchema,
} from '@hearsay/simulator/plans/plan';
import { hasOtherLogs } from '@hearsay/simulator/threads/run-log-folder';
import type { RunProgress } from '@hearsay/simulator/threads/worker-pool';
import { WorkerPool } from '@hearsay/simulator/threads/worker-pool';
import {
  commandOutput,
  decideSetting,
  interruptible,
  jsonSetting,
  printProblems,
} from './run-settings.js';
import { distribution, share } from './sim-values.js';
import { simulationLines } from './simulation-lines.js';
import { defineSubcommand } from './subcommand.js';
import { isWritable } from './writable.js';

/** An option that overrides one part of the plan. */
function planSetting<T>(
  flag: `--${string}`,
  value: string,
  meaning: string,
  parse: Parser<T>,
  defaultText: string,
) {
  return setting<T | undefined>({
    flag,
    value,
    meaning,
    parse,
    fallback: undefined,
    fallbackText: defaultText,
  });
}
type Parser<T> = Parameters<typeof setting<T>>[0]['parse'];

const timeValue = (min: number, example: number) => duration({ min, max: 1_000_000_000, example });

const program = {
  name: 'lab sim',
  version,
  meaning: 'Runs seeds and peers in a simulated network and checks that they work correctly.',
  examples: [
    { command: 'npx --no-install lab sim', does: '20 peers for two minutes' },
    {
      command: 'npx --no-install lab sim --peers 100 --troubles 10',
      does: '100 peers and ten random faults a minute',
    },
    {
      command: 'npx --no-install lab sim --loss 5% --churn 2m',
      does: 'lost packets, and peers that restart',
    },
    {
      command: 'npx --no-install lab sim plan.yaml --trace story',
      does: 'runs a plan and keeps the log files',
    },
  ],
  args: {
    value: 'PLAN',
    meaning: 'file with a plan (docs/SIMULATOR.md); options override it',
    isRequired: false,
    allowsMany: false,
  },
  settings: {
    peers: {
      ...planSetting(
        '--peers',
        'N',
        'number of peers',
        integer({ min: 1, max: 200_000, example: 100 }),
        '20',
      ),
      heading: 'Nodes:',
    },
    seeds: planSetting(
      '--seeds',
      'N',
      'number of seeds',
      integer({ min: 1, max: 1_000, example: 5 }),
      '3',
    ),
    decide: decideSetting('alone, or majority: the seeds vote on each change of their lists'),
    transport: planSetting<Plan['transport']>(
      '--transport',
      'HOW',
      'tcp, tls (encrypted and signed), or udp (datagrams on a graph, without seeds)',
      oneOf(['tcp', 'tls', 'udp']),
      'tcp',
    ),
    overlay: planSetting<Plan['overlay']>(
      '--overlay',
      'SHAPE',
      'ranked, or mesh (every peer is a neighbor of all others, without seeds)',
      oneOf(['ranked', 'mesh']),
      'ranked',
    ),
    forMs: planSetting(
      '--for',
      'TIME',
      'duration of the run in simulated time',
      timeValue(1_000, 3_600_000),
      '2m',
    ),
    rng: planSetting(
      '--rng',
      'N',
      'random seed; the same seed gives the same run',
      integer({ min: 0, max: 2 ** 31 - 1, example: 7 }),
      '1',
    ),
    joinMs: planSetting(
      '--join',
      'TIME',
      'time during which the peers start, one after another',
      timeValue(0, 10_000),
      'all at once',
    ),
    delay: {
      ...planSetting<Distribution>(
        '--delay',
        'TIMES',
        'delay of a packet: 20ms, 1ms..20ms, exponential:20ms or lognormal:20ms:0.7',
        distribution,
        '1ms..20ms',
      ),
      heading: 'Network and faults:',
    },
    loss: planSetting('--loss', 'SHARE', 'share of packets that are lost', share, '0%'),
    duplication: planSetting(
      '--duplication',
      'SHARE',
      'share of packets that arrive twice',
      share,
      '0%',
    ),
    reordering: planSetting(
      '--reordering',
      'SHARE',
      'share of packets that arrive up to 100 ms late, after newer ones',
      share,
      '0%',
    ),
    churn: planSetting<Distribution>(
      '--churn',
      'TIMES',
      'time after which a peer is killed and restarted, written like --delay',
      distribution,
      'never',
    ),
    troubles: planSetting(
      '--troubles',
      'N',
      'random faults of all kinds per minute',
      decimal({ min: 0, max: 10_000, example: 10 }),
      '0',
    ),
    talkers: {
      ...planSetting(
        '--talkers',
        'N',
        'number of peers that create messages; the others only forward them',
        integer({ min: 0, max: 200_000, example: 100 }),
        'all',
      ),
      heading: 'Gossip, files and liveness:',
    },
    files: planSetting(
      '--files',
      'N',
      'number of files that the peers share and download from each other',
      integer({ min: 1, max: 1_000, example: 5 }),
      'none',
    ),
    gossipCount: planSetting(
      '--gossip-count',
      'N',
      'messages that each peer creates; 0: no limit',
      integer({ min: 0, max: 1_000_000, example: 10 }),
      '10',
    ),
    gossipInterval: planSetting(
      '--gossip-interval',
      'TIME',
      'time between two messages of a peer',
      timeValue(1, 5_000),
      '5s',
    ),
    livenessInterval: planSetting(
      '--liveness-interval',
      'TIME',
      'time between two liveness requests to the same neighbor',
      timeValue(50, 13_000),
      '13s',
    ),
    trace: {
      ...planSetting(
        '--trace',
        'DIR',
        'folder for the log files and a list of the faults (story.txt)',
        path,
        'none',
      ),
      heading: 'Output:',
    },
    save: planSetting(
      '--save',
      'FILE',
      'file to save the plan to, with all its faults',
      path,
      'none',
    ),
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

export const simCommand = defineSubcommand(program, async (values, [file]) => {
  const read = file === undefined ? undefined : readYamlFile(file, planSchema, planCharactersMax);
  if (read?.ok === false) return printProblems(read.error);
  const planned = planSchema.safeParse(withFlags(read?.value.value ?? {}, values));
  if (!planned.success) {
    const [problem] = planned.error.issues;
    const where = problem?.path.join('.') ?? 'the plan';
    process.stderr.write(`lab: these options give a wrong plan: ${where}: ${problem?.message}\n`);
    return 2;
  }
  const plan = planned.data;
  if (values.save !== undefined) {
    try {
      writeFileSync(values.save, `${JSON.stringify(withExplicitFaults(plan), undefined, 2)}\n`);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      process.stderr.write(`lab: ${values.save} cannot be written (${code})\n`);
      return 2;
    }
  }
  if (values.trace !== undefined) {
    if (!isWritable(values.trace, '--trace')) return 2;
    if (hasOtherLogs(values.trace)) {
      const text = `${values.trace} has log files that --trace would delete: name another folder`;
      process.stderr.write(`lab: ${text}\n`);
      return 2;
    }
  }
  const { style, print } = commandOutput(values.json);
  return interruptible(async (signal) => {
    const pool = new WorkerPool(1);
    signal.addEventListener('abort', () => void pool.close());
    const line = new ProgressLine(process.stderr, () => performance.now());
    const finished = await pool
      .run({ plan, traceDir: values.trace, measuresMemory: true }, (progress) =>
        line.show(progressText(plan, progress)),
      )
      .catch((error: Error) => error);
    line.clear();
    await pool.close();
    if (signal.aborted) return 130;
    if (finished instanceof Error) {
      process.stderr.write(`lab: the simulation failed: ${finished.message}\n`);
      return 1;
    }
    const { outcome, cost } = finished;
    print(simulationLines(plan, outcome, cost, style));
    if (values.trace !== undefined)
      print([`logs       ${values.trace}; faults in story.txt there`]);
    const isGood = outcome.breaches.length === 0;
    if (!isGood) print(['', `again: ${repeatCommand()}`]);
    if (values.json) process.stdout.write(`${JSON.stringify({ ...outcome, ...cost })}\n`);
    return isGood ? 0 : 1;
  });
});

/** Overrides the plan with the options that are given. */
function withFlags(plan: PlanInput, values: Values<(typeof program)['settings']>): PlanInput {
  const given = (parts: Readonly<Record<string, unknown>>): object =>
    Object.fromEntries(Object.entries(parts).filter(([, value]) => value !== undefined));
  const { transport, overlay, peers, seeds, forMs, rng, joinMs, delay, churn } = values;
  const { loss, duplication, reordering, files } = values;
  const { gossipCount, gossipInterval, livenessInterval, troubles, talkers } = values;
  return {
    ...plan,
    ...given({ transport, overlay, peers, seeds, forMs, rng, joinMs, talkers }),
    ...given({ troublesPerMinute: troubles }),
    network: { ...plan.network, ...given({ latencyMs: delay, loss, duplication, reordering }) },
    seed: { ...plan.seed, ...given({ decide: values.decide }) },
    peer: {
      ...plan.peer,
      ...given({ gossipCount, gossipIntervalMs: gossipInterval }),
      ...given({ livenessIntervalMs: livenessInterval }),
    },
    ...(files === undefined ? {} : { files: { ...plan.files, count: files } }),
    ...(churn === undefined
      ? {}
      : { churn: { ...plan.churn, sessionMs: churn as Distribution & number } }),
  };
}

function progressText({ forMs }: Plan, progress: RunProgress): string {
  const { virtualMs, phase, livingPeers, messages, deliveries } = progress;
  const share = Math.min(100, Math.floor((100 * virtualMs) / forMs));
  const where = phase === 'faults' ? `${share} %` : phase;
  const time = `${(virtualMs / 1_000).toFixed(1)} s`;
  const gossip = `${messages} messages · ${deliveries} deliveries`;
  return `${where} · ${time} · ${livingPeers} peers · ${gossip}`;
}

/** The command line to repeat the run, with the relevant environment variables. */
function repeatCommand(): string {
  const quote = (word: string) =>
    /^[\w./:%=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  const variables = Object.values(program.settings).flatMap(({ flag }) => {
    const name = variableOf(flag);
    const value = process.env[name];
    return value === undefined ? [] : [`${name}=${quote(value)}`];
  });
  return [...variables, 'npx --no-install lab', ...process.argv.slice(2).map(quote)].join(' ');
}
