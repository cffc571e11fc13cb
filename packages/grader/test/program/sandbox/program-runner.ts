/**
 * Starts small misbehaving programs for tests, and checks after each test that none of their
 * processes are left. It finds them by an environment variable instead of asking the lab.
 */
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import type { CpuLoad } from '../../../src/history/run-event.js';
import { programEnvironment } from '../../../src/program/sandbox/environment.js';
import type { Limits } from '../../../src/program/sandbox/limits.js';
import type { OutputLine } from '../../../src/program/sandbox/output-recorder.js';
import { ProcessSupervisor } from '../../../src/program/sandbox/process-supervisor.js';
import {
  SandboxedProgram,
  type SandboxedProgramOptions,
} from '../../../src/program/sandbox/sandboxed-program.js';

export const generousLimits: Limits = {
  memory: 1_024,
  disk: 256,
  'open-files': 256,
  processes: 32,
  'cpu-seconds': 60,
};

/** The living processes whose environment contains a text. */
export function processesWithVariable(word: string): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/environ`).includes(word);
      } catch {
        return false;
      }
    })
    .map(Number);
}

/** Records the events of a program. */
export class ObservedProgram {
  readonly lines: OutputLine[] = [];
  readonly loads: CpuLoad[] = [];
  readonly exceededLimits: string[] = [];

  get texts(): string[] {
    return this.lines.map(({ text }) => text);
  }
}

export class ProgramRunner {
  readonly folder = scratchFolder();
  readonly outputFile = join(this.folder, 'output.txt');
  readonly supervisor = new ProcessSupervisor();
  private readonly marker = `STAGE=${Math.random()}`;

  /** Starts a program in its own folder. */
  start(
    command: readonly string[],
    options: Partial<SandboxedProgramOptions> = {},
  ): { program: SandboxedProgram; observed: ObservedProgram } {
    const observed = new ObservedProgram();
    const [name = '', value = ''] = this.marker.split('=');
    const program = new SandboxedProgram(
      {
        command,
        folder: mkdtempSync(join(this.folder, 'node-')),
        environment: { ...programEnvironment(), [name]: value },
        answers: [],
        limits: generousLimits,
        output: this.outputFile,
        ...options,
      },
      this.supervisor,
      {
        onLine: (line) => observed.lines.push(line),
        isUp: () => observed.lines.length > 0,
        onLoad: (load) => observed.loads.push(load),
        onLimitExceeded: (limit) => observed.exceededLimits.push(limit),
      },
    );
    return { program, observed };
  }

  get output(): string {
    return readFileSync(this.outputFile, 'utf8');
  }

  /** The living processes of all programs started here. */
  get remainingPids(): number[] {
    return processesWithVariable(this.marker);
  }

  async close(): Promise<void> {
    await this.supervisor.close();
    const { remainingPids } = this;
    for (const pid of remainingPids) process.kill(pid, 'SIGKILL');
    expect(remainingPids).toEqual([]);
  }
}
