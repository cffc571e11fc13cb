/**
 * Finds which value of a message is which field, from all messages of its kind. An address is the
 * sender's if it always is; a value that changes from hop to hop is no field.
 */
import type { MessageKind } from '../adapters/dialect.js';
import type { FieldName, Fields } from '../adapters/template.js';
import { isTime, type Mark } from './marks.js';
import { isUnique, type MarkedMessage, wordingKey } from './wordings.js';

/** The field of each mark of a message, if it has one. */
export type FieldNamer = (message: MarkedMessage) => readonly (FieldName | undefined)[];

type Subject = 'sender' | 'receiver' | 'third';
type Prefix = '' | 'dead-' | 'asker-';

/** How the fields of each subject begin, in the order in which the assignment has their IPs. */
const prefixes: Partial<Record<MessageKind, Partial<Record<Subject, Prefix>>>> = {
  register: { sender: '' },
  'list-request': { sender: '' },
  connect: { sender: '' },
  'liveness-request': { sender: '' },
  'liveness-reply': { receiver: 'asker-', sender: '' },
  gossip: { third: '' },
  'dead-node': { third: 'dead-', sender: '' },
};
const kindsWithTime = ['liveness-request', 'liveness-reply', 'gossip', 'dead-node'];

/** Between an IP and its port; a key such as `from_port` may be longer. */
const betweenMax = 14;

export function fieldNamer(kind: MessageKind, all: readonly MarkedMessage[]): FieldNamer {
  const { time, number } = kind === 'gossip' ? identifyingValues(all) : { time: 0, number: -1 };
  const names = new Map<string, (FieldName | undefined)[]>();
  const wordings = Map.groupBy(all, wordingKey);
  const subjects = new Map(wordings.entries().map(([key, some]) => [key, subjectsOf(kind, some)]));
  const hasAuthor = subjects.values().some((one) => one.includes('third'));
  const isAuthorless = kind === 'gossip' && !hasAuthor && isForwarded(all, time, number);
  for (const [key, ofPorts] of subjects) {
    const marks = wordings.get(key)?.[0]?.marks ?? [];
    // In gossip that only its author sends, the sender's address is the author's.
    const own = ofPorts.includes('third') ? -1 : ofPorts.lastIndexOf('sender');
    if (kind === 'gossip' && own >= 0 && !isAuthorless) ofPorts[own] = 'third';
    const fields = addressFields(kind, marks, ofPorts);
    const [times, numbers] = [placesOf(marks, isTime), placesOf(marks, isCount)];
    const timeAt = time < 0 ? numbers[-time - 1] : times[time];
    if (timeAt !== undefined && kindsWithTime.includes(kind))
      fields[timeAt] = marks[timeAt]?.kind === 'clock' ? 'clock' : 'time';
    if (numbers[number] !== undefined) fields[numbers[number]] = 'number';
    // Gossip without a time and a number may have a random ID.
    const idAt =
      kind === 'gossip' && timeAt === undefined && number < 0 ? marks.findIndex(isUnique) : -1;
    names.set(key, idAt < 0 ? fields : marks.map((_, at) => (at === idAt ? 'text' : undefined)));
  }
  return (message) => names.get(wordingKey(message)) ?? [];
}

export function fieldsIn(message: MarkedMessage, namer: FieldNamer): Fields {
  const named = namer(message).flatMap((field, place) =>
    field === undefined ? [] : [[field, message.marks[place]?.text]],
  );
  return Object.fromEntries(named);
}

function placesOf(marks: readonly Mark[], holds: (mark: Mark) => boolean): number[] {
  return marks.flatMap((mark, place) => (holds(mark) ? place : []));
}

function isCount({ kind, text }: Mark): boolean {
  return kind === 'number' && /^\d{1,16}$/.test(text);
}

/**
 * The node that each port of a wording stands for. Peers that take two messages for one also pass
 * on what is no gossip, so a few of those may name a third node.
 */
function subjectsOf(kind: MessageKind, all: readonly MarkedMessage[]): (Subject | undefined)[] {
  const isUsual = (place: number, end: 'from' | 'to'): boolean =>
    all.filter((one) => one.marks[place]?.node === one[end]).length >=
    all.length * (kind === 'gossip' ? 1 : 0.7);
  return (all[0]?.marks ?? []).map((mark, place) => {
    if (mark.kind !== 'port') return undefined;
    if (isUsual(place, 'from')) return 'sender';
    return isUsual(place, 'to') ? 'receiver' : 'third';
  });
}

function addressFields(
  kind: MessageKind,
  marks: readonly Mark[],
  subjects: readonly (Subject | undefined)[],
): (FieldName | undefined)[] {
  const fields: (FieldName | undefined)[] = marks.map(() => undefined);
  const name = (place: number, field: FieldName | undefined): void => {
    if (!fields.includes(field)) fields[place] = field;
  };
  const hasIpBefore = (place: number): boolean => {
    const { kind: between, text = '' } = marks[place - 1] ?? {};
    const isNear = text.length <= betweenMax || /^\W+\w*port\W+$/i.test(text);
    return marks[place - 2]?.kind === 'ip' && between === 'words' && isNear;
  };
  const own = prefixes[kind] ?? {};
  for (const [place, subject] of subjects.entries()) {
    const prefix = subject && own[subject];
    if (prefix === undefined || fields.includes(`${prefix}port`)) continue;
    name(place, `${prefix}port`);
    if (hasIpBefore(place)) name(place - 2, `${prefix}ip`);
  }
  for (const place of placesOf(marks, (mark) => mark.kind === 'ip')) {
    if (subjects[place + 2] !== undefined && hasIpBefore(place + 2)) continue;
    const prefix = Object.values(own).find((one) => !fields.includes(`${one}ip`));
    name(place, prefix === undefined ? undefined : `${prefix}ip`);
    // Some peers report the port from which the dead node had connected.
    const isSocket = hasIpBefore(place + 2) && /^\d{4,5}$/.test(marks[place + 2]?.text ?? '');
    if (prefix === 'dead-' && isSocket) name(place + 2, 'dead-port');
  }
  return fields;
}

/**
 * Whether several peers have sent what only one of them can have made. Peers may share a whole
 * second by chance, but then none of them uses a number again and again.
 */
function isForwarded(all: readonly MarkedMessage[], time: number, number: number): boolean {
  const repeatsNumbers =
    number >= 0 && pairsIn(all, isTime, time) > 1.5 * pairsIn(all, isCount, number);
  const stampOf = ({ marks }: MarkedMessage) =>
    repeatsNumbers ? marks.filter(isTime)[time] : marks.find(isUnique);
  const copies = Map.groupBy(all, (one) => stampOf(one)?.text);
  const shared = [...copies].filter(
    ([stamp, some]) => stamp !== undefined && some.some(({ from }) => from !== some[0]?.from),
  );
  return shared.length > copies.size / 2;
}

/**
 * Which of its times, and which of its numbers, identify a gossip message. A negative `time` counts
 * the numbers instead, for a program whose clock starts at zero.
 */
function identifyingValues(all: readonly MarkedMessage[]): { time: number; number: number } {
  const columns = (some: readonly MarkedMessage[], holds: (mark: Mark) => boolean) => {
    const rows = some.map(({ marks }) => marks.filter(holds).map(({ text }) => text));
    const width = rows.reduce((least, { length }) => Math.min(least, length), 8);
    return Array.from({ length: width }, (_, at) => [...new Set(rows.map((row) => row[at]))]);
  };
  // A time of sending is new at each hop, but several peers send the time of the message itself.
  const senders = columns(all, isTime).map(({ length }, at) => pairsIn(all, isTime, at) / length);
  const time = senders.indexOf(Math.max(...senders));
  // A hop count or a type code is the same in the first copy of each message.
  const copies = Map.groupBy(all, ({ marks }) => marks.filter(isTime)[time]?.text);
  const firsts = time < 0 ? all : [...copies.values()].flatMap((some) => some.slice(0, 1));
  // The number in a peer's name differs between peers, but a message's number grows at each peer.
  const counts = columns(firsts, isCount)
    .map((values, at) => ({ at, values, highest: Math.max(...values.map(Number)) }))
    .filter(({ values, at }) => (values.length > 1 || firsts.length < 6) && standsAlone(all, at))
    .map((one) => ({ ...one, pairs: pairsIn(firsts, isCount, one.at) }))
    .sort((a, b) => a.highest - b.highest);
  const clock = time < 0 && (counts.at(-1)?.highest ?? 0) > 999 ? counts.pop() : undefined;
  const most = Math.max(...counts.map(({ pairs }) => pairs));
  const number = counts.find(({ pairs }) => pairs > 0.7 * most)?.at ?? -1;
  return { time: clock ? -clock.at - 1 : Math.max(0, time), number };
}

/** The number of different pairs of a sender and a value. */
function pairsIn(
  all: readonly MarkedMessage[],
  holds: (mark: Mark) => boolean,
  at: number,
): number {
  return new Set(all.map(({ from, marks }) => `${from} ${marks.filter(holds)[at]?.text}`)).size;
}

/** Digits inside random words follow another letter in each message. */
function standsAlone(all: readonly MarkedMessage[], at: number): boolean {
  const letters = all.map(({ marks }) => {
    const before = marks[(placesOf(marks, isCount)[at] ?? 0) - 1];
    return /[a-z]$/i.exec(before?.kind === 'words' ? before.text : '')?.[0];
  });
  return new Set(letters).size === 1;
}
