/**
 * The neighbors of each peer in a run without seeds. The graph grows like the overlay of a network
 * with seeds: each peer picks some earlier peers by rank, so all are connected. Peers do not look
 * for new neighbors later, so the death of one peer may split the graph.
 */
import { Random } from '@hearsay/common/random';
import { selectByRank } from '@hearsay/peer/neighbors/neighbor-selector';
import type { Plan } from '../plans/plan.js';

/** The neighbors of each peer, by index; the graph is undirected. */
export type StaticGraph = readonly (readonly number[])[];

/** The graph of a plan, by its random seed. */
export function randomGraph({
  rng,
  peers,
  peer,
}: Pick<Plan, 'rng' | 'peers' | 'peer'>): StaticGraph {
  const random = new Random(rng ^ 0x9a47);
  const graph: number[][] = [];
  const before: string[] = [];
  for (let joiner = 0; joiner < peers; joiner += 1) {
    const hasRoom = (name: string) => (graph[Number(name)]?.length ?? 0) < peer.neighborsMax;
    const picks = selectByRank(before, peer.alpha, hasRoom, peer.neighborsMin, random).map(Number);
    graph.push(picks);
    for (const pick of picks) graph[pick]?.push(joiner);
    before.push(String(joiner));
  }
  return graph;
}

/** Each peer is a neighbor of the next. In a ring, the last is also a neighbor of the first. */
export function chainGraph({ peers, graph }: Pick<Plan, 'peers' | 'graph'>): StaticGraph {
  const places = Array.from({ length: peers }, (_, n) => n);
  const distances = graph === 'ring' ? [1, peers - 1] : [1];
  return places.map((n) => places.filter((m) => m !== n && distances.includes(Math.abs(n - m))));
}

/** Groups the given nodes into connected components, using edges between them only. */
export function connectedComponents(graph: StaticGraph, nodes: readonly number[]): number[][] {
  const remaining = new Set(nodes);
  const components: number[][] = [];
  for (const first of remaining) {
    const component = new Set([first]);
    for (const node of component) {
      remaining.delete(node);
      for (const next of graph[node] ?? []) if (remaining.has(next)) component.add(next);
    }
    components.push([...component]);
  }
  return components;
}
