/** `lab check`: tests whether an adapter fits its program. */

import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { findingsOf, misfitsOf } from '@hearsay/assisted/adapt/findings';
import { findingLines, startLines, verdictLines } from '@hearsay/assisted/adapt/findings-lines';
import { fitOf } from '@hearsay/assisted/adapt/fit';
import { misfitsIn } from '@hearsay/assisted/adapt/rehearsal';
import { trialFor, trialMsMax } from '@hearsay/assisted/adapt/trial';
import { linesBelow } from '@hearsay/assisted/adapt/written';
import type { NamedScenario } from '@hearsay/assisted/run/scenario/load-scenarios';
import { runSuite } from '@hearsay/assisted/run/suite-run';
import { systemWarnings } from '@hearsay/assisted/run/system-gaps';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { formatSeconds } from '@hearsay/common/number-format';
import { parseFileName } from '@hearsay/grader/class/uploads/student-names';
import { hideFromSubmissions } from '@hearsay/grader/program/confinement/staff-files';
import { ownAdapterFile } from '@hearsay/grader/program/submission/program-folder';
import { programFaultLines } from '@hearsay/grader/report/scenario-lines';
import { isSkipped, type ScenarioReport } from '@hearsay/grader/run/outcome';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import { interruptedCode } from '@hearsay/runtime/cli/command';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { loadSubmission } from './assisted-inputs.js';
import { adapterOption, runsOption } from './grading.js';
import { labCommand } from './lab-command.js';

const program = {
  name: 'lab check',
  summary:
    'Runs a program briefly and shows which of its messages and log lines the adapter understands.',
  examples: {
    'lab check ../submission': 'with the adapter.yaml in its folder',
    'lab check ../submission --adapter my.yaml': 'with another adapter',
  },
  args: { usage: 'PATH', help: "the submission's folder" },
  options: {
    adapter: adapterOption("the submission's own adapter.yaml, or NAME.yaml beside it"),
    runs: runsOption,
  },
};

/** Exits with 1 if a template was missed or the adapter is not fit, and 2 if there is none. */
export const checkCommand = labCommand(program, async (values, cli) => {
  const [given = ''] = cli.args;
  const beside = values.adapter === undefined ? adapterBeside(given) : undefined;
  const hasBoth = beside !== undefined && (await ownAdapterFile(resolve(given))) !== undefined;
  if (hasBoth)
    cli.note([`a class is graded with ${relative('', beside)}: check it with --adapter`]);
  const { name, submission, adapter, adapterFile } = await loadSubmission(
    given,
    values.adapter ?? (hasBoth ? undefined : beside),
  );
  const trial = trialFor(adapter);
  hideFromSubmissions([values.runs]);
  const folder = createRunFolder(values.runs, `check-${name}`, Date.now());
  const signal = cli.catchInterrupt();
  const longest = formatSeconds(trialMsMax(adapter));
  cli.progress.showEachSecond((ms) => `running: ${formatSeconds(ms)} of at most about ${longest}`);
  const [report] = await runSuite({
    adapter: { ...adapter, 'not-fit': false },
    submission,
    folder,
    scenarios: [trial],
    signal,
    callbacks: {},
    processesMax: undefined,
    rng: 1,
    scored: new Set(),
  });
  if (signal.aborted || report === undefined) return interruptedCode;
  const skipped = report.outcomes.find(isSkipped);
  if (skipped !== undefined) throw new UsageError(`the check was ${skipped.saw}`);
  const written = existsSync(report.folder) ? linesBelow(report.folder, adapter) : [];
  const findings = findingsOf(adapter, report.events, written);
  const startProblems = startProblemsOf(trial, report);
  const { style } = cli;
  cli.print(programFaultLines([report], style));
  cli.print([...startLines(report.events, style), ...startProblems]);
  if (startProblems.length === 0) cli.print(findingLines(findings, style));
  const file = relative('', adapterFile);
  const start = { part: 'start', line: `Correct how ${file} starts the program.` } as const;
  const runtime = (report.warnings ?? [])
    .filter((line) => !systemWarnings().includes(line))
    .map((line) => ({ part: 'runtime', line }) as const);
  // An adapter that hides the messages from the grader is expected to leave checks open.
  const open = adapter.relayed && !adapter.encrypted ? misfitsIn([report]) : [];
  const misfits = startProblems.length > 0 ? [start] : [...misfitsOf(findings), ...open];
  const fit = fitOf([...misfits, ...runtime]);
  const run = `${formatSeconds(report.tookMs)}, ${relative('', report.folder)}`;
  cli.print(['', `checked ${file} (${run})`, ...verdictLines(fit, style)]);
  if (adapter['not-fit'] && fit.verdict !== 'not-fit')
    cli.print([`Delete the line \`not-fit: true\` from ${file}, or no failure counts.`]);
  const hasMiss = [...findings.messages, ...findings.lines].some(({ state }) => state === 'missed');
  return hasMiss || fit.verdict === 'not-fit' ? 1 : 0;
});

/** In a class, the adapter of `NAME` is `NAME.yaml` beside it, which staff may have corrected. */
function adapterBeside(given: string): string | undefined {
  const folder = resolve(given);
  const names = [basename(folder), parseFileName(basename(folder)).student];
  return names.map((name) => join(dirname(folder), `${name}.yaml`)).find(existsSync);
}

/** Explains why some nodes did not listen, and where their output is. */
function startProblemsOf(
  { scenario }: NamedScenario,
  { notes, events, folder }: ScenarioReport,
): string[] {
  const { seeds, peers } = scenario.network;
  const listening = events.filter(({ kind }) => kind === 'listening');
  if (listening.length >= seeds + peers) return [];
  return [
    ...notes.map(escapeControlCharacters),
    `their output: ${relative('', folder)}/*.output.txt`,
  ];
}
