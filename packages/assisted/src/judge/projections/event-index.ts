/** The events of a run by their kinds, for questions that need no state of their own. */

import type { RunEvent, RunEventOf, WireMessage } from '@hearsay/grader/history/run-event';

export type Said<K extends WireMessage['kind']> = RunEventOf<'said'> & {
  readonly message: Extract<WireMessage, { readonly kind: K }>;
};

export class EventIndex {
  private readonly events = new Map<string, unknown[]>();

  apply(event: RunEvent): void {
    this.events
      .getOrInsert(event.kind === 'said' ? `said ${event.message.kind}` : event.kind, [])
      .push(event);
  }

  of<K extends Exclude<RunEvent['kind'], 'said'>>(kind: K) {
    return (this.events.get(kind) ?? []) as readonly (RunEvent & { readonly kind: K })[];
  }

  messages<K extends WireMessage['kind']>(kind: K) {
    return (this.events.get(`said ${kind}`) ?? []) as readonly Said<K>[];
  }
}
