/** The results as text for the terminal: one table per benchmark, and one of all goals. */
import { medianOf } from '@hearsay/common/averages';
import { formatNumber, formatPercent } from '@hearsay/common/number-format';
import { groupsOf, numbersOf } from '@hearsay/lab/studies/rows';
import { conditionsOf, type Row } from '@hearsay/lab/studies/study';
import { answerLines, type TableColumn, tableLines } from '@hearsay/lab/studies/write-study';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { type Columns, formatTable } from '@hearsay/runtime/cli/text-table';
import type { Benchmark } from './benchmark.js';
import type { GoalResult } from './goals.js';
import type { BenchmarkResults } from './run-benchmark.js';

/** More digits would mean nothing on a machine with other load. */
const significantDigits = 3;
/** The smallest share that is written as a number. */
const shareMin = 0.001;

type ReportedBenchmark = Pick<Benchmark, 'setting' | 'varied' | 'columns' | 'conclude'>;

/** The median and spread of each figure over all rounds, followed by the answer. */
export function benchmarkLines(
  benchmark: ReportedBenchmark,
  { rows, rounds, size }: Pick<BenchmarkResults, 'rows' | 'rounds' | 'size'>,
  style: TerminalStyle,
): string[] {
  const { answer, table = rows } = benchmark.conclude(rows);
  const conditions = conditionsOf({ ...benchmark, repetitions: rounds }, size === 'quick');
  // Trials of different setups have different figures, which would not fit into one table.
  const tables = groupsOf(table, ['setup']).map((group) => benchmarkTable(benchmark, group));
  const last = answerLines(tables.pop() ?? [], answer, conditions, style);
  return [...tables.flatMap((one) => [...tableLines(one, style), '']), ...last];
}

/** The columns of the table, the varied ones first, with one cell for each point. */
function benchmarkTable(
  { varied, columns }: ReportedBenchmark,
  rows: readonly Row[],
): TableColumn[] {
  const points = groupsOf(rows, varied);
  const measured = Object.keys(columns).filter(
    (name) => !varied.includes(name) && numbersOf(rows, name).length > 0,
  );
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
  const table: Columns<GoalResult> = {
    verdict: [['', verdictOf]],
    goal: [['goal', ({ goal }) => goal.name]],
    must: [['must', ({ goal }) => boundOf(goal), 'right']],
    measured: [['measured', measuredText, 'right']],
    rounds: [['rounds', rangeText, 'right'], undefined],
  };
  return formatTable(judgements, table, 'rounds', columns, (text, name, row) => {
    if (row < 0) return colors.dim(text);
    if (name !== 'verdict') return text;
    const { figure, isMet, isTie } = judgements[row] as GoalResult;
    return colors[figure === undefined || isTie ? 'yellow' : isMet ? 'green' : 'red'](text);
  });
}

export function verdictOf({ figure, isMet, isTie }: GoalResult): string {
  if (figure === undefined) return '????';
  return isTie ? 'TIE' : isMet ? 'MET' : 'MISSED';
}

function boundOf({ must, wanted, unit }: GoalResult['goal']): string {
  const bound =
    'atLeast' in must ? `≥ ${formatDigits(must.atLeast)}` : `≤ ${formatDigits(must.atMost)}`;
  return bound + unit + (wanted === undefined ? '' : ` (${formatDigits(wanted)}${unit})`);
}

function measuredText({ goal, figure }: GoalResult): string {
  return figure === undefined ? 'not measured' : formatDigits(figure.median) + goal.unit;
}

function rangeText({ figure }: GoalResult): string {
  return figure === undefined ? '' : `${formatDigits(figure.low)} to ${formatDigits(figure.high)}`;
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
