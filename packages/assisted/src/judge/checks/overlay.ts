/** How peers connect to each other (A5, A6). */

import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import { type NodeName, noConnection, type RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { failed, held, notApplicable, passed, unsure } from '../check-helpers.js';
import { eventualCheck, invariantCheck, livePeerCheck } from '../check-kinds.js';
import { hangingStart, missingNeighbors } from '../inactivity.js';
import type { LoggedLine } from '../projections/log-lines.js';
import { componentsOf, overlayGraphOf } from '../projections/overlay-graph.js';
import type { Run } from '../run.js';
import { notObservable, unlessUnread, wireUnreadable } from '../unseen.js';

/** The limit of the editions of 2020 and 2024. */
const neighborsMax = 4;

/** A missing connection counts only if it could have been observed. */
function missingNeighborResult(run: Run, saw: string, ...evidence: RunEvent[]): CheckResult {
  const isIdle = run.peers.every((peer) => run.neighbors.allOf(peer).size === 0);
  const missing = unlessUnread(run.unreadTo('peer'), saw, ...evidence);
  return notObservable(run, 'neighbor') ?? { ...missing, isIdle };
}

function notListeningResult(run: Run, peer: NodeName): CheckResult {
  const exit = run.orderlyExits.find(({ node }) => node === peer);
  if (exit !== undefined) return failed(`${peer} was refused, and exited without a neighbor`, exit);
  const event = run.availability.currentDowntime(peer)?.event;
  if (event?.kind !== 'started') return unsure(`${peer} is not running`);
  // All peers run the same program, so this one may be slow or may have been started wrongly.
  const doOthersListen = run.peers.some((other) => run.availability.hasListened(other));
  return (doOthersListen ? unsure : failed)(`${peer} never listened`, event);
}

/** Some programs wait before they connect. 0 if no peer has sent another anything. */
function shortestJoinMs(run: Run): number {
  const delaysMs = run.peers.flatMap((peer) =>
    [...run.neighbors.allOf(peer).values()].flat().map(({ fromMs }) => fromMs - run.startMs(peer)),
  );
  return delaysMs.length > 0 ? Math.min(...delaysMs) : 0;
}

const hasNeighbors = livePeerCheck({
  rules: ['A5'],
  expected: 'Each peer connects to other peers.',
  showsHabit: true,
  takes: { count: 'the least number of neighbors (default: 1)' },
  judge(run, peer) {
    const { count = 1 } = run;
    const graph = overlayGraphOf(run);
    const neighbors = graph.get(peer);
    if (neighbors === undefined) return hangingStart(run, peer) ?? notListeningResult(run, peer);
    if (graph.size === 1) return unsure(`${peer} is the only live peer`);
    const names = neighbors.size > 0 ? formatNames([...neighbors.keys()]) : 'no peer';
    const saw = `${peer} is connected to ${names}`;
    if (neighbors.size >= count) return passed(saw, ...neighbors.values());
    if (run.nowMs - run.startMs(peer) < shortestJoinMs(run))
      return unsure(`the other peers took longer to find a neighbor than ${peer} has run`);
    return missingNeighborResult(run, count > 1 ? `${saw}, not to ${count} peers` : saw);
  },
});

const noSelfNeighbor = invariantCheck({
  rules: ['A5'],
  expected: 'No peer has itself as a neighbor.',
  showsHabit: true,
  isLoadIndependent: true,
  isConclusive: true,
  needsOwnConnections: true,
  inspect(run) {
    const results = run.checked('peer').flatMap((peer) => judgeSelf(run, peer));
    return { results, unknownMessage: 'no log shows clearly to which peers they are connected' };
  },
});

function judgeSelf(run: Run, peer: NodeName): CheckResult | CheckResult[] {
  const lines = run.lines.of(peer, 'neighbor');
  const own = lines.find(({ about }) => about === peer);
  if (own !== undefined) {
    const saw = `${peer} logged itself as a neighbor`;
    if (areNeighborsReal(run, peer)) return failed(saw, own);
    return unsure(`${saw}, but it also logs peers that it has no contact with`, own);
  }
  if (lines.length > 0) return held(`${peer} logged only others as neighbors`, lines);
  const [self] = run.dials.of(peer, peer);
  if (self !== undefined)
    return unsure(`${peer} connected to itself, and no log shows what for`, self.dial);
  const contacts = [...run.neighbors.allOf(peer).values()].flat().map(({ event }) => event);
  // No table of the system shows the datagrams that a peer has sent to itself.
  const connected = contacts.filter(
    (one) => one.kind === 'said' && one.connection !== noConnection,
  );
  return held(`${peer} connected only to others`, connected);
}

/**
 * Whether the neighbors that a peer has logged are those that it had contact with. Some programs
 * log all peers that they know, and leave themselves out later.
 */
function areNeighborsReal(run: Run, peer: NodeName): boolean {
  const hadContact = ({ about = peer }: LoggedLine): boolean =>
    about === peer ||
    !run.isNode(about) ||
    run.neighbors.of(peer, about).length + run.neighbors.of(about, peer).length > 0;
  return !run.wireComplete || run.lines.of(peer, 'neighbor').every(hadContact);
}

const refusalIsNoNeighbor = invariantCheck({
  rules: ['A5'],
  expected:
    "If peer B refuses peer A's request to connect, A sends B no gossip and no liveness requests.",
  takes: { about: 'the peers that were refused (default: all)' },
  inspect(run) {
    const { refusals } = run;
    const peers = run.checked('peer');
    const refused = peers.filter((peer) => refusals.wasRefused(peer));
    const violations = refusals.ignored
      .filter(({ from }) => peers.includes(from))
      .map(({ from, to, refusal, message }) =>
        failed(`${to} refused ${from}, which still treats it as a neighbor`, message, refusal),
      );
    const isUnread = refused.some((peer) =>
      refusals
        .standing(peer)
        .some(({ from, atMs }) => run.unreadTo('peer', [peer], atMs).some(({ to }) => to === from)),
    );
    const unreadable = wireUnreadable(run, run.wireComplete && !isUnread);
    if (violations.length === 0 && unreadable !== undefined) return unreadable;
    const missing = missingNeighbors(run);
    // What cannot be read may be a refusal.
    const mayRefuse = run.canRefuse || run.unread.between(run.peers, run.peers).length > 0;
    if (refused.length === 0 && !mayRefuse && missing === undefined)
      return notApplicable('the grader saw no way in which the program refuses a connection');
    const respected = refused.flatMap((peer) => {
      const all = refusals.of(peer);
      const refusers = formatNames([...new Set(all.map(({ from }) => from))]);
      return held(`${peer} did not ignore the refusal of ${refusers}`, all);
    });
    const unknownMessage = 'no peer refused a connection';
    return { results: [...violations, ...respected], unknownMessage, missing };
  },
});

const overlayConnected = eventualCheck({
  rules: ['A6'],
  expected: 'All live peers are connected, directly or through others.',
  takes: { about: 'the peers that must be connected (default: all)' },
  needsAllPeers: true,
  judge(run) {
    const peers = run.live('peer');
    const graph = overlayGraphOf(run);
    if (peers.length < 2) return unsure('there are fewer than two live peers');
    const components = componentsOf(graph)
      .map((component) => component.filter((name) => peers.includes(name)))
      .filter((component) => component.length > 0);
    const [hanging] = peers.flatMap((peer) => hangingStart(run, peer) ?? []);
    if (hanging !== undefined) return hanging;
    const absent = peers.find((peer) => !graph.has(peer));
    // A peer that never listened has no neighbor, which costs other points.
    if (absent !== undefined) return { ...notListeningResult(run, absent), verdict: 'unknown' };
    const linksOf = (some: NodeName[]) =>
      some.flatMap((peer) => [...(graph.get(peer)?.values() ?? [])].slice(0, 1));
    if (components.length === 1)
      return passed(`all ${peers.length} peers are connected`, ...new Set(linksOf(peers)));
    const groups = components.map(formatNames).join(' | ');
    const healed = run.events.findLast(({ kind }) => kind === 'healed') ?? [];
    const evidence = [healed, ...components.map((group) => linksOf(group.slice(0, 1)))].flat();
    const saw = `the peers form ${components.length} separate groups: ${groups}`;
    return missingNeighborResult(run, saw, ...evidence);
  },
});

const fewNeighbors = invariantCheck({
  rules: ['A6'],
  expected: 'No peer connects to more others at a time than allowed.',
  reads: 'peer',
  takes: {
    about: 'the peers (default: all)',
    count: 'the largest number that a peer may connect to (default: 4)',
  },
  isLoadIndependent: true,
  needsAllPeers: true,
  needs: wireUnreadable,
  inspect(run) {
    const { count = neighborsMax } = run;
    const most = run.checked('peer').map((peer) => mostNeighbors(run, peer));
    const [largest = []] = most.map(({ evidence }) => evidence).sort((a, b) => b.length - a.length);
    const chosen = `no peer chose more than ${pluralize(largest.length, 'neighbor')} at a time`;
    return {
      results: [
        ...most.filter(({ evidence }) => evidence.length > count),
        ...held(`${chosen}; connections that it accepted do not count`, largest),
      ],
      unknownMessage: 'no peer had a neighbor',
      missing: missingNeighbors(run),
    };
  },
});

/**
 * The moment at which a peer had most neighbors that it had chosen itself. The assignment limits
 * the choice, and not how many others may connect to a peer.
 */
function mostNeighbors(run: Run, peer: NodeName): CheckResult {
  // If two requests cross, one is refused, and the link is the choice of the other peer.
  const wasChosen = (other: NodeName, start: RunEvent): boolean =>
    run.dials.firstFrom(peer, other) !== undefined &&
    !(start.kind === 'said' && start.message.kind === 'accepted' && start.from === peer);
  const periods = [...run.neighbors.allOf(peer)].flatMap(([other, all]) =>
    all.flatMap(({ fromMs, lastMessage, event }) =>
      lastMessage !== undefined && run.allPeers.includes(other) && wasChosen(other, event)
        ? [{ fromMs, lastMessage }]
        : [],
    ),
  );
  // The number only grows when a period begins, so the maximum is at one of these moments.
  let most: typeof periods = [];
  for (const { fromMs: atMs } of periods) {
    const concurrent = periods.filter(
      (period) => period.fromMs <= atMs && period.lastMessage.atMs >= atMs,
    );
    if (concurrent.length > most.length) most = concurrent;
  }
  const saw = `${peer} had connected to ${pluralize(most.length, 'neighbor')} at once`;
  return failed(saw, ...most.map(({ lastMessage }) => lastMessage));
}

export const overlayChecks = {
  'has-neighbors': hasNeighbors,
  'no-self-neighbor': noSelfNeighbor,
  'refusal-is-no-neighbor': refusalIsNoNeighbor,
  'overlay-connected': overlayConnected,
  'few-neighbors': fewNeighbors,
} as const satisfies Record<string, Check>;
