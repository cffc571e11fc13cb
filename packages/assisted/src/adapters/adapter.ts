/**
 * An adapter describes how to start, feed and read one implementation of the assignment, so that it
 * can be judged unchanged. This schema is the grammar of the YAML file; its descriptions become the
 * reference in docs/reference/adapter-files.md.
 *
 * Texts with `{fields}` are templates, which the lab fills in or reads back (`template.ts`).
 * Command lines use the {@link placeholders}.
 */

import type { NodeRole } from '@hearsay/common/address';
import {
  type LogEventName,
  logEvents,
  type NodeName,
  roleOf,
} from '@hearsay/grader/history/run-event';
import { limitsSchema } from '@hearsay/grader/program/sandbox/limits';
import * as z from 'zod';
import { dialectSchema, messageKinds } from './dialect.js';
import { fixedDurationText } from './duration.js';

/** Messages that a peer can be told to make. */
export const messagesMax = 1_000_000;

/** Usable in command lines, answers, file names and replacements. */
export const placeholders = {
  submission: "absolute path of the submission's folder",
  folder: "the node's working folder",
  ip: "the node's IP address",
  port: "the node's port",
  neighbors: "the node's fixed neighbors, as `IP:port,IP:port`",
  'neighbor-ports': 'the ports of these neighbors, as `5010,5020`',
  advertised:
    "the address of the node's proxy, for programs that must tell other nodes their address",
  shared: "the folder of the node's shared files",
  file: "the file's name, in `fetching`",
  'config-file': 'path of the config file',
  number: "the node's number among the seeds or the peers, from 1",
  index: 'the same number, from 0',
  seeds:
    'the seeds, as `IP:port,IP:port`. As the whole text of `replace.with`, the seeds in the ' +
    'notation of `replace.find`',
  'seed-port': 'the port of the first seed, for peers that take only one. A seed gets its own',
  'seeds-count': 'number of seeds',
  'gossip-seconds': 'the gossip interval',
  'gossip-count': 'number of messages to generate',
  'liveness-seconds': 'the liveness interval',
  strikes: 'missed replies after which a neighbor is dead',
} as const;

const text = z.string().min(1);
const texts = z.union([text, z.array(text).min(1)]).transform((one) => [one].flat());

const answer = z.strictObject({
  after: z.string().describe('part of the prompt, or empty if there is no prompt'),
  type: z.string().describe('the line that the grader types'),
});

const program = z.strictObject({
  run: text.describe('the command line, which runs without a shell'),
  joining: text
    .optional()
    .describe(
      'for peers only: the arguments for joining without seeds, such as `--connect {neighbors}`',
    ),
  fetching: text
    .optional()
    .describe('for peers only: the typed line that fetches a file, such as `get {file}`'),
  answers: z.array(answer).default([]).describe("answers to the program's prompts, in order"),
  log: texts
    .default(['stdout'])
    .describe('`stdout`, or the names of log files, with `*` as a wildcard'),
  'log-is-complete': z
    .boolean()
    .optional()
    .describe(
      'whether `log` names all places that the program writes to. If so, a missing line loses ' +
        'points even without a template',
    ),
});

const lineTemplates = z.union([z.literal('never'), texts]);
/** The templates of all events that nodes of this role log. */
function eventTemplates(role: NodeRole) {
  const events = Object.entries(logEvents).filter(([, meaning]) => meaning.startsWith(role));
  const shape = events.map(([name, meaning]) => [name, lineTemplates.optional().describe(meaning)]);
  type Shape = Record<LogEventName, z.ZodOptional<typeof lineTemplates>>;
  return z.strictObject(Object.fromEntries(shape) as Shape).prefault({});
}

export const adapterSchema = z.strictObject({
  name: text.describe("the program's name in reports"),
  'not-fit': z
    .boolean()
    .optional()
    .describe('whether the draft is known to be wrong. If so, failed expectations stay open'),
  build: text.optional().describe('a command that compiles the submission'),
  prepare: text.optional().describe("a command that runs first in each node's folder"),
  folder: z
    .enum(['own', 'shared'])
    .default('own')
    .describe('`own` gives each node its own folder, and `shared` runs all nodes in one'),
  copy: z
    .boolean()
    .default(true)
    .describe(
      "whether a node's folder starts as a copy of the submission. If not, the folder is " +
        'empty',
    ),
  seed: program.optional().describe('how to start a seed, if the program has seeds'),
  peer: program.describe('how to start a peer, with the same keys as `seed`'),
  transport: z
    .enum(['tcp', 'udp'])
    .default('tcp')
    .describe('whether peers gossip over `tcp` or `udp`'),
  'one-process-for-all-seeds': z
    .boolean()
    .default(false)
    .describe('whether a single process runs all seeds'),
  'chooses-ports': z.boolean().default(false).describe('whether peers choose their own ports'),
  relayed: z
    .boolean()
    .default(true)
    .describe('whether connections pass through the grader. If not, only logs are judged'),
  'own-ips': z
    .boolean()
    .default(false)
    .describe('whether each node gets its own IP address instead of 127.0.0.1'),
  encrypted: z
    .boolean()
    .default(false)
    .describe('whether connections are encrypted. If so, only logs are judged'),
  'compares-hashes': z
    .boolean()
    .optional()
    .describe(
      'whether peers send each other hashes of gossip. If so, the grader leaves the addresses in ' +
        'gossip unchanged',
    ),
  'port-digits': z
    .union([z.literal(4), z.literal(5)])
    .default(5)
    .describe('number of digits in each port, 4 or 5'),
  environment: z
    .record(text, z.string())
    .default({})
    .describe('environment variables for the nodes'),
  config: z
    .strictObject({
      file: text.default('config.txt').describe('name of the config file, which lists the seeds'),
      templates: z
        .array(text)
        .optional()
        .describe(
          "the submission's own config files, in which the grader changes only the seeds' " +
            'addresses and the number of rows. The next three keys then have no effect',
        ),
      line: text.default('{ip}:{port}').describe("format of each seed's line"),
      first: z.string().optional().describe('a header line for the config file'),
      'last-newline': z
        .boolean()
        .default(true)
        .describe('whether the config file ends with a newline'),
    })
    .prefault({}),
  replace: z
    .array(
      z.strictObject({
        in: text.describe('a source file that the grader changes in its copy of the submission'),
        find: text.describe('the exact text to replace'),
        with: z
          .string()
          .describe(
            'the new text, which may contain fields. If there is a `build` command, path fields ' +
              'such as `{folder}` are not allowed',
          ),
      }),
    )
    .default([]),
  timing: z
    .strictObject({
      gossip: fixedDurationText.default(5_000).describe("the program's own gossip interval"),
      'gossip-count': z
        .int()
        .min(0)
        .max(messagesMax)
        .default(10)
        .describe('number of messages that a peer generates, or 0 for no limit'),
      liveness: fixedDurationText.default(13_000).describe("the program's own liveness interval"),
      strikes: z
        .int()
        .min(1)
        .max(1_000)
        .default(3)
        .describe('missed replies after which a neighbor is dead'),
      'reply-timeout': fixedDurationText
        .optional()
        .describe("the program's timeout for a liveness reply, if that timeout is fixed"),
    })
    .prefault({}),
  'starts-within': fixedDurationText
    .default(10_000)
    .describe('time limit for a node to start listening'),
  'starts-apart': fixedDurationText.default(250).describe('pause between starting two peers'),
  'ready-after': fixedDurationText
    .optional()
    .describe('pause after starting peers, for a program that waits before it contacts others'),
  limits: limitsSchema.prefault({}),
  dialect: dialectSchema,
  examples: z
    .partialRecord(z.enum(messageKinds), text)
    .default({})
    .describe(
      'a real example of each message in `dialect`. The grader imitates the examples when it ' +
        'plays a node',
    ),
  lines: z
    .strictObject({ seed: eventTemplates('seed'), peer: eventTemplates('peer') })
    .prefault({}),
});

/** Durations are in milliseconds. */
export type Adapter = z.output<typeof adapterSchema>;

/** How a seed or a peer is started. */
export type ProgramConfig = Adapter['peer'];

/** The seeds' program, if there is one, then the peers'. */
export function programConfigsOf({ seed, peer }: Adapter): ProgramConfig[] {
  return seed === undefined ? [peer] : [seed, peer];
}

/** The program that runs a node. Without a program for seeds, it is always that of the peers. */
export function programOf({ seed, peer }: Adapter, node: NodeName): ProgramConfig {
  return roleOf(node) === 'seed' ? (seed ?? peer) : peer;
}

/** Whether each node has its own log, even in a shared folder. */
export function isLogPerNode(log: string): boolean {
  return log === 'stdout' || log.includes('{port}') || log.includes('{ip}');
}
