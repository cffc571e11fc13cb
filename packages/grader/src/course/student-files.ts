/** The files with which a student begins: the handout, the config and a starter. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import { stringify } from 'yaml';
import { type Course, courseFileName, courseFolder } from '../grade/course-file.js';
import { formatPoints, sumOf } from '../grade/points.js';
import { testReportFolder } from '../program/submission/submission-files.js';
import { type Language, starterFolder } from './program-file.js';

export const handoutName = 'ASSIGNMENT.md';

/** A part of the handout that belongs to one edition. */
const editionPattern = /<!-- (\d+) -->\r?\n([\s\S]*?)<!-- all -->\r?\n/g;

/** The contract of the course's edition, and the stages that are not hidden. */
export function handoutOf({ title, edition, stages }: Course): string {
  const cell = (text: string) =>
    text
      .replace(/\s+/g, ' ')
      .replace(/[\\|<[*]/g, '\\$&')
      .trim();
  const hidden = stages.filter(({ isHidden }) => isHidden);
  const rows = stages
    .filter(({ isHidden }) => !isHidden)
    .map((one) => `| ${one.number} | ${cell(one.title)} | ${one.points} | ${cell(one.about)} |`);
  const hiddenPoints = formatPoints(sumOf(hidden, ({ points }) => points));
  const hiddenNote =
    `\nThe grade also has ${pluralize(hidden.length, 'hidden stage')} for the same contract, ` +
    `with ${hiddenPoints} points.`;
  const table = [
    '| stage | title | points | what the tester does |',
    '| ---: | --- | ---: | --- |',
    ...rows,
    ...(hidden.length > 0 ? [hiddenNote] : []),
  ];
  return readFileSync(join(courseFolder, 'handout.md'), 'utf8')
    .replace(editionPattern, (_, year, part) => (Number(year) === edition ? part : ''))
    .replace(/\{(title|stages)\}/g, (_, name) =>
      name === 'title' ? cell(title) : table.join('\n'),
    );
}

/** A course file without what only staff may know. */
export function publicCourseFile({ title, edition }: Course): string {
  return stringify({ version: 1, title, edition });
}

/** The contents by the names of the files. */
export function studentFiles(course: Course, language: Language): Record<string, string> {
  const folder = starterFolder(language);
  const starter = readdirSync(folder).map((name) => [
    name,
    readFileSync(join(folder, name), 'utf8'),
  ]);
  return {
    [handoutName]: handoutOf(course),
    [courseFileName]: publicCourseFile(course),
    'config.txt': '127.0.0.1:5001\n127.0.0.1:5002\n127.0.0.1:5003\n',
    '.gitignore': `${testReportFolder}/\nseedlog_*.txt\npeerlog_*.txt\n`,
    ...Object.fromEntries(starter),
  };
}
