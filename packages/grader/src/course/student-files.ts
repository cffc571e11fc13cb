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

/** The course's own text, the contract of its edition, and all that earns points. */
export function handoutOf(course: Course): string {
  const template = readFileSync(join(courseFolder, 'handout.md'), 'utf8');
  // A kit has the finished handout, in which staff's text may look like a placeholder.
  if (!template.startsWith('# {title}')) return template;
  const parts = {
    title: [cell(course.title), course.handout?.trim()],
    stages: [stagesTable(course), itemsTable(course)],
  };
  return template
    .replace(editionPattern, (_, year, part) => (Number(year) === course.edition ? part : ''))
    .replace(/\{(title|stages)\}/g, (_, name: keyof typeof parts) =>
      parts[name].filter(Boolean).join('\n\n'),
    );
}

function cell(text = ''): string {
  return text
    .replace(/\s+/g, ' ')
    .replace(/[\\|<[*]/g, '\\$&')
    .trim();
}

function stagesTable({ stages }: Course): string {
  const hidden = stages.filter(({ isHidden }) => isHidden);
  const rows = stages
    .filter(({ isHidden }) => !isHidden)
    .map((one) => `| ${one.number} | ${cell(one.title)} | ${one.points} | ${cell(one.about)} |`);
  const hiddenPoints = formatPoints(sumOf(hidden, ({ points }) => points));
  const hiddenNote =
    `\nThe grade also has ${pluralize(hidden.length, 'hidden stage')} for the same contract, ` +
    `with ${hiddenPoints} points.`;
  return [
    '| stage | title | points | what the grader does |',
    '| ---: | --- | ---: | --- |',
    ...rows,
    ...(hidden.length > 0 ? [hiddenNote] : []),
  ].join('\n');
}

function itemsTable({ items }: Course): string | undefined {
  if (items === undefined) return undefined;
  return [
    '## What staff marks',
    '',
    '| item | points | task |',
    '| --- | ---: | --- |',
    ...items.map((one) => `| ${cell(one.title)} | ${one.points} | ${cell(one.about)} |`),
  ].join('\n');
}

/** A course file without what only staff may know. */
export function publicCourseFile({ title, edition, items, handout }: Course): string {
  return stringify({ version: 1, title, edition, items, handout });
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
