/**
 * A network in one process on a virtual clock: nodes on an in-memory `Runtime`, and raw
 * clients and servers beside them. Equal options and equal code give equal runs, down to the last
 * record.
 *
 * Time passes only in `run` and `runUntil`. What a test does between them happens at the present
 * time, and other nodes notice it in later events.
 */
import { type Address, formatAddress } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { Node } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import type { NetworkOptions } from './network/link-model.js';
import {
  dialRawClient,
  type RawClient,
  type RawClientOptions,
  RawServer,
} from './network/raw-client.js';
import { SimulatedNetwork } from './network/simulated-network.js';
import { type Recorder, SimulatedProcess } from './network/simulated-process.js';

export interface SimulatorOptions extends Partial<NetworkOptions> {
  /** Random seed of the network. */
  readonly rng?: number;
  /** Milliseconds since the epoch at the start of the simulation. */
  readonly wallStartMs?: number;
}

const defaultOptions: NetworkOptions = {
  latencyMs: 1,
  loss: 0,
  duplication: 0,
  reordering: 0,
  lateMs: 0,
  bytesPerSecond: Number.POSITIVE_INFINITY,
  // This is the order of magnitude that Linux gives to a loopback connection.
  bufferBytesMax: 262_144,
  chunkBytes: Number.POSITIVE_INFINITY,
  coalescesWrites: false,
};

/** A simulated network, with the means to start processes in it and to let time pass. */
export class Simulator extends SimulatedNetwork {
  private readonly wallStartMs: number;

  constructor({ rng = 1, wallStartMs, ...options }: SimulatorOptions = {}) {
    const given = Object.entries(options).filter(([, value]) => value !== undefined);
    super({ ...defaultOptions, ...Object.fromEntries(given) }, new Random(rng));
    this.wallStartMs = wallStartMs ?? Date.UTC(2026, 1, 1, 9, 30);
  }

  /** Milliseconds since the start; what `monotonicMs` returns. */
  get nowMs(): number {
    return this.clock.nowMs;
  }

  /** Milliseconds since the epoch, by a correct wall clock. */
  get wallMs(): number {
    return Math.floor(this.wallStartMs + this.nowMs);
  }

  /**
   * Starts a process with the node that `make` returns. It listens, and `start` is called, as an
   * event of the present time. Throws if the address is in use.
   *
   * @param recorder receives the records; without it the process keeps them.
   * @param fingerprint of the key that other nodes see; without it connections are not encrypted.
   * @param secrets labels of which another node must have one; without them the network is open.
   */
  spawn<N extends Node>(
    address: Address,
    make: (runtime: SimulatedProcess) => N,
    role: LogEntry['role'] = 'peer',
    recorder?: Recorder,
    fingerprint?: Fingerprint,
    secrets?: readonly string[],
  ): SimulatedProcess<N> {
    if (this.isTaken(address)) throw new Error(`${formatAddress(address)} is taken`);
    const options = {
      address,
      role,
      wallStartMs: this.wallStartMs,
      recorder,
      fingerprint,
      secrets,
    };
    return new SimulatedProcess(this, options, make);
  }

  /** Connects as a raw client, from an ephemeral port. */
  connect(to: Address, options: RawClientOptions & { readonly fromIp?: string } = {}): RawClient {
    return dialRawClient(this, options.fromIp ?? '127.0.0.1', to, options);
  }

  /** Listens as a raw server. Throws if the address is in use. */
  listen(address: Address, options: RawClientOptions = {}): RawServer {
    return new RawServer(this, address, options);
  }

  /** Schedules a callback; a time in the past means now. */
  at(atMs: number, callback: () => void): void {
    this.clock.at(atMs, callback);
  }

  /** Advances the time. */
  run({ forMs }: { readonly forMs: number }): void {
    const untilMs = this.nowMs + forMs;
    while (this.clock.step(untilMs)) {
      // Each step is one event.
    }
    this.clock.skipTo(untilMs);
  }

  /** Advances the time until the condition holds. Returns false if it does not within the limit. */
  runUntil(condition: () => boolean, { withinMs }: { readonly withinMs: number }): boolean {
    const untilMs = this.nowMs + withinMs;
    do {
      if (condition()) return true;
    } while (this.clock.step(untilMs));
    this.clock.skipTo(untilMs);
    return condition();
  }
}
