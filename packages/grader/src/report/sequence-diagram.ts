/**
 * Collects what the diagram of a scenario shows: a lane for each node, with the times at which it
 * ran and was suspended and its number of messages, and the important messages and log lines. The
 * size is bounded, however many events there are.
 */
import type { NodeName, RunEvent } from '../history/run-event.js';
import type { ScenarioReport } from '../run/outcome.js';
import { evidenceOf, rankOfConnections, selectEvents } from './event-selection.js';

/** Nodes with a lane; more do not fit on a screen. */
const lanesMax = 40;
/** Messages and log lines in one diagram, besides those that verdicts rest on. */
const drawnEventsMax = 60;
/** Steps in time in which a node's messages are counted. */
export const timeSteps = 60;

/** A period, in milliseconds since the scenario began. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The time during which a process ran. */
export interface ProcessRun extends Period {
  /** How it ended, if it ended before the scenario. */
  readonly end: 'killed' | 'ended by itself' | undefined;
}

/** One node. */
export interface Lane {
  readonly name: NodeName;
  readonly runs: readonly ProcessRun[];
  /** When it was suspended. */
  readonly pauses: readonly Period[];
  /** Approximate number of messages that it sent in each of {@link timeSteps} steps. */
  readonly messageCounts: readonly number[];
}

/** An event in the diagram: a message from one lane to another, or a point on a lane. */
export interface DrawnEvent {
  readonly event: RunEvent;
  /** Index of the lane where the message starts; for a point, the same as `to`. */
  readonly from: number;
  readonly to: number;
  readonly isEvidence: boolean;
}

/** The content of a diagram. */
export interface SequenceDiagram {
  readonly durationMs: number;
  readonly lanes: readonly Lane[];
  /** Number of nodes without a lane. */
  readonly lanesLeftOut: number;
  readonly drawnEvents: readonly DrawnEvent[];
  /** When connections were blocked. */
  readonly cuts: readonly Period[];
}

/** Collects the content of a scenario's diagram. */
export function sequenceDiagramOf(report: ScenarioReport): SequenceDiagram {
  const { events, tookMs: durationMs } = report;
  const names = namesIn(events);
  const shown = names.slice(0, lanesMax);
  const positions = new Map(shown.map((name, position) => [name, position]));
  const evidence = evidenceOf(report);
  const selected = selectEvents(report, drawnEventsMax, rankOfConnections).events;
  const drawnEvents = selected.flatMap((event): DrawnEvent[] => {
    const ends = endpointsOf(event).map((name) => positions.get(name));
    // The lab has no lane: its messages are points on the other node's lane.
    const [from = ends[1], to = from] = ends;
    if (from === undefined || to === undefined) return [];
    return [{ event, from, to, isEvidence: evidence.has(event) }];
  });
  return {
    durationMs,
    drawnEvents,
    lanesLeftOut: names.length - shown.length,
    lanes: lanesOf(shown, events, durationMs),
    cuts: periodsOf(events, 'cut', 'healed', durationMs),
  };
}

/** The nodes between which an event is drawn; none for events that the lanes show already. */
function endpointsOf(event: RunEvent): readonly NodeName[] {
  if (event.kind === 'said' || event.kind === 'unreachable') return [event.from, event.to];
  return event.kind === 'logged' || event.kind === 'typed' ? [event.node, event.node] : [];
}

const roles = ['seed', 'peer', 'guest'];

/** All seeds, peers and guests that did something, sorted by name. */
function namesIn(events: readonly RunEvent[]): NodeName[] {
  const names = new Set<NodeName>();
  for (const event of events) {
    if ('node' in event) names.add(event.node);
    if (event.kind === 'said') names.add(event.from);
  }
  const rank = (name: NodeName): number[] => {
    const [role = '', number] = name.split(' ');
    return [roles.indexOf(role), Number(number)];
  };
  return [...names]
    .filter((name) => /^(seed|peer|guest) \d+$/.test(name))
    .sort((a, b) => {
      const [[roleA = 0, numberA = 0], [roleB = 0, numberB = 0]] = [rank(a), rank(b)];
      return roleA - roleB || numberA - numberB;
    });
}

function lanesOf(
  names: readonly NodeName[],
  events: readonly RunEvent[],
  durationMs: number,
): Lane[] {
  const eventsByNode = new Map(names.map((name) => [name, [] as RunEvent[]]));
  const countsByNode = new Map(names.map((name) => [name, new Array<number>(timeSteps).fill(0)]));
  for (const event of events) {
    if (event.atMs > durationMs) continue;
    if (event.kind === 'said') {
      const step = Math.min(timeSteps - 1, Math.floor((event.atMs / durationMs) * timeSteps));
      const counts = countsByNode.get(event.from);
      if (counts !== undefined) counts[step] = (counts[step] ?? 0) + 1;
    } else if (['started', 'ended', 'stopped', 'continued'].includes(event.kind)) {
      if ('node' in event) eventsByNode.get(event.node)?.push(event);
    }
  }
  return names.map((name) => {
    const nodeEvents = eventsByNode.get(name) ?? [];
    const runs = processRunsOf(nodeEvents, durationMs);
    const pauses = periodsOf(nodeEvents, 'stopped', 'continued', runs.at(-1)?.toMs ?? durationMs);
    const stepMs = durationMs / timeSteps;
    const isDown = (step: number): boolean =>
      (runs.length > 0 && !runs.some((run) => isWithin(run, (step + 0.5) * stepMs))) ||
      pauses.some((pause) => isWithin(pause, (step + 0.5) * stepMs));
    const messageCounts = smoothed(countsByNode.get(name) ?? []).map((count, step) =>
      isDown(step) ? 0 : count,
    );
    return { name, runs, pauses, messageCounts };
  });
}

function isWithin({ fromMs, toMs }: Period, ms: number): boolean {
  return ms >= fromMs && ms <= toMs;
}

/**
 * Averages each count with its neighbors, so that messages at regular intervals make one smooth
 * curve.
 */
function smoothed(counts: readonly number[]): number[] {
  const last = counts.length - 1;
  const at = (step: number): number => counts[Math.min(last, Math.max(0, step))] ?? 0;
  return counts.map((count, step) => {
    const near = at(step - 1) + at(step + 1);
    return (3 * count + 2 * near + at(step - 2) + at(step + 2)) / 9;
  });
}

/** When a node's processes ran. A guest has none, since the lab plays it. */
function processRunsOf(nodeEvents: readonly RunEvent[], durationMs: number): ProcessRun[] {
  const runs: ProcessRun[] = [];
  let fromMs: number | undefined;
  for (const event of nodeEvents) {
    if (event.kind === 'started') fromMs = event.atMs;
    if (event.kind !== 'ended' || fromMs === undefined) continue;
    runs.push({ fromMs, toMs: event.atMs, end: event.asked ? 'killed' : 'ended by itself' });
    fromMs = undefined;
  }
  if (fromMs !== undefined) runs.push({ fromMs, toMs: durationMs, end: undefined });
  return runs;
}

/** The periods from each event of one kind to the next of another. */
function periodsOf(
  events: readonly RunEvent[],
  first: RunEvent['kind'],
  last: RunEvent['kind'],
  endMs: number,
): Period[] {
  const periods: Period[] = [];
  let fromMs: number | undefined;
  for (const { kind, atMs } of events) {
    if (kind === first) fromMs ??= atMs;
    if (kind !== last || fromMs === undefined) continue;
    periods.push({ fromMs, toMs: atMs });
    fromMs = undefined;
  }
  if (fromMs !== undefined && fromMs < endMs) periods.push({ fromMs, toMs: endMs });
  return periods;
}
