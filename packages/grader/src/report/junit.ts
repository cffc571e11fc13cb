/**
 * Writes scenarios as JUnit XML, which most CI systems display: a suite for each scenario, a case
 * for each expectation. GitLab and Jenkins group the cases by `classname`, list the `message`s, and
 * show the text of a failure; Jenkins also shows the `system-out`. An expectation that is open, or
 * that is not met but costs no points, is `skipped`, with its reason. The decisions of staff are a
 * suite of their own, since they can cost points although every expectation is met.
 */

import { html, type Markup } from '@hearsay/common/html';
import { durationOf } from '../grade/grade.js';
import { countOf, type Outcome, type ScenarioReport } from '../run/outcome.js';
import type { Verdict } from '../run/verdict.js';
import { findingLines, formatEvent, linesOf, truncate } from './event-text.js';
import type { GradeView, ItemView } from './grade-view.js';
import { errorLines } from './program-faults.js';

/** Characters of a message, which CI systems show in one line. */
const messageCharactersMax = 200;

interface TestCase {
  readonly name: string;
  /** What CI systems count it as; `unknown` is skipped. */
  readonly verdict: Verdict;
  readonly message: string;
  /** The text of a failure. */
  readonly lines: readonly string[];
  readonly output: readonly string[];
}

/** The XML document. @param name of the whole run. */
export function junitXml(
  name: string,
  reports: readonly ScenarioReport[],
  { costs, replay, items = [], deductionItems = [] }: Partial<GradeView> = {},
): string {
  const caseOf = (report: ScenarioReport, outcome: Outcome): TestCase => {
    const { id } = report;
    const { name, verdict, saw, evidence } = outcome;
    const isFree = verdict === 'fail' && costs?.isFree(id, outcome);
    // A grade leaves some failures open, such as those that a crash has caused.
    const graded = items
      .flatMap(({ outcomes }) => outcomes)
      .filter((one) => one.scenario === id && one.name === name);
    const open = graded.every((one) => one.verdict === 'unknown') ? graded[0] : undefined;
    return {
      name,
      verdict: isFree || open ? 'unknown' : verdict,
      message: isFree ? `not met, but costs no points: ${saw}` : (open?.saw ?? saw),
      lines: [...errorLines([report]), ...findingLines(outcome, replay?.doneBefore(outcome, id))],
      output: verdict === 'pass' ? [] : evidence.map(formatEvent),
    };
  };
  const cases = reports.map((report) => report.outcomes.map((one) => caseOf(report, one)));
  const decided = [...items, ...deductionItems]
    .filter(({ staffNote, isMarkedByStaff }) => staffNote !== undefined || isMarkedByStaff)
    .map(decisionCase);
  const suites = reports.map((report, index) => suiteOf(report.id, cases[index] ?? [], report));
  return html`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="${name}" ${totalsOf([...cases.flat(), ...decided], durationOf(reports))}>
${suites}${decided.length > 0 && suiteOf('staff', decided)}</testsuites>
`.text;
}

function decisionCase({ title, verdict, pointsText, staffNote, explanation }: ItemView): TestCase {
  const message = `${staffNote ?? explanation} (${pointsText})`;
  const lines = [message];
  return { name: title, verdict, message, lines, output: verdict === 'pass' ? lines : [] };
}

function totalsOf(cases: readonly TestCase[], tookMs = 0): Markup {
  return html`tests="${cases.length}" failures="${countOf(cases, 'fail')}" errors="0"
 skipped="${countOf(cases, 'unknown')}" time="${(tookMs / 1_000).toFixed(3)}"`;
}

function suiteOf(id: string, cases: readonly TestCase[], report?: ScenarioReport): Markup {
  const began = report && new Date(report.beganWallMs).toISOString().slice(0, -1);
  const notes = (report?.notes ?? []).map((note) => html`<property name="note" value="${note}"/>`);
  // The schema that Jenkins checks puts `system-out` last.
  const blocks = cases.map(({ name, verdict, lines, output, message }) => {
    const why = html`message="${truncate(message, messageCharactersMax)}"`;
    return html`<testcase classname="${id}" name="${name}">${[
      verdict === 'fail' && html`<failure ${why}>${linesOf(lines)}</failure>`,
      verdict === 'unknown' && html`<skipped ${why}/>`,
      output.length > 0 && html`<system-out>${linesOf(output)}</system-out>`,
    ]}</testcase>\n`;
  });
  const errors = report ? errorLines([report]) : [];
  if (errors.length > 0) blocks.push(html`<system-err>${linesOf(errors)}</system-err>\n`);
  const timestamp = began && html`\n timestamp="${began}"`;
  return html`<testsuite name="${id}" ${totalsOf(cases, report?.tookMs)}${timestamp}>
${notes.length > 0 && html`<properties>${notes}</properties>\n`}${blocks}</testsuite>\n`;
}
