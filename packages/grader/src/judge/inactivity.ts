/**
 * What the programs never did, though they had the time and each other. Such silence decides a
 * check that would otherwise have found nothing to judge. It proves nothing if the lab could not
 * read all messages, or if something kept the peers apart.
 */
import type { NodeRole } from '@hearsay/common/address';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '../history/run-event.js';
import type { RunHistory } from '../history/run-history.js';
import type { CheckParameters, CheckResult } from './check.js';
import {
  type CheckViolation,
  failed,
  formatNames,
  nodesWithRole,
  unsure,
} from './check-helpers.js';
import { availabilityIn } from './projections/availability.js';
import { cutsIn } from './projections/cuts.js';
import { deadNodesOf, deathClaimsIn, latestReportMs } from './projections/deaths.js';
import { livenessRequestsIn } from './projections/liveness-requests.js';
import { logLinesIn } from './projections/log-lines.js';
import { wireShowsSenders } from './projections/message-delivery.js';
import { messageTracesIn } from './projections/message-traces.js';
import { neighborPeriodsIn } from './projections/neighbor-periods.js';
import { registrationsIn } from './projections/registrations.js';
import { mayBeMissed, unreadReports, unreadTo } from './projections/unread-messages.js';

/** The time for peers to register and to find each other. */
const joinMs = 3_000;
const gossipIntervals = 2;

/** An open question, unless something was missing. */
export function missingOr(missing: CheckViolation | undefined, question: string): CheckResult {
  return missing === undefined ? unsure(question) : failed(missing.saw, ...missing.evidence);
}

/** The peers that could have acted for this long, if there are at least two. */
function ableFor(history: RunHistory, ms: number): NodeName[] {
  const fromMs = history.nowMs - ms;
  const isDisturbed = cutsIn(history).affected(undefined, fromMs, history.nowMs);
  const able = nodesWithRole(history, 'peer', 'no guests').filter(
    (peer) =>
      availabilityIn(history).hasListened(peer) &&
      availabilityIn(history).wasUp(peer, fromMs, history.nowMs),
  );
  return fromMs < 0 || isDisturbed || able.length < 2 ? [] : able;
}

function hasUnread(history: RunHistory, to: NodeRole, isSuspect = mayBeMissed): boolean {
  return unreadTo(history, to, nodesWithRole(history, 'peer', 'no guests')).some(isSuspect);
}

/** Whether a peer has had company for this long, and never a neighbor. */
export function wasAlwaysAlone(history: RunHistory, peer: NodeName, ms: number): boolean {
  return (
    ableFor(history, joinMs + ms).includes(peer) &&
    neighborPeriodsIn(history).allOf(peer).size === 0
  );
}

/** No peer has sent any gossip. */
export function missingGossip(history: RunHistory): CheckViolation | undefined {
  const waitMs = joinMs + gossipIntervals * history.timing.gossipMs;
  const able = ableFor(history, waitMs);
  const { firstGossip } = messageTracesIn(history);
  const peers = nodesWithRole(history, 'peer', 'no guests');
  const isActive = peers.some(
    (peer) =>
      firstGossip.has(peer) ||
      logLinesIn(history).of(peer, 'made').length > 0 ||
      logLinesIn(history).of(peer, 'received').length > 0,
  );
  if (able.length === 0 || isActive || !wireShowsSenders(history) || hasUnread(history, 'peer'))
    return undefined;
  return inactive(history, able, 'sent no message');
}

/** No peer has become a neighbor of another. */
export function missingNeighbors(history: RunHistory): CheckViolation | undefined {
  const able = ableFor(history, joinMs + history.timing.gossipMs);
  const peers = nodesWithRole(history, 'peer', 'no guests');
  const isActive = peers.some(
    (peer) =>
      neighborPeriodsIn(history).allOf(peer).size > 0 ||
      logLinesIn(history).of(peer, 'neighbor').length > 0,
  );
  if (able.length === 0 || isActive || !history.wireComplete || hasUnread(history, 'peer'))
    return undefined;
  return inactive(history, able, 'no two exchanged a message');
}

/** The peers have sent each other nothing at all, and called no `ping`. */
export function missingLiveness(history: RunHistory): CheckViolation | undefined {
  const isActive =
    livenessRequestsIn(history).senders.size > 0 || hasUnread(history, 'peer', () => true);
  return isActive ? undefined : (missingNeighbors(history) ?? missingGossip(history));
}

/** No peer has registered with a seed. */
export function missingRegistrations(history: RunHistory): CheckViolation | undefined {
  const able = ableFor(history, joinMs);
  const peers = new Set(nodesWithRole(history, 'peer', 'no guests'));
  const seeds = nodesWithRole(history, 'seed', 'with guests');
  const isActive =
    [...registrationsIn(history).all].some(({ peer }) => peers.has(peer)) ||
    seeds.some((seed) => logLinesIn(history).of(seed, 'registered').length > 0);
  if (able.length === 0 || seeds.length === 0 || isActive) return undefined;
  if (!history.wireComplete || hasUnread(history, 'seed')) return undefined;
  return inactive(history, able, 'registered with no seed');
}

/** @param what the end of the sentence: what the peers did not do. */
function inactive(history: RunHistory, peers: readonly NodeName[], what: string): CheckViolation {
  const startsMs = peers.map((peer) => availabilityIn(history).runStartMs(peer, history.nowMs));
  const ranFor = formatSeconds(history.nowMs - Math.max(...startsMs));
  return { saw: `${pluralize(peers.length, 'peer')} ran for ${ranFor} and ${what}`, evidence: [] };
}

/**
 * No peer has reported a node that was dead for long enough, though one had asked it before, or
 * none ever asks any.
 */
export function missingReport(
  history: RunHistory,
  parameters: CheckParameters,
): CheckViolation | undefined {
  const deaths = deadNodesOf(history, parameters);
  const dueMs = history.nowMs - latestReportMs(history.timing);
  const [first] = deaths;
  const areDue = first !== undefined && deaths.every(({ atMs }) => atMs <= dueMs);
  const peers = nodesWithRole(history, 'peer', 'no guests');
  if (!areDue || !history.wireComplete || unreadReports(history, peers).length > 0)
    return undefined;
  // The peers that could have noticed the first death.
  const able = ableFor(history, history.nowMs - first.atMs);
  const dead = new Set(deaths.map(({ node }) => node));
  const isReported = deathClaimsIn(history, first.atMs).length > 0;
  const isLogged = able.some((peer) => logLinesIn(history).of(peer, 'reported').length > 0);
  const requests = livenessRequestsIn(history);
  const wasAsked = able.some((peer) =>
    [...dead].some((node) => requests.of(peer, node).length > 0),
  );
  const isNoticeable = wasAsked || requests.senders.size === 0;
  if (able.length === 0 || isReported || isLogged || !isNoticeable) return undefined;
  const ago = formatSeconds(history.nowMs - first.atMs);
  const names = formatNames([...dead]);
  return { saw: `${names} had been dead for ${ago}, and no peer reported it`, evidence: [] };
}
