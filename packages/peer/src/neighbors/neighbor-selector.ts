/**
 * Selects neighbors among the known peers (A5). The probability of the j-th oldest is proportional
 * to j^-α, which leads to a power law of exponent 1 + 1/α for the number of neighbors (A6),
 * although no peer knows these numbers (Fortunato, Flammini, Menczer, "Scale-free network growth by
 * ranking", PRL 96, 218701, 2006).
 */
import type { NodeId } from '@hearsay/common/address';
import type { Random } from '@hearsay/common/random';

/**
 * Selects up to `count` different peers.
 * @param knownPeers oldest first.
 * @param alpha with 0 all peers are equally likely; above 1 the oldest get nearly all connections.
 */
export function selectByRank(
  knownPeers: readonly NodeId[],
  alpha: number,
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
    const weight = (index + 1) ** -alpha;
    const key = -Math.log(1 - random.fraction()) / weight;
    if (smallest.length === count && key >= (smallest.at(-1)?.key as number)) return;
    const position = smallest.findIndex((other) => key < other.key);
    smallest.splice(position === -1 ? smallest.length : position, 0, { id, key });
    smallest.length = Math.min(smallest.length, count);
  });
  return smallest.map(({ id }) => id);
}
