/**
 * Writes a report as one HTML page: the points and a summary on one screen, then the items and the
 * scenarios, with their evidence folded away.
 */

import { type Content, html, type Markup } from '@hearsay/common/html';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { durationOf, type ItemOutcome } from '../grade/grade.js';
import { countOf, isStage, type ScenarioReport, verdictOfAll } from '../run/outcome.js';
import type { Verdict } from '../run/verdict.js';
import { sawCharactersMax, truncate } from './event-text.js';
import { type GradeView, type ItemView, verdictWords } from './grade-view.js';
import { faultBoxes, pageOf, totalOf } from './page-parts.js';
import {
  gradedScenarioBlock,
  outcomeBlock,
  outcomeBlocks,
  scenarioBlock,
} from './page-scenario.js';
import { summaryOf } from './page-summary.js';
import { conditionsOf, warningsOf } from './run-notes.js';
import { pointsOfRun } from './scenario-lines.js';

const readingNotes = html`<p class="soft">The grader, which is the test program, started your seeds
and peers again for each scenario. It relayed all their connections, so the addresses in the logs
differ from node to node. A name in brackets says which node an address belongs to, and the node
"lab" is the grader itself. Click a time to see the network at that moment; this needs the file
network.html in the same folder as this page.</p>`;

/** The sections of a page, in their order. */
const sections = {
  fail: html`<h2>Not met</h2>`,
  part: html`<h2>Partly met</h2>`,
  unknown: html`<h2>Open</h2><p class="soft">The grader could not tell whether these are met.</p>`,
  inapplicable: html`<h2>Not applicable</h2>
<p class="soft">The situation that these are about never arose, so staff decides.</p>`,
  unmarked: html`<h2>Not marked yet</h2><p class="soft">Staff marks these items by hand.</p>`,
  advice: html`<h2>Advice</h2><p class="soft">These improvements do not affect your points.</p>`,
  pass: html`<h2>Met</h2>`,
} as const;

type Section = ItemView['label'] | 'advice';

/** Sorts items or scenarios into the sections, and leaves out the sections that stay empty. */
function sectionsOf<T>(
  all: readonly T[],
  sectionOf: (one: T) => Section,
  blockOf: (one: T) => Markup,
): Content {
  return Object.entries(sections).map(([section, heading]) => {
    const blocks = all.filter((one) => sectionOf(one) === section).map(blockOf);
    return blocks.length > 0 && [heading, blocks];
  });
}

/** The page of a graded submission. */
export function gradePage(view: GradeView): string {
  const { submission, rubric, open, items, scored, reports, notGraded } = view;
  const idOf = (item: ItemView): string => `item-${items.indexOf(item) + 1}`;
  const linkOf = (item: ItemView): Markup => html`<a href="#${idOf(item)}">${item.title}</a>`;
  const shownAt = new Map<string, string>();
  const blockOf = (item: ItemView): Markup => itemBlock(item, idOf(item), view, shownAt);
  const total = view.score === undefined ? html`<b>no grade</b> yet` : totalOf(view);
  const segments = scored.map((item) => {
    const { verdict, label, earned, points, title, pointsText } = item;
    const end = `${Math.round((100 * earned) / points)}%`;
    const colors = `;background:linear-gradient(90deg,var(--pass) ${end},var(--fail) ${end})`;
    const style = `flex:${points} 1 0${label === 'part' ? colors : ''}`;
    return segmentOf(verdict, style, idOf(item), `${title}: ${pointsText}`);
  });
  const openNote = html`<span class="unknown"><b>Open points are not lost:</b>
staff decides.</span>`;
  const byCost = items.toSorted((a, b) => b.lost + b.open - (a.lost + a.open));
  return pageOf({ kind: rubric, title: submission, total }, [
    overviewOf(segments, open > 0 && openNote, reports),
    view.deductionItems.map(({ staffNote }) => html`<p class="sums fail"><b>${staffNote}</b></p>`),
    notGraded.length > 0
      ? html`<ol class="log">${notGraded.map((line) => html`<li>${line}</li>`)}</ol>`
      : summaryOf(view, linkOf),
    sectionsOf(byCost, sectionOf, blockOf),
    html`<h2>What happened</h2>${!reports.some(isStage) && readingNotes}`,
    reports.map((report) => gradedScenarioBlock(report, view)),
  ]);
}

/** The page of scenarios that were run without a rubric. */
export function runPage(title: string, reports: readonly ScenarioReport[]): string {
  const all = reports.flatMap(({ outcomes }) => outcomes);
  const [met, open] = [countOf(all, 'pass'), countOf(all, 'unknown')];
  const total =
    open > 0
      ? html`<b>${met}</b> met <b class="unknown">${open}</b> open`
      : html`<b>${met}</b> of ${pluralize(all.length, 'expectation')} met`;
  const verdictOf = ({ outcomes }: ScenarioReport) => verdictOfAll(outcomes);
  const segments = reports.map((one) =>
    segmentOf(verdictOf(one), `flex:${one.outcomes.length} 1 0`, one.id, one.title),
  );
  const counts = (['pass', 'fail', 'unknown'] as const).map(
    (one) => html`<span class="${one}"><b>${countOf(all, one)}</b> ${verdictWords[one]}</span> `,
  );
  const points = pointsOfRun(all).map((text) => html`<span>${text}</span>`);
  return pageOf({ kind: 'Scenarios', title, total }, [
    overviewOf(segments, [counts, points], reports),
    sectionsOf(reports, verdictOf, (report) => scenarioBlock(report, reports.length === 1)),
    html`<h2>How to read this page</h2>${readingNotes}`,
  ]);
}

/**
 * A segment of the bar, which links to its item. A browser opens a closed item only if the target
 * is inside, so the item's body has the ID.
 */
function segmentOf(verdict: Verdict, style: string, id: string, title: string): Markup {
  return html`<a class="${verdict}" style="${style}" href="#${id}" title="${title}"
 aria-label="${title}"></a>`;
}

/** The bar and its sums, when and how the scenarios ran, the warnings and the program's errors. */
function overviewOf(segments: Content, sums: Content, reports: readonly ScenarioReport[]): Markup {
  const began = new Date(Math.min(...reports.map(({ beganWallMs }) => beganWallMs)));
  const time = reports.length > 0 && `${began.toISOString().slice(0, 16).replace('T', ' ')} UTC, `;
  const count = pluralize(reports.length, reports.some(isStage) ? 'stage' : 'scenario');
  const text = `${count} in ${formatSeconds(durationOf(reports))}`;
  const conditions = conditionsOf(reports).join(' ');
  return html`<nav class="bar" aria-label="All parts">${segments}</nav>
<p class="sums">${sums} <span class="soft">${time}${text}. ${conditions}</span></p>
${warningsOf(reports).map((warning) => html`<p class="sums unknown"><b>${warning}</b></p>`)}
${faultBoxes(reports)}`;
}

function sectionOf({ points, label }: ItemView): Section {
  return points === 0 && label !== 'pass' ? 'advice' : label;
}

/** @param shownAt the ID of the item that shows a finding; later items only link to it. */
function itemBlock(
  item: ItemView,
  id: string,
  { replay, costs }: GradeView,
  shownAt: Map<string, string>,
): Markup {
  const { title, label, verdict, pointsText, staffNote, uncheckedNote, outcomes } = item;
  const tone = sectionOf(item) === 'advice' ? 'advice' : verdict;
  const blockOf = (outcome: ItemOutcome): Content => {
    const { scenario, expected, saw, evidence } = outcome;
    const brief = (rest: Markup) => html`<p class="outcome">${expected} ${rest}</p>`;
    if (outcome.verdict === 'pass')
      return brief(html`<span class="soft">${truncate(saw, sawCharactersMax)}</span>`);
    const finding = JSON.stringify([outcome.verdict, saw, evidence, outcome.conversation]);
    const place = shownAt.get(finding);
    if (place !== undefined) return place !== id && brief(html`<a href="#${place}">See above.</a>`);
    shownAt.set(finding, id);
    const topic = outcome.verdict === 'fail' ? 'how to reproduce' : 'scenario';
    return outcomeBlock(outcome, scenario, {
      origin: html`<a href="#${scenario}">${topic} ${scenario}</a>`,
      done: replay?.doneBefore(outcome, scenario),
      isFree: costs.isFree(scenario, outcome),
    });
  };
  const note = staffNote && html`<small>${staffNote}</small>`;
  return html`<details class="${tone}">
<summary><span class="sign ${tone}">${verdictWords[label]}</span><h3>${title}${note}</h3>
<span class="points">${pointsText}</span></summary>
<div class="body" id="${id}">
${outcomeBlocks(outcomes, blockOf)}
${uncheckedNote && html`<p class="outcome">${uncheckedNote}</p>`}
${item.id && html`<p class="soft">The id of this item is <code>${item.id}</code>.</p>`}
</div></details>
`;
}
