/**
 * What a seed and a peer inside another program share: their start and end, their log and their
 * warnings. They handle no signal, and never exit. They print only the failures and losses that
 * the program does not hear.
 */
import type { EventEmitter } from 'node:events';
import { resolve } from 'node:path';
import {
  type Address,
  addressOf,
  formatAddress,
  isLoopbackIp,
  type NodeRole,
} from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { formatLogLine } from '@hearsay/common/log/log-line';
import { OperatorEvents } from '@hearsay/common/log/operator-events';
import { isForScreen, type LogRecord } from '@hearsay/common/log/records';
import { severityOf, withNote } from '@hearsay/common/log/severity';
import type { Monitor } from '@hearsay/common/node/monitor';
import type { Node } from '@hearsay/common/node/runtime';
import type { Endpoint } from '@hearsay/common/options/parsers';
import { unwritableReason } from '@hearsay/runtime/files/make-folder';
import type { HttpServer } from '@hearsay/runtime/http/serve-http';
import { RecordFile } from '@hearsay/runtime/log/record-file';
import type { Machine } from '@hearsay/runtime/machine';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { StartError } from '@hearsay/runtime/start-error';
import { findNeutralContext } from './async-context.js';
import type { Environment, RunningNode } from './environment.js';
import { AbortError, ConfigError, ListenError } from './errors.js';
import { optionTables, withOptionNames } from './flag-options.js';
import { Inbox, type Task } from './inbox.js';
import { ListenedEmitter } from './listened-emitter.js';
import { callLogger } from './loggers.js';
import type { NodeEvents, PeerOptions, WarningCode, WarningDetails } from './types.js';
import { UnheardWarnings } from './unheard-warnings.js';
import { codeOfEvent, warningOf } from './warnings.js';

type Options = Pick<PeerOptions, 'logDir' | 'logFormat' | 'logger' | 'signal' | 'knownPeers'>;

/** The checked options that seeds and peers are started with in the same way. */
interface Values {
  readonly http: Endpoint | undefined;
  readonly logEvents?: 'all' | 'operator';
}

interface WarningExtras extends Pick<WarningDetails, 'error'> {
  /** Whether the program hears the warning although the node is closing. */
  readonly isAboutClosing?: boolean | undefined;
  /** Whether it reports no failure and no loss, and so is not printed if the program ignores it. */
  readonly isHarmless?: boolean | undefined;
}

/**
 * The lock of a file names only a process, so it cannot tell the nodes of one process apart. A
 * reload may load the library again, so all its copies share this set.
 */
const filesKey = Symbol.for('hearsay.filesInUse');
const filesInUse: Set<string> = Reflect.get(process, filesKey) ?? new Set();
Reflect.defineProperty(process, filesKey, { value: filesInUse });

/** A subject may name a topic, of which a program can have any number. */
const warnedSubjectsMax = 256;

export abstract class EmbeddedNode<
  N extends Node,
  Events extends NodeEvents & Record<keyof Events, unknown[]>,
> extends ListenedEmitter<Events> {
  address = '';
  fingerprint: string | undefined;
  protected readonly inbox: Inbox;
  readonly #environment: Environment;
  readonly #options: Options;
  readonly #role: NodeRole;
  #setup: NodeSetup<N> | undefined;
  #running: RunningNode<N> | undefined;
  #log: RecordFile | undefined;
  #filter: OperatorEvents | undefined;
  /** Why the last attempt to reach another node has failed, if a warning has said so. */
  #cause: string | undefined;
  #httpServer: HttpServer | undefined;
  readonly #files: string[] = [];
  /** The events of the start wait here until the caller has the node and can listen. */
  #heldEvents: Task[] | undefined = [];
  /** The warnings of the start wait for the first listener, however late it is added. */
  readonly #ofStart: (() => void)[] = [];
  readonly #unheard = new UnheardWarnings();
  /** Whether `close` was emitted, which is the last event. */
  #hasEnded = false;
  #closing: Promise<void> | undefined;
  readonly #quietUntilMs = new BoundedMap<string, number>(warnedSubjectsMax);
  readonly #onAbort = () => void this.close();

  protected constructor(environment: Environment, options: Options, role: NodeRole) {
    super();
    this.#environment = environment;
    this.inbox = new Inbox(environment);
    this.#options = options;
    this.#role = role;
  }

  protected abstract get monitor(): Monitor<N>;
  /** This runs inside the node. */
  protected abstract handleRecord(record: LogRecord): void;
  /** This is the last step of the start. */
  protected onStarted?(running: RunningNode<N>): Promise<void>;
  /** This is the first step of closing, also after a crash. */
  protected onClosing?(running: RunningNode<N>): Promise<void>;
  /** The node has closed its ports and files. */
  protected onReleased?(): void;
  protected onClosed?(): void;

  protected get environment(): Environment {
    return this.#environment;
  }

  /** The node exists only after the start. */
  protected get node(): N {
    return (this.#running as RunningNode<N>).node;
  }

  /** Whether other machines can reach the node. None reaches a simulated one. */
  protected get isExposed(): boolean {
    const ips = [...(this.#setup?.listen ?? []), addressOf(this.address)].map(({ ip }) => ip);
    return this.environment.passTimeUntil === undefined && !ips.every(isLoopbackIp);
  }

  /** The end of a warning about other nodes that do not answer. */
  protected get connectionHint(): string {
    const cause = this.#cause ?? 'check that they run, with the same --transport';
    return `${cause}; this peer keeps trying`;
  }

  get closed(): boolean {
    return this.#closing !== undefined;
  }

  /** Whether the node takes the program's calls, and tells it of events. */
  protected get isServing(): boolean {
    return !this.closed;
  }

  /** Whether the node has started, and has neither left nor crashed. */
  protected get isRunning(): boolean {
    return this.#running?.hasExited === false;
  }

  /**
   * If the start fails, nothing is left open.
   * @param values may change during `setUp`.
   */
  protected async start(
    values: () => Values,
    setUp: (machine: Machine) => Promise<NodeSetup<N>>,
  ): Promise<this> {
    const { environment } = this;
    const { signal, knownPeers } = this.#options;
    // What does not stop the start is only advice, unless data is missing.
    const warn: Machine['warn'] = (line, code = 'CONFIGURATION') =>
      this.warn(line, code, { isHarmless: this.#heldEvents !== undefined && code !== 'DATA_FILE' });
    if (values().logEvents === 'operator') this.#filter = new OperatorEvents();
    try {
      const search = findNeutralContext();
      if (search !== undefined) await search;
      signal?.throwIfAborted();
      if (knownPeers !== undefined) this.claimFile(knownPeers, '--known-peers');
      this.#setup = await setUp(environment.machine(warn, signal));
      const { http } = values();
      if (http !== undefined && environment.bindHttp !== undefined)
        this.#httpServer = await environment.bindHttp(http, this.#role, this.monitor);
      signal?.throwIfAborted();
      this.#running = await environment.start(this.#setup, {
        listening: (ownAddress, port) => this.#listening(ownAddress, port),
        record: (record) => this.record(record),
        crashed: this.#onAbort,
      });
      this.fingerprint = this.#setup.credentials?.fingerprint;
      this.monitor.watch(this.#running.node);
      if (this.#httpServer) this.record({ event: 'http-listening', url: this.#httpServer.url });
      signal?.throwIfAborted();
      signal?.addEventListener('abort', this.#onAbort);
      await this.onStarted?.(this.#running);
      signal?.throwIfAborted();
    } catch (error) {
      await this.close();
      throw this.#publicError(error);
    }
    for (const event of this.#heldEvents ?? []) this.inbox.add(event);
    this.#heldEvents = undefined;
    return this;
  }

  /** Schedules code of the program, unless the node has stopped serving it. */
  protected notify(event: Task): void {
    if (!this.isServing) return;
    if (this.#heldEvents === undefined) this.inbox.add(event);
    else this.#heldEvents.push(event);
  }

  /** Allows one warning a minute for each subject. */
  protected mayWarn(subject: string): boolean {
    const nowMs = this.environment.monotonicMs();
    if (nowMs < (this.#quietUntilMs.get(subject) ?? nowMs)) return false;
    this.#quietUntilMs.set(subject, nowMs + 60_000);
    return true;
  }

  protected warn(line: string, code: WarningCode, more: WarningExtras = {}): void {
    const { isAboutClosing, isHarmless, ...exception } = more;
    const details: WarningDetails = { code, ...exception };
    const { logger } = this.#options;
    const text = withOptionNames(line, optionTables[this.#role]);
    if (logger !== undefined) this.inbox.add(() => callLogger(logger, 'warn', text, details));
    const isOfStart = this.#heldEvents !== undefined;
    const emit = () => !this.#hasEnded && (this as EventEmitter).emit('warning', text, details);
    const report = () => {
      if (emit()) return;
      if (isOfStart) this.#ofStart.push(emit);
      if (logger === undefined && !isHarmless)
        this.#unheard.print(text, details, this.environment.monotonicMs());
    };
    if (isAboutClosing) this.inbox.add(report);
    else this.notify(report);
  }

  protected override listenerAdded(event: string): void {
    if (event === 'warning') for (const emit of this.#ofStart.splice(0)) this.notify(emit);
  }

  close(): Promise<void> {
    // The work begins after this call, so that `closed` is true in each of its steps.
    this.#closing ??= Promise.resolve().then(() => this.#end());
    return this.#closing;
  }

  async #end(): Promise<void> {
    const running = this.#running;
    this.#options.signal?.removeEventListener('abort', this.#onAbort);
    if (running !== undefined) await this.onClosing?.(running);
    if (running?.hasExited === false) running.node.stopping(this.onClosing ? 'left' : 'closed');
    await running?.release();
    this.#httpServer?.close();
    this.#setup?.close?.();
    if (this.#log !== undefined) await this.environment.waitForDisk(this.#log.close());
    for (const file of this.#files) filesInUse.delete(file);
    this.onReleased?.();
    await new Promise<void>((done) => {
      this.inbox.add(() => {
        done();
        this.onClosed?.();
        this.#hasEnded = true;
        (this as EventEmitter).emit('close');
      });
    });
  }

  #listening(ownAddress: Address, port: number): void {
    this.address = formatAddress(ownAddress);
    const { logDir, logFormat = 'text' } = this.#options;
    if (logDir === undefined) return;
    const problem = unwritableReason(logDir);
    if (problem !== undefined) throw new StartError('INVALID_FILE', problem);
    this.#log = new RecordFile({
      role: this.#role,
      address: this.address,
      port,
      dir: resolve(logDir),
      format: logFormat,
      wallMs: () => this.environment.wallMs(),
      warn: (line) => this.warn(line, 'LOG_FILE'),
    });
    this.claimFile(this.#log.path, '--log-dir');
  }

  protected claimFile(path: string, flag: string): void {
    const file = resolve(path);
    if (filesInUse.has(file)) {
      const fix = `close that node first, or name another with ${flag}`;
      const line = `${path}: another node of this process writes it: ${fix}`;
      throw new StartError('INVALID_FILE', line);
    }
    filesInUse.add(file);
    this.#files.push(file);
  }

  protected record(record: LogRecord): void {
    this.monitor.record(record);
    for (const line of this.#filter?.linesFor(record, this.environment.monotonicMs()) ?? [record]) {
      this.#log?.record(line);
      this.#tellLogger(line);
    }
    this.handleRecord(record);
    if (record.event === 'neighbor' || record.event === 'majority-reached') this.#cause = undefined;
    const warning = warningOf(record, () => this.connectionHint);
    if (warning === undefined) return;
    const { text, subject, isCause, ...extras } = warning;
    if (isCause) this.#cause = text;
    if (subject === undefined || this.mayWarn(subject))
      this.warn(text, codeOfEvent(record.event), extras);
  }

  #tellLogger(record: LogRecord): void {
    const { logger } = this.#options;
    if (logger === undefined) return;
    const entry = { wallMs: 0, role: this.#role, address: this.address };
    // Loggers add the time themselves.
    const line = formatLogLine({ ...entry, record: withNote(record) }).replace(/^\S+ /, '');
    const isWarning = severityOf(record) !== 'normal';
    // The message list is printed for the user of a terminal, but would flood a program's log.
    const isShown = isForScreen(record) && !record.event.startsWith('ml-');
    const level = isShown || this.#filter !== undefined ? 'info' : 'debug';
    this.inbox.add(() => callLogger(logger, isWarning ? 'warn' : level, line, { record }));
  }

  #publicError(error: unknown): unknown {
    const { signal } = this.#options;
    if (signal?.aborted) {
      const cause = signal.reason;
      return new AbortError('ABORT_ERR', `the start of the ${this.#role} was aborted`, { cause });
    }
    if (!(error instanceof StartError)) return error;
    const message = withOptionNames(error.message, optionTables[this.#role]);
    return error.code === 'ADDRESS_IN_USE' || error.code === 'CANNOT_LISTEN'
      ? new ListenError(error.code, message)
      : new ConfigError(error.code, message);
  }
}
