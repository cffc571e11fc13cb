/** How peers connect to each other (A5, A6). */

import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '../../history/run-event.js';
import type { Check, CheckResult } from '../check.js';
import {
  type CheckViolation,
  eventualCheck,
  failed,
  formatNames,
  invariantCheck,
  livePeerCheck,
  notObservable,
  passed,
  unsure,
  wireUnreadable,
} from '../check-helpers.js';
import { missingNeighbors } from '../inactivity.js';
import { componentsOf, overlayGraphOf } from '../projections/overlay-graph.js';
import { mayBeMissed } from '../projections/unread-messages.js';
import type { Run } from '../run.js';

/** The limit of the editions of 2020 and 2024. */
const neighborsMax = 4;

/** A missing connection counts only if it could have been observed. */
function missingNeighborResult(run: Run, saw: string): CheckResult {
  const peers = run.peers;
  const unread = run.unreadTo('peer', peers).filter(mayBeMissed);
  if (unread.length > 0) {
    const count = pluralize(unread.length, 'message');
    return unsure(`${saw}, but the lab could not read ${count} between peers`, ...unread);
  }
  if (run.wireComplete) return failed(saw);
  return notObservable(run, 'peer', 'neighbor') ?? failed(saw);
}

function notListeningResult(run: Run, peers: readonly NodeName[]): CheckResult {
  const silent = peers.filter(
    (peer) => run.availability.currentDowntime(peer)?.event.kind === 'started',
  );
  const [first] = silent.flatMap((peer) => run.availability.currentDowntime(peer)?.event ?? []);
  const exits = run.processes.failures.filter(
    (event) => event.kind === 'ended' && peers.includes(event.node),
  );
  if (first === undefined && exits.length > 0) {
    const exited = peers.filter((peer) => exits.some(({ node }) => node === peer));
    return failed(`${formatNames(exited)} exited without being told to`, ...exits);
  }
  if (first === undefined) return unsure(`${formatNames(peers)} did not run`);
  return failed(`${formatNames(silent)} never listened`, first);
}

const hasNeighbors = livePeerCheck({
  rules: ['A5'],
  expected: 'Each peer connects to other peers.',
  takes: { count: 'the least number of neighbors (default: 1)' },
  judge(run) {
    const { count = 1 } = run;
    const graph = overlayGraphOf(run);
    return (peer) => {
      const neighbors = graph.get(peer);
      if (neighbors === undefined) return notListeningResult(run, [peer]);
      if (graph.size === 1) return unsure(`${peer} is the only live peer`);
      const saw = `${peer} is connected to ${formatNames([...neighbors.keys()])}`;
      if (neighbors.size >= count) return passed(saw, ...neighbors.values());
      return missingNeighborResult(run, count > 1 ? `${saw}, not to ${count} peers` : saw);
    };
  },
});

const noSelfNeighbor = invariantCheck({
  rules: ['A5'],
  expected: 'No peer has itself as a neighbor.',
  takes: { about: 'the peers (default: all)' },
  isLoadIndependent: true,
  isConclusive: true,
  inspect(run) {
    const peers = run.checked('peer');
    const lines = peers.flatMap((peer) => run.lines.of(peer, 'neighbor'));
    const violations = lines.flatMap((line): CheckViolation[] => {
      const { node, about } = line;
      return about === node && areNeighborsReal(run, node)
        ? [{ saw: `${node} logged itself as a neighbor`, evidence: [line] }]
        : [];
    });
    const isClear = lines.length > 0 && lines.every(({ node, about }) => about !== node);
    const passMessage = isClear ? 'no peer logged itself as a neighbor' : undefined;
    return {
      violations,
      passMessage,
      unknownMessage: 'no log shows to which peers they are connected',
    };
  },
});

/**
 * Whether the neighbors that a peer has logged are those that it had contact with. Some programs
 * log all peers that they know, and leave themselves out later.
 */
function areNeighborsReal(run: Run, peer: NodeName): boolean {
  if (!run.wireComplete) return true;
  const logged = run.lines.of(peer, 'neighbor');
  return logged.every(
    ({ about }) =>
      about === undefined ||
      about === peer ||
      !run.nodes.some(({ name }) => name === about) ||
      run.neighbors.of(peer, about).length > 0 ||
      run.neighbors.of(about, peer).length > 0,
  );
}

const refusalIsNoNeighbor = invariantCheck({
  rules: ['A5'],
  expected:
    'A peer that has refused a connection is not a neighbor: it gets no gossip and no liveness requests.',
  takes: { about: 'the peers that were refused (default: all)' },
  isLoadIndependent: true,
  inspect(run) {
    const refusals = run.refusals;
    const peers = run.checked('peer');
    const refusedPeers = peers.filter((peer) => refusals.refused.has(peer));
    const violations = refusals.ignored
      .filter(({ requester }) => peers.includes(requester))
      .map(({ requester, refuser, refusal, message }) => {
        const saw = `${refuser} refused ${requester}, which still treats it as a neighbor`;
        return { saw, evidence: [message, refusal] };
      });
    const started = run.peers;
    // What cannot be read may be a refusal.
    const isNeverRefused = !run.canRefuse && run.unread.between(started, started).length === 0;
    const passMessage = isNeverRefused
      ? 'the program has no message that refuses a connection'
      : `${formatNames(refusedPeers)} accepted the refusal`;
    const unread = refusedPeers.flatMap((peer) =>
      refusals.standing(peer).flatMap(({ from, atMs }) => run.unread.between([peer], [from], atMs)),
    );
    const isClear = run.wireComplete && !unread.some(mayBeMissed);
    return {
      violations,
      passMessage: isClear && (refusedPeers.length > 0 || isNeverRefused) ? passMessage : undefined,
      unknownMessage: isClear ? 'no peer refused a connection' : wireUnreadable,
      missing: missingNeighbors(run),
    };
  },
});

const overlayConnected = eventualCheck({
  rules: ['A6'],
  expected: 'All live peers are connected, directly or through others.',
  takes: { about: 'the peers that must be connected (default: all)' },
  judge(run) {
    const peers = run.live('peer');
    const graph = overlayGraphOf(run);
    if (peers.length < 2) return unsure('there are fewer than two live peers');
    const components = componentsOf(graph)
      .map((component) => component.filter((name) => peers.includes(name)))
      .filter((component) => component.length > 0);
    const missing = peers.filter((peer) => !graph.has(peer));
    if (missing.length > 0) {
      const result = notListeningResult(run, missing);
      // A peer that never listened has no neighbor, which costs other points.
      return missing.some((peer) => run.availability.hasListened(peer))
        ? result
        : { ...result, verdict: 'unknown' };
    }
    if (components.length > 1) {
      const saw = components.map((component) => `${formatNames(component)}`).join(' | ');
      return missingNeighborResult(
        run,
        `the peers form ${components.length} separate groups: ${saw}`,
      );
    }
    const links = peers.flatMap((peer) => [...(graph.get(peer)?.values() ?? [])].slice(0, 1));
    return passed(`all ${peers.length} peers are connected`, ...new Set(links));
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
  inspect(run) {
    const { count = neighborsMax } = run;
    const most = run.checked('peer').map((peer) => mostNeighbors(run, peer));
    const violations = most
      .filter(({ neighbors }) => neighbors.length > count)
      .map(({ saw, evidence }) => ({ saw, evidence }));
    const largest = Math.max(0, ...most.map(({ neighbors }) => neighbors.length));
    const passMessage = `no peer chose more than ${pluralize(largest, 'neighbor')} at a time`;
    return {
      violations,
      passMessage: run.wireComplete && largest > 0 ? passMessage : undefined,
      unknownMessage: run.wireComplete ? 'no peer had a neighbor' : wireUnreadable,
      missing: missingNeighbors(run),
    };
  },
});

/**
 * The moment at which a peer had most neighbors that it had chosen itself. The assignment limits
 * the choice, and not how many others may connect to a peer.
 */
function mostNeighbors(
  run: Run,
  peer: NodeName,
): CheckViolation & { readonly neighbors: readonly NodeName[] } {
  const others = new Set(run.allPeers);
  const periods = [...run.neighbors.allOf(peer)].flatMap(([other, all]) =>
    all.flatMap(({ fromMs, lastMessage }) =>
      lastMessage !== undefined && others.has(other) && run.dials.firstFrom(peer, other)
        ? [{ other, fromMs, lastMessage }]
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
  const neighbors = most.map(({ other }) => other);
  const saw = `${peer} had connected to ${pluralize(neighbors.length, 'neighbor')} at once`;
  return { neighbors, saw, evidence: most.map(({ lastMessage }) => lastMessage) };
}

export const overlayChecks = {
  'has-neighbors': hasNeighbors,
  'no-self-neighbor': noSelfNeighbor,
  'refusal-is-no-neighbor': refusalIsNoNeighbor,
  'overlay-connected': overlayConnected,
  'few-neighbors': fewNeighbors,
} as const satisfies Record<string, Check>;
