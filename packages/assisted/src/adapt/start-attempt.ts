/** Starts one node with a guessed command, answers its prompts, and watches where it listens. */
import { setTimeout as elapsed } from 'node:timers/promises';
import type { NodeRole } from '@hearsay/common/address';
import {
  programEnvironment,
  resolveInterpreter,
} from '@hearsay/grader/program/sandbox/environment';
import { listeningAddresses } from '@hearsay/grader/program/sandbox/listening-ports';
import { SandboxedProgram } from '@hearsay/grader/program/sandbox/sandboxed-program';
import type { ProjectFiles } from '@hearsay/grader/program/submission/project-text';
import { runnablePerCpu } from '@hearsay/grader/run/host-load';
import { listSockets } from '@hearsay/runtime/system/socket-table';
import { programOf } from '../adapters/adapter.js';
import { createInvocation, fillPlaceholders } from '../adapters/placeholders.js';
import {
  type NodeFolderRequest,
  NodeFolders,
  type ProgramRun,
} from '../submission/node-folders.js';
import { answerFor, isLateQuestion, isQuestion, type PromptedAnswer } from './answer-prompt.js';
import { codeStartedBy } from './surroundings.js';

export interface AttemptOptions extends ProgramRun, NodeFolderRequest {
  readonly role: NodeRole;
  readonly files: ProjectFiles;
  /** Whether the command is the likeliest one, which gets more time. */
  readonly isLikeliest: boolean;
  readonly signal: AbortSignal;
  /** The program is added, so that the caller can end it. */
  readonly running: SandboxedProgram[];
}

/** How the start of one node went. */
export interface Attempt {
  readonly answers: readonly PromptedAnswer[];
  readonly folder: string;
  /** The ports on which it listened. */
  readonly ports: readonly number[];
  /** The last that it printed. */
  readonly said: string;
  readonly hasEnded: boolean;
  readonly isSlow: boolean;
  readonly hasReachedSeed: boolean;
}

/** How long the lab waits for each conclusion, where the program has a processor to itself. */
const waitMs = {
  /** The last words are a prompt. */
  prompt: 400,
  /** A program that listens has started. */
  started: 800,
  /** A seed that was told no port has opened all of its ports. */
  allPorts: 2_500,
  /** A program that says nothing waits for input. */
  silentInput: 3_000,
  /** The command is wrong. */
  givenUp: 4_000,
  likeliestGivenUp: 15_000,
  /** A peer that listens will not connect to a seed. */
  alone: 8_000,
};
/** On a busy machine, the waits are longer by at most these factors. */
const slowdownMax = { loading: 10, up: 3 };
const answersMax = 8;
const pollMs = 100;
/** How programs read what people type. */
const inputPattern = /input\(|stdin|System\.(?:in\b|console)|\bcin\b|\bscanf\(|readline|fmt\.Scan/i;

/** The ports on which a program listens after a short wait. */
export async function portsOf(program: SandboxedProgram, likely: readonly number[]) {
  await elapsed(pollMs);
  return (await listeningAddresses(program, likely)).map(({ port }) => port);
}

/** The two ends of each connection with one of these ports, also if it has just been closed. */
async function connectionsWith(ports: readonly number[]): Promise<string[]> {
  return (await listSockets('tcp'))
    .flatMap(({ port, remotePort }) => (remotePort === 0 ? [] : [[port, remotePort]]))
    .flatMap((ends) => (ends.some((port) => ports.includes(port)) ? `${ends.toSorted()}` : []));
}

/** Throws a `SetupError` if the adapter does not fit the submission. */
export async function attemptStart(options: AttemptOptions): Promise<Attempt> {
  const { adapter, role, signal } = options;
  const values = await new NodeFolders(options).prepare(options);
  const { folder = '', submission: built = folder } = values;
  const config = programOf(adapter, options.name);
  const readsInput = codeStartedBy(config.run, options.files).some(([, code]) =>
    inputPattern.test(code),
  );
  const seedPorts = (await options.seeds()).map(({ port }) => port);
  const earlier = await connectionsWith(seedPorts);
  // The first seed may open the ports of all seeds.
  const likelyPorts = options.name === 'seed 1' ? seedPorts : [Number(values.port)];
  const invocation = createInvocation(config, adapter, values);
  const [word = '', ...words] = invocation.command;
  const command = [await resolveInterpreter(word, options.submission), ...words];
  const place = {
    folder,
    readable: [built],
    limits: adapter.limits,
    output: `${folder}.output.txt`,
  };
  let said = '';
  let idleMs = 0;
  const onOutput = (piece: Buffer): void => {
    said = (said + piece.toString()).slice(-2_000);
    idleMs = 0;
  };
  const started = { ...place, command, answers: [], environment: programEnvironment() };
  const program = new SandboxedProgram(started, options.supervisor, { onOutput });
  options.running.push(program);
  const answers: PromptedAnswer[] = [];
  const givenUpMs = options.isLikeliest ? waitMs.likeliestGivenUp : waitMs.givenUp;
  let ports: number[] = [];
  /** The time since the last answer or the last new port. Output does not reset it. */
  let steadyMs = 0;
  let isSlow = false;
  let hasReachedSeed = false;
  while (program.exit === undefined && !signal.aborted) {
    const beganMs = performance.now();
    const at = await portsOf(program, likelyPorts);
    if (role === 'peer')
      hasReachedSeed ||= (await connectionsWith(seedPorts)).some((one) => !earlier.includes(one));
    const slowdown = Math.min(runnablePerCpu(), slowdownMax[ports.length > 0 ? 'up' : 'loading']);
    const passedMs = (performance.now() - beganMs) / Math.max(1, slowdown);
    idleMs += passedMs;
    steadyMs += passedMs;
    isSlow ||= ports.length === 0 && steadyMs > waitMs.givenUp;
    if (at.some((port) => !ports.includes(port))) [ports, steadyMs] = [at, 0];
    const listens = ports.length > 0;
    const isTold = JSON.stringify([config.run, answers]).includes('{port}');
    const isAsking =
      idleMs > waitMs.prompt && (listens ? isLateQuestion(said, answers) : isQuestion(said));
    const isWaiting = !listens && !isTold && idleMs > waitMs.silentInput;
    const known = config.answers[answers.length];
    const isDue = isAsking || isWaiting || (known !== undefined && said.includes(known.after));
    if (readsInput && isDue && answers.length < answersMax) {
      const answer = known ?? answerFor(isAsking ? said : '', role, answers);
      answers.push(answer);
      program.type(fillPlaceholders(answer.type, values));
      [said, idleMs, steadyMs] = ['', 0, 0];
    }
    const isComplete =
      role === 'peer' ? hasReachedSeed : isTold || ports.length >= seedPorts.length;
    const untilMs = role === 'peer' ? Math.max(waitMs.alone, givenUpMs) : waitMs.allPorts;
    if (steadyMs > (!listens ? givenUpMs : isComplete ? waitMs.started : untilMs)) break;
    if (role === 'peer' && ports.length > 2) break;
  }
  const hasEnded = program.exit !== undefined;
  return { answers, folder, ports, said, isSlow, hasEnded, hasReachedSeed };
}
