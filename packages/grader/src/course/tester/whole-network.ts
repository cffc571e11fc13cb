/**
 * A network of the student's own seeds and peers. The others know each node by a public address,
 * where the tester relays and records its lines. Like a NAT, the relay exchanges a node's own
 * address for its public one in what the node sends, and does the reverse in what it receives.
 *
 * A node's two addresses have consecutive ports, so all nodes see the addresses in the same order.
 * A peer may rely on that: if two connect requests cross, it may keep that of the smaller address.
 */

import type { Server, Socket } from 'node:net';
import type { LabEvent, WireEvent, WireMessage } from '../../history/run-event.js';
import { Link } from './link.js';
import { addressesIn, addressPattern, ip, type Kind, kindOf, lacksDeadPort } from './messages.js';
import type { NodeTester, PlayedNode } from './played-node.js';
import type { Intervals, NodeStart, StudentNode } from './student-node.js';
import { type Entry, visible } from './transcript.js';

interface Place {
  readonly name: string;
  readonly port: number;
  readonly ownAddress: string;
  readonly publicAddress: string;
  readonly relay: Server;
}

/** The tester's own peer, which brings messages into the network. */
const guest = 'guest 1';
/** The sender of a connection that has not named itself. */
const unknown = 'a node';

interface NetworkTester extends NodeTester {
  launch(start: Omit<NodeStart, 'flags'>, intervals?: Intervals): Promise<StudentNode>;
  started(hasSpoken: () => boolean): Promise<void>;
  peer(): Promise<PlayedNode>;
  emit(event: LabEvent | WireEvent): void;
}

export class WholeNetwork {
  readonly seeds: StudentNode[] = [];
  readonly peers: StudentNode[] = [];
  private readonly places: Place[] = [];
  private played: PlayedNode | undefined;
  private connectionCount = 0;

  constructor(private readonly tester: NetworkTester) {}

  /** The relayed lines of one kind, with each node's own address in them. */
  lines(kind: Kind): Entry[] {
    return this.tester.entries.filter((entry) => entry.kind === kind);
  }

  /** The names of the nodes that a peer has become a neighbor of. */
  neighborsOf({ name }: StudentNode): string[] {
    const links = this.lines('accepted').map(({ from, to = '' }) => [from, to]);
    const own = links.filter((ends) => ends.includes(name)).flat();
    return [...new Set(own)].filter((other) => other !== name);
  }

  /** Seeds talk to each other directly, because each must find itself in its config file. */
  async startSeeds(count: number): Promise<void> {
    while (this.places.length < count) await this.addPlace(`seed ${this.places.length + 1}`);
    const seeds = this.places.map(({ ownAddress }) => ownAddress);
    for (const { name, port } of this.places) {
      this.seeds.push(await this.tester.launch({ name, role: 'seed', port, seeds }));
      this.tester.emit({ kind: 'started', node: name });
    }
    for (const seed of this.seeds) (await this.tester.dial(seed)).close();
    this.tester.clock.forgetDelays();
  }

  async startPeer(intervals: Intervals): Promise<StudentNode> {
    const { name, port } = await this.addPlace(`peer ${this.peers.length + 1}`);
    const seeds = this.places.slice(0, this.seeds.length).map((one) => one.publicAddress);
    const peer = await this.tester.launch({ name, role: 'peer', port, seeds }, intervals);
    this.tester.emit({ kind: 'started', node: name });
    this.peers.push(peer);
    await this.tester.started(() => this.lines('addresses').some(({ from }) => from === name));
    return peer;
  }

  async kill(node: StudentNode): Promise<void> {
    this.tester.record({ from: node.name, text: 'is killed' });
    this.tester.emit({ kind: 'ended', node: node.name, asked: true, how: 'SIGKILL' });
    this.places.find(({ name }) => name === node.name)?.relay.close();
    await node.stop();
  }

  /** Makes the tester a neighbor of a peer. The result sends that peer a line. */
  async visit(peer: StudentNode): Promise<(text: string) => void> {
    const send = await this.connectGuest(peer, 'New Connect Request From:');
    await this.tester.happens(() => this.neighborsOf(peer).includes(guest));
    return send;
  }

  /** Registers the tester with a seed, and resolves to the answer. */
  async listOf(seed: StudentNode): Promise<Entry> {
    const answers = () =>
      this.tester.entries.filter(({ from, to }) => from === seed.name && to === guest);
    const count = answers().length;
    await this.connectGuest(seed, '');
    return this.tester.until(() => answers()[count], `${seed.name} has sent no Peer List`);
  }

  /** The first line is the title and the guest's address. */
  private async connectGuest(node: StudentNode, title: string): Promise<(text: string) => void> {
    if (this.played === undefined) this.tester.emit({ kind: 'started', node: guest });
    this.played ??= await this.tester.peer();
    const { played } = this;
    const link = await this.tester.dial(node);
    const connection = ++this.connectionCount;
    const send = (text: string): void => {
      this.record(connection, guest, node.name, text);
      link.write(`${text}\n`);
    };
    link.onLine = (text) => {
      this.record(connection, node.name, guest, text);
      if (kindOf(text) === 'liveness-request') send(played.replyTo({ text }));
    };
    send(title + played.address);
    return send;
  }

  private async addPlace(name: string): Promise<Place> {
    const { ports } = this.tester;
    const [port, publicPort] = await ports.takePair();
    const relay = await ports.listen(publicPort, (socket) => void this.relay(socket, place));
    const [ownAddress, publicAddress] = [`${ip}:${port}`, `${ip}:${publicPort}`];
    const place = { name, port, ownAddress, publicAddress, relay };
    this.places.push(place);
    return place;
  }

  /** The connections end with the programs, since one end of each belongs to a program. */
  private async relay(socket: Socket, target: Place): Promise<void> {
    socket.on('error', () => {}); // `close` follows.
    const inner = await Link.dial(target.port).catch(() => undefined);
    if (inner === undefined) return void socket.destroy();
    if (socket.destroyed) return inner.close();
    const outer = new Link(socket);
    const connection = ++this.connectionCount;
    let dialer: Place | undefined;
    const pass = (text: string, from: Place | undefined, to: Place | undefined, link: Link) => {
      const translated = this.translate(text, (one) => one === to);
      if (this.record(connection, from?.name ?? unknown, to?.name ?? unknown, text))
        link.write(`${translated}\n`);
    };
    outer.onLine = (text) => {
      // Only a node itself knows its own address.
      dialer ??= this.places.find(({ ownAddress }) => addressesIn(text).includes(ownAddress));
      pass(text, dialer, target, inner);
    };
    inner.onLine = (text) => pass(text, target, dialer, outer);
    const hangUp = (from = unknown, to = unknown): void => {
      for (const link of [inner, outer]) link.close();
      // The probes of seeds come and go, and say nothing about the network.
      const isOver = this.peers.every(({ isStopped }) => isStopped);
      if (!isOver && this.peers.some(({ name }) => name === dialer?.name))
        this.tester.emit({ kind: 'hung-up', connection, from, to });
    };
    outer.onHangUp = () => hangUp(dialer?.name, target.name);
    inner.onHangUp = () => hangUp(target.name, dialer?.name);
  }

  private placeOf(address: string | undefined): Place | undefined {
    return this.places.find((one) => one.ownAddress === address || one.publicAddress === address);
  }

  private translate(text: string, isOwn: (place: Place) => boolean): string {
    return text.replace(addressPattern, (address) => {
      const place = this.placeOf(address);
      return place?.[isOwn(place) ? 'ownAddress' : 'publicAddress'] ?? address;
    });
  }

  /** Returns false if the transcript is full. */
  private record(connection: number, from: string, to: string, sent: string): boolean {
    const text = this.translate(sent, () => true);
    if (!this.tester.record({ from, to, text, kind: kindOf(text) })) return false;
    const message = this.messageOf(text, from);
    this.tester.emit({ kind: 'said', connection, from, to, message, text: visible(text) });
    return true;
  }

  /** What the replay needs to know of a line. */
  private messageOf(text: string, from: string): WireMessage {
    const kind = kindOf(text);
    const peers = addressesIn(text).map((address) => this.placeOf(address)?.name ?? address);
    switch (kind) {
      case 'addresses':
        return from.startsWith('seed') ? { kind: 'list', peers } : { kind: 'register', peer: from };
      case 'connect':
        return { kind, peer: from };
      case 'gossip':
        return { kind, id: text };
      case 'dead-node':
        return { kind, dead: lacksDeadPort(text) ? ip : peers[0], by: from, lacks: undefined };
      case 'accepted':
      case 'refused':
      case 'liveness-request':
      case 'liveness-reply':
        return { kind };
      default:
        return { kind: 'chatter' };
    }
  }
}
