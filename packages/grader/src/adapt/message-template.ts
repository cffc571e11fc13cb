/** Writes the template of a message from its examples: the wording, with fields for its values. */
import type { NodeName } from '../history/run-event.js';
import type { Mark } from '../values/marks.js';
import { isRelayed, type LearnedKind, type MessageGroup, sendingTimeIn } from './learn-messages.js';
import type { KnownGossip } from './line-parts.js';
import type { ObservedMessage } from './observed-messages.js';

/** What a mark says about its message. */
type Subject = 'sender' | 'receiver' | 'killed' | 'author' | 'other';

/** The names of the fields with the IP and port of each subject. */
const addressFields: Readonly<Partial<Record<LearnedKind, Partial<Record<Subject, string>>>>> = {
  register: { sender: '' },
  'list-request': { sender: '' },
  connect: { sender: '' },
  'liveness-request': { sender: '' },
  'liveness-reply': { sender: '', receiver: 'asker-' },
  gossip: { author: '' },
  'dead-node': { killed: 'dead-', sender: '' },
};
const kindsWithTime: ReadonlySet<LearnedKind> = new Set([
  ...(['liveness-request', 'liveness-reply', 'gossip', 'dead-node'] as const),
]);

/** Between an IP and its port; a key such as `from_port` may be longer. */
const betweenMax = 14;

export function templateOf(kind: LearnedKind, group: MessageGroup, killed: NodeName): string {
  const [first] = group.messages as readonly [ObservedMessage, ...ObservedMessage[]];
  if (kind === 'list') return listTemplate(group);
  const { marks } = first;
  const sendingTime = sendingTimeIn(group);
  const subjects = marks.map((_, place) => subjectOf(kind, group, place, killed));
  const used = new Set<string>();
  const once = (field: string | undefined): string => {
    if (field === undefined || used.has(field)) return '{*}';
    used.add(field);
    return `{${field}}`;
  };
  const prefixes = addressFields[kind] ?? {};
  const aloneIps = ipsAlone(kind);
  const pieces = marks.map((mark, place): string => {
    switch (mark.kind) {
      case 'words':
        return literal(mark.text);
      case 'port': {
        const prefix = prefixes[subjects[place] ?? 'other'];
        return once(prefix === undefined ? undefined : `${prefix}port`);
      }
      case 'ip': {
        const port = portBehind(marks, place);
        if (port === undefined) return once(aloneIps.find((field) => !used.has(field)));
        const prefix = prefixes[subjects[port] ?? 'other'];
        return once(prefix === undefined ? undefined : `${prefix}ip`);
      }
      case 'time':
      case 'clock':
        return kindsWithTime.has(kind) && place !== sendingTime && !used.has('time')
          ? once(mark.kind === 'clock' ? 'clock' : 'time')
          : '{*}';
      case 'number':
        return once(kind === 'gossip' ? 'number' : undefined);
      default:
        return '{*}';
    }
  });
  return pieces.join('').replace(/(?:\{\*\})+/g, '{*}');
}

/** A word in braces would be taken for a field. */
export function literal(text: string): string {
  return text.replace(/\{(?:\*|[a-z][a-z-]*)\}/g, '{*}');
}

/** Who is meant by IPs without a port, in the order of the assignment. */
function ipsAlone(kind: LearnedKind): readonly string[] {
  if (kind === 'liveness-reply') return ['asker-ip', 'ip'];
  return kind === 'dead-node' ? ['dead-ip', 'ip'] : ['ip'];
}

function portBehind(marks: readonly Mark[], place: number): number | undefined {
  const [words, port] = marks.slice(place + 1);
  const isNear =
    words?.kind === 'words' &&
    (words.text.length <= betweenMax || /^\W+\w*port\W+$/i.test(words.text));
  return isNear && port?.kind === 'port' ? place + 2 : undefined;
}

function subjectOf(
  kind: LearnedKind,
  group: MessageGroup,
  place: number,
  killed: NodeName,
): Subject {
  const all = group.messages.map((message) => ({ message, node: message.marks[place]?.node }));
  const isAlways = (which: (message: ObservedMessage) => NodeName): boolean =>
    all.every(({ message, node }) => node === which(message));
  if (all[0]?.node === undefined) return 'other';
  if (kind === 'dead-node' && all.some(({ node }) => node === killed)) return 'killed';
  const isSenders = isAlways(({ from }) => from);
  if (kind === 'gossip') {
    if (!isSenders) return 'author';
    // Where nothing is passed on, every address is the author's.
    const ports = all[0].message.marks.flatMap((mark, at) => (mark.kind === 'port' ? [at] : []));
    return place === ports.at(-1) && !isRelayed(group) ? 'author' : 'sender';
  }
  if (isSenders) return 'sender';
  return isAlways(({ to }) => to) ? 'receiver' : 'other';
}

/** What stands around the addresses of a list is the same, however long it is. */
function listTemplate({ messages }: MessageGroup): string {
  const shortest = [...messages].sort((a, b) => a.marks.length - b.marks.length)[0];
  const marks = shortest?.marks ?? [];
  const isPort = ({ kind }: Mark): boolean => kind === 'port';
  // An IP alone may be the asker's, and no part of the list.
  const port = marks.findIndex(isPort);
  const from = marks[port - 2]?.kind === 'ip' ? port - 2 : port;
  const to = marks.findLastIndex(isPort);
  const textOf = (some: readonly Mark[]): string =>
    some.map(({ kind, text }) => (kind === 'words' ? literal(text) : '{*}')).join('');
  // Values behind an address belong to each item, and the field must not end at the first.
  const rest = marks.slice(to + 1);
  const hasValues = rest.some(({ kind }) => kind !== 'words');
  const before = textOf(marks.slice(0, from));
  // An empty list has its brackets, but no item with quotes and keys.
  const bracket = before.lastIndexOf('[');
  return bracket < 0
    ? `${before}{peers}${hasValues ? '' : textOf(rest)}`
    : `${before.slice(0, bracket).replace(/\[$/, '')}{peers}`;
}

/** The place of the author's port, if the message has one. */
function authorPlace(group: MessageGroup): number | undefined {
  const [first] = group.messages;
  const places = (first?.marks ?? []).flatMap(({ kind }, place) => (kind === 'port' ? place : []));
  return places.find((place) => subjectOf('gossip', group, place, '') === 'author');
}

/** Reads the values that identify a gossip message. */
export function gossipReader(
  group: MessageGroup,
): (message: ObservedMessage) => KnownGossip | undefined {
  const sendingTime = sendingTimeIn(group);
  const place = authorPlace(group);
  return ({ marks, text, from }) => {
    const time = marks.find(
      ({ kind }, at) => (kind === 'time' || kind === 'clock') && at !== sendingTime,
    )?.text;
    const number = marks.find(({ kind }) => kind === 'number')?.text;
    if (time === undefined || number === undefined) return undefined;
    const named = place === undefined ? undefined : marks[place]?.node;
    // A message without a port belongs to the first node that sends it.
    return { key: `${time} ${number} ${named}`, author: named ?? from, text, time, number };
  };
}

/**
 * The message that the lab repeats when it plays a node: one that its author has sent itself, and a
 * list with two peers.
 */
export function exampleFor(kind: LearnedKind, { messages }: MessageGroup): ObservedMessage {
  const [first] = messages as readonly [ObservedMessage, ...ObservedMessage[]];
  const namesSender = ({ from, marks }: ObservedMessage): boolean =>
    marks.every(({ node }) => node === undefined || node === from);
  const ports = ({ marks }: ObservedMessage): number =>
    marks.filter(({ kind: one }) => one === 'port').length;
  const isBest = (message: ObservedMessage): boolean =>
    kind === 'list' ? ports(message) === 2 : kind !== 'gossip' || namesSender(message);
  return messages.find(isBest) ?? first;
}
