/**
 * Finds the kind of each wording by what its messages do: gossip is passed on, a liveness request
 * is repeated and answered, a dead-node message names a peer that is down. Words decide only where
 * values cannot. Both the drafts of adapters and graded runs read messages by these rules.
 *
 * - Gossip has values that a peer got from another peer. If peers never forward, it is what they
 *   send again and again with new values.
 * - A liveness request repeats on each link and is answered, or has a word such as `ping`.
 * - A connection request is sent once, and names its sender or has a word such as `hello`. Its
 *   answer accepts, unless it has a word such as `full`.
 * - A registration is a peer's first message to a seed that names only that peer.
 * - A list is a seed's message that names peers, or an empty message in its place.
 * - A dead-node message names a killed or frozen peer to a seed, or has a word such as `dead`.
 * - Chatter is a question for a degree, an acknowledgment, a vote, or a message between seeds.
 * Checks ignore chatter. Any other message stays unread, and verdicts that need it stay open.
 */
import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import type { MessageKind } from '../adapters/dialect.js';
import { isTime, type Mark } from './marks.js';
import { type MarkedMessage, type ValueKind, type Wording, wordsIn } from './wordings.js';

const vocabulary = {
  gossip: /gossip|message|msg/i,
  liveness: /(?<!de)live|(?<![a-z])p[io]ng|heart|beat/i,
  reply: /reply|pong|respon|(?<![a-z])ack/i,
  connect: /connect|hello|join|handshake|regist|peer.?req/i,
  yes: /accept|success|welcome|(?<![a-z])ok/i,
  no: /refus|reject|den[yi]|sorry|busy|fail|false|unsucc|(?<![a-z])(?:full|not?|nack)(?![a-z])/i,
  death: /dead|death|died/i,
  removal: /remov|delet|(?<![a-z])down|fail|offline|kill|unreach/i,
  register: /regist|join/i,
  list: /list|peers|(?<![a-z])get/i,
  empty: /no.?peers|empty|none/i,
  chatter: /degree|update|vote|suspect|count|how many/i,
} as const;

/** What the rules know besides the wording that they rate. */
interface Context {
  /** The wordings that have a kind so far. */
  of(kind: ValueKind): readonly Wording[];
  readonly all: readonly Wording[];
  readonly frames: ReadonlyMap<string, readonly Wording[]>;
  isDown(node: NodeName, atMs: number): boolean;
}

interface Rule {
  readonly kind: ValueKind;
  readonly route: Wording['route'];
  /** `best`: one wording, if the kind has none yet. `all`: every wording that has points. */
  readonly takes: 'best' | 'all';
  /** Among equals, the wording that was seen first wins. */
  points(wording: Wording, context: Context): number | boolean;
}

/** In the order in which they are applied; each wording keeps the first kind that it gets. */
const rules: readonly Rule[] = [
  { kind: 'gossip', route: 'peer peer', takes: 'all', points: isPassedOn },
  { kind: 'liveness-request', route: 'peer peer', takes: 'best', points: asProbe },
  { kind: 'liveness-reply', route: 'peer peer', takes: 'best', points: asProbeReply },
  { kind: 'gossip', route: 'peer peer', takes: 'best', points: asUnforwardedGossip },
  { kind: 'gossip', route: 'peer peer', takes: 'all', points: isGossipInOtherWords },
  { kind: 'connect', route: 'peer peer', takes: 'best', points: asHello },
  { kind: 'refused', route: 'peer peer', takes: 'all', points: isRefusal },
  { kind: 'accepted', route: 'peer peer', takes: 'best', points: asAcceptance },
  { kind: 'chatter', route: 'peer peer', takes: 'all', points: isSmallTalk },
  { kind: 'dead-node', route: 'peer seed', takes: 'all', points: isReport },
  { kind: 'register', route: 'peer seed', takes: 'best', points: asRegistration },
  { kind: 'list', route: 'seed peer', takes: 'best', points: asList },
  { kind: 'list-request', route: 'peer seed', takes: 'best', points: asListRequest },
  { kind: 'list', route: 'seed peer', takes: 'all', points: isEmptyList },
  { kind: 'registered', route: 'seed peer', takes: 'best', points: asConfirmation },
  { kind: 'chatter', route: 'peer seed', takes: 'all', points: isNoteToSeed },
  { kind: 'chatter', route: 'seed peer', takes: 'all', points: isNoteToPeer },
  { kind: 'chatter', route: 'seed seed', takes: 'all', points: () => true },
];

/** The roles that send and receive a kind of message. */
export function routeOf(kind: MessageKind): Wording['route'] | undefined {
  return rules.find((rule) => rule.kind === kind)?.route;
}

/** Sets the kind of each candidate that a rule takes. The other wordings are only context. */
export function assignKinds(
  all: readonly Wording[],
  isDown: Context['isDown'],
  candidates: readonly Wording[] = all,
): void {
  const sound = candidates.filter((one) => !isGarbled(one));
  const frames = Map.groupBy(all, frameOf);
  for (const { kind, route, takes, points } of rules) {
    const known = Map.groupBy(all, (one) => one.kind);
    const of = (wanted: ValueKind) => known.get(wanted) ?? [];
    if (takes === 'best' && known.has(kind)) continue;
    const rated = sound
      .filter((one) => one.route === route && one.kind === undefined)
      .map((wording) => ({ wording, points: Number(points(wording, { of, all, frames, isDown })) }))
      .filter((one) => one.points > 0)
      .toSorted((a, b) => b.points - a.points)
      .map(({ wording }) => wording);
    const [usual] = [...of(kind), ...rated].sort((a, b) => b.messages.length - a.messages.length);
    // A rare wording with more values than the usual one is two messages that arrived as one.
    const isSingle = (one: Wording) => kind === 'chatter' || anchorsOf(one) <= anchorsOf(usual);
    const taken = takes === 'all' ? rated.filter(isSingle) : rated.slice(0, 1);
    for (const wording of taken) wording.kind = kind;
  }
}

/** Peers that send more bytes than a message has, or pass on what is glued, make such texts. */
function isGarbled({ route, messages: [{ text }] }: Wording): boolean {
  return route === 'peer peer' && (text.endsWith('…') || text.split(/\0|\\u\{0\}/).length > 4);
}

function says({ messages: [first] }: Wording, ...topics: (keyof typeof vocabulary)[]): boolean {
  return topics.some((topic) => vocabulary[topic].test(first.text));
}

function shareOf({ messages }: Wording, holds: (message: MarkedMessage) => boolean): number {
  return messages.filter(holds).length / messages.length;
}

/** The number of times and IPs in each message. */
function anchorsOf(wording: Wording | undefined): number {
  return wording?.messages[0].marks.filter((one) => isTime(one) || one.kind === 'ip').length ?? 0;
}

function isAnchor(mark: Mark): boolean {
  return isTime(mark) || mark.kind === 'ip' || mark.kind === 'port';
}

function hasStamp({ messages: [first] }: Wording): boolean {
  return first.marks.some((mark) => isTime(mark) || mark.kind === 'hash');
}

function namesSender(wording: Wording): boolean {
  return shareOf(wording, ({ from, marks }) => marks.some(({ node }) => node === from)) === 1;
}

/** The peers that a message names besides its sender and its receiver. */
function othersIn({ from, to, marks }: MarkedMessage): NodeName[] {
  const nodes = new Set(marks.flatMap(({ node }) => node ?? []));
  return [...nodes].filter((node) => node !== from && node !== to && roleOf(node) === 'peer');
}

function namesOthers({ messages }: Wording): boolean {
  return messages.some((message) => othersIn(message).length > 0);
}

/** The times between two messages of a node to the same other node. */
export function pausesOf(messages: readonly Pick<MarkedMessage, 'from' | 'to' | 'atMs'>[]) {
  const last = new Map<string, number>();
  return messages.flatMap(({ from, to, atMs }) => {
    const before = last.get(`${from} ${to}`);
    last.set(`${from} ${to}`, atMs);
    return before === undefined ? [] : atMs - before;
  });
}

/** Whether it comes again and again on the same link, and not only in a burst. */
function isPeriodic({ messages }: { readonly messages: readonly MarkedMessage[] }): boolean {
  return pausesOf(messages).filter((ms) => ms > 1_000).length >= messages.length / 3;
}

/** The share of the messages of `reply` that came after one of the requests. */
function shareAfter(reply: Wording, requests: readonly Wording[], how: 'follows' | 'answers') {
  return requests.reduce((sum, one) => sum + (reply[how].get(one) ?? 0), 0) / reply.messages.length;
}

/** Whether peers send it only in reply, on the connection of the request. */
function isOnlyAnswer({ messages, answers }: Wording): boolean {
  const isReply = Math.max(0, ...answers.values()) > Math.max(3, 0.9 * messages.length);
  return isReply && messages.every(({ isFromDialer }) => !isFromDialer);
}

function isEcho({ echoes, messages }: Wording): boolean {
  return echoes > 0.8 * messages.length;
}

/** The text before the first value, where a message usually says what it is. */
function leadOf({ messages: [{ marks }] }: Wording): string {
  return marks[0]?.kind === 'words' ? marks[0].text : '';
}

/** What gossip with random words keeps: its first words, and its times and addresses. */
function frameOf(wording: Wording): string {
  const values = wording.messages[0].marks.filter(isAnchor).map(({ kind }) => kind);
  return `${wording.route} ${leadOf(wording)
    .match(/[a-z]+/gi)
    ?.slice(0, 2)} ${values}`;
}

const otherThanGossip = /live|(?<![a-z])p[io]ng|heart|dead|death|suspect|degree|vote/i;

/** Peers also pass on news of a death. */
function mayBeGossip(wording: Wording): boolean {
  const { marks, text } = wording.messages[0];
  const isOther = otherThanGossip.test(leadOf(wording)) && !/gossip/i.test(text);
  return marks.some(isAnchor) && !isEcho(wording) && !isOther;
}

function isPassedOn(wording: Wording, { all }: Context): boolean {
  const { marks, text } = wording.messages[0];
  // Liveness requests that several peers send in the same second look the same, too.
  const mayBeChance = otherThanGossip.test(text) && !marks.some(({ kind }) => kind === 'number');
  const isTelling = !(mayBeChance || isOnlyAnswer(wording)) || /gossip/i.test(text);
  if (wording.relays < wording.messages.length / 10 || !isTelling) return false;
  // Beside gossip with a time, peers may pass on the addresses and degrees of others.
  const isTimed = (one: Wording): boolean => one.relays > 0 && hasStamp(one);
  return mayBeGossip(wording) && (hasStamp(wording) || !all.some(isTimed));
}

/** Peers may ask each other whether a third one is alive. */
function isAboutSuspect(wording: Wording): boolean {
  return /suspect/i.test(wording.messages[0].text) && namesOthers(wording);
}

function asProbe(wording: Wording, { all }: Context): number {
  const { length } = wording.messages;
  const isNamed = says(wording, 'liveness');
  if (isAboutSuspect(wording)) return 0;
  if (!isNamed && (says(wording, 'gossip', 'chatter', 'connect') || !isPeriodic(wording))) return 0;
  const counts = all.map((one) =>
    one.kind || one === wording ? 0 : (one.follows.get(wording) ?? 0),
  );
  const answered = Math.min(1, Math.max(...counts) / length);
  if (isNamed) return Math.sqrt(length) * (says(wording, 'reply') ? answered / 4 : 1 + answered);
  return answered > 0.5 && !says(wording, 'reply') ? answered : 0;
}

function asProbeReply(wording: Wording, { of }: Context): number {
  const share = shareAfter(wording, of('liveness-request'), 'follows');
  const isNamed = says(wording, 'liveness');
  // On a busy machine, many replies are late.
  if (share <= (isNamed ? 0.1 : 0.8)) return 0;
  // A wording with many values may be a reply that is glued to other messages.
  return (wording.messages.length * (isNamed ? 10 : 1)) / Math.max(3, anchorsOf(wording));
}

/** For programs that never forward, or stamp what they forward: a peer sends ever new values. */
function asUnforwardedGossip(wording: Wording, { frames }: Context): number {
  if (!mayBeGossip(wording) || isOnlyAnswer(wording) || says(wording, 'liveness')) return 0;
  const alike = frames.get(frameOf(wording)) ?? [];
  const messages = alike.flatMap((one) => one.messages).sort((a, b) => a.atMs - b.atMs);
  const texts = new Set(messages.map(({ from, text }) => `${from} ${text}`)).size;
  if (/gossip/i.test(leadOf(wording))) return 10 * texts;
  const isEverNew = texts > 2 * new Set(messages.map(({ from }) => from)).size;
  const isLikely = isPeriodic({ messages }) || (says(wording, 'gossip') && hasStamp(wording));
  return isEverNew && isLikely && !says(wording, 'reply') ? texts : 0;
}

function isGossipInOtherWords(wording: Wording, { frames }: Context): boolean {
  const alike = frames.get(frameOf(wording)) ?? [];
  return mayBeGossip(wording) && alike.some(({ kind }) => kind === 'gossip');
}

/** The peer that connects says it once or a few times. If it names its sender, both may say it. */
function asHello(wording: Wording): number {
  const { messages } = wording;
  const isRare = pausesOf(messages).length < 0.75 * messages.length;
  const isDialed =
    shareOf(wording, ({ isFromDialer }) => isFromDialer) >= (namesSender(wording) ? 0.4 : 1);
  const isNamed = says(wording, 'connect');
  if (!isRare || !isDialed || says(wording, 'death', 'yes')) return 0;
  if (!isNamed && /gossip/i.test(leadOf(wording))) return 0;
  if (!isNamed && (says(wording, 'chatter', 'liveness', 'reply') || isPeriodic(wording))) return 0;
  return Number(namesSender(wording)) + Number(isNamed);
}

function isRefusal(wording: Wording, { of }: Context): boolean {
  const isRarer = wording.messages.length < 0.8 * (of('connect')[0]?.messages.length ?? 0);
  return says(wording, 'no') && isRarer && shareAfter(wording, of('connect'), 'follows') > 0.8;
}

function asAcceptance(wording: Wording, { of }: Context): number {
  const [request] = of('connect');
  const share = shareAfter(wording, of('connect'), 'follows');
  const answered = (share * wording.messages.length) / (request?.messages.length ?? 1);
  if (share < 0.8 || wording.relays > 0) return 0;
  if (says(wording, 'yes')) return 1 + answered;
  // The other requests may have been refused.
  return answered >= 0.4 && !says(wording, 'chatter') ? answered : 0;
}

/** Questions, answers and acknowledgments that carry no message of their own. */
function isSmallTalk(wording: Wording, { of }: Context): boolean {
  const isAnswer = (kind: ValueKind) => shareAfter(wording, of(kind), 'answers') > 0.8;
  const isProbe = says(wording, 'liveness') && !isAboutSuspect(wording);
  if (isProbe || of('gossip').length === 0) return false;
  const { marks, text } = wording.messages[0];
  // A time may be that of a gossip message that is glued to the words.
  const isSingle = marks.filter(isTime).length <= Number(otherThanGossip.test(leadOf(wording)));
  if (says(wording, 'chatter', 'death')) return isSingle && !/gossip/i.test(text);
  if (isAnswer('connect') || isAnswer('liveness-request')) return false;
  if (isEcho(wording)) return says(wording, 'reply');
  const mayBeProbe = isPeriodic(wording) && of('liveness-request').length === 0;
  const isPlain = anchorsOf(wording) === 0 && !hasStamp(wording) && wording.relays === 0;
  return isPlain && (isAnswer('gossip') || !mayBeProbe);
}

/** A message about a live peer is a false report only if its words say so. */
function isReport(wording: Wording, { isDown }: Context): boolean {
  if (says(wording, 'death')) return true;
  if (says(wording, 'chatter')) return false;
  const isAboutDead = (one: MarkedMessage) => othersIn(one).some((node) => isDown(node, one.atMs));
  return namesOthers(wording) && (says(wording, 'removal') || shareOf(wording, isAboutDead) > 0.5);
}

/** A peer may ask for the list before it registers, and send signs of life afterwards. */
function asRegistration(wording: Wording): number {
  if (namesOthers(wording) || !wording.messages[0].isFromDialer) return 0;
  if (says(wording, 'register')) return 4 + Number(namesSender(wording));
  if (says(wording, 'liveness', 'chatter')) return 0;
  return 2 * Number(namesSender(wording)) + (says(wording, 'list') ? 0 : 1);
}

/** Seeds may also announce each newcomer, or confirm a message about a peer. */
function asList(wording: Wording, { of }: Context): number {
  const most = Math.max(...wording.messages.map((message) => othersIn(message).length));
  const answered = shareOf(wording, ({ isFromDialer }) => !isFromDialer);
  const namesPeer = wording.messages[0].marks.some(({ node }) => node && roleOf(node) === 'peer');
  const isBare = wordsIn(wording.messages[0].marks).length === 0;
  const isAsked = answered > 0.5 && shareAfter(wording, of('dead-node'), 'answers') < 0.5;
  const isList = most > 1 || (isAsked && namesPeer && (most > 0 || isBare));
  return isList ? (1 + most) * (1 + answered) * (says(wording, 'list') ? 1.5 : 1) : 0;
}

function asListRequest(wording: Wording, { of }: Context): number {
  const answers = of('list').reduce((sum, list) => sum + (list.answers.get(wording) ?? 0), 0);
  const isAsked = wording.messages[0].isFromDialer && answers >= 0.4 * wording.messages.length;
  return isAsked && !namesOthers(wording) && !says(wording, 'chatter') ? answers : 0;
}

/** It stands where lists stand, and has no other words than they have, or says that it is empty. */
function isEmptyList(wording: Wording, { of }: Context): boolean {
  const { marks, text } = wording.messages[0];
  const words = new Set(of('list').flatMap(({ messages }) => wordsIn(messages[0].marks)));
  const requests = of('list-request')[0] ? of('list-request') : of('register');
  const isAsked = shareAfter(wording, requests, 'answers') > 0.8 && !namesOthers(wording);
  const isPlain = marks[0]?.kind === 'words' && wordsIn(marks).every((word) => words.has(word));
  return /^\W+$/.test(text) || (isAsked && (isPlain || says(wording, 'empty')));
}

/** The answer to a registration, in programs whose peers ask for the list afterwards. */
function asConfirmation(wording: Wording, { of }: Context): number {
  if (of('list-request').length === 0 || wording.messages[0].isFromDialer) return 0;
  const share = shareAfter(wording, of('register'), 'answers');
  return share > 0.5 && !says(wording, 'no') ? wording.messages.length : 0;
}

function isNoteToSeed(wording: Wording, { of }: Context): boolean {
  if (says(wording, 'chatter', 'liveness', 'reply')) return true;
  const isAboutSender = !namesOthers(wording) && (namesSender(wording) || !anchorsOf(wording));
  return isAboutSender && of('register').length > 0 && !says(wording, 'register', 'list');
}

function isNoteToPeer(wording: Wording, { of }: Context): boolean {
  const requests = [...of('list-request'), ...of('register')];
  const isAnswer =
    !wording.messages[0].isFromDialer && shareAfter(wording, requests, 'answers') > 0;
  const mayBeList = isAnswer && !says(wording, 'yes', 'liveness', 'reply');
  return of('list').length > 0 && !mayBeList;
}
