/**
 * Explains the failure of a program that runs, but has neither listened nor sent anything. An
 * endless loop takes seconds to recognize, so a program that always enters one is soon given up.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { formatAddress, type NodeRole } from '@hearsay/common/address';
import { listeningAddresses } from '../program/sandbox/listening-ports.js';
import { hasProcessTable, isRunnable, readProcess } from '../program/sandbox/process-table.js';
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

  constructor(private readonly signal: AbortSignal) {}

  /** Throws if this program has entered a loop in several stages, and has started in none. */
  check(role: NodeRole): void {
    if (this.loops[role] >= loopsMax && !this.startedRoles.has(role)) throw loopFailure(role);
  }

  /** Call it at the end of each stage. Returns the stage's failure, or its true cause. */
  async explain(failure: unknown, { programs, entries }: Tester): Promise<unknown> {
    const hasSpoken = ({ name }: StudentNode) =>
      entries.some(({ from, to }) => from === name && to);
    const hasCrashed = programs.some(({ ending, process }) => ending && process.exit?.code !== 0);
    // The hint for this rule is about the port.
    if (failure instanceof StageFailure && failure.demand.rule === 'A1' && hasCrashed)
      return new StageFailure(failure.message, { ...failure.demand, hint: crashHint });
    const isExamined = failure instanceof StageFailure && !programs.some(({ ending }) => ending);
    for (const node of programs) {
      if (isExamined && !node.isStopped && !hasSpoken(node)) {
        const cause = await this.causeOf(node, failure);
        if (cause !== undefined) return cause;
      }
      this.startedRoles.add(node.role);
    }
    return failure;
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
      const seconds = process.processes
        .map((pid) => readProcess(pid)?.cpuWithChildrenSeconds ?? 0)
        .reduce((sum, one) => sum + one, 0);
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
