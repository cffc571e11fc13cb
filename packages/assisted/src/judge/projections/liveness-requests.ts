/**
 * Liveness requests and their answers. An answer counts for all earlier requests; so does an
 * unreadable message, which may have been the answer.
 */

import { PairMap } from '@hearsay/grader/history/pair-map';
import type { NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';

/** A liveness request, or a call of `ping` instead. */
export interface ObservedLivenessRequest {
  readonly event: RunEventOf<'said'> | RunEventOf<'pinged'>;
  answer: 'none' | 'given' | 'unclear';
  /** When the first answer came, clear or not. */
  answeredMs?: number;
  /** The replies that came before the next request. A late one may belong to an earlier request. */
  replies: number;
}

/** Requests that are closer than this say nothing about the interval. */
export const burstMs = 250;

/** The first request of each round. A request that follows it sooner than this only repeats it. */
export function roundsOf(
  requests: readonly ObservedLivenessRequest[],
  apartMsMin: number,
): ObservedLivenessRequest[] {
  let lastMs = Number.NEGATIVE_INFINITY;
  return requests.filter(({ event: { atMs } }) => {
    if (atMs - lastMs < apartMsMin) return false;
    lastMs = atMs;
    return true;
  });
}

/** The time from each request to the next. */
export function gapsBetween(requests: readonly ObservedLivenessRequest[]): number[] {
  return requests.slice(1).map(({ event }, at) => event.atMs - (requests[at]?.event.atMs ?? 0));
}

export class LivenessRequests {
  private readonly requests = new PairMap<ObservedLivenessRequest[]>(() => []);

  apply(event: RunEvent): void {
    if (event.kind === 'pinged') {
      const request: ObservedLivenessRequest = event.answered
        ? { event, answer: 'given', answeredMs: event.atMs, replies: 1 }
        : { event, answer: 'none', replies: 0 };
      this.requests.getOrCreate(event.node, event.whom).push(request);
    }
    if (event.kind !== 'said') return;
    const { from, to, message } = event;
    if (message.kind === 'liveness-request') {
      this.requests.getOrCreate(from, to).push({ event, answer: 'none', replies: 0 });
    } else if (message.kind === 'liveness-reply') this.recordAnswer(event, 'given');
    else if (message.kind === 'other') this.recordAnswer(event, 'unclear');
  }

  of(sender: NodeName, receiver: NodeName): readonly ObservedLivenessRequest[] {
    return this.requests.get(sender, receiver) ?? [];
  }

  /** The times from each answered round of these peers to their next round on the same link. */
  gapsOf(senders: readonly NodeName[], apartMsMin: number): number[] {
    const links = senders.flatMap((sender) => [...this.requests.allFrom(sender).values()]);
    return links.flatMap((requests) => {
      const rounds = roundsOf(requests, apartMsMin);
      return gapsBetween(rounds).filter((_, at) => rounds[at]?.answer !== 'none');
    });
  }

  get senders(): ReadonlySet<NodeName> {
    return new Set(this.requests.keys);
  }

  private recordAnswer({ from, to, atMs }: RunEventOf<'said'>, answer: 'given' | 'unclear'): void {
    const requests = this.of(to, from);
    const latest = requests.at(-1);
    if (latest !== undefined && answer === 'given') latest.replies += 1;
    for (let index = requests.length - 1; index >= 0; index -= 1) {
      const request = requests[index] as ObservedLivenessRequest;
      if (request.answer === 'given' || request.answer === answer) break;
      request.answer = answer;
      request.answeredMs ??= atMs;
    }
  }
}
