/**
 * The start and the end of a node inside another program, with its log and its events. It touches
 * nothing of the process: no signal handler, no exit, no output.
 */
import type { EventEmitter } from 'node:events';
import { resolve } from 'node:path';
import { type Address, formatAddress, type NodeRole } from '@hearsay/common/address';
import { formatLogLine } from '@hearsay/common/log/log-line';
import { type LogRecord, RECORDS } from '@hearsay/common/log/records';
import { severityOf, withNote } from '@hearsay/common/log/severity';
import type { Node } from '@hearsay/common/node/runtime';
import { colorsFor } from '@hearsay/runtime/cli/colors';
import type { Settings } from '@hearsay/runtime/cli/settings';
import { unwritableReason } from '@hearsay/runtime/files/make-folder';
import type { NodeLog } from '@hearsay/runtime/log/node-log';
import type { Machine } from '@hearsay/runtime/machine';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { StartError } from '@hearsay/runtime/start-error';
import type { Environment, RunningNode } from './environment.js';
import { AbortError, ConfigError, ListenError } from './errors.js';
import { withOptionNames } from './option-reader.js';
import type { PeerOptions } from './types.js';

/** What differs between a seed and a peer. */
interface NodeKind<N extends Node> {
  readonly program: { readonly name: NodeRole; readonly settings: Settings };
  readonly emitter: Pick<EventEmitter, 'emit'>;
  setUp(machine: Machine): Promise<NodeSetup<N>>;
  /** Called from inside the node. */
  onRecord(record: LogRecord): void;
  /** The last step of the start. */
  join?(running: RunningNode<N>): Promise<void>;
  /** The first step of closing. */
  leave?(running: RunningNode<N>): Promise<void>;
  /** Called before the event `close`. */
  onClosed?(): void;
}

type Options = Pick<PeerOptions, 'logDir' | 'logFormat' | 'logger' | 'signal' | 'knownPeers'>;

/** Files name the process that writes them, which cannot tell the nodes of one process apart. */
const filesInUse = new Set<string>();

export class NodeLifecycle<N extends Node> {
  private address = '';
  private setup: NodeSetup<N> | undefined;
  private running: RunningNode<N> | undefined;
  private log: NodeLog | undefined;
  private readonly files: string[] = [];
  /** Events of the start. They wait until the caller has the node and can listen. */
  private heldEvents: (() => void)[] | undefined = [];
  private closing: Promise<void> | undefined;
  private readonly quietUntilMs = new Map<string, number>();
  private readonly onAbort = () => void this.close();

  constructor(
    private readonly environment: Environment,
    private readonly options: Options,
    private readonly kind: NodeKind<N>,
  ) {}

  /** Only after the start. */
  get node(): N {
    return (this.running as RunningNode<N>).node;
  }

  get isClosed(): boolean {
    return this.closing !== undefined;
  }

  /** If it rejects, nothing is left open. */
  async start(): Promise<{ address: string; fingerprint: string | undefined }> {
    const { environment, kind } = this;
    const { signal, logDir, knownPeers } = this.options;
    try {
      signal?.throwIfAborted();
      if (knownPeers !== undefined) this.claimFile(knownPeers, '--known-peers');
      const Log = logDir === undefined ? undefined : await environment.waitForDisk(loadNodeLog());
      this.setup = await kind.setUp(environment.machine((line) => this.warn(line), signal));
      signal?.throwIfAborted();
      this.running = await environment.start(this.setup, {
        listening: (ownAddress, port) => this.listening(ownAddress, port, Log),
        record: (record) => this.record(record),
        crashed: this.onAbort,
      });
      signal?.throwIfAborted();
      signal?.addEventListener('abort', this.onAbort);
      await kind.join?.(this.running);
      signal?.throwIfAborted();
    } catch (error) {
      await this.close();
      throw this.publicError(error);
    }
    for (const event of this.heldEvents ?? []) environment.defer(event);
    this.heldEvents = undefined;
    return { address: this.address, fingerprint: this.setup.credentials?.fingerprint };
  }

  /** Schedules an event for the program. None follows once the node is closing. */
  notify(event: () => void): void {
    if (this.isClosed) return;
    if (this.heldEvents === undefined) this.environment.defer(event);
    else this.heldEvents.push(event);
  }

  /** At most one warning a minute for each subject. */
  warnRarely(subject: string, line: string): void {
    const nowMs = this.environment.monotonicMs();
    if (nowMs < (this.quietUntilMs.get(subject) ?? nowMs)) return;
    this.quietUntilMs.set(subject, nowMs + 60_000);
    this.warn(line);
  }

  warn(line: string): void {
    const { emitter, program } = this.kind;
    const { logger } = this.options;
    const text = withOptionNames(line, program.settings);
    if (logger !== undefined) this.environment.defer(() => logger.warn(text, {}));
    this.notify(() => emitter.emit('warning', text));
  }

  close(): Promise<void> {
    // Begins after this call, so that `isClosed` is true in each of its steps.
    this.closing ??= Promise.resolve().then(() => this.end());
    return this.closing;
  }

  private async end(): Promise<void> {
    const { environment, running, kind } = this;
    this.options.signal?.removeEventListener('abort', this.onAbort);
    if (running?.hasExited === false) await kind.leave?.(running);
    if (running?.hasExited === false) running.node.stopping(kind.leave ? 'left' : 'closed');
    await running?.release();
    this.setup?.close?.();
    if (this.log !== undefined) await environment.waitForDisk(this.log.close());
    for (const file of this.files) filesInUse.delete(file);
    await new Promise<void>((done) => {
      environment.defer(() => {
        done();
        kind.onClosed?.();
        kind.emitter.emit('close');
      });
    });
  }

  private listening(ownAddress: Address, port: number, Log: typeof NodeLog | undefined): void {
    this.address = formatAddress(ownAddress);
    const { logDir, logFormat = 'text' } = this.options;
    if (Log === undefined || logDir === undefined) return;
    const problem = unwritableReason(logDir);
    if (problem !== undefined) throw new StartError('INVALID_FILE', problem);
    this.log = new Log({
      role: this.kind.program.name,
      address: this.address,
      port,
      dir: resolve(logDir),
      format: logFormat,
      screen: undefined,
      colors: colorsFor({}, {}),
      wallMs: () => this.environment.wallMs(),
      warn: (line) => this.warn(line),
    });
    this.claimFile(this.log.path, '--log-dir');
  }

  private claimFile(path: string, flag: string): void {
    const file = resolve(path);
    if (filesInUse.has(file)) {
      const line = `${path}: another node of this process writes it: name another with ${flag}`;
      throw new StartError('INVALID_FILE', line);
    }
    filesInUse.add(file);
    this.files.push(file);
  }

  record(record: LogRecord): void {
    this.log?.record(record);
    const { logger } = this.options;
    if (logger !== undefined) {
      const entry = { wallMs: 0, role: this.kind.program.name, address: this.address };
      // Loggers add the time themselves.
      const line = formatLogLine({ ...entry, record: withNote(record) }).replace(/^\S+ /, '');
      this.environment.defer(() => logger[levelOf(record)]?.(line, { record }));
    }
    this.kind.onRecord(record);
  }

  private publicError(error: unknown): unknown {
    const { signal } = this.options;
    const { name, settings } = this.kind.program;
    if (signal?.aborted) {
      const cause = signal.reason;
      return new AbortError('ABORT_ERR', `the start of the ${name} was aborted`, { cause });
    }
    if (!(error instanceof StartError)) return error;
    const message = withOptionNames(error.message, settings);
    return error.code === 'ADDRESS_IN_USE' || error.code === 'CANNOT_LISTEN'
      ? new ListenError(error.code, message)
      : new ConfigError(error.code, message);
  }
}

/** Loaded on demand, since it brings winston. */
async function loadNodeLog(): Promise<typeof NodeLog> {
  return (await import('@hearsay/runtime/log/node-log')).NodeLog;
}

function levelOf(record: LogRecord): 'debug' | 'info' | 'warn' {
  if (severityOf(record) !== 'normal') return 'warn';
  const { event } = record;
  return 'screen' in RECORDS[event] || event.startsWith('ml-') ? 'debug' : 'info';
}
