/**
 * Chooses the events that a report shows where there is no room for all. Those that a verdict rests
 * on are always among them; then come the lab's actions, deaths, registrations and connections, and
 * last gossip and liveness messages, of which there are thousands.
 */
import type { RunEvent } from '../history/run-event.js';
import type { ScenarioReport } from '../run/outcome.js';

/** Some of the events, in order of time. */
export interface EventSelection {
  readonly events: readonly RunEvent[];
  /** Number of events that are not among them. */
  readonly leftOut: number;
}

/** The events that a scenario's verdicts rest on. */
export function evidenceOf({ outcomes }: ScenarioReport): ReadonlySet<RunEvent> {
  return new Set(outcomes.flatMap(({ evidence }) => evidence));
}

/** The events until the scenario was over, without those of shutting down. */
function eventsDuringScenario({ events, tookMs }: ScenarioReport): readonly RunEvent[] {
  return events.filter(({ atMs }) => atMs <= tookMs);
}

/** The most important events. @param eventsMax their number, besides the evidence. */
export function selectEvents(report: ScenarioReport, eventsMax: number): EventSelection {
  const evidence = evidenceOf(report);
  const others = eventsDuringScenario(report).filter((event) => !evidence.has(event));
  const byRank = Array.from({ length: rankOfGossip + 1 }, (): RunEvent[] => []);
  for (const event of others) byRank[rankOf(event)]?.push(event);
  const chosen = [...evidence];
  let room = eventsMax;
  for (const group of byRank) {
    const some = sampleEvenly(group, room);
    room -= some.length;
    for (const event of some) chosen.push(event);
  }
  const leftOut = others.length + evidence.size - chosen.length;
  return { events: chosen.sort((a, b) => a.atMs - b.atMs), leftOut };
}

/** The rank of the lab's actions and of reported deaths. */
const rankOfLabActions = 1;
/** The rank of the events by which the network forms. */
const rankOfConnections = 2;
/** The rank of what happens all the time. */
const rankOfGossip = 5;

/** How important an event is where space is short; 0 is the most important. */
function rankOf(event: RunEvent): number {
  switch (event.kind) {
    case 'listening':
    case 'dialed':
    case 'hung-up':
      return 4;
    case 'load':
    case 'pinged':
      return rankOfGossip;
    case 'unreachable':
      return rankOfConnections;
    case 'said':
      return messageRanks[event.message.kind];
    case 'logged':
      if (event.event === 'other') return rankOfGossip;
      return event.event === 'removed' ? rankOfLabActions : 4;
    default:
      return 0;
  }
}

const messageRanks = {
  'dead-node': rankOfLabActions,
  register: rankOfConnections,
  connect: rankOfConnections,
  refused: rankOfConnections,
  registered: 3,
  'list-request': 3,
  list: 3,
  accepted: 3,
  files: 4,
  chatter: 4,
  other: 4,
  gossip: rankOfGossip,
  'liveness-request': rankOfGossip,
  'liveness-reply': rankOfGossip,
} as const;

/** A sample of `count` items at even distances, from the first to the last. */
export function sampleEvenly<T>(all: readonly T[], count: number): readonly T[] {
  if (all.length <= count) return all;
  return Array.from({ length: count }, (_, index) => {
    return all[Math.floor((index * all.length) / count)] as T;
  });
}
