/** Writes the templates of a message from its examples: the wording, with fields for its values. */
import { roleOf } from '@hearsay/grader/history/run-event';
import type { MessageKind } from '../adapters/dialect.js';
import { fieldNamer } from '../values/fields.js';
import type { Mark } from '../values/marks.js';
import { isTypeCode, wordingKey } from '../values/wordings.js';
import type { ObservedMessage } from './observed-messages.js';

/** Rarer forms are left to the reading by values. */
const coveredShare = 0.92;
const formsMax = 4;
const namedField = /(\{[a-z][a-z-]*\})/;

/** One template for each form of the message, the most frequent first. */
export function templatesOf(kind: MessageKind, messages: readonly ObservedMessage[]): string[] {
  if (kind === 'list') return [listTemplate(messages)];
  const namer = fieldNamer(kind, messages);
  const wordings = [...Map.groupBy(messages, wordingKey).values()].sort(
    (a, b) => b.length - a.length,
  );
  let covered = 0;
  const templates = wordings.flatMap((some) => {
    const [message] = covered < coveredShare * messages.length ? some : [];
    covered += some.length;
    return message === undefined ? [] : textOf(message.marks, namer(message));
  });
  const fieldsOf = (text: string) => text.split(namedField).filter((_, at) => at % 2 === 1);
  // A message is known by its fields, so it needs the same ones in each form.
  const [usual = []] = Map.groupBy(templates, (text) => `${fieldsOf(text).sort()}`).values();
  if (kind !== 'gossip') return [...new Set(templates)].slice(0, formsMax);
  // Gossip may have random words, and a value more when it is passed on.
  return [...Map.groupBy(usual, (text) => `${fieldsOf(text)}`).values()].map(merged);
}

/** Values without a field are left open, and so are blanks that fill a message to a length. */
function textOf(marks: readonly Mark[], fields: readonly (string | undefined)[] = []): string {
  const pieces = marks.map(({ kind, text }, place) => {
    const isWording = kind === 'words' || isTypeCode(marks, place);
    if (fields[place] !== undefined) return `{${fields[place]}}`;
    return isWording ? literal(text).replace(/ {3,}$/, '{*}') : '{*}';
  });
  return pieces.join('').replace(/(?:\{\*\})+/g, '{*}');
}

const days = 'Mon|Tues?|Wed(?:nes)?|Thu(?:rs)?|Fri|Sat(?:ur)?|Sun';
const months = 'Jan|Feb|Ma[ry]|Apr|Ju[nl]|Aug|Sep|Oct|Nov|Dec';
const changing = new RegExp(
  String.raw`\{(?:\*|[a-z][a-z-]*)\}|\b(?:(?:${days})(?:day)?|[AP]M)\b|` +
    String.raw`\b(?:${months})(?:r?uary|ch|il|e|y|ust|(?:t?em|o)ber)?\b`,
  'g',
);

/** A word in braces would be taken for a field, and the day of grading is another one. */
export function literal(text: string): string {
  return text.replace(changing, '{*}');
}

/** Between two fields, only the words stay with which all templates begin and end there. */
function merged(templates: readonly string[]): string {
  const rows = templates.map((text) => text.split(namedField));
  const gaps = (rows[0] ?? []).map((first, at) => {
    const texts = [...new Set(rows.map((row) => row[at] ?? ''))];
    if (texts.length === 1) return first;
    const words = texts.map((text): string[] => text.match(/\{\*\}|\w+|./gs) ?? []);
    const start = commonStart(words);
    const end = commonStart(words.map((one) => one.slice(start.length).reverse())).reverse();
    return [...start, '{*}', ...end].join('');
  });
  return gaps.join('').replace(/(?:\{\*\})+/g, '{*}');
}

function commonStart([first = [], ...others]: readonly string[][]): string[] {
  const differs = first.findIndex((word, at) => others.some((other) => other[at] !== word));
  return differs < 0 ? first : first.slice(0, differs);
}

/** A list is known by what stands before its first peer. The lab finds the peers in any format. */
function listTemplate(messages: readonly ObservedMessage[]): string {
  const isPeer = ({ node }: Mark): boolean => node !== undefined && roleOf(node) === 'peer';
  const { marks = [] } = messages.find((one) => one.marks.some(isPeer)) ?? {};
  // An IP alone may be the asker's, and no part of the list.
  const port = marks.findIndex(isPeer);
  const lead = textOf(marks.slice(0, marks[port - 2]?.kind === 'ip' ? port - 2 : port));
  // An empty list has its brackets, but no item with quotes and keys.
  const before = lead.replace(/\[[^[\]]*$|[({"']+$/, '').replace(/\[$/, '');
  const rest = marks.slice(marks.findLastIndex(isPeer) + 1);
  const isPlain = before === lead && rest.every(({ kind }) => kind === 'words');
  return `${before}{peers}${isPlain ? textOf(rest).trimEnd() : ''}`;
}

/** The message that the lab repeats when it plays a node; of gossip, one that its author sent. */
export function exampleOf(messages: readonly ObservedMessage[]): string | undefined {
  const own = messages.find(({ from, marks }) => marks.every(({ node = from }) => node === from));
  return (own?.marks.some(({ node }) => node) ? own : messages[0])?.raw;
}
