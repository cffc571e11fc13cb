/**
 * Adds classic relays to random plans. They speak only plain TCP and join no mesh, so such a plan
 * gets a network that admits them, and keeps its users and its faults.
 */
import { drawsFrom } from './draws.js';
import { type Plan, parsePlan } from './plan.js';

/** Changes one in five of the plans without a liar. */
export function withClassicRelays(usual: Plan): Plan {
  const { oneOf, between } = drawsFrom(usual.rng ^ 0xc1a5);
  if (usual.agent === null || usual.agent.lie || between(1, 5) > 1) return usual;
  // A line has no way around a relay, a ring has one, and with a seed the peers find their own.
  const graph = usual.graph ?? oneOf('line' as const, 'ring' as const, undefined);
  return parsePlan({
    ...usual,
    transport: 'tcp',
    isClosed: undefined,
    lan: null,
    overlay: 'ranked',
    graph,
    seeds: 1,
    peer: { ...usual.peer, neighborsMax: undefined },
    agent: { ...usual.agent, classic: 0.3 },
    faults: usual.faults.map((one) => ('moves' in one ? { ...one, moves: false } : one)),
  });
}
