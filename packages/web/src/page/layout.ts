/**
 * Places the peers once, by all the links that they ever had. Peers that appear later are placed
 * among the others, which stay where they are. A few peers stand in a circle, in the order that the
 * forces give them, so that no link runs through a peer.
 */
import {
  forceCollide,
  forceLink,
  forceManyBody,
  forceSimulation,
  forceX,
  forceY,
  type SimulationNodeDatum,
} from 'd3-force';
import type { Network } from '../model/network.js';

export interface Point {
  readonly x: number;
  readonly y: number;
}

interface Body extends SimulationNodeDatum {
  readonly name: string;
}

/** Steps times peers, which takes about a second. */
const workMax = 150_000;

const circleMax = 12;
/** While the first peers of a live network are joining, each changes the whole layout. */
const formingMs = 5_000;

export class Layout {
  private readonly points = new Map<string, Point>();
  /** Of the peers in a circle, in turns from the top. */
  private readonly turns = new Map<string, number>();

  /** Each peer between 0 and 1 in both directions. */
  placesIn(network: Network): ReadonlyMap<string, Point> {
    const peers = network.nodes.filter(({ role }) => role === 'peer').map(({ name }) => name);
    if (peers.some((name) => !this.points.has(name))) {
      const { startMs, endMs } = network.overview;
      if (endMs - startMs < formingMs) for (const all of [this.points, this.turns]) all.clear();
      this.place(peers, network);
    }
    if (peers.length <= circleMax) return this.placeInCircle(peers);
    const points = peers.map((name) => [name, this.points.get(name) as Point] as const);
    const [scaleX, scaleY] = (['x', 'y'] as const).map((axis) => {
      const values = points.map(([, point]) => point[axis]);
      const [low, high] = [Math.min(...values), Math.max(...values)];
      const size = high - low || 1;
      return (value: number) => 0.5 + (value - (low + high) / 2) / size;
    }) as [(x: number) => number, (y: number) => number];
    return new Map(points.map(([name, { x, y }]) => [name, { x: scaleX(x), y: scaleY(y) }]));
  }

  private placeInCircle(peers: readonly string[]): Map<string, Point> {
    const { turns } = this;
    const angleOf = (name: string) => {
      const { x, y } = this.points.get(name) as Point;
      return Math.atan2(y, x);
    };
    if (turns.size === 0) {
      const sorted = peers.toSorted((a, b) => angleOf(a) - angleOf(b));
      for (const [index, name] of sorted.entries()) turns.set(name, index / peers.length);
    }
    // A later peer takes the middle of the widest gap.
    for (const name of peers.filter((one) => !turns.has(one))) {
      const taken = [...turns.values()].sort((a, b) => a - b);
      const gaps = taken.map((turn, index) => (taken[index + 1] ?? 1) - turn);
      const widest = Math.max(...gaps);
      turns.set(name, (taken[gaps.indexOf(widest)] as number) + widest / 2);
    }
    return new Map(
      peers.map((name) => {
        const angle = 2 * Math.PI * (turns.get(name) as number);
        return [name, { x: (1 + Math.sin(angle)) / 2, y: (1 - Math.cos(angle)) / 2 }];
      }),
    );
  }

  private place(peers: readonly string[], network: Network): void {
    const bodies = peers.map((name): Body => {
      const point = this.points.get(name);
      return point === undefined ? { name } : { name, fx: point.x, fy: point.y };
    });
    const links = linksIn(network, new Set(peers));
    const degrees = new Map<string, number>();
    for (const name of links.flatMap(({ source, target }) => [source, target]))
      degrees.set(name, (degrees.get(name) ?? 0) + 1);
    // A link that broke pulls less, so that the parts of a split network lie apart.
    const strengths = links.map(
      ({ source, target, share }) =>
        share ** 2 / Math.min(degrees.get(source) as number, degrees.get(target) as number),
    );
    const steps = Math.max(5, Math.min(300, Math.floor(workMax / peers.length)));
    const pull = forceLink<Body, (typeof links)[number]>(links)
      .id(({ name }) => name)
      .distance(50)
      .strength((_, index) => strengths[index] as number);
    forceSimulation(bodies)
      .stop()
      .alphaDecay(1 - 0.001 ** (1 / steps))
      .force('links', pull)
      .force('repulsion', forceManyBody().strength(-150))
      .force('room', forceCollide(14))
      .force('x', forceX().strength(0.1))
      .force('y', forceY().strength(0.1))
      .tick(steps);
    for (const { name, x = 0, y = 0 } of bodies) this.points.set(name, { x, y });
  }
}

/** Each pair once, with the share of the time in which it was linked while both had neighbors. */
function linksIn({ spans, overview }: Network, peers: ReadonlySet<string>) {
  const links = new Map<string, { source: string; target: string; linkedMs: number }>();
  const periods = new Map<string, [fromMs: number, toMs: number]>();
  for (const { kind, node, other = '', fromMs, toMs = overview.endMs } of spans) {
    if (kind !== 'neighbor' || node === other || !peers.has(node) || !peers.has(other)) continue;
    const key = node < other ? `${node} ${other}` : `${other} ${node}`;
    // Usually both ends log it.
    const linkedMs = (links.get(key)?.linkedMs ?? 0) + Math.max(0, toMs - fromMs) / 2;
    links.set(key, { source: node, target: other, linkedMs });
    for (const name of [node, other]) {
      const [firstMs, lastMs] = periods.get(name) ?? [fromMs, toMs];
      periods.set(name, [Math.min(firstMs, fromMs), Math.max(lastMs, toMs)]);
    }
  }
  return [...links.values()].map(({ source, target, linkedMs }) => {
    const [firstMs, lastMs] = periods.get(source) as [number, number];
    const [otherFirstMs, otherLastMs] = periods.get(target) as [number, number];
    const commonMs = Math.min(lastMs, otherLastMs) - Math.max(firstMs, otherFirstMs);
    return { source, target, share: Math.min(1, (linkedMs + 1) / (Math.max(0, commonMs) + 1)) };
  });
}
