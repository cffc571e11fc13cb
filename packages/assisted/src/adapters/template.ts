/**
 * Templates such as `Dead Node:{dead-ip}:{dead-port}:{time}`, for reading and writing messages and
 * for reading log lines.
 *
 * A message template must match the whole text; a log template may match a part of the line. `/…/`
 * is a regular expression with named groups, where `dead_ip` is the field `dead-ip`.
 *
 * Matching takes linear time for any input: the input is bounded, templates do not backtrack across
 * fields, and only regular expressions that V8 can match in linear time are accepted.
 */

import { setFlagsFromString } from 'node:v8';
import { failure, type Result, success } from '@hearsay/common/result';
import { addressPattern, hostPattern } from './partial-address.js';

/** The longest text that is read: a hundred times a usual log line, or a list of 500 peers. */
export const readCharactersMax = 8_192;

// V8 starts with its usual engine, and switches to the linear one on excessive backtracking.
setFlagsFromString('--enable-experimental-regexp-engine');
setFlagsFromString('--enable-experimental-regexp-engine-on-excessive-backtracks');

const portPatternSource = String.raw`\d{1,5}`;

/** Fields of any length; they end where the next literal text begins. */
const openFields = {
  '*': 'any text, or none',
  text: 'the text that a user typed',
  message: 'a whole gossip message (logs only)',
  peers: 'a list of addresses in any format',
} as const;

const timeOfDay = String.raw`\d\d?(?:(?:[:.-]|->)\d\d[:.-]\d\d|:\d\d?:\d\d?)(?:[.,]\d{1,9})?`;
/** A date and a time of day without signs between its parts, such as `20260202_102030`. */
export const compactTime = String.raw`20\d\d-?[01]\d-?[0-3]\d[T _-]?[0-2]\d{5}(?:\.\d{1,9})?`;
const clockForms = [
  String.raw`\d{4}[-/.]\d\d?[-/.]\d\d?[T ,_-]{1,2}${timeOfDay}(?:Z|[+-]\d\d:?\d\d)?`,
  String.raw`\d\d?[-/.]\d\d?[-/.]\d{4}[T ,_-]{1,2}${timeOfDay}(?: ?[AaPp][Mm])?`,
  String.raw`(?:[A-Z][a-z]{2},? )?[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d(?: [A-Z]{3,4})?(?: \d{4})?`,
  compactTime,
  `${timeOfDay}(?: ?[AaPp][Mm])?`,
  String.raw`\d{9,19}(?:\.\d{1,9})?`,
];

/** Fields with a fixed format: description and pattern. */
const closedFields = {
  ip: ['an IP address', hostPattern],
  port: ['a port', portPatternSource],
  time: ['Unix time in seconds, with optional fraction', String.raw`\d{1,19}(?:\.\d{1,9})?`],
  number: ["a message's number", String.raw`\d{1,16}`],
  'dead-ip': ["the dead node's IP address", hostPattern],
  'dead-port': ["the dead node's port", portPatternSource],
  'asker-ip': ["the requester's IP address, in a liveness reply", hostPattern],
  'asker-port': ["the requester's port", portPatternSource],
  clock: ['a date or time in any common format', clockForms.join('|')],
  peer: ['the address that a log line is about', addressPattern],
  from: ["the sender's address (logs only)", addressPattern],
  'from-ip': ["the sender's IP address (logs only)", hostPattern],
  'from-port': ["the sender's port (logs only)", portPatternSource],
  node: ["the writer's address, required in a log that nodes share", addressPattern],
} as const;

export type FieldName = keyof typeof closedFields | Exclude<keyof typeof openFields, '*'>;

export type Fields = Readonly<Partial<Record<FieldName, string>>>;

export const fieldMeanings: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(closedFields).map(([name, [meaning]]) => [name, meaning])),
  ...openFields,
};

export interface Template {
  readonly fields: ReadonlySet<FieldName>;
  /** Whether the template skips a part of the text. */
  readonly isOpen: boolean;
  /** Undefined if the text does not match. */
  read(text: string): Fields | undefined;
  /** Where the fields are in a text; undefined if it does not match. */
  locate(text: string): readonly FieldPlace[] | undefined;
  /** Whether a text may be the start of a match; it must contain the first field. */
  begins(text: string): boolean;
  /** Undefined if a field has no value, or if other text than the end is left open. */
  write(fields: Fields): string | undefined;
}

export interface FieldPlace {
  readonly field: FieldName;
  readonly start: number;
  readonly end: number;
}

const fieldPattern = /\{(\*|[a-z][a-z-]*)\}/g;
const colorCodes = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]{0,16}m`, 'g');

/** Group names cannot contain hyphens. */
const groupOf = (field: string): string => field.replaceAll('-', '_');
const isField = (name: string): name is FieldName =>
  name !== '*' && Object.hasOwn(fieldMeanings, name);

function unknownField(name: string): string {
  return `there is no field \`${name}\`: use one of ${Object.keys(fieldMeanings).join(', ')}`;
}

/** `whole`: for messages. `within`: for log lines. The error says what to fix. */
export function compileTemplate(text: string, where: 'whole' | 'within'): Result<Template, string> {
  if (/^\/.+\/$/s.test(text)) return compileExpression(text.slice(1, -1), where);
  const names = [...text.matchAll(fieldPattern)].map(([, name = '']) => name);
  const unknown = names.find((name) => !Object.hasOwn(fieldMeanings, name));
  if (unknown !== undefined) return failure(unknownField(unknown));
  const fields = names.filter(isField);
  const twice = fields.find((name, index) => fields.indexOf(name) !== index);
  if (twice !== undefined) {
    return failure(`the field \`${twice}\` is used twice: write {*} for one of them`);
  }
  const wording = text.replace(/\{\*\}$/, '');
  const write = (values: Fields): string | undefined => {
    const isComplete =
      !wording.includes('{*}') && fields.every((name) => values[name] !== undefined);
    if (!isComplete) return undefined;
    return wording.replace(fieldPattern, (_, name: string) => values[name as FieldName] as string);
  };
  const prefixPattern = compilePrefixPattern(text);
  const begins = (values: string): boolean =>
    values.length <= readCharactersMax && prefixPattern.test(values);
  const pattern = compilePattern(text, where);
  const isOpen = names.includes('*');
  return success({
    fields: new Set(fields),
    isOpen,
    begins,
    write,
    ...matchersFor(pattern, where),
  });
}

/**
 * Builds atomic groups, one up to each open field, so that no part is matched again once it has
 * matched. JavaScript has none, so each is a look-ahead with a back reference. The first match of a
 * part leaves the most text for the rest, so no match is lost.
 */
function compilePattern(text: string, where: 'whole' | 'within'): RegExp {
  const parts: string[] = [where === 'whole' ? '' : '[^]*?'];
  // `split` alternates between literal text and field names.
  for (const [index, piece] of text.split(fieldPattern).entries()) {
    const isOpen = index % 2 === 1 && Object.hasOwn(openFields, piece);
    if (isOpen && parts.length === 1 && parts[0] === '[^]*?') parts.pop();
    if (isOpen) parts.push('');
    parts.push(
      `${parts.pop()}${index % 2 === 0 ? escapeLiteral(piece, where) : fieldGroup(piece)}`,
    );
  }
  const last = parts.length - 1;
  const isOpenEnd = /\{(\*|text|message|peers)\}$/.test(text);
  const atomic = parts.map((part, index) => {
    const end = index === last && (where === 'whole' || isOpenEnd) ? '$' : '';
    return `(?=(?<_${index}>${part}${end}))\\k<_${index}>`;
  });
  return new RegExp(`^${atomic.join('')}`);
}

/** Matches every prefix of a matching text. */
function compilePrefixPattern(template: string): RegExp {
  const pieces = template.split(fieldPattern);
  let rest = '$';
  for (const [index, piece] of [...pieces.entries()].reverse()) {
    if (index % 2 === 1) {
      const field = isClosed(piece) ? closedFields[piece][1] : '[^]*';
      // An incomplete address or number consists of digits and dots. The first field must be
      // complete.
      rest = `(?:${index === 1 ? '' : '[\\d.]*$|'}(?:${field})${rest})`;
    } else {
      // The character after the first field shows that the field is complete.
      const least = index === 2 ? 1 : 0;
      for (const [place, character] of [...[...piece].entries()].reverse()) {
        rest = `(?:${place < least ? '' : '$|'}${escapeLiteral(character, 'whole')}${rest})`;
      }
    }
  }
  return new RegExp(`^${rest}`);
}

function fieldGroup(name: string): string {
  if (name === '*') return '[^]*?';
  if (name === 'peers') return '(?<peers>[^]*?)';
  const pattern = isClosed(name) ? closedFields[name][1] : '[^]+?';
  return `(?<${groupOf(name)}>${pattern})`;
}

function isClosed(name: string): name is keyof typeof closedFields {
  return Object.hasOwn(closedFields, name);
}

/** In log lines, any whitespace matches any other. */
function escapeLiteral(text: string, where: 'whole' | 'within'): string {
  if (where === 'whole') return RegExp.escape(text);
  return text.split(/\s+/).map(RegExp.escape).join('\\s{1,16}');
}

function compileExpression(source: string, where: 'whole' | 'within'): Result<Template, string> {
  let pattern: RegExp;
  try {
    pattern = new RegExp(where === 'whole' ? `^(?:${source})$` : source);
  } catch (error) {
    return failure(`${(error as Error).message}: correct the regular expression`);
  }
  if (!isLinear(source)) {
    return failure(
      'this regular expression may be too slow: remove look-arounds, back references and ' +
        'counts above 16',
    );
  }
  const groups = [...source.matchAll(/\(\?<([^>=!]+)>/g)].map(([, name = '']) => name);
  const unknown = groups.find((name) => !isField(name.replaceAll('_', '-')));
  if (unknown !== undefined) return failure(unknownField(unknown));
  const fields = new Set(groups.map((name) => name.replaceAll('_', '-') as FieldName));
  const matchers = matchersFor(pattern, where);
  return success({
    fields,
    isOpen: true,
    begins: () => false,
    write: () => undefined,
    ...matchers,
  });
}

/**
 * Whether V8 can match an expression in linear time. A version that does not know the flag for this
 * accepts all expressions.
 */
function isLinear(source: string): boolean {
  try {
    new RegExp(source, 'l');
    return true;
  } catch (error) {
    return !(error as Error).message.includes('linear time');
  }
}

/** Log lines are read without their terminal colors, and only up to the limit. */
function matchersFor(
  pattern: RegExp,
  where: 'whole' | 'within',
): Pick<Template, 'read' | 'locate'> {
  const withIndices = new RegExp(pattern.source, 'd');
  return {
    read: (text) => {
      if (where === 'whole' && text.length > readCharactersMax) return undefined;
      const line =
        where === 'whole' ? text : text.slice(0, readCharactersMax).replace(colorCodes, '');
      const match = pattern.exec(line);
      return match === null ? undefined : Object.fromEntries(byField(match.groups));
    },
    locate: (text) => {
      const match = text.length > readCharactersMax ? null : withIndices.exec(text);
      if (match === null) return undefined;
      return byField(match.indices?.groups).map(([field, [start, end]]) => ({ field, start, end }));
    },
  };
}

/** The groups that have matched, by the names of their fields. Atomic groups begin with `_`. */
function byField<T>(groups: Readonly<Record<string, T | undefined>> = {}): [FieldName, T][] {
  return Object.entries(groups)
    .filter(([name, value]) => !name.startsWith('_') && value !== undefined)
    .map(([name, value]) => [name.replaceAll('_', '-') as FieldName, value as T]);
}

/** Compiles a template of an adapter that has been loaded, and so has no mistakes. */
export function compileChecked(text: string, where: 'whole' | 'within'): Template {
  const template = compileTemplate(text, where);
  if (!template.ok) throw new Error(`the adapter was not checked: ${template.error}`);
  return template.value;
}
