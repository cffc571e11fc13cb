/**
 * The path of each gossip message: its authors, its first arrival at each node, and all copies.
 *
 * A node is the author of a message if it sends it without having received it. This holds because
 * the proxy records a message before it forwards it. If an unreadable message arrived earlier, it
 * may have contained this one; then the node is only in {@link MessageTrace.uncertainAuthors}.
 */

import { hash } from 'node:crypto';
import { messageIdOf } from '@hearsay/common/protocol/message';
import type { MessageId, NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';
import type { LoggedLine } from './log-lines.js';
import { bodyOf } from './restamping.js';

export type MessageCopy = RunEventOf<'said'>;

/**
 * Whether a message has the port of its author. Its ID then has a time, an IP, a port and a number;
 * without the port, a text may follow the number. Nodes share an IP.
 */
export function namesAuthor(id: MessageId): boolean {
  const [, , , number = ''] = id.split(' ');
  return /^\d+$/.test(number);
}

/**
 * Whether two nodes may have made the same message: it names neither its author nor a time below a
 * second.
 */
export function isAmbiguous(id: MessageId): boolean {
  const [, ...more] = id.split(' ');
  // A message with a text is unique.
  const isText = !/^\d/.test(id) || (more.length === 1 && !/^[\d.:a-f]+$/.test(more[0] ?? ''));
  return !namesAuthor(id) && !isText && !hasSubsecondTime(id);
}

function hasSubsecondTime(id: MessageId): boolean {
  const [time = ''] = id.split(' ');
  const fraction = /(?:^\d+|:\d\d)[.,](\d+)/.exec(time)?.[1];
  // Some programs print zeros after whole seconds.
  return fraction === undefined ? /^\d{10,}(?!000)\d{3}$/.test(time) : /[1-9]/.test(fraction);
}

/** Stands for the time of each message where the peers change it; like any exact time. */
const anyTime = '0000000000.5';

/**
 * Whether an unreadable text may contain a message. A truncated one may contain anything; others
 * must have its time, or its words if it has none. Where peers change the time, all else must be
 * there. An ID has `_` for each space.
 */
export function mayContain(text: string, id: MessageId): boolean {
  const [time = id, ...others] = id.replace(/~\d+/, '').split(' ');
  const needed = time === anyTime ? others : [time];
  const contains = (part: string): boolean =>
    text.includes(part) || text.includes(part.replaceAll('_', ' '));
  return text.endsWith('…') || needed.every(contains);
}

export interface MessageTrace {
  readonly id: MessageId;
  /** The first event about the message, at about the time when it was made. */
  readonly first: RunEvent;
  /** The nodes that sent it without having received it. Several may have made the same message. */
  readonly authors: Map<NodeName, MessageCopy>;
  /** The nodes that sent it and may have received it in an unreadable message. */
  readonly uncertainAuthors: Set<NodeName>;
  readonly arrivals: Map<NodeName, MessageCopy>;
  /** In order of time. */
  readonly copies: MessageCopy[];
  /** The first line of each node that logs the message as its own. */
  readonly madeLines: Map<NodeName, LoggedLine>;
  /** The first line of each node that logs the message as received. */
  readonly receivedLines: Map<NodeName, LoggedLine>;
}

/** Only the latest unreadable messages to a node count. */
const unreadableMax = 32;
/** How long after an unreadable message a node may still forward its content. */
const unreadableMs = 10_000;

export class MessageTraces {
  /** In the order in which they were first seen. */
  readonly all: MessageTrace[] = [];
  /**
   * Whether the sender of every message is known. Some programs cannot be told apart and appear as
   * addresses.
   */
  areSendersKnown = true;
  private readonly byId = new Map<MessageId, MessageTrace>();
  private readonly byAuthor = new Map<NodeName, MessageCopy[]>();
  private readonly unreadable = new Map<NodeName, MessageCopy[]>();
  /** The unanswered requests of repair: their sender, their receiver and the message's hash. */
  private readonly requests = new Set<string>();
  private readonly requested = new Set<MessageCopy>();

  apply(event: RunEvent): void {
    if (event.kind === 'said') {
      if (event.message.kind === 'gossip')
        this.recordCopy(this.traceOf(event.message.id, event), event);
      else if (event.message.kind === 'other')
        this.unreadable.getOrInsert(event.to, []).push(event);
      else if (event.message.kind === 'extension')
        for (const id of event.message.wanted ?? [])
          this.requests.add(`${event.from} ${event.to} ${id}`);
    } else if (event.kind === 'logged' && event.id !== undefined) {
      if (event.event === 'made')
        this.traceOf(event.id, event).madeLines.getOrInsert(event.node, event);
      if (event.event === 'received')
        this.traceOf(event.id, event).receivedLines.getOrInsert(event.node, event);
    } else if (event.kind === 'offered') this.traceOf(event.id, event);
  }

  of(id: MessageId): MessageTrace | undefined {
    return this.byId.get(this.identityOf(id));
  }

  /** What makes two messages the same. */
  identityOf(id: MessageId): MessageId {
    return id;
  }

  madeBy(node: NodeName): readonly MessageCopy[] {
    return this.byAuthor.get(node) ?? [];
  }

  /** Whether a copy answers a request for its message, and so is no forwarding. */
  wasRequested(copy: MessageCopy): boolean {
    return this.requested.has(copy);
  }

  /** Whether a message may have reached a node in an unreadable message. */
  mayHaveArrivedUnread(id: MessageId, node: NodeName, atMs: number): boolean {
    return (this.unreadable.get(node) ?? [])
      .slice(-unreadableMax)
      .some(
        ({ atMs: arrivedMs, text }) =>
          arrivedMs <= atMs && arrivedMs >= atMs - unreadableMs && mayContain(text, id),
      );
  }

  private traceOf(messageId: MessageId, first: RunEvent): MessageTrace {
    const id = this.identityOf(messageId);
    let trace = this.byId.get(id);
    if (trace === undefined) {
      trace = {
        id,
        first,
        authors: new Map(),
        uncertainAuthors: new Set(),
        arrivals: new Map(),
        copies: [],
        madeLines: new Map(),
        receivedLines: new Map(),
      };
      this.byId.set(id, trace);
      this.all.push(trace);
    }
    return trace;
  }

  private recordCopy(trace: MessageTrace, copy: MessageCopy): void {
    const { id, authors, uncertainAuthors, arrivals, copies } = trace;
    const { from, to, atMs } = copy;
    // An address has a colon, the name of a node does not.
    if (from.includes(':')) this.areSendersKnown = false;
    if (!arrivals.has(from) && !authors.has(from)) {
      if (this.mayHaveArrivedUnread(id, from, atMs)) uncertainAuthors.add(from);
      else {
        authors.set(from, copy);
        this.byAuthor.getOrInsert(from, []).push(copy);
      }
    }
    if (!arrivals.has(to) && !copy.lost) arrivals.set(to, copy);
    copies.push(copy);
    if (this.requests.size === 0) return;
    const request = `${to} ${from} ${messageIdOf(hash('sha256', copy.text))}`;
    if (this.requests.delete(request)) this.requested.add(copy);
  }
}

/** Traces for programs whose peers change the time of a message at each hop. */
export class TimelessTraces extends MessageTraces {
  override identityOf(id: MessageId): MessageId {
    const body = bodyOf(id);
    return body === undefined ? id : `${anyTime} ${body}`;
  }
}
