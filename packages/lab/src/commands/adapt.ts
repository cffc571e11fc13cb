/** `lab adapt`: drafts the adapter of a submission, or of each one in a class. */
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { adaptClass, type ClassDraft, isClassFolder } from '@hearsay/grader/adapt/adapt-class';
import { adaptSubmission } from '@hearsay/grader/adapt/adapt-submission';
import { watchMsMax } from '@hearsay/grader/adapt/watch';
import { archivePattern } from '@hearsay/grader/class/uploads/archive';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import { unpackSubmission } from '@hearsay/grader/class/uploads/unpack-submission';
import { ProcessSupervisor } from '@hearsay/grader/program/sandbox/process-supervisor';
import { createRunFolder } from '@hearsay/grader/run/run-folder';
import { path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { shellWord } from '@hearsay/runtime/cli/shell-word';
import { version } from '@hearsay/runtime/version';
import { failWith, interruptible, runsSetting } from './run-settings.js';
import { defineSubcommand } from './subcommand.js';

const program = {
  name: 'lab adapt',
  version,
  meaning:
    'Drafts an adapter: runs the program in a small network, and learns its messages and log ' +
    'lines from what it sees.',
  examples: [
    { command: 'npx --no-install lab adapt ../submission', does: 'prints it' },
    {
      command: 'npx --no-install lab adapt ../submission --out my.yaml',
      does: 'writes it into a new file',
    },
    {
      command: 'npx --no-install lab adapt ../class',
      does: 'writes one for each submission, beside it',
    },
  ],
  args: {
    value: 'PATH',
    meaning: "the submission's folder or archive, or the folder of a class",
    isRequired: true,
    allowsMany: false,
  },
  settings: {
    out: setting<string | undefined>({
      flag: '--out',
      value: 'FILE',
      meaning: 'file to write; an existing file is never overwritten',
      parse: path,
      fallback: undefined,
      fallbackText: 'standard output',
    }),
    runs: runsSetting,
  },
} as const satisfies Program<Settings>;

/** The subcommand. Progress goes to stderr, so that the draft can be piped. */
export const adaptCommand = defineSubcommand(program, async ({ out, runs }, [given = '']) => {
  const submission = resolve(given);
  const isThere = existsSync(submission);
  const isFolder = isThere && statSync(submission).isDirectory();
  if (!isFolder && !(isThere && archivePattern.test(submission))) {
    return failWith(`${given} is neither a folder nor an archive: name the submission`);
  }
  if (out !== undefined && existsSync(out))
    return failWith(`${out} is there already: name a new file`);
  const name = basename(submission).replace(archivePattern, '');
  const folder = createRunFolder(runs, `adapt-${name}`, Date.now());
  return interruptible(async (signal) => {
    const supervisor = new ProcessSupervisor();
    const progress = new Progress();
    const options = { folder, supervisor, signal, onStep: (what: string) => progress.show(what) };
    try {
      const students =
        isFolder && isClassFolder(submission) ? findSubmissions(submission, folder) : undefined;
      const [only] = students?.length === 1 && out !== undefined ? students : [];
      if (students !== undefined && only === undefined) {
        if (out !== undefined) return failWith('a class has several adapters: leave out --out');
        const drafts = await adaptClass(submission, students, options, progress.showDraft);
        progress.clear();
        return signal.aborted ? printInterrupted(drafts) : printClass(given, drafts);
      }
      const upload = { path: submission, kind: 'archive', file: name, canvasNumber: 0 } as const;
      const opened =
        isFolder && only === undefined
          ? undefined
          : await unpackSubmission(only?.uploads ?? [upload], join(folder, 'unpacked'));
      if (opened?.ok === false) return failWith(`${given}: ${opened.error}`);
      const root = opened?.value ?? submission;
      const draft = await adaptSubmission({ ...options, name, submission: root });
      progress.clear();
      if (!draft.ok) return signal.aborted ? 130 : failWith(startHelp(draft.error, folder));
      const { yaml, notUnderstood } = draft.value;
      if (out === undefined) process.stdout.write(yaml);
      else writeFileSync(out, yaml, { flag: 'wx' });
      const file = out === undefined ? 'FILE' : shellWord(out);
      // `lab check` takes only folders.
      const checked = opened === undefined ? given : relative('', root);
      const kinds = `${pluralize(notUnderstood.length, 'kind')} of messages or log lines`;
      process.stderr.write(
        `${kinds} not understood; the end of the draft lists them.\n` +
          `Correct the draft, then check it:\n` +
          `npx --no-install lab check ${shellWord(checked)} --adapter ${file}\n`,
      );
      return 0;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === undefined) throw error;
      return failWith(`${out ?? folder} cannot be written: ${message}`);
    } finally {
      progress.clear();
      await supervisor.close();
    }
  });
});

function startHelp(problem: string, folder: string): string {
  return (
    `${problem}\n` +
    `The programs' output is in ${relative('', folder)}. Write the adapter by hand: ` +
    'docs/ADAPTERS.md has an example.'
  );
}

/** One line on a terminal, which is replaced; a line for each step in a log. */
class Progress {
  private readonly isTerminal = process.stderr.isTTY;
  private timer: NodeJS.Timeout | undefined;

  show(what: string): void {
    this.clear();
    if (!this.isTerminal) {
      process.stderr.write(`${what}\n`);
      return;
    }
    const beganMs = performance.now();
    const write = (): void => {
      const passedMs = performance.now() - beganMs;
      const longest = /(^|: )watching /.test(what)
        ? ` of at most ${formatSeconds(watchMsMax)}`
        : '';
      const time = passedMs < 1_000 ? '' : ` (${formatSeconds(passedMs)}${longest})`;
      process.stderr.write(`\r\u001b[K${what.slice(0, 60)}${time}`);
    };
    write();
    this.timer = setInterval(write, 1_000);
  }

  readonly showDraft = (
    { student, file, problem }: ClassDraft,
    done: number,
    all: number,
  ): void => {
    this.clear();
    const [reason] = (problem ?? '').split('\n');
    process.stderr.write(
      `${done} of ${all}  ${student}${file === undefined ? `: ${reason}` : ''}\n`,
    );
  };

  clear(): void {
    clearInterval(this.timer);
    if (this.isTerminal) process.stderr.write('\r\u001b[K');
  }
}

function printInterrupted(drafts: readonly ClassDraft[]): number {
  const done = pluralize(drafts.filter(({ file }) => file !== undefined).length, 'adapter');
  process.stderr.write(`interrupted: ${done} written; the same command continues\n`);
  return 130;
}

/** Submissions of one dialect need to be looked at only once. */
function printClass(given: string, drafts: readonly ClassDraft[]): number {
  const groups = new Map<string, ClassDraft[]>();
  for (const draft of drafts.filter(({ file }) => file !== undefined)) {
    groups.set(draft.dialect, [...(groups.get(draft.dialect) ?? []), draft]);
  }
  for (const group of groups.values()) {
    const [first] = group;
    const unclear = first?.notUnderstood ? `, ${first.notUnderstood} not understood` : '';
    process.stdout.write(`${group.map(({ file }) => basename(file ?? '')).join(', ')}${unclear}\n`);
  }
  const missing = drafts.filter(({ file }) => file === undefined);
  if (missing.length > 0) {
    process.stdout.write(`\nwithout an adapter:\n`);
    for (const { student, problem } of missing) {
      process.stdout.write(`  ${student}: ${problem?.replaceAll('\n', '\n    ')}\n`);
    }
  }
  process.stderr.write(
    'Adapters on one line are alike: check one of them, and correct the others in the same way.\n' +
      'Then grade the class:\n' +
      `npx --no-install lab grade-all ${shellWord(given)}\n`,
  );
  return missing.length === 0 ? 0 : 1;
}
