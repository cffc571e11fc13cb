/**
 * Compares the lists of the seeds. A peer registers only with a majority, so lists differ all the
 * time. They disagree if one seed has removed a peer that another still lists.
 */
import { isUp, type NetworkState, type NodeState } from './network.js';

export type ListEntry = 'listed' | 'removed' | 'absent' | 'unknown' | 'down';

export interface ListRow {
  readonly peer: string;
  /** One for each seed, in the order of the state. */
  readonly entries: readonly ListEntry[];
  /** Whether the seeds disagree about a peer that is down or has lost its majority. */
  readonly isDisputed: boolean;
  /** Undefined if the lists are as they should be. */
  readonly problem: string | undefined;
}

export function seedsOf(state: NetworkState): NodeState[] {
  return [...state.values()].filter(({ role }) => role === 'seed');
}

export function compareSeeds(state: NetworkState): ListRow[] {
  const seeds = seedsOf(state);
  const peers = [...state.values()].filter(({ role }) => role === 'peer');
  return peers.map((peer) => {
    const entries = seeds.map((seed) => entryOf(seed, peer.name));
    const count = (wanted: ListEntry) => entries.filter((entry) => entry === wanted).length;
    const listed = count('listed');
    const hasMajority = peer.life === 'running' && listed > seeds.length / 2;
    const isMixed = listed > 0 && count('removed') > 0;
    const mayList = listed + count('unknown') + count('down');
    const problem = isMixed
      ? 'removed only by some'
      : !isUp(peer) && listed > 0
        ? `${peer.life}, but listed`
        : peer.life === 'running' && seeds.length > 0 && mayList <= seeds.length / 2
          ? 'not on a majority of the lists'
          : undefined;
    return { peer: peer.name, entries, isDisputed: isMixed && !hasMajority, problem };
  });
}

function entryOf(seed: NodeState, peer: string): ListEntry {
  if (!isUp(seed)) return 'down';
  if (seed.hasGap || seed.life === 'no log') return 'unknown';
  const isListed = seed.list.get(peer);
  return isListed === undefined ? 'absent' : isListed ? 'listed' : 'removed';
}
