/** `lab run`: runs scenarios with Hearsay or any other program. */

import { join, relative, resolve } from 'node:path';
import { loadAdapter } from '@hearsay/grader/program/adapters/load-adapter';
import { findProgramFolder } from '@hearsay/grader/program/submission/program-folder';
import { formatEvent } from '@hearsay/grader/report/event-text';
import { ownAdapterFile } from '@hearsay/grader/report/grading-setup';
import { failureLines, scenarioLines, summaryLines } from '@hearsay/grader/report/scenario-lines';
import { writeRun } from '@hearsay/grader/report/write-report';
import { exitCodeOf, type ScenarioReport, verdictOfAll } from '@hearsay/grader/run/outcome';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import { loadScenarios } from '@hearsay/grader/run/scenario/load-scenarios';
import { runSuite } from '@hearsay/grader/run/suite-run';
import { path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { version } from '@hearsay/runtime/version';
import {
  commandOutput,
  interruptible,
  jsonSetting,
  printProblems,
  processesSetting,
  rngSetting,
  runsSetting,
} from './run-settings.js';
import { ownOrShipped, shippedPath } from './shipped-path.js';
import { defineSubcommand } from './subcommand.js';

const program = {
  name: 'lab run',
  version,
  meaning: 'Runs scenarios against real processes and reports which expectations are met.',
  examples: [
    { command: 'npx --no-install lab run scenarios/', does: 'all scenarios, against Hearsay' },
    { command: 'npx --no-install lab run scenarios/gossip.yaml', does: 'one' },
    {
      command: 'npx --no-install lab run scenarios/ --submission ../mine --adapter my.yaml',
      does: 'against another program',
    },
  ],
  args: {
    value: 'PATH',
    meaning: 'scenario files, or folders that contain them',
    isRequired: true,
    allowsMany: true,
  },
  settings: {
    adapter: setting<string | undefined>({
      flag: '--adapter',
      value: 'FILE',
      meaning: 'adapter: how to start the program and read its output',
      parse: shippedPath,
      fallback: undefined,
      fallbackText: "the program's own adapter.yaml, or adapters/hearsay.yaml",
    }),
    submission: setting({
      flag: '--submission',
      value: 'DIR',
      meaning: 'folder of the program',
      parse: path,
      fallback: projectFolder,
      fallbackText: 'Hearsay',
    }),
    runs: runsSetting,
    processes: processesSetting,
    rng: rngSetting,
    json: jsonSetting,
  },
} as const satisfies Program<Settings>;

export const runCommand = defineSubcommand(program, async (settings, words) => {
  const adapter = loadAdapter(settings.adapter ?? (await defaultAdapter(settings.submission)));
  if (!adapter.ok) return printProblems(adapter.error);
  const selection = loadScenarios(words.map(ownOrShipped));
  if (!selection.ok) return printProblems(selection.error);
  const { scenarios, skippedFiles } = selection.value;
  const beganMs = performance.now();
  const { name } = adapter.value;
  const folder = createRunFolder(settings.runs, name, Date.now());
  const submission = await findProgramFolder(resolve(settings.submission), adapter.value);
  const { style, print } = commandOutput(settings.json);
  if (skippedFiles.length > 0) {
    print([`skipped, since they take minutes (name them to run them): ${skippedFiles.join(', ')}`]);
  }
  return interruptible(async (signal) => {
    const reports = await runSuite({
      adapter: adapter.value,
      submission,
      folder,
      signal,
      scenarios,
      processesMax: settings.processes,
      rng: settings.rng,
      callbacks: {
        onFinish: (report) => print(scenarioLines(report, style)),
        onRetry: ({ id }) =>
          print([`${id}: the machine was busy; the scenario will be repeated alone`]),
      },
    });
    print(failureLines(reports, style));
    print(summaryLines(reports, performance.now() - beganMs, style));
    const written = writeRun(name, reports, folder);
    if (written.ok) print([`report: ${relative('', written.value)}`]);
    else process.stderr.write(`lab: ${written.error}\n`);
    if (settings.json) process.stdout.write(`${JSON.stringify(summaryOf(reports))}\n`);
    const outcomes = reports.flatMap((report) => report.outcomes);
    return exitCodeOf(verdictOfAll(outcomes.map(({ verdict }) => verdict)));
  });
});

async function defaultAdapter(submission: string): Promise<string> {
  const own = submission === projectFolder ? undefined : await ownAdapterFile(submission);
  return own ?? join(projectFolder, 'adapters/hearsay.yaml');
}

/** A report for other programs: the verdicts without the recorded events. */
function summaryOf(reports: readonly ScenarioReport[]): unknown {
  return reports.map(({ events: _, ...report }) => ({
    ...report,
    outcomes: report.outcomes.map((outcome) => ({
      ...outcome,
      evidence: outcome.evidence.map(formatEvent),
    })),
  }));
}
