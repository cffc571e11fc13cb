/** Shows a scenario on the report's page: its expectations, its diagram and its outline. */
import { basename } from 'node:path';
import { type Content, html, type Markup } from '@hearsay/common/html';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { PointCosts, PointsVerdict } from '../grade/grade.js';
import type { RunEvent } from '../history/run-event.js';
import type { Rule, Verdict } from '../judge/check.js';
import { isOverloaded } from '../run/host-load.js';
import {
  type Outcome,
  type ScenarioReport,
  verdictOfAll,
  wasNeverChecked,
} from '../run/outcome.js';
import { evidenceOf, outlineOf } from './event-selection.js';
import { eventTextOf, truncate } from './event-text.js';
import { diagramLegend, drawDiagram, sequenceDiagramOf } from './sequence-diagram.js';

/** The page beside the report that shows the network through time. */
export const networkPageName = 'network.html';

/** A link to a moment on that page. web/src/page/view.ts names the parts of its URL. */
function networkLink(parts: Readonly<Record<string, string>>): string {
  return `${networkPageName}#${new URLSearchParams(parts)}`;
}

/**
 * @param costs of a graded submission, whose items show the expectations in full; here they are
 * only named, except for failures that no item shows.
 * @param isOnly whether the page has no other scenario; then this one is open.
 */
export function scenarioBlock(
  report: ScenarioReport,
  costs: PointCosts | undefined,
  isOnly = false,
): Markup {
  const { id, title, about, outcomes, notes, tookMs, folder, strain, events } = report;
  const verdict = costs?.verdictOf(report) ?? verdictOfAll(outcomes);
  const free = outcomes.filter((one) => one.verdict === 'fail' && costs?.isFree(id, one));
  const isOpen: Content = (isOnly || verdict !== 'pass' || free.length > 0) && html` open`;
  const unchecked = outcomes.filter((outcome) => wasNeverChecked(report, outcome));
  const shown =
    costs === undefined
      ? outcomes.filter((outcome) => !unchecked.includes(outcome))
      : free.filter((outcome) => costs.itemsShowing(id, outcome).length === 0);
  const blockOf = (outcome: Outcome) => outcomeBlock(outcome, id, { isFree: costs !== undefined });
  const diagram = sequenceDiagramOf(report);
  const outline = outlineOf(report);
  const busy = `The machine was busy: timers fired up to ${formatSeconds(strain.lagMs)} late.`;
  return html`<details class="${verdict}"${isOpen}>
<summary>${verdictBadge(verdict)}<h3>${title}</h3><span
class="soft">${formatSeconds(tookMs)}</span></summary>
<div class="body" id="${id}">
${about !== undefined && html`<p class="soft">${oneLine(about)}</p>`}
${notes.map((note) => html`<p class="soft">Note: ${note}</p>`)}
${isOverloaded(strain) && html`<p class="soft">${busy}</p>`}
${costs === undefined && unchecked.length > 0 && html`<p>Not checked: ${namesOf(unchecked)}.</p>`}
${free.length > 0 && html`<p>Not met, but this costs no points: ${namesOf(free)}.</p>`}
${unmetOf(shown).map(blockOf)}
${diagram.lanes.length > 0 && [drawDiagram(diagram), diagramLegend(diagram)]}
${
  diagram.lanesLeftOut > 0 &&
  html`<p
class="soft">${diagram.lanesLeftOut} more nodes took part.</p>`
}
${eventList(outline.events, ({ atMs }) => networkLink({ run: id, t: secondsAfter(atMs) }), {
  marked: evidenceOf(report),
  repeats: outline.repeats,
})}
${metBlock(shown, blockOf)}
${costs !== undefined && html`<p class="soft">This scenario checks: ${namesOf(outcomes)}.</p>`}
${
  events.length > 0 &&
  html`<p class="soft"><a href="${networkLink({ run: id })}">Replay this scenario</a>.
All logs of this scenario are in <a
href="./${encodeURIComponent(basename(folder))}/">${basename(folder)}</a>.</p>`
}
</div></details>
`;
}

/** The failed expectations, then the open ones. */
export function unmetOf<T extends Outcome>(outcomes: readonly T[]): T[] {
  const order: readonly Verdict[] = ['fail', 'unknown'];
  return order.flatMap((wanted) => outcomes.filter(({ verdict }) => verdict === wanted));
}

/** The expectations that are met. They are folded if others are not met. */
export function metBlock<T extends Outcome>(
  outcomes: readonly T[],
  blockOf: (outcome: T) => Markup,
): Content {
  const blocks = outcomes.filter(({ verdict }) => verdict === 'pass').map(blockOf);
  if (blocks.length === 0 || blocks.length === outcomes.length) return blocks;
  const title = `${pluralize(blocks.length, 'other expectation')} met`;
  return html`<details class="fold"><summary>${title}</summary>${blocks}</details>`;
}

/** Rounded up, so that the event has happened at this moment. */
function secondsAfter(atMs: number): string {
  return String(Math.ceil(atMs) / 1_000);
}

function namesOf(outcomes: readonly Outcome[]): string {
  return outcomes.map(({ name }) => name).join(', ');
}

function oneLine(text: string): string {
  return text.trim().replace(/\s+/g, ' ');
}

/** Characters of the sentence about what was seen; it may quote what a program sent. */
export const sawCharactersMax = 1_200;

const verdictWords = {
  pass: 'met',
  fail: 'not met',
  unknown: 'open',
  advice: 'advice',
  part: 'partly met',
} as const satisfies Readonly<Record<PointsVerdict | 'part', string>>;

/** A verdict as a small coloured label. */
export function verdictBadge(tone: PointsVerdict, word: keyof typeof verdictWords = tone): Markup {
  return html`<span class="sign ${tone}">${verdictWords[word]}</span>`;
}

/** What an expectation on the page is shown with. */
interface OutcomeContext {
  /** Whether its scenario is shown elsewhere on the page, and needs a link. */
  readonly isApart?: boolean;
  /** What the lab had done before. */
  readonly done?: string | undefined;
  /** Whether it is not met or open without a cost in points. */
  readonly isFree?: boolean;
}

/** An expectation in full. */
export function outcomeBlock(
  outcome: Outcome,
  scenario: string,
  { isApart = false, done, isFree = false }: OutcomeContext = {},
): Markup {
  const { verdict, expected, saw, evidence, rule, name } = outcome;
  const shown = rule === undefined ? '' : ` · ${describeRule(rule)}`;
  const link = isApart && html` · <a href="#${scenario}">see what happened in ${scenario}</a>`;
  const linkOf = (_: RunEvent, index: number) =>
    networkLink({ run: scenario, verdict: name, evidence: String(index + 1) });
  const cost = isFree && ' · costs no points';
  return html`<div class="outcome ${isFree ? 'advice' : verdict}"><dl>
${done !== undefined && html`<dt>done</dt><dd>${done}</dd>`}
<dt>expected</dt><dd>${expected}</dd>
<dt>saw</dt><dd class="saw">${truncate(saw, sawCharactersMax)}</dd>
${evidence.length > 0 && html`<dt>evidence</dt><dd>${eventList(evidence, linkOf)}</dd>`}
<dt></dt><dd class="soft"><b>${verdictWords[verdict]}</b>${cost}${shown} · ${name}${link}</dd>
</dl></div>`;
}

/** Events as lines, each with its time as a link to its moment. */
function eventList(
  events: readonly RunEvent[],
  linkOf: (event: RunEvent, index: number) => string,
  /** The events to highlight, and the number of similar ones that each stands for. */
  {
    marked,
    repeats,
  }: { marked?: ReadonlySet<RunEvent>; repeats?: ReadonlyMap<RunEvent, number> } = {},
): Markup {
  return html`<ol class="log">${events.map((event, index) => {
    const { time, description, text, subject } = eventTextOf(event);
    const mark = marked?.has(event) === true && html` class="marked"`;
    const count = repeats?.get(event);
    const link = html`<a href="${linkOf(event, index)}">${time}</a>`;
    return html`<li${mark}><time>${link}</time>${
      text === undefined ? description : html`<i>${description}:</i> ${text}`
    }${subject !== undefined && html` <i>(${subject.replace(/ (?=\d)/g, '\u00a0')})</i>`}${
      count !== undefined && html` <i>and ${count} more like that</i>`
    }</li>`;
  })}</ol>`;
}

/**
 * The rules of the assignment in a few words each, for students who do not know their numbers. All
 * editions share the numbers, so the words hold for each of them.
 */
const topics: Readonly<Partial<Record<Rule, string>>> = {
  A1: 'the config file lists the seeds',
  A2: 'a seed keeps a Peer List and does not gossip',
  A3: 'peers register with a majority of the seeds',
  A4: "peers take the union of their seeds' lists",
  A5: 'peers connect to a random subset of the union',
  A6: 'the peers form a connected graph, with the degrees that the edition requires',
  A7: 'peers generate gossip messages at a fixed interval',
  A8: 'peers log new messages and forward them',
  A9: 'a message crosses each link at most once',
  A10: 'neighbors exchange liveness requests and replies',
  A11: 'peers report dead neighbors to their seeds',
  A12: 'seeds remove dead peers from their lists',
  A13: 'seeds log registrations and dead-node messages',
  A14: 'peers log peer lists, gossip messages and dead-node messages',
  A15: 'a malicious peer can send false dead-node messages',
  A16: 'no single node can add or remove a peer',
};

/** `rule A9 of the assignment: a message crosses each link at most once` */
export function describeRule(rule: Rule): string {
  const topic = topics[rule];
  const name = `rule ${rule} of the assignment`;
  return topic === undefined ? name : `${name}: ${topic}`;
}
