/**
 * What a check knows: the history, the scenario's parameters, the projections, and shared answers
 * to "which nodes are judged?", "was this node undisturbed?" and "could the lab see this?".
 */

import type { NodeRole } from '@hearsay/common/address';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { HistoryNode, RunHistory } from '@hearsay/grader/history/run-history';
import type { CheckParameters } from './check.js';
import { exitsOf } from './projections/exits.js';
import type { LoggedLine } from './projections/log-lines.js';
import { projectionsOf } from './projections/projections.js';
import { mayBeMissed, type UnreadMessage } from './projections/unread-messages.js';

export type Run = Readonly<ReturnType<typeof runOf>>;

export function runOf(history: RunHistory, parameters: CheckParameters) {
  const facts = { ...history, ...parameters, ...projectionsOf(history) };
  const nodes = nodesOf(facts);
  const reports = facts.index.messages('dead-node');
  const disturbances = { ...disturbancesOf(facts), ...exitsOf(history) };
  return { ...facts, ...nodes, reports, ...disturbances, ...sightOf(facts, nodes.peers) };
}

type Facts = RunHistory & CheckParameters & ReturnType<typeof projectionsOf>;

/** Guests take part in the network, but are never judged. */
function nodesOf({ nodes, about, availability }: Facts) {
  const named = (isWanted: (node: HistoryNode) => boolean): NodeName[] =>
    nodes.filter(isWanted).map(({ name }) => name);
  const judged = (role: NodeRole) => named((node) => node.role === role && !node.isGuest);
  const checked = (role: NodeRole): NodeName[] =>
    judged(role).filter((name) => about?.includes(name) ?? availability.wasStarted(name));
  const isRunning = (name: NodeName): boolean => {
    const downtime = availability.currentDowntime(name);
    if (downtime === undefined) return availability.wasStarted(name);
    return downtime.event.kind === 'started' && !downtime.hasEnded;
  };
  return {
    peers: judged('peer'),
    seeds: judged('seed'),
    guests: named(({ isGuest }) => isGuest),
    /** With the guests. */
    allPeers: named(({ role }) => role === 'peer'),
    allSeeds: named(({ role }) => role === 'seed'),
    /** The nodes that the check names, or all with this role that the lab has started. */
    checked,
    /** Whether its process is neither suspended nor has exited, even if it does not listen. */
    isRunning,
    /** The nodes that the check names, or all with this role that are running. */
    live: (role: NodeRole) =>
      checked(role).filter((name) => about !== undefined || isRunning(name)),
    /** Whether this is the name of a node, and not an unknown address. */
    isNode: (name: string | undefined) => nodes.some((node) => node.name === name),
  };
}

function disturbancesOf({ availability, cuts, index, nowMs }: Facts) {
  const linesTypedAt = (node: NodeName, fromMs: number, toMs = Number.POSITIVE_INFINITY): number =>
    index.of('typed').filter((one) => one.node === node && one.atMs >= fromMs && one.atMs <= toMs)
      .length;
  const wasUp = (node: NodeName, fromMs: number, toMs = nowMs): boolean =>
    availability.downtimesIn(node, fromMs, toMs).length === 0;
  return {
    /** A typed command may make a program do anything, even exit. */
    linesTypedAt,
    /** When the node's current process was started. */
    startMs: (node: NodeName) => availability.runStartMs(node, nowMs),
    /** Whether a node listened, and was neither suspended nor ended, in all this time. */
    wasUp,
    /** Whether a node was suspended or ended. Many programs act before they listen. */
    wasInterrupted: (node: NodeName, fromMs: number, toMs = nowMs) =>
      availability
        .downtimesIn(node, fromMs, toMs)
        .some(({ event, hasEnded }) => hasEnded || event.kind !== 'started'),
    /** Whether two nodes were up and the lab had not cut their link. */
    couldTalk: (one: NodeName, other: NodeName, fromMs: number, toMs = nowMs) =>
      wasUp(one, fromMs, toMs) &&
      wasUp(other, fromMs, toMs) &&
      !cuts.separated(one, other, fromMs, toMs),
  };
}

function sightOf(facts: Facts, peers: readonly NodeName[]) {
  const { nodes, nowMs, wireComplete, availability, lines, traces, unread } = facts;
  const unreadTo = (role: NodeRole, senders = peers, sinceMs = 0): UnreadMessage[] => {
    const receivers = nodes.filter((node) => node.role === role).map(({ name }) => name);
    const unassigned = unread.unassigned.filter(
      ({ to, atMs }) => receivers.includes(to) && atMs >= sinceMs,
    );
    return [...unread.between(senders, receivers, sinceMs), ...unassigned].filter(mayBeMissed);
  };
  return {
    /** Whether the messages on the wire can be read and show their senders. */
    showsSenders: wireComplete && traces.areSendersKnown,
    /** What peers have, or may have, sent to nodes of a role, and a check may miss. */
    unreadTo,
    /** The unread messages to seeds that may have been reports of dead nodes. */
    unreadReports: (senders: readonly NodeName[], sinceMs?: number) =>
      unreadTo('seed', senders, sinceMs).filter((one) => !unread.isAboutSender(one)),
    /** The log lines about an event that a node has written since its process started. */
    currentLines(node: NodeName, eventName: LoggedLine['event']): LoggedLine[] {
      const sinceMs = availability.runStartMs(node, nowMs);
      return lines.of(node, eventName).filter(({ atMs }) => atMs >= sinceMs);
    },
  };
}
