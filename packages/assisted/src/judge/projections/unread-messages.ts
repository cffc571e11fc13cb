/**
 * Messages that the adapter's dialect does not know, or whose sender the lab does not know. What
 * was not seen may have been in one of them, so silence proves nothing where there are any.
 */

import { PairMap } from '@hearsay/grader/history/pair-map';
import type { NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';

export type UnreadMessage = RunEventOf<'said'>;

/** Messages that a check may miss. Guests send garbage, and ask for lists, without a name. */
const ownKinds: ReadonlySet<string> = new Set([
  ...(['register', 'connect', 'gossip', 'liveness-request', 'dead-node'] as const),
]);

function portsIn(text: string): ReadonlySet<string> {
  return new Set(text.match(/(?<![\d.])\d{4,5}(?![\d.])/g));
}

export class UnreadMessages {
  /** Those of unknown senders, which appear as addresses. */
  readonly unassigned: UnreadMessage[] = [];
  private readonly messages = new PairMap<UnreadMessage[]>(() => []);
  /** The ports in each peer's registrations. */
  private readonly ownPorts = new Map<NodeName, ReadonlySet<string>>();
  private readonly totals = new PairMap<{ count: number }>(() => ({ count: 0 }));

  apply(event: RunEvent): void {
    if (event.kind !== 'said') return;
    this.totals.getOrCreate(event.from, event.to).count += 1;
    if (event.from.includes(':') && ownKinds.has(event.message.kind)) this.unassigned.push(event);
    if (event.message.kind === 'register') this.ownPorts.set(event.from, portsIn(event.text));
    if (event.message.kind === 'other') this.messages.getOrCreate(event.from, event.to).push(event);
  }

  /**
   * Whether a message has the sender's port and no other, so that it cannot report another node.
   */
  isAboutSender({ from, text }: UnreadMessage): boolean {
    const own = this.ownPorts.get(from);
    const ports = [...portsIn(text)];
    return own !== undefined && ports.length > 0 && ports.every((port) => own.has(port));
  }

  /** The number of all messages from some nodes to others, readable or not. */
  countBetween(senders: readonly NodeName[], receivers: readonly NodeName[]): number {
    return senders
      .flatMap((from) => receivers.map((to) => this.totals.get(from, to)?.count ?? 0))
      .reduce((sum, count) => sum + count, 0);
  }

  /** Those from some nodes to others, by sender. */
  between(
    senders: readonly NodeName[],
    receivers: readonly NodeName[],
    sinceMs = 0,
  ): UnreadMessage[] {
    return senders
      .flatMap((from) => receivers.flatMap((to) => this.messages.get(from, to) ?? []))
      .filter(({ atMs }) => atMs >= sinceMs);
  }
}

const smallTalkCharactersMax = 60;
/** Words with at most one small number, such as `How many neighbors?` and `3`. */
const smallTalk = /^[A-Za-z ,.!?']*\d{0,3}[A-Za-z ,.!?']*$/;

/**
 * Whether a message may have been gossip, a registration or a report: they contain a time, an IP or
 * a port. Many programs also have short questions and answers of their own.
 */
export function mayBeMissed({ message, text }: UnreadMessage): boolean {
  const isSmallTalk = text.length <= smallTalkCharactersMax && smallTalk.test(text);
  return message.kind !== 'other' || !isSmallTalk;
}
