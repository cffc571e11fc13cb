/** Tells in one sentence what is happening, and keeps each sentence long enough to be read. */
import { pluralize } from '@hearsay/common/pluralize';
import { byName, type Network } from './network.js';
import { type EventKind, forwarded, isRefutation } from './network-event.js';
import { isBareIp } from './portless-reports.js';
import type { Mark } from './source.js';
import type { Spread } from './spread.js';

/** The marks that one sentence tells, in order of time, such as the removals of one peer. */
export type Episode = readonly [Mark, ...Mark[]];

export interface Sentence {
  readonly atMs: number;
  readonly text: string;
  /** The kind of the event, which is `send` for a gossip message. */
  readonly kind: EventKind;
}

/** Similar events within this time are one episode, and gossip waits this long after an episode. */
const episodeMs = 4_000;
/** While the moment moves, a sentence stays at least this long. */
const readingMs = 2_000;
/** This is enough if the next sentence only continues the count of missed replies. */
const followUpMs = 1_000;
/** If more episodes than this wait to be told, the oldest are skipped. */
const waitingMax = 5;

const ordinals = ['first', 'second', 'third', 'fourth', 'fifth'];

/** The marks that a user cares about, with the moments at which a node fell silent. */
export function notableMarks({ marks, overview }: Network): Mark[] {
  const isNotable = (mark: Mark) => {
    const { kind, node, other, reporter = node, reason } = mark;
    // Most refusals only say that another seed was first.
    if (kind === 'refusal') return isRefutation(mark);
    // A peer that leaves reports itself.
    const isLeave = reporter === other && !isBareIp(other);
    return (kind !== 'report' && kind !== 'arrival') || (!isLeave && reason !== forwarded);
  };
  const silences = overview.silences.map(
    ({ node, fromMs }): Mark => ({ kind: 'kill', node, atMs: fromMs, line: '' }),
  );
  return [...marks.filter(isNotable), ...silences].sort((a, b) => a.atMs - b.atMs);
}

/** All episodes of a network, in the order in which they began. */
export function episodesIn(network: Network): Episode[] {
  const episodes: Episode[] = [];
  const latest = new Map<string, [Mark, ...Mark[]]>();
  const strikes = new Map<string, Mark>();
  const omitted = new Set<string>();
  for (const given of notableMarks(network)) {
    const { kind, node, other, count, atMs } = given;
    if (kind === 'arrival' || kind === 'fault' || kind === 'gap') continue;
    if (kind === 'strike') strikes.set(`${node} ${other}`, given);
    // The sentence of a report includes the strike that caused it.
    const cause = kind === 'report' ? strikes.get(`${node} ${other}`) : undefined;
    if (cause !== undefined && atMs - cause.atMs < followUpMs) omitted.add(cause.line);
    const mark = { ...given, count: count ?? cause?.count };
    const subject = kind === 'cut' || kind === 'heal' ? '' : (other ?? network.roleOf(node));
    const key = `${kind} ${subject} ${count}`;
    const open = latest.get(key);
    if (open !== undefined && atMs - open[0].atMs < episodeMs) open.push(mark);
    else episodes.push(latest.set(key, [mark]).get(key) as Episode);
  }
  return episodes.filter(([first]) => !omitted.has(first.line));
}

/** Tells an episode as far as it has happened at a moment. */
export function sentenceOf(network: Network, episode: Episode, untilMs: number): Sentence {
  const marks = episode.filter(({ atMs }) => atMs <= untilMs);
  const [{ kind, node, other = '', count, line, atMs }] = episode;
  const nodes = [...new Set(marks.map((one) => one.node))].sort(byName);
  const who = network.titlesOf(nodes);
  const whom = network.titlesOf([...new Set(marks.flatMap((one) => one.other ?? []))].sort(byName));
  const [was, their] = nodes.length === 1 ? ['was', 'its list'] : ['were', 'their lists'];
  const ordinal = ordinals[(count ?? 1) - 1];
  const reply = ordinal === undefined ? `reply number ${count}` : `its ${ordinal} reply`;
  const missed = `${network.titleOf(node)} missed ${reply} from ${network.labelOf(other)}`;
  const texts: Partial<Record<EventKind, string>> = {
    start: `${who} ${network.roleOf(node) === 'seed' ? 'started' : 'started to join the network'}`,
    leave: `${who} left the network`,
    stop: `${who} stopped`,
    kill: line === '' ? `${who} fell silent` : `${who} ${was} killed`,
    suspend: `${who} ${was} suspended`,
    resume: `${who} resumed`,
    cut: `${who} ${was} cut off from ${whom}`,
    heal: `${who} can reach ${whom} again`,
    strike: missed,
    report:
      count === undefined
        ? `${network.titleOf(node)} reported ${whom} as dead`
        : `${missed} and reported it as dead`,
    refusal: `${who} kept ${whom}, because it answered a probe`,
    remove: `${who} removed ${whom} from ${their}`,
  };
  return { atMs, kind, text: texts[kind] ?? '' };
}

export function gossipSentenceOf(network: Network, { author, hops }: Spread): Sentence {
  const sender = author === undefined ? 'an unknown peer' : network.titleOf(author.node);
  const peers = pluralize(hops.filter(({ receipt }) => receipt?.from !== undefined).length, 'peer');
  const depth = Math.max(...hops.map((hop) => hop.depth));
  const reach = depth === 0 ? 'no other peer' : `${peers} in ${pluralize(depth, 'hop')}`;
  const atMs = (author ?? hops[0])?.shownMs ?? 0;
  return { atMs, kind: 'send', text: `${sender} sent a message that reached ${reach}` };
}

export interface Story {
  readonly network: Network;
  readonly episodes: readonly Episode[];
  readonly atMs: number;
  /** The latest gossip message. It is told only while nothing else is new. */
  readonly gossip: Spread | undefined;
}

/** Chooses the sentence on display. */
export class Narrator {
  private episodeId: string | undefined;
  private sentence: Sentence | undefined;
  /** When the sentence appeared, by the clock of the user. */
  private sinceMs = 0;

  /** @param nowMs the clock of the user while the moment moves. Without it, no sentence waits. */
  tell({ network, episodes, atMs, gossip }: Story, nowMs?: number): Sentence | undefined {
    const last = episodes.findLastIndex(([first]) => first.atMs <= atMs);
    const told = episodes.findLastIndex((one) => idOf(one) === this.episodeId);
    const holdMs = isFollowUp(episodes[told], episodes[told + 1], atMs) ? followUpMs : readingMs;
    const isRead = nowMs === undefined || nowMs - this.sinceMs >= holdMs;
    // An event replaces gossip at once.
    const mayChange = isRead || this.sentence?.kind === 'send';
    const hasJumped = nowMs === undefined || told < 0 || told > last;
    const following = Math.min(last, Math.max(told + 1, last + 1 - waitingMax));
    const index = hasJumped ? last : mayChange ? following : told;
    const episode = episodes[index];
    let next = episode && sentenceOf(network, episode, atMs);
    const message = gossip && gossipSentenceOf(network, gossip);
    const isIdle = nowMs === undefined || (index === told && mayChange);
    if (isIdle && message !== undefined && isOverFor(message, next, atMs))
      next = isRead ? message : this.sentence;
    if (index !== told || (next?.kind === 'send' && next.atMs !== this.sentence?.atMs))
      this.sinceMs = nowMs ?? 0;
    this.episodeId = episode && idOf(episode);
    this.sentence = next;
    return next;
  }
}

/** Whether an event is old enough to give way to this gossip message. */
function isOverFor(message: Sentence, event: Sentence | undefined, atMs: number): boolean {
  return event === undefined || (event.atMs < message.atMs && event.atMs + episodeMs < atMs);
}

function isFollowUp(told: Episode | undefined, next: Episode | undefined, untilMs: number) {
  if (told === undefined || next === undefined) return false;
  const [{ count, other, atMs }] = next;
  return atMs <= untilMs && count !== undefined && other === (told[0].other ?? told[0].node);
}

/** It stays the same while the logs grow. */
function idOf([{ node, line }]: Episode): string {
  return `${node} ${line}`;
}
