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
import { applyChanges, type PartialAddress } from './partial-address.js';
import { compactTime, type FieldName, type FieldPlace, type Fields } from './template.js';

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
  /**
   * Whether the templates may say less than the messages, as in a draft. The lab then prefers the
   * program's own nodes and their messages to those that it writes.
   */
  readonly isImitating: boolean;

  /** @param examples raw messages, with one character per byte. */
  constructor(
    readonly codec: MessageCodec,
    examples: Adapter['examples'],
  ) {
    this.examples = { ...examples };
    this.isImitating = Object.keys(examples).length > 0 || !codec.has('register');
  }

  /** Remembers the first message of each kind that a node of the program has sent. */
  learn(kind: MessageKind, raw: string): void {
    this.examples[kind] ??= raw;
  }

  hasExample(kind: MessageKind): boolean {
    return this.examples[kind] !== undefined;
  }

  /** Why {@link write} returns undefined, with the remedy if there is one. */
  obstacleTo(kind: MessageKind): string {
    const example = this.examples[kind];
    const problem = `the grader does not know how this program says \`${kind}\``;
    if (kind === 'list' || !this.codec.has(kind))
      return `${problem}: give the adapter a complete template for it`;
    if (example === undefined) return `${problem}: add a real one to the adapter's \`examples\``;
    return kind === 'gossip' && digestPattern.test(example)
      ? "the grader cannot compute the digest in this program's gossip messages"
      : `${problem}: the example in the adapter does not match its template`;
  }

  /** The bytes to send; undefined if it is not known how the program says this. */
  write(kind: MessageKind, values: MessageValues): string | undefined {
    const { codec } = this;
    const { peers = [], asker, time = formatTimestamp(Date.now()) } = values;
    const listed = asker && codec.dialect['list-ends-with-asker'] ? [...peers, asker] : peers;
    const example = this.examples[kind];
    if (example !== undefined && kind !== 'list') return this.repeat(kind, example, values);
    const text =
      kind === 'list' ? codec.writeList(listed) : codec.write(kind, fieldsOf({ ...values, time }));
    return text === undefined ? undefined : text + codec.terminatorFor(text);
  }

  /** Repeats an example with other values. Undefined if no template shows where they stand. */
  private repeat(kind: SingleKind, example: string, values: MessageValues): string | undefined {
    const text = withoutEnd(unwrapMessage(example));
    const places = this.codec.locate(kind, text);
    // The program would take a second message with the same digest for the first.
    const hasDigest = kind === 'gossip' && digestPattern.test(text);
    if (places === undefined || hasDigest) return undefined;
    const fields = fieldsOf(values);
    const changes = [...places, ...repeatedPorts(text, places)].flatMap(({ field, start, end }) => {
      const before = text.slice(start, end);
      const after = newValue(field, before, fields);
      return after === undefined ? [] : [{ start, end, before, text: after }];
    });
    if (text === withoutEnd(example)) {
      // A padded message keeps its length.
      const end = example.slice(text.length);
      const changed = applyChanges(text, changes);
      return /[ \0]{2}$/.test(end) ? changed.padEnd(example.length, end.at(-1)) : changed + end;
    }
    // Inside an envelope each value is found by its text; those of a pickled object stand alone.
    const pending = [...changes];
    return changeTexts(example, (one) => {
      if (one === text) return applyChanges(one, changes);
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

/** Removes the terminator or the padding of a message. */
function withoutEnd(text: string): string {
  return text.replace(/(?:[\r\n\0]+|(?<! ) {32,})$/, '');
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

/** A port may stand in a message once more, in a part that the template skips. */
function repeatedPorts(text: string, places: readonly FieldPlace[]): FieldPlace[] {
  const ports = places.filter(({ field }) => field.endsWith('port'));
  return [...text.matchAll(/\d+/g)].flatMap(({ 0: digits, index }) => {
    const port = ports.find(({ start, end }) => text.slice(start, end) === digits);
    const isSkipped = places.every(({ start, end }) => index < start || index >= end);
    return port && isSkipped ? { ...port, start: index, end: index + digits.length } : [];
  });
}

/** The value of a field, in the form that it had in the example. */
function newValue(field: FieldName, before: string, fields: Fields): string | undefined {
  if (field === 'time' || field === 'clock') return fields.time ?? timeLike(before, new Date());
  if (field === 'number' && /^0./.test(before)) return fields.number?.padStart(before.length, '0');
  return field === 'ip' && before === 'localhost' ? before : fields[field];
}

/** Writes `now` in the format of the example. */
function timeLike(example: string, now: Date): string {
  const [, whole, fraction = ''] = /^(?!20\d{12}\b)(\d{9,19})(?:\.(\d+))?$/.exec(example) ?? [];
  if (whole !== undefined) {
    const digits = String(now.getTime()).padEnd(28, '1');
    const decimals = digits.slice(whole.length, whole.length + fraction.length);
    return digits.slice(0, whole.length) + (decimals && `.${decimals}`);
  }
  const two = (value: number): string => String(value).padStart(2, '0');
  const [hours, minutes, seconds] = [now.getHours(), now.getMinutes(), now.getSeconds()].map(two);
  const [year, month, day] = [now.getFullYear(), now.getMonth() + 1, now.getDate()].map(two);
  const timeOfDay = example.match(`^${compactTime}$`)
    ? /\d\d()\d\d()\d\d(?=\.|$)/
    : /\d\d?([:.-])\d\d([:.-])\d\d(?=[.,]\d+|\D*(?: \d{4})?$)/;
  return example
    .replace(timeOfDay, (_, one, other) => `${hours}${one}${minutes}${other}${seconds}`)
    .replace(/^20\d\d([-/.]?)\d\d\1\d\d/, (_, sign) => [year, month, day].join(sign))
    .replace(/^\d\d([-/.])\d\d\1\d{4}/, (_, sign) => [day, month, year].join(sign));
}
