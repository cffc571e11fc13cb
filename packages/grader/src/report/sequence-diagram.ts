/**
 * Draws the diagram of a scenario as SVG. Time runs to the right. Each node has a lane that shows
 * when it ran or was suspended and how many messages it sent, and important messages are lines
 * between lanes. The size is bounded, however many events there are. Positions in time are
 * percentages, so that the diagram fits any width without distorting text and lines.
 */

import { type Content, html, type Markup } from '@hearsay/common/html';
import { formatSeconds } from '@hearsay/common/number-format';
import { axisTicks } from '@hearsay/web/axis-ticks';
import { byName } from '@hearsay/web/model/network';
import type { NodeName, RunEvent, RunEventOf } from '../history/run-event.js';
import type { ScenarioReport } from '../run/outcome.js';
import { evidenceOf, rankOfConnections, selectEvents } from './event-selection.js';
import { formatEvent, truncate } from './event-text.js';
import { isNode } from './network-events.js';

/** At most this many nodes get a lane, since more do not fit on a screen. */
const lanesMax = 40;
/** A diagram has this many messages and log lines, besides those that verdicts rest on. */
const drawnEventsMax = 60;
/** The messages of a node are counted in this many steps of time. */
const timeSteps = 60;

/** A period, in milliseconds since the scenario began. */
interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  /** How the process ended, if this is the run of a process that ended before the scenario. */
  readonly end?: 'killed' | 'ended by itself' | undefined;
}

interface Lane {
  readonly name: NodeName;
  /** When its processes ran. A guest has none, since the lab plays it. */
  readonly runs: readonly Period[];
  /** When it was suspended. */
  readonly pauses: readonly Period[];
  /** About how many messages it sent in each of {@link timeSteps} steps. */
  readonly messageCounts: readonly number[];
}

/** An event in the diagram: a message from one lane to another, or a point on a lane. */
interface DrawnEvent {
  readonly event: RunEvent;
  /** The index of the lane where the message starts. For a point, it is the same as `to`. */
  readonly from: number;
  readonly to: number;
  readonly isEvidence: boolean;
}

type SequenceDiagram = ReturnType<typeof sequenceDiagramOf>;

/** Collects the content of a scenario's diagram. */
export function sequenceDiagramOf(report: ScenarioReport) {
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
    /** The number of nodes without a lane. */
    lanesLeftOut: names.length - shown.length,
    lanes: shown.map((name) => laneOf(name, events, durationMs)),
    /** When connections were blocked. */
    cuts: periodsOf(events, 'cut', 'healed', durationMs),
  };
}

/** The nodes between which an event is drawn; none for events that the lanes show already. */
function endpointsOf(event: RunEvent): readonly NodeName[] {
  if (event.kind === 'said' || event.kind === 'unreachable') return [event.from, event.to];
  return event.kind === 'logged' || event.kind === 'typed' ? [event.node, event.node] : [];
}

/** Finds the nodes that did something: first the seeds, then the peers, then the guests. */
function namesIn(events: readonly RunEvent[]): NodeName[] {
  const names = [...new Set(events.map(actorOf))].filter(isNode).sort(byName);
  return ['seed', 'peer', 'guest'].flatMap((role) => names.filter((one) => one.startsWith(role)));
}

function actorOf(event: RunEvent): NodeName {
  return event.kind === 'said' ? event.from : 'node' in event ? event.node : '';
}

function laneOf(name: NodeName, events: readonly RunEvent[], durationMs: number): Lane {
  const own = events.filter((event) => event.atMs <= durationMs && actorOf(event) === name);
  const runs = periodsOf(own, 'started', 'ended', durationMs);
  const pauses = periodsOf(own, 'stopped', 'continued', runs.at(-1)?.toMs ?? durationMs);
  const counts = new Array<number>(timeSteps).fill(0);
  for (const { kind, atMs } of own) {
    const step = Math.min(timeSteps - 1, Math.floor((atMs / durationMs) * timeSteps));
    if (kind === 'said') counts[step] = (counts[step] ?? 0) + 1;
  }
  const messageCounts = smoothed(counts).map((count, step) => {
    const isIn = (period: Period) => isWithin(period, ((step + 0.5) * durationMs) / timeSteps);
    return (runs.length > 0 && !runs.some(isIn)) || pauses.some(isIn) ? 0 : count;
  });
  return { name, runs, pauses, messageCounts };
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

/** The periods from each event of one kind to the next of another. */
function periodsOf(
  events: readonly RunEvent[],
  first: RunEvent['kind'],
  last: RunEvent['kind'],
  endMs: number,
): Period[] {
  const periods: Period[] = [];
  let fromMs: number | undefined;
  for (const event of events) {
    if (event.kind === first) fromMs ??= event.atMs;
    if (event.kind !== last || fromMs === undefined) continue;
    const end = event.kind !== 'ended' ? undefined : event.asked ? 'killed' : 'ended by itself';
    periods.push({ fromMs, toMs: event.atMs, end });
    fromMs = undefined;
  }
  if (fromMs !== undefined && fromMs < endMs) periods.push({ fromMs, toMs: endMs });
  return periods;
}

/** The height of a lane in pixels, with few nodes and with many. */
const laneHeights = { few: 30, many: 18 };
/** From this number on, lanes count as many. */
const manyLanes = 14;
/** The time axis takes this many pixels below the last lane. */
const footHeight = 24;
/** The share of the width that the text about a node's end needs on a phone. */
const exitTextShare = 1 / 3;
/** The time axis has about this many labels. */
const ticksWanted = 5;
/** A tooltip is cut to this length. */
const titleCharactersMax = 160;

type StrokeKind = RunEvent['kind'] | RunEventOf<'said'>['message']['kind'];

interface StrokeGroup {
  /** Its class in the style sheet. */
  readonly name: string;
  /** Its text in the legend. */
  readonly meaning: string;
  readonly kinds: readonly StrokeKind[];
}

/** Events that are drawn in a colour of their own. */
const strokeGroups: readonly StrokeGroup[] = [
  {
    name: 'joining',
    meaning: 'registration, connection',
    kinds: ['register', 'registered', 'list-request', 'list', 'connect', 'accepted'],
  },
  {
    name: 'refusal',
    meaning: 'refused or failed connection',
    kinds: ['refused', 'unreachable'],
  },
  { name: 'death', meaning: 'dead-node message', kinds: ['dead-node'] },
];
const otherStrokes: StrokeGroup = { name: 'more', meaning: 'other message, log line', kinds: [] };

function strokeGroupOf({ event }: DrawnEvent): StrokeGroup {
  const kind = event.kind === 'said' ? event.message.kind : event.kind;
  return strokeGroups.find(({ kinds }) => kinds.includes(kind)) ?? otherStrokes;
}

/** The diagram, with the names of the nodes at its left. */
export function drawDiagram(diagram: SequenceDiagram): Markup {
  const { lanes, drawnEvents, cuts, durationMs } = diagram;
  const laneHeight = lanes.length < manyLanes ? laneHeights.few : laneHeights.many;
  const height = lanes.length * laneHeight + footHeight;
  const baselineOf = (position: number): number => (position + 1) * laneHeight - 4;
  const at = (ms: number): string => `${((100 * ms) / Math.max(1, durationMs)).toFixed(2)}%`;
  const between = ({ fromMs, toMs }: Period): string => at(Math.max(0, toMs - fromMs));
  const messageCountMax = Math.max(1, ...lanes.flatMap(({ messageCounts }) => messageCounts));
  const scale: Scale = { at, between, messageCountMax, durationMs };
  const ticks = axisTicks(durationMs, Math.max(1, durationMs) / ticksWanted);
  const baseline = baselineOf(lanes.length - 1);
  return html`<div class="scene">
<svg class="names" width="62" height="${height}" aria-hidden="true">${lanes.map(
    ({ name }, position) => html`<text x="0" y="${baselineOf(position)}">${name}</text>`,
  )}</svg>
<svg class="plot" width="100%" height="${height}" role="img" aria-label="${diagramLabel(diagram)}">
${ticks.map(
  (ms) => html`<line class="grid" x1="${at(ms)}" x2="${at(ms)}" y1="0" y2="${baseline + 5}"/>
<text class="tick" x="${at(ms)}" y="${height - 5}"${anchorAt(ms)}>${ms / 1_000} s</text>`,
)}
${cuts.map(
  (cut) => html`<g><title>connections are cut</title>
<rect class="cut" x="${at(cut.fromMs)}"
width="${between(cut)}" y="0" height="${baseline + 2}"/></g>`,
)}
${lanes.map((lane, position) => drawLane(lane, baselineOf(position), laneHeight, scale))}
${drawnEvents.map((drawn) => drawEvent(drawn, at(drawn.event.atMs), baselineOf))}
</svg></div>`;
}

interface Scale {
  at(ms: number): string;
  between(period: Period): string;
  /** The largest number of messages that a node sent in one step. */
  readonly messageCountMax: number;
  readonly durationMs: number;
}

function drawLane(lane: Lane, baseline: number, laneHeight: number, scale: Scale): Markup {
  const { at, between } = scale;
  const role = lane.name.split(' ')[0];
  const graphHeight = laneHeight - 10;
  return html`<g class="lane ${role}">
<line class="ground" x1="0" x2="100%" y1="${baseline}" y2="${baseline}"/>
<svg x="0" y="${baseline - graphHeight}" width="100%" height="${graphHeight}"
 viewBox="0 0 ${timeSteps} 100"
 preserveAspectRatio="none"><path class="talk"
 d="${activityPath(lane.messageCounts, scale.messageCountMax)}"/></svg>
${lane.runs.map(
  (run) => html`<rect class="life" x="${at(run.fromMs)}" width="${between(run)}" y="${baseline - 1}"
 height="2.5" rx="1"/>`,
)}
${lane.pauses.map(
  (
    pause,
  ) => html`<g><title>${lane.name} is suspended</title><rect class="pause" x="${at(pause.fromMs)}"
 width="${between(pause)}" y="${baseline - 2}" height="4.5"/></g>`,
)}
${lane.runs.map(
  ({ end, toMs }) =>
    end !== undefined &&
    html`<svg x="${at(toMs)}" y="${baseline}" overflow="visible"><path class="end"
 d="M-4-4L4 4M4-4L-4 4"><title>${lane.name} ${end}</title></path></svg>`,
)}
${exitTextsOf(lane, scale.durationMs).map(({ atMs, text, sign }) => {
  // In the right half the text ends at its position, so that it stays inside the diagram.
  const side = atMs > scale.durationMs / 2 ? html`dx="-8" text-anchor="end"` : html`dx="8"`;
  return html`<text class="fate ${sign}" x="${at(atMs)}" ${side}
 y="${baseline - 4}">${text}</text>`;
})}
</g>`;
}

/**
 * What happened to a node, in words. Of several that are too close together only the last is shown.
 */
function exitTextsOf({ pauses, runs }: Lane, durationMs: number) {
  const exitTexts = [
    ...pauses.map(({ fromMs }) => ({ atMs: fromMs, text: 'suspended', sign: '' })),
    ...runs.flatMap(({ end, toMs }) =>
      end === undefined ? [] : [{ atMs: toMs, text: end, sign: 'end' }],
    ),
  ].sort((a, b) => a.atMs - b.atMs);
  return exitTexts.filter(({ atMs }, n) => {
    const next = exitTexts[n + 1];
    return next === undefined || next.atMs - atMs > durationMs * exitTextShare;
  });
}

/**
 * The outline of a node's activity graph. Square roots make the few messages of a quiet node
 * visible.
 */
function activityPath(messageCounts: readonly number[], messageCountMax: number): string {
  const points = messageCounts.map((count, step) => {
    const height = Math.round(100 * Math.sqrt(count / messageCountMax));
    return `L${step + 0.5} ${100 - height}`;
  });
  return `M0 100${points.join('')}L${messageCounts.length} 100Z`;
}

function drawEvent(drawn: DrawnEvent, x: string, baselineOf: (position: number) => number): Markup {
  const { event, from, to, isEvidence } = drawn;
  const { name } = strokeGroupOf(drawn);
  const title = truncate(formatEvent(event), titleCharactersMax);
  const [start, end] = [baselineOf(from), baselineOf(to)];
  const line = start !== end && html`<line x1="${x}" x2="${x}" y1="${start}" y2="${end}"/>`;
  const radius = isEvidence ? 4 : 2;
  return html`<g class="stroke ${name}${isEvidence ? ' shown' : ''}"><title>${title}</title>${line}
<circle cx="${x}" cy="${end}" r="${radius}"/></g>`;
}

function anchorAt(ms: number): Content {
  return ms > 0 && html` text-anchor="middle"`;
}

/** The legend of the diagram: everything that is in it, and nothing else. */
export function diagramLegend({ cuts, drawnEvents }: SequenceDiagram): Markup {
  const drawn = new Set(drawnEvents.map(strokeGroupOf));
  const groups = [...strokeGroups, otherStrokes].filter((group) => drawn.has(group));
  const hasEvidence = drawnEvents.some(({ isEvidence }) => isEvidence);
  return html`<p class="legend">
<span class="hill">messages that a node sends</span>
${groups.map(({ name, meaning }) => html`<span class="dot ${name}">${meaning}</span>`)}
${cuts.length > 0 && html`<span class="gap">connections are cut</span>`}
${hasEvidence && html`<span class="dot shown">evidence of a verdict</span>`}</p>`;
}

/** The diagram in one sentence, for screen readers. */
function diagramLabel({ lanes, durationMs }: SequenceDiagram): string {
  const ends = lanes.flatMap(({ name, runs }) =>
    runs.flatMap(({ end, toMs }) =>
      end === undefined ? [] : `${name} ${end} at ${formatSeconds(toMs)}`,
    ),
  );
  const all = [`${lanes.length} nodes over ${formatSeconds(durationMs)}`, ...ends];
  return all.join('; ');
}
