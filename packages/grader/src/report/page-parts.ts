/**
 * The parts that the report, the page of a class and the review page share. A page loads nothing
 * from other servers, and its Content-Security-Policy forbids scripts, so that no text of a
 * submission can run even if it became markup.
 */

import { type Content, html, type Markup } from '@hearsay/common/html';
import { formatSeconds } from '@hearsay/common/number-format';
import type { Totals } from '../grade/grade.js';
import { formatPoints } from '../grade/points.js';
import type { RunEvent } from '../history/run-event.js';
import type { Outcome, ScenarioReport } from '../run/outcome.js';
import { eventTextOf, linesOf, sawCharactersMax, truncate } from './event-text.js';
import { style } from './page-style.js';
import { errorGroups, errorsTitle, missingLines } from './program-faults.js';

const noScripts =
  "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

/** The header of a page: what it shows, its title and its total. */
type Header = { readonly kind: string; readonly title: string; readonly total: Content };

/** A whole page. @param ownStyle what it adds to the common style sheet. */
export function pageOf(
  { kind, title, total }: Header,
  body: Content,
  ownStyle?: Markup,
  policy = noScripts,
): string {
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title} · ${kind}</title><style>${style}${ownStyle}</style></head>
<body><main><header><div><p class="soft">${kind}</p><h1>${title}</h1></div>
<p class="total">${total}</p></header>
${body}
</main></body></html>
`.text;
}

/** Points in large type. Open points are as large as earned ones, which are no mark yet. */
export function totalOf({ earned, open, possible }: Totals): Markup {
  const earnedText = html`<b>${formatPoints(earned)}</b>`;
  if (open === 0) return html`${earnedText} of ${formatPoints(possible)} points`;
  return html`${earnedText} earned <b class="fail">${formatPoints(possible - earned - open)}</b>
lost <b class="unknown">${formatPoints(open)}</b> open`;
}

/** The program's own errors and its missing parts. */
export function faultBoxes(reports: readonly ScenarioReport[]): Content {
  const box = (title: string, content: Content) =>
    html`<div class="first"><section class="fail wide"><h2>${title}</h2>${content}</section></div>`;
  const { groups, more } = errorGroups(reports);
  const errors = groups.map(
    ({ head, code, origin }) => html`<li><b>${head}</b>${code && html`<pre>${code}</pre>`}
<p class="soft">${origin}</p></li>`,
  );
  return [
    errors.length > 0 && box(errorsTitle, html`<ul>${errors}</ul>${more}`),
    missingLines(reports).map((line) => box('What is missing', line)),
  ];
}

/** Content that a click unfolds. */
export function fold(title: string, content: Content): Markup {
  return html`<details class="fold"><summary>${title}</summary>\n${content}</details>`;
}

/** What was expected and seen, and the evidence. @param linkOf where an event's time leads. */
export function findingRows(
  { expected, saw, evidence, conversation, hint }: Outcome,
  linkOf?: (index: number) => string,
): Markup {
  const lines = evidence.map((event, index) => eventBlock(event, linkOf?.(index)));
  return html`<dt>expected</dt><dd>${expected}</dd>
<dt>saw</dt><dd class="saw">${truncate(saw, sawCharactersMax)}</dd>
${conversation && html`<dt>evidence</dt><dd>${conversationBlock(conversation)}</dd>`}
${hint && html`<dt>hint</dt><dd>${hint}</dd>`}
${lines.length > 0 && html`<dt>evidence</dt><dd><ol class="log">${lines}</ol></dd>`}`;
}

function conversationBlock(lines: readonly string[]): Markup {
  return html`<pre>${linesOf([...lines.slice(0, -1), ''])}<b>${lines.at(-1)}</b></pre>`;
}

function eventBlock(event: RunEvent, link: string | undefined): Markup {
  const { description, text, subject } = eventTextOf(event);
  const time = formatSeconds(event.atMs);
  return html`<li><time>${link ? html`<a href="${link}">${time}</a>` : time}</time>${[
    text === undefined ? description : html`<i>${description}:</i> ${text}`,
    subject !== undefined && html` <i>(${subject.replace(/ (?=\d)/g, '\u00a0')})</i>`,
  ]}</li>`;
}
