/** What the page knows about a network, and its state at any moment. */
import type { NodeRole } from '@hearsay/common/address';
import { pluralize } from '@hearsay/common/pluralize';
import { withPorts } from './portless-reports.js';
import {
  type LifeKind,
  lifeKinds,
  type Mark,
  type NodeInfo,
  type Overview,
  type Span,
} from './source.js';

export interface NodeState extends NodeInfo {
  life: LifeKind | 'no log';
  sinceMs: number;
  /** Whether lines are missing in its log. */
  hasGap: boolean;
  /** The peers that it is connected to, by its own log or theirs. */
  readonly neighbors: Set<string>;
  /** The strikes against this node, by the neighbor that counts them. */
  readonly strikes: Map<string, number>;
  readonly cutFrom: Set<string>;
  /** The peers that a seed lists (true), or has removed (false). */
  readonly list: Map<string, boolean>;
}

/** The nodes that have appeared until a moment, seeds first and then by name. */
export type Snapshot = ReadonlyMap<string, NodeState>;

/** Nodes that stop within this time are one shutdown, as a user goes from terminal to terminal. */
const shutdownPauseMs = 5_000;
export const byName = new Intl.Collator('en', { numeric: true }).compare;
const inWords = new Intl.ListFormat('en-GB');

export class Network {
  /** If two spans about a node's life overlap, the later one in this list holds. */
  readonly spans: readonly Span[];
  /** The marks are sorted by time. */
  readonly marks: readonly Mark[];
  readonly nodes: Overview['nodes'];
  /** These lack some ports, which later lines may reveal. */
  private readonly loggedMarks: readonly Mark[];
  private readonly spansById: ReadonlyMap<number, Span>;
  private readonly downTimes = new Map<string, [number, number][]>();
  private readonly labels: ReadonlyMap<string, string>;
  private readonly roles: ReadonlyMap<string, NodeRole>;

  /** @param before the earlier network, if the overview has only what changed since. */
  constructor(
    readonly overview: Overview,
    before?: Network,
  ) {
    const known = overview.isUpdate ? before : undefined;
    const changed = overview.spans.map((span) => [span.id, span] as const);
    this.spansById = new Map([...(known?.spansById ?? []), ...changed]);
    this.spans = [...this.spansById.values(), ...overview.silences];
    for (const { kind, node, fromMs, toMs = Number.POSITIVE_INFINITY } of this.spans) {
      if (isLife(kind) && kind !== 'running')
        this.downTimes.getOrInsert(node, []).push([fromMs, toMs]);
    }
    this.loggedMarks = [...(known?.loggedMarks ?? []), ...overview.marks].sort(
      (a, b) => a.atMs - b.atMs,
    );
    this.marks = withPorts(this.loggedMarks, this.spans);
    this.nodes = overview.nodes.toSorted(
      (a, b) => byName(b.role, a.role) || byName(a.name, b.name),
    );
    this.labels = labelsOf(this.nodes.map(({ name }) => name));
    this.roles = new Map(this.nodes.map(({ name, role }) => [name, role]));
  }

  get hasSeeds(): boolean {
    return this.nodes.some(({ role }) => role === 'seed');
  }

  /** The names of all peers that ever appear, in order. */
  get peers(): string[] {
    return this.nodes.filter(({ role }) => role === 'peer').map(({ name }) => name);
  }

  roleOf(name: string): NodeRole | undefined {
    return this.roles.get(name);
  }

  /** The shortest text that tells a node from the others: `6003`. */
  labelOf(name: string): string {
    return this.labels.get(name) ?? name;
  }

  /** Names a node with its role, such as `peer 6003`. */
  titleOf(name: string): string {
    const role = this.roles.get(name);
    return role !== undefined && name.includes(':') ? `${role} ${this.labelOf(name)}` : name;
  }

  /** Names up to three nodes. Of more, it gives only the number. */
  titlesOf(names: readonly string[]): string {
    if (names.length <= 3) return inWords.format(names.map((name) => this.titleOf(name)));
    const roles = new Set(names.map((name) => this.roles.get(name)));
    return pluralize(names.length, roles.size === 1 ? ([...roles][0] ?? 'node') : 'node');
  }

  /** The time since the start: `12.3 s`. */
  timeOf(atMs: number, decimals = 1): string {
    return `${((atMs - this.overview.startMs) / 1_000).toFixed(decimals)} s`;
  }

  /** The last moment before the network was shut down, or else the end. */
  get lastMomentMs(): number {
    const { startMs, endMs } = this.overview;
    if ([...this.stateAt(endMs).values()].some(({ life }) => life === 'running')) return endMs;
    const ends = this.spans.filter(({ kind }) => kind === 'leaving' || kind === 'stopped');
    let shutdownMs = endMs + 1;
    let hasStoppedPeer = false;
    for (const { kind, node, fromMs } of ends.sort((a, b) => b.fromMs - a.fromMs)) {
      // The other peers ran on after this end, so it belongs to the story and not to the shutdown.
      const isNoticed = (mark: Mark) =>
        mark.kind === 'report' &&
        mark.other === node &&
        fromMs < mark.atMs &&
        mark.atMs < shutdownMs;
      if (hasStoppedPeer && (kind === 'leaving' || this.marks.some(isNoticed))) break;
      if (shutdownMs - fromMs > shutdownPauseMs) break;
      hasStoppedPeer ||= kind === 'stopped' && this.roles.get(node) === 'peer';
      shutdownMs = fromMs;
    }
    return Math.max(startMs, shutdownMs - 1);
  }

  /** The times in which a node was not running. */
  downTimesOf(name: string): readonly (readonly [fromMs: number, toMs: number])[] {
    return this.downTimes.get(name) ?? [];
  }

  /** This is faster than computing the whole state at that moment. */
  runningPeersAt(atMs: number): string[] {
    const lives = new Map<string, LifeKind>();
    for (const span of this.spans)
      if (isLife(span.kind) && isActiveAt(span, atMs)) lives.set(span.node, span.kind);
    return [...lives.keys()].filter(
      (name) => lives.get(name) === 'running' && this.roles.get(name) === 'peer',
    );
  }

  stateAt(atMs: number): Snapshot {
    const all = new Map(this.nodes.map((node) => [node.name, newState(node)]));
    const present = new Set<string | undefined>();
    const relations: Span[] = [];
    const listings: Span[] = [];
    for (const span of this.spans) {
      const node = span.fromMs <= atMs ? all.get(span.node) : undefined;
      if (node === undefined) continue;
      const isActive = isActiveAt(span, atMs);
      if (span.kind === 'listed') listings.push(span);
      if (!isActive) continue;
      if (span.kind === 'unknown') node.hasGap = true;
      else if (isLife(span.kind)) Object.assign(node, { life: span.kind, sinceMs: span.fromMs });
      else relations.push(span);
    }
    for (const span of listings) {
      const [seed, peer] = [all.get(span.node) as NodeState, all.get(span.other as string)];
      const isListed = isActiveAt(span, atMs);
      // If the seed or the peer has restarted since the span ended, it shows no removal.
      const isEarlier = [seed, peer].some(
        (one) => one?.life === 'running' && (span.toMs as number) <= one.sinceMs,
      );
      if (peer !== undefined && (isListed || !isEarlier)) seed.list.set(peer.name, isListed);
    }
    for (const { kind, node: name, other: otherName = '', count = 1, fromMs } of relations) {
      const [node, other] = [all.get(name), all.get(otherName)];
      if (node === undefined || other === undefined) continue;
      if (kind === 'cut') {
        node.cutFrom.add(otherName);
        other.cutFrom.add(name);
      }
      // The log of a dead node still has its last neighbors, and a leaving peer has none.
      if (node.life !== 'running' || other.life === 'leaving') continue;
      present.add(otherName);
      // A neighbor keeps its strikes against a restarted peer until the next answer.
      const isOutdated = other.life === 'running' && fromMs < other.sinceMs;
      if (kind === 'strike' && !isOutdated) other.strikes.set(name, count);
      if (kind !== 'neighbor') continue;
      node.neighbors.add(otherName);
      other.neighbors.add(name);
    }
    for (const { name, role, hasLog } of this.nodes) {
      const isNamed = !hasLog && (role === 'seed' || present.has(name));
      if (all.get(name)?.life === 'no log' && !isNamed) all.delete(name);
    }
    return all;
  }
}

/** Whether a node takes part, as far as the logs show. */
export function isUp({ life }: NodeState): boolean {
  return life === 'running' || life === 'no log';
}

/** Whether a node has ended in good order, or is about to. */
export function hasEndedInOrder({ life }: NodeState): boolean {
  return life === 'leaving' || life === 'left' || life === 'stopped';
}

/** The peers on the list of a seed. */
export function listedPeers({ list }: NodeState): string[] {
  return [...list.keys()].filter((peer) => list.get(peer));
}

/** Describes the state of a node, such as `silent since 12.3 s`. */
export function lifeText(network: Network, { life, sinceMs, hasGap }: NodeState): string {
  if (life === 'no log') return 'unknown: no log';
  if (life === 'running') return hasGap ? 'running, partly unknown' : life;
  const word = life === 'killed' || life === 'stopped' || life === 'left' ? 'at' : 'since';
  return `${life} ${word} ${network.timeOf(sinceMs)}`;
}

function isActiveAt({ fromMs, toMs }: Span, atMs: number): boolean {
  return fromMs <= atMs && (toMs === undefined || atMs < toMs);
}

function isLife(kind: Span['kind']): kind is LifeKind {
  return (lifeKinds as readonly string[]).includes(kind);
}

function newState(node: NodeInfo): NodeState {
  return {
    ...node,
    life: 'no log',
    sinceMs: 0,
    hasGap: false,
    neighbors: new Set(),
    strikes: new Map(),
    cutFrom: new Set(),
    list: new Map(),
  };
}

/** The port or else the IP, if no other node has the same; otherwise the whole name. */
function labelsOf(names: readonly string[]): Map<string, string> {
  const partsOf = (name: string) => /^(.+):(\d+)$/.exec(name)?.slice(1).reverse() ?? [];
  const uses = new Map<string, number>();
  for (const part of names.flatMap(partsOf)) uses.set(part, (uses.get(part) ?? 0) + 1);
  return new Map(
    names.map((name) => [name, partsOf(name).find((part) => uses.get(part) === 1) ?? name]),
  );
}
