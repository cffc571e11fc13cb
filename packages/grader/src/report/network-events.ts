/**
 * Translates the events of a scenario for the page that shows a network. The programs know each
 * other by addresses of the proxy, so their logs alone cannot be drawn. Neighbors come from the
 * judge's own projection: the page shows what the verdicts rest on.
 */

import { formatSeconds } from '@hearsay/common/number-format';
import { onPurpose } from '@hearsay/web/model/network-event';
import type { RecordedEvent } from '@hearsay/web/read/events-file';
import { NeighborPeriods } from '../history/neighbor-periods.js';
import { PeerLists, type SentPeerList } from '../history/peer-lists.js';
import { type LoggedEvent, type RunEvent, type RunEventOf, roleOf } from '../history/run-event.js';
import { eventTextOf, truncate } from './event-text.js';

type Meaning = Omit<RecordedEvent, 'atMs' | 'place' | 'text'>;

export interface TranslatedEvent extends RecordedEvent {
  /** This is undefined if the lab has concluded it from other events. */
  readonly source?: RunEvent;
}

const charactersMax = 1_000;
/** A program may send one request over its connection and again over a new one. */
const sameRequestMs = 250;

/** The events of one node that need no context. Those that are missing here become notes. */
const plainKinds: Partial<Record<RunEvent['kind'], Meaning['kind']>> = {
  started: 'start',
  stopped: 'suspend',
  continued: 'resume',
  listening: 'other',
  load: 'other',
};

/** @param events in order of time. */
export function networkEventsOf(events: readonly RunEvent[]): TranslatedEvent[] {
  const translator = new Translator(events);
  const translated = events.map((event): TranslatedEvent => {
    const { description, text, subject } = eventTextOf(event);
    const said = [text && truncate(text, charactersMax), subject && `(${subject})`].filter(Boolean);
    const texts = { place: description, text: said.join(' ') };
    return { atMs: event.atMs, ...translator.translate(event), ...texts, source: event };
  });
  // A conclusion stands before the event of the same time that it was drawn from.
  return [...translator.conclusions, ...translated]
    .sort((a, b) => a.atMs - b.atMs)
    .map(({ atMs, node, ...rest }) => ({
      atMs: Math.round(1_000 * atMs) / 1_000,
      ...(isNode(node) ? { node, role: roleOf(node) } : { node: '' }),
      ...rest,
    }));
}

/** The lab itself is no node, and neither is an address that belongs to none. */
function isNode(name: string): boolean {
  return /^(seed|peer|guest) \d+$/.test(name);
}

class Translator {
  readonly conclusions: RecordedEvent[] = [];
  /** The lists that were asked for are complete. Other lists may name only newcomers. */
  private readonly wholeLists: ReadonlyMap<RunEvent, SentPeerList>;
  /** The lines in which seeds log a registration or a removal. */
  private readonly seedLines: readonly RunEventOf<'logged'>[];
  /** The peers that each seed lists, as far as is known. */
  private readonly lists = new Map<string, Set<string>>();
  /** Pairs of a message and a node that has it. */
  private readonly holders = new Set<string>();
  private readonly linkedPairs = new Set<string>();
  /** For each pair of nodes, the last unanswered liveness request and the strikes before it. */
  private readonly requests = new Map<string, { atMs: number | undefined; strikes: number }>();
  /** If the proxy cannot read the gossip, only logs show it. */
  private readonly isGossipOnWire: boolean;

  constructor(events: readonly RunEvent[]) {
    const [lists, neighbors] = [new PeerLists(), new NeighborPeriods()];
    for (const event of events) {
      lists.apply(event);
      neighbors.apply(event);
    }
    const answers = lists.all.filter(({ isAnswer }) => isAnswer);
    this.wholeLists = new Map(answers.map((list) => [list.event, list]));
    this.seedLines = events
      .filter((event) => event.kind === 'logged')
      .filter(({ event }) => event === 'registered' || event === 'removed');
    const wire = events.filter((event) => event.kind === 'said');
    this.isGossipOnWire = wire.some(({ message }) => message.kind === 'gossip');
    for (const node of new Set(wire.flatMap(({ from, to }) => [from, to]).filter(isNode))) {
      for (const [other, periods] of neighbors.allOf(node)) {
        if (!isNode(other) || `${node}${other}`.includes('seed')) continue;
        this.linkedPairs.add(`${node} ${other}`).add(`${other} ${node}`);
        for (const { fromMs, toMs } of periods) {
          this.conclude(fromMs, { node, kind: 'link', other }, `has ${other} as a neighbor`);
          const ends = `no longer has ${other} as a neighbor`;
          if (Number.isFinite(toMs)) this.conclude(toMs, { node, kind: 'unlink', other }, ends);
        }
      }
    }
  }

  /** Call it for each event, in order. */
  translate(event: RunEvent): Meaning {
    const meaning = this.meaningOf(event);
    const { node, kind, other = '', peers } = meaning;
    if (kind === 'status' || kind === 'start') this.lists.set(node, new Set(peers));
    else if (kind === 'add')
      this.lists.getOrInsertComputed(node, () => new Set<string>()).add(other);
    else if (kind === 'remove') this.lists.get(node)?.delete(other);
    return meaning;
  }

  private meaningOf(event: RunEvent): Meaning {
    switch (event.kind) {
      case 'said':
        return this.meaningOfMessage(event);
      case 'logged':
        return this.meaningOfLine(event);
      case 'ended':
        return { node: event.node, kind: event.asked && event.how !== 'SIGKILL' ? 'stop' : 'kill' };
      case 'cut':
      case 'healed': {
        const [node, other] = event.between;
        return { node, kind: event.kind === 'cut' ? 'cut' : 'heal', other };
      }
      case 'pinged':
        this.request(event.node, event.whom, event.atMs);
        return event.answered
          ? this.answer(event.node, event.whom)
          : { node: event.node, kind: 'other', other: event.whom };
      case 'unreachable':
        // A program that dials for each liveness request cannot send it.
        if (this.linkedPairs.has(`${event.from} ${event.to}`))
          this.request(event.from, event.to, event.atMs);
        return { node: event.from, kind: 'other', other: event.to };
      case 'dialed':
      case 'hung-up':
        return { node: event.from, kind: 'other', other: event.to };
      case 'offered':
        return this.send(event.node, event.id);
      default:
        return { node: event.node, kind: plainKinds[event.kind] ?? 'note' };
    }
  }

  private meaningOfMessage(event: RunEventOf<'said'>): Meaning {
    const { from, to, message, atMs, lost } = event;
    const plain = { node: from, kind: 'other', other: to } as const;
    switch (message.kind) {
      case 'gossip': {
        const sent = this.send(from, message.id);
        if (sent.kind === 'send')
          this.conclude(atMs, sent, 'sends a message of its own', event.text);
        return lost ? { ...plain, message: message.id } : this.receive(to, from, message.id);
      }
      case 'liveness-request':
        this.request(from, to, atMs);
        return plain;
      case 'liveness-reply':
        return lost ? plain : this.answer(to, from);
      case 'dead-node':
        if (message.dead === undefined || !isNode(message.dead)) return { ...plain, kind: 'note' };
        if (to.startsWith('seed')) this.concludeRemoval(to, message.dead, atMs);
        if (from.startsWith('seed')) return { ...plain, kind: 'note', other: message.dead };
        this.request(from, message.dead, undefined);
        this.requests.delete(`${from} ${message.dead}`);
        return { node: from, kind: 'report', other: message.dead };
      case 'list':
        if (!this.wholeLists.has(event) || !from.startsWith('seed')) return plain;
        return { ...plain, kind: 'status', peers: message.peers.filter(isNode) };
      case 'register': {
        const { peer = from } = message;
        const logs = this.seedLines.some((one) => one.node === to && one.event === 'registered');
        if (logs || !isNode(peer)) return { ...plain, kind: 'note' };
        // The seed's next list corrects this, if it has refused.
        return { node: to, kind: 'add', other: peer };
      }
      case 'connect':
      case 'refused':
        return { ...plain, kind: 'note' };
      case 'other':
        // It may be a reply that the adapter does not know.
        if (!lost) this.requests.delete(`${to} ${from}`);
        return plain;
      default:
        return plain;
    }
  }

  private meaningOfLine({ node, event, about, id, from }: LoggedEvent): Meaning {
    const plain = { node, kind: 'other', other: about, message: id } as const;
    if (id !== undefined && !this.isGossipOnWire) {
      if (event === 'made') return this.send(node, id);
      if (event === 'received') return this.receive(node, from ?? 'an unknown sender', id);
    }
    if (about === undefined || !isNode(about)) return plain;
    if (event === 'registered') return { ...plain, kind: 'add' };
    if (event === 'removed') return { ...plain, kind: 'remove' };
    if (event !== 'neighbor' && event !== 'lost') return { ...plain, kind: 'note' };
    if (this.linkedPairs.has(`${node} ${about}`)) return plain;
    return { ...plain, kind: event === 'lost' ? 'unlink' : 'link' };
  }

  /** Many seeds do not log a removal. Then only their next list shows what became of a report. */
  private concludeRemoval(node: string, other: string, atMs: number): void {
    const isLogged = this.seedLines.some(
      (line) =>
        line.node === node && line.event === 'removed' && line.about === other && line.atMs >= atMs,
    );
    if (isLogged || this.lists.get(node)?.delete(other) !== true) return;
    const lists = [...this.wholeLists.values()].filter(
      ({ seed, requester, event }) => seed === node && requester !== other && event.atMs > atMs,
    );
    // A conclusion must be sorted after the event that it follows from.
    const after = (ms: number) => ms + 0.001;
    if (lists.length === 0) {
      this.conclude(after(atMs), { node, kind: 'note', other }, `gets a report of ${other}`);
      this.conclude(after(atMs), { node, kind: 'gap' }, 'sends no more lists');
    }
    const index = lists.findIndex(({ peers }) => !peers.includes(other));
    const lacking = lists[index];
    if (lacking === undefined) return;
    const reason = `its list at ${formatSeconds(lacking.event.atMs)} lacks it`;
    const earliestMs = after(lists[index - 1]?.event.atMs ?? atMs);
    const does = `removes ${other}: ${reason}`;
    this.conclude(earliestMs, { node, kind: 'remove', other, reason }, does);
  }

  /** A node that sends a message without having received it is its author. */
  private send(node: string, message: string): Meaning {
    return { node, kind: this.isNewAt(node, message) ? 'send' : 'other', message };
  }

  private receive(node: string, other: string, message: string): Meaning {
    return { node, kind: this.isNewAt(node, message) ? 'receive' : 'other', other, message };
  }

  private isNewAt(node: string, message: string): boolean {
    const { size } = this.holders;
    return this.holders.add(`${node} ${message}`).size > size;
  }

  /** A request counts as a strike once the next one follows without an answer, or a report does. */
  private request(node: string, other: string, atMs: number | undefined): void {
    const key = `${node} ${other}`;
    const last = this.requests.get(key) ?? { atMs: undefined, strikes: 0 };
    if (last.atMs !== undefined && atMs !== undefined && atMs - last.atMs < sameRequestMs) return;
    const strikes = last.strikes + (last.atMs === undefined ? 0 : 1);
    this.requests.set(key, { atMs, strikes });
    if (last.atMs === undefined || !isNode(other) || key.includes('seed')) return;
    const reason = other.startsWith('guest') ? onPurpose : undefined;
    const strike = { node, kind: 'strike', other, count: strikes, reason } as const;
    this.conclude(last.atMs, strike, `gets no answer from ${other}`);
  }

  private answer(node: string, other: string): Meaning {
    this.requests.set(`${node} ${other}`, { atMs: undefined, strikes: 0 });
    return { node, kind: 'answer', other };
  }

  private conclude(atMs: number, meaning: Meaning, does: string, text = ''): void {
    this.conclusions.push({ atMs, ...meaning, place: `${meaning.node} ${does}`, text });
  }
}
