/**
 * Shows on the report's page what the lab did before an expectation was judged, and how a student
 * can repeat it at home.
 */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { html, type Markup } from '@hearsay/common/html';
import type { Replay } from '@hearsay/grader/grade/grading-method';
import { formatNames } from '@hearsay/grader/history/excerpts';
import { linesOf } from '@hearsay/grader/report/event-text';
import { fold } from '@hearsay/grader/report/page-parts';
import { studentText } from '@hearsay/grader/report/student-text';
import type { Outcome, ScenarioReport } from '@hearsay/grader/run/outcome';
import { projectFolder } from '@hearsay/runtime/project-folder';
import type { Adapter } from '../adapters/adapter.js';
import { atOwnIntervals } from '../run/own-intervals.js';
import { timingOf } from '../run/run-scenario.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { type HomeGuide, type HomeStep, homeGuideFor } from './home-guide.js';
import { describeSteps, playedStepsFor } from './played-steps.js';

/** The program and the scenarios of a report. */
export interface PlayedProgram {
  readonly adapter: Adapter;
  readonly scenarios: readonly NamedScenario[];
}

/** Looks up scenarios for the parts of a page. */
export class ScenarioReplay implements Replay {
  constructor(
    private readonly program: PlayedProgram,
    private readonly reports: readonly ScenarioReport[],
  ) {}

  doneBefore(outcome: Outcome, id: string): string | undefined {
    const found = outcome.verdict === 'pass' ? undefined : this.find([outcome], id);
    return found && describeSteps(found.played, found.scenario, found.timing);
  }

  homeBlock(outcomes: readonly Outcome[], id: string): Markup | undefined {
    const found = this.find(outcomes, id);
    if (found === undefined) return undefined;
    const guide = homeGuideFor(found.played, found.scenario, found.adapter, found.timing);
    const isInProject = existsSync(join(projectFolder, `scenarios/${id}.yaml`));
    if (!guide.ok && !isInProject) return undefined;
    const byHand = guide.ok
      ? [guideBlock(guide.value, found.adapter), evidenceBlock(guide.value, outcomes)]
      : html`<p>Only the grader can repeat this, since ${studentText(guide.error)}.</p>`;
    return fold('Reproduce this on your computer', [byHand, isInProject && labBlock(id)]);
  }

  /** The run of a scenario and its steps before these outcomes; undefined if there were none. */
  private find(outcomes: readonly Outcome[], id: string) {
    const { adapter, scenarios } = this.program;
    const scenario = scenarios.find((one) => one.id === id)?.scenario;
    const report = this.reports.find((one) => one.id === id);
    if (scenario === undefined || report === undefined) return undefined;
    // A failure was confirmed by a second run, which leaves the program its own intervals.
    const isRepetition = basename(report.folder).startsWith(`${basename(id)}-again`);
    const run = isRepetition ? atOwnIntervals(adapter, scenario) : { adapter, scenario };
    const played = playedStepsFor(outcomes, run.scenario, report);
    if (played.length === 0) return undefined;
    return { ...run, played, timing: timingOf(run.adapter, run.scenario).timing };
  }
}

function guideBlock({ changes, steps }: HomeGuide, { config }: Adapter): Markup {
  const listsSeeds = steps.some(({ lines }) => lines.some((line) => line.startsWith('printf ')));
  const edits = changes.map(
    (change) => html`<p>In <code>${change.in}</code>, replace</p>
${linesBlock(change.find.split('\n'))}
<p>with${change.isPerNode && ' (in the folder of each node, with its own port)'}</p>
${linesBlock(change.with.split('\n'))}`,
  );
  return html`<p>Open one terminal for each box below, in the folder of your program. On
Windows, use WSL. ${listsSeeds && html`The first box replaces <code>${config.file}</code>.`}</p>
${edits}<ol class="boxes">${steps.map(stepBlock)}</ol>`;
}

function stepBlock({ where, lines, answers = [] }: HomeStep): Markup {
  const inputs = answers.map(({ after, type }) => {
    const prompt =
      after === '' ? 'The program shows no prompt. Type' : `When the program asks “${after}”, type`;
    return html`<p>${prompt} <code>${type}</code></p>`;
  });
  return html`<li><span>${where}</span><div>${linesBlock(lines)}${inputs}</div></li>`;
}

/** A click selects all lines, so that they can be copied. */
function linesBlock(lines: readonly string[]): Markup {
  return html`<pre>${linesOf(lines)}</pre>`;
}

const wireNote = html`<p>The grader saw this in the messages, which your logs may not show. Let your
program print each message that it sends, with its receiver, or watch all messages with this
command:</p><pre>sudo tcpdump -i lo -A -q -l portrange 5001-5299</pre>`;

/** Where to find the evidence: in the logs of the nodes that it is about, or in the messages. */
function evidenceBlock({ logs }: HomeGuide, outcomes: readonly Outcome[]): Markup {
  const events = outcomes.flatMap(({ evidence }) => evidence);
  const involved = events.flatMap((event) =>
    'node' in event ? event.node : 'to' in event ? [event.from, event.to] : [],
  );
  const chosen = [...logs].filter(([, nodes]) => involved.some((node) => nodes.has(node)));
  const places = (chosen.length > 0 ? chosen : [...logs]).map(([file, nodes], index) => {
    const names = formatNames([...nodes]);
    const place =
      file === 'stdout' ? `the output of ${names}` : html`<code>${file}</code> (${names})`;
    return [index > 0 && ', ', place];
  });
  const isOnWire = events.some((event) => event.kind === 'said' && !event.from.startsWith('guest'));
  return html`<p>Then read the logs of your program: ${places}.</p>${isOnWire && wireNote}`;
}

/** What the lab is, and the command with which a student lets it play the scenario. */
function labBlock(id: string): Markup {
  return html`<p>The grader can repeat the whole scenario for you. The grader is the test program
that graded yours. It needs the file <code>adapter.yaml</code>, which says how to start your
program. If you lack the grader or that file, ask the teaching staff. Put your program and the file
into <code>../mine</code>, and run this command in Hearsay's folder:</p>
${linesBlock([`npx --no-install hearsay lab run scenarios/${id}.yaml --submission ../mine`])}
<p>The logs of your program are then in <code>runs/latest</code>, in a folder for each node.</p>`;
}
