/**
 * What the programs never did, though they had the time and each other. Such silence decides a
 * check that would otherwise have found nothing to judge. It proves nothing if the lab could not
 * read all messages, or if something kept the peers apart.
 */

import type { NodeRole } from '@hearsay/common/address';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { LogEventName, NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import { failed, omitted } from './check-helpers.js';
import { deadNodesOf, deathClaimsIn, latestReportMs } from './projections/deaths.js';
import type { Run } from './run.js';

/** The time for peers to register and to find each other. */
const joinMs = 3_000;
const gossipIntervals = 2;

/** The peers that could have acted for this long, if there are at least two. */
function ableFor(run: Run, ms: number): NodeName[] {
  const fromMs = run.nowMs - ms;
  const able = run.peers.filter(
    (one) => run.availability.hasListened(one) && run.wasUp(one, fromMs),
  );
  const isDisturbed = run.cuts.affected(undefined, fromMs, run.nowMs);
  return fromMs < 0 || isDisturbed || able.length < 2 ? [] : able;
}

/** @param what the end of the sentence: what the peers did not do. */
function inactive(run: Run, to: NodeRole, ms: number, what: string): CheckResult | undefined {
  const able = ableFor(run, joinMs + ms);
  if (able.length === 0 || !run.wireComplete || run.unreadTo(to).length > 0) return undefined;
  const ranFor = formatSeconds(run.nowMs - Math.max(...able.map(run.startMs)));
  const saw = `${pluralize(able.length, 'peer')} ran for ${ranFor} and ${what}`;
  return { ...omitted(saw), isIdle: true };
}

function hasLogged(run: Run, nodes: readonly NodeName[], ...events: LogEventName[]): boolean {
  return nodes.some((node) => events.some((event) => run.lines.of(node, event).length > 0));
}

/** No peer has sent any gossip. Without neighbors, the messages that a peer logs go nowhere. */
export function missingGossip(run: Run): CheckResult | undefined {
  const isActive =
    run.index.messages('gossip').some(({ from }) => run.peers.includes(from)) ||
    hasLogged(run, run.peers, 'received') ||
    (hasLogged(run, run.peers, 'made') && missingNeighbors(run) === undefined);
  if (isActive || !run.showsSenders) return undefined;
  return inactive(run, 'peer', gossipIntervals * run.timing.gossipMs, 'sent no message');
}

/** No peer has become a neighbor of another. */
export function missingNeighbors(run: Run): CheckResult | undefined {
  const isActive =
    run.peers.some((peer) => run.neighbors.allOf(peer).size > 0) ||
    hasLogged(run, run.peers, 'neighbor', 'received');
  if (isActive) return undefined;
  return inactive(run, 'peer', run.timing.gossipMs, 'no two exchanged a message');
}

/** The peers have sent each other nothing at all, and called no `ping`. */
export function missingLiveness(run: Run): CheckResult | undefined {
  const isActive =
    run.probes.senders.size > 0 || run.unread.between(run.peers, run.allPeers).length > 0;
  return isActive ? undefined : (missingNeighbors(run) ?? missingGossip(run));
}

/** No peer has registered with a seed. */
export function missingRegistrations(run: Run): CheckResult | undefined {
  const isActive =
    [...run.registrations.all].some(({ peer }) => run.peers.includes(peer)) ||
    hasLogged(run, run.allSeeds, 'registered');
  if (isActive || run.allSeeds.length === 0) return undefined;
  return inactive(run, 'seed', 0, 'registered with no seed');
}

/**
 * No peer has reported a node that was dead for long enough, though one had asked it before, or
 * none ever asks any.
 */
export function missingReport(run: Run): CheckResult | undefined {
  const deaths = deadNodesOf(run);
  const diedMs = Math.max(...deaths.map(({ atMs }) => atMs));
  const isDue = deaths.length > 0 && diedMs + latestReportMs(run.timing) <= run.nowMs;
  if (!isDue || !run.wireComplete || run.unreadReports(run.peers, diedMs).length > 0)
    return undefined;
  const able = ableFor(run, run.nowMs - diedMs);
  const dead = deaths.map(({ node }) => node);
  const isReported = deathClaimsIn(run, 0).some((claim) => dead.includes(claim.dead));
  const wasAsked = able.some((peer) => dead.some((node) => run.probes.of(peer, node).length > 0));
  const isNoticeable = wasAsked || run.probes.senders.size === 0;
  if (able.length === 0 || isReported || hasLogged(run, able, 'reported') || !isNoticeable)
    return undefined;
  const ago = formatSeconds(run.nowMs - diedMs);
  return omitted(`${formatNames(dead)} had been dead for ${ago}, and no peer reported it`);
}

/** A peer that has had no answer for this long will not get one. */
const answerMs = 3_000;

/**
 * A peer never began to listen, because it still waits for the answer of another node. It has
 * talked to that node, so neither its command nor a slow start explains this.
 */
export function hangingStart(run: Run, peer: NodeName): CheckResult | undefined {
  if (run.availability.currentDowntime(peer)?.event.kind !== 'started' || !run.isRunning(peer))
    return undefined;
  const [request] = [...run.allPeers, ...run.seeds]
    .flatMap((other) => run.dials.of(peer, other))
    .flatMap(({ lastMessage, end }) => (end === undefined && lastMessage) || [])
    .sort((a, b) => b.atMs - a.atMs);
  if (request?.from !== peer || request.atMs + answerMs > run.nowMs) return undefined;
  const { to, atMs, message } = request;
  const awaitsAnswer =
    message.kind === 'connect'
      ? run.refusals.areRequestsConfirmed
      : run.lists.unansweredBy(to).includes(request);
  if (!awaitsAnswer || run.guests.includes(to) || !run.wasUp(to, atMs)) return undefined;
  const waited = formatSeconds(run.nowMs - atMs);
  return failed(`${peer} waited ${waited} for an answer of ${to}, and never listened`, request);
}
