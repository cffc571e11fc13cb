/**
 * Writes messages that a program's own nodes would send: it repeats a real one, with the address,
 * time and number of the node that the lab plays, each in the program's own form. The examples come
 * from the adapter, or from what the nodes have said so far. Without an example, a message is made
 * from its template, if that is complete.
 */
import type { Address } from '@hearsay/common/address';
import { formatTimestamp } from '@hearsay/common/protocol/message';
import type { MessageKind } from './dialect.js';
import { changeTexts, unwrapMessages } from './envelope.js';
import type { MessageCodec, ParsedMessage } from './message-codec.js';
import { findAddresses, type PartialAddress } from './partial-address.js';
import type { FieldName } from './template.js';

/** What a message says; what a program's format lacks is left out. */
export interface MessageValues {
  /** The node that sends the message. */
  readonly sender: Address;
  /** As the program wrote it, if it is that of a request. */
  readonly time?: string | undefined;
  readonly number?: number;
  readonly dead?: Address;
  readonly asker?: PartialAddress | undefined;
  /** The peers of a list. */
  readonly peers?: readonly PartialAddress[];
}

/** A part of a text and what replaces it. */
interface Change {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export class MessageWriter {
  private readonly examples = new Map<MessageKind, string>();

  /** @param examples raw messages, with one character per byte. */
  constructor(
    private readonly codec: MessageCodec,
    examples: Readonly<Partial<Record<MessageKind, string>>>,
  ) {
    for (const [kind, text] of Object.entries(examples)) {
      this.examples.set(kind as MessageKind, text);
    }
  }

  /** Remembers the first message of each kind that a node of the program has sent. */
  learn(kind: MessageKind, raw: string): void {
    const isUseful = kind !== 'list' || portsOf(raw) === listedPeers;
    if (isUseful && !this.examples.has(kind)) this.examples.set(kind, raw);
  }

  /** The bytes to send; undefined if it is not known how the program says this. */
  write(kind: MessageKind, values: MessageValues): string | undefined {
    const example = this.examples.get(kind);
    return example === undefined ? this.fill(kind, values) : this.repeat(kind, example, values);
  }

  /**
   * A gossip message as another node passes it on. Some programs put the address of the one that
   * sends it before the message of the author.
   */
  passOn(raw: string, neighbor: Address | undefined, sender: Address): string {
    if (neighbor === undefined) return raw;
    const text = unwrapMessages(raw)?.[0]?.text ?? raw;
    const author = this.codec
      .locate('gossip', withoutEnd(text))
      ?.find(({ field }) => field === 'port');
    let isAuthor = false;
    return changeTexts(raw, (one) =>
      one.replace(portPattern(neighbor.port), (port: string, at: number) => {
        const isFirst = author?.start === at || (one !== text && !isAuthor);
        if (author !== undefined && isFirst) {
          isAuthor = true;
          return port;
        }
        return String(sender.port);
      }),
    );
  }

  private repeat(kind: MessageKind, example: string, values: MessageValues): string | undefined {
    if (kind === 'list') {
      const { peers = [], asker } = values;
      const isLast = asker !== undefined && this.codec.dialect['list-ends-with-asker'];
      return repeatList(example, isLast ? [...peers, asker] : peers);
    }
    const text = withoutEnd(unwrapMessages(example)?.[0]?.text ?? example);
    const places = this.codec.locate(kind, text);
    // The program would take a second message with the same digest for the first.
    const hasDigest = kind === 'gossip' && digestPattern.test(text);
    if (places === undefined || hasDigest) return undefined;
    const changes = places.flatMap(({ field, start, end }): Change[] => {
      const before = text.slice(start, end);
      const after = newValue(field, before, values);
      return after === undefined ? [] : [{ start, end, text: after }];
    });
    if (text === withoutEnd(example)) {
      return withSenderEverywhere(applied(example, changes), text, places, values);
    }
    // Inside an envelope each value is found by its text; those of a pickled object stand alone.
    const pending = changes.map((change) => ({
      before: text.slice(change.start, change.end),
      after: change.text,
    }));
    return changeTexts(example, (one) => {
      if (one === text) {
        return withSenderEverywhere(applied(one, changes), text, places, values);
      }
      const whole = pending.findIndex(({ before }) => before === one);
      if (whole >= 0) return pending.splice(whole, 1)[0]?.after ?? one;
      return pending.reduce(
        (changed, { before, after }) =>
          before.length > 3 ? changed.replaceAll(before, after) : changed,
        one,
      );
    });
  }

  /** Makes a message from its template. */
  private fill(kind: MessageKind, values: MessageValues): string | undefined {
    const { sender, dead, asker, number, peers = [] } = values;
    const time = values.time ?? formatTimestamp(Date.now());
    const author = { id: '', author: sender, number: number?.toString(), text: undefined };
    const common = { time, peer: sender, dead, asker, ...author };
    const text =
      kind === 'list'
        ? this.codec.write({ kind, peers }, asker)
        : this.codec.write({ ...common, kind } as Exclude<
            ParsedMessage,
            { kind: 'other' | 'list' }
          >);
    return text === undefined ? undefined : text + this.codec.terminatorFor(text);
  }
}

/** Of a message, such as its MD5 or SHA-256. */
const digestPattern = /(?<![\da-f])(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{32,128}(?![\da-f])/;

/** Without the terminator of a message. */
function withoutEnd(text: string): string {
  return text.replace(/[\r\n\0]+$/, '');
}

function applied(text: string, changes: readonly Change[]): string {
  let result = '';
  let from = 0;
  for (const { start, end, text: after } of changes.toSorted((a, b) => a.start - b.start)) {
    result += text.slice(from, start) + after;
    from = end;
  }
  return result + text.slice(from);
}

/** A sender may stand in a message once more, such as the node that has forwarded it. */
function withSenderEverywhere(
  changed: string,
  text: string,
  places: readonly { readonly field: FieldName; readonly start: number; readonly end: number }[],
  { sender }: MessageValues,
): string {
  const port = places.find(({ field }) => field === 'port');
  if (port === undefined) return changed;
  const old = text.slice(port.start, port.end);
  return changed.replace(portPattern(old), String(sender.port));
}

function portPattern(port: string | number): RegExp {
  return new RegExp(`(?<!\\d)${port}(?!\\d)`, 'g');
}

function newValue(field: FieldName, before: string, values: MessageValues): string | undefined {
  const { sender, dead, asker, number, time } = values;
  switch (field) {
    case 'ip':
      return before === 'localhost' ? before : sender.ip;
    case 'port':
      return String(sender.port);
    case 'dead-ip':
      return dead?.ip;
    case 'dead-port':
      return dead && String(dead.port);
    case 'asker-ip':
      return asker?.ip;
    case 'asker-port':
      return asker?.port === undefined ? undefined : String(asker.port);
    case 'time':
    case 'clock':
      return time ?? timeLike(before, new Date());
    case 'number':
      return number === undefined ? undefined : String(number).padStart(leadingZeros(before), '0');
    default:
      return undefined;
  }
}

function leadingZeros(before: string): number {
  return before.startsWith('0') && before.length > 1 ? before.length : 0;
}

/** A time in the form of another one. */
function timeLike(example: string, now: Date): string {
  const [, whole = '', fraction] = /^(\d{9,19})(?:\.(\d+))?$/.exec(example) ?? [];
  if (whole !== '') {
    const ms = now.getTime();
    const digits = String(ms).padEnd(19, '0').slice(0, whole.length);
    if (fraction === undefined) return digits;
    return `${digits}.${String(ms % 1_000)
      .padStart(3, '0')
      .padEnd(fraction.length, '1')
      .slice(0, fraction.length)}`;
  }
  const two = (value: number): string => String(value).padStart(2, '0');
  const [hours, minutes, seconds] = [now.getHours(), now.getMinutes(), now.getSeconds()].map(two);
  const timeOfDay = example.replace(
    /\d\d?([:.-])\d\d([:.-])\d\d(?=[.,]\d+|\D*$)/,
    (_, one, other) => `${hours}${one}${minutes}${other}${seconds}`,
  );
  const day = two(now.getDate());
  const month = two(now.getMonth() + 1);
  return timeOfDay
    .replace(/\d{4}([-/.])\d\d([-/.])\d\d/, (_, one, other) =>
      [now.getFullYear(), one, month, other, day].join(''),
    )
    .replace(/(?<!\d)\d\d([-/.])\d\d([-/.])\d{4}/, (_, one, other) =>
      [day, one, month, other, now.getFullYear()].join(''),
    );
}

/** The lab lists one peer besides the one that asks, if that is known and belongs on the list. */
const listedPeers = 2;

function portsOf(example: string): number {
  let count = 0;
  changeTexts(example, (text) => {
    count += addressPartsIn(text).filter(({ part }) => part === 'port').length;
    return text;
  });
  return count;
}

/** Works only for as many peers as the example has, or one less. */
function repeatList(given: string, peers: readonly PartialAddress[]): string | undefined {
  const example = portsOf(given) > peers.length ? withoutLastItem(given) : given;
  if (portsOf(example) !== peers.length) return undefined;
  let next = 0;
  return changeTexts(example, (text) => {
    const changes = addressPartsIn(text).flatMap(({ part, start, end }) => {
      const peer = peers[next];
      // The port ends an address.
      if (part === 'port') next += 1;
      const after = part === 'ip' ? peer?.ip : peer?.port;
      return after === undefined ? [] : [{ start, end, text: String(after) }];
    });
    return applied(text, changes);
  });
}

/** All that stands from the end of one address to the end of the next belongs to one item. */
function withoutLastItem(example: string): string {
  return changeTexts(example, (text) => {
    const [before, last] = addressPartsIn(text)
      .filter(({ part }) => part === 'port')
      .slice(-2);
    return before === undefined || last === undefined
      ? text
      : text.slice(0, before.end) + text.slice(last.end);
  });
}

interface AddressPart {
  readonly part: 'ip' | 'port';
  readonly start: number;
  readonly end: number;
}

/** In a pickled object, an IP and its port stand alone. */
function addressPartsIn(text: string): AddressPart[] {
  if (/^\d{4,5}$/.test(text)) return [{ part: 'port', start: 0, end: text.length }];
  return findAddresses(text).flatMap(({ host, hostAt, portAt, end }): AddressPart[] => {
    const ip = { part: 'ip', start: hostAt, end: hostAt + host.length } as const;
    if (portAt === undefined) return host === text ? [ip] : [];
    return host === 'localhost'
      ? [{ part: 'port', start: portAt, end }]
      : [ip, { part: 'port', start: portAt, end }];
  });
}
