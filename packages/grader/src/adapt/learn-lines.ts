/**
 * Learns the log lines of a program by what is in them: a line with a message that a neighbor has
 * sent is its receipt, and one with the killed peer is about its death. Words only decide between
 * lines with the same contents.
 */
import type { LogEventName, NodeName } from '../history/run-event.js';
import type { LearnedMessages } from './learn-messages.js';
import {
  type DividedLine,
  firstNodes,
  groupsBySource,
  type LineGroup,
  subjectOf,
  textOf,
  wordsOf,
} from './line-groups.js';
import { indexGossip, type KnownGossip, type LinePart } from './line-parts.js';
import { lineTemplate } from './line-template.js';
import { gossipReader } from './message-template.js';
import { type Observation, roleOf } from './observation.js';

export interface LearnedLine {
  readonly event: LogEventName;
  readonly template: string;
  readonly example: string;
}

/** The log of one role. */
export interface LearnedLog {
  /** File names with placeholders, or `stdout`. */
  readonly files: readonly string[];
  readonly lines: readonly LearnedLine[];
  /** Lines with nodes or messages whose meaning was not found. The most frequent come first. */
  readonly unknown: readonly { readonly text: string; readonly count: number }[];
  /** Messages as they stand in lines. */
  readonly gossipTexts: readonly string[];
}

/** @param subject the part that the event is about. */
interface EventGroup {
  readonly event: LogEventName;
  readonly group: LineGroup;
  readonly subject?: number | undefined;
}

interface Facts {
  readonly killed: NodeName;
  readonly messages: LearnedMessages;
  /** The neighbors that have sent each message to each node, by the node and the message's key. */
  readonly senders: ReadonlyMap<string, ReadonlySet<NodeName>>;
}

/** Wordings that templates are compared with; a program has some dozens, a flood has thousands. */
const groupsMax = 200;
/** How much more another file must tell than the main log. */
const moreCoverage = 1.2;

export function learnLog(
  role: 'seed' | 'peer',
  observation: Observation,
  messages: LearnedMessages,
): LearnedLog {
  const gossip = messages.groups.get('gossip');
  const read = gossip === undefined ? () => undefined : gossipReader(gossip);
  const known = new Map<string, KnownGossip>();
  const senders = new Map<string, Set<NodeName>>();
  for (const message of gossip?.messages ?? []) {
    const one = read(message);
    if (one === undefined) continue;
    if (!known.has(one.key)) known.set(one.key, one);
    const key = `${message.to} ${one.key}`;
    senders.set(key, (senders.get(key) ?? new Set()).add(message.from));
  }
  const facts = { killed: observation.killed, messages, senders };
  const index = indexGossip([...known.values()]);
  const own = observation.lines.filter(({ node }) => roleOf(node) === role);
  const logs = [...groupsBySource(own, observation, index)].map(([source, groups]) => ({
    source,
    groups,
    events: role === 'seed' ? seedEvents(groups, facts) : peerEvents(groups, facts),
  }));
  const kindsIn = (events: readonly EventGroup[]): Set<LogEventName> =>
    new Set(events.map(({ event }) => event));
  // What is printed is often written to a file too, and then the file is the log.
  const inOrder = logs.toSorted(
    (a, b) =>
      kindsIn(b.events).size - kindsIn(a.events).size ||
      Number(a.source === 'stdout') - Number(b.source === 'stdout'),
  );
  const [best] = inOrder;
  if (best === undefined) return { files: ['stdout'], lines: [], unknown: [], gossipTexts: [] };
  // Some programs have a file for each event, and then only a few lines about it elsewhere.
  const events = [...kindsIn(logs.flatMap((log) => log.events))].flatMap((event) => {
    const found = inOrder.map((log) => log.events.filter((one) => one.event === event));
    const first = found.find((some) => some.length > 0) ?? [];
    return found.find((some) => coverageOf(some) > moreCoverage * coverageOf(first)) ?? first;
  });
  const sources = inOrder.filter((log) => log.events.some((one) => events.includes(one)));
  const taken = new Set(events.map(({ group }) => group));
  const all = sources.flatMap((log) => log.groups.slice(0, groupsMax));
  /** A list of another length has no new words, and means the same. */
  const othersThan = (group: LineGroup): string[] => {
    const own = wordsOf(group);
    return all.filter((one) => [...wordsOf(one)].some((word) => !own.has(word))).map(textOf);
  };
  return {
    files: sources.length === 0 ? [best.source] : sources.map(({ source }) => source),
    lines: events.map(({ event, group, subject }) => ({
      event,
      template: lineTemplate(event, group.lines[0].parts, subject, othersThan(group)),
      example: group.lines[0].text,
    })),
    unknown: best.groups
      .filter((group) => !taken.has(group) && group.lines[0].parts.some(isTelling))
      .map(({ lines }) => ({ text: lines[0].text, count: lines.length }))
      .toSorted((a, b) => b.count - a.count),
    gossipTexts: events.flatMap(({ group: { lines } }) =>
      lines[0].parts.flatMap((part) => (part.kind === 'gossip' ? part.text : [])),
    ),
  };
}

/** The number of different things that such lines tell, which repeated lines do not add to. */
function coverageOf(events: readonly EventGroup[]): number {
  const told = events.flatMap(({ group }) =>
    group.lines.map((line) => `${line.node} ${gossipOf(line)?.key ?? firstNodes(line)}`),
  );
  return new Set(told).size;
}

function isTelling({ kind }: LinePart): boolean {
  return kind === 'addresses' || kind === 'gossip';
}

/** The part that is the killed peer in each line, such as one behind its reporter. */
function deathIn({ lines }: LineGroup, killed: NodeName): number | undefined {
  const place = lines[0].parts.findIndex((_, at) =>
    lines.every(({ parts }) => {
      const part = parts[at];
      return part?.kind === 'addresses' && part.nodes.join() === killed;
    }),
  );
  return place < 0 ? undefined : place;
}

/** The one that covers most, and among equals the one with the fewest lines. */
function bestOf<T extends { readonly group: LineGroup }>(
  all: readonly T[],
  pointsOf: (one: T) => number,
): T | undefined {
  const rated = all.map((one) => ({ one, points: pointsOf(one) }));
  return rated
    .filter(({ points }) => points > 0)
    .toSorted(
      (a, b) => b.points - a.points || a.one.group.lines.length - b.one.group.lines.length,
    )[0]?.one;
}

function eventIf<T extends { readonly group: LineGroup; readonly subject?: number | undefined }>(
  event: LogEventName,
  found: T | undefined,
): EventGroup[] {
  return found === undefined ? [] : [{ event, group: found.group, subject: found.subject }];
}

function seedEvents(groups: readonly LineGroup[], { killed, messages }: Facts): EventGroup[] {
  const writers = new Set(groups.flatMap(({ lines }) => lines.map(({ node }) => node)));
  // If one process runs all seeds, it writes for all.
  const [onlyWriter] = writers.size === 1 ? writers : [];
  const registrations = new Set(
    (messages.groups.get('register')?.messages ?? []).map(
      ({ from, to }) => `${onlyWriter ?? to} ${from}`,
    ),
  );
  const all = groups.map((group) => ({ group, subject: subjectOf(group.lines[0]) }));
  const deaths = deathsAmong(groups, killed);
  const registered = bestOf(
    all.filter(({ group }) => !deaths.some((one) => one.group === group)),
    ({ group }) => {
      const { lines } = group;
      const isSingle = lines.every((line) => firstNodes(line).length === 1);
      const pairs = new Set(lines.map((line) => `${line.node} ${firstNodes(line)[0]}`));
      const known = [...pairs].filter((pair) => registrations.has(pair)).length;
      return isSingle ? known - (isPlan(textOf(group)) ? 0.5 : 0) : 0;
    },
  );
  const removals = deaths.filter(({ group }) => {
    const text = textOf(group);
    return /remov|delet|drop|taken off/i.test(text) && !isPlan(text);
  });
  const removed =
    removals.find(({ group }) => /removed|deleted|dropped|taken off/i.test(textOf(group))) ??
    removals[0];
  const heard = deaths.find(
    (one) => one !== removed && /dead|report|down/i.test(textOf(one.group)),
  );
  return [
    ...eventIf('registered', registered),
    ...eventIf('removed', removed),
    ...eventIf('dead-heard', heard),
  ];
}

/** Seeds that decide together first write down what one of them proposes, which may not happen. */
function isPlan(text: string): boolean {
  return /propos|voting/i.test(text);
}

function deathsAmong(groups: readonly LineGroup[], killed: NodeName) {
  return groups.flatMap((group) => {
    const subject = deathIn(group, killed);
    return subject === undefined ? [] : [{ group, subject }];
  });
}

function peerEvents(groups: readonly LineGroup[], facts: Facts): EventGroup[] {
  const { killed } = facts;
  const withGossip = groups.filter(({ lines }) => gossipOf(lines[0]) !== undefined);
  const deaths = deathsAmong(groups, killed);
  const made = bestOf(
    withGossip.map((group) => ({ group })),
    ({ group: { lines } }) => {
      const own = lines.filter((line) => gossipOf(line)?.author === line.node);
      return own.length > 0.9 * lines.length ? distinctMessages(own) : 0;
    },
  );
  const received = findReceipts(withGossip, facts);
  const reported = deaths
    .filter(({ group }) => /dead|report|down/i.test(textOf(group)))
    .toSorted((a, b) => Number(isNote(textOf(a.group))) - Number(isNote(textOf(b.group))));
  const others = groups.filter(
    (one) => !withGossip.includes(one) && !deaths.some(({ group }) => group === one),
  );
  return [
    ...listEvents(others, facts),
    ...neighborEvents(others, facts),
    ...eventIf('made', made),
    ...eventIf('received', received),
    ...eventIf('ml-entry', findEntries(groups)),
    ...eventIf('reported', reported[0]),
  ];
}

/**
 * An entry of the message list. The whole list may stand in each line, and grow: then the shortest
 * is in all others.
 */
function findEntries(groups: readonly LineGroup[]) {
  const entries = groups
    .filter((group) => /\bML\b|message.?list|\bhash/i.test(textOf(group)))
    .filter((group) => !/duplicate|already|ignor|skip/i.test(textOf(group)))
    .map((group) => ({ group, words: [...wordsOf(group)].join() }));
  const counts = new Map<string, number>();
  for (const { group, words } of entries)
    counts.set(words, (counts.get(words) ?? 0) + group.lines.length);
  return bestOf(entries, ({ group, words }) => {
    const count = counts.get(words) ?? 0;
    return count > 4 ? count - group.lines[0].parts.length / 1_000 : 0;
  });
}

/** Such a line tells of a miss, and not of the report. */
function isNote(text: string): boolean {
  return !/dead node|report/i.test(text);
}

function gossipOf({ parts }: DividedLine) {
  const part = parts.find(({ kind }) => kind === 'gossip');
  return part?.kind === 'gossip' ? part.message : undefined;
}

function distinctMessages(lines: readonly DividedLine[]): number {
  return new Set(lines.map((line) => `${line.node} ${gossipOf(line)?.key}`)).size;
}

/** A receipt names the neighbor that has sent the message, or no node at all. */
function findReceipts(groups: readonly LineGroup[], { senders }: Facts) {
  const candidates = groups.flatMap((group) => {
    const places = group.lines[0].parts.flatMap(({ kind }, place) =>
      kind === 'addresses' ? place : [],
    );
    return [undefined, ...places].map((subject) => ({ group, subject }));
  });
  return bestOf(candidates, ({ group: { lines }, subject }) => {
    const others = lines.filter((line) => gossipOf(line)?.author !== line.node);
    if (others.length < lines.length / 2) return 0;
    const distinct = distinctMessages(others);
    if (subject === undefined) {
      const isForwarding = /(?:\b|_)(?:send|sent|forward|relay|pass)/i.test(lines[0].text);
      if (!isForwarding) return distinct;
      // Some programs write down a message when they pass it on, and then once.
      return distinct === lines.length ? distinct / 2 : 0;
    }
    // An IP alone may be all that a program knows of the sender.
    const before = lines[0].parts[subject - 1];
    const isFrom = before?.kind === 'words' && /(?:from|by|via|sender|<-)\W*$/i.test(before.text);
    if (isFrom && lines.every(({ parts }) => isIpAlone(parts[subject]))) return distinct + 1;
    const named = others.filter((line) => {
      const part = line.parts[subject];
      const [node] = part?.kind === 'addresses' ? part.nodes : [];
      const known = senders.get(`${line.node} ${gossipOf(line)?.key}`);
      return node !== undefined && known?.has(node);
    });
    if (named.length > others.length / 2) return distinct + named.length;
    // Some name the author instead: then that is what the report should quote.
    return isFrom ? distinct + 0.5 : 0;
  });
}

function isIpAlone(part: LinePart | undefined): boolean {
  return part?.kind === 'addresses' && part.nodes.length === 0;
}

/** Lists as the seeds have sent them, and the union of them. */
function listEvents(groups: readonly LineGroup[], { messages }: Facts): EventGroup[] {
  const sent = new Set(
    (messages.groups.get('list')?.messages ?? []).map(({ to, marks }) => {
      const nodes = marks.flatMap(({ node }) => node ?? []);
      return `${to} ${namesWithout(nodes, to)}`;
    }),
  );
  const found = groups.flatMap((group) => {
    const text = textOf(group);
    if (/neighbo|connect/i.test(text) || !/list|peers|union|seed|all |together/i.test(text)) {
      return [];
    }
    const subject = group.lines[0].parts.findIndex(
      (part) => part.kind === 'addresses' && part.nodes.some((node) => roleOf(node) === 'peer'),
    );
    const lists = group.lines.filter((line) => {
      const part = line.parts[subject];
      const nodes = part?.kind === 'addresses' ? part.nodes : [];
      return sent.has(`${line.node} ${namesWithout(nodes, line.node)}`);
    });
    return subject >= 0 && lists.length > group.lines.length / 2 ? [{ group, subject }] : [];
  });
  const isUnion = ({ group }: { group: LineGroup }): boolean =>
    /union|merge|combined|together|all (?:known )?peers|final/i.test(textOf(group));
  return [
    ...eventIf(
      'list',
      bestOf(
        found.filter((one) => !isUnion(one)),
        ({ group }) => group.lines.length,
      ),
    ),
    ...eventIf(
      'union',
      bestOf(found.filter(isUnion), ({ group }) => group.lines.length),
    ),
  ];
}

function namesWithout(nodes: readonly NodeName[], self: NodeName): string {
  return [...new Set(nodes)]
    .filter((node) => node !== self)
    .sort()
    .join();
}

/** Each side of a connection may write another line about it. */
function neighborEvents(groups: readonly LineGroup[], { messages }: Facts): EventGroup[] {
  const links = new Set(
    (['connect', 'gossip', 'liveness-request'] as const).flatMap((kind) =>
      (messages.groups.get(kind)?.messages ?? []).flatMap(({ from, to }) => [
        `${from} ${to}`,
        `${to} ${from}`,
      ]),
    ),
  );
  const found = groups.flatMap((group) => {
    const { lines } = group;
    const text = textOf(group);
    const isAbout = /neighbo|connect|accept|join|link|friend/i.test(text);
    const isNot = /fail|\bno\b|\bnot\b|lost|refus|miss|dead|request|list/i.test(text);
    const isSingle = lines.every((line) => firstNodes(line).length === 1);
    // A list with one neighbor must not be read as one neighbor, whatever its length.
    const before = lines[0].parts[(subjectOf(lines[0]) ?? 0) - 1];
    const isList = before?.kind === 'words' && /[[{]["'(]*$/.test(before.text);
    const pairs = [...new Set(lines.map((line) => `${line.node} ${firstNodes(line)[0]}`))];
    const real = pairs.filter((pair) => links.has(pair));
    const isTrue = real.length > 0.7 * pairs.length && lines.length < 1.5 * pairs.length;
    const subject = subjectOf(lines[0]);
    return isAbout && !isNot && isSingle && !isList && isTrue
      ? [{ group, subject, pairs: real }]
      : [];
  });
  const covered = new Set<string>();
  return found
    .toSorted((a, b) => b.pairs.length - a.pairs.length)
    .flatMap(({ pairs, ...one }) => {
      const isNew = pairs.filter((pair) => !covered.has(pair)).length > pairs.length / 2;
      for (const pair of pairs) covered.add(pair);
      return isNew ? eventIf('neighbor', one) : [];
    });
}
