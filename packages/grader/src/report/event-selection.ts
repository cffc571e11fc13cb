/** Chooses the events that a report shows where there is no room for all. */
import type { RunEvent } from '../history/run-event.js';
import type { ScenarioReport } from '../run/outcome.js';

/** Kinds of events and messages, from the most important on. The lab's actions precede them all. */
const ranks: readonly (readonly string[])[] = [
  ['dead-node', 'logged removed'],
  ['register', 'connect', 'refused', 'unreachable'],
  ['registered', 'list-request', 'list', 'accepted'],
  ['listening', 'dialed', 'hung-up', 'files', 'extension', 'chatter', 'other', 'logged'],
  ['gossip', 'liveness-request', 'liveness-reply', 'load', 'pinged', 'logged other'],
];

function rankOf(event: RunEvent): number {
  const find = (kind: string) => ranks.findIndex((kinds) => kinds.includes(kind));
  if (event.kind === 'said') return find(event.message.kind);
  const own = event.kind === 'logged' ? find(`logged ${event.event}`) : -1;
  return own < 0 ? find(event.kind) : own;
}

/** The events that a scenario's verdicts rest on. */
export function evidenceOf({ outcomes }: ScenarioReport): ReadonlySet<RunEvent> {
  return new Set(outcomes.flatMap(({ evidence }) => evidence));
}

/**
 * The evidence and the most important other events, in order of time, without those of shutting
 * down. @param eventsMax the number of the other events.
 */
export function selectEvents(report: ScenarioReport, eventsMax: number) {
  const evidence = evidenceOf(report);
  const others = report.events.filter((one) => one.atMs <= report.tookMs && !evidence.has(one));
  let chosen: readonly RunEvent[] = [];
  for (const [, group] of [...Map.groupBy(others, rankOf)].sort(([a], [b]) => a - b))
    chosen = [...chosen, ...sampleEvenly(group, eventsMax - chosen.length)];
  const events = [...evidence, ...chosen].sort((a, b) => a.atMs - b.atMs);
  return { events, leftOut: others.length - chosen.length };
}

/** A sample of `count` items at even distances, from the first to the last. */
export function sampleEvenly<T>(all: readonly T[], count: number): readonly T[] {
  if (all.length <= count) return all;
  return Array.from({ length: count }, (_, at) => all[Math.floor((at * all.length) / count)] as T);
}
