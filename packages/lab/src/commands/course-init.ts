/** `course init`: writes a student's first files. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { choice, file, unset } from '@hearsay/common/options/builders';
import { languages, programFileName } from '@hearsay/grader/course/program-file';
import { handoutName, studentFiles } from '@hearsay/grader/course/student-files';
import { courseFileName, isCourseFile } from '@hearsay/grader/grade/course-file';
import { command, jsonOption } from '@hearsay/runtime/cli/command';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { typedPath } from '@hearsay/runtime/system/command-line';
import { chosenCourse, courseCommand, courseOptions } from './course-options.js';
import { isWholePackage } from './package-kind.js';

const program = {
  name: 'course init',
  summary: 'Writes the handout, the config and a starter into a folder. It overwrites no file.',
  examples: {
    'course init mine --language java': 'a new folder',
    'course init .': 'adds what the current folder lacks',
  },
  args: { usage: 'DIR', help: 'the folder for your program' },
  options: {
    language: choice('--language NAME', 'python', languages, {
      help: `language of the starter: ${languages.join(', ')}`,
    }),
    edition: courseOptions.edition,
    course: file('--course FILE', unset(`DIR/${courseFileName}, if it exists`), {
      help: 'course file for the handout',
    }),
    json: jsonOption,
  },
};

export const initCommand = command(program, async (values, cli) => {
  const [folder = ''] = cli.args;
  const course = chosenCourse(values, folder);
  const isBesideCourse = isWholePackage && isCourseFile(courseFileName);
  const files = studentFiles(course, values.language);
  const kept = Object.keys(files).filter((name) => existsSync(join(folder, name)));
  const written = Object.keys(files).filter((name) => !kept.includes(name));
  try {
    mkdirSync(folder, { recursive: true });
    for (const name of written)
      writeFileSync(join(folder, name), files[name] ?? '', { flag: 'wx' });
  } catch (error) {
    throw new UsageError(
      `${folder} cannot be written (${(error as Error).message}): name another folder`,
    );
  }
  cli.print([
    ...written.map((name) => `wrote ${join(folder, name)}`),
    ...kept.map((name) => `kept  ${join(folder, name)}`),
  ]);
  if (kept.includes(programFileName) || kept.includes(courseFileName)) {
    const names = `${programFileName}, ${courseFileName} and ${handoutName}`;
    cli.note([`For another language or edition, first delete ${names}.`]);
  }
  if (!values.course && written.includes(courseFileName) && isBesideCourse)
    cli.note([`The handout does not follow ./${courseFileName}: --course chooses the file.`]);
  const next = [`cd ${typedPath(folder)}`, courseCommand('test', folder)];
  cli.note([`Read ${handoutName}, and then type:`, ...next.map((line) => `  ${line}`)]);
  cli.printJson({ written, kept });
  return 0;
});
