/**
 * A trial on the terminal: how the nodes started, each template with what it matched, and then what
 * was not understood. Beside a template that has to be corrected stands what might be meant.
 */

import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { Colors, TerminalStyle } from '@hearsay/runtime/cli/colors';
import { type Finding, type Findings, withVisibleSpaces } from './findings.js';
import { type Fit, fitLines } from './fit.js';
import type { Sample, Shape } from './shapes.js';

/** Shapes without a template that are shown; the most frequent come first. */
const shapesShown = 8;
/** Columns of a line in a pipe; what is longer is a flood or a list of many peers. */
const pipeColumns = 200;

const signs = { matched: 'ok  ', missed: 'MISS', 'no-occasion': '-   ' } as const;

/** When each node began to listen after its start, or that it did not. */
export function startLines(facts: readonly RunEvent[], paper: TerminalStyle): string[] {
  const started = facts.flatMap((fact) => (fact.kind === 'started' ? [fact] : []));
  return started.map(({ node, atMs }) => {
    const ready = facts.find((fact) => isListening(fact, node) && fact.atMs >= atMs);
    const sign = signFor(ready === undefined ? 'missed' : 'matched', paper.colors);
    const after = ready && `listens where it was told, after ${formatSeconds(ready.atMs - atMs)}`;
    return `${sign}  ${node.padEnd(8)} ${after ?? 'does not listen where it was told'}`;
  });
}

function isListening(fact: RunEvent, node: NodeName): boolean {
  return fact.kind === 'listening' && fact.node === node;
}

/** Every template, and what none of them matched. */
export function findingLines(findings: Findings, paper: TerminalStyle): string[] {
  const { messages, lines, unread, unknown } = findings;
  return [
    ...section('messages', messages, paper),
    ...section('log lines', lines, paper),
    ...leftOver('messages that the dialect cannot read', unread, paper),
    ...leftOver('log lines that are read by their values', unknown, paper),
  ];
}

function section(title: string, findings: readonly Finding[], paper: TerminalStyle): string[] {
  if (findings.length === 0) return [];
  const width = Math.max(...findings.map(({ what }) => what.length));
  return ['', paper.colors.bold(title), ...findings.flatMap((one) => lineOf(one, width, paper))];
}

function lineOf(
  { what, template, state, seen, near, isInvisible }: Finding,
  width: number,
  paper: TerminalStyle,
) {
  const { colors } = paper;
  const indent = ' '.repeat(width + 8);
  const head = `${signFor(state, colors)}  ${what.padEnd(width)}  `;
  const text =
    withVisibleSpaces(template) + (state === 'no-occasion' ? '  (nothing to match)' : '');
  return [
    head + fitted(text, width + 8, paper),
    ...(seen === undefined ? [] : [colors.dim(indent + fitted(shown(seen), width + 8, paper))]),
    ...near.map(({ first }) => indent + fitted(`is it  ${shown(first)}`, width + 8, paper)),
    ...(isInvisible ? [`${indent}They differ only in spaces or control characters.`] : []),
  ];
}

function leftOver(title: string, shapes: readonly Shape[], paper: TerminalStyle): string[] {
  if (shapes.length === 0) return [];
  const more = shapes.length - shapesShown;
  return [
    '',
    paper.colors.bold(title),
    ...shapes.slice(0, shapesShown).map(({ first, times }) => {
      const count = `${times}×`.padStart(6);
      return `${count}  ${fitted(shown(first), 8, paper)}`;
    }),
    ...(more > 0 ? [`        and ${pluralize(more, 'other kind')}`] : []),
  ];
}

function shown({ where, text }: Sample): string {
  return `${escapeControlCharacters(where)}  ${withVisibleSpaces(text)}`;
}

/** A text that stands behind `taken` columns, on what is left of the line. */
function fitted(text: string, taken: number, { columns }: TerminalStyle): string {
  const room = Math.min(columns, pipeColumns) - taken;
  return text.slice(0, Math.max(0, room));
}

function signFor(state: Finding['state'], colors: Colors): string {
  const paint = { matched: colors.green, missed: colors.red, 'no-occasion': colors.dim }[state];
  return paint(signs[state]);
}

/** The verdict in its color, and below it the lines to look at. */
export function verdictLines(fit: Fit, { colors }: TerminalStyle): string[] {
  const [head, ...lines] = fitLines(fit);
  const paint = { fit: colors.green, 'fit-except': colors.yellow, 'not-fit': colors.red };
  return [paint[fit.verdict](head), ...lines];
}
