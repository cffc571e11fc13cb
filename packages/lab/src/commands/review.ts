/** `lab review`: lets staff decide the open, doubtful and failed items of a class. */

import { existsSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { classFiles } from '@hearsay/grader/class/class-overview';
import { lastClassFolder, withLastSettings } from '@hearsay/grader/class/class-settings';
import { readFirstMarks } from '@hearsay/grader/class/migrations/first-marks';
import { CorrectionsFile } from '@hearsay/grader/class/review/corrections-file';
import { readQuestions } from '@hearsay/grader/class/review/questions';
import { serveReview } from '@hearsay/grader/class/review/review-server';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import { defaultCorrectionsFile } from '@hearsay/grader/grade/corrections';
import { orThrow, UsageError } from '@hearsay/runtime/cli/usage-error';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { typedPath } from '@hearsay/runtime/system/command-line';
import { webOptions } from '@hearsay/web/web-options';
import { classFolder, classOptions } from './grade-all.js';
import { rubricOption } from './grading.js';
import { readRubric } from './grading-setup.js';
import { labCommand } from './lab-command.js';

const program = {
  name: 'lab review',
  summary: 'Shows the open and failed items of a class in the browser, and saves your decisions.',
  examples: {
    'lab review ../class': 'after `lab grade-all ../class`',
    'lab review results': 'after `lab grade-all ../class --out results`',
  },
  args: { usage: 'CLASS', help: 'the folder with the submissions, or that with their results' },
  options: { ...classOptions, webPort: webOptions.webPort },
};

export const reviewCommand = labCommand(program, async (values, cli) => {
  const [given = ''] = cli.args;
  const usual = classFolder(basename(resolve(given)));
  // Staff may keep a copy of the marks beside the submissions.
  const isResult =
    existsSync(join(given, classFiles.table)) &&
    ['reports', 'submissions', classFiles.page].some((name) => existsSync(join(given, name)));
  const out = isResult ? given : usual;
  if (!existsSync(join(out, classFiles.table))) {
    const fix = `run ${typedCommand('lab grade-all')} first, or name the folder that --out named`;
    throw new UsageError(`${given} has no results, and neither has ${usual}: ${fix}`);
  }
  if (existsSync(join(out, 'shard.json'))) {
    throw new UsageError(`${out} is a part of a class: run ${typedCommand('lab merge')} first`);
  }
  const files = withLastSettings({ ...values, adapter: undefined }, out);
  const rubric = await readRubric(files.rubric ?? rubricOption.fallback);
  const submissions = isResult ? lastClassFolder(out) : given;
  // If the submissions have moved, the page says that it lacks their source.
  const sources = submissions
    ? attempt(() => findSubmissions(resolve(submissions), resolve(out)))
    : [];
  const path = files.corrections ?? defaultCorrectionsFile;
  const fileFor = (students: readonly string[]) =>
    new CorrectionsFile(path, rubric, students, readFirstMarks(out));
  const read = await readQuestions(
    out,
    rubric,
    sources,
    (done, all) => cli.progress.show(`read ${done} of ${all} reports`),
    (students) => orThrow(fileFor(students).read()),
  );
  cli.progress.clear();
  const { students, questions, isDraft, record } = orThrow(read);
  if (questions.length === 0) {
    cli.print(['no item is open, doubtful or failed']);
    return 0;
  }
  const isUsual = submissions && relative(out, classFolder(basename(resolve(submissions)))) === '';
  const words = [
    submissions ?? 'FOLDER-OF-SUBMISSIONS',
    ...(isUsual ? [] : ['--out', out]),
    ...(values.rubric ? ['--rubric', values.rubric] : []),
    ...(values.corrections ? ['--corrections', values.corrections] : []),
    ...(isDraft ? ['--quick'] : []),
  ];
  const command = `${typedCommand('lab grade-all')} ${words.map(typedPath).join(' ')}`;
  const title = basename(resolve(submissions ?? out));
  const texts = { title, command };
  const server = await serveReview(questions, fileFor(students), texts, values.webPort, record);
  cli.catchInterrupt();
  cli.tell(`open this address; your decisions are saved in ${path}; Ctrl-C ends`);
  cli.print([server.url]);
  await cli.untilInterrupt();
  server.close();
  cli.tell(`to update the marks and reports: ${command}`);
  return 0;
});
