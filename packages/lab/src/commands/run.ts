/** `lab run`: runs scenarios with Hearsay or any other program. */

import { join, relative, resolve } from 'node:path';
import { loadAdapter } from '@hearsay/assisted/adapters/load-adapter';
import { loadScenarios } from '@hearsay/assisted/run/scenario/load-scenarios';
import { runSuite } from '@hearsay/assisted/run/suite-run';
import { findProgramFolder } from '@hearsay/assisted/submission/adapter-files';
import { described, file } from '@hearsay/common/options/builders';
import { hideFromSubmissions } from '@hearsay/grader/program/confinement/staff-files';
import { ownAdapterFile } from '@hearsay/grader/program/submission/program-folder';
import { formatEvent } from '@hearsay/grader/report/event-text';
import { warningsOf } from '@hearsay/grader/report/run-notes';
import {
  failureLines,
  programFaultLines,
  scenarioLines,
  summaryLines,
} from '@hearsay/grader/report/scenario-lines';
import { writeRun } from '@hearsay/grader/report/write-report';
import { exitCodeOf, type ScenarioReport, verdictOfTested } from '@hearsay/grader/run/outcome';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import { jsonOption } from '@hearsay/runtime/cli/command';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { readAdapter } from './assisted-inputs.js';
import { adapterOption, ownOrShipped, processesOption, runsOption } from './grading.js';
import { labCommand, loaded, rngOption } from './lab-command.js';

const program = {
  name: 'lab run',
  summary: 'Runs scenarios against real processes and reports which expectations are met.',
  examples: {
    'lab run scenarios/': 'all scenarios, against Hearsay',
    'lab run scenarios/gossip.yaml': 'one',
    'lab run scenarios/ --submission ../mine': 'against another program',
  },
  args: { usage: 'PATH...', help: 'scenario files, or folders that contain them' },
  options: {
    adapter: adapterOption("the program's own adapter.yaml, or adapters/hearsay.yaml"),
    submission: file('--submission DIR', described('Hearsay', projectFolder), {
      help: 'folder of the program',
    }),
    runs: runsOption,
    processesMax: processesOption,
    rng: rngOption,
    json: jsonOption,
  },
};

export const runCommand = labCommand(program, async (values, cli) => {
  const adapter = values.adapter
    ? readAdapter(values.adapter)
    : loaded(loadAdapter(await defaultAdapter(values.submission)));
  const { scenarios, skippedFiles } = loaded(loadScenarios(cli.args.map(ownOrShipped)));
  const beganMs = performance.now();
  hideFromSubmissions([values.runs]);
  const folder = createRunFolder(values.runs, adapter.name, Date.now());
  const submission = await findProgramFolder(resolve(values.submission), adapter);
  const skipped = skippedFiles.join(', ');
  if (skipped)
    cli.print([`skipped, since they take minutes (add one to the command to run it): ${skipped}`]);
  const reports = await runSuite({
    adapter,
    submission,
    folder,
    signal: cli.catchInterrupt(),
    scenarios,
    processesMax: values.processesMax,
    rng: values.rng,
    callbacks: {
      onFinish: (report) => cli.print(scenarioLines(report, cli.style)),
      onRetry: ({ id }) =>
        cli.print([`${id}: the machine was busy; the scenario will be repeated alone`]),
    },
  });
  cli.print(programFaultLines(reports, cli.style));
  cli.print(failureLines(reports, cli.style));
  cli.print(summaryLines(reports, performance.now() - beganMs, cli.style));
  cli.note(warningsOf(reports));
  const written = writeRun(adapter.name, reports, folder);
  if (written.ok) cli.print([`report: ${relative('', written.value)}`]);
  else cli.tell(written.error);
  if (values.json) cli.printJson(summaryOf(reports));
  const outcomes = reports.flatMap((report) => report.outcomes);
  return exitCodeOf(verdictOfTested(outcomes));
});

async function defaultAdapter(submission: string): Promise<string> {
  const own = submission === projectFolder ? undefined : await ownAdapterFile(submission);
  return own ?? join(projectFolder, 'adapters/hearsay.yaml');
}

/** A report for other programs: the verdicts without the recorded events. */
function summaryOf(reports: readonly ScenarioReport[]): unknown {
  return reports.map(({ events, ...report }) => ({
    ...report,
    errors: events.filter(({ kind }) => kind === 'errored'),
    outcomes: report.outcomes.map((outcome) => ({
      ...outcome,
      evidence: outcome.evidence.map(formatEvent),
    })),
  }));
}
