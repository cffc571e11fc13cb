/** The random graph that all systems use. */
import { classicSixNodes, neighborsIn, regularGraph } from '@hearsay/bench/graph';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

/** All valid combinations: an even degree below the number of nodes. */
const graphSizes = fc
  .tuple(fc.integer({ min: 3, max: 60 }), fc.nat(), fc.nat())
  .map(([nodes, any, rng]) => ({
    nodes,
    degree: 2 + 2 * (any % Math.floor((nodes - 1) / 2)),
    rng,
  }));

test('each node has the requested number of neighbors, and dials half of them', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(graphSizes, ({ nodes, degree, rng }) => {
      const { edges } = regularGraph(nodes, degree, rng);
      const dials = Array.from({ length: nodes }, () => 0);
      const isDialed = [...dials];
      for (const [from, to] of edges) {
        dials[from] = (dials[from] ?? 0) + 1;
        isDialed[to] = (isDialed[to] ?? 0) + 1;
      }
      expect(new Set([...dials, ...isDialed])).toEqual(new Set([degree / 2]));
    }),
  );
});

test('no node is connected to itself, and no two nodes are connected twice', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(graphSizes, ({ nodes, degree, rng }) => {
      const { edges } = regularGraph(nodes, degree, rng);
      expect(edges.filter(([from, to]) => from === to)).toEqual([]);
      const names = edges.map((edge) => edge.toSorted((a, b) => a - b).join('-'));
      expect(new Set(names).size).toBe(edges.length);
    }),
  );
});

test('a graph that is too small for the degree gets the highest even degree that fits', () => {
  const degreesOf = (nodes: number) =>
    neighborsIn(regularGraph(nodes, 8)).map(({ length }) => length);
  expect([degreesOf(3), degreesOf(4), degreesOf(5)]).toEqual([
    [2, 2, 2],
    [2, 2, 2, 2],
    [4, 4, 4, 4, 4],
  ]);
});

test('the classic graph has each of its six edges once', () => {
  expect(neighborsIn(classicSixNodes)).toEqual([[1, 2, 5], [0, 3, 4], [0, 5], [1], [1], [0, 2]]);
});

test('the same random seed gives the same graph, and another seed another graph', () => {
  expect(regularGraph(50, 8, 1)).toEqual(regularGraph(50, 8, 1));
  expect(regularGraph(50, 8, 1)).not.toEqual(regularGraph(50, 8, 2));
});

test.each([
  ...[20, 50, 100, 200].map((nodes) => ({ nodes, degree: 8 })),
  ...[4, 16, 32].map((degree) => ({ nodes: 50, degree })),
])('the graph of $nodes nodes with $degree neighbors each is connected', (size) => {
  const { nodes, edges } = regularGraph(size.nodes, size.degree, 1);
  const reached = new Set([0]);
  // The set grows during the loop.
  for (const node of reached) {
    for (const [from, to] of edges) {
      if (from === node) reached.add(to);
      if (to === node) reached.add(from);
    }
  }
  expect(reached.size).toBe(nodes);
});
