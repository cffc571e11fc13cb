/** How peers treat peers that they know, and what they log about them (A5, A14). */

import type { LogEventName, NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { allMustPass, failed, held, passed, unsure } from '../check-helpers.js';
import { deathCheck, eventualCheck, invariantCheck } from '../check-kinds.js';
import { isSuspicionJustified } from '../projections/deaths.js';
import { lastNeighborLine } from '../projections/overlay-graph.js';
import type { Run } from '../run.js';
import { logUnavailable, notObservable } from '../unseen.js';

const lossesLogged = deathCheck({
  rules: ['A14'],
  expected: 'All neighbors of a dead node log that they have lost it.',
  none: 'no peer has lost a neighbor',
  needs: (run) => logUnavailable(run, 'peer', 'lost'),
  judge: (run, { node }) =>
    run.peers.filter(run.isRunning).flatMap((peer) => {
      const line = lastNeighborLine(run, peer, node);
      if (line?.event === 'lost') return passed(`${peer} logged that it lost ${node}`, line);
      return line ? failed(`${peer} did not log that it lost ${node}`, line) : [];
    }),
});

const keepsNeighbors = invariantCheck({
  rules: ['A5'],
  expected: 'No peer loses a live neighbor that it can reach.',
  needs: (run) => notObservable(run, 'lost', false),
  inspect(run) {
    const peers = run.checked('peer');
    const losses = peers
      .flatMap((peer) => run.lines.of(peer, 'lost'))
      .filter(({ about, atMs }) => about !== undefined && atMs >= run.sinceMs);
    const violations = losses
      .filter(
        ({ node, about = '', atMs }) =>
          !isSuspicionJustified(run, about, atMs, node) &&
          !isSuspicionJustified(run, node, atMs, about),
      )
      .map((line) => failed(`${line.node} lost ${line.about}, which is alive`, line));
    const gains = peers.flatMap((peer) => run.lines.of(peer, 'neighbor'));
    const saw =
      losses.length === 0
        ? 'no neighbor was lost'
        : 'neighbors were lost only when a node had ended, was frozen or was cut off';
    const results = [...violations, ...held(saw, [...losses, ...gains])];
    return { results, unknownMessage: 'no peer has logged a neighbor' };
  },
});

/**
 * Checks that all former neighbors of a node log an event about it after its restart. @param
 * statement the end of the sentence `peer 1 logged that peer 2 …`.
 */
function neighborsLogCheck(
  eventName: LogEventName,
  statement: string,
  check: Pick<Check, 'expected' | 'takes'>,
): Check {
  const judge = (run: Run, peer: NodeName, node: NodeName): CheckResult[] => {
    const sinceMs = run.startMs(node);
    const neighborLine = run.lines
      .of(peer, 'neighbor')
      .find(({ about, atMs }) => about === node && atMs < sinceMs);
    if (neighborLine === undefined) return [];
    const line = run.lines
      .of(peer, eventName)
      .find(({ about, atMs }) => about === node && atMs >= sinceMs);
    if (line !== undefined) return [passed(`${peer} logged that ${node} ${statement}`, line)];
    return [failed(`${peer} did not log that ${node} ${statement}`, neighborLine)];
  };
  return eventualCheck({
    ...check,
    rules: ['A14'],
    needs: (run) => logUnavailable(run, 'peer', eventName),
    judge(run) {
      if (run.about === undefined) return unsure('the scenario does not say which node');
      const peers = run.peers.filter(run.isRunning);
      const results = run.about.flatMap((node) =>
        peers.flatMap((peer) => (peer === node ? [] : judge(run, peer, node))),
      );
      return allMustPass(results, 'no peer has had it as a neighbor');
    },
  });
}

export const knownPeerChecks = {
  'losses-logged': lossesLogged,
  'keeps-neighbors': keepsNeighbors,
  'strangers-refused': neighborsLogCheck('stranger', 'has another key', {
    expected:
      'If a node returns with a different TLS key, its former neighbors refuse it and log the ' +
      'old and the new key.',
    takes: { about: 'the node with another key' },
  }),
  'moves-logged': neighborsLogCheck('moved', 'has moved', {
    expected:
      'A node at a new address is recognized by its key: all former neighbors log that it has moved.',
    takes: { about: 'the node that has moved' },
  }),
} as const satisfies Record<string, Check>;
