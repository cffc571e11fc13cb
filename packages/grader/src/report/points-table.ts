/**
 * The table of points that `lab grade` prints at the end: what each item earned, lost, or has open.
 */

import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { clip, printable } from '@hearsay/runtime/cli/printable';
import { type Columns, formatTable, type Variant } from '@hearsay/runtime/cli/text-table';
import { wrap } from '@hearsay/runtime/cli/wrap';
import { rulingHint } from '../grade/corrections.js';
import type { Points } from '../grade/grade.js';
import { formatPoints } from '../grade/points.js';
import { stableName } from '../grade/rubric.js';
import { type GradeView, openNotes } from './grade-view.js';
import { errorGroups, missingLines } from './program-faults.js';
import { warningsOf } from './run-notes.js';
import { colorize, verdictLabels } from './scenario-lines.js';

/** Columns for everything but the items' texts, and the least width of those texts. */
const pointsWidth = 27;
const itemWidthMin = 24;

const words = {
  ...verdictLabels,
  part: 'PART',
  inapplicable: 'N/A',
  unmarked: verdictLabels.unknown,
  deduction: '',
};

type Row = GradeView['items'][number] | 'total';

/** The table with its total. @param page the path of the report. */
export function pointsTable(
  view: GradeView,
  page: string,
  { columns, colors }: TerminalStyle,
): string[] {
  const { submission, rubric, score, scoreText, open, possible, notGradedForStaff } = view;
  const items = [...view.items, ...view.deductionItems];
  const column = (title: keyof Points): Variant<Row> => {
    const sum = title === 'open' || score !== undefined ? formatPoints(view[title]) : '-';
    const cellOf = (points: number) => (points === 0 ? '' : formatPoints(points));
    return [title, (row) => (row === 'total' ? sum : cellOf(row[title])), 'right'];
  };
  const total = open > 0 && score !== undefined ? scoreText : `of ${formatPoints(possible)} points`;
  const labelOf = (row: Row) => {
    if (row === 'total') return total;
    return row.pointsText === 'advice' ? `${row.item} (advice)` : row.item;
  };
  const room = Math.max(itemWidthMin, columns - pointsWidth);
  const table: Columns<Row> = {
    verdict: [['', (row) => (row === 'total' ? '' : words[row.label])]],
    earned: [column('earned')],
    lost: [column('lost'), undefined],
    open: [column('open')],
    item: [
      ['item', labelOf],
      ['item', (row) => clip(labelOf(row), room)],
    ],
  };
  const lines = formatTable([...items, 'total'], table, 'item lost', columns, (text, name, row) => {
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
    ...[
      // The details have scrolled away by now.
      ...errorGroups(view.reports).groups.map(({ head }) => `error: ${head}`),
      ...missingLines(view.reports),
      ...view.warningsForStaff,
      ...warningsOf(view.reports),
      ...notGradedForStaff,
      ...openNotes(open).map((note) => note + remedy),
    ]
      .flatMap(wrapped)
      .map(colors.yellow),
    ...rulingHint(
      score === undefined ? [] : view.scored.filter(({ label }) => label === 'inapplicable'),
    ),
    `report: ${page}`,
  ];
}
