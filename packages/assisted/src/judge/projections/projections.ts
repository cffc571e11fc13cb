/**
 * A projection is a view of a history that is computed from its events alone, such as the path of
 * each message. Checks run several times a second while the history grows, so the projections are
 * cached and only get new events.
 */

import { NeighborPeriods } from '@hearsay/grader/history/neighbor-periods';
import { PeerLists } from '@hearsay/grader/history/peer-lists';
import type { RunEvent } from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import { Availability } from './availability.js';
import { Cuts } from './cuts.js';
import { Dials } from './dials.js';
import { EventIndex } from './event-index.js';
import { FileExchanges } from './file-exchanges.js';
import { Floods } from './floods.js';
import { LivenessRequests } from './liveness-requests.js';
import { LogLines } from './log-lines.js';
import { MessageTraces, TimelessTraces } from './message-traces.js';
import { Refusals } from './refusals.js';
import { Registrations } from './registrations.js';
import { Restamping } from './restamping.js';
import { UnreadMessages } from './unread-messages.js';

function emptyProjections() {
  return {
    availability: new Availability(),
    cuts: new Cuts(),
    dials: new Dials(),
    files: new FileExchanges(),
    floods: new Floods(),
    index: new EventIndex(),
    lines: new LogLines(),
    lists: new PeerLists(),
    neighbors: new NeighborPeriods(),
    probes: new LivenessRequests(),
    refusals: new Refusals(),
    registrations: new Registrations(),
    restamping: new Restamping(),
    traces: new MessageTraces(),
    unread: new UnreadMessages(),
  };
}

const exactProjectionsOf = cached(emptyProjections);
const timelessTracesOf = cached(() => ({ traces: new TimelessTraces() }));

/** The projections of a history. Events may only be appended to it. */
export function projectionsOf({ events }: RunHistory): ReturnType<typeof emptyProjections> {
  const exact = exactProjectionsOf(events);
  return exact.restamping.areNamed ? { ...exact, ...timelessTracesOf(events) } : exact;
}

/** Returns a function that gives each new event to the projections once, in order of time. */
function cached<T extends Record<string, { apply(event: RunEvent): void }>>(
  create: () => T,
): (events: readonly RunEvent[]) => T {
  const cache = new WeakMap<object, { projections: T; count: number; last?: RunEvent }>();
  return (events) => {
    let state = cache.get(events);
    // A test may have replaced the events of the same array.
    if (state === undefined || events[state.count - 1] !== state.last) {
      state = { projections: create(), count: 0 };
      cache.set(events, state);
    }
    const all = Object.values(state.projections);
    for (; state.count < events.length; state.count += 1) {
      state.last = events[state.count] as RunEvent;
      for (const projection of all) projection.apply(state.last);
    }
    return state.projections;
  };
}
