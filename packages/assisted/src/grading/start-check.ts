/**
 * Checks before grading that a submission's nodes start and listen. Most that fail have a wrong
 * adapter, and staff can correct it before hours of grading.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { attempt } from '@hearsay/common/result';
import type { StartFailure } from '@hearsay/grader/grade/grading-method';
import { truncate } from '@hearsay/grader/report/event-text';
import { nodesWith } from '@hearsay/grader/run/outcome';
import type { Adapter } from '../adapters/adapter.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { scenarioSchema } from '../run/scenario/scenario.js';
import { sharesFiles } from '../run/startup-addresses.js';
import { runSuite, type ScheduleOptions, type SuiteRun } from '../run/suite-run.js';

/**
 * Lines that are kept of a program's first output, which usually shows the cause, and their length.
 */
const linesMax = 6;
const charactersMax = 120;

/** The smallest network that a program supports. */
function networkFor(adapter: Adapter): object {
  const files = [{ name: 'notes.txt', bytes: 100, at: 'peer 1' }];
  if (sharesFiles(adapter)) return { peers: 1, files };
  return adapter.seed === undefined ? { peers: 2, links: ['1-2'] } : { seeds: 1, peers: 1 };
}

function startScenarioFor(adapter: Adapter): NamedScenario {
  const scenario = scenarioSchema.parse({
    title: 'The least network starts',
    network: networkFor(adapter),
    steps: [{ start: 'everything' }],
  });
  return { id: 'trial', scenario };
}

/** Checks a submission; returns undefined if it starts. */
export async function checkStart(
  options: Omit<SuiteRun, 'scenarios'> & Pick<ScheduleOptions, 'signal'>,
): Promise<StartFailure | undefined> {
  const [report] = await runSuite({
    ...options,
    scenarios: [startScenarioFor(options.adapter)],
    processesMax: undefined,
    callbacks: {},
  });
  if (report === undefined) return undefined;
  const listening = nodesWith(report, 'listening');
  const silent = nodesWith(report, 'started').find((node) => !listening.includes(node));
  const [why, ...more] = report.notes.flatMap((note) => note.split('\n'));
  if (why === undefined) return undefined;
  const printed = silent === undefined ? more : firstLines(report.folder, silent);
  return { why, printed: printed.slice(0, linesMax).map(printableLine) };
}

function firstLines(folder: string, node: string): string[] {
  const path = join(folder, `${node.replace(' ', '-')}.output.txt`);
  // There is no file if the node printed nothing.
  const text = attempt(() => readFileSync(path, 'utf8')) ?? '';
  return text.split('\n').filter((line) => line.trim() !== '');
}

function printableLine(line: string): string {
  return truncate(escapeControlCharacters(line.replaceAll('\t', '  ').trimEnd()), charactersMax);
}
