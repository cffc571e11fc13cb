/**
 * Shows on the report's page what the lab did before an expectation was judged, and how a student
 * can repeat it at home.
 */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { html, type Markup } from '@hearsay/common/html';
import { projectFolder } from '@hearsay/runtime/project-folder';
import type { RunEvent } from '../history/run-event.js';
import { formatNames } from '../judge/check-helpers.js';
import type { Adapter } from '../program/adapters/adapter.js';
import type { Outcome, ScenarioReport } from '../run/outcome.js';
import { atOwnIntervals } from '../run/own-intervals.js';
import { timingOf } from '../run/run-scenario.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { linesOf } from './event-text.js';
import { type HomeGuide, type HomeStep, homeGuideFor, type SourceChange } from './home-guide.js';
import { describeSteps, playedStepsFor } from './played-steps.js';
import { studentText } from './student-text.js';

/** The program and the scenarios of a report. */
export interface PlayedProgram {
  readonly adapter: Adapter;
  readonly scenarios: readonly NamedScenario[];
}

/** Looks up scenarios for the parts of a page. */
export class Replay {
  constructor(
    private readonly program: PlayedProgram | undefined,
    private readonly reports: readonly ScenarioReport[],
  ) {}

  /**
   * What was done before an expectation was not met; undefined if nothing was, or if it was met.
   */
  doneBefore(outcome: Outcome, id: string): string | undefined {
    const found = outcome.verdict === 'pass' ? undefined : this.find(id);
    if (found === undefined) return undefined;
    const { scenario, report, timing } = found;
    const played = playedStepsFor([outcome], scenario, report);
    return played.length === 0 ? undefined : describeSteps(played, scenario, timing);
  }

  /** How to repeat the scenario until all of these outcomes can be seen. */
  homeBlock(outcomes: readonly Outcome[], id: string): Markup | undefined {
    const found = this.find(id);
    if (found === undefined) return undefined;
    const { adapter, scenario, report, timing } = found;
    const played = playedStepsFor(outcomes, scenario, report);
    if (played.length === 0) return undefined;
    const guide = homeGuideFor(played, scenario, adapter, timing);
    const isInProject = existsSync(join(projectFolder, `scenarios/${id}.yaml`));
    if (!guide.ok && !isInProject) return undefined;
    return html`<details class="fold"><summary>Reproduce this on your computer</summary>
${
  guide.ok
    ? [guideBlock(guide.value, adapter), logsBlock(guide.value, outcomes), wireBlock(outcomes)]
    : html`<p>Only the lab can repeat this, since ${studentText(guide.error)}.</p>`
}
${isInProject && labBlock(id)}
</details>`;
  }

  private find(id: string) {
    const scenario = this.program?.scenarios.find((one) => one.id === id)?.scenario;
    const report = this.reports.find((one) => one.id === id);
    if (this.program === undefined || scenario === undefined || report === undefined) {
      return undefined;
    }
    const { adapter } = this.program;
    // A failure was confirmed by a second run, which leaves the program its own intervals.
    const isRepetition = basename(report.folder).startsWith(`${basename(id)}-again`);
    const run = isRepetition ? atOwnIntervals(adapter, scenario) : { adapter, scenario };
    return { ...run, report, timing: timingOf(run.adapter, run.scenario).timing };
  }
}

function guideBlock({ changes, steps }: HomeGuide, { config }: Adapter): Markup {
  const listsSeeds = steps.some(({ lines }) => lines.some((line) => line.startsWith('printf ')));
  return html`<p>Open one terminal for each box below, in the folder of your program. On
Windows, use WSL.
${listsSeeds && html`The first box replaces <code>${config.file}</code>.`}</p>
${changes.map(changeBlock)}
<ol class="boxes">${steps.map(stepBlock)}</ol>`;
}

function changeBlock({ in: file, find, with: text, isPerNode }: SourceChange): Markup {
  return html`<p>In <code>${file}</code>, replace</p>${linesBlock(find.split('\n'))}
<p>with${isPerNode && ' (in the folder of each node, with its own port)'}</p>
${linesBlock(text.split('\n'))}`;
}

function stepBlock({ where, lines, answers }: HomeStep): Markup {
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

/** The logs of the program to look into: those of the nodes that the evidence is about. */
function logsBlock({ logs }: HomeGuide, outcomes: readonly Outcome[]): Markup {
  const involved = new Set(
    outcomes.flatMap(({ evidence }) =>
      evidence.flatMap((event) => [
        ...('node' in event ? [event.node] : []),
        ...('from' in event && 'to' in event ? [event.from, event.to] : []),
      ]),
    ),
  );
  const chosen = logs.filter(({ nodes }) => nodes.some((node) => involved.has(node)));
  const shown = chosen.length > 0 ? chosen : logs;
  const places = shown.map(({ file, nodes }, index) => {
    const names = formatNames(nodes);
    const place =
      file === 'stdout' ? `the output of ${names}` : html`<code>${file}</code> (${names})`;
    return [index > 0 && ', ', place];
  });
  return html`<p>Then read the logs of your program: ${places}.</p>`;
}

/** How to see evidence that is a message, which no log of the program has to show. */
function wireBlock(outcomes: readonly Outcome[]): Markup | false {
  const isMessage = (event: RunEvent) => event.kind === 'said' && !event.from.startsWith('guest');
  return (
    outcomes.some(({ evidence }) => evidence.some(isMessage)) &&
    html`<p>The lab saw this in the messages, which your logs may not show. Let your program print
each message that it sends, with its receiver, or watch all messages with this command:</p>
${linesBlock(['sudo tcpdump -i lo -A -q -l portrange 5001-5299'])}`
  );
}

/** What the lab is, and the command with which a student lets it play the scenario. */
function labBlock(id: string): Markup {
  return html`<p>The lab can repeat the whole scenario for you. The lab is the test program
that graded yours. It needs the file <code>adapter.yaml</code>, which says how to start your
program. If you lack the lab or that file, ask the teaching staff. Put your program and the file
into <code>../mine</code>, and run this command in Hearsay's folder:</p>
${linesBlock([`npx --no-install hearsay lab run scenarios/${id}.yaml --submission ../mine`])}
<p>The logs of your program are then in <code>runs/latest</code>, in a folder for each node.</p>`;
}
