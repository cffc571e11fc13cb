/**
 * Writes an event as one line that a student understands: the time, what happened, and the text of
 * the message or log line.
 *
 *     12.3 s  peer 2 → seed 1 (connection 17): Dead Node:127.0.0.1:6003:… (peer 3)
 *     peer-2/peerlog_6002.txt:41: Received … (from peer 4)
 *
 * The names in brackets at the end say which nodes the text means: each program knows the others by
 * different addresses.
 *
 * An event is always one line, whatever a program sent or wrote.
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { html, Markup } from '@hearsay/common/html';
import { formatSeconds } from '@hearsay/common/number-format';
import { formatNames } from '../history/excerpts.js';
import { noConnection, type RunEvent, type RunEventOf } from '../history/run-event.js';
import type { Outcome } from '../run/outcome.js';

/** The text, cut to a number of characters. */
export function truncate(text: string, charactersMax: number): string {
  if (text.length <= charactersMax) return text;
  // Do not cut a surrogate pair in half.
  const end = text.slice(0, charactersMax - 1).replace(/[\ud800-\udbff]$/, '');
  return `${end}…`;
}

/** Characters of the sentence about what was seen; it may quote what a program sent. */
export const sawCharactersMax = 1_200;

/** Splits an event into its parts, each {@link escapeControlCharacters}. */
export function eventTextOf(event: RunEvent) {
  const subject = subjectOf(event);
  return {
    /** What happened, or the place in the log: `peer-2/peerlog_6002.txt:41`. */
    description: escapeControlCharacters(descriptionOf(event)),
    /** The text that was sent, logged or typed. */
    text: 'text' in event ? escapeControlCharacters(event.text) : undefined,
    /** The node that an address in the text stands for: `peer 3`. */
    subject: subject && escapeControlCharacters(subject),
  };
}

/** The event without its time, as one line. */
export function eventLine(event: RunEvent): string {
  const { description, text, subject } = eventTextOf(event);
  const said = text === undefined ? description : `${description}: ${text}`;
  return subject === undefined ? said : `${said} (${subject})`;
}

/** The same with its time. A log line begins with its file instead, which many editors open. */
export function formatEvent(event: RunEvent): string {
  return `${event.kind === 'logged' ? '' : `${formatSeconds(event.atMs)}  `}${eventLine(event)}`;
}

function subjectOf(event: RunEvent): string | undefined {
  if (event.kind === 'logged') {
    const { about, peers, from, text } = event;
    // A sender that the lab does not know stays as it is written.
    if (from !== undefined) return text.includes(from) ? undefined : `from ${from}`;
    return about ?? (peers && formatNames(peers));
  }
  if (event.kind !== 'said') return undefined;
  const { message, from } = event;
  if (message.kind === 'dead-node') return message.dead;
  if (message.kind === 'list') return formatNames(message.peers);
  if (message.kind === 'files') return message.peers && formatNames(message.peers);
  const isForAnother = 'peer' in message && message.peer !== from;
  return isForAnother ? message.peer : undefined;
}

function descriptionOf(event: RunEvent): string {
  switch (event.kind) {
    case 'started':
      return `the grader started ${event.node}`;
    case 'listening':
      return `${event.node} listens`;
    case 'ended':
      if (!event.asked) return `${event.node} ended by itself (${event.how})`;
      if (event.how === 'SIGKILL') return `the grader killed ${event.node}`;
      return `the grader ended ${event.node} (${event.how})`;
    case 'errored':
      return `${event.node} had an error${event.place ? ` at ${event.place}` : ''}`;
    case 'stopped':
      return `the grader suspended ${event.node}`;
    case 'continued':
      return `the grader resumed ${event.node}`;
    case 'exceeded':
      return `the grader ended ${event.node}, which used ${event.limit}`;
    case 'load':
      return loadText(event);
    case 'cut':
      return `the grader cut the connection between ${event.between.join(' and ')}`;
    case 'healed':
      return `the grader restored the connection between ${event.between.join(' and ')}`;
    case 'pinged': {
      const result = event.answered ? 'answered' : 'did not answer';
      return `${event.node} pinged ${event.whom}, which ${result}`;
    }
    case 'wants-file':
      return `${event.node} was told to fetch ${event.file}`;
    case 'has-file':
      return `${event.node} has ${event.isRight ? '' : 'a different file as '}${event.file}`;
    case 'typed':
      return `the grader typed at ${event.node}`;
    case 'offered':
      return `${event.node} sends a message of its own`;
    case 'dialed':
      return `${event.from} connected to ${event.to} (connection ${event.connection})`;
    case 'unreachable':
      return `${event.from} could not connect to ${event.to} (connection ${event.connection})`;
    case 'hung-up':
      return `${event.from} closed the connection to ${event.to} (connection ${event.connection})`;
    case 'said':
      return `${event.from} → ${event.to} (${transportText(event)})`;
    case 'logged':
      return `${event.file}:${event.line}`;
  }
}

function transportText({ connection, lost, nameless }: RunEventOf<'said'>): string {
  if (connection !== noConnection) return `connection ${connection}`;
  if (nameless) return `a datagram, not from its own port${lost ? ', which was lost' : ''}`;
  return lost ? 'a datagram, which was lost' : 'a datagram';
}

function loadText({ node, share, overMs }: RunEventOf<'load'>): string {
  return `${node} needed a processor for ${Math.round(share * 100)} % of ${formatSeconds(overMs)}`;
}

/** The lines about a verdict. @param done what the lab had done before, if the reader needs it. */
export function findingLines(
  { expected, saw, conversation = [], hint }: Outcome,
  done: string | undefined,
): string[] {
  const before = done === undefined ? [] : [`done: ${done}`];
  const after = [...conversation.map((line) => `  ${line}`), ...(hint ? [`hint: ${hint}`] : [])];
  return [...before, `expected: ${expected}`, `saw: ${saw}`, ...after].map(escapeControlCharacters);
}

/** Lines of text as markup. A line end inside one of them is escaped. */
export function linesOf(lines: readonly string[]): Markup {
  return html`${lines.map((line, index) => [index > 0 && new Markup('\n'), line])}`;
}
