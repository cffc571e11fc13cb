/**
 * What the programs never did, though they had the time and each other. Such silence decides a
 * check that would otherwise have found nothing to judge. It proves nothing if the lab could not
 * read all messages, or if something kept the peers apart.
 */

import type { NodeRole } from '@hearsay/common/address';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '../history/run-event.js';
import type { CheckResult } from './check.js';
import { type CheckViolation, failed, formatNames, unsure } from './check-helpers.js';
import { deadNodesOf, deathClaimsIn, latestReportMs } from './projections/deaths.js';
import { mayBeMissed } from './projections/unread-messages.js';
import type { Run } from './run.js';

/** The time for peers to register and to find each other. */
const joinMs = 3_000;
const gossipIntervals = 2;

/** An open question, unless something was missing. */
export function missingOr(missing: CheckViolation | undefined, question: string): CheckResult {
  return missing === undefined ? unsure(question) : failed(missing.saw, ...missing.evidence);
}

/** The peers that could have acted for this long, if there are at least two. */
function ableFor(run: Run, ms: number): NodeName[] {
  const fromMs = run.nowMs - ms;
  const isDisturbed = run.cuts.affected(undefined, fromMs, run.nowMs);
  const able = run.peers.filter(
    (peer) => run.availability.hasListened(peer) && run.wasUp(peer, fromMs),
  );
  return fromMs < 0 || isDisturbed || able.length < 2 ? [] : able;
}

function hasUnread(run: Run, to: NodeRole, isSuspect = mayBeMissed): boolean {
  return run.unreadTo(to, run.peers).some(isSuspect);
}

/** Whether a peer has had company for this long, and never a neighbor. */
export function wasAlwaysAlone(run: Run, peer: NodeName, ms: number): boolean {
  return ableFor(run, joinMs + ms).includes(peer) && run.neighbors.allOf(peer).size === 0;
}

/** No peer has sent any gossip. */
export function missingGossip(run: Run): CheckViolation | undefined {
  const waitMs = joinMs + gossipIntervals * run.timing.gossipMs;
  const able = ableFor(run, waitMs);
  const { firstGossip } = run.traces;
  const peers = run.peers;
  const isActive = peers.some(
    (peer) =>
      firstGossip.has(peer) ||
      run.lines.of(peer, 'made').length > 0 ||
      run.lines.of(peer, 'received').length > 0,
  );
  if (able.length === 0 || isActive || !run.showsSenders || hasUnread(run, 'peer'))
    return undefined;
  return inactive(run, able, 'sent no message');
}

/** No peer has become a neighbor of another. */
export function missingNeighbors(run: Run): CheckViolation | undefined {
  const able = ableFor(run, joinMs + run.timing.gossipMs);
  const peers = run.peers;
  const isActive = peers.some(
    (peer) => run.neighbors.allOf(peer).size > 0 || run.lines.of(peer, 'neighbor').length > 0,
  );
  if (able.length === 0 || isActive || !run.wireComplete || hasUnread(run, 'peer'))
    return undefined;
  return inactive(run, able, 'no two exchanged a message');
}

/** The peers have sent each other nothing at all, and called no `ping`. */
export function missingLiveness(run: Run): CheckViolation | undefined {
  const isActive = run.probes.senders.size > 0 || hasUnread(run, 'peer', () => true);
  return isActive ? undefined : (missingNeighbors(run) ?? missingGossip(run));
}

/** No peer has registered with a seed. */
export function missingRegistrations(run: Run): CheckViolation | undefined {
  const able = ableFor(run, joinMs);
  const peers = new Set(run.peers);
  const seeds = run.allSeeds;
  const isActive =
    [...run.registrations.all].some(({ peer }) => peers.has(peer)) ||
    seeds.some((seed) => run.lines.of(seed, 'registered').length > 0);
  if (able.length === 0 || seeds.length === 0 || isActive) return undefined;
  if (!run.wireComplete || hasUnread(run, 'seed')) return undefined;
  return inactive(run, able, 'registered with no seed');
}

/** @param what the end of the sentence: what the peers did not do. */
function inactive(run: Run, peers: readonly NodeName[], what: string): CheckViolation {
  const startsMs = peers.map((peer) => run.startMs(peer));
  const ranFor = formatSeconds(run.nowMs - Math.max(...startsMs));
  return { saw: `${pluralize(peers.length, 'peer')} ran for ${ranFor} and ${what}`, evidence: [] };
}

/**
 * No peer has reported a node that was dead for long enough, though one had asked it before, or
 * none ever asks any.
 */
export function missingReport(run: Run): CheckViolation | undefined {
  const deaths = deadNodesOf(run);
  const dueMs = run.nowMs - latestReportMs(run.timing);
  const [first] = deaths;
  const areDue = first !== undefined && deaths.every(({ atMs }) => atMs <= dueMs);
  const peers = run.peers;
  if (!areDue || !run.wireComplete || run.unreadReports(peers).length > 0) return undefined;
  // The peers that could have noticed the first death.
  const able = ableFor(run, run.nowMs - first.atMs);
  const dead = new Set(deaths.map(({ node }) => node));
  const isReported = deathClaimsIn(run, first.atMs).length > 0;
  const isLogged = able.some((peer) => run.lines.of(peer, 'reported').length > 0);
  const requests = run.probes;
  const wasAsked = able.some((peer) =>
    [...dead].some((node) => requests.of(peer, node).length > 0),
  );
  const isNoticeable = wasAsked || requests.senders.size === 0;
  if (able.length === 0 || isReported || isLogged || !isNoticeable) return undefined;
  const ago = formatSeconds(run.nowMs - first.atMs);
  const names = formatNames([...dead]);
  return { saw: `${names} had been dead for ${ago}, and no peer reported it`, evidence: [] };
}
