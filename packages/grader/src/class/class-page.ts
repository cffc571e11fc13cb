/**
 * The page of a class, for staff: the distribution of points, the items that cost the most, and all
 * students with links to their reports.
 */

import { meanOf, medianOf } from '@hearsay/common/averages';
import { type Content, html, Markup } from '@hearsay/common/html';
import { pluralize } from '@hearsay/common/pluralize';
import { hasGrade, type Points } from '../grade/grade.js';
import { formatPoints, sumOf } from '../grade/points.js';
import type { RubricItem } from '../grade/rubric.js';
import { linesOf } from '../report/event-text.js';
import { deductionNote } from '../report/grade-view.js';
import { fold, pageOf, totalOf } from '../report/page-parts.js';
import { type ClassRow, classRulingHint, exposureWarnings } from './marks-table.js';
import { similarGroupLines } from './similar-hand-ins.js';
import { type StaffList, staffLists } from './staff-lists.js';

/** Bars of the histogram of points. */
const barCount = 10;
const costlyItemsMax = 8;

const classStyle = new Markup(`
.fall { display: flex; gap: 4px; align-items: flex-end; height: 180px; margin: 20px 0 4px; }
.fall li { flex: 1 1 0; text-align: center; font-size: 13px; color: var(--soft); }
.fall i { display: block; background: var(--peer); border-radius: 4px 4px 0 0; margin: 2px 0 4px;
  min-height: 1px; }
.sums, .costs, .similar { margin-top: 10px; }
.similar li { padding: 8px 0; border-top: 1px solid var(--line); overflow-wrap: anywhere; }
.costs li { display: grid; grid-template-columns: minmax(0, 1fr) 200px 120px; gap: 4px 16px;
  padding: 8px 0; border-top: 1px solid var(--line); align-items: center; }
.costs code { display: block; width: fit-content; font-size: 13px; }
.costs li > :last-child, table .number { text-align: right; font-variant-numeric: tabular-nums; }
.bar { gap: 2px; height: 12px; min-width: 120px; margin: 0; }
table { width: 100%; border-collapse: collapse; margin-top: 12px; }
th { text-align: left; font-weight: 500; color: var(--soft); font-size: 14px; }
th, td { padding: 7px 18px 7px 0; border-bottom: 1px solid var(--line); vertical-align: baseline; }
td { overflow-wrap: anywhere; }
td.number { white-space: nowrap; }
td:nth-child(3) { width: 40%; }
@media (max-width: 800px) {
  .fall { height: auto; }
  .fall span { writing-mode: vertical-rl; height: 90px; }
}
@media (max-width: 560px) {
  .costs li { grid-template-columns: minmax(0, 1fr) auto; }
  .costs .bar { grid-row: 2; grid-column: 1 / 3; }
}
`);

/** The whole page. @param rubric its title. @param items its items, which have the ids. */
export function classPage(
  title: string,
  rubric: string,
  rows: readonly ClassRow[],
  items: readonly RubricItem[] = [],
): string {
  const graded = rows.filter(hasGrade);
  const openCount = graded.filter(({ open }) => open > 0).length;
  const possible = rows[0]?.possible ?? 0;
  const median = medianOf(graded.map(({ earned }) => earned)) ?? 0;
  const mean = (key: 'earned' | 'open') =>
    Math.round(10 * meanOf(graded.map((row) => row[key]))) / 10;
  const total =
    openCount > 0
      ? [totalOf({ earned: mean('earned'), open: mean('open'), possible }), ', on average']
      : html`<b>${formatPoints(median)}</b> of ${formatPoints(possible)}, the median`;
  const openNote = html`<span class="unknown"><b>${openCount}</b> with open points: decide them with
<code>hearsay lab review</code></span>`;
  const hint = classRulingHint(rows, items);
  const body = [
    html`<p class="sums"
><span><b>${graded.length}</b> of ${pluralize(rows.length, 'submission')} graded</span>
${openCount > 0 && openNote}</p>`,
    exposureWarnings(rows).map((warning) => html`<p class="sums unknown"><b>${warning}</b></p>`),
    hint.length > 0 && fold('Some items do not apply', html`<pre>${linesOf(hint)}</pre>`),
    staffLists(rows).map(listBlock),
    similarList(rows),
    graded.length > 0 && [
      html`<h2>Distribution of points</h2>
${openCount > 0 && html`<p class="soft">Open points are not counted yet.</p>`}
${pointsHistogram(graded, possible)}`,
      html`<h2>Items that cost the most</h2>
<p class="soft">Points that were lost, on average. Hatched
parts are open: staff decides.</p>${lostPointsList(graded, items)}`,
    ],
    html`<h2>Students</h2><table><thead><tr><th>student</th>
<th class="number">points</th><th>items</th></tr></thead>
<tbody>${rows.map(rowBlock)}</tbody></table>`,
  ];
  return pageOf({ kind: rubric, title, total: graded.length > 0 && total }, body, classStyle);
}

function listBlock({ title, groups }: StaffList): Markup {
  const blocks = groups.map(
    ({ title: cause, lines }) => html`${cause && html`<p class="sums"><b>${cause}</b></p>`}
<ul class="similar">${lines.map((line) => html`<li>${line}</li>`)}</ul>`,
  );
  return html`<h2>${title.charAt(0).toUpperCase()}${title.slice(1)}</h2>${blocks}`;
}

function similarList(rows: readonly ClassRow[]): Content {
  const groups = similarGroupLines(rows).map((line) => html`<li>${line}</li>`);
  if (groups.length === 0) return undefined;
  return html`<h2>Nearly the same hand-ins</h2>
<p class="soft">Read their code before you judge. The starter does not count, no points change, and
students are not told.</p><ul class="similar">${groups}</ul>`;
}

/** A histogram of the students' points. */
function pointsHistogram(rows: readonly ClassRow[], possible: number): Markup {
  // The highest bar includes students with all points.
  const bars = rows.map(({ earned }) =>
    Math.min(barCount - 1, Math.floor((earned / possible) * barCount)),
  );
  const counts = Array.from(
    { length: barCount },
    (_, bar) => bars.filter((one) => one === bar).length,
  );
  const most = Math.max(...counts);
  return html`<ol class="fall">${counts.map((count, part) => {
    const [from, to] = [part, part + 1].map((one) => formatPoints((one * possible) / barCount));
    const height = Math.round((130 * count) / most);
    return html`<li title="${from} to ${to} points: ${count}">${count > 0 && count}
<i style="height:${height}px"></i><span>${from}–${to}</span></li>`;
  })}</ol>`;
}

/** The items, sorted by the average number of points lost. All but the first are folded. */
function lostPointsList(rows: readonly ClassRow[], named: readonly RubricItem[]): Markup {
  const items = (rows[0]?.items ?? []).map(({ item, points }, index) => {
    const all = rows.flatMap(({ items: own }) => own[index] ?? []);
    const sum = (key: keyof Points): number => sumOf(all, (one) => one[key]);
    return { item, points, earned: sum('earned'), lost: sum('lost'), open: sum('open') };
  });
  const sorted = items.toSorted((a, b) => b.lost - a.lost || b.open - a.open);
  const lines = sorted.map(({ item, points, earned, lost, open }) => {
    const average = formatPoints(lost / rows.length);
    const id = named.find((one) => one.item === item)?.id;
    const code = id && html` <code class="soft" title="its name in corrections">${id}</code>`;
    return html`<li><span>${item}${code}</span
><span class="bar">${barOf({ earned, lost, open })}</span
><span class="soft" title="on average">${average} of ${formatPoints(points)} lost</span></li>`;
  });
  const costly = sorted.filter(({ lost, open }) => lost + open > 0).length;
  const count = Math.min(costly, costlyItemsMax);
  const rest = html`<ol class="costs">${lines.slice(count)}</ol>`;
  return html`<ol class="costs">${lines.slice(0, count)}</ol>
${count < lines.length && fold(pluralize(lines.length - count, 'other item'), rest)}`;
}

/** A part for lost, open and earned points each, as wide as they are. */
function barOf({ lost, open, earned }: Points, title = ''): Markup[] {
  const parts = Object.entries({ fail: lost, unknown: open, pass: earned });
  return parts
    .filter(([, share]) => share > 0)
    .map(([tone, share]) => html`<i class="${tone}" style="flex:${share}" title="${title}"></i>`);
}

function rowBlock({ student, items, earned, open, page, note, deductions }: ClassRow): Markup {
  const name = page === undefined ? student : html`<a href="${page}">${student}</a>`;
  const soft = (text: Content) => text && html`<p class="soft">${text}</p>`;
  const reasons = new Set(items.flatMap(({ openBecause }) => openBecause ?? []));
  const why = [...reasons].map((reason) => html`<p>${reason}</p>`);
  const bars = items.map((one) =>
    barOf(one, `${one.item}: ${formatPoints(one.earned)} of ${formatPoints(one.points)}`),
  );
  const notes = [note, ...(deductions ?? []).map(deductionNote)].map(soft);
  const isCorrected = items.some((one) => one.isCorrected && !one.isMarkedByStaff);
  return html`<tr><td>${name}${notes}${why.length > 0 && fold('Why points are open', why)}</td>
<td class="number">${hasGrade({ items }) ? formatPoints(earned) : '–'}
${soft(open > 0 && `${formatPoints(open)} open`)}</td><td><span class="bar">${bars}</span>
${soft(isCorrected && 'corrected by staff')}</td></tr>
`;
}
