/**
 * Writes scenarios as JUnit XML, which most CI systems display: a suite for each scenario, a case
 * for each expectation. GitLab and Jenkins group the cases by `classname`, list the `message`s, and
 * show the text of a failure; Jenkins also shows the `system-out`. An expectation that is open, or
 * that is not met but costs no points, is `skipped`, with its reason. The decisions of staff are a
 * suite of their own, since they can cost points although every expectation is met.
 */

import { html, type Markup } from '@hearsay/common/html';
import { durationOf } from '../grade/grade.js';
import type { Verdict } from '../judge/check.js';
import { countOf, type Outcome, type ScenarioReport } from '../run/outcome.js';
import { formatEvent, linesOf, truncate } from './event-text.js';
import type { GradeView, ItemView } from './grade-view.js';

/** Characters of a message, which CI systems show in one line. */
const messageCharactersMax = 200;

/** The XML document. @param name of the whole run. */
export function junitXml(
  name: string,
  reports: readonly ScenarioReport[],
  { costs, replay, items = [] }: Partial<GradeView> = {},
): string {
  const suites = reports.map((report) => ({
    report,
    cases: report.outcomes.map((outcome): TestCase => {
      const isFree = costs?.isFree(report.id, outcome) === true;
      const result = isFree ? 'unknown' : outcome.verdict;
      const done = result === 'fail' ? replay?.doneBefore(outcome, report.id) : undefined;
      return { outcome, isFree, verdict: result, done };
    }),
  }));
  const decided = items.filter(({ staffNote }) => staffNote !== undefined);
  const counts = countsOf([...suites.flatMap(({ cases }) => cases), ...decided]);
  return html`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="${name}" ${counts} time="${secondsOf(durationOf(reports))}">
${suites.map(({ report, cases }) => suiteOf(report, cases))}${staffSuite(decided)}</testsuites>
`.text;
}

interface TestCase {
  readonly outcome: Outcome;
  readonly isFree: boolean;
  /** What CI systems count it as; `unknown` is skipped. */
  readonly verdict: Verdict;
  /** What the lab had done before a failure. */
  readonly done: string | undefined;
}

function secondsOf(ms: number): string {
  return (ms / 1_000).toFixed(3);
}

function countsOf(cases: readonly { readonly verdict: Verdict }[]): Markup {
  return html`tests="${cases.length}" failures="${countOf(cases, 'fail')}" errors="0"
 skipped="${countOf(cases, 'unknown')}"`;
}

function suiteOf(report: ScenarioReport, cases: readonly TestCase[]): Markup {
  const { id, notes, tookMs, beganWallMs } = report;
  const began = new Date(beganWallMs).toISOString().slice(0, -1);
  return html`<testsuite name="${id}" ${countsOf(cases)} time="${secondsOf(tookMs)}"
 timestamp="${began}">
${
  notes.length > 0 &&
  html`<properties>${notes.map(
    (note) => html`<property name="note" value="${note}"/>`,
  )}</properties>
`
}${cases.map((one) => caseOf(id, one))}</testsuite>
`;
}

function staffSuite(decided: readonly ItemView[]): Markup | undefined {
  if (decided.length === 0) return undefined;
  const cases = decided.map(({ title, verdict, pointsText, staffNote }) => {
    const text = `${staffNote} (${pointsText})`;
    const message = truncate(text, messageCharactersMax);
    return html`<testcase classname="staff" name="${title}">${
      verdict === 'pass'
        ? html`<system-out>${text}</system-out>`
        : html`<failure message="${message}">${text}</failure>`
    }</testcase>
`;
  });
  return html`<testsuite name="staff" ${countsOf(decided)} time="0.000">
${cases}</testsuite>
`;
}

/** The schema that Jenkins checks puts `system-out` last. */
function caseOf(id: string, { outcome, isFree, verdict: result, done }: TestCase): Markup {
  const { name, verdict, expected, saw, evidence } = outcome;
  const why = isFree && verdict === 'fail' ? `not met, but costs no points: ${saw}` : saw;
  const message = truncate(why, messageCharactersMax);
  const before = done === undefined ? [] : [`done: ${done}`];
  const lines = [...before, `expected: ${expected}`, `saw: ${saw}`];
  return html`<testcase classname="${id}" name="${name}">${
    result === 'fail' && html`<failure message="${message}">${linesOf(lines)}</failure>`
  }${result === 'unknown' && html`<skipped message="${message}"/>`}${
    verdict !== 'pass' &&
    evidence.length > 0 &&
    html`<system-out>${linesOf(evidence.map(formatEvent))}</system-out>`
  }</testcase>
`;
}
