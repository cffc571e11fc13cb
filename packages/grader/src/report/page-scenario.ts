/** Shows a scenario on the report's page: its expectations, with their evidence. */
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
import { eventTextOf, truncate } from './event-text.js';
import type { ItemView } from './grade-view.js';
import type { Replay } from './page-replay.js';

/** The page beside the report that shows the network through time. */
export const networkPageName = 'network.html';

/** A link to a moment on that page. web/src/page/view.ts names the parts of its URL. */
function networkLink(parts: Readonly<Record<string, string>>): string {
  return `${networkPageName}#${new URLSearchParams(parts)}`;
}

/** A scenario that ran without a rubric. @param isOnly whether the page has no other scenario. */
export function scenarioBlock(report: ScenarioReport, isOnly: boolean): Markup {
  const { id, outcomes } = report;
  const verdict = verdictOfAll(outcomes);
  const unchecked = outcomes.filter((outcome) => wasNeverChecked(report, outcome));
  const shown = outcomes.filter((outcome) => !unchecked.includes(outcome));
  const blockOf = (outcome: Outcome) => outcomeBlock(outcome, id, { origin: outcome.name });
  return scenarioFrame(report, verdict, isOnly || verdict !== 'pass', [
    unchecked.length > 0 &&
      html`<p>Not checked: ${unchecked.map(({ name }) => name).join(', ')}.</p>`,
    unmetOf(shown).map(blockOf),
    metBlock(shown, blockOf),
  ]);
}

/**
 * A scenario of a graded submission. The items show its expectations, so it has only the failures
 * that no item shows.
 */
export function gradedScenarioBlock(
  report: ScenarioReport,
  costs: PointCosts,
  replay: Replay,
): Markup {
  const { id, outcomes } = report;
  const failed = outcomes.filter(({ verdict }) => verdict === 'fail');
  const unshown = failed.filter((outcome) => costs.itemsShowing(id, outcome).length === 0);
  const notes = report.notes.filter((note) => !outcomes.some(({ saw }) => saw === note));
  return scenarioFrame({ ...report, notes }, costs.verdictOf(report), false, [
    unshown.map((outcome) => outcomeBlock(outcome, id, { isFree: true })),
    failed.length > 0 && replay.homeBlock(failed, id),
  ]);
}

function scenarioFrame(
  { id, title, about, notes, tookMs, folder, strain, events }: ScenarioReport,
  verdict: PointsVerdict,
  isOpen: boolean,
  content: Content,
): Markup {
  const busy = `The machine was busy: timers fired up to ${formatSeconds(strain.lagMs)} late.`;
  return html`<details class="${verdict}"${isOpen && html` open`}>
<summary>${verdictBadge(verdict)}<h3>${title}</h3><span
class="soft">${formatSeconds(tookMs)}</span></summary>
<div class="body" id="${id}">
${about !== undefined && html`<p class="soft">${oneLine(about)}</p>`}
${notes.map((note) => html`<p class="soft">Note: ${note}</p>`)}
${isOverloaded(strain) && html`<p class="soft">${busy}</p>`}
${content}
${
  events.length > 0 &&
  html`<p class="soft"><a href="${networkLink({ run: id })}">Replay this scenario</a>.
Its logs are in <a href="./${encodeURIComponent(basename(folder))}/">${basename(folder)}</a>.</p>`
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
  inapplicable: 'not applicable',
} as const satisfies Readonly<Record<PointsVerdict | ItemView['label'], string>>;

/** A verdict as a small coloured label. */
export function verdictBadge(tone: PointsVerdict, word: keyof typeof verdictWords = tone): Markup {
  return html`<span class="sign ${tone}">${verdictWords[word]}</span>`;
}

/** What an expectation on the page is shown with. */
interface OutcomeContext {
  /** Where it comes from: its name, or a link to its scenario. */
  readonly origin?: Content;
  /** What the lab had done before. */
  readonly done?: string | undefined;
  /** Whether it is not met or open without a cost in points. */
  readonly isFree?: boolean;
}

/** An expectation in full. */
export function outcomeBlock(
  outcome: Outcome,
  scenario: string,
  { origin, done, isFree = false }: OutcomeContext = {},
): Markup {
  const { verdict, expected, saw, evidence, rule, name, isNotApplicable } = outcome;
  const linkOf = (index: number) =>
    networkLink({ run: scenario, verdict: name, evidence: String(index + 1) });
  const facts = [isFree && 'costs no points', rule && describeRule(rule), origin];
  return html`<div class="outcome ${isFree ? 'advice' : verdict}"><dl>
${done !== undefined && html`<dt>done</dt><dd>${done}</dd>`}
<dt>expected</dt><dd>${expected}</dd>
<dt>saw</dt><dd class="saw">${truncate(saw, sawCharactersMax)}</dd>
${evidence.length > 0 && html`<dt>evidence</dt><dd>${eventList(evidence, linkOf)}</dd>`}
<dt></dt><dd class="soft"><b>${verdictWords[isNotApplicable ? 'inapplicable' : verdict]}</b
>${facts.map((fact) => fact && [' · ', fact])}</dd>
</dl></div>`;
}

/** Events as lines. @param linkOf where the time of an event leads. */
export function eventList(events: readonly RunEvent[], linkOf?: (index: number) => string): Markup {
  return html`<ol class="log">${events.map((event, index) => {
    const { time, description, text, subject } = eventTextOf(event);
    return html`<li><time>${linkOf ? html`<a href="${linkOf(index)}">${time}</a>` : time}</time>${
      text === undefined ? description : html`<i>${description}:</i> ${text}`
    }${subject !== undefined && html` <i>(${subject.replace(/ (?=\d)/g, '\u00a0')})</i>`}</li>`;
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
  A8: 'peers log new messages and forward them to all neighbors except the sender',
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
