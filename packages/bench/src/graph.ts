/** The network graph of a measurement: random and regular, and the same for all systems. */
import { Random } from '@hearsay/common/random';
import { firstPort, sixNodeGraphFrom } from '@hearsay/simulator/testing/six-node-graph';

/** The first node dials the second. */
type GraphEdge = readonly [from: number, to: number];

/** Nodes are numbered from 0. */
export interface BenchGraph {
  readonly nodes: number;
  readonly edges: readonly GraphEdge[];
}

const classicPorts = sixNodeGraphFrom(firstPort);

/** The graph of the classic UDP program, in which two nodes have only one neighbor. */
export const classicSixNodes: BenchGraph = {
  nodes: classicPorts.size,
  edges: [...classicPorts.values()].flatMap((ports, from) =>
    ports
      .map((port): GraphEdge => [from, [...classicPorts.keys()].indexOf(port)])
      .filter(([, to]) => to > from),
  ),
};

/** Each node opens four of its eight connections, as a peer of Hearsay does by default. */
export const usualDegree = 8;
/** After this many swaps per edge, nothing of the initial ring is left. */
const exchangesPerEdge = 10;

/**
 * A random graph in which each node has `degree` neighbors, or fewer in a graph too small for that,
 * and dials half of them. It starts as a ring, whose edges swap their ends at random (Maslov and
 * Sneppen, "Specificity and stability in topology of protein networks", Science 296, 2002).
 */
export function regularGraph(nodes: number, degree = usualDegree, rng = 1): BenchGraph {
  const random = new Random(rng);
  const dials = Math.floor(Math.min(degree, nodes - 1) / 2);
  const edges: GraphEdge[] = Array.from({ length: nodes }, (_, from) =>
    Array.from({ length: dials }, (_, n): GraphEdge => [from, (from + n + 1) % nodes]),
  ).flat();
  const existing = new Set(edges.map(nameOf));
  for (let n = 0; n < exchangesPerEdge * edges.length; n += 1) {
    const [one, other] = [random.below(edges.length), random.below(edges.length)];
    const [[a, b], [c, d]] = [edges[one] as GraphEdge, edges[other] as GraphEdge];
    const exchanged: readonly [GraphEdge, GraphEdge] = [
      [a, d],
      [c, b],
    ];
    const isLoop = a === d || c === b;
    if (one === other || isLoop || exchanged.some((edge) => existing.has(nameOf(edge)))) continue;
    for (const edge of [edges[one] as GraphEdge, edges[other] as GraphEdge])
      existing.delete(nameOf(edge));
    for (const edge of exchanged) existing.add(nameOf(edge));
    [edges[one], edges[other]] = exchanged;
  }
  return { nodes, edges };
}

export function completeGraph(nodes: number): BenchGraph {
  const edges = Array.from({ length: nodes }, (_, from) =>
    Array.from({ length: nodes - from - 1 }, (_, n): GraphEdge => [from, from + n + 1]),
  ).flat();
  return { nodes, edges };
}

/** Node 0, and further nodes that dial only node 0. */
export function starGraph(others: number): BenchGraph {
  return { nodes: others + 1, edges: Array.from({ length: others }, (_, n) => [n + 1, 0]) };
}

export function neighborsIn({ nodes, edges }: BenchGraph): number[][] {
  const neighbors = Array.from({ length: nodes }, (): number[] => []);
  for (const [from, to] of edges) {
    neighbors[from]?.push(to);
    neighbors[to]?.push(from);
  }
  return neighbors;
}

function nameOf([a, b]: GraphEdge): string {
  return a < b ? `${a}-${b}` : `${b}-${a}`;
}
