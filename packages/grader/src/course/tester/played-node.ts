/**
 * A seed or a peer that the tester plays. It listens at an address of its own, and gives the usual
 * answers until the stage changes them. It says nothing else by itself.
 */
import type { Server } from 'node:net';
import type { Conversation } from './conversation.js';
import { Link } from './link.js';
import { addressesIn, ip, type Kind, kindOf, lacksDeadPort, timestamp } from './messages.js';
import type { StagePorts } from './stage-ports.js';
import type { StudentNode } from './student-node.js';
import type { Entry } from './transcript.js';

/** A line that the program has sent to a played node. */
export interface Line extends Entry {
  readonly kind: Kind;
  readonly link: Link;
  /** When the line arrived, in real time, which a busy program does not stretch. */
  readonly atMs: number;
  /** The same moment by the tester's idle clock. */
  readonly idleMs: number;
  /** The same moment in milliseconds since 1970. */
  readonly wallMs: number;
  /** The addresses in the line. In a report, the first is that of the dead peer. */
  readonly addresses: readonly string[];
}

/** What a played node needs of the tester. */
export interface NodeTester extends Conversation {
  readonly program: StudentNode;
  readonly ports: StagePorts;
  lastVictim: PlayedNode | undefined;
  dial(node: StudentNode): Promise<Link>;
}

export class PlayedNode {
  readonly address: string;
  /** The connection of the registration, or that between neighbors. */
  link: Link | undefined;
  /** The Peer List of a seed, without the asker. */
  list: readonly PlayedNode[] = [];
  /** The answer to each kind of message. For undefined, the node stays silent. */
  answers: Partial<Record<Kind, (line: Line) => string | undefined>> = {};
  /** It is called with each line, even while the node is frozen. */
  onLine: (line: Line) => void = () => {};
  isAlive = true;
  received: Line[] = [];
  /** The remark that the program has closed `link`, if it has. */
  hangUp: Entry | undefined;
  /** The guards look for copies at every tick, among thousands of lines. */
  private readonly linesByText = new Map<string, Line[]>();
  private indexedCount = 0;
  private links: Link[] = [];
  private server: Server | undefined;

  constructor(
    readonly name: string,
    readonly port: number,
    private readonly tester: NodeTester,
  ) {
    this.address = `${ip}:${port}`;
  }

  /** The received lines of one kind. */
  got(kind: Kind): Line[] {
    return this.received.filter((line) => line.kind === kind);
  }

  /** The received lines with exactly this text. */
  copies(text: string): Line[] {
    const { received } = this;
    // A stage may have taken lines out of `received`.
    if (received.length !== this.indexedCount) return received.filter((line) => line.text === text);
    return [...(this.linesByText.get(text) ?? [])];
  }

  /** The received reports about a peer. */
  reportsOf({ address }: PlayedNode): Line[] {
    return this.got('dead-node').filter(({ addresses }) => addresses[0] === address);
  }

  /** The line that is meant as a registration or a connect request. A probe may precede it. */
  get greeting(): Line | undefined {
    return this.received.find(({ kind }) => kind !== 'liveness-request');
  }

  /** The first line that has come on `link`. */
  get firstLine(): Line | undefined {
    return this.received.find(({ link }) => link === this.link);
  }

  /** The liveness requests on `link`. Probes over other connections do not count. */
  get requests(): Line[] {
    return this.got('liveness-request').filter(({ link }) => link === this.link);
  }

  /** Waits for a line with this text, or for what `find` returns, which the text then describes. */
  expect(text: string, otherwise: string, find = () => this.copies(text)[0], dueMs = 0) {
    const missing = { from: this.tester.program.name, to: this.name, text };
    return this.tester.until(find, otherwise, missing, dueMs);
  }

  /** Sends lines in one piece, after the program has read all earlier ones. */
  async say(...texts: string[]): Promise<void> {
    if (this.link === undefined) await this.dial();
    else await this.tester.idle();
    this.sayNow(texts);
  }

  sayNow(texts: readonly string[], link = this.link): void {
    for (const [index, text] of texts.entries())
      this.recordOwn(text, index > 0 ? 'in one piece with the line above' : '', link);
    link?.write(texts.map((text) => `${text}\n`).join(''));
  }

  /** Sends some bytes of a line. */
  async sayPiece(piece: string | Buffer): Promise<void> {
    if (this.link === undefined) await this.dial();
    await this.tester.idle();
    const text = String(piece);
    this.recordOwn(text.replaceAll('\n', '\\n'), 'a piece');
    this.link?.write(piece);
  }

  /** Lets a seed that has been silent answer the waiting registrations, and all later ones. */
  answerFromNowOn(list: string): void {
    this.answers.addresses = () => list;
    for (const line of this.got('addresses')) this.answer(line);
  }

  /** Opens a new connection to the program, which becomes `link`. */
  async dial(): Promise<void> {
    this.link = this.adopt(await this.tester.dial(this.tester.program));
    this.hangUp = undefined;
  }

  connectRequest(suffix = ''): string {
    return `New Connect Request From:${this.address}${suffix}`;
  }

  request(sender = this.address): string {
    return `Liveness Request:${timestamp(Date.now())}:${sender}`;
  }

  replyTo({ text }: { text: string }, sender = this.address): string {
    return `Liveness Reply:${text.slice(text.indexOf(':') + 1)}:${sender}`;
  }

  report(dead: { address: string }, sender = this.address): string {
    return `Dead Node:${dead.address}:${timestamp(Date.now())}:${sender}`;
  }

  remark(text: string): void {
    this.tester.record({ from: this.name, text });
  }

  /** Stops answering, but leaves the connections open. */
  freeze(remark = 'is frozen'): void {
    this.remark(remark);
    this.isAlive = false;
    this.tester.lastVictim = this;
  }

  /** Stops listening and closes all connections, as a killed process does. */
  die(remark = 'is down'): void {
    this.freeze(remark);
    this.server?.close();
    for (const link of this.links) link.close();
  }

  /** Starts listening, or comes back after its death. */
  async listen(): Promise<void> {
    if (!this.isAlive) this.remark('is up again');
    this.isAlive = true;
    this.server = await this.tester.ports.listen(this.port, (socket) => {
      this.adopt(new Link(socket));
    });
  }

  /** Forgets the program, which has been stopped. */
  forget(): void {
    for (const link of this.links) link.reset();
    [this.links, this.received, this.link, this.hangUp] = [[], [], undefined, undefined];
    this.linesByText.clear();
    this.indexedCount = 0;
  }

  /** Records what the program has sent without a line end, which is a common mistake. */
  recordUnfinished(): void {
    for (const { unfinished: text } of this.links.filter(({ unfinished }) => unfinished !== '')) {
      const from = this.tester.program.name;
      this.tester.record({ from, to: this.name, text, note: 'no \\n at the end' });
    }
  }

  private recordOwn(text: string, remark: string, link = this.link): void {
    const to = this.tester.program.name;
    const note = [this.nameOf(link), remark].filter(Boolean).join(', ');
    this.tester.record({ from: this.name, to, text, kind: kindOf(text), note });
  }

  /** Tells a node's later connections from its first one, which needs no name. */
  private nameOf(link: Link | undefined): string {
    const index = link === undefined ? 0 : this.links.indexOf(link);
    return index > 0 ? `connection ${index + 1}` : '';
  }

  private adopt(link: Link): Link {
    this.links.push(link);
    link.onLine = (text) => this.tester.contain(() => this.receive(text, link));
    link.onHangUp = () => {
      if (link !== this.link) return;
      this.hangUp = { from: this.tester.program.name, text: `closes its link to ${this.name}` };
      this.tester.record(this.hangUp);
    };
    return link;
  }

  private receive(text: string, link: Link): void {
    const { tester } = this;
    const kind = kindOf(text);
    // All peers share one IP, so a report without a port is taken to mean the latest death.
    const isVague = kind === 'dead-node' && lacksDeadPort(text);
    const addresses = isVague ? [tester.lastVictim?.address ?? ip] : addressesIn(text);
    const entry = { from: tester.program.name, to: this.name, text, note: this.nameOf(link) };
    const times = { atMs: performance.now(), idleMs: tester.clock.nowMs, wallMs: Date.now() };
    const line = { ...entry, ...times, kind, link, addresses };
    if (!tester.record(line)) return link.close();
    if (this.received.push(line) === 1) tester.progressMs = tester.clock.nowMs;
    this.linesByText.getOrInsert(text, []).push(line);
    this.indexedCount += 1;
    this.onLine(line);
    this.answer(line);
  }

  private answer(line: Line): void {
    const { kind, link } = line;
    const answer = this.isAlive ? this.answers[kind]?.(line) : undefined;
    if (answer === undefined) return;
    if (kind === 'addresses' || kindOf(answer) === 'accepted') this.link = link;
    this.sayNow([answer], link);
  }
}
