/** One running seed or peer of a student, with its output and its log file. */

import { writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import type { NodeRole } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { decodeText } from '@hearsay/runtime/files/text-encoding';
import { removePath } from '@hearsay/runtime/system/files';
import { listSockets } from '@hearsay/runtime/system/socket-table';
import type { LabEvent } from '../../history/run-event.js';
import { courseEnvironment } from '../../program/sandbox/environment.js';
import { readInside, writeInside } from '../../program/sandbox/inside-folder.js';
import {
  isKill,
  MachineFault,
  machineFaultIn,
  missingCommandIn,
  reportsPortInUse,
} from '../../program/sandbox/machine-fault.js';
import type { ProcessSupervisor } from '../../program/sandbox/process-supervisor.js';
import { SandboxedProgram } from '../../program/sandbox/sandboxed-program.js';
import { readProject } from '../../program/submission/project-text.js';
import { missedFiles, type Source } from '../../program/submission/source.js';
import { ErrorReader } from '../../run/error-reader.js';
import { type BuiltProgram, courseLimits } from '../built-programs.js';
import { ip } from './messages.js';

/** An interval that a stage does not set is so long that it never ends. */
export interface Intervals {
  readonly gossipMs?: number;
  readonly livenessMs?: number;
}

export interface NodeStart {
  readonly name: string;
  readonly role: NodeRole;
  readonly port: number;
  /** The addresses for its config file. */
  readonly seeds: readonly string[];
  readonly flags: readonly string[];
}

const logBytesMax = 1_048_576;
const crashSignals = ['SIGSEGV', 'SIGBUS', 'SIGABRT', 'SIGFPE', 'SIGILL', 'SIGPIPE'] as const;

export class StudentNode {
  readonly name: string;
  readonly role: NodeRole;
  readonly port: number;
  readonly address: string;
  readonly logName: string;
  /** The lines of its standard output and standard error. */
  readonly screen: string[] = [];
  isStopped = false;
  readonly process: SandboxedProgram;
  private readonly errors: ErrorReader;
  private readonly logPath: string;
  private readonly source: Source;

  /** @param logsFolder receives its output, and a copy of its log file. */
  constructor(
    { name, role, port, seeds, flags }: NodeStart,
    { folder, builds, command, variables, source }: BuiltProgram,
    private readonly logsFolder: string,
    supervisor: ProcessSupervisor,
    onEvent: (event: LabEvent) => void,
  ) {
    this.name = name;
    this.role = role;
    this.source = source;
    this.port = port;
    this.address = `${ip}:${port}`;
    this.logName = `${role}log_${port}.txt`;
    this.logPath = join(folder, this.logName);
    const [config, output] = [`config_${port}.txt`, `${role}_${port}.output.txt`];
    for (const old of [this.logPath, join(folder, config)]) removePath(old);
    writeInside(folder, join(folder, config), seeds.map((seed) => `${seed}\n`).join(''));
    this.errors = new ErrorReader(
      output,
      () => readProject(folder),
      (error) => onEvent({ kind: 'errored', node: name, ...error }),
    );
    const options = {
      command: [...command, '--port', String(port), '--config', config, ...flags],
      folder,
      readable: builds,
      environment: { ...courseEnvironment(), ...variables },
      answers: [],
      limits: courseLimits,
      output: join(logsFolder, output),
    };
    this.process = new SandboxedProgram(options, supervisor, {
      onLine: (line) => {
        this.screen.push(line.text);
        this.errors.addLine(line);
      },
    });
  }

  /** The lines of its log file so far. */
  get log(): string[] {
    const path = this.logPath;
    const bytes = attempt(() => readInside(dirname(path), path, logBytesMax));
    return bytes ? decodeText(bytes).split(/\r?\n/).filter(Boolean) : [];
  }

  /** Says how it has ended by itself, if it has. */
  get ending(): string | undefined {
    const { exit, exceededLimit } = this.process;
    if (exit === undefined || this.isStopped) return undefined;
    if (exceededLimit !== undefined) return `${this.name} used ${exceededLimit}`;
    const { lastWords } = this.errors;
    // A shell reports the signal that has ended its program as an exit code above 128.
    const crash = crashSignals.find(
      (one) => one === exit.signal || constants.signals[one] + 128 === exit.code,
    );
    const how = crash ? `a crash (${crash})` : (exit.signal ?? `exit code ${exit.code}`);
    const printed = lastWords ? `, after printing: ${lastWords}` : '';
    const remarks = missedFiles(this.source, this.screen);
    return [`${this.name} has ended with ${how}${printed}`, ...remarks].join('; ');
  }

  /** Why the machine may have ended it, if that is so. */
  get machineFault(): MachineFault | undefined {
    const { ending, process } = this;
    if (ending === undefined || process.exit === undefined || process.exceededLimit)
      return undefined;
    const command = process.exit.code === 127 && missingCommandIn(this.screen.join('\n'));
    const cause =
      (process.pid === undefined && 'no process could be started') ||
      (isKill(process.exit) && 'the system has killed a node, perhaps for lack of memory') ||
      (command && `this machine has no \`${command}\``) ||
      // The tester has reserved the port, so a program that finds it in use has taken another.
      (!reportsPortInUse(ending) && machineFaultIn(ending));
    return cause ? new MachineFault(cause, [ending]) : undefined;
  }

  /** Whether a connection to its port has been made, if the system lists its sockets. */
  async wasDialed(): Promise<boolean> {
    const connections = (await listSockets('tcp')).filter(({ remotePort }) => remotePort !== 0);
    return connections.some(({ port, remotePort }) => [port, remotePort].includes(this.port));
  }

  async stop(): Promise<void> {
    if (this.isStopped) return;
    this.isStopped = true;
    this.process.kill();
    this.errors.finish((await this.process.exited).signal);
    const { log } = this;
    if (log.length > 0) writeFileSync(join(this.logsFolder, this.logName), `${log.join('\n')}\n`);
  }
}
