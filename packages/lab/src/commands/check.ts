/** `lab check`: tests whether an adapter fits its program. */

import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { formatSeconds } from '@hearsay/common/number-format';
import { findingsOf, isAllFound } from '@hearsay/grader/adapt/findings';
import { findingLines, startLines } from '@hearsay/grader/adapt/findings-lines';
import { trialFor, trialMsMax } from '@hearsay/grader/adapt/trial';
import { linesBelow } from '@hearsay/grader/adapt/written';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import type { NamedScenario } from '@hearsay/grader/run/scenario/load-scenarios';
import { runSuite } from '@hearsay/grader/run/suite-run';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import { commandOutput, interruptible, runsSetting } from './run-settings.js';
import { shippedPath } from './shipped-path.js';
import { defineSubcommand } from './subcommand.js';
import { loadSubmission } from './submission.js';

/** How often the elapsed time is updated on a terminal. */
const tickMs = 1_000;

const program = {
  name: 'lab check',
  version,
  meaning:
    'Runs a program briefly and shows which of its messages and log lines the adapter ' +
    'understands.',
  examples: [
    {
      command: 'npx --no-install lab check ../submission',
      does: 'with the adapter.yaml in its folder',
    },
    {
      command: 'npx --no-install lab check ../submission --adapter my.yaml',
      does: 'with another adapter',
    },
  ],
  args: {
    value: 'PATH',
    meaning: "the submission's folder",
    isRequired: true,
    allowsMany: false,
  },
  settings: {
    adapter: setting<string | undefined>({
      flag: '--adapter',
      value: 'FILE',
      meaning: 'adapter: how to start the program and read its output',
      parse: shippedPath,
      fallback: undefined,
      fallbackText: "the submission's own adapter.yaml",
    }),
    runs: runsSetting,
  },
} as const satisfies Program<Settings>;

/** Exits with 0 if all expected messages were matched, 1 if not, and 2 if there is no adapter. */
export const checkCommand = defineSubcommand(program, async (settings, [path = '']) => {
  const opened = await loadSubmission(path, settings.adapter);
  if (opened === undefined) return 2;
  const { name, submission, adapter, adapterFile: file } = opened;
  const trial = trialFor(adapter);
  const folder = createRunFolder(settings.runs, `check-${name}`, Date.now());
  const { style, print } = commandOutput(false);
  return interruptible(async (signal) => {
    const stopElapsedTime = showElapsedTime(trialMsMax(adapter));
    const [report] = await runSuite({
      adapter,
      submission,
      folder,
      scenarios: [trial],
      signal,
      callbacks: {},
      processesMax: undefined,
      rng: 1,
    }).finally(stopElapsedTime);
    if (signal.aborted || report === undefined) return 130;
    const findings = findingsOf(
      adapter,
      report.events,
      existsSync(report.folder) ? linesBelow(report.folder, adapter) : [],
    );
    const startProblems = startProblemsOf(trial, report);
    print([...startLines(report.events, style), ...startProblems]);
    if (startProblems.length === 0) print(findingLines(findings, style));
    const isFine = startProblems.length === 0 && isAllFound(findings);
    const verdict = isFine
      ? style.colors.green('The adapter understands everything it can.')
      : style.colors.red(fixText(startProblems.length > 0, relative('', file)));
    print(['', `${verdict} (${formatSeconds(report.tookMs)}, ${relative('', report.folder)})`]);
    return isFine ? 0 : 1;
  });
});

function fixText(hasStartProblem: boolean, file: string): string {
  return hasStartProblem
    ? `Correct how ${file} starts the program, then check again.`
    : `Correct the lines of ${file} marked MISS, then check again; use \`never\` for lines ` +
        'that the program does not log.';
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

/**
 * Shows the elapsed time on a terminal.
 *
 * @returns a function that removes it.
 */
function showElapsedTime(msMax: number): () => void {
  const out = process.stderr;
  if (!out.isTTY) return () => {};
  const beganMs = performance.now();
  const clear = '\r\u001b[K';
  const show = (): void => {
    const passed = formatSeconds(performance.now() - beganMs);
    out.write(`${clear}running: ${passed} of at most about ${formatSeconds(msMax)}`);
  };
  const timer = setInterval(show, tickMs);
  show();
  return () => {
    clearInterval(timer);
    out.write(clear);
  };
}
