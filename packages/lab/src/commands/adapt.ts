/** `lab adapt`: drafts the adapter of a submission, or of each one in a class. */

import { existsSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { adaptClass, type ClassDraft, isClassFolder } from '@hearsay/assisted/adapt/adapt-class';
import { adaptSubmission } from '@hearsay/assisted/adapt/adapt-submission';
import { verdictLines } from '@hearsay/assisted/adapt/findings-lines';
import { watchMsMax } from '@hearsay/assisted/adapt/watch';
import { formatSeconds } from '@hearsay/common/number-format';
import { file, unset } from '@hearsay/common/options/builders';
import { pluralize } from '@hearsay/common/pluralize';
import { archivePattern } from '@hearsay/grader/class/uploads/archive';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import { unpackSubmission } from '@hearsay/grader/class/uploads/unpack-submission';
import { hideFromSubmissions } from '@hearsay/grader/program/confinement/staff-files';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import { terminalStyleOf } from '@hearsay/runtime/cli/colors';
import { type Cli, interruptedCode, jsonOption } from '@hearsay/runtime/cli/command';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { typedPath } from '@hearsay/runtime/system/command-line';
import { isFolder, runsOption } from './grading.js';
import { labCommand } from './lab-command.js';

const program = {
  name: 'lab adapt',
  summary:
    'Drafts an adapter: runs the program in a small network, learns its messages and logs ' +
    'from what it sees, and says whether the draft is fit for grading.',
  examples: {
    'lab adapt ../submission': 'prints it',
    'lab adapt ../submission --out my.yaml': 'writes it into a new file',
    'lab adapt ../class': 'writes one for each submission, beside it',
  },
  args: { usage: 'PATH', help: "the submission's folder or archive, or the folder of a class" },
  options: {
    out: file('--out FILE', unset('standard output'), {
      help: 'file to write; an existing file is never overwritten',
    }),
    runs: runsOption,
    json: jsonOption,
  },
};

/** Progress goes to stderr, so that the draft can be piped. Exits with 1 if it is not fit. */
export const adaptCommand = labCommand(program, async ({ out, runs, json }, cli) => {
  const [given = ''] = cli.args;
  const submission = resolve(given);
  const isArchive = !isFolder(submission);
  if (isArchive && !(existsSync(submission) && archivePattern.test(submission))) {
    throw new UsageError(`${given} is neither a folder nor an archive: name the submission`);
  }
  if (out !== undefined && existsSync(out)) {
    throw new UsageError(`${out} is there already: name a new file`);
  }
  const name = basename(submission).replace(archivePattern, '');
  const folder = createRunFolder(runs, `adapt-${name}`, Date.now());
  const signal = cli.catchInterrupt();
  hideFromSubmissions([submission, runs]);
  const options = { folder, signal, onStep: (step: string) => showStep(step, cli) };
  try {
    const students =
      !isArchive && isClassFolder(submission) ? findSubmissions(submission, folder) : undefined;
    const [only] = students?.length === 1 && out !== undefined ? students : [];
    if (students !== undefined && only === undefined) {
      if (out !== undefined) throw new UsageError('a class has several adapters: leave out --out');
      const drafts = await adaptClass(submission, students, options, (draft, done, all) =>
        cli.note([`${done} of ${all}  ${draftText(draft)}`]),
      );
      return signal.aborted ? printInterrupted(drafts, cli) : printClass(given, drafts, cli);
    }
    const upload = { path: submission, kind: 'archive', file: name, canvasNumber: 0 } as const;
    const opened =
      isArchive || only !== undefined
        ? await unpackSubmission(only?.uploads ?? [upload], join(folder, 'unpacked'))
        : undefined;
    if (opened?.ok === false) throw new UsageError(`${given}: ${opened.error}`);
    const root = opened?.value ?? submission;
    const draft = await adaptSubmission({ ...options, name, submission: root });
    cli.progress.clear();
    if (!draft.ok && signal.aborted) return interruptedCode;
    if (!draft.ok) throw new UsageError(startHelp(draft.error, folder));
    const { yaml, fit } = draft.value;
    if (out !== undefined) writeFileSync(out, yaml, { flag: 'wx' });
    else if (!json) process.stdout.write(yaml);
    cli.printJson({ name, file: out, yaml, fit });
    // `lab check` takes only folders.
    const checked = typedPath(opened === undefined ? given : relative('', root));
    cli.note([
      'To see what each template matches, run:',
      `${typedCommand('lab check')} ${checked} --adapter ${typedPath(out ?? 'FILE')}`,
      '',
      ...verdictLines(fit, terminalStyleOf(process.stderr, process.env)),
    ]);
    return fit.verdict === 'not-fit' ? 1 : 0;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new UsageError(`${out ?? folder} cannot be written: ${message}`);
  }
});

function startHelp(problem: string, folder: string): string {
  return (
    `${problem}\n` +
    `The programs' output is in ${relative('', folder)}. Write the adapter by hand: ` +
    'docs/guides/adapters.md has an example.'
  );
}

/** A terminal shows the current step with its elapsed time. A log gets a line for each step. */
function showStep(step: string, cli: Cli): void {
  if (!process.stderr.isTTY) cli.note([step]);
  const longest = /(^|: )watching /.test(step) ? ` of at most ${formatSeconds(watchMsMax)}` : '';
  cli.progress.showEachSecond((passedMs) => {
    const time = passedMs < 1_000 ? '' : ` (${formatSeconds(passedMs)}${longest})`;
    return `${step.slice(0, 60)}${time}`;
  });
}

function draftText({ student, file, problem = '' }: ClassDraft): string {
  return file === undefined ? `${student}: ${problem.split('\n')[0]}` : student;
}

function printInterrupted(drafts: readonly ClassDraft[], cli: Cli): number {
  const done = pluralize(drafts.filter(({ file }) => file !== undefined).length, 'adapter');
  cli.note([`interrupted: ${done} written; the same command continues`]);
  return interruptedCode;
}

/** Adapters of one dialect and one verdict share a line, since they need the same correction. */
function printClass(given: string, drafts: readonly ClassDraft[], cli: Cli): number {
  cli.printJson({ drafts: drafts.map(({ dialect: _, ...draft }) => draft) });
  const written = drafts.filter(({ file }) => file !== undefined);
  const groups = Map.groupBy(
    written,
    ({ dialect, fit }) => `${fit?.verdict} ${fit?.items} ${dialect}`,
  );
  for (const group of groups.values()) {
    const fit = group[0]?.fit;
    const kept = 'Kept as it was. If it is a draft, its first lines have the verdict.';
    const lines = fit === undefined ? [kept] : verdictLines(fit, cli.style);
    const files = group.map(({ file }) => basename(file ?? '')).join(', ');
    cli.print([files, ...lines.map((line) => `  ${line}`)]);
  }
  const missing = drafts.filter(({ file }) => file === undefined);
  if (missing.length > 0) cli.print(['', 'without an adapter:']);
  for (const { student, problem } of missing) {
    cli.print([`  ${student}: ${problem?.replaceAll('\n', '\n    ')}`]);
  }
  cli.note([
    'Correct the adapters that are not fit. Adapters on one line need the same correction.',
    'Then grade the class with the rubric for your edition of the assignment, for example:',
    `${typedCommand('lab grade-all')} ${typedPath(given)} --rubric rubrics/2025.yaml`,
  ]);
  return missing.length > 0 || drafts.some(({ fit }) => fit?.verdict === 'not-fit') ? 1 : 0;
}
