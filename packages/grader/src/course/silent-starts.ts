/**
 * Explains the failure of a program that runs, but has neither listened nor sent anything, and
 * knows which programs have never started. An endless loop takes seconds to recognize, so a program
 * that always enters one is soon given up.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { formatAddress, type NodeRole } from '@hearsay/common/address';
import { listeningAddresses } from '../program/sandbox/listening-ports.js';
import { firstErrorIn } from '../program/sandbox/one-shot-command.js';
import { cpuSecondsOf, hasProcessTable, isRunnable } from '../program/sandbox/process-table.js';
import { buildFailed, type StartProblem } from '../run/outcome.js';
import { StartFailure } from './start-command.js';
import type { StudentNode } from './tester/student-node.js';
import type { Tester } from './tester/tester.js';
import { StageFailure } from './tester/transcript.js';

/** Processor time does not depend on the load of the machine. */
const loopCpuSeconds = 5;
const loopsMax = 3;
const pollMs = 100;
const pollsMax = 600;
const idleCauses = `${hasProcessTable ? '' : 'use another port, '}wait for input or be in a loop`;
const crashHint = 'Correct what ends your program. It must run until it is killed.';

export class SilentStarts {
  private readonly loops = { seed: 0, peer: 0 };
  private readonly startedRoles = new Set<NodeRole>();
  private readonly firstProblems = new Map<NodeRole, StartProblem>();

  constructor(private readonly signal: AbortSignal) {}

  /** Throws if this program has entered a loop in several stages, and has started in none. */
  check(role: NodeRole): void {
    if (this.loops[role] >= loopsMax && !this.startedRoles.has(role)) throw loopFailure(role);
  }

  /** The problems of the programs that have started in no stage. A common one is listed once. */
  get problems(): StartProblem[] {
    const left = [...this.firstProblems].filter(([role]) => !this.startedRoles.has(role));
    return [...new Map(left.map(([, problem]) => [problem.error, problem])).values()];
  }

  noteUnbuilt(role: NodeRole, { message, printed }: StartFailure): void {
    if (!message.startsWith(buildFailed)) this.note(role, `the ${role} cannot be started`, message);
    else this.note(role, buildFailed, firstErrorIn(printed) ?? message);
  }

  /** Call it at the end of each stage. Returns the stage's failure, or its true cause. */
  async explain(failure: unknown, { programs, entries }: Tester): Promise<unknown> {
    const hasSpoken = ({ name }: StudentNode) =>
      entries.some(({ from, to }) => from === name && to);
    const isExamined = failure instanceof StageFailure && !programs.some(({ ending }) => ending);
    for (const node of programs) {
      const { role, ending } = node;
      if (failure === undefined || node.isStopped || hasSpoken(node)) {
        this.startedRoles.add(role);
      } else if (ending !== undefined) {
        this.note(role, `the ${role} ended at its start`, ending);
      } else if (isExamined) {
        const cause = await this.causeOf(node, failure);
        if (cause === undefined) this.startedRoles.add(role);
        else this.note(role, `the ${role} does not listen`, cause.message);
        if (cause !== undefined) return cause;
      }
    }
    const hasCrashed = programs.some(({ ending, process }) => ending && process.exit?.code !== 0);
    // The hint for this rule is about the port.
    if (failure instanceof StageFailure && failure.demand.rule === 'A1' && hasCrashed)
      return new StageFailure(failure.message, { ...failure.demand, hint: crashHint });
    return failure;
  }

  private note(role: NodeRole, cause: string, error: string): void {
    this.firstProblems.getOrInsert(role, { cause, error });
  }

  /** Returns undefined if the node listens at its port. */
  private async causeOf(node: StudentNode, { demand }: StageFailure): Promise<Error | undefined> {
    const { name, role, port, process } = node;
    let formerSeconds = -1;
    for (let poll = 0; poll < pollsMax && !this.signal.aborted; poll += 1) {
      const addresses = await listeningAddresses(process, [port]);
      if (process.exit !== undefined || addresses.some((one) => one.port === port)) break;
      const others = addresses.map(formatAddress).join(' and ');
      if (others !== '')
        return new StageFailure(`${name} listens at ${others} instead of ${node.address}`, demand);
      const seconds = cpuSecondsOf(process.processes);
      const isBusy = seconds > formerSeconds || process.processes.some(isRunnable);
      if (!isBusy) {
        const saw = `${name} runs, but never begins to listen: it may ${idleCauses}`;
        return new StageFailure(saw, demand);
      }
      if (poll > 0 && seconds >= loopCpuSeconds) {
        this.loops[role] += 1;
        return loopFailure(role);
      }
      formerSeconds = seconds;
      await elapsed(pollMs);
    }
    return undefined;
  }
}

function loopFailure(role: NodeRole): StartFailure {
  return new StartFailure(
    `your ${role} seems stuck in a loop: its start took over ${loopCpuSeconds} s of processor time`,
    'Look for a loop that never ends. If `run` compiles the program, move that step to `build`.',
  );
}
