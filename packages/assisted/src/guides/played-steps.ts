/**
 * Says in plain words what the lab did in a scenario before an expectation was judged: `3 seeds and
 * 5 peers were started; peer 2 was killed after 12.0 s`. The times are those of the recorded
 * events, so they match the log lines of the report.
 */

import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import { type NodeName, type RunEvent, roleOf } from '@hearsay/grader/history/run-event';
import type { Timing } from '@hearsay/grader/history/run-history';
import type { Outcome, ScenarioReport } from '@hearsay/grader/run/outcome';
import { durationMs } from '../adapters/duration.js';
import { checks, isCheckName } from '../judge/check-registry.js';
import {
  firstGuest,
  firstPeer,
  type NodeCounts,
  type NodeSelection,
  nodeNamesOf,
} from '../run/scenario/node-selection.js';
import { type Action, actionNames, type Scenario, type Step } from '../run/scenario/scenario.js';

/** An action of a scenario that was carried out. */
export interface PlayedStep {
  readonly step: Step;
  /** The nodes that it is about. */
  readonly nodes: readonly NodeName[];
  /** When it began and ended, in milliseconds since the scenario began, if that was recorded. */
  readonly span: { readonly fromMs: number; readonly toMs: number } | undefined;
}

/** Actions that only observe. */
const observations: readonly Action[] = ['wait', 'wait-for', 'expect', 'ask'];

/** The events by which an action is recognized, for those that are recorded. */
const traces: Readonly<Partial<Record<Action, readonly RunEvent['kind'][]>>> = {
  start: ['started', 'listening'],
  restart: ['started', 'listening'],
  say: ['typed'],
  fetch: ['typed'],
  kill: ['ended'],
  stop: ['stopped'],
  continue: ['continued'],
};

/** The actions before the last of these outcomes was judged, in order. */
export function playedStepsFor(
  outcomes: readonly Outcome[],
  { network, steps }: Scenario,
  report: ScenarioReport,
): PlayedStep[] {
  const end = Math.max(...outcomes.map((outcome) => judgedAfter(outcome, steps)));
  let sinceMs = 0;
  // A node can be started or killed again later.
  const firstTimeAt = (node: NodeName) => (kind: RunEvent['kind']) =>
    report.events.find(
      (one) => one.atMs >= sinceMs && one.kind === kind && 'node' in one && one.node === node,
    )?.atMs ?? [];
  const played = steps.slice(0, end).flatMap((step): PlayedStep[] => {
    const action = actionNames.find((name) => step[name] !== undefined);
    if (action === undefined || observations.includes(action)) return [];
    const nodes = nodesOf(step, network);
    const times = nodes.flatMap((node) => traces[action]?.flatMap(firstTimeAt(node)) ?? []);
    if (times.length === 0) return [{ step, nodes, span: undefined }];
    const span = { fromMs: Math.min(...times), toMs: Math.max(...times) };
    sinceMs = span.toMs;
    return [{ step, nodes, span }];
  });
  // A scenario that ended early has left out its last steps.
  const isCutShort = report.outcomes.some(({ isUnseen }) => isUnseen === true);
  const last = played.findLastIndex(({ span }) => span !== undefined);
  return isCutShort ? played.slice(0, last + 1) : played;
}

/** Number of steps before a verdict: all of them if the expectation must hold until the end. */
function judgedAfter({ name, check }: Outcome, steps: readonly Step[]): number {
  const at = steps.findIndex(
    (step) => step.expect !== undefined && (step.name ?? step.expect) === name,
  );
  const isAwaited = isCheckName(check) && checks[check].holds === 'once';
  return isAwaited && at >= 0 ? at : steps.length;
}

/** The nodes that an action is about; none for one that changes links. */
function nodesOf(step: Step, counts: NodeCounts): NodeName[] {
  const { start, restart, kill, stop, invite, at = firstPeer, by = firstGuest } = step;
  const actor = step.send ? by : step.say || step.fetch ? at : [];
  return nodeNamesOf(start ?? restart ?? kill ?? stop ?? step.continue ?? invite ?? actor, counts);
}

/** All steps as one text, without a full stop. */
export function describeSteps(
  played: readonly PlayedStep[],
  { network }: Scenario,
  timing: Timing,
): string {
  const texts = played.map((one, index) => {
    const time = one.span && index > 0 ? ` after ${formatSeconds(one.span.fromMs)}` : '';
    return textOf(one, network, timing) + time;
  });
  return [...settingOf(network), ...texts].join('; ');
}

/** What a network has besides its nodes. */
function settingOf(network: Scenario['network']): string[] {
  const { links, files, classic, seeds } = network;
  const namesOf = (selection: NodeSelection) => formatNames(nodeNamesOf(selection, network));
  const pairs = links.map((pair) => pair.join('-')).join(', ');
  return [
    ...(network['guest-seeds'] ? [`each of ${pluralize(seeds, 'seed')} listed another guest`] : []),
    ...(links.length > 0 ? [`the peers were linked as ${pairs}`] : []),
    ...(classic === undefined ? [] : [`${namesOf(classic)} ran a program of the grader`]),
    ...files.map(({ name, at }) => `${namesOf(at)} had the file ${name}`),
  ];
}

function textOf({ step, nodes }: PlayedStep, network: NodeCounts, timing: Timing): string {
  const groups = (pair: readonly NodeSelection[]): string => {
    const [one = [], other = []] = pair.map((selection) => nodeNamesOf(selection, network));
    const isPair = one.length === 1 && other.length === 1;
    const sides = [formatNames(one), formatNames(other)];
    return isPair ? sides.join(' and ') : `${sides.join(' on one side and ')} on the other`;
  };
  const names = formatNames(nodes);
  const were = nodes.length === 1 ? 'was' : 'were';
  const between = step.between === undefined ? '' : ` between ${groups(step.between)}`;
  if (step.start) return `${countedNames(nodes)} ${were} started`;
  if (step.restart) {
    const renewed = { address: ' at a new address', folder: ' in an empty folder' } as const;
    return `${names} ${were} started again${step.new === undefined ? '' : renewed[step.new]}`;
  }
  if (step.kill) return `${names} ${were} killed`;
  if (step.probes) return `${names} ${were} suspended for ${pluralize(step.probes, 'probe')}`;
  if (step.stop) return `${names} ${were} suspended`;
  if (step.continue) return `${names} ${were} resumed`;
  if (step.say) return `“${step.say}” was typed at ${names}`;
  if (step.fetch) return `${names} ${were} told to fetch ${step.fetch}`;
  if (step.cut) return `all connections between ${groups(step.cut)} were cut`;
  if (step.heal) return `the connections${between} were restored`;
  if (step.slow) return `all traffic${between} was delayed by ${durationMs(step.slow, timing)} ms`;
  if (step.lossy) return `${Math.round(step.lossy * 100)} % of the traffic${between} was lost`;
  if (step.invite) return `the grader's ${names} joined${mannerTexts[step.manner ?? 'good']}`;
  const times = step.count === undefined || step.count === 1 ? '' : `, ${step.count} times`;
  const about = formatNames(nodeNamesOf(step.about ?? [], {}));
  const sent = sentTexts[step.send ?? 'gossip'](step.file ?? about);
  return `the grader's ${names} ${sent}${times}`;
}

const mannerTexts: Readonly<Record<NonNullable<Step['manner']>, string>> = {
  good: '',
  refusing: ' and refused all connection requests',
  mute: ' and answered no liveness requests',
  registering: ' by registering with the seeds',
};

/** @param what the nodes or the file that it is about. */
const sentTexts: Readonly<Record<NonNullable<Step['send']>, (what: string) => string>> = {
  gossip: () => 'sent a gossip message',
  glued: () => 'sent two gossip messages in one piece',
  halved: () => 'sent a gossip message in two pieces',
  garbage: () => 'sent random bytes',
  silence: () => 'opened a connection and sent nothing',
  flood: () => 'sent a flood of gossip messages',
  'dead-report': (what) => `reported ${what} as dead`,
  'hang-up': () => 'registered and closed the connection',
  ping: () => 'sent a liveness request',
  getpeerlist: () => 'asked for the known peers',
  search: (what) => `searched for the file ${what}`,
  getfile: (what) => `requested the file ${what}`,
};

/** `3 seeds and 5 peers`; a single node has its name. */
function countedNames(nodes: readonly NodeName[]): string {
  const groups = [...Map.groupBy(nodes, roleOf)];
  return groups.map(([role, own]) => (own[1] ? pluralize(own.length, role) : own[0])).join(' and ');
}
