/**
 * Writes a report as one HTML page: the points and a summary on one screen, then the items and the
 * scenarios, with their evidence folded away. The page loads nothing from other servers and
 * its Content-Security-Policy forbids scripts, so that no text of a submission can run even if it
 * became markup.
 */

import { type Content, html, type Markup } from '@hearsay/common/html';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { durationOf, formatPoints, type ItemOutcome } from '../grade/grade.js';
import type { Verdict } from '../judge/check.js';
import { countOf, protectionTexts, type ScenarioReport, verdictOfAll } from '../run/outcome.js';
import { truncate } from './event-text.js';
import { type GradeView, type ItemView, type Totals, warningsOf } from './grade-view.js';
import {
  gradedScenarioBlock,
  metBlock,
  outcomeBlock,
  sawCharactersMax,
  scenarioBlock,
  unmetOf,
  verdictBadge,
} from './page-scenario.js';
import { style } from './page-style.js';
import { summaryOf } from './page-summary.js';
import { pointsOfRun } from './scenario-lines.js';

const noScripts =
  "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

const readingNotes = html`<p class="soft">The lab, which is the test program, started your seeds and
peers again for each scenario. It relayed all their connections, so the addresses in the logs differ
from node to node. A name in brackets says which node an address belongs to. Click a time to see
the network at that moment; this needs the file network.html in the same folder as this page.</p>`;

/** The sections of a page, in their order. */
const sections = {
  fail: html`<h2>Not met</h2>`,
  part: html`<h2>Partly met</h2>`,
  unknown: html`<h2>Open</h2><p class="soft">The lab could not tell whether these are met.</p>`,
  inapplicable: html`<h2>Not applicable</h2>
<p class="soft">The situation that these are about never arose, so staff decides.</p>`,
  advice: html`<h2>Advice</h2><p class="soft">These improvements do not affect your points.</p>`,
  pass: html`<h2>Met</h2>`,
} as const;

type Section = keyof typeof sections;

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
  return pageOf(submission, [
    html`<header><div><p class="soft">${rubric}</p><h1>${submission}</h1></div>
<p class="total">${view.score === undefined ? html`<b>no grade</b> yet` : totalOf(view)}</p>
</header>`,
    barOf(
      scored.map((item) => ({
        verdict: item.verdict,
        weight: item.points,
        earnedShare: item.label === 'part' ? item.earned / item.points : undefined,
        id: idOf(item),
        title: `${item.title}: ${item.pointsText}`,
      })),
    ),
    html`<p class="sums">${
      open > 0 && html`<span class="unknown"><b>Open points are not lost:</b> staff decides.</span>`
    }${runText(reports)}</p>`,
    warningsBlock(reports),
    notGraded.length > 0
      ? html`<ol class="log">${notGraded.map((line) => html`<li>${line}</li>`)}</ol>`
      : summaryOf(view, linkOf),
    sectionsOf(
      items.toSorted((a, b) => b.lost + b.open - (a.lost + a.open)),
      sectionOf,
      blockOf,
    ),
    html`<h2>What happened</h2>${readingNotes}`,
    reports.map((report) => gradedScenarioBlock(report, view.costs, view.replay)),
  ]);
}

/** Points in large type. Open points are as large as earned ones, which are no mark yet. */
export function totalOf({ earned, open, possible }: Totals): Markup {
  const earnedText = html`<b>${formatPoints(earned)}</b>`;
  if (open === 0) return html`${earnedText} of ${formatPoints(possible)} points`;
  return html`${earnedText} earned <b class="fail">${formatPoints(possible - earned - open)}</b>
lost <b class="unknown">${formatPoints(open)}</b> open`;
}

/** The page of scenarios that were run without a rubric. */
export function runPage(name: string, reports: readonly ScenarioReport[]): string {
  const all = reports.flatMap(({ outcomes }) => outcomes);
  const count = (wanted: Verdict): number => countOf(all, wanted);
  const total =
    count('unknown') > 0
      ? html`<b>${count('pass')}</b> met <b class="unknown">${count('unknown')}</b> open`
      : html`<b>${count('pass')}</b> of ${pluralize(all.length, 'expectation')} met`;
  return pageOf(name, [
    html`<header><div><p class="soft">Scenarios</p><h1>${name}</h1></div>
<p class="total">${total}</p></header>`,
    barOf(
      reports.map(({ id, title, outcomes }) => ({
        verdict: verdictOfAll(outcomes),
        weight: outcomes.length,
        id,
        title,
      })),
    ),
    html`<p class="sums"><span class="pass"><b>${count('pass')}</b> met</span>
<span class="fail"><b>${count('fail')}</b> not met</span>
<span class="unknown"><b>${count('unknown')}</b> open</span>
${pointsOfRun(all).map((text) => html`<span>${text}</span>`)}
${runText(reports)}</p>`,
    warningsBlock(reports),
    sectionsOf(
      reports,
      ({ outcomes }) => verdictOfAll(outcomes),
      (report) => scenarioBlock(report, reports.length === 1),
    ),
    html`<h2>How to read this page</h2>${readingNotes}`,
  ]);
}

/** A whole page. @param styles its style sheet (default: that of the reports). */
export function pageOf(
  title: string,
  body: Content,
  styles: Content = style,
  policy = noScripts,
): string {
  const page = html`<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title><style>${styles}</style></head>
<body><main>
${body}
</main></body></html>
`;
  return page.text;
}

/**
 * A segment of the bar, which links to its item. A browser opens a closed item only if the target
 * is inside, so the item's body has the ID.
 */
interface BarSegment {
  readonly verdict: Verdict;
  readonly weight: number;
  /** Between 0 and 1, if only a part of the points is earned. */
  readonly earnedShare?: number | undefined;
  readonly id: string;
  readonly title: string;
}

function barOf(segments: readonly BarSegment[]): Markup {
  return html`<nav class="bar" aria-label="All parts">${segments.map(
    ({ verdict, weight, earnedShare, id, title }) =>
      html`<a class="${verdict}" style="flex:${weight} 1 0${partlyFilled(earnedShare)}"
 href="#${id}" title="${title}"
 aria-label="${title}"></a>`,
  )}</nav>`;
}

/** Two colours for a segment, as wide as its earned and lost points. */
function partlyFilled(earnedShare: number | undefined): Content {
  if (earnedShare === undefined) return undefined;
  const end = `${Math.round(100 * earnedShare)}%`;
  return `;background:linear-gradient(90deg,var(--pass) ${end},var(--fail) ${end})`;
}

/** When the scenarios ran, and the weakest protection that one of them had. */
function runText(reports: readonly ScenarioReport[]): Markup {
  const began = new Date(Math.min(...reports.map(({ beganWallMs }) => beganWallMs)));
  const time = reports.length > 0 && `${began.toISOString().slice(0, 16).replace('T', ' ')} UTC, `;
  const text = `${pluralize(reports.length, 'scenario')} in ${formatSeconds(durationOf(reports))}`;
  const used = (['limits', 'namespace'] as const).find((one) =>
    reports.some(({ protection }) => protection === one),
  );
  return html`<span class="soft">${time}${text}. ${used && protectionTexts[used]}</span>`;
}

function warningsBlock(reports: readonly ScenarioReport[]): Content {
  return warningsOf(reports).map((text) => html`<p class="sums unknown"><b>${text}</b></p>`);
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
  const unmetBlock = (outcome: ItemOutcome): Content => {
    const { scenario, saw, evidence } = outcome;
    const finding = JSON.stringify([outcome.verdict, saw, evidence]);
    const place = shownAt.get(finding);
    if (place === undefined) shownAt.set(finding, id);
    else if (place === id) return undefined;
    else return html`<p class="outcome">${outcome.expected} <a href="#${place}">See above.</a></p>`;
    const topic = outcome.verdict === 'fail' ? 'how to reproduce' : 'scenario';
    return outcomeBlock(outcome, scenario, {
      origin: html`<a href="#${scenario}">${topic} ${scenario}</a>`,
      done: replay.doneBefore(outcome, scenario),
      isFree: costs.isFree(scenario, outcome),
    });
  };
  const metLine = ({ expected, saw }: ItemOutcome): Markup =>
    html`<p class="outcome">${expected} <span
class="soft">${truncate(saw, sawCharactersMax)}</span></p>`;
  const note = staffNote && html`<small>${staffNote}</small>`;
  return html`<details class="${tone}">
<summary>${verdictBadge(tone, label)}<h3>${title}${note}</h3>
<span class="points">${pointsText}</span></summary>
<div class="body" id="${id}">
${unmetOf(outcomes).map(unmetBlock)}
${uncheckedNote && html`<p class="outcome">${uncheckedNote}</p>`}
${metBlock(outcomes, metLine)}
${item.id && html`<p class="soft">The id of this item is <code>${item.id}</code>.</p>`}
</div></details>
`;
}
