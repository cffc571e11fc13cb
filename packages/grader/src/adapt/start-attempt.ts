/** Starts one node with a guessed command, answers its prompts, and watches where it listens. */
import type { NodeRole } from '@hearsay/common/address';
import { programOf } from '../program/adapters/adapter.js';
import { createInvocation, fillPlaceholders } from '../program/adapters/placeholders.js';
import { programEnvironment, resolveInterpreter } from '../program/sandbox/environment.js';
import { waitUntilListening } from '../program/sandbox/listening-ports.js';
import { SandboxedProgram } from '../program/sandbox/sandboxed-program.js';
import {
  type NodeFolderRequest,
  NodeFolders,
  type ProgramRun,
} from '../program/submission/node-folders.js';
import { runnablePerCpu } from '../run/host-load.js';
import { answerFor, isLateQuestion, isQuestion, type PromptedAnswer } from './answer-prompt.js';

export interface AttemptOptions extends ProgramRun, NodeFolderRequest {
  readonly role: NodeRole;
  /** Whether its code reads what people type. */
  readonly readsInput: boolean;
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
};
/** On a busy machine, the waits are longer by at most these factors. */
const slowdownMax = { loading: 10, up: 3 };
const answersMax = 8;
const pollMs = 100;

/** Throws a `SetupError` if the adapter does not fit the submission. */
export async function attemptStart(options: AttemptOptions): Promise<Attempt> {
  const { adapter, role, readsInput, signal } = options;
  const values = await new NodeFolders(options).prepare(options);
  const { folder = '' } = values;
  const config = programOf(adapter, options.name);
  const invocation = createInvocation(config, adapter, values);
  const [word = '', ...words] = invocation.command;
  const command = [await resolveInterpreter(word, options.submission), ...words];
  const place = { folder, limits: adapter.limits, output: `${folder}.output.txt` };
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
  while (program.exit === undefined && !signal.aborted) {
    const beganMs = performance.now();
    // No program listens on port 0, so this takes the whole time and returns all ports.
    const ready = await waitUntilListening(program, [0], pollMs);
    const slowdown = Math.min(runnablePerCpu(), slowdownMax[ports.length > 0 ? 'up' : 'loading']);
    const passedMs = (performance.now() - beganMs) / Math.max(1, slowdown);
    idleMs += passedMs;
    steadyMs += passedMs;
    const at = 'at' in ready ? ready.at.map(({ port }) => port) : [];
    isSlow ||= steadyMs > waitMs.givenUp;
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
    const isComplete = isTold || role === 'peer' || ports.length >= Number(values['seeds-count']);
    if (steadyMs > (listens ? waitMs[isComplete ? 'started' : 'allPorts'] : givenUpMs)) break;
  }
  return { answers, folder, ports, said, isSlow, hasEnded: program.exit !== undefined };
}
