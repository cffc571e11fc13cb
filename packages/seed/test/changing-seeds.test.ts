/** Seeds that are added, removed, moved and restarted, as docs/guides/several-machines.md says. */
import type { Contact } from '@hearsay/common/node/host-name';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import { Peer } from '@hearsay/peer/peer';
import { Seed } from '@hearsay/seed/seed';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { Simulator } from '@hearsay/simulator/simulator';
import { recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';

/** With `tls` each node keeps its key. With `secret` it has a new key at each start. */
type Protection = 'plain text' | 'tls' | 'secret';

class Network {
  readonly simulator = new Simulator();
  readonly seeds = new Map<string, SimulatedProcess<Seed>>();
  readonly peers = new Map<number, SimulatedProcess<Peer>>();
  /** All processes that ever ran. */
  readonly processes: SimulatedProcess[] = [];
  config = ['a', 'b', 'c'];
  private peerCount = 0;

  constructor(
    private readonly protection: Protection,
    private readonly decide: 'alone' | 'majority',
  ) {
    for (const [index, name] of this.config.entries()) this.startSeed(name, index + 1);
    for (let count = 0; count < 4; count += 1) this.startPeer();
    this.settle();
  }

  /** Ends the running seed of that name first. Its machine then answers no more if it moves. */
  startSeed(name: string, host?: number): void {
    const before = this.seeds.get(name);
    before?.kill(host === undefined ? 'ended' : 'silent');
    const self = { ip: host ? `10.0.0.${host}` : (before?.address.ip as string), port: 5001 };
    this.simulator.hostNames.set(name, [self.ip]);
    const { signer, fingerprint, parts } = this.partsOf(name);
    const majority =
      this.decide === 'majority' ? { signer, seedCount: parts.seeds.length } : undefined;
    const make = (runtime: Runtime) => new Seed({ ...parts, runtime, self, majority });
    const seed = this.simulator.spawn(self, make, 'seed', undefined, fingerprint);
    this.seeds.set(name, seed);
    this.processes.push(seed);
  }

  startPeer(number = ++this.peerCount): void {
    this.peers.get(number)?.kill('ended');
    const self = { ip: `10.0.1.${number}`, port: 6001 };
    const { signer, fingerprint, parts } = this.partsOf(`peer ${number}`);
    const settings = { ...parts.settings, livenessIntervalMs: 2_000, forwardsOnly: true };
    const options = { ...parts, self, settings, signer: fingerprint ? signer : undefined };
    const peer = this.simulator.spawn(
      self,
      (runtime) => new Peer({ ...options, runtime }),
      'peer',
      undefined,
      fingerprint,
    );
    this.peers.set(number, peer);
    this.processes.push(peer);
  }

  /** Waits until each peer has a majority, and a majority of the seeds lists exactly the peers. */
  settle(): void {
    const ids = [...this.peers.values()].map(({ id }) => id);
    const isSettled = () => {
      const lists = [...this.seeds.values()].map(({ node }) => node.listedPeers);
      const isListed = (id: string) => lists.filter((list) => list.includes(id)).length >= 2;
      const isJoined = ({ node }: SimulatedProcess<Peer>) =>
        node.discovery.registeredSeeds.length >= 2 && node.neighbors.size > 0;
      const hasOnlyLive = lists.flat().every((id) => ids.includes(id));
      return hasOnlyLive && ids.every(isListed) && [...this.peers.values()].every(isJoined);
    };
    this.simulator.run({ forMs: 5_000 });
    expect(this.simulator.runUntil(isSettled, { withinMs: 40_000 }), 'it settles').toBe(true);
  }

  /** The network still works: a new peer is listed, and is removed when it has died. */
  expectService(): void {
    this.startPeer();
    this.settle();
    this.peers.get(this.peerCount)?.kill('ended');
    this.peers.delete(this.peerCount);
    this.settle();
    const removed = this.processes.flatMap((one) => recordsOf(one, 'removed'));
    expect(removed.filter(({ peer }) => /^10\.0\.1\.[1-4]:/.test(peer))).toEqual([]);
  }

  restartSeeds(names: readonly string[]): void {
    for (const name of names) {
      this.startSeed(name);
      this.expectService();
    }
  }

  restartPeers(): void {
    for (const number of [...this.peers.keys()]) {
      this.startPeer(number);
      this.settle();
    }
  }

  /** How many other seeds each seed counts as voters. */
  voters(): number[] {
    return [...this.seeds.values()].map((seed) => {
      const records = recordsOf(seed, 'voter-present');
      const keys = new Set(records.map(({ key }) => key));
      const running = [...this.seeds.values()].map(({ node }) => node.voting?.voters.signer);
      return running.filter((one) => one && keys.has(one.fingerprint)).length;
    });
  }

  private partsOf(name: string) {
    const { protection, processes, simulator } = this;
    const signer = testSigner(protection === 'tls' ? name : `${name} ${processes.length}`);
    const seeds = this.config.map(
      (host): Contact => ({ host, port: 5001, ips: simulator.hostNames.get(host) ?? [] }),
    );
    const settings = protection === 'secret' ? { secret: 'checked by the runtime' } : {};
    const parts = { seeds, settings, random: new Random(processes.length) };
    const fingerprint = protection === 'plain text' ? undefined : signer.fingerprint;
    return { signer, fingerprint, parts };
  }
}

const protections: Protection[] = ['plain text', 'tls', 'secret'];

describe.each(protections.flatMap((one) => [[one, 'alone'] as const, [one, 'majority'] as const]))(
  'with %s and --decide %s, the network keeps working while',
  (protection, decide) => {
    const allVote = (count: number) => Array(count).fill(decide === 'majority' ? count - 1 : 0);

    test('a seed is added', { tags: 'slow' }, () => {
      const net = new Network(protection, decide);
      net.config = ['a', 'b', 'c', 'd'];
      net.startSeed('d', 4);
      net.expectService();
      net.restartSeeds(['a', 'b', 'c']);
      net.restartPeers();
      net.expectService();
      expect(net.voters()).toEqual(allVote(4));
      for (const { node } of net.peers.values())
        expect(node.discovery.registeredSeeds).toHaveLength(3);
    });

    test('a seed is removed', { tags: 'slow' }, () => {
      const net = new Network(protection, decide);
      net.config = ['a', 'b'];
      net.restartPeers();
      net.restartSeeds(['a', 'b']);
      net.seeds.get('c')?.kill('ended');
      net.seeds.delete('c');
      net.expectService();
      expect(net.voters()).toEqual(allVote(2));
    });

    test('each seed in turn moves to a new IP under its name', { tags: 'slow' }, () => {
      const net = new Network(protection, decide);
      for (const [index, name] of net.config.entries()) {
        net.startSeed(name, 11 + index);
        net.expectService();
      }
      expect(net.voters()).toEqual(allVote(3));
    });
  },
);

test('a report is forwarded to the new address of a seed whose old connection is still open', () => {
  const net = new Network('plain text', 'alone');
  const seed = net.seeds.get('a') ?? expect.fail();
  const reportDead = (number: number) => {
    net.peers.get(number)?.kill('ended');
    net.simulator.connect(seed.address).send(`Dead Node:10.0.1.${number}:6001:1.5:10.0.1.1:6001\n`);
    net.simulator.run({ forMs: 1_000 });
  };
  reportDead(3);
  net.startSeed('c', 13);
  reportDead(4);
  const forwarded = recordsOf(seed, 'report-forwarded').map((one) => `${one.peer} ${one.seed}`);
  expect(forwarded.sort()).toEqual([
    '10.0.1.3:6001 10.0.0.2:5001',
    '10.0.1.3:6001 10.0.0.3:5001',
    '10.0.1.4:6001 10.0.0.13:5001',
    '10.0.1.4:6001 10.0.0.2:5001',
  ]);
});
