/**
 * The network of a scenario: the nodes under test, the guests, and the proxy between them. It
 * carries out the steps, and throws a `StepError` for those it cannot.
 *
 * Invariant: when `close` resolves, no process is left.
 */

import { randomInt } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { isWildcardIp, type NodeRole } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import { type Result, success } from '@hearsay/common/result';
import { formatNames } from '@hearsay/grader/history/excerpts';
import {
  type NodeName,
  noConnection,
  roleOf,
  type WireEvent,
  type WirePiece,
} from '@hearsay/grader/history/run-event';
import { FakePing } from '@hearsay/grader/program/sandbox/fake-ping';
import { setupFailure, trySetup } from '@hearsay/grader/program/setup-error';
import { runnablePerCpu } from '@hearsay/grader/run/host-load';
import { RunPorts } from '@hearsay/runtime/ports/run-ports';
import { listSockets } from '@hearsay/runtime/system/socket-table';
import { classicProgram } from '../adapters/load-adapter.js';
import { LogReader } from '../adapters/log-reader.js';
import type { MessageCodec } from '../adapters/message-codec.js';
import { MessageWriter } from '../adapters/message-writer.js';
import { fillPlaceholders } from '../adapters/placeholders.js';
import { NodeFolders, type ProgramRun } from '../submission/node-folders.js';
import type { EventRecorder } from './event-recorder.js';
import { GuestNodes, labName } from './guests/guest-nodes.js';
import type { GuestBehavior } from './guests/guest-peer.js';
import { type ScenarioFile, SharedFiles } from './guests/shared-files.js';
import { type NodeSpec, NodeUnderTest, type RunContext } from './node-under-test.js';
import { ProxyNetwork } from './proxy/proxy-network.js';
import { type Step, StepError } from './scenario/scenario.js';
import { ScenarioLinks } from './scenario-links.js';
import {
  needsOwnIps,
  proxyModeFor,
  type StartupOptions,
  StartupValues,
} from './startup-addresses.js';

export interface ScenarioNetworkOptions extends ProgramRun, StartupOptions {
  readonly recorder: EventRecorder;
  readonly peers: readonly NodeName[];
  readonly guests: readonly NodeName[];
  /** Whether the lab plays the seeds. */
  readonly guestSeeds: boolean;
  /** Peers that run the classic program for graphs, which is not judged. */
  readonly classic: readonly NodeName[];
  /** Files that peers share from the start. */
  readonly files: readonly ScenarioFile[];
  readonly codec: MessageCodec;
  readonly random: Random;
  /** It is called with all data between the nodes. */
  readonly onPiece?: (piece: WirePiece) => void;
}

const randomSeedMax = 2 ** 31 - 1;

/**
 * Seeds that decide together need some seconds to find each other, and refuse peers until then. A
 * person would start the peers later anyway, so the lab waits this long, unless the intervals of
 * the program are shortened.
 */
const seedSettleMs = 3_000;
const unhurriedLivenessMs = 5_000;

/** The time in which a peer that listens gets its lists. */
const probeMs = 3_000;

type NodeNameList = readonly NodeName[];

export class ScenarioNetwork {
  /** A program that runs several nodes has an entry for each. */
  private readonly nodes = new Map<NodeName, NodeUnderTest>();
  /** Knows where each node listens. */
  readonly proxy: ProxyNetwork;
  readonly guests: GuestNodes;
  readonly links: ScenarioLinks;
  private readonly files: SharedFiles;
  private readonly fakePing: FakePing;
  private readonly told: StartupValues;
  /** Resolves when peers may join. */
  private seedsSettled: Promise<void> = Promise.resolve();
  private isClosing = false;
  /** The real nodes that play the guest seeds and their guests, until they are started. */
  private standIns: NodeName[] = [];
  private readonly context: RunContext;

  private constructor(
    private readonly options: ScenarioNetworkOptions,
    private readonly ports: RunPorts,
  ) {
    const { seeds, peers, guestSeeds, codec, adapter, folder, recorder } = options;
    const report = (event: WireEvent): void => recorder.add(event);
    const mode = { ...proxyModeFor(adapter), isOverloaded: () => runnablePerCpu() > 2 };
    const proxy = new ProxyNetwork({ ...options, ...mode, ports, report });
    this.proxy = proxy;
    this.links = new ScenarioLinks(options, proxy);
    const files = new SharedFiles(options.files, recorder);
    this.files = files;
    const writer = new MessageWriter(codec, adapter.examples);
    this.guests = new GuestNodes({ ...options, writer, ports, proxy, files });
    this.told = new StartupValues(options, proxy);
    this.fakePing = new FakePing(join(folder, 'lent'), ({ ip, answered, caller: node }) => {
      const target = proxy.nameOf({ ip, port: undefined }) ?? ip;
      if (node !== undefined) recorder.add({ kind: 'pinged', node, whom: target, answered });
    });
    const contextFor = (run: ProgramRun): RunContext => ({
      ...run,
      files,
      recorder,
      nodeFolders: new NodeFolders(run),
      logReader: new LogReader(run.adapter, codec, proxy),
      sharedLogs: new Set(),
      ping: this.fakePing,
    });
    const context = contextFor(options);
    this.context = context;
    const programs = adapter['one-process-for-all-seeds'] ? [seeds] : seeds.map((name) => [name]);
    const canSubstitute = adapter.relayed && !proxy.options.hasSharedEndpoints;
    if (guestSeeds && writer.isImitating && canSubstitute) {
      const guests = options.guests.slice(0, seeds.length);
      this.standIns = [...seeds, ...guests];
      for (const name of guests) this.addNode(context, [name]);
      proxy.substitute = listOneGuest;
    }
    if (adapter.seed !== undefined && (!guestSeeds || this.standIns.length > 0)) {
      for (const names of programs) this.addNode(context, names);
    }
    const classic =
      options.classic.length > 0
        ? contextFor({ ...options, ...classicProgram(), builds: undefined })
        : context;
    for (const name of peers) {
      this.addNode(options.classic.includes(name) ? classic : context, [name]);
    }
  }

  /** The error is a sentence. Throws if the machine lacks resources. */
  static async open(options: ScenarioNetworkOptions): Promise<Result<ScenarioNetwork, string>> {
    const { seeds, peers, guests, adapter } = options;
    const names = [...seeds, ...peers, ...guests, labName];
    const ownIps = needsOwnIps(adapter);
    const digits = adapter['port-digits'];
    // Not the run's own random source: consecutive runs would get the same ports, and programs that
    // do not reuse addresses could not listen there for a minute.
    const portRandom = new Random(randomInt(randomSeedMax));
    const ports = await RunPorts.claim(names, portRandom, { ownIps, digits });
    if (!ports.ok) return ports;
    let network: ScenarioNetwork | undefined;
    try {
      network = new ScenarioNetwork(options, ports.value);
      await network.prepare();
      return success(network);
    } catch (error) {
      // Other runs need the ports.
      if (network === undefined) ports.value.release();
      else await network.close();
      throw error;
    }
  }

  private async prepare(): Promise<void> {
    const { ports, proxy } = this;
    const { seeds, peers, guests, guestSeeds } = this.options;
    for (const name of [...seeds, ...peers, ...guests, labName]) {
      const chooses = this.nodes.get(name)?.spec.ports.length === 0;
      proxy.add(name, chooses ? undefined : ports.addressOf(name));
    }
    for (const name of [...seeds, ...this.nodes.keys()]) await proxy.setListening(name, false);
    await proxy.neverListens(labName);
    if (guestSeeds && this.standIns.length === 0) await this.guests.openSeeds(seeds);
    if (this.options.builds !== undefined)
      await Promise.all([...new Set(this.nodes.values())].map((node) => node.build()));
  }

  /** Whether the proxy sees all traffic. */
  get wireComplete(): boolean {
    return this.proxy.wireComplete;
  }

  /** What the machine lacked, so that no program is to blame; undefined if it lacked nothing. */
  get machineFault(): string | undefined {
    return [...this.nodes.values(), this.proxy].flatMap((one) => one.machineFault ?? [])[0];
  }

  /** Whether some output of the programs was not read. */
  get hasSkippedOutput(): boolean {
    return this.nodes.values().some((node) => node.hasSkippedOutput);
  }

  /**
   * Starts the seeds, at once if they have own folders, then the peers one after the other.
   *
   * @param knownNodes the nodes they join through, if there are no seeds.
   */
  async start(names: NodeNameList, knownNodes: NodeNameList = []): Promise<void> {
    const all = this.nodesNamed([...this.standIns.splice(0), ...names]);
    this.told.knownNodes.add(names, knownNodes);
    const seeds = all.filter(({ spec }) => spec.role === 'seed');
    const problems = new Map<NodeName, string>();
    const start = async (node: NodeUnderTest): Promise<void> => {
      const started = await node.start();
      if (!started.ok) problems.set(node.spec.name, started.error);
    };
    // In a shared folder, each finds the list that was written for it.
    if (this.options.adapter.folder === 'shared') for (const seed of seeds) await start(seed);
    else await Promise.all(seeds.map(start));
    const { livenessMs } = this.options.timing;
    if (seeds.length > 0 && livenessMs >= unhurriedLivenessMs)
      this.seedsSettled = elapsed(seedSettleMs, undefined, { ref: false });
    const peers = all.filter(({ spec }) => spec.role === 'peer');
    if (peers.length > 0) await this.seedsSettled;
    for (const peer of peers) {
      // If most peers have failed to start, the rest would fail too.
      if (this.isClosing || problems.size > this.listeningPeers) break;
      await start(peer);
      await elapsed(this.options.adapter['starts-apart']);
    }
    const { 'ready-after': readyMs } = this.options.adapter;
    if (readyMs !== undefined && peers.length > problems.size)
      await elapsed(readyMs, undefined, { ref: false });
    // Some programs crash right after they have started to listen.
    for (const { spec, unexpectedExit } of all) {
      if (unexpectedExit) problems.getOrInsert(spec.name, unexpectedExit);
    }
    if (problems.size === 0) return;
    // Two peers are a network, which shows what the program does.
    const hasNetwork =
      !seeds.some(({ spec }) => problems.has(spec.name)) && this.listeningPeers > 1;
    throw new StepError(hasNetwork ? 'few' : 'program', joinProblems(problems));
  }

  /** Starts nodes again, with a new address or an empty folder if `renewed` says so. */
  async restart(names: NodeNameList, renewed: Step['new']): Promise<void> {
    const all = this.nodesNamed(names);
    if (renewed === 'folder') for (const node of all) node.replaceFolder();
    if (renewed === 'address')
      await Promise.all(names.map((name) => this.proxy.replaceEndpoints(name)));
    return this.start(names);
  }

  /** The number of peers that are running and listening. */
  private get listeningPeers(): number {
    const peers = [...this.nodes.values()].filter(({ spec }) => spec.role === 'peer');
    return peers.filter(({ isListening }) => isListening).length;
  }

  async signal(names: NodeNameList, action: 'kill' | 'suspend' | 'resume'): Promise<void> {
    await Promise.all(this.nodesNamed(names).map((node) => node[action]()));
    for (const name of names) this.proxy.frozen[action === 'suspend' ? 'add' : 'delete'](name);
    this.updatePing();
  }

  async typeLine(names: NodeNameList, text: string): Promise<void> {
    const all = this.nodesNamed(names);
    const unreadable = all.find((node) => !node.typeLine(text));
    if (unreadable !== undefined)
      throw new StepError('lab', `${unreadable.spec.name} does not read its standard input`);
  }

  /** Types the adapter's command for fetching a file. */
  async fetch(names: NodeNameList, file: string): Promise<void> {
    const { fetching } = this.options.adapter.peer;
    const line =
      fetching === undefined ? undefined : trySetup(() => fillPlaceholders(fetching, { file }));
    if (!line?.ok) throw new StepError('lab', 'the adapter does not say how a file is fetched');
    for (const name of names) this.files.expectFile(name, file);
    await this.typeLine(names, line.value);
  }

  /** Guests join the running nodes. */
  async invite(names: NodeNameList, behavior: GuestBehavior): Promise<void> {
    await this.seedsSettled;
    const living = [...this.nodes].filter(([, node]) => node.isRunning).map(([name]) => name);
    const namesOf = (role: NodeRole) => living.filter((name) => roleOf(name) === role);
    const played = names.filter((name) => !this.nodes.has(name));
    return this.guests.invite(played, behavior, namesOf('seed'), namesOf('peer'));
  }

  /** Requests the lists of the running seeds, so that they are recorded. */
  async askSeeds(names = this.options.seeds): Promise<void> {
    const seeds = this.options.seeds.filter((name) => names.includes(name));
    const running = seeds.filter((name) => this.nodes.get(name)?.isRunning);
    if (running.length === 0 || this.nodes.has(labName)) return;
    if (!(await this.guests.askSeeds(running))) await this.startProbe();
  }

  /**
   * Records the connections of peers to their own ports, which pass no proxy. The system also lists
   * those that were closed in the last minute.
   */
  async recordOwnConnections(): Promise<void> {
    const { proxy } = this;
    const sockets = await listSockets('tcp');
    const direct = sockets.filter(({ port }) => proxy.nameOfSocket(port) === undefined);
    for (const peer of this.options.peers) {
      if (direct.some(({ remotePort }) => remotePort === proxy.addressOf(peer)?.port))
        this.options.recorder.add({
          kind: 'dialed',
          connection: noConnection,
          from: peer,
          to: peer,
        });
    }
  }

  /**
   * Lets a real peer fetch the lists in place of the lab's client. It stays in the network, since
   * its neighbors would otherwise report it as dead.
   */
  private async startProbe(): Promise<void> {
    if (this.isClosing) return;
    this.guests.dismissClient();
    await this.proxy.setListening(labName, false);
    if (this.options.adapter['chooses-ports']) this.proxy.add(labName, undefined);
    this.addNode(this.context, [labName]);
    const started = await this.nodes.get(labName)?.start();
    if (started?.ok) await elapsed(probeMs, undefined, { ref: false });
    else throw new StepError('lab', `no seed answered the grader, and ${started?.error}`);
  }

  async close(): Promise<void> {
    this.isClosing = true;
    await Promise.all(this.nodes.values().map((node) => node.end()));
    this.guests.close();
    this.files.close();
    this.fakePing.close();
    await this.proxy.close();
    this.ports.release();
  }

  /** Throws if a program also runs nodes that are not named. */
  private nodesNamed(names: NodeNameList): NodeUnderTest[] {
    const all = [...new Set(names.flatMap((name) => this.nodes.get(name) ?? []))];
    const partlyNamed = all.find(({ spec }) => !spec.names.every((name) => names.includes(name)));
    if (partlyNamed === undefined) return all;
    const some = partlyNamed.spec.names.filter((name) => names.includes(name)).join(', ');
    throw new StepError('lab', `one process runs all seeds: ${some} cannot be controlled alone`);
  }

  /** `ping` can only distinguish nodes that have their own IP. */
  private updatePing(): void {
    const silent = [...this.nodes].filter(([, node]) => !node.isResponsive);
    this.fakePing.setUnreachable(silent.flatMap(([name]) => this.ports.ips.get(name) ?? []));
  }

  private addNode(context: RunContext, names: NodeNameList): void {
    const { adapter } = this.options;
    const name = names[0] as NodeName;
    const role = roleOf(name);
    const chooses = role === 'peer' && adapter['chooses-ports'];
    const own = names.map((one) => this.ports.addressOf(one));
    const spec: NodeSpec = {
      name,
      names,
      role,
      ports: chooses ? [] : own.map(({ port }) => port),
      seeds: () => this.told.seedsFor(role, name, names),
      values: () => this.told.valuesFor(name),
      onListening: async (at) => {
        const [first] = at ?? [];
        if (chooses && first !== undefined) this.proxy.add(name, first);
        // A program may listen at an IP of its own choice, such as that of the machine's name.
        for (const address of at?.filter(({ ip }) => isIPv4(ip) && !isWildcardIp(ip)) ?? [])
          for (const one of names) this.proxy.learnAddress(one, address);
        for (const one of names) await this.proxy.setListening(one, at !== undefined);
        this.updatePing();
        if (adapter.folder !== 'shared' || role !== 'seed' || at === undefined) return;
        // The seed has read the shared list, so it can now name the addresses that peers dial.
        const seeds = () => this.told.seedsFor('peer', name, []);
        const request = { name, seeds, values: await spec.values() };
        await context.nodeFolders.prepare(request).catch(setupFailure);
      },
    };
    const node = new NodeUnderTest(context, spec);
    for (const one of names) this.nodes.set(one, node);
  }
}

/** Makes real seeds differ like guest seeds: each tells the peers only of its own guest. */
function listOneGuest(writer: NodeName, reader: NodeName, named: NodeName): NodeName {
  const isListed = roleOf(writer) === 'seed' && roleOf(named) === 'peer' && named !== reader;
  return isListed && reader.startsWith('peer') ? writer.replace('seed', 'guest') : named;
}

/** Says why several nodes did not start. Problems that differ only in numbers are told once. */
function joinProblems(problems: ReadonlyMap<NodeName, string>): string {
  const names = [...problems.keys()].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const kinds = Map.groupBy(names, (name) => problems.get(name)?.replace(/\d+/g, ''));
  const sentences = [...kinds.values()].flatMap(([first = '', ...others]) => [
    problems.get(first),
    ...(others.length > 0 ? [`the same happened to ${formatNames(others)}`] : []),
  ]);
  return sentences.join('; ');
}
