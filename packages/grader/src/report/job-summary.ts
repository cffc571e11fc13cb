/**
 * Writes a grade as Markdown for the page that GitHub Actions shows of each run. GitHub names a
 * file for it in the variable `GITHUB_STEP_SUMMARY`.
 */

import { appendFileSync } from 'node:fs';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { truncate } from './event-text.js';
import { type GradeView, type ItemView, openNotes, verdictWords } from './grade-view.js';
import { faultLines } from './program-faults.js';
import { runNotes } from './run-notes.js';

/** A summary has room for 1 MiB. */
const lineCharactersMax = 500;

const emphasis: Partial<Record<ItemView['label'], string>> = { fail: '**', unknown: '*' };

/** The Markdown text: the points of each item, then the explanations. */
export function jobSummary(view: GradeView): string {
  const { submission, rubric, scoreText, open, notGraded } = view;
  const items = [...view.items, ...view.deductionItems];
  const rows = items.map(({ pointsText, label, title }) => {
    const mark = emphasis[label] ?? '';
    return `| ${pointsText} | ${mark}${verdictWords[label]}${mark} | ${markdownText(title)} |`;
  });
  // Without a grade, each item would repeat why the program does not start.
  const explained = items.filter((item) =>
    notGraded.length > 0 ? item.staffNote : item.explanation,
  );
  const parts = [
    `## ${markdownText(submission)}: ${scoreText}`,
    markdownText(rubric),
    ...[faultLines(view.reports), notGraded].filter((lines) => lines.length > 0).map(markdownBlock),
    ...runNotes(view.reports).map(markdownText),
    ...openNotes(open),
    ['| points | | requirement |', '| ---: | --- | --- |', ...rows].join('\n'),
    ...explained.map(detailsOf),
  ];
  return `${parts.join('\n\n')}\n`;
}

function detailsOf({ title, explanation, staffNote }: ItemView): string {
  const lines = explanation
    .split('\n')
    .map((line) => (line === staffNote ? line : truncate(line, lineCharactersMax)));
  return `### ${markdownText(title)}\n\n${markdownBlock(lines)}`;
}

/** Appends the summary if this is a step of GitHub Actions. Returns an error, if there is one. */
export function writeJobSummary(
  view: GradeView,
  { GITHUB_STEP_SUMMARY: file }: NodeJS.ProcessEnv,
): string | undefined {
  if (file === undefined || file === '') return undefined;
  try {
    appendFileSync(file, jobSummary(view));
    return undefined;
  } catch (error) {
    return `the job summary could not be written: ${(error as Error).message}`;
  }
}

/** Characters with a meaning in Markdown or HTML, also inside a line. */
const specialPattern = /[\\`*_~[\]<>&|!#@$:]|(?<=www)\./gi;

/**
 * Escapes text from outside for a line or a cell, so that no markup, link or mention comes from it.
 * GitHub reads no markup from character references.
 */
function markdownText(text: string): string {
  return escapeControlCharacters(text).replace(
    specialPattern,
    (character) => `&#${character.charCodeAt(0)};`,
  );
}

/** Lines as they are, in a block of code whose fence none of them can end. */
function markdownBlock(lines: readonly string[]): string {
  const plain = lines.map(escapeControlCharacters);
  const runs = plain.flatMap((line) => line.match(/`+/g) ?? []);
  const fence = '`'.repeat(Math.max(3, ...runs.map((run) => run.length + 1)));
  return [`${fence}text`, ...plain, fence].join('\n');
}
