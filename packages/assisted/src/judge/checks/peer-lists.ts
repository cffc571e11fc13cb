/** What peers do with the lists of their seeds (A4). */

import type { SentPeerList } from '@hearsay/grader/history/peer-lists';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, onePassSuffices, passed, unsure } from '../check-helpers.js';
import { livePeerCheck } from '../check-kinds.js';
import { missingNeighbors, missingRegistrations } from '../inactivity.js';
import type { Run } from '../run.js';

/** The time in which a peer asks for a list and a seed sends it. */
const listMs = 2_000;
/** The time in which a peer reads a list that has come. */
const readingMs = 300;
/** Fewer peers may use the same one of their lists by chance, even in a repeated run. */
const agreeingPeersMin = 3;

/** The lists that a peer got since its process started. */
export function listsSentTo(run: Run, peer: NodeName): SentPeerList[] {
  const sinceMs = run.startMs(peer);
  // A list that was sent after the peer had hung up did not arrive.
  const left = run.registrations
    .of(peer, sinceMs)
    .filter((one) => run.registrations.hungUpEarly(one));
  return run.lists.all.filter(
    ({ requester, event }) =>
      requester === peer && event.atMs >= sinceMs && !left.some(({ list }) => list === event),
  );
}

/** The seeds whose list came so shortly before the peer hung up that it may not have read it. */
export function seedsLeftAtOnce(run: Run, peer: NodeName): Set<NodeName> {
  const left = run.registrations
    .of(peer, run.startMs(peer))
    .filter(({ list, end }) => list && end?.from === peer && end.atMs < list.atMs + readingMs);
  return new Set(left.map(({ seed }) => seed));
}

/** The peers that only one seed has listed, by seed. */
function peersNamedOnlyBy(
  lists: readonly SentPeerList[],
  requester: NodeName,
): Map<NodeName, Set<NodeName>> {
  const only = new Map<NodeName, Set<NodeName>>();
  for (const { seed, peers } of lists) {
    for (const peer of peers.filter((one) => one !== requester)) {
      if (lists.some((other) => other.seed !== seed && other.peers.includes(peer))) continue;
      only.getOrInsertComputed(seed, () => new Set()).add(peer);
    }
  }
  return only;
}

const takesTheUnion = livePeerCheck({
  rules: ['A4'],
  expected:
    'A peer merges the lists of all its seeds: it knows peers that only one of them listed.',
  showsHabit: true,
  // A peer dials only a random few of the union, so not every peer shows it.
  combine: onePassSuffices,
  judge: (run, peer) =>
    judgeMissingList(run, peer) ?? judgeByLog(run, peer) ?? judgeByDials(run, peer),
});

/** Fails if a seed has confirmed a registration, and the peer has never asked for its list. */
function judgeMissingList(run: Run, peer: NodeName): CheckResult | undefined {
  const sinceMs = run.startMs(peer);
  const all = run.registrations.of(peer, sinceMs);
  const missing = all.find(
    ({ seed, event, isAnswered, isListRequested }) =>
      isAnswered &&
      !isListRequested &&
      event.atMs + listMs <= run.nowMs &&
      run.wasUp(seed, event.atMs) &&
      !all.some((other) => other.seed === seed && other.list !== undefined) &&
      run.unread.between([seed], [peer], sinceMs).length === 0 &&
      run.unread.between([peer], [seed], sinceMs).length === 0,
  );
  if (missing === undefined) return undefined;
  // Some peers draw their seeds a second time for the lists.
  const asked = new Set(listsSentTo(run, peer).map(({ seed }) => seed));
  const joined = new Set(all.filter(({ isAnswered }) => isAnswered).map(({ seed }) => seed));
  if (asked.size >= joined.size) return undefined;
  const { seed, event } = missing;
  return failed(`${peer} registered with ${seed} and never asked for its list`, event);
}

/** Whether the union that a peer has logged has a peer from each of its seeds. */
function judgeByLog(run: Run, peer: NodeName): CheckResult | undefined {
  const union = run.lines.of(peer, 'union').findLast(({ peers }) => peers !== undefined);
  if (union?.peers === undefined) return undefined;
  const before = listsSentTo(run, peer).filter(
    ({ event, isAnswer }) => isAnswer && event.atMs <= union.atMs,
  );
  // A seed may have removed peers since its earlier lists.
  const latest = new Map(before.map((list) => [list.seed, list]));
  const only = peersNamedOnlyBy([...latest.values()], peer);
  for (const seed of seedsLeftAtOnce(run, peer)) {
    const isKnown = [...(only.get(seed) ?? [])].some((one) => union.peers?.includes(one));
    if (!isKnown) only.delete(seed);
  }
  if (only.size < 2) return undefined;
  for (const [seed, peers] of only) {
    if (peers.values().some((one) => union.peers?.includes(one))) continue;
    const saw = `the union of ${peer} lacks ${[...peers][0]}, which only ${seed} listed`;
    return failed(saw, union, latest.get(seed)?.event ?? union);
  }
  return passed(`the union of ${peer} has peers that only one seed listed, from each seed`, union);
}

/** Whether a peer dialed peers that it can only know from different seeds. */
function judgeByDials(run: Run, peer: NodeName): CheckResult {
  const only = peersNamedOnlyBy(listsSentTo(run, peer), peer);
  if (only.size < 2) {
    const question = `no two seeds of ${peer} listed peers that the others did not`;
    return missingRegistrations(run) ?? unsure(question);
  }
  const dials = [...only].flatMap(([seed, peers]) => {
    for (const other of peers) {
      const dial = run.dials.firstFrom(peer, other);
      if (dial !== undefined) return [{ dial, other, seed }];
    }
    return [];
  });
  const saw = dials.map(({ other, seed }) => `${other}, which only ${seed} listed`);
  const events = dials.map(({ dial }) => dial);
  if (dials.length >= 2) return passed(`${peer} dialed ${saw.join(', and ')}`, ...events);
  const dialText = dials.length === 0 ? 'no peer that only one seed listed' : saw[0];
  // Lists from the lab's own seeds may not be what the program understands.
  const missing = dials.length === 0 && run.seeds.length > 0 ? missingNeighbors(run) : undefined;
  if (missing !== undefined) return missing;
  const chance = unsure(`chance may explain it: ${peer} dialed ${dialText}`, ...events);
  // Each of the peers may choose one neighbor at random, but not each from the same list.
  const place = sharedPlace(run);
  return place
    ? failed(`each peer dialed only peers from the ${place} list that it got`, ...events)
    : chance;
}

/** Whether all peers that have dialed have used only their first list, or only their last. */
function sharedPlace(run: Run): 'first' | 'last' | undefined {
  const places = run.peers.flatMap((peer) => {
    const only = [...peersNamedOnlyBy(listsSentTo(run, peer), peer).values()];
    const used = only.map((peers) =>
      peers.values().some((other) => run.dials.firstFrom(peer, other)),
    );
    if (!used.includes(true)) return [];
    if (used.length < 3 || used.indexOf(true) !== used.lastIndexOf(true)) return undefined;
    return (used[0] && 'first') || (used.at(-1) && 'last') || undefined;
  });
  return places.length >= agreeingPeersMin && new Set(places).size === 1 ? places[0] : undefined;
}

export const peerListChecks = {
  'takes-the-union': takesTheUnion,
} as const satisfies Record<string, Check>;
