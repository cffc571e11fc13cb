/**
 * Selects neighbors among the known peers (A5). The probability of the j-th oldest is proportional
 * to j^-α, which leads to a power law of exponent 1 + 1/α for the number of neighbors (A6),
 * although no peer knows these numbers (Fortunato, Flammini, Menczer, "Scale-free network growth by
 * ranking", PRL 96, 218701, 2006).
 */
import type { NodeId } from '@hearsay/common/address';
import type { Random } from '@hearsay/common/random';
import type { Discovery } from './discovery.js';

export interface NeighborSelector {
  /** Selects up to `count` different peers. @param knownPeers oldest first. */
  pick(
    knownPeers: readonly NodeId[],
    isEligible: (id: NodeId) => boolean,
    count: number,
    random: Random,
  ): NodeId[];
}

/** With `alpha` 0 all peers are equally likely; above 1 the oldest get nearly all connections. */
export class RankedSelector implements NeighborSelector {
  constructor(private readonly alpha: number) {}

  pick(
    knownPeers: readonly NodeId[],
    isEligible: (id: NodeId) => boolean,
    count: number,
    random: Random,
  ): NodeId[] {
    // Weighted sampling without replacement (Efraimidis and Spirakis, 2006): each peer gets the key
    // -ln(u)/weight, and the smallest keys win.
    if (count <= 0) return [];
    const smallest: { readonly id: NodeId; readonly key: number }[] = [];
    knownPeers.forEach((id, index) => {
      if (!isEligible(id)) return;
      const weight = (index + 1) ** -this.alpha;
      const key = -Math.log(1 - random.fraction()) / weight;
      if (smallest.length === count && key >= (smallest.at(-1)?.key as number)) return;
      const position = smallest.findIndex((other) => key < other.key);
      smallest.splice(position === -1 ? smallest.length : position, 0, { id, key });
      smallest.length = Math.min(smallest.length, count);
    });
    return smallest.map(({ id }) => id);
  }
}

/**
 * Tries an address last if only one seed names it, since that seed may lie (A16). Such addresses
 * are taken from each list in turn, so that a long list gets no more attempts than a short one.
 */
export class ConfirmedFirstSelector implements NeighborSelector {
  constructor(
    private readonly selector: NeighborSelector,
    private readonly discovery: Pick<Discovery, 'listsToCompare'>,
  ) {}

  pick(
    knownPeers: readonly NodeId[],
    isEligible: (id: NodeId) => boolean,
    count: number,
    random: Random,
  ): NodeId[] {
    const lists = this.discovery.listsToCompare ?? [];
    if (lists.length < 2) return this.selector.pick(knownPeers, isEligible, count, random);
    const picks: NodeId[] = [];
    const pickFrom = (ids: ReadonlySet<NodeId>, wanted: number): boolean => {
      const isCandidate = (id: NodeId) => ids.has(id) && !picks.includes(id) && isEligible(id);
      const drawn = this.selector.pick(knownPeers, isCandidate, wanted, random);
      picks.push(...drawn);
      return drawn.length > 0;
    };
    pickFrom(confirmedIds(lists), count);
    let turns = random.shuffle(lists).map((list) => new Set(list));
    while (turns.length > 0)
      turns = turns.filter((ids) => picks.length < count && pickFrom(ids, 1));
    return picks;
  }
}

/** The addresses that at least two lists name. @param lists each without duplicates. */
export function confirmedIds(lists: readonly (readonly NodeId[])[]): Set<NodeId> {
  const seen = new Set<NodeId>();
  const confirmed = new Set<NodeId>();
  for (const id of lists.flat()) (seen.has(id) ? confirmed : seen).add(id);
  return confirmed;
}
