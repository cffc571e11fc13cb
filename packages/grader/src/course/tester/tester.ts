/**
 * What a stage works with. The tester starts one program of the student, and plays all other nodes.
 * Its common openings demand as little as they can, so that a mistake costs only its own stage.
 *
 * The stages are in ../stages. The repository's folder `course` has their list, the handout, the
 * starters and a solution. When you write a stage:
 *
 * - Import only types, because each stage is bundled alone.
 * - Demand only what the handout says.
 * - Skip a check whose precondition belongs to another stage.
 * - Send a number of lines, and never for a time. A slow machine must not weaken a check.
 * - Give each new check a defect in grader/test/course/defects.yaml.
 */

import type { NodeRole } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import { system } from '@hearsay/runtime/system/system';
import type { Edition } from '../../grade/course-file.js';
import type { LabEvent, RunEvent, WireEvent } from '../../history/run-event.js';
import type { ProcessSupervisor } from '../../program/sandbox/process-supervisor.js';
import { hasProcessTable } from '../../program/sandbox/process-table.js';
import type { BuiltProgram } from '../built-programs.js';
import { Conversation } from './conversation.js';
import { Link } from './link.js';
import { type Form, formProblem, ip, timestamp } from './messages.js';
import { type Line, PlayedNode } from './played-node.js';
import { StagePorts } from './stage-ports.js';
import { type Intervals, type NodeStart, StudentNode } from './student-node.js';
import { Timing } from './timing.js';
import { WholeNetwork } from './whole-network.js';

export interface TesterOptions {
  readonly edition: Edition;
  readonly rng: number;
  /** By this much, the short intervals are longer than usual. */
  readonly slackMs: number;
  readonly logsFolder: string;
  readonly supervisor: ProcessSupervisor;
  readonly signal: AbortSignal;
  programOf(role: NodeRole): Promise<BuiltProgram>;
}

const longIntervalMs = 600_000;
/** Where the clock cannot see that a program is still starting, the tester waits longer for it. */
const startMs = hasProcessTable ? 1_500 : 15_000;

export class Tester extends Conversation {
  readonly ip = ip;
  readonly edition: Edition;
  /** How long the contract lets a peer wait for its neighbors' checks. */
  readonly checkMs: number;
  /** How long a program needs on this system to find that a node is down. */
  readonly refusalMs: number = system.refusalMs;
  /** How many nodes a stage can take down without a long wait. */
  readonly downNodesMax = system.refusalMs > 0 ? 1 : 50;
  readonly random: Random;
  readonly ports: StagePorts;
  readonly timing = new Timing(this);
  /** The errors of the programs, and the events of a whole network. */
  readonly events: RunEvent[] = [];
  readonly programs: StudentNode[] = [];
  /** The played node that has last died or frozen. */
  lastVictim: PlayedNode | undefined;
  /** The shortest deadline that a program had to keep. The contract's own is one second. */
  shortestMs = 1_000;
  private readonly played: PlayedNode[] = [];
  private readonly beganMs = performance.now();
  private partner: StudentNode | undefined;
  private gossipCount: number;
  private peerCount = 0;

  constructor(private readonly options: TesterOptions) {
    super(options.signal);
    this.edition = options.edition;
    this.checkMs = options.edition === 2026 ? 2_000 : 0;
    this.random = new Random(options.rng);
    // Ports that are in use must not change the other random values.
    this.ports = new StagePorts(new Random(this.random.below(2 ** 31)));
    this.gossipCount = this.random.below(9_000);
  }

  /** The program that the played nodes talk to. A whole network can run beside it. */
  get program(): StudentNode {
    const program = this.partner?.isStopped === false ? this.partner : this.programs.at(-1);
    if (program === undefined) throw new Error('the stage must call startSeed or startPeer first');
    return program;
  }

  /** A short interval. It is longer when a stage is repeated on a busy machine. */
  interval(durationMs: number): number {
    this.shortestMs = Math.min(this.shortestMs, durationMs + this.options.slackMs);
    return durationMs + this.options.slackMs;
  }

  /** A new gossip message of a distant peer. */
  gossip(text = '', ageMs = 0): string {
    this.gossipCount += 1;
    const time = timestamp(Date.now() - ageMs);
    const author = `${ip}:${7_000 + (this.gossipCount % 1_000)}`;
    return `${time}:${author}:GOSSIP${1 + (this.gossipCount % 9)}${text ? `:${text}` : ''}`;
  }

  /** Plays a peer. The peers are named A, B, C and so on. */
  async peer(): Promise<PlayedNode> {
    return this.playPeer(await this.ports.take());
  }

  /** Plays a peer whose address is the start of another one, unless that port is not to be had. */
  async lookalike({ port }: { port: number }): Promise<PlayedNode> {
    return this.playPeer(Math.floor(port / 10)).catch(() => this.peer());
  }

  async peers(count: number): Promise<PlayedNode[]> {
    const peers = [];
    while (peers.length < count) peers.push(await this.peer());
    return peers;
  }

  /** Plays seeds that all have this Peer List, and that vote honestly. */
  async seeds(count: number, list: readonly PlayedNode[] = []): Promise<PlayedNode[]> {
    const seeds = [];
    while (seeds.length < count) {
      const seed = await this.play(`seed ${seeds.length + 1}`, await this.ports.take());
      seed.list = list;
      seed.answers.addresses = () => [...seed.list, this.program].map((one) => one.address).join();
      seed.answers['dead-node'] = ({ addresses: [dead] }) => {
        seed.list = seed.list.filter(({ address }) => address !== dead);
        return undefined;
      };
      seed.answers['vote-request'] = ({ text, addresses: [address] }) => {
        const agrees = text.includes(':add:') === this.isAlive(address);
        return `${text.replace('Request', 'Reply')}:${agrees ? 'yes' : 'no'}`;
      };
      seeds.push(seed);
    }
    return seeds;
  }

  /** Stops the last program, and starts the student's seed beside these other seeds. */
  async startSeed(others?: readonly PlayedNode[]): Promise<StudentNode> {
    await this.stop();
    const port = await this.ports.take();
    const addresses = (others ?? (await this.seeds(2))).map(({ address }) => address);
    const seeds = this.random.shuffle([...addresses, `${ip}:${port}`]);
    this.partner = await this.launch({ name: 'your seed', role: 'seed', port, seeds });
    return this.partner;
  }

  /** Stops the last program, starts the student's peer, and waits for its first line. */
  async startPeer(seeds: readonly PlayedNode[], intervals: Intervals = {}): Promise<StudentNode> {
    await this.stop();
    const port = await this.ports.take();
    const config = seeds.map(({ address }) => address);
    const peer = await this.launch(
      { name: 'your peer', role: 'peer', port, seeds: config },
      intervals,
    );
    this.partner = peer;
    if (!seeds.some(({ isAlive }) => isAlive)) return peer;
    await this.started(() => seeds.some(({ received }) => received.length > 0));
    this.clock.forgetDelays();
    return peer;
  }

  /** Starts the student's peer with the neighbors `a` and `b`, whichever side has to connect. */
  async startLinkedPeer(intervals: Intervals = {}) {
    const [a, b] = [await this.peer(), await this.peer()];
    const all = await this.seeds(3, [a, b]);
    const peer = await this.startPeer(all, intervals);
    await this.happens(() => a.link && b.link);
    for (const one of [a, b]) if (one.link === undefined) await this.join(one);
    await this.idle();
    return { peer, a, b, seeds: all };
  }

  /** Lets a played peer ask to become a neighbor. Resolves to the acceptance, if one comes. */
  async join(peer: PlayedNode, suffix = ''): Promise<Line | undefined> {
    await peer.say(peer.connectRequest(suffix));
    return this.happens(() => peer.got('accepted').find(({ link }) => link === peer.link));
  }

  /** Lets new peers join until one is not accepted, and resolves to those that were. */
  async guests(countMax: number): Promise<PlayedNode[]> {
    const guests = [];
    for (const guest of await this.peers(countMax)) {
      if (!(await this.join(guest))) break;
      guests.push(guest);
    }
    return guests;
  }

  /**
   * Sends gossip until a message arrives at the receiver. A thread may add a neighbor only a moment
   * after the acceptance, so the first message need not arrive.
   */
  async warmUp(sender: PlayedNode, receiver: PlayedNode): Promise<void> {
    const sent: string[] = [];
    const hasArrived = () => sent.some((text) => receiver.copies(text).length > 0);
    await this.retry(async () => {
      sent.push(this.gossip());
      await sender.say(...sent.slice(-1));
      return this.happens(hasArrived, 400);
    }, 1_200);
    const missing = { from: this.program.name, to: receiver.name, text: sent.at(-1) ?? '' };
    this.check(hasArrived(), `${receiver.name} must get this message unchanged`, missing);
  }

  /** Registers a played peer with the student's seed, and resolves to the answer. */
  async register(peer: PlayedNode, suffix = ''): Promise<Line> {
    const answers = () =>
      peer.received.filter(
        ({ kind, link }) => link === peer.link && ['addresses', 'other'].includes(kind),
      );
    const count = answers().length;
    await peer.say(peer.address + suffix);
    const otherwise = 'the seed must answer with its Peer List';
    return peer.expect('ADDRESS,ADDRESS,…', otherwise, () => answers()[count], this.refusalMs);
  }

  /** Lets new peers register until the seed's answer names all of `listed` and none of `absent`. */
  async expectList(listed: readonly PlayedNode[], absent: readonly PlayedNode[] = [], dueMs = 0) {
    let answer: Line | undefined;
    const has = ({ address }: PlayedNode) => answer?.addresses.includes(address);
    const mistake = () => listed.find((one) => !has(one)) ?? absent.find(has);
    let first: Line | undefined;
    await this.retry(
      async () => {
        await this.idle(first && 200);
        answer = await this.register(await this.peer());
        first ??= answer;
        return mistake() === undefined;
      },
      1_100 + dueMs + this.refusalMs,
    );
    const wrong = mistake();
    if (wrong === undefined) return answer as Line;
    // The first answer is the shortest, and stands next to what has caused it.
    const shown = first?.addresses.includes(wrong.address) === has(wrong) ? first : answer;
    const verb = has(wrong) ? 'must not name' : 'lacks';
    return this.fail(`this list ${verb} ${wrong.name}, ${wrong.address}`, shown);
  }

  /** Demands that a Peer List has these peers in this order. */
  checkOrder(list: Line, wanted: readonly string[]): void {
    const listed = [...new Set(list.addresses)].filter((address) => wanted.includes(address));
    const index = listed.findIndex((address, at) => address !== wanted[at]);
    this.check(index < 0, `${wanted[index]} is older than ${listed[index]}, and comes first`, list);
  }

  /** Demands that a line of the program has exactly one of the contract's forms. */
  checkForm(line: Line, form: Form): void {
    const context = { me: this.program.address, edition: this.edition, wallMs: Date.now() };
    const problem = formProblem(line.text, form, context);
    if (problem !== undefined) this.failForCertain(problem, line);
  }

  /** A network in which all seeds and peers are the student's. */
  network(): WholeNetwork {
    return new WholeNetwork(this);
  }

  /** Waits for the first sign of a program, but does not demand it. */
  async started(hasSpoken: () => boolean): Promise<void> {
    await this.happens(hasSpoken, startMs);
    this.clock.isStarting = false;
  }

  async dial({ name, port, address }: StudentNode): Promise<Link> {
    const link = await this.retry(() => Link.dial(port), startMs);
    this.clock.isStarting = false;
    return link ?? this.fail(`${name} does not listen at ${address}`);
  }

  async launch(start: Omit<NodeStart, 'flags'>, intervals: Intervals = {}): Promise<StudentNode> {
    const { programOf, logsFolder, supervisor } = this.options;
    const { gossipMs = longIntervalMs, livenessMs = longIntervalMs } = intervals;
    const timing = [
      '--gossip-interval',
      gossipMs / 1_000,
      '--liveness-interval',
      livenessMs / 1_000,
    ];
    const flags = start.role === 'peer' ? timing.map(String) : [];
    const built = await programOf(start.role);
    this.options.signal.throwIfAborted();
    const node = new StudentNode({ ...start, flags }, built, logsFolder, supervisor, (event) =>
      this.emit(event),
    );
    this.programs.push(node);
    this.clock.isStarting = true;
    this.record({ from: node.name, text: `starts at ${node.address}` });
    return node;
  }

  emit(event: LabEvent | WireEvent): void {
    this.events.push({ atMs: performance.now() - this.beganMs, ...event });
  }

  /** Judges the last lines of the running programs, and stops them. */
  async stop(): Promise<void> {
    if (this.programs.every(({ isStopped }) => isStopped)) return;
    await this.idle();
    this.guards = [];
    await Promise.all(this.programs.map((program) => program.stop()));
    for (const node of this.played) node.forget();
    this.entries.length = 0;
  }

  /** Ends everything, and returns the transcript as it was before that. */
  async close() {
    for (const node of this.played) node.recordUnfinished();
    const entries = [...this.entries];
    this.clock.stop();
    await Promise.all(this.programs.map((program) => program.stop())).finally(() => {
      for (const node of this.played) node.forget();
      this.ports.release();
    });
    return entries;
  }

  protected processIds(): number[] {
    return this.programs.flatMap(({ isStopped, process }) => (isStopped ? [] : process.processes));
  }

  protected override runGuards(): void {
    for (const { ending, machineFault } of this.programs) {
      if (machineFault !== undefined) throw machineFault;
      if (ending !== undefined) this.failForCertain(ending);
    }
    super.runGuards();
  }

  private async playPeer(port: number): Promise<PlayedNode> {
    const [round, letter] = [Math.floor(this.peerCount / 26), this.peerCount % 26];
    this.peerCount += 1;
    const peer = await this.play(`${String.fromCharCode(65 + letter)}${round || ''}`, port);
    peer.answers.connect = () => 'New Connect Accepted';
    peer.answers['check-request'] = ({ addresses: [address] }) =>
      `Check Reply:${address}:${this.isAlive(address) ? 'alive' : 'dead'}`;
    return peer;
  }

  private async play(name: string, port: number): Promise<PlayedNode> {
    const node = new PlayedNode(name, port, this);
    node.answers['liveness-request'] = (line) => node.replyTo(line);
    await node.listen();
    this.played.push(node);
    return node;
  }

  private isAlive(address: string | undefined): boolean {
    return this.played.some((node) => node.address === address && node.isAlive);
  }
}
