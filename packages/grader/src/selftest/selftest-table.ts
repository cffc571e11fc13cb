/**
 * The table of the self-test: each variation, its difference, and the items that it lost. As text
 * for a terminal, and as Markdown for docs/GRADING.md.
 */

import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { printable } from '@hearsay/runtime/cli/printable';
import { type Columns, formatTable } from '@hearsay/runtime/cli/text-table';
import { failureLines } from '../report/scenario-lines.js';
import type { VariationResult } from './selftest.js';
import { fairnessOf, type SubmissionResult } from './submission-selftest.js';

/** The table for a terminal. */
export function selftestTable(
  results: readonly VariationResult[],
  { columns: width, colors }: TerminalStyle,
): string[] {
  const columns: Columns<VariationResult> = {
    verdict: [['', ({ isAsPromised }) => (isAsPromised ? 'good' : 'NOT GOOD')]],
    submission: [['submission', ({ variation }) => variation.name]],
    points: [['points', ({ earned }) => String(earned), 'right']],
    lost: [['lost', ({ lost }) => lost.map(printable).join(' | ') || '-']],
  };
  return formatTable(results, columns, '', width, (cell, name, row) => {
    if (row < 0) return colors.dim(cell);
    if (name !== 'verdict') return cell;
    return results[row]?.isAsPromised ? colors.green(cell) : colors.red(cell);
  }).map((line) => line.trimEnd());
}

/** All differences from what was expected, with the evidence. */
export function selftestFailures(
  results: readonly VariationResult[],
  style: TerminalStyle,
): string[] {
  return results
    .filter(({ isAsPromised }) => !isAsPromised)
    .flatMap(({ variation, lost, open, reports }) => {
      const missed = variation.loses.filter((item) => !lost.includes(item));
      const extra = lost.filter((item) => !variation.loses.includes(item));
      return [
        '',
        style.colors.bold(`${variation.name}: ${variation.about}`),
        ...missed.map((item) => `  should have lost, but did not: ${item}`),
        ...extra.map((item) => `  lost, but should not have: ${item}`),
        ...open.map((item) => `  open: ${item}`),
        ...new Set(
          reports.flatMap(({ notes }) => notes.map((note) => `  note: ${printable(note)}`)),
        ),
        ...failureLines(reports, style),
      ];
    });
}

/** The table as Markdown. */
export function selftestMarkdown(results: readonly VariationResult[]): string[] {
  const rows = results.map(
    ({ variation: { name, about }, lost, earned }) =>
      `| ${name} | ${about} | ${lost.join('; ') || 'nothing'} | ${earned} |`,
  );
  return [
    '| submission | what is different | loses | points |',
    '| --- | --- | --- | ---: |',
    ...rows,
  ];
}

/** Each submission with what the grader got wrong. */
export function submissionTable(results: readonly SubmissionResult[]): string[] {
  const rows = results.map(({ name, language, defects, missed, accused, earned, openPoints }) => {
    const found = `${defects.length - missed.length} of ${defects.length}`;
    return [name, language, found, accused.length, openPoints, earned].join(' | ');
  });
  return [
    'submission | language | defects found | false accusations | open points | earned',
    '--- | --- | --- | ---: | ---: | ---:',
    ...rows,
  ].map((row) => `| ${row} |`);
}

/** The figures of all submissions together, and the details of each mistake. */
export function submissionLines(
  results: readonly SubmissionResult[],
  style: TerminalStyle,
): string[] {
  const { accusations, found, defects, openPoints, possible } = fairnessOf(results);
  const mistakes = results.flatMap(({ name, problem, accused, missed, open, reports }) => {
    const all = [
      ...(problem === undefined ? [] : [`  no adapter: ${printable(problem)}`]),
      ...accused.map((item) => `  falsely accused: ${item}`),
      ...missed.map((what) => `  not found: ${what}`),
      ...open.map((item) => `  open: ${item}`),
    ];
    if (all.length === 0) return [];
    return ['', style.colors.bold(name), ...all, ...failureLines(reports, style)];
  });
  return [
    ...mistakes,
    '',
    `false accusations: ${accusations}`,
    `defects found: ${found} of ${defects}`,
    `open points: ${openPoints} of ${possible}`,
  ];
}
