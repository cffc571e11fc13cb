/**
 * Simulates a network of correct programs in virtual time, with random numbers from a seed, and
 * returns its events. The judge must not find a failure in any such run.
 *
 * Defects can be switched on one at a time; the judge must then find that one.
 */
import { Random } from '@hearsay/common/random';
import type { NodeName, WireMessage } from '@hearsay/grader/history/run-event';
import { HistoryBuilder, timing } from './history-builder.js';

/** Differences between correct programs. */
export interface NetworkOptions {
  /** Whether neighbors keep their connection open; otherwise each message uses a new one. */
  readonly keepsConnections: boolean;
  readonly peers: number;
  /** Milliseconds that the network runs. */
  readonly durationMs: number;
  /** Number of messages that each peer creates (default: 3). */
  readonly gossipCount?: number;
  /** A peer that dies, and how. */
  readonly victim?: { readonly how: 'killed' | 'stopped'; readonly atMs: number } | undefined;
}

/** A defect of a program. */
export type Defect =
  | 'no-forwarding'
  | 'back-to-sender'
  | 'twice'
  | 'logged-twice'
  | 'one-miss'
  | 'one-seed-told'
  | 'deaf-seed'
  | 'hangs-up-on-seeds'
  | 'too-few-seeds'
  | 'new-times'
  | 'one-too-many';

interface Peer {
  readonly name: NodeName;
  readonly seeds: Map<NodeName, number>;
  /** The open connection to each neighbor, if there is one. */
  readonly neighbors: Map<NodeName, number | undefined>;
  readonly misses: Map<NodeName, number>;
  readonly known: Set<string>;
  made: number;
  state: 'living' | 'stopped' | 'gone';
}

/** Neighbors that a new peer looks for. */
const neighborPicks = 3;

export function simulateCorrectNetwork(
  rng: number,
  options: NetworkOptions,
  defect?: Defect,
): HistoryBuilder {
  return new CorrectNetwork(rng, options, defect).run();
}

class CorrectNetwork {
  private readonly random: Random;
  private readonly builder: HistoryBuilder;
  private readonly peers = new Map<NodeName, Peer>();
  private readonly lists = new Map<NodeName, NodeName[]>();
  private scheduled: { atMs: number; act: () => void }[] = [];

  constructor(
    rng: number,
    private readonly options: NetworkOptions,
    private readonly defect: Defect | undefined,
  ) {
    this.random = new Random(rng);
    this.builder = new HistoryBuilder({ seeds: 3, peers: options.peers, guests: 0 });
    const { gossipCount = timing.gossipCount } = options;
    this.builder.withFrame({ timing: { ...timing, gossipCount } });
  }

  run(): HistoryBuilder {
    const { builder, options, random } = this;
    for (const seed of ['seed 1', 'seed 2', 'seed 3']) {
      builder.start(seed);
      this.lists.set(seed, []);
    }
    for (let number = 1; number <= options.peers; number += 1) {
      this.schedule(number * 60 + random.below(60), () => this.join(`peer ${number}`));
    }
    const { victim } = options;
    if (victim !== undefined) this.schedule(victim.atMs, () => this.fail('peer 1', victim.how));
    while (this.scheduled.length > 0) {
      this.scheduled.sort((a, b) => a.atMs - b.atMs);
      const next = this.scheduled.shift();
      if (next === undefined || next.atMs > options.durationMs) break;
      builder.setTime(Math.max(builder.nowMs, next.atMs));
      next.act();
    }
    builder.setTime(Math.max(builder.nowMs, options.durationMs));
    for (const [seed, peers] of this.lists) builder.requestList(seed, ...peers);
    return builder;
  }

  private schedule(ms: number, act: () => void): void {
    this.scheduled.push({ atMs: this.builder.nowMs + ms, act });
  }

  private isLive(name: NodeName): boolean {
    return this.peers.get(name)?.state === 'living';
  }

  /** Sends a message to another peer, which receives it a little later. */
  private send(
    from: Peer,
    to: NodeName,
    message: WireMessage,
    onReceive: (peer: Peer) => void,
  ): void {
    const other = this.peers.get(to);
    if (other === undefined || other.state === 'gone') {
      this.builder.add({ kind: 'unreachable', connection: 1e6, from: from.name, to });
      return;
    }
    const kept = from.neighbors.get(to);
    const connection = kept ?? this.builder.dial(from.name, to);
    this.builder.send(from.name, to, message, connection, 'id' in message ? message.id : 'words');
    if (kept === undefined) this.builder.hangUp(connection, from.name, to);
    this.schedule(1 + this.random.below(30), () => {
      if (other.state === 'living') onReceive(other);
    });
  }

  private join(name: NodeName): void {
    const { builder, random, defect } = this;
    const peer: Peer = {
      name,
      seeds: new Map(),
      neighbors: new Map(),
      misses: new Map(),
      known: new Set(),
      made: 0,
      state: 'living',
    };
    builder.start(name);
    this.peers.set(name, peer);
    const union = new Set<NodeName>();
    const majority = defect === 'too-few-seeds' ? 1 : 2;
    for (const seed of random.shuffle([...this.lists.keys()]).slice(0, majority)) {
      const list = this.lists.get(seed) as NodeName[];
      const connection = builder.register(name, seed, ...list);
      builder.log(seed, 'registered', { about: name });
      builder.log(name, 'list', { peers: [...list, name] });
      for (const other of list) union.add(other);
      list.push(name);
      peer.seeds.set(seed, connection);
      if (defect === 'hangs-up-on-seeds') builder.hangUp(connection, name, seed);
    }
    builder.log(name, 'union', { peers: [...union] });
    for (const other of random.shuffle([...union]).slice(0, neighborPicks))
      this.connect(peer, other);
    this.schedule(200 + random.below(100), () => this.generate(peer));
    this.schedule(random.below(2_000), () => this.checkNeighbors(peer));
  }

  private connect(peer: Peer, name: NodeName): void {
    const other = this.peers.get(name);
    if (other?.state !== 'living') return;
    const connection = this.builder.connect(peer.name, name);
    const kept = this.options.keepsConnections ? connection : undefined;
    if (!this.options.keepsConnections) this.builder.hangUp(connection, peer.name, name);
    peer.neighbors.set(name, kept);
    other.neighbors.set(peer.name, kept);
    this.builder.log(peer.name, 'neighbor', { about: name });
    this.builder.log(name, 'neighbor', { about: peer.name });
  }

  private generate(peer: Peer): void {
    if (peer.state === 'gone') return;
    this.schedule(980 + this.random.below(40), () => this.generate(peer));
    const count = this.builder.frame.timing.gossipCount + (this.defect === 'one-too-many' ? 1 : 0);
    if (peer.state === 'stopped' || peer.neighbors.size === 0 || peer.made >= count) return;
    peer.made += 1;
    const port = 6_000 + Number(peer.name.slice(5));
    const id = `${this.builder.nowMs}.5 10.0.0.1 ${port} ${peer.made}`;
    peer.known.add(this.keyOf(id));
    this.builder.log(peer.name, 'made', { id });
    for (const other of [...peer.neighbors.keys()]) this.forward(peer, other, id);
  }

  private forward(peer: Peer, to: NodeName, id: string): void {
    for (let copy = 0; copy < (this.defect === 'twice' ? 2 : 1); copy += 1) {
      this.send(peer, to, { kind: 'gossip', id }, (other) => this.receive(other, peer.name, id));
    }
  }

  private receive(peer: Peer, from: NodeName, id: string): void {
    const isNew = !peer.known.has(this.keyOf(id));
    if (isNew || this.defect === 'logged-twice') {
      this.builder.log(peer.name, 'received', { id, from, time: '12:00:00' });
    }
    if (!isNew) return;
    peer.known.add(this.keyOf(id));
    this.builder.log(peer.name, 'ml-entry', { id });
    if (this.defect === 'no-forwarding') return;
    const sent = this.defect === 'new-times' ? `${this.builder.nowMs}.5 ${this.keyOf(id)}` : id;
    for (const other of [...peer.neighbors.keys()]) {
      if (other !== from || this.defect === 'back-to-sender') this.forward(peer, other, sent);
    }
  }

  /**
   * By what a program recognizes a message. Without the time, one with a new time is no new one.
   */
  private keyOf(id: string): string {
    return this.defect === 'new-times' ? id.slice(id.indexOf(' ') + 1) : id;
  }

  /** Counts the missed liveness requests, and sends new ones. */
  private checkNeighbors(peer: Peer): void {
    if (peer.state === 'gone') return;
    this.schedule(this.builder.frame.timing.livenessMs, () => this.checkNeighbors(peer));
    if (peer.state === 'stopped') return;
    const { strikes, livenessMs } = this.builder.frame.timing;
    // Half an interval is earlier than any correct report, whenever the request was sent.
    if (this.defect === 'one-miss') this.schedule(livenessMs / 2, () => this.reportMissed(peer));
    for (const other of [...peer.neighbors.keys()]) {
      const misses = peer.misses.get(other) ?? 0;
      if (misses >= strikes) {
        this.reportDead(peer, other);
        continue;
      }
      peer.misses.set(other, misses + 1);
      this.send(peer, other, { kind: 'liveness-request' }, (asked) =>
        this.send(asked, peer.name, { kind: 'liveness-reply' }, () => peer.misses.delete(other)),
      );
    }
  }

  /** Reports all neighbors that have not answered a single request. */
  private reportMissed(peer: Peer): void {
    if (peer.state !== 'living') return;
    for (const other of [...peer.neighbors.keys()]) {
      if (peer.misses.has(other)) this.reportDead(peer, other);
    }
  }

  private reportDead(peer: Peer, dead: NodeName): void {
    peer.neighbors.delete(dead);
    this.builder.log(peer.name, 'lost', { about: dead });
    this.builder.log(peer.name, 'reported', { about: dead });
    const seeds = [...peer.seeds].slice(0, this.defect === 'one-seed-told' ? 1 : undefined);
    const message = { kind: 'dead-node', dead, by: peer.name, lacks: undefined } as const;
    for (const [seed, connection] of seeds) {
      this.builder.send(peer.name, seed, message, connection);
      this.builder.log(seed, 'dead-heard', { about: dead });
      if (this.defect === 'deaf-seed') continue;
      const list = this.lists.get(seed) as NodeName[];
      if (list.includes(dead)) this.builder.log(seed, 'removed', { about: dead });
      this.lists.set(
        seed,
        list.filter((one) => one !== dead),
      );
    }
    if (peer.neighbors.size > 0) return;
    this.builder.log(peer.name, 'cut-off');
    const others = [...this.peers.keys()].filter((one) => one !== peer.name && this.isLive(one));
    for (const other of this.random.shuffle(others).slice(0, 1)) this.connect(peer, other);
  }

  private fail(name: NodeName, how: 'killed' | 'stopped'): void {
    const peer = this.peers.get(name) as Peer;
    peer.state = how === 'killed' ? 'gone' : 'stopped';
    if (how === 'stopped') {
      this.builder.add({ kind: 'stopped', node: name });
      return;
    }
    for (const [other, connection] of peer.neighbors) {
      if (connection !== undefined) this.builder.hangUp(connection, name, other);
      this.peers.get(other)?.neighbors.set(name, undefined);
    }
    for (const [seed, connection] of peer.seeds) this.builder.hangUp(connection, name, seed);
    this.builder.kill(name);
  }
}
