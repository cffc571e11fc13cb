/**
 * Gives the messages of a run that no template matches their kind by their values. What a wording
 * means may show only later, when it is passed on or answered, so earlier events are corrected.
 */
import type { Address } from '@hearsay/common/address';
import {
  type MessageId,
  type NodeName,
  noConnection,
  type RunEvent,
  type RunEventOf,
  roleOf,
  type WireMessage,
} from '@hearsay/grader/history/run-event';
import type { HistoryNode } from '@hearsay/grader/history/run-history';
import { messageKinds } from '../adapters/dialect.js';
import { type ParsedMessage, toParsedMessage } from '../adapters/message-codec.js';
import { type FieldNamer, fieldNamer, fieldsIn } from './fields.js';
import { assignKinds } from './kinds.js';
import { isTime, marksIn } from './marks.js';
import { MessageIdentities } from './message-identities.js';
import { type MarkedMessage, type ValueKind, wordingKey, wordingsOf } from './wordings.js';

export interface Directory {
  addressOf(name: NodeName): Address | undefined;
  withNames(parsed: ParsedMessage): WireMessage;
}

type Said = RunEventOf<'said'>;

/** The rules look at this many messages between peers, and at as many from or to seeds. */
const sampleMax = 2_000;
/** Later messages stay unread; only a flood has so many. */
const unreadMax = 10_000;

export class ValueReader {
  private seen = 0;
  private readonly dialers = new Map<number, NodeName>();
  private readonly changes: RunEvent[] = [];
  private readonly samples = { peers: [] as Said[], seeds: [] as Said[] };
  private readonly marked = new Map<Said, MarkedMessage>();
  /** The events that no template has read, by their wording. */
  private readonly unread = new Map<string, Said[]>();
  private unreadCount = 0;
  private meanings = new Map<string, { kind: ValueKind; namer: FieldNamer | undefined }>();
  /** The gossip that templates have read, by its time. */
  private readonly knownIds = new Map<string, Set<string>>();
  private fieldCount = 0;
  private readonly guests: ReadonlySet<NodeName>;
  private readonly identities: MessageIdentities;

  constructor(
    private readonly nodes: readonly HistoryNode[],
    private readonly directory: Directory,
  ) {
    this.guests = new Set(nodes.filter(({ isGuest }) => isGuest).map(({ name }) => name));
    this.identities = new MessageIdentities(this.guests);
  }

  /** Reads the events that are new since the last call. Returns whether an older one changed. */
  update(events: readonly RunEvent[]): boolean {
    const fresh = events.slice(this.seen);
    this.seen = events.length;
    const pending = fresh.filter((event): event is Said => this.note(event));
    let isNew = false;
    for (const event of pending) {
      const key = wordingKey(this.markedOf(event));
      const alike = this.unread.getOrInsert(key, []);
      // The rules run again each time that the evidence for a wording has doubled.
      isNew ||=
        Number.isInteger(Math.log2(alike.length + 1)) && this.samplesWith(event).includes(event);
      alike.push(event);
    }
    if (isNew) this.learn();
    const older = isNew ? [...this.unread.values()].flat() : [];
    for (const event of pending) this.read(event);
    const hasChanged = older.filter((event) => this.read(event)).length > 0;
    return this.identities.update(events, hasChanged) || hasChanged;
  }

  /** Returns whether the event is a message that has to be read. */
  private note(event: RunEvent): boolean {
    if (event.kind === 'dialed') this.dialers.set(event.connection, event.from);
    if (['started', 'ended', 'stopped', 'continued'].includes(event.kind)) this.changes.push(event);
    if (event.kind !== 'said' || event.connection === noConnection) return false;
    const { message } = event;
    if (message.kind === 'extension') return false;
    const sample = this.samplesWith(event);
    if (sample.length < sampleMax) sample.push(event);
    if (message.kind === 'gossip') {
      const [time = ''] = message.id.split(' ');
      this.fieldCount = Math.max(this.fieldCount, fieldCountOf(message.id));
      this.knownIds.getOrInsertComputed(time, () => new Set()).add(message.id);
    }
    return message.kind === 'other' && this.unreadCount++ < unreadMax;
  }

  private samplesWith({ from, to }: Said): Said[] {
    return this.samples[[from, to].map(roleOf).includes('seed') ? 'seeds' : 'peers'];
  }

  private get addresses(): Map<NodeName, Address> {
    const all = this.nodes.map(({ name }) => [name, this.directory.addressOf(name)] as const);
    return new Map(all.filter((one): one is [NodeName, Address] => one[1] !== undefined));
  }

  private markedOf(event: Said): MarkedMessage {
    const { atMs, from, to, text, connection, message, byValue } = event;
    return this.marked.getOrInsertComputed(event, () => ({
      ...{ atMs, from, to, text, isFromDialer: this.dialers.get(connection) === from },
      marks: marksIn(text, { nodes: this.addresses }),
      kind: byValue ? undefined : messageKinds.find((kind) => kind === message.kind),
    }));
  }

  private learn(): void {
    const { peers, seeds } = this.samples;
    const all = wordingsOf([...peers, ...seeds].map((event) => this.markedOf(event)));
    // Guests send garbage on purpose, and peers may pass it on.
    const firsts = new Map(peers.toReversed().map(({ text, from }) => [text, from]));
    const isOwn = ({ from, text }: MarkedMessage): boolean =>
      roleOf(from) === 'seed' || !this.guests.has(firsts.get(text) ?? from);
    const candidates = all.filter((one) => one.kind === undefined && one.messages.some(isOwn));
    const isDown = (node: NodeName, atMs: number): boolean => {
      const last = this.changes.findLast(
        (one) => 'node' in one && one.node === node && one.atMs <= atMs,
      );
      return last?.kind === 'ended' || last?.kind === 'stopped';
    };
    assignKinds(all, isDown, candidates);
    this.meanings = new Map();
    for (const [kind, wordings] of Map.groupBy(candidates, (one) => one.kind)) {
      if (kind === undefined) continue;
      const messages = wordings.flatMap((one) => one.messages).sort((a, b) => a.atMs - b.atMs);
      const namer = kind === 'chatter' ? undefined : fieldNamer(kind, messages);
      for (const one of wordings) this.meanings.set(wordingKey(one.messages[0]), { kind, namer });
    }
  }

  /** Returns whether the event has changed. */
  private read(event: Said): boolean {
    const message = this.messageOf(this.markedOf(event));
    // The ID of a gossip message may have got a number since.
    if (JSON.stringify(message) === JSON.stringify(event.message).replace(/~\d+/, '')) return false;
    Object.assign(event, { message, byValue: message.kind === 'other' ? undefined : true });
    return true;
  }

  private messageOf(marked: MarkedMessage): WireMessage {
    const { kind = 'other', namer } = this.meanings.get(wordingKey(marked)) ?? {};
    if (kind === 'other' || kind === 'chatter' || namer === undefined)
      return { kind: kind === 'chatter' ? kind : 'other' };
    const { marks } = marked;
    if (kind === 'list') {
      const nodes = marks.flatMap(({ node }) => (node && roleOf(node) === 'peer' ? node : []));
      return { kind, peers: [...new Set(nodes)] };
    }
    const names = namer(marked);
    const saysMore = marks.some((mark, place) => mark.kind !== 'words' && !names[place]);
    const parsed = toParsedMessage(kind, fieldsIn(marked, namer), saysMore);
    const isDoubtful = parsed.kind === 'gossip' && !this.isWhole(parsed.id, marks.some(isTime));
    return isDoubtful ? { kind: 'other' } : this.directory.withNames(parsed);
  }

  /** Beside gossip that templates read, peers may pass on fragments of it, and other news. */
  private isWhole(id: MessageId, hasTime: boolean): boolean {
    const [time = '', ...others] = id.split(' ');
    if (this.knownIds.size === 0) return hasTime || others.length > 0;
    const isAlike = hasTime && fieldCountOf(id) === this.fieldCount;
    return this.knownIds.get(time)?.has(id) ?? isAlike;
  }
}

/** An ID has the number 0 if its message has none. */
function fieldCountOf(id: MessageId): number {
  return id.replace(/ 0$/, '').split(' ').length;
}
