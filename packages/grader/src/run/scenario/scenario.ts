/**
 * The grammar of scenarios: a network, what happens to it, and what is expected, as a YAML file.
 * The descriptions below become the reference in docs/guides/scenarios.md.
 *
 * Steps run in order. Consecutive expectations are awaited together, and their deadlines count from
 * the step before them. Those that must always hold are checked from their position to the end.
 */

import { z } from 'zod';
import type { NodeName } from '../../history/run-event.js';
import { checkNames } from '../../judge/check-registry.js';
import { messagesMax } from '../../program/adapters/adapter.js';
import { scenarioDurationText } from '../../program/adapters/duration.js';
import { type NodeSelection, nodeSelectionText } from './node-selection.js';

/**
 * A file of this length has room for hundreds of steps, and is parsed within a tenth of a second.
 */
export const scenarioCharactersMax = 16_384;

/** The most points that an expectation or an item of a rubric can be worth. */
export const pointsMax = 1_000_000;

/** The lab holds the file in memory, and it should arrive within a minute or two. */
const sharedBytesMax = 200_000_000;

const text = z.string().min(1);

/** Behaviors of a guest, a peer played by the lab. */
export const manners = {
  good: 'behaves like a normal peer',
  refusing: 'refuses all connection requests, and makes none',
  mute: 'becomes a neighbor, but answers no liveness requests',
  registering: 'only registers; the lab does not wait for the seeds to answer',
} as const;

/** What a guest can send. */
export const provocations = {
  gossip: 'a valid gossip message',
  glued: 'two gossip messages in one write, as on a busy network',
  halved: 'a gossip message in two writes, with a pause between them',
  garbage: 'random bytes',
  silence: 'nothing, on a connection that stays open',
  flood: 'many gossip messages at full speed',
  'dead-report': 'a dead-node message about the peer in `about`, which may be alive',
  'hang-up': 'a registration, after which it closes the connection',
  ping: 'to a node that shares files: a liveness request',
  getpeerlist: 'a request for known peers',
  search: 'a search for the file in `file`',
  getfile: 'a request for the file in `file`, and for all of its blocks',
} as const;

const fileRequestKinds = ['ping', 'getpeerlist', 'search', 'getfile'] as const;

/** A request that a scenario can send to nodes that share files. */
export type FileRequestKind = (typeof fileRequestKinds)[number];

export function isFileRequestKind(what: string): what is FileRequestKind {
  return fileRequestKinds.some((kind) => kind === what);
}

const twoGroups = z.tuple([nodeSelectionText, nodeSelectionText], {
  error:
    'write two groups, in quotes if they have commas: ' +
    '["seed 1, peers 1-3", "seeds 2-3, peers 4-6"]',
});

const actions = {
  start: nodeSelectionText.describe('start nodes, and wait until they listen'),
  wait: scenarioDurationText.describe('wait'),
  'wait-for': z
    .enum(checkNames)
    .describe('wait for an expectation without judging it; continue after `within`'),
  expect: z.enum(checkNames).describe('an expectation; see the table of expectations'),
  ask: nodeSelectionText.describe(
    'request the lists of seeds, for expectations that compare lists',
  ),
  say: text.describe('type a line at the peers in `at`'),
  fetch: text.describe('fetch a file by name at the peers in `at`'),
  kill: nodeSelectionText.describe('kill processes (SIGKILL)'),
  stop: nodeSelectionText.describe('suspend processes (SIGSTOP); their connections stay open'),
  continue: nodeSelectionText.describe('resume suspended processes'),
  restart: nodeSelectionText.describe('restart processes that have exited, at the same addresses'),
  cut: twoGroups.describe(
    'cut all links between two groups: connections are reset, new ones refused, and ' +
      'datagrams lost',
  ),
  slow: scenarioDurationText.describe('delay all traffic between the groups in `between`'),
  lossy: z
    .number({ error: 'write a share between 0 and 1, such as 0.05' })
    .gt(0)
    .lt(1)
    .describe(
      'lose this share of the traffic between the groups in `between`; TCP retransmits it, ' +
        'so it arrives late, but datagrams are lost',
    ),
  heal: z
    .literal('everything')
    .describe('restore links that were cut, slow or lossy: all, or those in `between`'),
  invite: nodeSelectionText.describe('let guests join; these are peers played by the lab'),
  send: z
    .enum(Object.keys(provocations) as [keyof typeof provocations])
    .describe('let the guest in `by` send something'),
} as const;

const sharedFile = z.strictObject({
  name: z
    .string()
    .regex(/^(\.\.\/)?\w[\w. -]*$/, 'a name contains letters, digits, dots, spaces and hyphens')
    .describe(
      'file name; with `../` in front, the file lies next to the shared folder and must ' +
        'not be served',
    ),
  bytes: z
    .int()
    .min(0)
    .max(sharedBytesMax)
    .describe('size in bytes; the contents depend only on the name'),
  at: nodeSelectionText.describe('nodes that have the file'),
});

/** A link between two peers, such as `1-2`. */
const link = z.string().transform((text, context): readonly [number, number] => {
  const [, one, other] = /^([1-9]\d*)-([1-9]\d*)$/.exec(text) ?? [];
  if (one !== other) return [Number(one), Number(other)];
  const message = 'write two different peers by their numbers, like 1-2';
  context.addIssue({ code: 'custom', message });
  return z.NEVER;
});

interface ScenarioGraph {
  readonly links: readonly (readonly [number, number])[];
  readonly peers: number;
  readonly classic?: NodeSelection | undefined;
}

/** Finds graphs on which no program could start, so that the program is not blamed. */
function graphProblem({ links, peers, classic = [] }: ScenarioGraph) {
  const missing = (number: number): string =>
    `there is no peer ${number}: the network has ${peers} peers`;
  for (const [index, pair] of links.entries()) {
    const tooHigh = pair.find((number) => number > peers);
    if (tooHigh !== undefined) return { path: ['links', index], message: missing(tooHigh) };
  }
  const linked = new Set(links.flat());
  let alone = 1;
  while (linked.has(alone)) alone += 1;
  if (links.length > 0 && alone <= peers) {
    const message = `peer ${alone} has no neighbor: add a link, or reduce the number of peers`;
    return { path: ['links'], message };
  }
  const path = ['classic'];
  if (classic.length > 0 && links.length === 0) {
    return { path, message: '`classic` has no effect without `links`: leave it out' };
  }
  if (classic.some(({ role }) => role !== 'peer')) {
    return { path, message: 'only peers can be classic: write for example `peer 2`' };
  }
  const tooHigh = classic.find(({ to = 0 }) => to > peers)?.to;
  return tooHigh === undefined ? undefined : { path, message: missing(tooHigh) };
}

export type Action = keyof typeof actions;

export const actionNames = Object.keys(actions) as Action[];

const modifiers = {
  name: z
    .string()
    .regex(/^[\w-]+$/, 'a name contains letters, digits and hyphens')
    .optional()
    .describe('for `expect`: name in rubrics; default: the expectation'),
  about: nodeSelectionText.optional().describe('nodes that the expectation or message is about'),
  rule: z
    .string()
    .regex(/^A([1-9]|1[0-6])$/, 'write a rule of the assignment, A1 to A16')
    .optional()
    .describe('for `expect`: rule of the assignment that it tests'),
  within: scenarioDurationText
    .optional()
    .describe('for `expect` and `wait-for`: deadline; default: 5s'),
  points: z
    .number()
    .min(0)
    .max(pointsMax)
    .optional()
    .describe('for `expect`: points, unless a rubric assigns them; default: 1'),
  count: z
    .int()
    .min(1)
    .max(100_000)
    .optional()
    .describe('how often to send, or how many to expect'),
  text: text.optional().describe('text to expect'),
  at: nodeSelectionText
    .optional()
    .describe('for `say` and `fetch`: peers to type at; default: peer 1'),
  knowing: nodeSelectionText
    .optional()
    .describe('for `start`: peers to join through, if there are no seeds'),
  new: z
    .enum(['address', 'folder'])
    .optional()
    .describe(
      'for `restart`: a new `address`, unknown to the others, or a new, empty `folder`, ' +
        'without old files such as its key; default: neither',
    ),
  between: twoGroups
    .optional()
    .describe('for `slow`, `lossy` and `heal`: the two groups; default: all nodes'),
  manner: z
    .enum(Object.keys(manners) as [keyof typeof manners])
    .optional()
    .describe('for `invite`: behavior of the guest; default: `good`'),
  by: nodeSelectionText.optional().describe('for `send`: the guest; default: the first'),
  to: nodeSelectionText
    .optional()
    .describe(
      'for `send`: receivers of garbage, silence, dead-node messages and registrations ' +
        '(default: all seeds) and of requests about files (default: all peers); gossip goes ' +
        "to the guest's neighbors",
    ),
  file: text.optional().describe('for `send`: the requested file; any text is allowed'),
} as const;

/** The modifiers that each action accepts. */
export const modifiersOf: Readonly<Partial<Record<Action, readonly (keyof typeof modifiers)[]>>> = {
  start: ['knowing'],
  restart: ['new'],
  'wait-for': ['about', 'within', 'count', 'text'],
  expect: ['name', 'about', 'rule', 'within', 'points', 'count', 'text'],
  say: ['at'],
  fetch: ['at'],
  heal: ['between'],
  slow: ['between'],
  lossy: ['between'],
  invite: ['manner'],
  send: ['by', 'to', 'about', 'count', 'file'],
};

const stepSchema = z
  .strictObject({ ...z.object(actions).partial().shape, ...modifiers })
  .check(({ value: step, issues }) => {
    const given = Object.keys(step).filter((key) => step[key as keyof typeof step] !== undefined);
    const done = actionNames.filter((name) => given.includes(name));
    const [action, another] = done;
    const addProblem = (message: string, path: string[] = []): void => {
      issues.push({ code: 'custom', message, path, input: step });
    };
    if (action === undefined) {
      // It may be misspelt, which is reported already.
      if (issues.length > 0) return;
      const [modifier] = given;
      const fitting = actionNames.filter((name) =>
        modifiersOf[name]?.some((one) => one === modifier),
      );
      addProblem(
        modifier === undefined
          ? `write an action in this step: one of ${actionNames.join(', ')}`
          : `remove the dash if \`${modifier}\` belongs to the step above; ` +
              `otherwise add one of ${fitting.join(', ')}`,
      );
    } else if (another !== undefined) {
      addProblem(`a step has one action: move \`${another}\` to its own step`, [another]);
    } else {
      const allowed: readonly string[] = [action, ...(modifiersOf[action] ?? [])];
      for (const key of given.filter((name) => !allowed.includes(name))) {
        addProblem(`\`${key}\` has no effect on \`${action}\`: leave it out`, [key]);
      }
    }
  });

export const scenarioSchema = z.strictObject({
  title: text.describe('what happens, as a sentence'),
  about: text.optional().describe('purpose of the scenario, for readers'),
  network: z
    .strictObject({
      seeds: z.int().min(0).max(9).default(3).describe('number of seeds; 0 if there are `links`'),
      peers: z.int().min(0).max(64).default(5).describe('number of peers'),
      links: z
        .array(link)
        .default([])
        .describe(
          'initial neighbors, such as `1-2`; each peer is started with its neighbors, without ' +
            'seeds',
        ),
      classic: nodeSelectionText
        .optional()
        .describe(
          'with `links`: peers that run the classic program for graphs, which is not judged',
        ),
      messages: z
        .int()
        .min(0)
        .max(messagesMax)
        .default(0)
        .describe(
          'number of messages that each peer makes, if the program can be configured; 0: no ' +
            'limit',
        ),
      files: z
        .array(sharedFile)
        .max(100)
        .default([])
        .describe('files that peers share from the start; the network then has no seeds'),
      'guest-seeds': z
        .boolean()
        .default(false)
        .describe(
          'whether the lab plays the seeds; each then lists one guest that no other seed lists',
        ),
    })
    .check(({ value: network, issues }) => {
      const problem = graphProblem(network);
      if (problem !== undefined) issues.push({ code: 'custom', input: network, ...problem });
    })
    .transform((network) => {
      const isSeedless = network.links.length > 0 || network.files.length > 0;
      return isSeedless ? { ...network, seeds: 0 } : network;
    })
    .prefault({})
    .describe('the network'),
  timing: z
    .enum(['quick', 'assignment'])
    .default('quick')
    .describe(
      'intervals: `quick`, if the program can be configured, or those of the assignment (a ' +
        'message every 5 s, liveness requests every 13 s)',
    ),
  limit: scenarioDurationText
    .default({ ms: 30_000, liveness: 12, gossip: 12 })
    .describe('time limit of the scenario'),
  steps: z.array(stepSchema).min(1).max(100).describe('actions and expectations, in order'),
});

export type Scenario = z.output<typeof scenarioSchema>;

export type Step = Scenario['steps'][number];

/**
 * A step that could not be done. `program`: the program did not start, so later expectations fail.
 * `lab`: the lab cannot do this with such a program, so they are unknown. `few`: some peers did not
 * start, and the scenario goes on with the others.
 */
export class StepError extends Error {
  /** @param message a sentence for the report. */
  constructor(
    readonly kind: 'program' | 'lab' | 'few',
    message: string,
  ) {
    super(message);
  }
}

/** The initial neighbors in a network, by their names. */
export function linksOf({ links }: Scenario['network']): [NodeName, NodeName][] {
  return links.map(([one, other]) => [`peer ${one}`, `peer ${other}`]);
}
