/**
 * Tries the machine with programs that are known to be good, in the sandbox of the hand-ins. One
 * runs before the first hand-in. If a hand-in does not build or start, one in its language follows.
 * The hand-in loses points only if that program works.
 */

import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import type { Stage } from '../grade/course-file.js';
import { MachineFault } from '../program/sandbox/machine-fault.js';
import { filesBelow } from '../program/submission/program-folder.js';
import { temporaryFolder } from '../program/submission/temporary-folder.js';
import type { ScenarioReport } from '../run/outcome.js';
import { type KnownGoodProgram, knownGoodPrograms, nodeProgram } from './known-good-programs.js';
import { loadProgramFile, programFileName, starterFolder } from './program-file.js';
import type { StagesRun } from './run-stages.js';

/** Runs stages as for a hand-in. */
export type Play = (
  run: Pick<StagesRun, 'submission' | 'stages' | 'folder'>,
) => Promise<ScenarioReport[]>;

const listens: Stage = {
  id: 'listens',
  number: 1,
  title: 'The seed listens',
  about: 'The grader connects to the seed.',
  points: 0,
  isHidden: false,
  code: 'export default async (t) => { await t.dial(await t.startSeed()); };',
};

export class MachineTrials {
  /** A failed trial is repeated for the next hand-in, since the machine may have recovered. */
  private readonly passed = new Set<string>();

  /** Throws a `MachineFault` if the sandbox does not work. */
  trySandbox(play: Play): Promise<void> {
    return this.tryOnce(nodeProgram, process.execPath, play);
  }

  /** Throws a `MachineFault` if the tools for the language of a submission do not work. */
  async tryToolsOf(submission: string, play: Play): Promise<void> {
    for (const [program, tool] of programsLike(submission)) await this.tryOnce(program, tool, play);
  }

  private async tryOnce(program: KnownGoodProgram, tool: string, play: Play): Promise<void> {
    if (this.passed.has(tool)) return;
    await using parent = await temporaryFolder('hearsay-trial-');
    const [submission, folder] = [join(parent.path, 'program'), join(parent.path, 'results')];
    writeProgram(program, tool, submission);
    const [report] = await play({ submission, stages: [listens], folder });
    // There is no report after an interruption.
    const outcome = report?.outcomes[0];
    if (outcome?.verdict === 'pass') this.passed.add(tool);
    if (outcome?.verdict !== 'fail') return;
    const cause = `a known good program in ${program.language} fails on this machine too`;
    throw new MachineFault(cause, [report?.startProblems?.[0]?.error ?? outcome.saw]);
  }
}

function writeProgram({ starter, files, seed }: KnownGoodProgram, tool: string, folder: string) {
  mkdirSync(folder);
  if (starter !== undefined) cpSync(starterFolder(starter), folder, { recursive: true });
  const commands = JSON.stringify({ seed: seed(JSON.stringify(tool)) });
  for (const [name, text] of Object.entries({ ...files, [programFileName]: commands }))
    writeFileSync(join(folder, name), text);
}

/** The commands name the tools. Behind a script or make, the commonest kind of source counts. */
function programsLike(submission: string): [KnownGoodProgram, tool: string][] {
  const file = loadProgramFile(submission);
  const commands = file.ok ? [file.value.seed, file.value.peer] : [];
  const words = commands.flatMap((one) => [one?.build ?? [], one?.run ?? []].flat());
  const named = knownGoodPrograms.flatMap((program) =>
    program.tools.filter((tool) => words.includes(tool)).map((tool) => ({ program, tool })),
  );
  if (named.length > 0) return named.map(({ program, tool }) => [program, tool]);
  const extensions = filesBelow(submission).map((path) => extname(path));
  const countOf = (program: KnownGoodProgram) =>
    extensions.filter((one) => program.extensions.includes(one)).length;
  const [most] = knownGoodPrograms.filter(countOf).sort((a, b) => countOf(b) - countOf(a));
  return most === undefined ? [] : [[most, most.tools[0]]];
}
