/**
 * The table of points that `lab grade` prints at the end: what each item earned, lost, or has open.
 */

import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { clip, printable } from '@hearsay/runtime/cli/printable';
import { type ColumnVariant, formatTable } from '@hearsay/runtime/cli/text-table';
import { wrap } from '@hearsay/runtime/cli/wrap';
import { formatPoints, type Points } from '../grade/grade.js';
import { stableName } from '../grade/rubric.js';
import { type GradeView, openNotes } from './grade-view.js';
import { colorize, verdictLabels } from './scenario-lines.js';

/** Columns for everything but the items' texts, and the least width of those texts. */
const pointsWidth = 27;
const itemWidthMin = 24;

const words = { ...verdictLabels, part: 'PART' };

/** The table with its total. @param page the path of the report. */
export function pointsTable(
  view: GradeView,
  page: string,
  { columns, colors }: TerminalStyle,
): string[] {
  const { items, submission, rubric, score, open, possible, notGraded } = view;
  const column = (title: keyof Points): ColumnVariant => {
    const cells = items.map(({ [title]: points }) => (points === 0 ? '' : formatPoints(points)));
    const sum = title === 'open' || score !== undefined ? formatPoints(view[title]) : '-';
    return { title, cells: [...cells, sum], align: 'right' };
  };
  const texts = items.map(({ item, points }) => (points === 0 ? `${item} (advice)` : item));
  const labels = [...texts, `of ${formatPoints(possible)} points`];
  const room = Math.max(itemWidthMin, columns - pointsWidth);
  const table = [
    { name: 'verdict', variants: [{ title: '', cells: items.map(({ label }) => words[label]) }] },
    { name: 'earned', variants: [column('earned')] },
    { name: 'lost', variants: [column('lost'), undefined] },
    { name: 'open', variants: [column('open')] },
    {
      name: 'item',
      variants: [
        { title: 'item', cells: labels },
        { title: 'item', cells: labels.map((text) => clip(text, room)) },
      ],
    },
  ];
  const lines = formatTable(table, ['item', 'lost'], columns, (text, name, row) => {
    const verdict = items[row]?.verdict;
    if (row < 0) return colors.dim(text);
    if (verdict === undefined) return colors.bold(text);
    return name === 'verdict' ? colorize(text, verdict, colors) : text;
  });
  const wrapped = (text: string): string[] => wrap(printable(text), columns);
  const names = items.filter((item) => item.open > 0).map((item) => `\`${stableName(item)}\``);
  const remedy = score === undefined ? '' : ` In corrections.yaml, name ${names.join(', ')}.`;
  return [
    ...wrapped(`${submission} · ${rubric}`).map((line) => colors.bold(line)),
    ...lines.map((line) => line.trimEnd()),
    ...items.flatMap(({ item, staffNote }) =>
      staffNote === undefined
        ? []
        : [...wrapped(item), ...wrap(printable(staffNote), columns, '  ')],
    ),
    ...[...notGraded, ...openNotes(open).map((note) => note + remedy)]
      .flatMap(wrapped)
      .map(colors.yellow),
    `report: ${page}`,
  ];
}
