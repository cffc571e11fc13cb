/**
 * A network in one process on a virtual clock: nodes on an in-memory {@link Runtime}, and raw
 * clients and servers beside them. Equal options and equal code give equal runs, down to the last
 * record.
 *
 * Time passes only in `run` and `runUntil`. What a test does between them happens at the present
 * time, and other nodes notice it in later events.
 */
import { type Address, formatAddress } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { Node, Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import type { Cut } from './network/cuts.js';
import type { NetworkOptions } from './network/link-model.js';
import {
  dialRawClient,
  type RawClient,
  type RawClientOptions,
  RawServer,
} from './network/raw-client.js';
import {
  type Addressable,
  type DatagramTap,
  SimulatedNetwork,
} from './network/simulated-network.js';
import { type Recorder, SimulatedProcess } from './network/simulated-process.js';
import type { DelayTap, StreamTap } from './network/simulated-socket.js';
import { VirtualClock } from './network/virtual-clock.js';

export interface SimulatorOptions extends Partial<NetworkOptions> {
  /** Random seed of the network. */
  readonly rng?: number;
  /** Milliseconds since the epoch at the start of the simulation. */
  readonly wallStartMs?: number;
}

/** A simulated network. */
export class Simulator {
  /** How the network behaves; may be changed while it runs. */
  readonly options: NetworkOptions;
  private readonly clock = new VirtualClock();
  private readonly network: SimulatedNetwork;
  private readonly wallStartMs: number;

  constructor(options: SimulatorOptions = {}) {
    this.options = {
      latencyMs: options.latencyMs ?? 1,
      loss: options.loss ?? 0,
      duplication: options.duplication ?? 0,
      reordering: options.reordering ?? 0,
      lateMs: options.lateMs ?? 0,
      bytesPerSecond: options.bytesPerSecond ?? Number.POSITIVE_INFINITY,
      // The order of magnitude that Linux gives to a loopback connection.
      bufferBytesMax: options.bufferBytesMax ?? 262_144,
      chunkBytes: options.chunkBytes ?? Number.POSITIVE_INFINITY,
      coalescesWrites: options.coalescesWrites ?? false,
    };
    this.wallStartMs = options.wallStartMs ?? Date.UTC(2026, 1, 1, 9, 30);
    this.network = new SimulatedNetwork(this.clock, this.options, new Random(options.rng ?? 1));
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
   */
  spawn<N extends Node>(
    address: Address,
    make: (runtime: Runtime) => N,
    role: LogEntry['role'] = 'peer',
    recorder?: Recorder,
    fingerprint?: Fingerprint,
  ): SimulatedProcess<N> {
    if (this.network.isTaken(address)) throw new Error(`${formatAddress(address)} is taken`);
    const { wallStartMs } = this;
    return new SimulatedProcess(
      this.network,
      { address, role, wallStartMs, recorder, fingerprint },
      make,
    );
  }

  /** Whether a process listens at this address. */
  isTaken(address: Address): boolean {
    return this.network.isTaken(address);
  }

  /** Connects as a raw client, from an ephemeral port. */
  connect(to: Address, options: RawClientOptions & { readonly fromIp?: string } = {}): RawClient {
    return dialRawClient(this.network, options.fromIp ?? '127.0.0.1', to, options);
  }

  /** Listens as a raw server. Throws if the address is in use. */
  listen(address: Address, options: RawClientOptions = {}): RawServer {
    return new RawServer(this.network, address, options);
  }

  /** Sends a datagram with any source address, which a sender may forge. */
  sendDatagram(from: Address, to: Address, bytes: Uint8Array): void {
    this.network.sendDatagram(from, to, bytes);
  }

  /** Schedules a callback; a time in the past means now. */
  at(atMs: number, callback: () => void): void {
    this.clock.at(atMs, callback);
  }

  get segmentsDelivered(): number {
    return this.network.deliveryQueue.delivered;
  }

  /** Passes all sent bytes to a listener, with the socket that sends them. */
  tapStreams(tap: StreamTap): void {
    this.network.streamTap = tap;
  }

  /** Passes all sent datagrams to a listener. */
  tapDatagrams(tap: DatagramTap): void {
    this.network.datagramTap = tap;
  }

  /** Reports deliveries between two nodes that will be late. */
  tapDelays(tap: DelayTap): void {
    this.network.delayTap = tap;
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

  /**
   * Disconnects two groups: dials between them fail as `timed-out`, and connections stall and
   * deliver what was sent after the cut is healed. What is already in flight still arrives.
   *
   * @param isOneWay whether only traffic from the first group is blocked.
   */
  cut(groupA: Iterable<Addressable>, groupB: Iterable<Addressable>, isOneWay = false): Cut {
    return this.network.cut(groupA, groupB, isOneWay);
  }

  /** Whether no cut separates two nodes, in either direction. */
  isReachable(one: Addressable, other: Addressable): boolean {
    return this.canSend(one, other) && this.canSend(other, one);
  }

  /** Whether no cut blocks this direction. */
  canSend(from: Addressable, to: Addressable): boolean {
    return !this.network.cuts.blocks(formatAddress(from.address), formatAddress(to.address));
  }

  /** Ends one cut, or all cuts. */
  heal(cut?: Cut): void {
    this.network.cuts.heal(cut);
  }
}
