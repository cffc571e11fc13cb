/** The {@link Network} that `createNetwork` returns: its time, and the faults that tests cause. */
import { addressOf, type NodeId } from '@hearsay/common/address';
import { randomSeedMax } from '@hearsay/common/options/node-options';
import { decimal, duration, formatDuration, integer } from '@hearsay/common/options/parsers';
import type { Cut } from '@hearsay/simulator/network/cuts';
import { Simulator } from '@hearsay/simulator/simulator';
import { EmbeddedPeer } from '../embedded-peer.js';
import { EmbeddedSeed } from '../embedded-seed.js';
import { TimeoutError } from '../errors.js';
import { checkNames, invalidOption, readValue } from '../option-reader.js';
import type { Duration, Peer, PeerOptions, Seed, SeedOptions } from '../types.js';
import { SimulatedEnvironment } from './simulated-environment.js';
import type {
  Conditions,
  CrashOptions,
  Network,
  NetworkOptions,
  NodeName,
  PlannedCrash,
  PlannedPartition,
} from './types.js';

interface Partition {
  readonly nodes: readonly NodeId[];
  /** Undefined for all others. */
  readonly from: readonly NodeId[] | undefined;
  cut?: Cut;
}

export class TestNetwork implements Network {
  readonly rng: number;
  readonly #simulator: Simulator;
  readonly #environment: SimulatedEnvironment;
  readonly #partitions = new Set<Partition>();
  readonly #peers = new Set<Peer>();
  readonly #seeds = new Set<Seed>();
  #isClosed = false;

  constructor(options: NetworkOptions) {
    checkNames(options, ['rng', 'loss', 'delay', 'partitions', 'crashes']);
    const { rng = 1, loss, delay, partitions = [], crashes = [] } = options;
    this.rng = readValue('rng', rng, integer({ min: 0, max: randomSeedMax, example: 7 }));
    this.#simulator = new Simulator({ rng: this.rng });
    this.#environment = new SimulatedEnvironment(this.#simulator, this.rng, () => {
      for (const partition of this.#partitions) this.#cut(partition);
    });
    this.setConditions({ loss, delay });
    for (const partition of listOf('partitions', partitions)) this.#planPartition(partition);
    for (const crash of listOf('crashes', crashes)) this.#planCrash(crash);
  }

  readonly createSeed = (options: SeedOptions = {}): Promise<Seed> =>
    this.#add(this.#seeds, EmbeddedSeed.start(this.#environment, options));

  readonly createPeer = (options: PeerOptions = {}): Promise<Peer> =>
    this.#add(this.#peers, EmbeddedPeer.start(this.#environment, options));

  async #add<N extends Seed | Peer>(nodes: Set<N>, starting: Promise<N>): Promise<N> {
    const node = await starting;
    nodes.add(node);
    (node as Seed).once('close', () => nodes.delete(node));
    if (this.#isClosed) await node.close();
    return node;
  }

  traceHash(): string {
    return this.#environment.trace.digest();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#peers].map((peer) => peer.close()));
    await Promise.all([...this.#seeds].map((seed) => seed.close()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  // Time

  get elapsed(): number {
    return this.#simulator.nowMs;
  }

  now(): number {
    return this.#simulator.wallMs;
  }

  async run(time: Duration): Promise<void> {
    await this.#environment.waitUntil(() => false, msOf('time', time), true);
  }

  async runUntil(condition: () => unknown, options: { within?: Duration } = {}): Promise<void> {
    checkNames(options, ['within']);
    const withinMs = msOf('within', options.within ?? '5m');
    const isMet = () => {
      const value = typeof condition === 'function' ? condition() : undefined;
      // A promise would count as true, and the test could never fail.
      if (typeof condition === 'function' && !(value instanceof Promise)) return Boolean(value);
      throw invalidOption('condition', condition, 'Use a function that is not async.');
    };
    if (await this.#environment.waitUntil(isMet, withinMs, true)) return;
    throw new TimeoutError(
      'TIMEOUT',
      `${condition} was not true within ${formatDuration(withinMs)} of virtual time; ` +
        `{ rng: ${this.rng} } replays this run`,
    );
  }

  after(time: Duration, callback: () => void): () => void {
    let isCancelled = false;
    this.#simulator.at(this.elapsed + msOf('time', time), () => {
      this.#environment.defer(() => {
        if (!isCancelled && !this.#isClosed) callback();
      });
    });
    return () => {
      isCancelled = true;
    };
  }

  every(time: Duration, callback: () => void): () => void {
    const intervalMs = msOf('time', time, 1);
    const tick = () => {
      cancel = this.after(intervalMs, tick);
      callback();
    };
    let cancel = this.after(intervalMs, tick);
    return () => cancel();
  }

  // Faults

  setConditions(conditions: Conditions): void {
    checkNames(conditions, ['loss', 'delay']);
    const { loss, delay } = conditions;
    const { options } = this.#simulator;
    if (loss !== undefined) {
      options.loss = readValue('loss', loss, decimal({ min: 0, max: 1, example: 0.05 }));
    }
    if (delay === undefined) return;
    options.latencyMs = Array.isArray(delay)
      ? [msOf('delay[0]', delay[0]), msOf('delay[1]', delay[1])]
      : msOf('delay', delay);
  }

  partition(nodes: readonly NodeName[], from?: readonly NodeName[]): void {
    this.#addPartition(nodes, from);
  }

  heal(): void {
    this.#partitions.clear();
    this.#simulator.heal();
  }

  crash(node: NodeName, options: CrashOptions = {}): void {
    checkNames(options, ['silent']);
    this.#environment.crash(this.#idOf(node), options.silent ? 'silent' : 'ended');
  }

  sleep(node: NodeName, time: Duration): void {
    const id = this.#idOf(node);
    const untilMs = this.elapsed + msOf('time', time);
    const process = this.#environment.nodes.get(id)?.process;
    if (process?.isAsleep) throw invalidOption('node', id, 'Use a node that is awake.');
    process?.sleep();
    this.#simulator.at(untilMs, () => process?.wakeUp());
  }

  #planCrash(crash: PlannedCrash): void {
    checkNames(crash, ['at', 'node', 'silent']);
    this.after(msOf('at', crash.at), () => this.crash(crash.node, { silent: crash.silent }));
  }

  #planPartition(planned: PlannedPartition): void {
    checkNames(planned, ['at', 'for', 'nodes', 'from']);
    const forMs = planned.for === undefined ? undefined : msOf('for', planned.for);
    this.after(msOf('at', planned.at), () => {
      const partition = this.#addPartition(planned.nodes, planned.from);
      if (forMs === undefined) return;
      this.after(forMs, () => {
        this.#partitions.delete(partition);
        this.#simulator.heal(partition.cut);
      });
    });
  }

  #addPartition(nodes: readonly NodeName[], from: readonly NodeName[] | undefined): Partition {
    const partition = {
      nodes: listOf('nodes', nodes).map((node) => this.#idOf(node)),
      from: from && listOf('from', from).map((node) => this.#idOf(node)),
    };
    this.#partitions.add(partition);
    this.#cut(partition);
    return partition;
  }

  /** Replaces the partition's cut by one between the present nodes. */
  #cut(partition: Partition): void {
    const { nodes, from, cut: before } = partition;
    const others =
      from ??
      this.#environment.nodes
        .keys()
        .filter((id) => !nodes.includes(id))
        .toArray();
    const group = (ids: readonly NodeId[]) => ids.map((id) => ({ address: addressOf(id) }));
    partition.cut = this.#simulator.cut(group(nodes), group(others));
    if (before !== undefined) this.#simulator.heal(before);
  }

  /** Throws for an unknown node: a fault that hits no node would let a test pass. */
  #idOf(node: NodeName): NodeId {
    const name = typeof node === 'object' ? node?.address : node;
    const id = typeof name === 'number' ? `127.0.0.1:${name}` : name;
    const { nodes } = this.#environment;
    if (nodes.has(id)) return id;
    const known = [...nodes.keys()].join(', ') || 'none yet';
    throw invalidOption('node', name ?? node, `Use a node of this network: ${known}.`);
  }
}

function msOf(name: string, time: unknown, min = 0): number {
  return readValue(name, time, duration({ min, max: 1_000 * 3_600_000, example: 5_000 }), 'ms');
}

function listOf<T>(name: string, list: readonly T[]): readonly T[] {
  if (Array.isArray(list)) return list;
  throw invalidOption(name, list, 'Use an array.');
}
