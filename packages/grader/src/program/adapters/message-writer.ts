/**
 * Writes messages that a program's own nodes would send: it repeats a real one, with the address,
 * time and number of the node that the lab plays, each in the program's own form. The examples come
 * from the adapter, or from what the nodes have said so far. Without an example, a message is made
 * from its template, if that is complete.
 */

import type { Address } from '@hearsay/common/address';
import { formatTimestamp } from '@hearsay/common/protocol/message';
import type { Adapter } from './adapter.js';
import type { MessageKind, SingleKind } from './dialect.js';
import { changeTexts, unwrapMessage } from './envelope.js';
import type { MessageCodec } from './message-codec.js';
import { applyChanges, findAddresses, type PartialAddress } from './partial-address.js';
import type { FieldName, Fields } from './template.js';

/** What a message says; what a program's format lacks is left out. */
export interface MessageValues {
  /** The node that sends the message. */
  readonly sender: Address;
  /** In an answer: the time of the request, as the program wrote it. */
  readonly time?: string | undefined;
  readonly number?: number;
  readonly dead?: Address;
  readonly asker?: PartialAddress | undefined;
  /** The peers of a list. */
  readonly peers?: readonly PartialAddress[];
}

export class MessageWriter {
  private readonly examples: Partial<Record<MessageKind, string>>;

  /** @param examples raw messages, with one character per byte. */
  constructor(
    readonly codec: MessageCodec,
    examples: Adapter['examples'],
  ) {
    this.examples = { ...examples };
  }

  /** Remembers the first message of each kind that a node of the program has sent. */
  learn(kind: MessageKind, raw: string): void {
    const isUseful = kind !== 'list' || portsOf(raw) === listedPeers;
    if (isUseful) this.examples[kind] ??= raw;
  }

  /** The bytes to send; undefined if it is not known how the program says this. */
  write(kind: MessageKind, values: MessageValues): string | undefined {
    const { codec } = this;
    const { peers = [], asker, time = formatTimestamp(Date.now()) } = values;
    const listed = asker && codec.dialect['list-ends-with-asker'] ? [...peers, asker] : peers;
    const example = this.examples[kind];
    if (example !== undefined) {
      return kind === 'list' ? repeatList(example, listed) : this.repeat(kind, example, values);
    }
    const text =
      kind === 'list' ? codec.writeList(listed) : codec.write(kind, fieldsOf({ ...values, time }));
    return text === undefined ? undefined : text + codec.terminatorFor(text);
  }

  /**
   * A gossip message as another node passes it on. Some programs put the address of the one that
   * sends it before the message of the author.
   */
  passOn(raw: string, neighbor: Address | undefined, sender: Address): string {
    if (neighbor === undefined) return raw;
    const text = unwrapMessage(raw);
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

  /** Repeats an example with other values. Undefined if no template shows where they stand. */
  private repeat(kind: SingleKind, example: string, values: MessageValues): string | undefined {
    const text = withoutEnd(unwrapMessage(example));
    const places = this.codec.locate(kind, text);
    // The program would take a second message with the same digest for the first.
    const hasDigest = kind === 'gossip' && digestPattern.test(text);
    if (places === undefined || hasDigest) return undefined;
    const fields = fieldsOf(values);
    const changes = places.flatMap(({ field, start, end }) => {
      const before = text.slice(start, end);
      const after = newValue(field, before, fields);
      return after === undefined ? [] : [{ field, start, end, before, text: after }];
    });
    // The sender's port may stand in a message once more, such as that of the last forwarder.
    const port = changes.find(({ field }) => field === 'port');
    const changeWhole = (one: string): string => {
      const changed = applyChanges(one, changes);
      return port === undefined ? changed : changed.replace(portPattern(port.before), port.text);
    };
    if (text === withoutEnd(example)) return changeWhole(example);
    // Inside an envelope each value is found by its text; those of a pickled object stand alone.
    const pending = [...changes];
    return changeTexts(example, (one) => {
      if (one === text) return changeWhole(one);
      const whole = pending.findIndex(({ before }) => before === one);
      if (whole >= 0) return pending.splice(whole, 1)[0]?.text ?? one;
      return pending
        .filter(({ before }) => before.length > 3)
        .reduce((changed, { before, text: after }) => changed.replaceAll(before, after), one);
    });
  }
}

/** Finds the digest of a message, such as its MD5 or SHA-256. */
const digestPattern = /(?<![\da-f])(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{32,128}(?![\da-f])/;

/** Removes the terminator of a message. */
function withoutEnd(text: string): string {
  return text.replace(/[\r\n\0]+$/, '');
}

/** The values by the names of the fields in templates, without those that are not given. */
function fieldsOf({ sender, time, number, dead, asker }: MessageValues): Fields {
  const fields = {
    time,
    number,
    ip: sender.ip,
    port: sender.port,
    'dead-ip': dead?.ip,
    'dead-port': dead?.port,
    'asker-ip': asker?.ip,
    'asker-port': asker?.port,
  };
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]));
}

function portPattern(port: string | number): RegExp {
  return new RegExp(`(?<!\\d)${port}(?!\\d)`, 'g');
}

/** The value of a field, in the form that it had in the example. */
function newValue(field: FieldName, before: string, fields: Fields): string | undefined {
  if (field === 'time' || field === 'clock') return fields.time ?? timeLike(before, new Date());
  if (field === 'number' && /^0./.test(before)) return fields.number?.padStart(before.length, '0');
  return field === 'ip' && before === 'localhost' ? before : fields[field];
}

/** Writes `now` in the format of the example. */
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

/**
 * Repeats a list with other peers. This works only for as many peers as the example has, or one
 * less.
 */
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
    return applyChanges(text, changes);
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

/** The position of an address's IP or port in a text. */
export interface AddressPart {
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
