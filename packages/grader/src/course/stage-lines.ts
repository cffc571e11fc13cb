/** Shows the result of a stage in the terminal. */
import { formatSeconds } from '@hearsay/common/number-format';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { printable } from '@hearsay/runtime/cli/printable';
import { wrap } from '@hearsay/runtime/cli/wrap';
import type { Course } from '../grade/course-file.js';
import { errorGroups } from '../report/program-faults.js';
import type { ScenarioReport } from '../run/outcome.js';
import { hasPassed } from './run-stages.js';

const indent = '     ';

/** One line, and for a failure the program's own errors, the conversation and a hint. */
export function stageLines(
  report: ScenarioReport,
  { stages }: Course,
  { colors, columns }: TerminalStyle,
): string[] {
  const number = stages.find(({ id }) => id === report.id)?.number;
  const title = printable(report.title).padEnd(Math.max(...stages.map((one) => one.title.length)));
  const sign = hasPassed(report) ? colors.green('✓') : colors.red('✗');
  const { conversation = [], hint } = report.outcomes[0] ?? {};
  const errors = errorGroups([report]).groups.flatMap(({ head, code }) => [
    `Your program printed an error: ${head}`,
    ...(code ? [`  | ${code}`] : []),
  ]);
  // The mark gets lines of its own if the terminal is too narrow.
  const last = conversation.at(-1) ?? '';
  const markAt = last.lastIndexOf('← ');
  const [marked, mark] = [indent + last.slice(0, markAt), last.slice(markAt)];
  const fits = marked.length + mark.length <= columns;
  const ending = fits
    ? [marked + colors.red(mark)]
    : [marked.trimEnd(), ...wrap(mark, columns, indent).map(colors.red)];
  return [
    `${sign} ${String(number).padEnd(2)} ${title}   ${colors.dim(formatSeconds(report.tookMs))}`,
    ...errors.flatMap((line) => wrap(printable(line), columns, indent)).map(colors.yellow),
    ...conversation.slice(0, -1).map((line) => indent + line),
    ...(last === '' ? [] : ending.filter(Boolean)),
    ...(hint === undefined ? [] : wrap(printable(hint), columns, `${indent}Hint: `)),
  ];
}
