/**
 * The grammar of scenarios: a network, what happens to it, and what is expected, as a YAML file.
 * The descriptions below become the reference in docs/reference/scenario-files.md.
 *
 * Steps run in order. Consecutive expectations are awaited together, and their deadlines count from
 * the step before them. Those that must always hold are checked from their position to the end.
 */

import { pointsMax } from '@hearsay/grader/grade/points';
import type { NodeName } from '@hearsay/grader/history/run-event';
import * as z from 'zod';
import { messagesMax } from '../../adapters/adapter.js';
import { scenarioDurationText } from '../../adapters/duration.js';
import { checkNames } from '../../judge/check-registry.js';
import { missingNodeFixes, type NodeSelection, nodeSelectionText } from './node-selection.js';

/**
 * A file of this length has room for hundreds of steps, and is parsed within a tenth of a second.
 */
export const scenarioCharactersMax = 16_384;

/** The lab holds the file in memory, and it should arrive within a minute or two. */
const sharedBytesMax = 200_000_000;

const text = z.string().min(1);

/** Behaviors of a guest, a peer played by the lab. */
export const manners = {
  good: 'behaves like a normal peer',
  refusing: 'refuses all connection requests, and makes none',
  mute: 'becomes a neighbor, but answers no liveness requests',
  registering: "only registers, without waiting for the seeds' replies",
} as const;

/** What a guest can send. */
export const provocations = {
  gossip: 'a valid gossip message',
  glued: 'two gossip messages in one write',
  halved: 'one gossip message in two writes',
  garbage: 'random bytes',
  silence: 'nothing, on an open connection',
  flood: 'many gossip messages, as fast as the grader can pass them on',
  'dead-report': 'a dead-node message about the peer in `about`',
  'hang-up': 'a registration, followed by a disconnect',
  ping: 'a file-sharing ping',
  getpeerlist: 'a request for known peers',
  search: 'a search for `file`',
  getfile: 'a request to download `file`',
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
  start: nodeSelectionText.describe('starts nodes and waits until they listen'),
  wait: scenarioDurationText.describe('pauses'),
  'wait-for': z.enum(checkNames).describe('waits for an expectation without judging it'),
  expect: z.enum(checkNames).describe('judges an expectation'),
  ask: nodeSelectionText.describe("requests the seeds' current Peer Lists"),
  say: text.describe('types a line at a peer'),
  fetch: text.describe('makes a peer download a file'),
  kill: nodeSelectionText.describe('kills nodes (SIGKILL)'),
  stop: nodeSelectionText.describe('freezes nodes (SIGSTOP)'),
  continue: nodeSelectionText.describe('resumes frozen nodes'),
  restart: nodeSelectionText.describe('restarts nodes that have exited'),
  cut: twoGroups.describe('partitions the network between two groups'),
  slow: scenarioDurationText.describe('delays traffic'),
  lossy: z
    .number({ error: 'write a share between 0 and 1, such as 0.05' })
    .gt(0)
    .lt(1)
    .describe('drops the given fraction of UDP datagrams. TCP data is delayed instead'),
  heal: z.literal('everything').describe('undoes `cut`, `slow` and `lossy`'),
  invite: nodeSelectionText.describe('lets guests join'),
  send: z
    .enum(Object.keys(provocations) as [keyof typeof provocations])
    .describe('makes a guest send something'),
} as const;

const sharedFile = z.strictObject({
  name: z
    .string()
    .regex(/^(\.\.\/)?\w[\w. -]*$/, 'a name contains letters, digits, dots, spaces and hyphens')
    .describe("the file's name. Start it with `../` to test that peers do not share other folders"),
  bytes: z.int().min(0).max(sharedBytesMax).describe("the file's size"),
  at: nodeSelectionText.describe('the peers that have the file'),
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
  for (const [index, pair] of links.entries()) {
    const ends = pair.map((to) => ({ role: 'peer', to }) as const);
    const [message] = missingNodeFixes(ends, { peers });
    if (message !== undefined) return { path: ['links', index], message };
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
  const [message] = missingNodeFixes(classic, { peers });
  return message === undefined ? undefined : { path, message };
}

export type Action = keyof typeof actions;

export const actionNames = Object.keys(actions) as Action[];

const modifiers = {
  name: z
    .string()
    .regex(/^[\w-]+$/, 'a name contains letters, digits and hyphens')
    .optional()
    .describe('the name by which a rubric refers to this step (default: the value of `expect`)'),
  about: nodeSelectionText.optional().describe('the nodes concerned (default: all)'),
  rule: z
    .string()
    .regex(/^A([1-9]|1[0-6])$/, 'write a rule of the assignment, A1 to A16')
    .optional()
    .describe("the assignment's rule that is tested (default: that of the expectation)"),
  within: scenarioDurationText.optional().describe('the deadline (default: 5s)'),
  points: z
    .number()
    .min(0)
    .max(pointsMax)
    .optional()
    .describe('the points without a rubric (default: 1)'),
  count: z.int().min(1).max(100_000).optional().describe('how many to send or expect'),
  text: text.optional().describe('the typed line to expect'),
  at: nodeSelectionText.optional().describe('the peers to type at (default: peer 1)'),
  knowing: nodeSelectionText
    .optional()
    .describe('in a network without seeds, the peers that the started peer contacts first'),
  new: z
    .enum(['address', 'folder'])
    .optional()
    .describe('restarts with a new `address` or an empty `folder`'),
  between: twoGroups.optional().describe('the two groups (default: all nodes)'),
  manner: z
    .enum(Object.keys(manners) as [keyof typeof manners])
    .optional()
    .describe("the guest's behavior (default: `good`)"),
  by: nodeSelectionText.optional().describe('the sender (default: the first guest)'),
  to: nodeSelectionText
    .optional()
    .describe(
      'the receivers (default: all seeds, or all peers for file sharing). Gossip always ' +
        'goes to neighbors',
    ),
  file: text.optional().describe('the requested file'),
  probes: z
    .int()
    .min(1)
    .max(100)
    .optional()
    .describe('resumes the node when a neighbor has missed exactly so many liveness replies'),
} as const;

/** The modifiers that each action accepts. */
export const modifiersOf: Readonly<Partial<Record<Action, readonly (keyof typeof modifiers)[]>>> = {
  start: ['knowing'],
  stop: ['probes'],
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
  title: text.describe('one sentence for reports'),
  about: text.optional().describe('a longer explanation'),
  network: z
    .strictObject({
      seeds: z
        .int()
        .min(0)
        .max(9)
        .default(3)
        .describe('number of seeds, ignored with `links` or `files`'),
      peers: z.int().min(0).max(64).default(5).describe('number of peers'),
      links: z.array(link).default([]).describe('fixed pairs of neighbors, such as `1-2`'),
      classic: nodeSelectionText
        .optional()
        .describe('with `links`, the peers that run a sample program, not the submission'),
      messages: z
        .int()
        .min(0)
        .max(messagesMax)
        .default(0)
        .describe('messages per peer, or 0 for no limit'),
      files: z
        .array(sharedFile)
        .max(100)
        .default([])
        .describe('files that peers share from the start'),
      'guest-seeds': z
        .boolean()
        .default(false)
        .describe('whether the grader plays the seeds itself, to test how peers merge their lists'),
    })
    .check(({ value: network, issues }) => {
      const problem = graphProblem(network);
      if (problem !== undefined) issues.push({ code: 'custom', input: network, ...problem });
    })
    .transform((network) => {
      const isSeedless = network.links.length > 0 || network.files.length > 0;
      return isSeedless ? { ...network, seeds: 0 } : network;
    })
    .prefault({}),
  timing: z
    .enum(['quick', 'assignment'])
    .default('quick')
    .describe('`quick` for short intervals, or `assignment` for the real ones'),
  limit: scenarioDurationText
    .default({ ms: 30_000, liveness: 12, gossip: 12 })
    .describe("the scenario's time limit"),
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
