/**
 * Prints the progress of grading a class: what was found, a line for each graded submission, and on
 * a terminal a status line with the remaining time.
 */

import { basename, join, relative } from 'node:path';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { pluralize } from '@hearsay/common/pluralize';
import type { TerminalStyle } from '@hearsay/runtime/cli/colors';
import { clip } from '@hearsay/runtime/cli/printable';
import type { LineStream } from '@hearsay/runtime/cli/progress-line';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { typedPath } from '@hearsay/runtime/system/command-line';
import { hasGrade } from '../grade/grade.js';
import { formatPoints } from '../grade/points.js';
import { deductionNote } from '../report/grade-view.js';
import { classFiles } from './class-overview.js';
import { formatRoughly } from './duration-estimator.js';
import { type ClassRow, exposureWarnings } from './marks-table.js';
import type { PreparedSubmission } from './prepared-submission.js';
import { unknownJudge } from './saved-grading.js';
import { similarGroupLines } from './similar-hand-ins.js';
import { type StaffList, staffLists } from './staff-lists.js';

/** Erases the current line. */
const clearLine = '\r\u001b[K';

/** Prints permanent lines, and a status line below them. */
export class ClassProgress {
  private status = '';
  private readonly gradedStudents = new Set<string>();
  private pendingCount = 0;

  constructor(
    private readonly screen: LineStream,
    private readonly style: TerminalStyle,
  ) {}

  /** A submission has been unpacked and tried; `done` of `all` so far. */
  onPrepared(done: number, all: number): void {
    this.showStatus(`prepared ${done} of ${all}`);
  }

  onAllPrepared(plan: GradingPlan): void {
    this.pendingCount = plan.pending.length;
    this.showStatus('');
    this.print(preparationLines(plan, this.style));
  }

  /** A submission has started, or one of its scenarios has ended; `share` of it is done. */
  onProgress({ folderName }: PreparedSubmission, share: number, leftMs: number): void {
    const done = `${Math.round(share * 100)} % of ${folderName}`;
    this.showTurn(`${done} · about ${formatRoughly(leftMs)} left`);
  }

  /** A scenario is repeated to confirm the failures of these expectations. */
  onConfirming({ folderName }: PreparedSubmission, id: string, doubts: readonly string[]): void {
    this.showTurn(`${folderName}: confirming ${doubts.join(', ')} of ${id}`);
  }

  /** A submission has its grade, or the row says why it has none. */
  onGraded(row: ClassRow): void {
    this.gradedStudents.add(row.student);
    this.print([rowLine(row, this.style)]);
  }

  /** Prints the corrected marks of the submissions that did not have to run again. */
  printCorrected(rows: readonly ClassRow[]): void {
    const corrected = rows
      .filter(({ student }) => !this.gradedStudents.has(student))
      .filter(
        ({ items, deductions }) => deductions || items.some(({ isCorrected }) => isCorrected),
      );
    this.print(corrected.map((row) => rowLine(row, this.style)));
  }

  private showTurn(text: string): void {
    this.showStatus(`${this.gradedStudents.size + 1} of ${this.pendingCount} · ${text}`);
  }

  /** Prints permanent lines. */
  print(lines: readonly string[]): void {
    const status = this.status;
    this.showStatus('');
    this.screen.write(lines.map((line) => `${line}\n`).join(''));
    this.showStatus(status);
  }

  /** Replaces the status line; an empty text removes it. */
  showStatus(text: string): void {
    if (this.screen.isTTY !== true || (text === '' && this.status === '')) return;
    this.status = text;
    const { columns, colors } = this.style;
    // After a full line some terminals would start the next one.
    this.screen.write(clearLine + (text === '' ? '' : colors.dim(clip(text, columns - 1))));
  }
}

/** What was found before anything is graded. */
interface GradingPlan {
  readonly submissions: readonly PreparedSubmission[];
  /** The submissions that will be graded now. */
  readonly pending: readonly PreparedSubmission[];
  readonly leftMs: number;
  /** How long it takes if failures in every scenario have to be confirmed. */
  readonly longestMs: number;
  readonly judgeName: string;
}

function preparationLines(plan: GradingPlan, { colors }: TerminalStyle): string[] {
  const { submissions, pending, leftMs, longestMs } = plan;
  const notRunnable = (kind: string) =>
    submissions.flatMap(({ student, runnable }) =>
      runnable.ok || runnable.error.kind !== kind ? [] : [{ student, why: runnable.error.why }],
    );
  const withoutAdapter = notRunnable('no-adapter');
  const unreadable = notRunnable('unreadable');
  const notStarted = pending.flatMap(({ student, saved }) =>
    saved?.trouble ? [{ student, ...saved.trouble }] : [],
  );
  const done = submissions.length - pending.length - withoutAdapter.length - unreadable.length;
  const repeated = submissions.filter(({ otherAttempts }) => otherAttempts > 0);
  const unverified = submissions.filter(
    (one) => one.saved?.judge === unknownJudge && !pending.includes(one),
  );
  const block = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : ['', colors.yellow(title), ...lines];
  const older = submissions.filter(
    ({ saved, runnable }) =>
      saved?.graded !== undefined && runnable.ok && saved.judge !== runnable.value.judgeHash,
  );
  const longest =
    longestMs > leftMs ? `, or up to ${formatRoughly(longestMs)} to confirm failures` : '';
  const time = pending.length === 0 ? '' : `, in about ${formatRoughly(leftMs)}${longest}`;
  return [
    pluralize(submissions.length, 'submission'),
    ...block(
      'without an adapter: put NAME.yaml beside them, or name one for all with --adapter',
      withoutAdapter.map(({ student }) => `  ${escapeControlCharacters(student)}`),
    ),
    ...block(
      'cannot be read: these are not graded',
      unreadable.flatMap(({ student, why }) => indented(student, why.split('\n'))),
    ),
    ...block(
      'not started when they were tried: these come last, so there is time to correct their adapters',
      notStarted.flatMap(({ student, why, printed }) => indented(student, [why, ...printed])),
    ),
    ...block(
      'several attempts: the last one with a program counts',
      repeated.flatMap(({ student, uploads }) =>
        indented(
          student,
          uploads.map(({ path }) => basename(path)),
        ),
      ),
    ),
    ...block(
      'only file times show that these are unchanged: grade a newer attempt with --again NAME',
      unverified.map(({ student }) => `  ${escapeControlCharacters(student)}`),
    ),
    '',
    ...(done > 0 ? [`graded before: ${done}`] : []),
    ...(older.length > 0
      ? [`graded by another version of ${plan.judgeName}: ${older.length} (run again: --again all)`]
      : []),
    `to grade now: ${pending.length}${time}`,
  ];
}

function indented(student: string, [first = '', ...more]: readonly string[]): string[] {
  return [
    `  ${escapeControlCharacters(student)}: ${escapeControlCharacters(first)}`,
    ...more.map((line) => `    | ${escapeControlCharacters(line)}`),
  ];
}

/** A submission that has its grade, or the reason why it has none. */
function rowLine(
  { student, earned, open, possible, note, items, deductions = [] }: ClassRow,
  { colors }: TerminalStyle,
): string {
  // While points are open, `7 of 100` would read as a final mark.
  const unit = open > 0 ? 'earned' : `of ${formatPoints(possible)}`;
  const points = `${formatPoints(earned).padStart(5)} ${unit}`;
  const lost = `${formatPoints(possible - earned - open)} lost`;
  const isGraded = hasGrade({ items });
  const marks = isGraded ? points : 'no grade'.padStart(points.length);
  const rest = [
    ...(open > 0 && isGraded ? [lost, colors.yellow(`${formatPoints(open)} open`)] : []),
    ...(note === undefined ? [] : [colors.yellow(escapeControlCharacters(note))]),
    ...deductions.map(deductionNote),
  ];
  return [`${marks}  ${colors.bold(escapeControlCharacters(student))}`, ...rest].join(' · ');
}

/** What is said at the end: which hand-ins need a look, and where the marks are. */
export function closingLines(rows: readonly ClassRow[], out: string): string[] {
  const ungraded = ungradedCount(rows);
  const review = `${typedCommand('lab review')} ${typedPath(relative('', out) || '.')}`;
  const places = Object.values(classFiles).map((file) => relative('', join(out, file)));
  const similar = similarGroupLines(rows).map((line) => `  ${line}`);
  const needsReview = rows.some(({ open, late, outdated }) => open > 0 || late || outdated);
  return [
    ...staffLists(rows).flatMap(listLines),
    ...(similar.length > 0 ? ['nearly the same hand-ins (no points change):', ...similar] : []),
    ...(ungraded > 0 ? [`${pluralize(ungraded, 'submission')} without a grade`] : []),
    ...(needsReview ? [`to decide the open points: ${review}`] : []),
    ...exposureWarnings(rows),
    `marks: ${places.join(' · ')}`,
  ];
}

function listLines({ title, groups }: StaffList): string[] {
  const below = (lines: readonly string[]) => lines.map((line) => `  ${line}`);
  const all = groups.flatMap(({ title: cause, lines }) =>
    cause ? [cause, ...below(lines)] : lines,
  );
  return [`${title}:`, ...below(all)];
}

/** The number of submissions without a grade. */
export function ungradedCount(rows: readonly ClassRow[]): number {
  return rows.filter((row) => !hasGrade(row)).length;
}
