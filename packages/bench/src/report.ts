/** The results as text for the terminal: one table per benchmark, and one of all goals. */

import { medianOf } from '@hearsay/common/averages';
import { formatNumber, formatPercent } from '@hearsay/common/number-format';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { type Column, formatTable } from '@hearsay/runtime/cli/text-table';
import { wrap } from '@hearsay/runtime/cli/wrap';
import { groupsOf, numbersOf } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';
import type { Benchmark } from './benchmark.js';
import type { GoalResult } from './goals.js';

/** More digits would mean nothing on a machine with other load. */
const significantDigits = 3;
/** The smallest share that is written as a number. */
const shareMin = 0.001;

type ReportedBenchmark = Pick<Benchmark, 'varied' | 'columns' | 'conclude'>;

/** The median and spread of each figure over all rounds, followed by the answer. */
export function benchmarkLines(
  benchmark: ReportedBenchmark,
  rows: readonly Row[],
  { columns: width, colors }: TerminalStyle,
): string[] {
  const columns = benchmarkTable(benchmark, rows).map(({ name, cells }) => columnOf(name, cells));
  const lines = formatTable(columns, [], width, (text, _, row) =>
    row < 0 ? colors.dim(text) : text,
  );
  return [...lines, '', ...wrap(benchmark.conclude(rows).answer, width)];
}

/** The columns of the table, the varied ones first, with one cell for each point. */
export function benchmarkTable(
  { varied, columns, conclude }: ReportedBenchmark,
  rows: readonly Row[],
): { readonly name: string; readonly cells: readonly string[] }[] {
  const points = groupsOf(conclude(rows).table ?? rows, varied);
  const measured = Object.keys(columns).filter((name) => !varied.includes(name));
  return [
    ...varied.map((name) => ({
      name,
      cells: points.map(([first]) => String(first?.[name] ?? '-')),
    })),
    ...measured.map((name) => ({
      name,
      cells: points.map((point) => summaryOf(numbersOf(point, name), columns[name]?.isShare)),
    })),
  ];
}

/** Each goal with its figure, and whether it is met. */
export function goalLines(
  judgements: readonly GoalResult[],
  { columns, colors }: TerminalStyle,
): string[] {
  const cells = (cellOf: (judgement: GoalResult) => string) => judgements.map(cellOf);
  const signOf = ({ isMet, figure: found }: GoalResult) =>
    found === undefined ? '????' : isMet ? 'MET' : 'MISSED';
  return formatTable(
    [
      columnOf('', cells(signOf), 'left'),
      columnOf(
        'goal',
        cells(({ goal }) => goal.name),
        'left',
      ),
      columnOf(
        'must',
        cells(({ goal }) => boundOf(goal)),
      ),
      columnOf(
        'measured',
        cells(({ goal, figure: found }) =>
          found === undefined ? 'not measured' : formatDigits(found.median) + goal.unit,
        ),
      ),
      columnOf(
        'rounds',
        cells(({ figure: found }) =>
          found === undefined ? '' : `${formatDigits(found.low)} to ${formatDigits(found.high)}`,
        ),
      ),
    ],
    ['rounds'],
    columns,
    (text, name, row) => {
      if (row < 0) return colors.dim(text);
      if (name !== '') return text;
      const judgement = judgements[row] as GoalResult;
      if (judgement.figure === undefined) return colors.yellow(text);
      return judgement.isMet ? colors.green(text) : colors.red(text);
    },
  );
}

function boundOf({ must, wanted, unit }: GoalResult['goal']): string {
  const bound =
    'atLeast' in must ? `≥ ${formatDigits(must.atLeast)}` : `≤ ${formatDigits(must.atMost)}`;
  return bound + unit + (wanted === undefined ? '' : ` (${formatDigits(wanted)}${unit})`);
}

function columnOf(
  name: string,
  cells: readonly string[],
  align: 'left' | 'right' = 'right',
): Column {
  const form = { title: name, cells, ...(align === 'right' ? { align } : {}) };
  return { name, variants: [form, undefined] };
}

/**
 * The median of all rounds, and half of their range in percent of it. If the median is 0, the
 * maximum follows instead.
 */
export function summaryOf(numbers: readonly number[], isShare = false): string {
  const median = medianOf(numbers);
  if (median === null) return '-';
  const [low, high] = [Math.min(...numbers), Math.max(...numbers)];
  const write = isShare ? formatShare : formatDigits;
  if (low === high) return write(median);
  if (median === 0) return `${write(median)} (max ${write(high)})`;
  return `${write(median)} ±${Math.round((50 * (high - low)) / median)}%`;
}

/** A share in percent; a tiny one is not written as 0. */
function formatShare(share: number): string {
  return share > 0 && share < shareMin ? `<${formatPercent(shareMin)}` : formatPercent(share);
}

/** A number with three significant digits and thousands separators. */
function formatDigits(number: number): string {
  if (!Number.isFinite(number)) return 'endless';
  const rounded = Number(number.toPrecision(significantDigits));
  const decimals = String(rounded).split('.')[1]?.length ?? 0;
  return formatNumber(rounded, Math.min(decimals, significantDigits));
}
