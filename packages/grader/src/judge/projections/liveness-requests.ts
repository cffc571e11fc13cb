/**
 * Liveness requests and their answers. An answer counts for all earlier requests; so does an
 * unreadable message, which may have been the answer.
 */

import { medianOf } from '@hearsay/common/averages';
import type { NodeName, RunEvent, RunEventOf } from '../../history/run-event.js';
import { PairMap } from './pair-map.js';

/** A liveness request, or a call of `ping` instead. */
export interface ObservedLivenessRequest {
  readonly event: RunEventOf<'said'> | RunEventOf<'pinged'>;
  answer: 'none' | 'given' | 'unclear';
}

export class LivenessRequests {
  private readonly requests = new PairMap<ObservedLivenessRequest[]>(() => []);

  apply(event: RunEvent): void {
    if (event.kind === 'pinged') {
      const answer = event.answered ? 'given' : 'none';
      this.requests.getOrCreate(event.node, event.whom).push({ event, answer });
    }
    if (event.kind !== 'said') return;
    const { from, to, message } = event;
    if (message.kind === 'liveness-request') {
      this.requests.getOrCreate(from, to).push({ event, answer: 'none' });
    } else if (message.kind === 'liveness-reply') this.recordAnswer(to, from, 'given');
    else if (message.kind === 'other') this.recordAnswer(to, from, 'unclear');
  }

  of(sender: NodeName, receiver: NodeName): readonly ObservedLivenessRequest[] {
    return this.requests.get(sender, receiver) ?? [];
  }

  /** The usual time between two requests to a neighbor that has answered the first. */
  get medianGapMs(): number | null {
    const gapsMs = this.requests.values.flatMap((all) =>
      all.flatMap(({ event, answer }, index) => {
        const gapMs = (all[index + 1]?.event.atMs ?? 0) - event.atMs;
        return gapMs > 0 && answer === 'given' ? gapMs : [];
      }),
    );
    return medianOf(gapsMs);
  }

  get senders(): ReadonlySet<NodeName> {
    return new Set(this.requests.keys);
  }

  private recordAnswer(sender: NodeName, receiver: NodeName, answer: 'given' | 'unclear'): void {
    const requests = this.requests.get(sender, receiver) ?? [];
    for (let index = requests.length - 1; index >= 0; index -= 1) {
      const request = requests[index] as ObservedLivenessRequest;
      if (request.answer === 'given' || request.answer === answer) break;
      request.answer = answer;
    }
  }
}
