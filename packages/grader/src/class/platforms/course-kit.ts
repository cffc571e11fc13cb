/**
 * Collects what students get: the handout, the starters and the tester, as a package that needs
 * only Node. It has no solution, no node of Hearsay, and neither the code nor the name of a hidden
 * stage.
 */
import { languages } from '../../course/program-file.js';
import { handoutName, handoutOf, publicCourseFile } from '../../course/student-files.js';
import { type Course, courseFileName } from '../../grade/course-file.js';
import {
  type ArchiveFile,
  filesAt,
  manifestFile,
  modulePaths,
  runnerPaths,
  stageFiles,
  textFile,
} from './package-parts.js';

const launcher = `#!/usr/bin/env node
// The \`hearsay\` command of this kit, which has \`course init\` and \`course test\`.
import { launch } from './packages/runtime/bin/launch.cjs';

if (process.argv[2] === 'course') process.argv.splice(2, 1);
await launch('hearsay', 'course');
`;

const readme = `# Start here

${handoutName} is your task. You need Node 26 or later, and your own programming language.
Keep this folder, and type these commands in it:

    npm install --global .
    hearsay course init ../mine --language python
    cd ../mine
    hearsay course test

There are starters for ${languages.join(', ')}. Nothing needs the internet.

If you may not install programs, skip the first command. Then type \`node\` and the path of this
folder's \`hearsay.js\` in place of \`hearsay\`.
`;

/** All files. Throws if one cannot be read. */
export function kitFiles(course: Course): ArchiveFile[] {
  const handout = handoutOf(course);
  return [
    textFile('README.md', readme),
    textFile(handoutName, handout),
    textFile('course/handout.md', handout),
    textFile(`course/${courseFileName}`, publicCourseFile(course)),
    textFile('hearsay.js', launcher),
    manifestFile({ hearsay: 'hearsay.js' }),
    ...stageFiles(course.stages.filter(({ isHidden }) => !isHidden)),
    ...[...runnerPaths, ...modulePaths(['course.js'], /^course-(init|test)-/)].flatMap(filesAt),
  ];
}
