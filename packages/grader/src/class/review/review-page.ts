/**
 * The page of `lab review`: the questions with their evidence, grouped by cause, and a panel that
 * decides the selected one. Its script is web/src/page/review.ts, which shows the decisions.
 */

import { basename } from 'node:path';
import { type Content, html, Markup } from '@hearsay/common/html';
import { pluralize } from '@hearsay/common/pluralize';
import { rulingHint } from '../../grade/corrections.js';
import { stableName } from '../../grade/rubric.js';
import { linesOf, sawCharactersMax, truncate } from '../../report/event-text.js';
import { verdictWords } from '../../report/grade-view.js';
import { findingRows, pageOf } from '../../report/page-parts.js';
import { pageName } from '../../report/write-report.js';
import { confirmedCause, type Finding, noGradeCause, type Question } from './questions.js';
import { handInName } from './report-files.js';
import type { WrittenAnswer } from './written-answer.js';

/** What the page says besides the questions. */
export interface ReviewTexts {
  /** The name of the class. */
  readonly title: string;
  /** The command that updates the marks. */
  readonly command: string;
}

/** The link above an answer leads to the rest. */
const answerCharactersMax = 20_000;

const reviewStyle = new Markup(`
main { padding-bottom: 240px; }
h2 { font-size: 17px; margin-top: 32px; overflow-wrap: anywhere; }
details { scroll-margin: 80px 0 200px; }
details[open] { outline: 2px solid var(--peer); }
summary h3 { overflow-wrap: anywhere; }
header + p { margin: 12px 0 4px; }
aside { position: fixed; inset: auto 0 0; padding: 10px max(14px, 50vw - 426px);
  background: var(--sheet); border-top: 2px solid var(--line); font-size: 14px; }
form, aside div { display: flex; flex-wrap: wrap; gap: 6px 8px; margin: 6px 0;
  align-items: center; }
input, button { font: inherit; color: inherit; padding: 3px 10px; border-radius: 6px;
  border: 1px solid var(--soft); background: var(--paper); }
button { cursor: pointer; }
form button { color: var(--tone); background: var(--tint); border-color: var(--tone); }
form button:first-child { width: 96px; }
.answer { margin: 4px 0 12px; padding: 8px 12px; font: inherit; }
[name=points] { width: 70px; }
[name=because] { flex: 1 1 200px; }
kbd { font: 600 12px ui-monospace, monospace; }
#status { min-height: 1lh; max-height: 30vh; overflow: auto; white-space: pre-wrap;
  color: var(--tone); }
`);

const panel = html`<aside aria-label="Decision"><b id="selected"></b>
<form id="give" class="pass"><button><kbd>g</kbd> <span>Give</span></button>
<input name="points" type="number" min="0" step="any" required aria-label="Points">
<input name="because" required aria-label="Reason for these points">
<button name="group"><kbd>G</kbd> Whole group</button></form>
<form id="take" class="fail"><button><kbd>t</kbd> <span>Take</span></button>
<input name="because" required aria-label="Reason for no points">
<button name="group"><kbd>T</kbd> Whole group</button></form>
<div><button id="undo"><kbd>u</kbd> Undo</button>
<button id="withdraw"><kbd>w</kbd> Withdraw the decision</button>
<span class="soft"><kbd>j</kbd> next · <kbd>k</kbd> previous · <kbd>e</kbd>, <kbd>r</kbd> edit
the reasons, which the student reads</span></div><p id="status" role="status"></p></aside>`;

/** The whole page. Each question is known by its index. The reports are served below `files`. */
export function reviewPage(
  questions: readonly Question[],
  { title, command }: ReviewTexts,
  active: { readonly script: string; readonly policy: string; readonly files: string },
): string {
  const groups = Map.groupBy(questions.entries(), ([, { cause }]) => cause);
  // A submission without a grade has all items open and no evidence, so it would bury the others.
  const rankOf = (cause: string) =>
    [noGradeCause, confirmedCause].findIndex((start) => cause.startsWith(start));
  const sections = [...groups]
    .sort(([one, a], [other, b]) => rankOf(one) - rankOf(other) || b.length - a.length)
    .map(([cause, group]) => {
      const ruled = group.flatMap(([, { item, takesRuling }]) => (takesRuling ? item : []));
      const hint = rulingHint([...new Map(ruled.map((one) => [one.item, one])).values()]);
      const note = cause.startsWith(confirmedCause) && ' · A confirmed failure needs no decision.';
      return html`<section><h2>${cause}</h2>
<p class="soft">${pluralize(group.length, 'item')}${note}</p>
${hint.length > 0 && html`<pre>${linesOf(hint)}</pre>`}
${group.map((entry) => questionBlock(entry, active.files))}</section>`;
    });
  const needed = questions.filter(({ cause }) => !cause.startsWith(confirmedCause));
  const total = html`<b id="left"></b> of ${pluralize(needed.length, 'item')} left`;
  const body = html`
<p class="soft">Each decision is saved at once. Afterwards, update the marks and reports with:</p>
<pre>${command}</pre><noscript>This page needs JavaScript.</noscript>
${sections}${panel}<script>${new Markup(active.script)}</script>`;
  return pageOf({ kind: 'Review', title, total }, body, reviewStyle, active.policy);
}

function questionBlock([index, question]: [number, Question], files: string): Markup {
  const { student, item, cause, doubts, folder, findings, handInHash, isDeduction } = question;
  const [give, take] = suggestedReasons(question);
  const state = verdictWords[item.verdict];
  const linkTo = (path: string, text: string) => {
    const parts = [basename(folder ?? ''), ...path.split('/')].map(encodeURIComponent);
    return html` · <a href="${files}${parts.join('/')}"
 target="_blank" rel="noreferrer">${text}</a>`;
  };
  return html`<details data-index="${index}" data-points="${item.points}" data-state="${state}"
 data-tone="${cause.startsWith(confirmedCause) ? 'fail' : 'unknown'}"
 data-give="${give}" data-take="${take}" data-hand-in="${handInHash}"
 data-kind="${isDeduction ? 'deduction' : 'item'}">
<summary><span class="sign"></span><h3><span><b><bdi>${student}</bdi></b> · ${item.item}</span
><small></small></h3><span>${isDeduction ? 'deduction' : pluralize(item.points, 'point')}</span
></summary><div class="body">
${doubts.map((doubt) => html`<p class="outcome">${truncate(doubt, sawCharactersMax)}</p>`)}
${question.answer && answerBlock(question.answer, files)}
${findings.map((finding) => findingBlock(finding, linkTo))}
${handInLine(question, files)}
<p class="soft">Item <code>${stableName(item)}</code>${folder && linkTo(pageName, 'report')}</p>
</div></details>
`;
}

/** The reasons for some points and for none, which staff can edit. */
function suggestedReasons({ item, findings, isDeduction }: Question): [string, string] {
  if (isDeduction) return ['The hand-in was late.', 'The delay is excused.'];
  const expected = findings[0] ? ` Expected: ${findings[0].expected}` : '';
  return [
    `Staff reviewed this item${item.isMarkedByStaff ? '' : ' and found it met'}.`,
    `Staff reviewed this item and found it not met.${expected}`,
  ];
}

function answerBlock({ expected, files: found }: WrittenAnswer, files: string): Content {
  if (found.length === 0 && expected.length > 0)
    return html`<p class="outcome">The hand-in has no ${expected.join(' and no ')}.</p>`;
  return found.map(({ name, part, path, text }) => {
    const parts = [handInName(part), ...path.split('/').filter(Boolean)].map(encodeURIComponent);
    const lines = truncate(text.trim(), answerCharactersMax).split(/\r\n?|\n/);
    return html`<p><a href="${files}${parts.join('/')}"
	 target="_blank" rel="noreferrer">${name}</a></p>
${text && html`<pre class="answer">${linesOf(lines)}</pre>`}`;
  });
}

function handInLine({ handIn, item }: Question, files: string): Content {
  const links = handIn.map(
    ({ name, path }) => html` · <a href="${files}${encodeURIComponent(handInName(path))}"
 target="_blank" rel="noreferrer">${name}</a>`,
  );
  if (links.length > 0) return html`<p class="soft">Hand-in${links}</p>`;
  const fix = 'give the folder of the submissions to `lab review`';
  return item.isMarkedByStaff && html`<p class="soft">The hand-in was not found: ${fix}.</p>`;
}

function findingBlock(finding: Finding, linkTo: (path: string, text: string) => Markup): Markup {
  const { scenario, logs, errors, evidence, source } = finding;
  const quoted = new Set(evidence.flatMap((event) => (event.kind === 'logged' ? event.file : [])));
  const links = [...quoted].map((file) => linkTo(`${logs}/${file}`, file));
  const lines = source?.map(({ place, code }) => html`<li><i>${place}:</i> ${code}</li>`) ?? [
    html`<li>The grader did not find the submission's files.</li>`,
  ];
  return html`<dl class="outcome">
<dt>scenario</dt><dd>${scenario}${linkTo(`${logs}/`, 'all logs')}${links}</dd>
${errors.map((error) => html`<dt>error</dt><dd class="saw">${error}</dd>`)}${findingRows(finding)}
${lines.length > 0 && html`<dt>source</dt><dd><ol class="log">${lines}</ol></dd>`}</dl>`;
}
