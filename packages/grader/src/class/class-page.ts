/**
 * The page of a class, for staff: the distribution of points, the items that cost the most, and all
 * students with links to their reports. Like the reports it loads nothing from other servers and
 * has no script.
 */

import { medianOf } from '@hearsay/common/averages';
import { html, Markup } from '@hearsay/common/html';
import { pluralize } from '@hearsay/common/pluralize';
import { formatPoints, hasGrade, type Points, sumOf } from '../grade/grade.js';
import type { RubricItem } from '../grade/rubric.js';
import { pageOf, totalOf } from '../report/page.js';
import { style } from '../report/page-style.js';
import type { ClassRow, RowItem } from './marks-table.js';

/** Bars of the histogram of points. */
const barCount = 10;
const costlyItemsMax = 8;

const classStyle = new Markup(`
.fall { display: flex; gap: 4px; align-items: flex-end; height: 180px; margin: 20px 0 4px; }
.fall li { flex: 1 1 0; text-align: center; font-size: 13px; color: var(--soft); }
.fall i { display: block; background: var(--peer); border-radius: 4px 4px 0 0; margin: 2px 0 4px;
  min-height: 1px; }
.costs li { display: grid; grid-template-columns: minmax(0, 1fr) 200px 120px; gap: 4px 16px;
  padding: 8px 0; border-top: 1px solid var(--line); align-items: center; }
.costs code { display: block; width: fit-content; font-size: 13px; }
.costs li > :last-child, table .number { text-align: right; font-variant-numeric: tabular-nums; }
.strip { display: flex; gap: 2px; height: 12px; min-width: 120px; }
.strip i { background: var(--tone); border-radius: 2px; min-width: 2px; }
.strip .unknown { background: repeating-linear-gradient(135deg, var(--tone) 0 3px,
  var(--tint) 3px 6px); }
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
  .costs .strip { grid-row: 2; grid-column: 1 / 3; }
}
`);

/** The whole page. @param rubric its title. @param items its items, which have the ids. */
export function classPage(
  title: string,
  rubric: string,
  rows: readonly ClassRow[],
  items: readonly RubricItem[] = [],
): string {
  const ids = new Map(items.map(({ item, id }) => [item, id]));
  const graded = rows.filter(hasGrade);
  const openCount = graded.filter(({ open }) => open > 0).length;
  const possible = rows[0]?.possible ?? 0;
  const median = medianOf(graded.map(({ earned }) => earned)) ?? 0;
  const meanOf = (key: 'earned' | 'open') =>
    Math.round((10 * sumOf(graded, (row) => row[key])) / graded.length) / 10;
  const total =
    openCount > 0
      ? [totalOf({ earned: meanOf('earned'), open: meanOf('open'), possible }), ', on average']
      : html`<b>${formatPoints(median)}</b> of ${formatPoints(possible)}, the median`;
  const body = [
    html`<header><div><p class="soft">${rubric}</p><h1>${title}</h1></div>
${graded.length > 0 && html`<p class="total">${total}</p>`}</header>
<p class="sums"
><span><b>${graded.length}</b> of ${pluralize(rows.length, 'submission')} graded</span>
${
  openCount > 0 &&
  html`<span class="unknown"><b>${openCount}</b> with open points: decide them with
<code>hearsay lab review</code></span>`
}</p>`,
    graded.length > 0 && [
      html`<h2>Distribution of points</h2>
${openCount > 0 && html`<p class="soft">Open points are not counted yet.</p>`}
${pointsHistogram(graded, possible)}`,
      html`<h2>Items that cost the most</h2>
<p class="soft">Points that were lost, on average. Hatched
parts are open: staff decides.</p>${lostPointsList(graded, ids)}`,
    ],
    html`<h2>Students</h2><table><thead><tr><th>student</th>
<th class="number">points</th><th>items</th></tr></thead>
<tbody>${rows.map(rowBlock)}</tbody></table>`,
  ];
  return pageOf(title, body, [style, classStyle]);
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
function lostPointsList(
  rows: readonly ClassRow[],
  ids: ReadonlyMap<string, string | undefined>,
): Markup {
  const items = (rows[0]?.items ?? []).map(({ item, points }, index) => {
    const all = rows.flatMap(({ items: own }) => own[index] ?? []);
    const sum = (key: keyof Points): number => all.reduce((total, one) => total + one[key], 0);
    return { item, points, earned: sum('earned'), lost: sum('lost'), open: sum('open') };
  });
  const sorted = items.toSorted((a, b) => b.lost - a.lost || b.open - a.open);
  const lines = sorted.map(({ item, points, earned, lost, open }) => {
    const average = formatPoints(lost / rows.length);
    const id = ids.get(item);
    const name = [
      item,
      id && html` <code class="soft" title="its name in corrections">${id}</code>`,
    ];
    return html`<li><span>${name}</span><span class="strip">${barOf({ earned, lost, open })}</span
><span class="soft" title="on average">${average} of ${formatPoints(points)} lost</span></li>`;
  });
  const costly = sorted.filter(({ lost, open }) => lost + open > 0).length;
  const count = Math.min(costly, costlyItemsMax);
  return html`<ol class="costs">${lines.slice(0, count)}</ol>${
    count < lines.length &&
    html`<details class="fold"><summary>${pluralize(lines.length - count, 'other item')}</summary>
<ol class="costs">${lines.slice(count)}</ol></details>`
  }`;
}

/** A part for lost, open and earned points each, as wide as they are. */
function barOf({ lost, open, earned }: Points, title?: string): (Markup | false)[] {
  const parts = { fail: lost, unknown: open, pass: earned };
  return Object.entries(parts).map(
    ([verdict, share]) =>
      share > 0 &&
      html`<i class="${verdict}" style="flex:${formatPoints(share)} 1 0"${
        title !== undefined && html` title="${title}"`
      }></i>`,
  );
}

function rowBlock({ student, items, earned, open, page, note }: ClassRow): Markup {
  const name = page === undefined ? student : html`<a href="${page}">${student}</a>`;
  const isDecided = items.some(({ isCorrected }) => isCorrected);
  const reasons = [...new Set(items.flatMap(({ openBecause }) => openBecause ?? []))];
  return html`<tr><td>${name}${note !== undefined && html`<p class="soft">${note}</p>`}${
    reasons.length > 0 &&
    html`<details class="fold"><summary>Why points are open</summary>
${reasons.map((reason) => html`<p>${reason}</p>`)}</details>`
  }</td>
<td class="number">${hasGrade({ items }) ? formatPoints(earned) : '–'}${
    open > 0 && html`<p class="soft">${formatPoints(open)} open</p>`
  }</td>
<td><span class="strip">${items.map(itemBar)}</span>${
    isDecided && html`<p class="soft">corrected by staff</p>`
  }</td></tr>
`;
}

function itemBar(item: RowItem): (Markup | false)[] {
  const points = `${formatPoints(item.earned)} of ${formatPoints(item.points)}`;
  return barOf(item, `${item.item}: ${points}`);
}
