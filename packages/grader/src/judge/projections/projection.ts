/**
 * A projection is a view of a history that is computed from its events, such as the path of each
 * message. Checks run several times a second while the history grows, so each projection is cached
 * and only gets new events.
 *
 * A projection must depend on the events alone.
 */
import type { RunEvent } from '../../history/run-event.js';
import type { RunHistory } from '../../history/run-history.js';

/** Gets each event of a history once, in order of time. */
export interface Projection {
  apply(event: RunEvent): void;
}

interface CachedProjection<R> {
  readonly projection: R;
  eventCount: number;
  lastEvent: RunEvent | undefined;
}

/** Returns a function that gives the projection of a history. Events may only be appended. */
export function projectionOf<R extends Projection>(
  ProjectionClass: new () => R,
): (history: RunHistory) => R {
  const cache = new WeakMap<readonly RunEvent[], CachedProjection<R>>();
  return ({ events }) => {
    let cached = cache.get(events);
    // A test may have replaced the events of the same array.
    if (cached === undefined || events[cached.eventCount - 1] !== cached.lastEvent) {
      cached = { projection: new ProjectionClass(), eventCount: 0, lastEvent: undefined };
      cache.set(events, cached);
    }
    while (cached.eventCount < events.length) {
      cached.lastEvent = events[cached.eventCount] as RunEvent;
      cached.projection.apply(cached.lastEvent);
      cached.eventCount += 1;
    }
    return cached.projection;
  };
}
