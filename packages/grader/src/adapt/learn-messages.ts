/**
 * Learns the messages of a program from what its nodes said to one another. A message is known by
 * what it does: gossip is passed on, a liveness request is answered again and again, a dead-node
 * message names the peer that was killed. Words only decide between equals.
 */

import type { NodeRole } from '@hearsay/common/address';
import { medianOf } from '@hearsay/common/averages';
import type { MessageKind } from '../program/adapters/dialect.js';
import type { Mark } from '../values/marks.js';
import { type Observation, roleOf } from './observation.js';
import {
  type Framing,
  learnFraming,
  messagesIn,
  type ObservedMessage,
} from './observed-messages.js';
import { withRelayedGossip } from './relayed.js';

export type LearnedKind = MessageKind;

/** Messages with the same wording between the same roles. */
export interface MessageGroup {
  readonly from: NodeRole;
  readonly to: NodeRole;
  readonly messages: readonly ObservedMessage[];
}

export interface LearnedMessages {
  readonly framing: Framing;
  readonly groups: ReadonlyMap<LearnedKind, MessageGroup>;
  /** The largest first. */
  readonly unknown: readonly MessageGroup[];
}

export function learnMessages(observation: Observation): LearnedMessages {
  const framing = learnFraming(observation.pieces);
  // An answer to a seed's probe is neither a registration nor a request for the list.
  const heard = messagesIn(observation, framing);
  const messages = heard.filter(({ to, isFromDialer }) => isFromDialer || roleOf(to) !== 'seed');
  const all = withRelayedGossip(groupsOf(messages));
  const groups = new Map<LearnedKind, MessageGroup>();
  const taken = new Set<MessageGroup>();
  const assign = (kind: LearnedKind, group: MessageGroup | undefined): void => {
    if (group === undefined) return;
    groups.set(kind, group);
    taken.add(group);
  };
  const free = (from: NodeRole, to: NodeRole): MessageGroup[] =>
    all.filter((group) => group.from === from && group.to === to && !taken.has(group));

  const gossip = best(free('peer', 'peer'), (group) => passedOn(group));
  assign('gossip', gossip);
  const exchanges = free('peer', 'peer').flatMap((request) =>
    free('peer', 'peer').map((reply) => ({ request, reply, answered: answeredBy(request, reply) })),
  );
  const liveness = best(exchanges, ({ request, reply, answered }) => {
    const words = hasWord(request, livenessWords) ? 1 : 0;
    const areBothNamed = words === 1 && hasWord(reply, livenessWords);
    const isRepeated =
      areBothNamed ||
      (request.messages.length >= 1.5 * linksOf(request).size && pauseOf(request) > livenessMsMin);
    // Some programs ignore what has taken long, as on a busy machine.
    const answeredMin = areBothNamed ? 0.1 : 0.5;
    return isRepeated && request !== reply && answered > answeredMin
      ? answered * request.messages.length * (1 + words)
      : 0;
  });
  assign('liveness-request', liveness?.request);
  assign('liveness-reply', liveness?.reply);
  if (gossip === undefined) assign('gossip', best(free('peer', 'peer'), broadcast));

  const links = dialedLinks(messages);
  const connect = best(free('peer', 'peer'), (group) =>
    linksOf(group).size < links / 2 ? 0 : connectLikeness(group, groups),
  );
  assign('connect', connect);
  if (connect !== undefined) {
    // Each of them answers a request; a message that only happens to follow some is none.
    const answers = free('peer', 'peer')
      .map((reply) => ({
        reply,
        share: answeredBy(connect, reply),
        isNo: hasWord(reply, /refus|reject|den(?:y|ied)|sorry|full|busy|\bno\b/i),
      }))
      .filter(({ reply }) => reply.messages.length <= connect.messages.length);
    assign(
      'accepted',
      best(answers, ({ share, isNo }) => (isNo || share < answeredShareMin ? 0 : share))?.reply,
    );
    assign('refused', best(answers, ({ share, isNo }) => (isNo ? share : 0))?.reply);
  }

  assign(
    'dead-node',
    best(free('peer', 'seed'), (group) => deathReports(group, observation)),
  );
  const toSeeds = free('peer', 'seed');
  // A peer may ask for the list before, or send the seeds signs of life after it.
  const naming = toSeeds.filter(nameSenders);
  const introductions = naming.length > 0 ? naming : toSeeds;
  assign(
    'register',
    best(introductions, (group) => firstsOf(group, introductions)),
  );
  assign(
    'list',
    best(free('seed', 'peer'), (group) => {
      const lists = group.messages.filter(namesOthers);
      // Seeds may also tell on connections of their own who has joined, or confirm signs of life.
      const answers = lists.filter((one) => !one.isFromDialer).length / (lists.length || 1);
      const mostPeers = Math.max(0, ...lists.map(countPeers));
      return mostPeers * (1 + answers) * (hasWord(group, /peer|list/i) ? 1.5 : 1);
    }),
  );
  const register = groups.get('register');
  const list = groups.get('list');
  if (register !== undefined && list !== undefined) {
    // Seeds that vote may probe the peer first, and confirm only after seconds.
    const replies = free('seed', 'peer').filter((group) => !group.messages[0]?.isFromDialer);
    const confirmation =
      best(replies, (group) => answeredBy(register, group)) ??
      replies.find((group) => answersAtOnce(group, register, messages));
    if (!answersAtOnce(list, register, messages)) assign('registered', confirmation);
    assign(
      'list-request',
      best(free('peer', 'seed'), (group) => {
        const share = answeredBy(group, list);
        return share < answeredShareMin ? 0 : share;
      }),
    );
  }
  const unknown = all
    .filter((group) => !taken.has(group))
    .toSorted((a, b) => b.messages.length - a.messages.length);
  const own = { ...framing, 'list-ends-with-asker': isAskerListed(groups.get('list')) };
  return { framing: withAnswers(own, groups), groups, unknown };
}

/** The one with the most points; undefined if none has any. */
function best<T>(all: readonly T[], pointsOf: (one: T) => number): T | undefined {
  const rated = all.map((one) => ({ one, points: pointsOf(one) }));
  const first = rated.toSorted((a, b) => b.points - a.points)[0];
  return first !== undefined && first.points > 0 ? first.one : undefined;
}

/** Whether a peer stands on the first list that it gets. Some seeds add it only afterwards. */
function isAskerListed(lists: MessageGroup | undefined): boolean {
  const firsts = new Map(
    (lists?.messages ?? []).toReversed().map((list) => [`${list.from} ${list.to}`, list]),
  );
  const withAsker = [...firsts.values()].filter(({ to, marks }) =>
    marks.some(({ node }) => node === to),
  );
  return withAsker.length * 2 >= firsts.size;
}

/** Some programs open a connection for their answers, too. */
function withAnswers(framing: Framing, groups: ReadonlyMap<LearnedKind, MessageGroup>): Framing {
  const answers = (groups.get('accepted') ?? groups.get('liveness-reply'))?.messages ?? [];
  const areDialed = answers.length > 0 && answers.every(({ isFromDialer }) => isFromDialer);
  return areDialed && framing.connections !== 'kept'
    ? { ...framing, connections: 'one-way' }
    : framing;
}

/** The wording, with the kinds of its values. */
function wordingOf(marks: readonly Mark[]): string {
  return JSON.stringify(marks.map(({ kind, text }) => (kind === 'words' ? text : [kind])));
}

function groupsOf(messages: readonly ObservedMessage[]): MessageGroup[] {
  const found = new Map<string, ObservedMessage[]>();
  for (const message of messages) {
    const [from, to] = [roleOf(message.from), roleOf(message.to)];
    const wording = from === 'seed' ? listWordingOf(message) : wordingOf(message.marks);
    const key = `${from} ${to} ${wording}`;
    const group = found.get(key);
    if (group === undefined) found.set(key, [message]);
    else group.push(message);
  }
  return [...found.values()].map((group) => ({
    from: roleOf(group[0]?.from ?? ''),
    to: roleOf(group[0]?.to ?? ''),
    messages: group,
  }));
}

/** Lists of any length have the same words. */
function listWordingOf(message: ObservedMessage): string {
  if (!namesOthers(message)) return wordingOf(message.marks);
  const words = message.marks.flatMap(({ kind, text }) =>
    kind === 'words' ? (text.match(/[A-Za-z]+/g) ?? []) : [],
  );
  return `list ${[...new Set(words)].join(' ')}`;
}

/** Whether a seed's message names other nodes than the seed itself. */
function namesOthers({ from, marks }: ObservedMessage): boolean {
  return marks.some(({ kind, node }) => kind === 'port' && node !== from);
}

function countPeers({ marks }: ObservedMessage): number {
  const nodes = marks.flatMap(({ node }) => node ?? []);
  return new Set(nodes.filter((node) => roleOf(node) === 'peer')).size;
}

/** Whether each message has the port of the node that sends it. */
function nameSenders({ messages }: MessageGroup): boolean {
  return messages.every(({ from, marks }) => marks.some(({ node }) => node === from));
}

function hasWord({ messages: [first] }: MessageGroup, word: RegExp): boolean {
  return word.test(first?.text ?? '');
}

function linksOf({ messages }: MessageGroup): ReadonlySet<string> {
  return new Set(messages.map(({ from, to }) => `${from} ${to}`));
}

/** The number of pairs of peers that are connected, however often. */
function dialedLinks(messages: readonly ObservedMessage[]): number {
  const dialed = messages.filter(
    ({ from, to, isFromDialer }) =>
      isFromDialer && roleOf(from) === 'peer' && roleOf(to) === 'peer',
  );
  return new Set(dialed.map(({ from, to }) => [from, to].sort().join())).size;
}

/** What stays the same when a message is passed on, even if each node adds its own address. */
function coreOf({ marks }: ObservedMessage, without?: number): string {
  const values = marks.map(({ kind, text }, place) =>
    kind === 'ip' || kind === 'port' || place === without ? '' : text,
  );
  return values.join(' ');
}

/** Any two messages with nothing but addresses are the same. */
function hasValues({ marks }: ObservedMessage): boolean {
  return marks.some(({ kind }) => !['words', 'ip', 'port'].includes(kind));
}

/** The places of times. */
function timesIn({ marks }: ObservedMessage): number[] {
  return marks.flatMap(({ kind }, place) => (kind === 'time' || kind === 'clock' ? [place] : []));
}

/**
 * The place of a time that each node sets anew when it passes a message on, besides the one of the
 * message itself.
 */
export function sendingTimeIn(group: MessageGroup): number | undefined {
  const [first] = group.messages;
  const times = first === undefined ? [] : timesIn(first);
  if (times.length < 2) return undefined;
  const [whole, ...others] = [undefined, ...times].map((place) => ({
    place,
    count: repeated(group, place),
  }));
  return best(others, ({ count }) => count - 2 * (whole?.count ?? 0))?.place;
}

/** The number of messages that their senders had received before. */
function passedOn(group: MessageGroup): number {
  const count = Math.max(repeated(group, sendingTimeIn(group)), restamped(group));
  return count < group.messages.length / 10 ? 0 : count;
}

/** For programs that set the time anew at each hop: the author and the number stay the same. */
function restamped({ messages }: MessageGroup): number {
  const received = new Set<string>();
  const hasPassedOn = ({ from, to, marks }: ObservedMessage): boolean => {
    const numbers = marks.filter(({ kind }) => kind === 'number').map(({ text }) => text);
    if (numbers.length === 0) return false;
    const named = marks.flatMap(({ node }) => node ?? []);
    const isKnown = named.some(
      (node) => node !== from && received.has(`${from} ${node} ${numbers}`),
    );
    for (const node of named) received.add(`${to} ${node} ${numbers}`);
    return isKnown;
  };
  return messages.filter(hasPassedOn).length;
}

/** Whether most copies of a message come from other nodes than its author. */
export function isRelayed(group: MessageGroup): boolean {
  return passedOn(group) > group.messages.length / 2;
}

function repeated({ messages }: MessageGroup, without: number | undefined): number {
  const received = new Set<string>();
  let count = 0;
  for (const message of messages) {
    const core = coreOf(message, without);
    if (!hasValues(message)) continue;
    if (received.has(`${message.from} ${core}`)) count += 1;
    received.add(`${message.to} ${core}`);
  }
  return count;
}

/** For programs that do not forward: the number of messages that a node sent to several others. */
function broadcast({ messages }: MessageGroup): number {
  const sent = new Set<string>();
  let count = 0;
  for (const message of messages.filter(hasValues)) {
    const key = `${message.from} ${coreOf(message)}`;
    if (sent.has(key)) count += 1;
    sent.add(key);
  }
  return count;
}

const livenessWords = /live|alive|p[io]ng|heart|beat/i;
const answerMsMax = 1_500;
/** The others may have been refused. */
const answeredShareMin = 0.4;
/** What is repeated faster is no question whether a node still lives. */
const livenessMsMin = 1_000;

/** The usual time between two messages of a node to the same other one. */
function pauseOf({ messages }: MessageGroup): number {
  const last = new Map<string, number>();
  const pauses: number[] = [];
  for (const { from, to, atMs } of messages) {
    const before = last.get(`${from} ${to}`);
    if (before !== undefined) pauses.push(atMs - before);
    last.set(`${from} ${to}`, atMs);
  }
  return medianOf(pauses) ?? 0;
}

/** The share of the requests that such a message followed in the other direction. */
function answeredBy(request: MessageGroup, reply: MessageGroup): number {
  if (reply.from !== request.to || reply.to !== request.from) return 0;
  const answered = request.messages.filter((asked) =>
    reply.messages.some(
      ({ from, to, atMs }) =>
        from === asked.to &&
        to === asked.from &&
        atMs >= asked.atMs &&
        atMs - asked.atMs < answerMsMax,
    ),
  );
  return answered.length / request.messages.length;
}

/** Whether such answers come directly after the request, and not after another one. */
function answersAtOnce(
  answers: MessageGroup,
  request: MessageGroup,
  all: readonly ObservedMessage[],
): boolean {
  return answers.messages.some((answer) => {
    const last = all.findLast(
      ({ from, to, atMs }) => from === answer.to && to === answer.from && atMs <= answer.atMs,
    );
    return last !== undefined && request.messages.includes(last);
  });
}

/** A request for a connection is sent once, by the one that connects, and gossip follows it. */
function connectLikeness(
  group: MessageGroup,
  known: ReadonlyMap<LearnedKind, MessageGroup>,
): number {
  const { messages } = group;
  const gossip = known.get('gossip')?.messages ?? [];
  const followed = messages.filter((asked) =>
    gossip.some(
      ({ from, to, atMs }) =>
        atMs >= asked.atMs &&
        ((from === asked.from && to === asked.to) || (from === asked.to && to === asked.from)),
    ),
  );
  const share = followed.length / messages.length;
  const isFromDialers = messages.every(({ isFromDialer }) => isFromDialer);
  const hasWords = hasWord(group, /connect|hello|join|neighbo/i);
  const isRare = messages.length < 3 * linksOf(group).size;
  if (!isFromDialers || !isRare) return 0;
  return share + (nameSenders(group) ? 1 : 0) + (hasWords ? 1 : 0);
}

/** Messages about the killed peer that only came after its death. */
function deathReports({ messages }: MessageGroup, { killed, killedAtMs }: Observation): number {
  const about = messages.filter(
    ({ from, marks }) => from !== killed && marks.some(({ node }) => node === killed),
  );
  return messages.every(({ atMs }) => atMs > killedAtMs) ? about.length : 0;
}

/** The number of seeds to which a peer says this first. */
function firstsOf(group: MessageGroup, groups: readonly MessageGroup[]): number {
  const firsts = new Map<string, ObservedMessage>();
  for (const message of groups.flatMap(({ messages }) => messages)) {
    const link = `${message.from} ${message.to}`;
    const first = firsts.get(link);
    if (first === undefined || message.atMs < first.atMs) firsts.set(link, message);
  }
  return group.messages.filter((one) => firsts.get(`${one.from} ${one.to}`) === one).length;
}
