/** `course kit`: makes the folder that students get. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { file } from '@hearsay/common/options/builders';
import { kitFiles } from '@hearsay/grader/class/platforms/course-kit';
import { loadStage } from '@hearsay/grader/course/run-stages';
import { command, jsonOption } from '@hearsay/runtime/cli/command';
import { printable } from '@hearsay/runtime/cli/printable';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { chosenCourse, courseOptions } from './course-options.js';

const program = {
  name: 'course kit',
  summary:
    'Makes what students get: the handout, the starters and the grader, without any solution or ' +
    'hidden stage.',
  examples: {
    'course kit': 'by course.yaml, or with all stages of 2025',
    'course kit --course ours.yaml --out handout': 'by another course file',
  },
  options: {
    ...courseOptions,
    out: file('--out DIR', 'kit', { help: 'new folder to write' }),
    json: jsonOption,
  },
};

export const kitCommand = command(program, async (values, cli) => {
  const { out } = values;
  const course = chosenCourse(values, '');
  try {
    // An older kit could have a stage that is hidden now.
    if (existsSync(out) && readdirSync(out).length > 0)
      throw new Error(`${out} is not empty: delete it, or name another folder with --out`);
    for (const stage of course.stages) await loadStage(stage);
    for (const { path, content, isProgram } of kitFiles(course)) {
      mkdirSync(dirname(join(out, path)), { recursive: true });
      writeFileSync(join(out, path), content, { mode: isProgram ? 0o755 : 0o644 });
    }
  } catch (error) {
    throw new UsageError(`the kit cannot be written: ${(error as Error).message}`);
  }
  const stages = course.stages.map(({ code, about, ...stage }) => stage);
  const { items = [] } = course;
  const width = Math.max(...[...stages, ...items].map(({ id }) => id.length));
  const row = (number: unknown, id: string, points: unknown, title: string) =>
    [`${number}`.padStart(5), id.padEnd(width), `${points}`.padStart(6), printable(title)].join(
      '  ',
    );
  cli.print([
    cli.style.colors.dim(row('stage', 'id', 'points', 'title')),
    ...stages.map((one) =>
      row(one.number, one.id, one.points, one.title + (one.isHidden ? ' (hidden)' : '')),
    ),
    ...items.map((one) => row('', one.id, one.points, `${one.title} (marked by staff)`)),
  ]);
  cli.note([`Give your students the folder ${out}, which has the edition ${course.edition}.`]);
  cli.printJson({ folder: out, edition: course.edition, stages, items: course.items });
  return 0;
});
