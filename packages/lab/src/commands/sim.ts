/** `lab sim`: runs seeds and peers in a simulated network. */

import { writeFileSync } from 'node:fs';
import { formatSeconds } from '@hearsay/common/number-format';
import {
  choice,
  count,
  decimal,
  file,
  option,
  time,
  unset,
  type Values,
} from '@hearsay/common/options/builders';
import { decideOption, randomSeedMax } from '@hearsay/common/options/node-options';
import { duration, formatDuration, type ValueParser } from '@hearsay/common/options/parsers';
import { failure, success } from '@hearsay/common/result';
import { readYamlFile } from '@hearsay/grader/yaml/yaml-file';
import { interruptedCode, jsonOption } from '@hearsay/runtime/cli/command';
import { variableOf } from '@hearsay/runtime/cli/command-line';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { requireWritable } from '@hearsay/runtime/cli/writable';
import { errorCodeOf } from '@hearsay/runtime/files/system-error';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import type { Distribution } from '@hearsay/simulator/distribution';
import { storedPlanSchema } from '@hearsay/simulator/migrations/stored-plan';
import { withExplicitFaults } from '@hearsay/simulator/plans/fault-schedule';
import {
  type Plan,
  type PlanInput,
  planCharactersMax,
  planSchema,
} from '@hearsay/simulator/plans/plan';
import type { RunProgress } from '@hearsay/simulator/run-outcome';
import { hasOtherLogs } from '@hearsay/simulator/threads/run-log-folder';
import { labCommand, loaded } from './lab-command.js';
import { simulationLines } from './simulation-lines.js';
import { startThreads } from './threads.js';

/** `5%` or `0.05`, up to 90 %. */
const parseShare: ValueParser<number> = (text) => {
  const [, number, percent] = /^(\d+(?:\.\d+)?|\.\d+)(%)?$/.exec(text) ?? [];
  const value = Number(number) / (percent === undefined ? 1 : 100);
  return value >= 0 && value <= 0.9
    ? success(value)
    : failure('Use a share from 0% to 90%, like 5%.');
};

const distributionHelp =
  'Use a time like 20ms, a range like 1ms..20ms, exponential:20ms, or lognormal:20ms:0.7.';

/** `20ms`, `1ms..20ms`, `exponential:20ms` (mean), `lognormal:20ms:0.7` (median, sigma). */
const parseTimes: ValueParser<Distribution> = (text) => {
  const parseTime = duration({ min: 0, max: 86_400_000, example: 20 });
  const [kind = '', ...rest] = text.split(':');
  const parts = (rest.length === 0 ? text.split('..') : rest.slice(0, 1)).map(parseTime);
  const [first, second] = parts.map((part) => (part.ok ? part.value : Number.NaN));
  const isWhole = parts.every((part) => part.ok) && first !== undefined;
  if (!isWhole || parts.length > 2) return failure(distributionHelp);
  if (rest.length === 0) return success(second === undefined ? first : [first, second]);
  if (kind === 'exponential' && rest.length === 1) return success({ kind, mean: first });
  const sigma = Number(rest[1] ?? 1);
  const isLognormal = kind === 'lognormal' && rest.length <= 2 && sigma > 0 && sigma <= 5;
  return isLognormal ? success({ kind, median: first, sigma }) : failure(distributionHelp);
};

/** The options have no defaults of their own, since they only override the plan. */
const usual = planSchema.parse({});
const asInPlan = (value: number | string) => unset(`${value}`);
const timeInPlan = (ms: number) => unset(formatDuration(ms));
const longest = '1000000s';

const program = {
  name: 'lab sim',
  summary: 'Runs seeds and peers in a simulated network and checks that they work correctly.',
  examples: {
    'lab sim': '20 peers for two minutes',
    'lab sim --peers 100 --troubles 10': '100 peers and ten random faults a minute',
    'lab sim --loss 5% --churn 2m': 'lost packets, and peers that restart',
    'lab sim plan.yaml --trace story': 'runs a plan and keeps the log files',
  },
  args: {
    usage: '[PLAN]',
    help: 'file with a plan (docs/guides/simulator.md); options override it',
  },
  options: {
    peers: count('--peers N', asInPlan(usual.peers), [1, 200_000, 100], {
      heading: 'Nodes:',
      help: 'number of peers',
    }),
    seeds: count('--seeds N', asInPlan(usual.seeds), [1, 1_000, 5], { help: 'number of seeds' }),
    decide: decideOption,
    transport: choice('--transport HOW', asInPlan(usual.transport), ['tcp', 'tls', 'udp'], {
      help: 'tcp, tls (encrypted and signed), or udp (datagrams on a graph, without seeds)',
    }),
    overlay: choice('--overlay SHAPE', asInPlan(usual.overlay), ['ranked', 'mesh'], {
      help: 'ranked, or mesh (every peer is a neighbor of all others, without seeds)',
    }),
    forMs: time('--for TIME', timeInPlan(usual.forMs), ['1s', longest, '1h'], {
      help: 'duration of the run in simulated time',
    }),
    rng: count('--rng N', asInPlan(usual.rng), [0, randomSeedMax, 7], {
      help: 'random seed; the same seed gives the same run',
    }),
    joinMs: time('--join TIME', unset('all at once'), ['0s', longest, '10s'], {
      help: 'time during which the peers start, one after another',
    }),
    latencyMs: option('--delay TIMES', unset('1ms..20ms'), parseTimes, {
      heading: 'Network and faults:',
      help: 'delay of a packet: 20ms, 1ms..20ms, exponential:20ms or lognormal:20ms:0.7',
    }),
    loss: option('--loss SHARE', unset('0%'), parseShare, {
      help: 'share of packets that are lost',
    }),
    duplication: option('--duplication SHARE', unset('0%'), parseShare, {
      help: 'share of packets that arrive twice',
    }),
    reordering: option('--reordering SHARE', unset('0%'), parseShare, {
      help: 'share of packets that arrive up to 100 ms late, after newer ones',
    }),
    sessionMs: option('--churn TIMES', unset('never'), parseTimes, {
      help: 'time after which a peer is killed and restarted, written like --delay',
    }),
    troublesPerMinute: decimal('--troubles N', asInPlan(usual.troublesPerMinute), [0, 10_000, 10], {
      help: 'random faults of all kinds per minute',
    }),
    talkers: count('--talkers N', unset('all'), [0, 200_000, 100], {
      heading: 'Gossip, files and liveness:',
      help: 'number of peers that create messages; the others only forward them',
    }),
    files: count('--files N', unset('none'), [1, 1_000, 5], {
      help: 'number of files that the peers share and download from each other',
    }),
    topics: count('--topics N', unset('none'), [1, 20, 3], {
      help: 'number of topics; the peers then also send queries and large messages',
    }),
    gossipCount: count('--gossip-count N', asInPlan(usual.peer.gossipCount), [0, 1_000_000, 10], {
      help: 'messages that each peer creates; 0: no limit',
    }),
    gossipIntervalMs: time(
      '--gossip-interval TIME',
      timeInPlan(usual.peer.gossipIntervalMs),
      ['1ms', longest, '5s'],
      {
        help: 'time between two messages of a peer',
      },
    ),
    livenessIntervalMs: time(
      '--liveness-interval TIME',
      timeInPlan(usual.peer.livenessIntervalMs),
      ['50ms', longest, '13s'],
      {
        help: 'time between two liveness requests to the same neighbor',
      },
    ),
    traceDir: file('--trace DIR', unset('none'), {
      heading: 'Output:',
      help: 'folder for the log files and a list of the faults (story.txt)',
    }),
    save: file('--save FILE', unset('none'), {
      help: 'file to save the plan to, with all its faults',
    }),
    json: jsonOption,
  },
};

export const simCommand = labCommand(program, async (values, cli) => {
  const { traceDir, save } = values;
  const [path] = cli.args;
  const given =
    path === undefined ? {} : loaded(readYamlFile(path, storedPlanSchema, planCharactersMax)).value;
  const plan = withFlags(given, values);
  if (save !== undefined) {
    const text = `${JSON.stringify(withExplicitFaults(plan), undefined, 2)}\n`;
    const code = errorCodeOf(() => writeFileSync(save, text));
    if (code !== undefined) throw new UsageError(`${save} cannot be written (${code})`);
  }
  if (traceDir !== undefined) {
    requireWritable(traceDir, '--trace');
    if (hasOtherLogs(traceDir)) {
      throw new UsageError(
        `${traceDir} has log files that --trace would delete: name another folder`,
      );
    }
  }
  const { pool, signal } = startThreads(cli, 1);
  const finished = await pool
    .run({ plan, traceDir, measuresMemory: true }, (progress) =>
      cli.progress.show(progressText(plan, progress)),
    )
    .catch((error: Error) => error);
  if (signal.aborted) return interruptedCode;
  if (finished instanceof Error) {
    cli.tell(`the simulation failed: ${finished.message}`);
    return 1;
  }
  const { outcome, cost } = finished;
  cli.print(simulationLines(plan, outcome, cost, cli.style));
  if (traceDir !== undefined) cli.print([`logs       ${traceDir}; faults in story.txt there`]);
  const isGood = outcome.breaches.length === 0;
  if (!isGood) cli.print(['', `again: ${repeatCommand()}`]);
  cli.printJson({ ...outcome, ...cost });
  return isGood ? 0 : 1;
});

/** Overrides the plan with the options that are given. An option has the name of its field. */
function withFlags(plan: PlanInput, values: Values<typeof program.options>): Plan {
  const given = (...names: (keyof typeof values)[]) =>
    Object.fromEntries(
      names.flatMap((name) => (values[name] === undefined ? [] : [[name, values[name]]])),
    );
  const { files, topics, sessionMs } = values;
  const planned = planSchema.safeParse({
    ...plan,
    ...given('transport', 'overlay', 'peers', 'seeds', 'forMs', 'rng', 'joinMs', 'talkers'),
    ...given('troublesPerMinute'),
    network: { ...plan.network, ...given('latencyMs', 'loss', 'duplication', 'reordering') },
    seed: { ...plan.seed, ...given('decide') },
    peer: { ...plan.peer, ...given('gossipCount', 'gossipIntervalMs', 'livenessIntervalMs') },
    ...(files !== undefined && { files: { ...plan.files, count: files } }),
    ...(topics !== undefined && { agent: { ...plan.agent, topics } }),
    ...(sessionMs !== undefined && { churn: { ...plan.churn, sessionMs } }),
  });
  if (planned.success) return planned.data;
  const [problem] = planned.error.issues;
  const where = problem?.path.join('.') ?? 'the plan';
  throw new UsageError(`these options give a wrong plan: ${where}: ${problem?.message}`);
}

function progressText({ forMs }: Plan, progress: RunProgress): string {
  const { virtualMs, phase, livingPeers, messages, deliveries } = progress;
  const share = Math.min(100, Math.floor((100 * virtualMs) / forMs));
  const where = phase === 'faults' ? `${share} %` : phase;
  const gossip = `${messages} messages · ${deliveries} deliveries`;
  return `${where} · ${formatSeconds(virtualMs)} · ${livingPeers} peers · ${gossip}`;
}

/** The command line to repeat the run, with the relevant environment variables. */
function repeatCommand(): string {
  const quote = (word: string) =>
    /^[\w./:%=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  const variables = Object.values(program.options).flatMap(({ flag }) => {
    const name = variableOf(flag);
    const value = process.env[name];
    return value === undefined ? [] : [`${name}=${quote(value)}`];
  });
  return [...variables, typedCommand('lab'), ...process.argv.slice(2).map(quote)].join(' ');
}
