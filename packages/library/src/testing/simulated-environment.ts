/** Runs the nodes of the library as processes of the simulator. `rng` is their random seed. */
import { createPublicKey, hash } from 'node:crypto';
import { type Address, formatAddress, type NodeId, type NodeRole } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { Node } from '@hearsay/common/node/runtime';
import { randomSeedMax } from '@hearsay/common/options/node-options';
import { Random } from '@hearsay/common/random';
import { signerOf } from '@hearsay/common/signatures';
import type { Machine } from '@hearsay/runtime/machine';
import { cannotListen, type NodeSetup, ownAddressOf } from '@hearsay/runtime/node-setup';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { deterministicKey } from '@hearsay/simulator/cluster/deterministic-keys';
import type { KillMode, SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import type { Simulator } from '@hearsay/simulator/simulator';
import { TraceHash } from '@hearsay/simulator/trace-hash';
import type { Environment, NodeListener, RunningNode } from '../environment.js';
import { Scheduler } from './scheduler.js';

interface StartedNode {
  readonly role: NodeRole;
  /** These are dropped when the node has ended, so that its memory can be freed. */
  readonly process?: SimulatedProcess;
  readonly listener?: NodeListener;
}

const firstPorts = { seed: 5_001, peer: 6_001 };

export class SimulatedEnvironment extends Scheduler implements Environment {
  readonly trace = new TraceHash();
  /** The last node at each address, running or not. */
  readonly nodes = new Map<NodeId, StartedNode>();
  private readonly random: Random;

  /** @param onNodeAdded is called before the node does anything. */
  constructor(
    simulator: Simulator,
    rng: number,
    private readonly onNodeAdded: () => void,
  ) {
    super(simulator);
    this.random = new Random(rng);
    simulator.ipsOf = (host) => [ipOf(host)];
  }

  machine(warn: Machine['warn']): Machine {
    const randomSeed = () => this.random.below(randomSeedMax);
    return {
      warn,
      resolveOptions: { lookup: async (host) => ({ ok: true, value: [ipOf(host)] }) },
      limitsFor: () => ALL_LIMITS,
      makeCredentials: async () => {
        const privateKey = deterministicKey(randomSeed(), 'node');
        const { fingerprint } = signerOf(privateKey);
        // Simulated connections show the fingerprint without a handshake.
        return { privateKey, publicKey: createPublicKey(privateKey), certificate: '', fingerprint };
      },
      randomSeed,
      secret: () => hash('sha256', `${randomSeed()}`).slice(0, 32),
      utcOffsetMsAt: () => 0,
      // Every simulated IP reaches every other.
      ipToward: async () => '127.0.0.1',
    };
  }

  defaultSeeds(role: NodeRole): readonly string[] {
    if (role === 'seed') return [];
    return [...this.nodes].flatMap(([id, node]) => (node.role === 'seed' ? [id] : []));
  }

  async start<N extends Node>(
    setup: NodeSetup<N>,
    listener: NodeListener,
  ): Promise<RunningNode<N>> {
    if (setup.open) await this.waitForDisk(setup.open(this.freeAddress(setup)));
    const address = this.freeAddress(setup);
    const { role, credentials } = setup;
    listener.listening(address, address.port);
    const record = (entry: LogEntry) => {
      // The first record names the real process and the version of Node.
      if (entry.record.event !== `${role}-started`) this.trace.addEntry(entry);
      listener.record(entry.record);
    };
    const process = this.simulator.spawn(
      address,
      (runtime) => setup.makeNode(runtime, address),
      role,
      record,
      credentials?.fingerprint,
      // All `ca` files have the same label, so the authorities tell networks apart.
      credentials?.admission?.trusts.flatMap(({ authorities }) => authorities),
    );
    this.nodes.set(formatAddress(address), { role, process, listener });
    this.onNodeAdded();
    await this.waitUntil(() => process.isDead || this.simulator.isTaken(address), 0);
    return {
      node: process.node,
      get hasExited() {
        return process.isDead;
      },
      release: async () => {
        if (this.nodes.get(process.id)?.process === process) this.nodes.set(process.id, { role });
      },
    };
  }

  crash(id: NodeId, mode: KillMode): void {
    const node = this.nodes.get(id);
    if (node?.process?.isDead !== false) return;
    node.process.kill(mode);
    node.listener?.crashed();
  }

  monotonicMs(): number {
    return this.simulator.nowMs;
  }

  wallMs(): number {
    return this.simulator.wallMs;
  }

  private freeAddress(setup: NodeSetup): Address {
    const wanted = setup.listen.map(({ ip, port }) =>
      ownAddressOf(setup, { ip, port: port || this.unusedPort(ip, setup.role) }),
    );
    const free = wanted.find(
      (one) => this.nodes.get(formatAddress(one))?.process?.isDead !== false,
    );
    if (free !== undefined) return free;
    const errors = wanted.map((address) => ({ address, code: 'EADDRINUSE', isOwn: true }));
    throw cannotListen(setup, errors);
  }

  private unusedPort(ip: string, role: NodeRole): number {
    let port = firstPorts[role];
    while (this.nodes.has(formatAddress({ ip, port }))) port += 1;
    return port;
  }
}

/** Every host name exists, and has an IP of its own. */
function ipOf(host: string): string {
  if (host === 'localhost') return '127.0.0.1';
  return `10.${hash('sha256', host, 'buffer').subarray(0, 3).join('.')}`;
}
