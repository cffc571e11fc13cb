/**
 * The terminal output of scenarios: a line for each scenario and its expectations, then each
 * failure with what was expected, what was seen and the evidence. On a terminal the lines fit its
 * width; in a pipe they are not wrapped or coloured, so that they can be searched.
 */

import { relative } from 'node:path';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { Colors, TerminalStyle } from '@hearsay/runtime/cli/colors';
import { clip, printable, widthOf } from '@hearsay/runtime/cli/printable';
import { wrap } from '@hearsay/runtime/cli/wrap';
import { sumOf } from '../grade/points.js';
import { isOverloaded } from '../run/host-load.js';
import {
  countOf,
  isSkipped,
  type Outcome,
  type ScenarioReport,
  verdictOfTested,
  wasNeverChecked,
} from '../run/outcome.js';
import type { Verdict } from '../run/verdict.js';
import { formatEvent, truncate } from './event-text.js';
import { pointsText } from './grade-view.js';
import { errorGroups, faultLines } from './program-faults.js';

/** A verdict in four letters. */
export const verdictLabels = { pass: 'PASS', fail: 'FAIL', unknown: 'OPEN' } as const;

/** Characters of an evidence line on the terminal; the report has the whole line. */
const evidenceCharactersMax = 400;

/** Colours a text by a verdict. */
export function colorize(text: string, verdict: Verdict, colors: Colors): string {
  return { pass: colors.green, fail: colors.red, unknown: colors.yellow }[verdict](text);
}

function labelOf(outcomes: readonly Outcome[], colors: Colors): string {
  const verdict = verdictOfTested(outcomes);
  const areSkipped = outcomes.length > 0 && outcomes.every(isSkipped);
  return colorize(areSkipped ? 'SKIP' : verdictLabels[verdict], verdict, colors);
}

/** A scenario that has just ended: its name, and its expectations grouped by verdict. */
export function scenarioLines(
  report: ScenarioReport,
  { columns, colors }: TerminalStyle,
): string[] {
  const { id, title, outcomes, notes, tookMs } = report;
  const verdict = verdictOfTested(outcomes);
  const time = `  ${formatSeconds(tookMs)}`;
  const head = `${verdictLabels[verdict]}  ${id}`;
  const about = clip(`  ${title}`, Math.max(0, columns - widthOf(head) - time.length));
  const passed = outcomes.filter((outcome) => outcome.verdict === 'pass');
  const others = outcomes.filter((outcome) => outcome.verdict !== 'pass');
  const below = (text: string, first: string): string[] => wrap(printable(text), columns, first);
  const namesOf = (some: readonly Outcome[]) => some.map(({ name }) => name).join(', ');
  // Results with the same sentence, as of a program that did not start, share one line.
  const byReason = [...Map.groupBy(others, ({ verdict, saw }) => `${verdict} ${saw}`).values()];
  return [
    `${labelOf(outcomes, colors)}  ${colors.bold(id)}${about}${colors.dim(time)}`,
    ...errorGroups([report])
      .groups.flatMap(({ head }) => below(head, '      error: '))
      .map(colors.red),
    ...(passed.length === 0 ? [] : below(namesOf(passed), '      met: ')).map(colors.dim),
    ...byReason.flatMap((group) => {
      const { saw } = group[0] as Outcome;
      const [first = '', ...more] = below(`${namesOf(group)}: ${saw}`, ' '.repeat(12));
      return [`      ${labelOf(group, colors)}  ${first.trimStart()}`, ...more];
    }),
    ...notes
      .filter((note) => !others.some(({ saw }) => saw === note))
      .flatMap((note) => below(note, '      note: '))
      .map(colors.dim),
  ];
}

/** The program's own errors and its missing parts, after an empty line. */
export function programFaultLines(
  reports: readonly ScenarioReport[],
  { columns, colors }: TerminalStyle,
): string[] {
  const lines = faultLines(reports).flatMap((line) =>
    wrap(printable(line.trimStart()), columns, /^ */.exec(line)?.[0]),
  );
  return lines.length === 0 ? [] : ['', ...lines.map(colors.red)];
}

/**
 * All expectations that were not met or are open, failures first, each with its evidence.
 * {@link scenarioLines} has said why others were never checked.
 */
export function failureLines(reports: readonly ScenarioReport[], style: TerminalStyle): string[] {
  return (['fail', 'unknown'] as const).flatMap((verdict) =>
    reports.flatMap((report) =>
      report.outcomes
        .filter((outcome) => outcome.verdict === verdict && !wasNeverChecked(report, outcome))
        .filter((outcome) => !isSkipped(outcome))
        .flatMap((outcome) => ['', ...detailLines(report, outcome, style)]),
    ),
  );
}

function detailLines(report: ScenarioReport, outcome: Outcome, style: TerminalStyle): string[] {
  const { columns, colors } = style;
  const { verdict, name, rule, expected, saw, evidence } = outcome;
  // If an overload has left a failure open, the sentence says so already.
  const isBusy =
    verdict === 'unknown' && isOverloaded(report.strain) && !saw.includes('too busy to tell');
  const title = `${report.id}/${name}${rule === undefined ? '' : ` (${rule})`}`;
  const [first = '', ...more] = wrap(title, columns, '      ');
  const events = evidence.map((event) => truncate(formatEvent(event), evidenceCharactersMax));
  const hasLogLine = evidence.some(({ kind }) => kind === 'logged');
  return [
    `${labelOf([outcome], colors)}  ${colors.bold(first.trimStart())}`,
    ...more.map(colors.bold),
    ...wrap(printable(expected), columns, '  expected  '),
    ...wrap(printable(saw), columns, '  saw       '),
    ...(isBusy ? wrap('the machine was too busy to tell', columns, '  besides   ') : []),
    ...(hasLogLine ? wrap(relative('', report.folder), columns, '  logs in   ') : []),
    ...events.flatMap((event, index) =>
      wrap(printable(event), columns, index === 0 ? '  evidence  ' : '            '),
    ),
  ];
}

/** The end of a run: how many expectations were met, and how long it took. */
export function summaryLines(
  reports: readonly ScenarioReport[],
  tookMs: number,
  { columns, colors }: TerminalStyle,
): string[] {
  const outcomes = reports.flatMap((report) => report.outcomes);
  const tested = outcomes.filter((outcome) => !isSkipped(outcome));
  const skipped = outcomes.length - tested.length;
  const count = (wanted: Verdict): number => countOf(tested, wanted);
  const parts = [
    `${count('pass')} of ${pluralize(outcomes.length, 'expectation')} met`,
    ...pointsOfRun(outcomes),
    ...(count('fail') === 0 ? [] : [`${count('fail')} failed`]),
    ...(count('unknown') === 0 ? [] : [`${count('unknown')} open`]),
    ...(skipped === 0 ? [] : [`${skipped} skipped`]),
    pluralize(reports.length, 'scenario'),
    formatSeconds(tookMs),
  ];
  const lines = wrap(parts.join(' · '), columns);
  return lines.map((line) => colorize(line, verdictOfTested(outcomes), colors));
}

/** `21 of 24 points`; nothing if each expectation is worth one point, as that repeats the count. */
export function pointsOfRun(outcomes: readonly Outcome[]): string[] {
  if (outcomes.every(({ points }) => points === 1)) return [];
  const sum = (wanted: Verdict) =>
    sumOf(outcomes, ({ verdict, points }) => (verdict === wanted ? points : 0));
  const possible = sumOf(outcomes, ({ points }) => points);
  return [pointsText({ earned: sum('pass'), open: sum('unknown'), possible })];
}
