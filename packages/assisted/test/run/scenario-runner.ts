/** Runs a scenario with programs written by the test, and checks that no processes are left. */
import { mkdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ProcessSupervisor } from '@hearsay/grader/program/sandbox/process-supervisor';
import { hasProcessTable, processIds } from '@hearsay/grader/program/sandbox/process-table';
import { mayPing } from '@hearsay/grader/program/submission/project-text';
import type { Outcome, ScenarioReport } from '@hearsay/grader/run/outcome';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { runScenario } from '../../src/run/run-scenario.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';

/** What to run. Both roles are started with `node <name>`, unless the adapter says otherwise. */
export interface TestScenario {
  /** The files of the submission. */
  readonly files: Readonly<Record<string, string>>;
  readonly adapter?: object;
  readonly network?: object;
  readonly steps: readonly object[];
}

/** Keeps a folder for submissions and runs. */
export class ScenarioRunner {
  readonly folder = scratchFolder();
  readonly supervisor = new ProcessSupervisor();
  private runCount = 0;

  async run({
    files,
    adapter,
    network = { seeds: 1, peers: 0 },
    steps,
  }: TestScenario): Promise<ScenarioReport> {
    this.runCount += 1;
    const submission = join(this.folder, `submission-${this.runCount}`);
    mkdirSync(submission);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(submission, name), text);
    const plain = {
      name: 'trial',
      seed: { run: 'node seed.js {port}' },
      peer: { run: 'node peer.js {port}' },
      'starts-within': '20s',
      'starts-apart': '20ms',
      // At the interval of the assignment, the lab would give the seeds 3 s to find each other.
      timing: { liveness: '4s' },
      dialect: {},
    };
    const report = await runScenario({
      id: 'trial',
      scenario: scenarioSchema.parse({ title: 'A trial', network, steps }),
      adapter: adapterSchema.parse({ ...plain, ...adapter }),
      submission,
      mayPing: mayPing(new Map(Object.entries(files))),
      supervisor: this.supervisor,
      signal: new AbortController().signal,
      folder: join(this.folder, `run-${this.runCount}`),
      rng: this.runCount,
    });
    if (!report.ok) throw new Error(report.error);
    return report.value;
  }

  async close(): Promise<void> {
    await this.supervisor.close();
  }
}

/** The living processes that run inside a folder. Empty if the system does not tell. */
export function processesBelow(folder: string): number[] {
  if (!hasProcessTable) return [];
  return processIds().filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
    } catch {
      return false; // The process has ended or belongs to another user.
    }
  });
}

export function outcomeOf(report: ScenarioReport, name: string): Outcome {
  const outcome = report.outcomes.find((one) => one.name === name);
  if (outcome === undefined) throw new Error(`there is no expectation ${name}`);
  return outcome;
}
