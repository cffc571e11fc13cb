/**
 * Some programs pass gossip on in a different wording than its author's, such as with one more
 * field for the node that forwards it. Both then count as one wording: what differs is left open.
 */

import type { Mark } from '../values/marks.js';
import type { MessageGroup } from './learn-messages.js';
import type { ObservedMessage } from './observed-messages.js';

/** Characters of the values that identify a message; fewer could be the same by chance. */
const valuesMin = 6;
/** The share of messages that must be known to have come from another node. */
const relayedShare = 0.5;

export function withRelayedGossip(groups: readonly MessageGroup[]): MessageGroup[] {
  const between = groups.filter(({ from, to }) => from === 'peer' && to === 'peer');
  for (const original of between) {
    const relayed = between.find(
      (group) => group !== original && relayedFrom(original, group) > relayedShare,
    );
    if (relayed === undefined) continue;
    const others = groups.filter((group) => group !== original && group !== relayed);
    return [...others, joined(original, relayed)];
  }
  return [...groups];
}

/** Times, numbers and hashes; nodes may add their own addresses. */
function valuesOf({ marks }: ObservedMessage): string {
  return marks
    .flatMap(({ kind, text }) => (['words', 'ip', 'port'].includes(kind) ? [] : text))
    .join(' ');
}

/** The share of `later` that brings what its sender got from `earlier` to a third node. */
function relayedFrom(earlier: MessageGroup, later: MessageGroup): number {
  const givers = new Map<string, Set<string>>();
  for (const message of earlier.messages) {
    const key = `${message.to} ${valuesOf(message)}`;
    givers.set(key, (givers.get(key) ?? new Set()).add(message.from));
  }
  const relayed = later.messages.filter((message) => {
    const values = valuesOf(message);
    const from = givers.get(`${message.from} ${values}`);
    return values.length >= valuesMin && from !== undefined && !from.has(message.to);
  });
  return relayed.length / later.messages.length;
}

/** What both wordings begin and end with stays; the rest becomes one open part. */
function joined(one: MessageGroup, other: MessageGroup): MessageGroup {
  const [first, second] = [one, other].map(({ messages }) => messages[0]?.marks ?? []);
  const before = commonLength(first ?? [], second ?? []);
  const change = (message: ObservedMessage): ObservedMessage => {
    const rest = message.marks.slice(before);
    const text = rest.map((mark) => mark.text).join('');
    return { ...message, marks: [...message.marks.slice(0, before), { kind: 'hash', text }] };
  };
  const messages = [...one.messages, ...other.messages].map(change);
  return { ...one, messages: messages.toSorted((a, b) => a.atMs - b.atMs) };
}

function commonLength(some: readonly Mark[], others: readonly Mark[]): number {
  const isSame = (mark: Mark | undefined, other: Mark | undefined): boolean =>
    mark?.kind === other?.kind && (mark?.kind !== 'words' || mark.text === other?.text);
  const differs = some.findIndex((mark, place) => !isSame(mark, others[place]));
  return differs < 0 ? some.length : differs;
}
