/**
 * The behavior of a small network of real seeds and peers, as one test suite for the simulator and
 * for real sockets. All expectations are log records.
 */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Node, Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import { Peer } from '@hearsay/peer/peer';
import type { PeerSettings } from '@hearsay/peer/settings/options';
import { Seed } from '@hearsay/seed/seed';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { AllLimits } from '../../src/all-limits.js';
import { ALL_LIMITS } from '../../src/all-limits.js';

/** A real or simulated process. */
export interface ProcessHandle {
  type(line: string): void;
  /** Ends the process at once. */
  kill(): void;
}

/** Where the nodes run. */
export interface NetworkHarness {
  /** Returns unused addresses. */
  addresses(count: number): Promise<Address[]>;
  start(
    self: Address,
    role: LogEntry['role'],
    make: (runtime: Runtime) => Node,
    record: (record: LogRecord) => void,
  ): Promise<ProcessHandle>;
  /** Waits until the condition holds; throws after a timeout. */
  until(condition: () => boolean): Promise<void>;
  close(): Promise<void>;
}

const intervalMs = 200;

/** The default of five seconds would make the tests on real sockets slow. */
const limits: AllLimits = { ...ALL_LIMITS, repairSettleMs: 500 };

/** Two seeds, some peers, and all records that they write. */
class NetworkUnderTest {
  readonly processes = new Map<string, ProcessHandle>();
  private readonly addresses = new Map<string, Address>();
  private readonly names = new Map<NodeId, string>();
  private readonly records: [name: string, record: LogRecord][] = [];

  constructor(private readonly harness: NetworkHarness) {}

  /** Starts two seeds and four peers. A fifth peer has an address, and starts later. */
  async startAll(): Promise<void> {
    const names = [...seeds, ...peers, latePeer];
    for (const [n, address] of (await this.harness.addresses(names.length)).entries()) {
      this.addresses.set(names[n] as string, address);
      this.names.set(formatAddress(address), names[n] as string);
    }
    for (const name of [...seeds, ...peers]) await this.start(name);
  }

  /** Starts or restarts a node at its address. */
  async start(name: string, own: Partial<PeerSettings> = {}): Promise<void> {
    const self = this.addresses.get(name) as Address;
    const isSeed = seeds.includes(name);
    const make = (runtime: Runtime) =>
      isSeed ? this.seed(runtime, self) : this.peer(runtime, self, own);
    const record = (record: LogRecord) => void this.records.push([name, record]);
    const role = isSeed ? 'seed' : 'peer';
    this.processes.set(name, await this.harness.start(self, role, make, record));
  }

  /**
   * Waits until each of these lines was logged, as often as it is given. A line has the name of a
   * node and one event.
   */
  async waitForLines(...lines: readonly string[]): Promise<void> {
    const countIn = (all: readonly string[], line: string) =>
      all.filter((one) => one === line).length;
    await this.harness.until(() => {
      const logged = this.lines;
      return lines.every((line) => countIn(logged, line) >= countIn(lines, line));
    });
  }

  /**
   * Waits until each peer has two neighbors that also know it. Four peers are then one connected
   * graph.
   */
  async waitUntilConnected(names: readonly string[]): Promise<void> {
    await this.harness.until(() => {
      const links = this.records.flatMap(([name, record]) =>
        record.event === 'neighbor' ? [[name, this.names.get(record.neighbor)] as const] : [],
      );
      const known = new Set(links.map((ends) => ends.join()));
      return (
        links.every(([one, other]) => known.has([other, one].join())) &&
        names.every((name) => links.filter(([one]) => one === name).length >= 2)
      );
    });
  }

  /**
   * Each peer sends a message that all others receive. By then each has answered its neighbors'
   * first liveness request. A peer that dies earlier was no neighbor, so it is not reported.
   */
  async exchangeMessages(): Promise<void> {
    for (const peer of peers) {
      this.processes.get(peer)?.type(`I am ${peer}`);
      const others = peers.filter((other) => other !== peer);
      await this.waitForLines(...others.map((other) => `${other}: gossip-received I am ${peer}`));
    }
  }

  /** All records as lines, without their time. */
  get lines(): string[] {
    return this.records.flatMap(([name, record]) => {
      const text = this.lineOf(record);
      return text === undefined ? [] : [`${name}: ${text}`];
    });
  }

  private lineOf(record: LogRecord): string | undefined {
    const named = (id: string) => this.names.get(id) ?? id;
    switch (record.event) {
      case 'listed':
        return `lists ${named(record.peer)}`;
      case 'removed':
        return `removes ${named(record.peer)}, ${record.reason}`;
      case 'majority-reached':
        return `is registered with ${record.registered} of ${record.needed}`;
      case 'gossip-made':
      case 'gossip-received':
        return `${record.event} ${record.message.split(':').at(-1)}`;
      case 'strike':
        return `strike ${record.strikes} for ${named(record.neighbor)}`;
      case 'seed-lost':
        return `loses ${named(record.seed)}`;
      case 'left':
        return 'takes its leave';
      default:
        return undefined;
    }
  }

  private get seeds(): Address[] {
    return seeds.map((name) => this.addresses.get(name) as Address);
  }

  private seed(runtime: Runtime, self: Address): Seed {
    const settings = { trustReports: false, probeIntervalMs: 60_000, statusIntervalMs: 60_000 };
    return new Seed({ runtime, random: new Random(self.port), self, seeds: this.seeds, settings });
  }

  private peer(runtime: Runtime, self: Address, own: Partial<PeerSettings>): Peer {
    const links = { strikesMax: 3, neighborsMin: 2, neighborsMax: 16 };
    const times = { gossipIntervalMs: 60_000, livenessIntervalMs: intervalMs };
    return new Peer({
      runtime,
      random: new Random(self.port),
      self,
      limits,
      seeds: this.seeds,
      settings: {
        quiet: true,
        ...links,
        ...times,
        gossipCount: 1,
        forwardsOnly: true,
        statusIntervalMs: 60_000,
        ...own,
      },
    });
  }
}

const seeds = ['seed 1', 'seed 2'];
const peers = ['peer 1', 'peer 2', 'peer 3', 'peer 4'];
const latePeer = 'peer 5';
const bothSeeds = (text: string) => seeds.map((seed) => `${seed}: ${text}`);

/** Declares the suite. */
export function describeNetwork(name: string, makeHarness: () => NetworkHarness): void {
  describe(`a network on ${name}`, () => {
    let harness: NetworkHarness;
    let network: NetworkUnderTest;
    beforeEach(async () => {
      harness = makeHarness();
      network = new NetworkUnderTest(harness);
      await network.startAll();
      await network.waitForLines(
        ...peers.flatMap((peer) => [
          `${peer}: is registered with 2 of 2`,
          ...bothSeeds(`lists ${peer}`),
        ]),
      );
      await network.waitUntilConnected(peers);
    });
    afterEach(() => harness.close());

    test('A8: each peer logs a message once, and no peer logs another message', async () => {
      network.processes.get('peer 2')?.type('hello');
      const expected = peers.map((peer) =>
        peer === 'peer 2' ? `${peer}: gossip-made hello` : `${peer}: gossip-received hello`,
      );
      await network.waitForLines(...expected);
      const gossip = network.lines.filter((line) => line.includes('gossip'));
      expect(gossip.toSorted()).toEqual(expected);
    });

    test('A11, A12: a killed peer gets three strikes, and each seed removes it once', async () => {
      await network.exchangeMessages();
      network.processes.get('peer 3')?.kill();
      await network.waitForLines(...bothSeeds('removes peer 3, reported'));
      const { lines } = network;
      expect(lines.filter((line) => line.includes('removes'))).toHaveLength(2);
      const strikes = lines.filter((line) => line.includes('strike'));
      expect(new Set(strikes.map((line) => line.slice(-'peer 3'.length)))).toEqual(
        new Set(['peer 3']),
      );
      expect(strikes.some((line) => line.includes('strike 3'))).toBe(true);
    });

    test('a peer that leaves is removed without three strikes', async () => {
      network.processes.get('peer 4')?.type('/leave');
      await network.waitForLines(
        'peer 4: takes its leave',
        ...bothSeeds('removes peer 4, reported'),
      );
      expect(network.lines.filter((line) => line.includes('strike 3'))).toEqual([]);
    });

    test('a removed peer that restarts is listed again, and all peers receive its messages', async () => {
      await network.exchangeMessages();
      network.processes.get('peer 3')?.kill();
      await network.waitForLines(...bothSeeds('removes peer 3, reported'));
      await network.start('peer 3');
      const again = [...bothSeeds('lists peer 3'), 'peer 3: is registered with 2 of 2'];
      await network.waitForLines(...again, ...again);
      network.processes.get('peer 3')?.type('back again');
      const others = peers.filter((peer) => peer !== 'peer 3');
      await network.waitForLines(...others.map((peer) => `${peer}: gossip-received back again`));
    });

    test('a seed that restarts without state learns of every peer', async () => {
      network.processes.get('seed 2')?.kill();
      await network.waitForLines(...peers.map((peer) => `${peer}: loses seed 2`));
      await network.start('seed 2');
      const again = peers.map((peer) => `seed 2: lists ${peer}`);
      await network.waitForLines(...again, ...again);
      expect(network.lines.filter((line) => line.includes('removes'))).toEqual([]);
    });

    test('a new peer can request the messages from before it joined', async () => {
      network.processes.get('peer 1')?.type('early');
      await network.waitForLines('peer 4: gossip-received early');
      await network.start(latePeer, { wantsHistory: true });
      await network.waitForLines(`${latePeer}: gossip-received early`);
    });
  });
}
