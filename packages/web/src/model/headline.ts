/** Says in one sentence whether a network is whole. */
import { pluralize } from '@hearsay/common/pluralize';
import { isUp, lifeText, type Network, type NodeState, type Snapshot } from './network.js';
import { compareSeeds, seedsOf } from './seed-lists.js';

/** Splits nodes into the groups that can reach each other. Neighbors must be mutual. */
export function connectedParts<N>(nodes: readonly N[], neighborsOf: (node: N) => N[]): N[][] {
  const unseen = new Set(nodes);
  return nodes.flatMap((first) => {
    if (!unseen.delete(first)) return [];
    const part = [first];
    // The loop continues over the nodes that it adds.
    for (const node of part) part.push(...neighborsOf(node).filter((one) => unseen.delete(one)));
    return [part];
  });
}

/** The groups of peers that can reach each other, the largest first. */
export function partsOf(state: Snapshot): string[][] {
  const peers = [...state.values()].filter((node) => node.role === 'peer' && isUp(node));
  const all = connectedParts(peers, (peer) =>
    [...peer.neighbors]
      .flatMap((name) => state.get(name) ?? [])
      .filter((one) => isWorking(peer, one)),
  );
  // A peer without a log may have neighbors that the logs do not show.
  const parts = all.filter((part) => part.some(({ life }) => life === 'running'));
  return parts.map((part) => part.map(({ name }) => name)).sort((a, b) => b.length - a.length);
}

/** Whether two neighbors answer each other. */
export function isWorking(one: NodeState, other: NodeState): boolean {
  const isStruck = one.strikes.has(other.name) || other.strikes.has(one.name);
  return isUp(one) && isUp(other) && !isStruck && !one.cutFrom.has(other.name);
}

/** Returns a sentence such as `3 seeds, 5 peers; peer 6003 silent since 12.3 s`. */
export function headlineOf(network: Network, state: Snapshot): string {
  const nodes = [...state.values()];
  if (nodes.length === 0) return 'No node has started yet';
  const counts = (['seed', 'peer'] as const)
    .filter((role) => role === 'peer' || network.hasSeeds)
    .map((role) => pluralize(nodes.filter((one) => one.role === role && isUp(one)).length, role));
  const seeds = seedsOf(state).filter(isUp);
  // The network has healed from the end of a peer when no neighbor and no seed counts on it.
  const isHealed = ({ name, role, life, neighbors, strikes }: NodeState) =>
    role === 'peer' &&
    ['silent', 'killed', 'stopped', 'left'].includes(life) &&
    neighbors.size + strikes.size === 0 &&
    !seeds.some(({ list }) => list.get(name));
  const named = (life: NodeState['life'], text?: string, test = (_: NodeState) => true) => {
    const some = nodes.filter((node) => node.life === life && !isHealed(node) && test(node));
    const [first] = some;
    if (first === undefined) return [];
    const said = text ?? (some.length === 1 ? lifeText(network, first) : life);
    return [`${network.titlesOf(some.map(({ name }) => name))} ${said}`];
  };
  const isDisputed = compareSeeds(state).some((row) => row.isDisputed);
  const parts = partsOf(state);
  const problems = [
    ...splitOf(network, parts),
    ...named('silent'),
    ...named('killed'),
    ...named('suspended'),
    ...(isDisputed ? ['the seeds disagree'] : []),
    ...named('running', 'partly unknown', ({ hasGap }) => hasGap),
  ];
  const isConnected = problems.length === 0 && (parts[0]?.length ?? 0) > 1;
  return [
    counts.join(', '),
    ...(isConnected ? ['all connected'] : problems),
    ...named('leaving', 'leaving'),
    ...named('left'),
    ...named('stopped'),
    ...named('no log', 'without a log'),
  ].join('; ');
}

function splitOf(network: Network, parts: readonly string[][]): string[] {
  if (parts.length < 2) return [];
  const groups = parts.filter((part) => part.length > 1);
  if (groups.length === 0) return ['no peer has a neighbor'];
  const alone = parts.slice(groups.length).flat();
  const sizes = groups.length <= 4 ? ` of ${groups.map(({ length }) => length).join(' and ')}` : '';
  return [
    ...(groups.length > 1 ? [`split into ${groups.length} parts${sizes}`] : []),
    ...(alone.length > 0 ? [`${network.titlesOf(alone)} without a neighbor`] : []),
  ];
}
