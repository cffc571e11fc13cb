/**
 * A process with one node, and the node's {@link Runtime}. It can be killed, suspended, resumed and
 * interrupted like a real process.
 *
 * Invariant: the node is only called from an event of the clock, so never from inside one of its
 * own calls, and a late wake comes after everything that arrived before it.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { awaitProofs } from '@hearsay/common/node/key-proofs';
import type { ConnectionId, Node, Runtime } from '@hearsay/common/node/runtime';
import type { DialFailure, HandshakeFailure } from '@hearsay/common/reasons';
import { ProcessClock } from './process-clock.js';
import { ProcessInbox } from './process-inbox.js';
import { type Addressable, lateFromMs, type SimulatedNetwork } from './simulated-network.js';
import type { SimulatedSocket, SocketOwner } from './simulated-socket.js';
import { SimulatedTrust } from './simulated-trust.js';

export interface SimulatedProcessOptions {
  readonly address: Address;
  /** The role in its log entries. */
  readonly role: LogEntry['role'];
  /** Milliseconds since the epoch at the start of the simulation. */
  readonly wallStartMs: number;
  /** Receives each record; without it the process keeps all records. */
  readonly recorder?: Recorder | undefined;
  /** The fingerprint that other nodes see; without it connections are not encrypted. */
  readonly fingerprint?: Fingerprint | undefined;
  /** The labels of its secrets, if its network is closed. */
  readonly secrets?: readonly string[] | undefined;
}

export type Recorder = (entry: LogEntry) => void;

/**
 * How a process dies. Its kernel may reset its connections (`reset`), or end them and answer later
 * data with a reset (`ended`), as most kernels do. After a power failure (`silent`) other nodes
 * notice nothing.
 */
export type KillMode = 'reset' | 'ended' | 'silent';

/** Sees the texts of a process's connections, and may change them. */
export interface Interceptor {
  /** @returns what is sent instead; undefined for nothing. */
  sending(text: string): string | undefined;
  received(text: string): void;
}

/** The node sees the process as its runtime, and the network sees it as the owner of sockets. */
export class SimulatedProcess<N extends Node = Node> implements Runtime, SocketOwner {
  readonly id: NodeId;
  readonly queueIndex: number;
  readonly address: Address;
  readonly fingerprint: Fingerprint | undefined;
  readonly trust: SimulatedTrust | undefined;
  readonly inbox: ProcessInbox;
  readonly clock: ProcessClock;
  readonly sockets = new Map<ConnectionId, SimulatedSocket>();
  readonly node: N;
  /** What the node has logged, with the time of its virtual wall clock. */
  readonly records: LogEntry[] = [];
  /** The lines that the node has printed at the terminal. */
  readonly printed: string[] = [];
  /** Whether the node has asked for its exit. */
  hasExited = false;
  /** Whether the process was asked to exit. */
  isClosing = false;
  isAsleep = false;
  /** Gives the bytes that are sent in place of each frame of the node. */
  tamper: ((frame: Uint8Array) => Uint8Array) | undefined;
  /** Runs when the node has handled received bytes, a wake or the end of a batch of input. */
  afterTurn: (() => void) | undefined;

  private interceptor: Interceptor | undefined;
  /** The sockets that the node has closed on its way out. */
  private readonly lingering: SimulatedSocket[] = [];
  private isSuspended = false;
  private requestedWakeMs: number | undefined;
  /** The earliest event at which the process checks whether a wake is due. */
  private scheduledWakeMs: number | undefined;

  /** The process listens, and its node starts, as an event of the present time. */
  constructor(
    private readonly network: SimulatedNetwork,
    private readonly options: SimulatedProcessOptions,
    make: (runtime: SimulatedProcess) => N,
  ) {
    this.address = options.address;
    this.fingerprint = options.fingerprint;
    this.trust = options.secrets && new SimulatedTrust(options.secrets);
    this.id = formatAddress(options.address);
    this.queueIndex = network.deliveryQueue.register();
    this.clock = new ProcessClock(network.clock, options.wallStartMs);
    this.inbox = new ProcessInbox(network.clock, () => this.wakeIfDue());
    this.node = make(this);
    network.clock.after(0, () => {
      if (this.isDead) return;
      network.startListening(this);
      this.inbox.receive(() => this.node.start());
    });
  }

  /**
   * Ends the process at once, like SIGKILL. By default other nodes get `closed`. A real kernel
   * resets only connections with unread bytes; for the rest other nodes get `ended`, and `closed`
   * when they send again. `kill('ended')` does that.
   */
  kill(death: KillMode = 'reset'): void {
    this.inbox.kill();
    this.wakeUp();
    this.network.stopListening(this);
    if (death === 'silent') this.network.powerOff(this);
    for (const socket of [...this.sockets.values()]) {
      if (death === 'reset') socket.reset();
      else if (death === 'ended') socket.orphan();
      else socket.losePower();
    }
  }

  get isDead(): boolean {
    return this.inbox.isDead;
  }

  /** Sets how many milliseconds the process needs for each event; 0 for none. */
  slowDown(paceMs: number): void {
    this.inbox.setPace(paceMs);
  }

  /** Breaks the connections to another node, which may or may not notice it. */
  disconnect(other: Addressable, notifiesOther: boolean): void {
    const id = formatAddress(other.address);
    for (const socket of [...this.sockets.values()]) {
      if (socket.counterpart?.owner.id === id) socket.disconnect(notifiesOther);
    }
  }

  /** Suspends the process like SIGSTOP: connections to it still open, and bytes wait. */
  suspend(): void {
    this.isSuspended = true;
    this.inbox.suspend();
  }

  /** Resumes it like SIGCONT: it gets all that has waited, and then its late wake. */
  resume(): void {
    this.isSuspended = false;
    if (!this.isAsleep) this.inbox.resume();
  }

  /** The whole machine stands still: its kernel answers nothing, and its clocks stop. */
  sleep(): void {
    if (this.isAsleep || this.isDead) return;
    this.isAsleep = true;
    this.network.cuts.sleeping.add(this.id);
    this.inbox.suspend();
    this.clock.stop();
  }

  wakeUp(): void {
    if (!this.isAsleep) return;
    this.clock.resume();
    this.isAsleep = false;
    this.network.cuts.wake(this.id);
    if (!this.isSuspended) this.inbox.resume();
  }

  /** Changes the secret file. Keys that only a removed secret admits lose their connections. */
  changeSecrets(labels: readonly string[]): void {
    const { trust, network } = this;
    if (trust === undefined) throw new Error(`${this.id} was started without a secret`);
    // A later change ends the rounds of this one.
    const unproven = () =>
      trust.labels !== labels
        ? []
        : [...this.sockets.values()].filter(
            ({ isOpening, counterpart }) =>
              !isOpening && trust.isUnproven(counterpart?.owner.fingerprint),
          );
    this.run(() => {
      trust.labels = labels;
      this.record({ event: 'trust-changed', file: 'simulated', trusted: labels.length });
      awaitProofs({
        unprovenKeys: () =>
          new Set(unproven().flatMap(({ counterpart }) => counterpart?.owner.fingerprint ?? [])),
        requestProofs: (keys) => this.node.trustReduced(keys),
        disconnectUnproven: () => {
          const sockets = unproven();
          for (const socket of sockets) socket.disconnect(true);
          this.record({ event: 'trust-ended', connections: sockets.length });
        },
        after: (delayMs, next) => network.clock.after(delayMs, () => this.inbox.receive(next)),
      });
    });
  }

  /** Replaces the interceptor; undefined removes it. */
  intercept(interceptor: Interceptor | undefined): void {
    this.interceptor = interceptor;
  }

  /** Runs code inside the process, as an event of the present time. */
  run(call: () => void): void {
    this.network.clock.after(0, () => this.inbox.receive(call));
  }

  /** Asks the process to exit, like SIGTERM and Ctrl-C. */
  interrupt(reason = 'SIGTERM'): void {
    this.isClosing = true;
    this.run(() => this.node.stopping(reason));
  }

  /** Enters a line at the terminal (without its line end). */
  type(line: string): void {
    this.run(() => this.node.lineEntered(line));
  }

  // The node calls these methods of `Runtime`.

  monotonicMs(): number {
    return this.clock.monotonicMs();
  }

  wallMs(): number {
    return this.clock.wallMs();
  }

  dial(to: Address): ConnectionId {
    return this.network.dial(this, this.network.ephemeralAddress(this.address.ip), to).id;
  }

  send(connection: ConnectionId, bytes: Uint8Array): boolean {
    const socket = this.sockets.get(connection);
    if (this.tamper !== undefined) return socket?.send(this.tamper(bytes)) ?? true;
    if (this.interceptor === undefined) return socket?.send(bytes) ?? true;
    const text = this.interceptor.sending(Buffer.from(bytes).toString());
    return text === undefined || (socket?.send(Buffer.from(text)) ?? true);
  }

  close(connection: ConnectionId): void {
    const socket = this.sockets.get(connection);
    if (socket !== undefined && this.isClosing) this.lingering.push(socket);
    socket?.close();
  }

  sendDatagram(to: Address, bytes: Uint8Array): void {
    this.network.sendDatagram(this.address, to, bytes);
  }

  lookUp(host: string): void {
    this.run(() => this.node.lookedUp(host, this.network.resolve(host)));
  }

  wakeAt(monotonicMs: number | undefined): void {
    this.requestedWakeMs = monotonicMs;
    this.scheduleWake();
  }

  requestBatchEnd(): void {
    this.run(() => {
      this.node.batchEnded();
      this.afterTurn?.();
    });
  }

  record(record: LogEntry['record']): void {
    const { role, recorder } = this.options;
    const entry = { wallMs: this.wallMs(), role, address: this.id, record };
    if (recorder === undefined) this.records.push(entry);
    else recorder(entry);
  }

  print(lines: readonly string[]): void {
    this.printed.push(...lines);
  }

  stopListening(): void {
    this.network.stopListening(this);
  }

  /**
   * A kernel resets the connection of an ended process as soon as it has or gets a byte for it.
   * That destroys the unsent bytes, and a program that fails to write drops its unread ones. The
   * simulator assumes the worst: only bytes that are read promptly survive the exit. A node that
   * ends inside a running program leaves its sockets to that program.
   */
  exit(): void {
    for (const socket of this.isClosing ? [...this.lingering, ...this.sockets.values()] : [])
      this.network.clock.after(lateFromMs, () => socket.abandon());
    this.hasExited = true;
    this.kill('ended');
  }

  // The network calls these methods of `SocketOwner`.

  opened(socket: SimulatedSocket): void {
    const { direction, remote, counterpart } = socket;
    const fingerprint = counterpart?.owner.fingerprint;
    const identity = fingerprint === undefined ? {} : { fingerprint };
    this.node.opened(socket.id, { direction, remote, ...identity });
  }

  bytesReceived(socket: SimulatedSocket, chunk: Uint8Array): void {
    this.interceptor?.received(Buffer.from(chunk).toString());
    this.node.bytesReceived(socket.id, chunk);
    this.afterTurn?.();
  }

  ended(socket: SimulatedSocket): void {
    this.node.ended(socket.id);
  }

  closed(socket: SimulatedSocket): void {
    this.node.closed(socket.id);
  }

  dialFailed(socket: SimulatedSocket, reason: DialFailure): void {
    this.node.dialFailed(socket.id, reason);
  }

  handshakeFailed(from: Address, reason: HandshakeFailure): void {
    this.node.handshakeFailed(from, reason);
  }

  drained(socket: SimulatedSocket): void {
    this.node.drained(socket.id);
  }

  datagramReceived(from: Address, bytes: Uint8Array): void {
    this.node.datagramReceived(from, bytes);
  }

  /** A node asks for another wake after nearly every event, so one earlier event serves all. */
  private scheduleWake(): void {
    if (this.requestedWakeMs === undefined) return;
    const requestedMs = this.clock.simulatorMsAt(this.requestedWakeMs);
    if (this.scheduledWakeMs !== undefined && this.scheduledWakeMs <= requestedMs) return;
    const scheduledMs = Math.max(requestedMs, this.network.clock.nowMs);
    this.scheduledWakeMs = scheduledMs;
    this.network.clock.at(scheduledMs, () => {
      if (this.scheduledWakeMs === scheduledMs) this.scheduledWakeMs = undefined;
      this.wakeIfDue();
    });
  }

  private wakeIfDue(): void {
    if (!this.inbox.isIdle || this.requestedWakeMs === undefined) return;
    if (this.requestedWakeMs > this.monotonicMs()) return this.scheduleWake();
    this.requestedWakeMs = undefined;
    this.node.wake();
    this.afterTurn?.();
  }
}
