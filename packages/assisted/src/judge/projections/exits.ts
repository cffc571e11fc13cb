/** Why processes ended without the lab: by a crash, on a typed command, or after a refusal. */

import { type NodeName, type RunEventOf, roleOf } from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import { projectionsOf } from './projections.js';

/** The time in which a program exits after a typed command. */
const exitAfterCommandMs = 5_000;
/** A runtime's last words for an uncaught error. A stored recording may have no event for those. */
const uncaughtPattern = /[a-z](?:Error|Exception)\b|panic|terminate/;
const refusalPattern = /refus|reject|den(?:y|ied)|fail|error|time.?out|nack|\bfull\b/i;

export function exitsOf(history: RunHistory) {
  const { index } = projectionsOf(history);
  const wasNotTyped = ({ node, atMs }: { node: NodeName; atMs: number }): boolean =>
    !index
      .of('typed')
      .some(
        (one) => one.node === node && one.atMs >= atMs - exitAfterCommandMs && one.atMs <= atMs,
      );
  const exits = index.of('ended').filter(({ asked }) => !asked);
  const orderlyExits = exits.filter((exit) => isOrderly(history, exit));
  return {
    /** Peers that gave up without an error, because the network had not let them in. */
    orderlyExits,
    /** All other exits that neither the lab nor a typed command asked for, and exceeded limits. */
    crashes: [...index.of('exceeded'), ...exits.filter((exit) => !orderlyExits.includes(exit))]
      .filter(wasNotTyped)
      .sort((a, b) => a.atMs - b.atMs),
  };
}

function isOrderly(history: RunHistory, { node, atMs, how }: RunEventOf<'ended'>): boolean {
  const { availability, index, neighbors, refusals } = projectionsOf(history);
  const startMs = availability.runStartMs(node, atMs);
  const isOfThisRun = (event: { readonly atMs: number }): boolean =>
    availability.runStartMs(node, event.atMs) === startMs;
  // A shell reports the signal that has ended its program as an exit code above 128.
  const code = Number(/^exit code (\d+)/.exec(how)?.[1]);
  const isChosen = code <= 128 || code === 255;
  const hasError =
    uncaughtPattern.test(how) ||
    index.of('errored').some((one) => one.node === node && isOfThisRun(one));
  const hasJoined = [...neighbors.allOf(node).values()]
    .flat()
    .some(({ event }) => isOfThisRun(event));
  if (roleOf(node) !== 'peer' || !isChosen || hasError || hasJoined) return false;

  const seeds = history.nodes.filter(({ role }) => role === 'seed');
  const absent = seeds.filter(
    ({ name }) => availability.downtimesIn(name, startMs, atMs).length > 0,
  );
  const lacksMajority = absent.length > 0 && 2 * absent.length >= seeds.length;
  const inOwnWords = [...index.messages('other'), ...index.messages('chatter')].filter(
    ({ to, text }) => to === node && refusalPattern.test(text),
  );
  return lacksMajority || [...refusals.of(node), ...inOwnWords].some(isOfThisRun);
}
