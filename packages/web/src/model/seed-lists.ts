/**
 * Compares the lists of the seeds. A peer registers only with a majority, so lists differ all the
 * time. They disagree if one seed has removed a peer that another still lists, unless the peer runs
 * and has a majority again. Seeds that vote share one list, so they disagree if they differ at all.
 */
import { pluralize } from '@hearsay/common/pluralize';
import { hasEndedInOrder, isUp, type Network, type NodeState, type Snapshot } from './network.js';

export type ListEntry = 'listed' | 'removed' | 'absent' | 'unknown' | 'down';

export interface ListRow {
  readonly peer: string;
  /** There is one entry for each seed, in the order of the snapshot. */
  readonly entries: readonly ListEntry[];
  readonly isDisputed: boolean;
  /** This is undefined if the lists are as they should be. */
  readonly problem: string | undefined;
  /** Whether the problem is a fault. The seeds cannot know at once that a peer has stopped. */
  readonly isOdd: boolean;
}

const tooFewLists = 'not on a majority of the lists';

export function seedsOf(state: Snapshot): NodeState[] {
  return [...state.values()].filter(({ role }) => role === 'seed');
}

export function compareSeeds(state: Snapshot): ListRow[] {
  const seeds = seedsOf(state);
  const peers = [...state.values()].filter(({ role }) => role === 'peer');
  const areVoting = seeds.every(({ isVoting, hasLog }) => isVoting || !hasLog);
  return peers.map((peer) => {
    const entries = seeds.map((seed) => entryOf(seed, peer.name));
    const count = (wanted: ListEntry) => entries.filter((entry) => entry === wanted).length;
    const [listed, removed] = [count('listed'), count('removed')];
    const mayList = listed + count('unknown');
    const row = (problem?: string, isOdd = false, isDisputed = false) => ({
      peer: peer.name,
      entries,
      problem,
      isOdd,
      isDisputed,
    });
    if (peer.life === 'leaving') return row();
    const hasMajority = isUp(peer) && mayList > seeds.length / 2;
    if (listed > 0 && removed > 0 && (areVoting || !hasMajority))
      return row('removed only by some', true, true);
    if (listed > 0 && count('absent') > 0 && areVoting)
      return row('listed only by some', true, true);
    if (listed > 0 && !isUp(peer)) return row(`${peer.life}, but listed`, !hasEndedInOrder(peer));
    const lacksMajority = seeds.length > 0 && mayList + count('down') <= seeds.length / 2;
    return peer.life === 'running' && lacksMajority ? row(tooFewLists, true) : row();
  });
}

/** Says in one sentence whether the seeds agree. */
export function agreementOf(network: Network, state: Snapshot): string {
  const running = seedsOf(state).filter(isUp);
  const known = running.filter((seed) => entryOf(seed, '') !== 'unknown');
  if (running.length === 0) return 'No seed is running.';
  if (running.length === 1) return 'Only one seed is running, so there are no lists to compare.';
  if (known.length < 2) return 'The logs do not show whether the seeds agree.';
  const rows = compareSeeds(state);
  const titlesOf = (some: readonly ListRow[]) => network.titlesOf(some.map(({ peer }) => peer));
  const disputed = rows.filter(({ isDisputed }) => isDisputed);
  if (disputed.length > 0) return `The seeds disagree about ${titlesOf(disputed)}.`;
  const which = known.length < running.length ? 'seeds with complete logs' : 'running seeds';
  const agree = `The ${known.length < seedsOf(state).length ? which : 'seeds'} agree`;
  const lacking = rows.filter(({ problem }) => problem === tooFewLists);
  if (lacking.length > 0) return `${agree}, but too few of them list ${titlesOf(lacking)}.`;
  const stale = rows.filter(({ problem }) => problem !== undefined);
  if (stale.length > 0) return `${agree}, but have not removed ${titlesOf(stale)} yet.`;
  const listed = rows.filter(
    ({ peer, entries }) => entries.includes('listed') && state.get(peer)?.life !== 'leaving',
  );
  const outvoted = listed.filter(({ entries }) => entries.includes('removed'));
  if (outvoted.length > 0)
    return `${agree} by majority: only a minority has removed ${titlesOf(outvoted)}.`;
  return listed.every(({ peer }) => known.every(({ list }) => list.get(peer)))
    ? `${agree}: they have the same list of ${pluralize(listed.length, 'peer')}.`
    : `${agree}: their lists differ only because each peer registers with a majority, not all.`;
}

export function entryOf(seed: NodeState, peer: string): ListEntry {
  if (!isUp(seed)) return 'down';
  if (seed.hasGap || seed.life === 'no log') return 'unknown';
  const isListed = seed.list.get(peer);
  return isListed === undefined ? 'absent' : isListed ? 'listed' : 'removed';
}
