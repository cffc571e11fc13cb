/** Shows a scenario on the report's page: its expectations, with their evidence. */
import { type Content, html, type Markup } from '@hearsay/common/html';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import type { PointsVerdict } from '../grade/grade.js';
import { isOverloaded } from '../run/host-load.js';
import {
  hasReplay,
  isStage,
  logsPathOf,
  type Outcome,
  type ScenarioReport,
  verdictOfAll,
  wasNeverChecked,
} from '../run/outcome.js';
import type { Rule } from '../run/verdict.js';
import { type GradeView, verdictWords } from './grade-view.js';
import { networkPageName } from './network-page.js';
import { findingRows, fold } from './page-parts.js';

/** A link to a moment on the network's page. web/src/page/view.ts names the parts of its URL. */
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
    outcomeBlocks(shown, blockOf),
  ]);
}

/**
 * A scenario of a graded submission. The items show its expectations, so it has only the failures
 * that no item shows.
 */
export function gradedScenarioBlock(report: ScenarioReport, { costs, replay }: GradeView): Markup {
  const { id, outcomes } = report;
  const failed = outcomes.filter(({ verdict }) => verdict === 'fail');
  const unshown = failed.filter((outcome) => costs.itemsShowing(id, outcome).length === 0);
  const notes = report.notes.filter((note) => !outcomes.some(({ saw }) => saw === note));
  return scenarioFrame({ ...report, notes }, costs.verdictOf(report), false, [
    unshown.map((outcome) => outcomeBlock(outcome, id, { isFree: true })),
    failed.length > 0 && replay?.homeBlock(failed, id),
  ]);
}

function scenarioFrame(
  report: ScenarioReport,
  verdict: PointsVerdict,
  isOpen: boolean,
  content: Content,
): Markup {
  const { id, title, about, notes, tookMs, strain, events } = report;
  const logs = logsPathOf(report);
  const busy = `The machine was busy: timers fired up to ${formatSeconds(strain.lagMs)} late.`;
  const texts = [
    about?.trim().replace(/\s+/g, ' '),
    ...notes.map((note) => `Note: ${note}`),
    isOverloaded(strain) && busy,
  ];
  const replay = html`<a href="${networkLink({ run: id })}">Replay this scenario</a>.`;
  const links = html`<p class="soft">${hasReplay(report) && replay}
Its logs are in <a href="./${logs.split('/').map(encodeURIComponent).join('/')}/">${logs}</a>.</p>`;
  return html`<details class="${verdict}"${isOpen && html` open`}>
<summary><span class="sign ${verdict}">${verdictWords[verdict]}</span><h3>${title}</h3><span
class="soft">${formatSeconds(tookMs)}</span></summary>
<div class="body" id="${id}">${texts.map((text) => text && html`<p class="soft">${text}</p>`)}
${content}${(events.length > 0 || isStage(report)) && links}</div></details>
`;
}

/** Lists failed expectations, then open ones. Those that are met are folded unless all are met. */
export function outcomeBlocks<T extends Outcome>(
  outcomes: readonly T[],
  blockOf: (outcome: T) => Content,
): Content {
  const [failed, open, met = []] = ['fail', 'unknown', 'pass'].map((wanted) =>
    outcomes.filter(({ verdict }) => verdict === wanted).map(blockOf),
  );
  const isMixed = met.length > 0 && met.length < outcomes.length;
  const title = `${pluralize(met.length, 'other expectation')} met`;
  return [failed, open, isMixed ? fold(title, met) : met];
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
  { origin, done, isFree = false }: OutcomeContext,
): Markup {
  const { verdict, rule, name, isNotApplicable } = outcome;
  const linkOf = (index: number) =>
    networkLink({ run: scenario, verdict: name, evidence: String(index + 1) });
  const facts = [isFree && 'costs no points', rule && describeRule(rule), origin];
  return html`<div class="outcome ${isFree ? 'advice' : verdict}"><dl>
${done !== undefined && html`<dt>done</dt><dd>${done}</dd>`}${findingRows(outcome, linkOf)}
<dt></dt><dd class="soft"><b>${verdictWords[isNotApplicable ? 'inapplicable' : verdict]}</b
>${facts.map((fact) => fact && [' · ', fact])}</dd>
</dl></div>`;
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
  return `rule ${rule} of the assignment${topics[rule] ? `: ${topics[rule]}` : ''}`;
}
