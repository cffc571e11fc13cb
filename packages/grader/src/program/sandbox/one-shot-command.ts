/**
 * Runs a command to completion, such as a compiler or a key generator. Its time limit counts
 * processor time, so that other work on the machine only delays the command.
 */

import { programEnvironment } from './environment.js';
import { isKill, MachineFault, memoryKills } from './machine-fault.js';
import type { OutputLine } from './output-recorder.js';
import type { ProcessSupervisor, SandboxCommand } from './process-supervisor.js';
import { cpuSecondsOf, hasProcessTable, isRunnable } from './process-table.js';
import { SandboxedProgram } from './sandboxed-program.js';

export interface OneShotCommand extends SandboxCommand {
  /** The complete environment, if it is not that of `programEnvironment`. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** Whether it stays in the network namespace of the nodes, from which it can download nothing. */
  readonly isOffline?: boolean | undefined;
}

const limitSeconds = 120;
/** A command that gets so little of the processors may have to wait for a quieter machine. */
const wallMinutesMax = 9;
const tickMs = 250;

/** The last line of a command that was stopped because it neither computed nor ended. */
export const waitedText = `it timed out after waiting for ${limitSeconds} seconds`;
/** The last line of a command that has used up its processor time. */
export const computedText = `it timed out after computing for ${limitSeconds} seconds`;

/** Decides when a command has had its time. All times are in seconds. */
export class CommandClock {
  private wall = 0;
  private processor = 0;
  private idle = 0;
  /** The processor time when `idle` last began at zero. */
  private idleFrom = 0;

  /**
   * Returns why the command must end, if it must. A command always gets two minutes of real time,
   * in which several processors may have done more than the limit.
   *
   * @param used the processor time of all its processes so far.
   * @param isActive whether it runs or waits for a processor.
   */
  advance(elapsed: number, used: number, isActive: boolean): string | undefined {
    this.wall += elapsed;
    this.processor = Math.max(this.processor, used);
    if (!isActive) this.idle += elapsed;
    // A slow download needs a processor now and then.
    if (this.processor >= this.idleFrom + 1) [this.idle, this.idleFrom] = [0, this.processor];
    if (this.idle >= limitSeconds) return waitedText;
    return Math.min(this.processor, this.wall) >= limitSeconds ? computedText : undefined;
  }

  get isStarved(): boolean {
    return this.wall >= 60 * wallMinutesMax;
  }
}

/** The first error names the cause. Many lines of progress may come before it. */
const linesMax = 12;
/** Go names only the place of an error. */
const errorPattern = /error:|\berror(\[|\]| \w)|undefined reference|\*\*\*|\.go:\d+:\d+: /i;

/** The line that best says why a command has failed. */
export function firstErrorIn(lines: readonly string[]): string | undefined {
  const errors = lines.filter((line) => errorPattern.test(line));
  // Maven begins with a heading.
  return errors.find((line) => !/:\s*$/.test(line)) ?? errors[0] ?? lines.findLast(Boolean);
}

/**
 * Returns the output if the command failed, otherwise undefined. Throws a `MachineFault` if the
 * machine lacks resources. The command keeps the machine's network, since it may download modules.
 *
 * @param signal kills the command.
 */
export function runOneShotCommand(
  command: OneShotCommand,
  supervisor: ProcessSupervisor,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const outside = command.isOffline ? undefined : supervisor.runOutside;
  return supervisor.disk.whileBuilding(outside?.(command) ?? run(command, supervisor, signal));
}

async function run(command: OneShotCommand, supervisor: ProcessSupervisor, signal?: AbortSignal) {
  const { environment = programEnvironment() } = command;
  const lines: string[] = [];
  let hasError = false;
  const onLine = ({ text }: OutputLine): void => {
    if (!hasError && errorPattern.test(text)) {
      hasError = true;
      lines.splice(0, lines.length < linesMax ? lines.length - linesMax / 2 : linesMax);
    }
    if (lines.length < linesMax) lines.push(text);
  };
  const killsBefore = memoryKills();
  const options = { ...command, environment, answers: [], isBuild: true };
  const program = new SandboxedProgram(options, supervisor, { onLine });
  const kill = (): void => program.kill();
  const clock = new CommandClock();
  let overdue: string | undefined;
  let tickedMs = performance.now();
  const timer = setInterval(() => {
    const elapsedMs = performance.now() - tickedMs;
    tickedMs += elapsedMs;
    const { processes } = program;
    const seconds = cpuSecondsOf(processes);
    const isActive = processes.some(isRunnable);
    overdue ??= clock.advance(elapsedMs / 1_000, seconds, isActive);
    // Gradle and .NET leave a server running for the next build.
    const isOver = hasProcessTable && program.hasFirstProcessEnded && !isActive;
    if (overdue !== undefined || clock.isStarved || isOver) kill();
  }, tickMs);
  signal?.addEventListener('abort', kill);
  if (signal?.aborted) kill();
  const exit = await program.exited;
  signal?.removeEventListener('abort', kill);
  clearInterval(timer);
  if (exit.code === 0) return undefined;
  const reason = program.exceededLimit ? `it used ${program.exceededLimit}` : overdue;
  if (reason !== undefined) return [...lines, reason].join('\n');
  if (signal?.aborted) return lines.join('\n');
  if (program.pid === undefined) throw new MachineFault('no process could be started', lines);
  if (clock.isStarved) throw new MachineFault('the machine was too busy for the build');
  if (memoryKills() > killsBefore) throw new MachineFault('the memory was full', lines);
  if (isKill(exit)) throw new MachineFault('the system has killed the build', lines);
  return lines.join('\n');
}
