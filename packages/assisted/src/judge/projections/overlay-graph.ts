/**
 * The graph of the live peers and their connections, from the wire or, if that cannot be read, from
 * their logs. Many programs only log new neighbors; then an edge lasts until a process exits.
 */

import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { Run } from '../run.js';
import type { LoggedLine } from './log-lines.js';

/** Each peer's neighbors, with the event that shows each. */
export type OverlayGraph = ReadonlyMap<NodeName, ReadonlyMap<NodeName, RunEvent>>;

/** The current graph. It includes guests, since messages may go through them. */
export function overlayGraphOf(run: Run): OverlayGraph {
  const livePeers = run.nodes.filter(
    ({ name, role }) =>
      role === 'peer' &&
      run.availability.hasListened(name) &&
      run.availability.currentDowntime(name) === undefined,
  );
  const graph = new Map(livePeers.map(({ name }) => [name, new Map<NodeName, RunEvent>()]));
  for (const [one, neighbors] of graph) {
    for (const [other, others] of graph) {
      const event = one < other ? edgeBetween(run, one, other) : undefined;
      if (event === undefined) continue;
      neighbors.set(other, event);
      others.set(one, event);
    }
  }
  return graph;
}

function edgeBetween(run: Run, one: NodeName, other: NodeName): RunEvent | undefined {
  // The peers notice a cut only after their strikes, and go on sending datagrams.
  if (run.cuts.separated(one, other, run.nowMs, run.nowMs)) return undefined;
  const period = run.neighbors.between(one, other, run.nowMs);
  if (period !== undefined) return period.event;
  if (run.wireComplete) return keptConnection(run, one, other) ?? keptConnection(run, other, one);
  const sinceMs = Math.max(...[one, other].map((node) => run.startMs(node)));
  const last = [lastNeighborLine(run, one, other), lastNeighborLine(run, other, one)].filter(
    (line) => line !== undefined && line.atMs >= sinceMs,
  );
  return last.some((line) => line?.event === 'lost') ? undefined : last[0];
}

/** A refusal or an answer to a question would have come by then. */
const answerMs = 1_000;

/** Where connect requests get no answer, a connection that stays open makes a neighbor. */
function keptConnection(run: Run, dialer: NodeName, other: NodeName): RunEvent | undefined {
  const isUnread = run.unread.between([dialer], [other]).length > 0;
  if (isUnread || run.refusals.areRequestsConfirmed || run.neighbors.of(dialer, other).length > 0)
    return undefined;
  return run.dials
    .of(dialer, other)
    .find(
      ({ dial, end, messageCount }) =>
        !end && messageCount <= 1 && dial.atMs + answerMs < run.nowMs,
    )?.dial;
}

/** What a node has logged last about a neighbor: that it has gained or lost it. */
export function lastNeighborLine(
  run: Run,
  node: NodeName,
  other: NodeName,
): LoggedLine | undefined {
  const [made, lost] = (['neighbor', 'lost'] as const).map((eventName) =>
    run.lines.of(node, eventName).findLast(({ about }) => about === other),
  );
  if (made === undefined || lost === undefined) return made ?? lost;
  // Lines that were read at the same time are ordered by their numbers.
  const isLost = made.file === lost.file ? made.line < lost.line : made.atMs < lost.atMs;
  return isLost ? lost : made;
}

/** The connected components, the largest first. */
export function componentsOf(graph: OverlayGraph): NodeName[][] {
  const components: NodeName[][] = [];
  for (const start of graph.keys()) {
    if (components.some((component) => component.includes(start))) continue;
    const component = new Set([start]);
    // The loop continues over the peers that it adds.
    for (const one of component)
      for (const other of graph.get(one)?.keys() ?? []) component.add(other);
    components.push([...component]);
  }
  return components.sort((a, b) => b.length - a.length);
}
