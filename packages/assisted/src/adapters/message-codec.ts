/**
 * Parses and writes the messages of one implementation, using the templates of its adapter.
 *
 * Some messages look alike: an address is a registration when a peer sends it, and a list when a
 * seed sends it. So parsing needs the direction.
 */

import type { NodeRole } from '@hearsay/common/address';
import type { MessageId } from '@hearsay/grader/history/run-event';
import type { Dialect, MessageKind, SingleKind } from './dialect.js';
import {
  applyChanges,
  findAddresses,
  type PartialAddress,
  parsePartialAddress,
} from './partial-address.js';
import { compileChecked, type FieldPlace, type Fields, type Template } from './template.js';

export interface Direction {
  readonly from: NodeRole;
  readonly to: NodeRole;
}

/** What a message says, by its kind. Times and numbers are kept as text. */
export type ParsedMessage =
  | ReturnType<typeof toParsedMessage>
  /** A list includes the peer that asked for it. */
  | { readonly kind: 'list'; readonly peers: readonly PartialAddress[] }
  | { readonly kind: 'other' };

/** The order in which a text is tried as each kind. Lists have a format of their own. */
const readingOrder = [
  'gossip',
  'liveness-request',
  'liveness-reply',
  'dead-node',
  'connect',
  'accepted',
  'refused',
  'list-request',
  'register',
  'registered',
] as const;
const isPossibleIn = {
  register: ({ from, to }: Direction) => from === 'peer' && to === 'seed',
  'list-request': ({ from, to }: Direction) => from === 'peer' && to === 'seed',
  registered: ({ from }: Direction) => from === 'seed',
  connect: ({ from, to }: Direction) => from === 'peer' && to === 'peer',
};

/** One read of a socket (64 KiB) cannot hold more. */
const messagesPerPieceMax = 4_096;
/** Search window for the next message: twice the longest message. */
const lookAheadCharacters = 2_048;
/** A message contains one or two timestamps. */
const candidatesMax = 8;
/** Ten digits are seconds since the epoch, until the year 2286. Some programs write a date. */
const timePattern = /\d{10}(?=(?:\.\d{1,9})?:)|\d{4}-\d\d-\d\d(?=[T ]\d\d:\d\d:)/g;
/** Other dates and times of day; the number of the message before may touch them. */
const clockPattern = /(?=\d\d(?<joint>[:.-])\d\d\k<joint>\d\d)/g;
/**
 * Milliseconds since the epoch, 2017 to 2033, whose last ten digits are not a current time in
 * seconds.
 */
const millisecondsPattern = /^1[5-9]\d(?!1[5-9])\d{10}(?!\d)/;
/** Digits of milliseconds before their last ten. */
const leadingDigits = 3;

const listItemCharactersMax = 256;

/** The templates have already been validated. */
export class MessageCodec {
  readonly terminator: string;
  /** Whether a message may contain line ends. */
  readonly spansLines: boolean;
  private readonly templates: Readonly<Record<SingleKind, readonly Template[]>>;
  private readonly list: Template;
  private readonly listItem: Template;
  private readonly embeddedGossip: readonly Template[];
  /** Literal text that messages start with. */
  private readonly prefixes: readonly string[];
  /** Whether gossip begins with a time as people write it. */
  private readonly startsWithClock: boolean;
  /** The prefixes of all other messages, whose fields may look like gossip. */
  private readonly nonGossipPrefixes: readonly string[];

  constructor(readonly dialect: Dialect) {
    this.terminator = { newline: '\n', 'zero-byte': '\0', nothing: '' }[dialect['ends-with']];
    this.spansLines = JSON.stringify(dialect).includes('\\n');
    const compiled = readingOrder.map((kind) => [
      kind,
      dialect[kind].map((text) => compileChecked(text, 'whole')),
    ]);
    this.templates = Object.fromEntries(compiled);
    this.list = compileChecked(dialect.list, 'whole');
    this.listItem = compileChecked(dialect['list-item'], 'whole');
    this.embeddedGossip = dialect.gossip.map((text) => compileChecked(text, 'within'));
    this.nonGossipPrefixes = prefixesOf(readingOrder.slice(1).flatMap((kind) => dialect[kind]));
    const all = readingOrder.flatMap((kind) => dialect[kind]);
    this.prefixes = [...prefixesOf(all), ...all.flatMap((text) => /^\{"[^{]{3,}/.exec(text) ?? [])];
    this.startsWithClock = dialect.gossip.some((text) => text.startsWith('{clock}'));
  }

  /** Some messages have no terminator. */
  terminatorFor(text: string): string {
    const isBare = this.dialect['without-end'].some((kind) =>
      kind === 'list'
        ? this.readList(text) !== undefined
        : this.templates[kind].some((template) => template.read(text) !== undefined),
    );
    return isBare ? '' : this.terminator;
  }

  has(kind: MessageKind): boolean {
    return this.dialect[kind].length > 0;
  }

  /** `other` if no template matches. */
  read(text: string, direction: Direction): ParsedMessage {
    for (const kind of readingOrder) {
      if (kind in isPossibleIn && !isPossibleIn[kind as keyof typeof isPossibleIn](direction))
        continue;
      for (const template of this.templates[kind]) {
        const fields = template.read(text);
        if (fields !== undefined) return toParsedMessage(kind, fields, template.isOpen);
      }
    }
    // A registration with words of its own is not any address that a peer sends to a seed.
    const isToSeed = isPossibleIn.register(direction) && !this.dialect.register.some(hasWords);
    const peers = isToSeed || direction.from === 'seed' ? this.readList(text) : undefined;
    if (peers === undefined) return { kind: 'other' };
    if (!isToSeed) return { kind: 'list', peers };
    // An address in another format, such as a Python object.
    const [peer] = peers;
    return peer !== undefined && peers.length === 1 && findAddresses(text).length === 1
      ? { kind: 'register', peer }
      : { kind: 'other' };
  }

  /**
   * Uses the first template that has all fields, or else the first that is complete. Undefined if
   * none is, since a message with a part missing would be one that no node sends.
   */
  write(kind: SingleKind, fields: Fields): string | undefined {
    const clock = fields.time === undefined ? {} : { clock: formatClock(fields.time) };
    const values = { ...fields, ...clock };
    const names = Object.keys(fields) as (keyof Fields)[];
    const holds = (template: Template, name: keyof Fields): boolean =>
      template.fields.has(name) || (name === 'time' && template.fields.has('clock'));
    const complete = this.templates[kind].filter((one) => one.write(values) !== undefined);
    const whole = complete.find((template) => names.every((name) => holds(template, name)));
    return (whole ?? complete[0])?.write(values);
  }

  /** Returns undefined if the templates leave a part of the list open. */
  writeList(peers: readonly PartialAddress[]): string | undefined {
    const texts = peers.map(({ ip, port }) =>
      this.listItem.write(port === undefined ? { ip } : { ip, port: String(port) }),
    );
    if (this.list.isOpen || texts.includes(undefined)) return undefined;
    return this.list.write({ peers: texts.join(this.dialect['list-joint']) });
  }

  /** Where the fields of a message are; undefined if no template of its kind matches. */
  locate(kind: SingleKind, text: string): readonly FieldPlace[] | undefined {
    for (const template of this.templates[kind]) {
      const places = template.locate(text);
      if (places !== undefined) return places;
    }
    return undefined;
  }

  /**
   * Identifies a gossip message, however it is wrapped, quoted or logged. Undefined if there is
   * none.
   */
  gossipId(text: string): MessageId | undefined {
    const withoutQuotes = text.trim();
    if (this.nonGossipPrefixes.some((prefix) => withoutQuotes.includes(prefix))) return undefined;
    for (const template of [...this.templates.gossip, ...this.embeddedGossip]) {
      const fields = template.read(withoutQuotes);
      if (fields !== undefined) return messageIdOf(fields);
    }
    return undefined;
  }

  /** Whether a text begins with the words of a message, or ends within them. */
  beginsLikeMessage(text: string): boolean {
    return this.prefixes.some((prefix) => text.startsWith(prefix) || prefix.startsWith(text));
  }

  /** Whether a text may be the start of a gossip message. */
  mayBeginGossip(text: string): boolean {
    return this.templates.gossip.some((template) => template.begins(text));
  }

  /**
   * Splits a text without line ends. Programs without terminators sometimes send two messages in
   * one piece; these are separated where both parse.
   */
  splitMessages(text: string, direction: Direction): string[] {
    const messages: string[] = [];
    let rest = text;
    while (messages.length < messagesPerPieceMax) {
      const end = this.possibleStartsIn(rest).find(
        (at) => this.read(rest.slice(0, at), direction).kind !== 'other',
      );
      if (end === undefined) break;
      messages.push(rest.slice(0, end));
      rest = rest.slice(end);
    }
    return [...messages, rest];
  }

  /** Positions after the first character, in order. */
  private possibleStartsIn(text: string): number[] {
    const bounded = text.slice(0, lookAheadCharacters);
    const times = [...bounded.matchAll(timePattern)].map(({ index }) => {
      const from = Math.max(0, index - leadingDigits);
      return millisecondsPattern.test(bounded.slice(from)) ? from : index;
    });
    const clocks = this.startsWithClock
      ? [...bounded.matchAll(clockPattern)].map(({ index }) => index)
      : [];
    const prefixPositions = this.prefixes.map((prefix) => bounded.indexOf(prefix, 1));
    const places = [...times, ...clocks, ...prefixPositions]
      .filter((at) => at > 0)
      .sort((a, b) => a - b);
    return places.slice(0, candidatesMax);
  }

  /** Items may contain the separator. Undefined if the text is not a list. */
  private readItems(text: string): PartialAddress[] | undefined {
    const joint = this.dialect['list-joint'];
    const peers: PartialAddress[] = [];
    let item: string | undefined;
    for (const piece of joint === '' ? [text] : text.split(joint)) {
      item = item === undefined ? piece : item + joint + piece;
      if (item.length > listItemCharactersMax) return undefined;
      const fields = this.listItem.read(item.trim());
      const peer = fields && localAddressOr(fields.ip, fields.port);
      if (peer === undefined) continue;
      peers.push(peer);
      item = undefined;
    }
    // Some lists end with a separator.
    return (item ?? '').trim() === '' ? peers : undefined;
  }

  /** An empty text is an empty list. Undefined if the text is not a list. */
  private readList(text: string): readonly PartialAddress[] | undefined {
    const items = this.list.read(text.trim())?.peers;
    const peers = items === undefined ? undefined : this.readItems(items);
    if (peers !== undefined) return peers;
    // The wording around the items has shown that it is a list, however they are written.
    if (items !== undefined && this.dialect.list !== '{peers}') return peersIn(items);
    // Other formats, such as Python or JSON literals, contain only addresses and punctuation.
    const found = findAddresses(text);
    const between = applyChanges(
      text,
      found.map(({ start, end }) => ({ start, end, text: '' })),
    );
    // Quoted words are keys or titles, and short numbers belong to a peer, such as its neighbors.
    const others = between.replace(/"[\w -]*"|'[\w -]*'|(?<!\d)\d{1,5}(?!\d)/g, '');
    const isPlain = !hasWords(this.dialect.list) && !/[^\s\p{P}\p{S}]/u.test(others);
    const listed = peersIn(text);
    return (listed.length > 0 ? isPlain : !/\w/.test(between)) ? listed : undefined;
  }
}

/** Some lists have only ports, or have them apart from the IPs. */
function peersIn(text: string): PartialAddress[] {
  const found = findAddresses(text).map(({ ip, port }) => ({ ip, port }));
  const ports = text.match(/(?<![\da-z./:-])\d{4,5}(?![\da-z./:-])|(?<=":)\d{4,5}(?![\d.])/g) ?? [];
  if (ports.length === 0 || found.some(({ port }) => port !== undefined)) return found;
  return ports.flatMap((port, at) => localAddressOr(found[at]?.ip, port) ?? []);
}

function hasWords(template: string): boolean {
  return /[A-Za-z]/.test(template.replace(/\{[a-z-]+\}/g, ''));
}

/** The literal texts that templates begin with, if they are long enough to identify a message. */
function prefixesOf(templates: readonly string[]): string[] {
  const prefixes = templates.map((text) => text.split(/\{(?:\*|[a-z][a-z-]*)\}/, 1)[0] ?? '');
  return [...new Set(prefixes)].filter((prefix) => /[A-Za-z].{3}/.test(prefix));
}

/**
 * `peer` is the node that a message names as its sender.
 *
 * @param saysMore whether the message has more fields, which its template skips.
 */
export function toParsedMessage(kind: SingleKind, fields: Fields, saysMore: boolean) {
  const peer = localAddressOr(fields.ip, fields.port);
  const time = fields.time ?? fields.clock;
  switch (kind) {
    case 'register':
    case 'list-request':
    case 'connect':
      return { kind, peer };
    case 'registered':
    case 'accepted':
    case 'refused':
      return { kind };
    case 'liveness-request':
      return { kind, time, peer };
    case 'liveness-reply':
      return { kind, time, peer, asker: localAddressOr(fields['asker-ip'], fields['asker-port']) };
    case 'dead-node': {
      const dead = localAddressOr(fields['dead-ip'], fields['dead-port']);
      return { kind, time, peer, dead, ...(saysMore && { saysMore }) };
    }
    case 'gossip': {
      const { number, text } = fields;
      return { kind, id: messageIdOf(fields), time, author: peer, number, text };
    }
  }
}

/** Local date and time, as Python prints it. */
function formatClock(time: string): string {
  const wallMs = Number(time) * 1_000;
  const offsetMs = new Date(wallMs).getTimezoneOffset() * 60_000;
  if (!Number.isFinite(offsetMs)) return time;
  return new Date(wallMs - offsetMs).toISOString().replace('T', ' ').replace('Z', '000');
}

/** A port without an IP belongs to this machine. */
function localAddressOr(
  ip: string | undefined,
  port: string | undefined,
): PartialAddress | undefined {
  return parsePartialAddress(ip ?? (port === undefined ? undefined : 'localhost'), port);
}

/**
 * Joins the identifying fields with spaces. An ID with a port always has an IP and a number too, so
 * that the port has a fixed place. The text counts only if there are no fields besides the time.
 */
export function messageIdOf({ ip, port, number, text, ...times }: Fields): MessageId {
  const time = (times.time ?? times.clock)?.replaceAll(' ', '_');
  const origin = [localAddressOr(ip, port)?.ip, port, number ?? (port && '0')];
  const words = origin.some(Boolean) ? undefined : text?.replaceAll(/\s/g, '_');
  return [time, ...origin, words].filter((part) => part !== undefined).join(' ');
}
