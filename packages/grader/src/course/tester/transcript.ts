/** What was said in a stage, and the part of it that explains a failure. */
import { escapeCharacter, escapeControlCharacters } from '@hearsay/common/control-characters';
import { truncate } from '../../report/event-text.js';
import type { Rule } from '../../run/verdict.js';
import type { Kind } from './messages.js';

/** A message, or a remark such as "A dies", which has no receiver. */
export interface Entry {
  readonly from: string;
  readonly to?: string;
  readonly text: string;
  readonly kind?: Kind;
  /** The tester's comment, such as "no \n at the end". */
  readonly note?: string;
}

/** What a stage is testing at the moment. */
export interface Demand {
  readonly rule: Rule | undefined;
  readonly hint: string;
  /** Liveness messages are shown only if they concern one of these nodes. */
  readonly watched: readonly string[];
}

/** Ends a stage, because the program has broken the contract. */
export class StageFailure extends Error {
  /**
   * @param marked the wrong line, or the missing one, which is not in the transcript.
   * @param isCertain whether no delay can have caused it, so that the stage is not repeated.
   */
  constructor(
    saw: string,
    readonly demand: Demand,
    readonly marked?: Entry,
    readonly isCertain = false,
  ) {
    super(saw);
  }
}

const shownMax = 12;
const charactersMax = 160;

/** Shows control characters, unusual spaces and spaces at either end as codes. */
export function visible(text: string): string {
  const invisible = /[\p{C}\p{Default_Ignorable_Code_Point}]|[^\S ]|^ | $/gu;
  return truncate(text, charactersMax).replace(invisible, escapeCharacter) || '(an empty line)';
}

/** A failure as one sentence, for places that do not show the conversation. */
export function summary(entries: readonly Entry[], { marked, message }: StageFailure): string {
  if (marked?.to === undefined) return message;
  const fault = entries.includes(marked) ? 'wrong' : 'missing';
  return `${message}: a line from ${marked.from} to ${marked.to} is ${fault}`;
}

/** The last lines before a failure. An arrow marks the wrong or missing line. */
export function excerpt(entries: readonly Entry[], failure: StageFailure): string[] {
  const { marked, demand, message } = failure;
  const index = marked === undefined ? -1 : entries.indexOf(marked);
  const before = (index < 0 ? entries : entries.slice(0, index)).filter(
    ({ kind, from, to }) =>
      !kind?.startsWith('liveness') || demand.watched.some((name) => name === from || name === to),
  );
  // A wrong copy of a message is explained by the other copies.
  const copies = before.filter(({ kind, text }) => kind === 'gossip' && text === marked?.text);
  const context = (index >= 0 && copies.length > 0 ? copies : before).slice(-shownMax);
  const shown = marked === undefined ? context : [...context, marked];
  const headOf = ({ from, to }: Entry) => (to === undefined ? '' : `${from} → ${to}`);
  const width = Math.max(0, ...shown.map((entry) => headOf(entry).length));
  const lines = shown.map((entry) => {
    const { from, to, text, note } = entry;
    if (to === undefined) return `(${from} ${text})`;
    return `${headOf(entry).padEnd(width)}   ${visible(text)}${note ? `   (${note})` : ''}`;
  });
  const missing = marked !== undefined && index < 0 ? 'missing: ' : '';
  const rule = demand.rule ? ` (rule ${demand.rule})` : '';
  const mark = `← ${missing}${escapeControlCharacters(message)}${rule}`;
  return marked === undefined ? [...lines, mark] : lines.with(-1, `${lines.at(-1)}   ${mark}`);
}
