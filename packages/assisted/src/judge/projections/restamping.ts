/**
 * Peers that put their own time into the messages that they forward. Each hop then seems to be a
 * new message, so the other checks must know.
 *
 * A node that sends a message that differs only in its time from one that it has received has
 * changed it, or has made a similar one itself. It is certain where the message names another node
 * as its author, or has a text that was not typed there. Otherwise a node shows it by sending more
 * messages with one number to a neighbor than it can have made.
 */

import type { MessageId, NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';

type Copy = RunEventOf<'said'>;

/** A message as a peer got it, and as it sent it on. */
export interface ChangedTime {
  readonly peer: NodeName;
  readonly received: Copy;
  readonly sent: Copy;
}

/** Fewer may be a coincidence. */
const changesMin = 3;

/** All fields of a message but its time. */
export function bodyOf(id: MessageId): string | undefined {
  const [time = '', ...rest] = id.split(' ');
  return /^\d/.test(time) && rest.length > 0 ? rest.join(' ') : undefined;
}

/** The author that a message names by IP and port. */
function originOf(id: MessageId): string | undefined {
  const [, ip, port = ''] = id.split(' ');
  return /^\d{4,5}$/.test(port) ? `${ip} ${port}` : undefined;
}

function isText(body: string): boolean {
  return !body.includes(' ') && !/^[\d.:a-f]+$/.test(body);
}

export class Restamping {
  /** Messages of others whose time a peer has changed. */
  private readonly named: ChangedTime[] = [];
  /** The same, where the message does not name its author; the number tells. */
  private readonly numbered: ChangedTime[] = [];
  /** The same, where the message is a text that was not typed at the peer. */
  private readonly texts: ChangedTime[] = [];
  /** Each node with each message that it has sent or received. */
  private readonly seen = new Set<string>();
  private readonly received = new Map<string, Copy>();
  private readonly sentNew = new Set<string>();
  /** The first node that sent messages of an author, without having got any. */
  private readonly owners = new Map<string, NodeName>();
  private readonly owned = new Set<NodeName>();
  /** Nodes that may repeat a number or a text: they were restarted, or a user typed. */
  private readonly repeaters = new Set<NodeName>();
  private readonly running = new Set<NodeName>();
  /** The changes since the last event; all checks ask for them, for each message. */
  private found: readonly ChangedTime[] | undefined;

  apply(event: RunEvent): void {
    this.found = undefined;
    if (event.kind === 'typed') this.repeaters.add(event.node);
    else if (event.kind === 'started') {
      if (this.running.has(event.node)) this.repeaters.add(event.node);
      this.running.add(event.node);
    } else if (event.kind === 'said') {
      if (event.message.kind === 'gossip') this.applyCopy(event, event.message.id);
      // It may have held a message that the node forwards as it came.
      if (event.message.kind === 'other') this.repeaters.add(event.to);
    }
  }

  /** The changes, if there are too many for a coincidence. */
  get changes(): readonly ChangedTime[] {
    this.found ??= this.findChanges();
    return this.found;
  }

  private findChanges(): readonly ChangedTime[] {
    // If no node has messages of its own, they all may name the same wrong author.
    const named = this.named.filter(({ peer }) => this.owned.has(peer));
    if (named.length >= changesMin) return named;
    if (this.texts.length >= changesMin) return this.texts;
    const numbers = new Set(this.numbered.map(({ sent }) => bodyIn(sent)));
    return numbers.size >= changesMin ? this.numbered : [];
  }

  /** Whether the changed messages can be told apart without their time. */
  get areNamed(): boolean {
    return this.changes.length > 0 && this.changes !== this.numbered;
  }

  private applyCopy(copy: Copy, id: MessageId): void {
    const { from, to } = copy;
    const body = bodyOf(id);
    const origin = originOf(id);
    if (body === undefined) return;
    if (!this.seen.has(`${from} ${id}`)) this.applyNew(copy, body, origin);
    this.seen.add(`${from} ${id}`).add(`${to} ${id}`);
    if (!copy.lost) this.received.getOrInsert(`${to} ${body}`, copy);
  }

  /** A node sends a message that it has neither got nor sent before. */
  private applyNew(copy: Copy, body: string, origin: string | undefined): void {
    const { from, to } = copy;
    const received = this.received.get(`${from} ${body}`);
    if (origin !== undefined) {
      const owner = this.owners.get(origin);
      if (owner === undefined) this.owners.set(origin, from);
      if ((owner ?? from) === from) this.owned.add(from);
      else if (received !== undefined) this.named.push({ peer: from, received, sent: copy });
      return;
    }
    const isRepeated = this.sentNew.has(`${from} ${to} ${body}`);
    this.sentNew.add(`${from} ${to} ${body}`);
    if (received === undefined || this.repeaters.has(from)) return;
    const change = { peer: from, received, sent: copy };
    if (isText(body)) this.texts.push(change);
    else if (isRepeated) this.numbered.push(change);
  }
}

function bodyIn({ message }: Copy): string | undefined {
  return message.kind === 'gossip' ? bodyOf(message.id) : undefined;
}
