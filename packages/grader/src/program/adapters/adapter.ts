/**
 * An adapter describes how to start, feed and read one implementation of the assignment, so that it
 * can be judged unchanged. This schema is the grammar of the YAML file; its descriptions become the
 * reference in docs/guides/adapters.md.
 *
 * Texts with `{fields}` are templates, which the lab fills in or reads back (`template.ts`).
 * Command lines use the {@link placeholders}.
 */

import type { NodeRole } from '@hearsay/common/address';
import { z } from 'zod';
import { type LogEventName, logEvents, type NodeName, roleOf } from '../../history/run-event.js';
import { dialectSchema, messageKinds } from './dialect.js';
import { fixedDurationText } from './duration.js';

/** Messages that a peer can be told to make. */
export const messagesMax = 1_000_000;

/** Usable in command lines, answers, file names and replacements. */
export const placeholders = {
  submission: "absolute path of the submission's folder",
  folder: 'folder that this node runs in',
  ip: 'IP of the node',
  port: 'port that the node listens on',
  neighbors: 'addresses of its neighbors, if the scenario has links: `IP:port,IP:port`',
  'neighbor-ports': 'only the ports of its neighbors: `5010,5020`',
  advertised:
    'address that the node announces to others, for programs that encrypt, sign or hash ' +
    'addresses, or share files; the lab then changes no message (only on Linux)',
  shared: 'folder with the files that the node shares',
  file: 'in `fetching`: name of the file',
  'config-file': 'path of the file that lists the seeds',
  'seeds-count': 'number of seeds in the network',
  'gossip-seconds': 'seconds between two messages of the node',
  'gossip-count': 'number of messages that the node makes',
  'liveness-seconds': 'seconds between two liveness requests',
  strikes: 'unanswered requests after which a neighbor counts as dead',
} as const;

const text = z.string().min(1);
const texts = z.union([text, z.array(text).min(1)]).transform((one) => [one].flat());

const answer = z.strictObject({
  after: z.string().describe('prompt, or part of it; empty if the program reads without asking'),
  type: z.string().describe('input line for that prompt, without the line end; may contain fields'),
});

const program = z.strictObject({
  run: text.describe('command line; split into words like in a shell, but run without one'),
  joining: text
    .optional()
    .describe('additional arguments if the node joins through others: `--connect {neighbors}`'),
  fetching: text
    .optional()
    .describe('console command that fetches a file from another node: `get {file}`'),
  answers: z.array(answer).default([]).describe('answers to prompts, in order'),
  log: texts
    .default(['stdout'])
    .describe(
      'where it logs: `stdout` for all of its output, or files in its folder; `*` in a ' +
        'name matches anything',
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
  name: text.describe('name of the program in reports'),
  build: text
    .optional()
    .describe(
      'build command, such as a compiler; runs in copies of the submission, once for each set ' +
        'of values that `replace` writes',
    ),
  prepare: text
    .optional()
    .describe("command that prepares each node's folder, for example by generating its key"),
  folder: z
    .enum(['own', 'shared'])
    .default('own')
    .describe(
      '`own`: each node runs in its own copy of the submission; `shared`: all run in one, ' +
        'and lines of a shared log only count if they name their writer (`{node}`)',
    ),
  copy: z
    .boolean()
    .default(true)
    .describe(
      'whether nodes run in a copy of the submission; otherwise they run in an empty ' +
        'folder, and the command finds the program through `{submission}`',
    ),
  seed: program.optional().describe('how to start a seed; leave out for programs without seeds'),
  peer: program.describe('how to start a peer'),
  transport: z
    .enum(['tcp', 'udp'])
    .default('tcp')
    .describe('how peers gossip: over TCP, or over UDP with one message per datagram'),
  'one-process-for-all-seeds': z
    .boolean()
    .default(false)
    .describe('whether a single process runs all seeds'),
  'chooses-ports': z.boolean().default(false).describe('whether peers choose their own ports'),
  relayed: z
    .boolean()
    .default(true)
    .describe(
      'whether connections pass through the lab, which records all messages; otherwise the ' +
        'program is judged only by its logs',
    ),
  'own-ips': z
    .boolean()
    .default(false)
    .describe(
      'whether each node gets its own IP instead of 127.0.0.1 (only on Linux); for ' +
        'programs that identify nodes by IP, or `ping` them',
    ),
  encrypted: z
    .boolean()
    .default(false)
    .describe(
      'whether connections are encrypted: the lab forwards them unread, identifies nodes ' +
        'by their own IPs (only on Linux), and judges by the logs',
    ),
  'port-digits': z
    .union([z.literal(4), z.literal(5)])
    .default(5)
    .describe('number of digits of all ports; some programs assume four'),
  environment: z
    .record(text, z.string())
    .default({})
    .describe('environment variables; values may contain fields'),
  config: z
    .strictObject({
      file: text.default('config.txt').describe("file name, relative to the node's folder"),
      line: text.default('{ip}:{port}').describe("format of a seed's line"),
      first: z.string().optional().describe('first line, for example the header of a CSV file'),
      'last-newline': z.boolean().default(true).describe('whether the last line has a line end'),
    })
    .prefault({})
    .describe('file that lists the seeds'),
  replace: z
    .array(
      z.strictObject({
        in: text.describe('file of the submission'),
        find: text.describe('exact text to replace'),
        with: z
          .string()
          .describe(
            'replacement in the copy; may contain fields, but no paths if there is a `build` ' +
              'command',
          ),
      }),
    )
    .default([])
    .describe("changes to the program's source, for example to replace hard-coded addresses"),
  timing: z
    .strictObject({
      gossip: fixedDurationText.default(5_000).describe('time between two messages of a node'),
      'gossip-count': z
        .int()
        .min(0)
        .max(messagesMax)
        .default(10)
        .describe('number of messages a node makes; 0: no limit'),
      liveness: fixedDurationText.default(13_000).describe('time between two liveness requests'),
      strikes: z
        .int()
        .min(1)
        .max(1_000)
        .default(3)
        .describe('unanswered requests after which a neighbor counts as dead'),
      'reply-timeout': fixedDurationText
        .optional()
        .describe(
          'how long it waits for the answer to a liveness request, if this does not change with ' +
            'the interval',
        ),
    })
    .prefault({})
    .describe(
      "the program's own intervals; the lab chooses those whose fields are used in a " +
        'command line or replacement',
    ),
  'starts-within': fixedDurationText
    .default(10_000)
    .describe('time limit for a node to start listening'),
  'starts-apart': fixedDurationText.default(250).describe('pause between the starts of two peers'),
  limits: z
    .strictObject({
      memory: z.int().min(16).max(8_192).default(1_024).describe('memory of a node, in MiB'),
      disk: z.int().min(1).max(4_096).default(256).describe('data written by a node, in MiB'),
      'open-files': z.int().min(16).max(65_536).default(1_024).describe('open files per process'),
      processes: z.int().min(1).max(512).default(32).describe('processes per node'),
      'cpu-seconds': z
        .int()
        .min(1)
        .max(7_200)
        .default(600)
        .describe('processor time per process, in seconds'),
    })
    .prefault({})
    .describe('resource limits; a node that exceeds one is killed, and the report says so'),
  dialect: dialectSchema.describe('format of its messages'),
  examples: z
    .partialRecord(z.enum(messageKinds), text)
    .default({})
    .describe(
      'a real message of each kind, as the program sends it; the lab repeats it with other ' +
        'values when it plays a node',
    ),
  lines: z
    .strictObject({ seed: eventTemplates('seed'), peer: eventTemplates('peer') })
    .prefault({})
    .describe(
      'templates that find events in its log lines; `never`: the program does not log this ' +
        'event; left out: unknown',
    ),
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
