/** `lab grade-all` needs the files of a class named only once. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import {
  lastClassFolder,
  saveSettings,
  withLastSettings,
} from '@hearsay/grader/class/class-settings';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { afterEach, expect, test, vi } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { gradeAllCommand } from '../../src/commands/grade-all.js';

const none = { adapter: undefined, rubric: undefined, corrections: undefined };

afterEach(() => {
  vi.restoreAllMocks();
});

test('a class keeps its rubric and corrections when they are not named again', async () => {
  const folder = folderWith({
    'class/Eve.zip': 'no archive',
    'ours.yaml':
      `title: Ours\nscenarios: ${join(projectFolder, 'scenarios')}\n` +
      'items: [{ item: It works, points: 7, shown-by: [registration/registers-with-majority] }]\n',
    'decided.yaml': 'Eve: { It works: { points: 3, because: shown in person } }\n',
  });
  let said = '';
  for (const stream of [process.stdout, process.stderr]) {
    vi.spyOn(stream, 'write').mockImplementation((text) => {
      said += text;
      return true;
    });
  }
  const file = (name: string) => join(folder, name);
  const grade = async (...files: string[]) => {
    said = '';
    const code = await gradeAllCommand.run([file('class'), '--out', file('out'), ...files]);
    return { code, marks: readFileSync(file('out/marks.csv'), 'utf8') };
  };
  const named = ['--rubric', file('ours.yaml'), '--corrections', file('decided.yaml')];
  const first = await grade(...named);
  expect(first, said).toMatchObject({ code: 0 });
  expect(first.marks).toContain('It works (7)');
  expect(said).not.toContain('last time');

  writeFileSync(file('out/moodle.csv'), 'of yesterday');
  expect(await grade()).toEqual(first);
  expect(said).toContain('moodle.csv is from an earlier time; renew it with --moodle');
  const options = ['rubric ours.yaml', 'corrections decided.yaml'].map((one) => {
    const [option, name = ''] = one.split(' ');
    return `--${option} ${relative('', file(name))}`;
  });
  expect(said).toContain(`as the last time: ${options.join(' ')}\n`);
  expect(said).toContain('1 correction from ');
});

test('the files are still found when the folders are moved together, and others can be named', () => {
  const folder = folderWith({});
  mkdirSync(join(folder, 'course/out'), { recursive: true });
  const given = { ...none, rubric: join(folder, 'course/ours.yaml') };
  saveSettings(given, join(folder, 'course/out'), join(folder, 'course/class'));
  renameSync(join(folder, 'course'), join(folder, 'moved'));
  const out = join(folder, 'moved/out');
  const expected = relative('', join(folder, 'moved/ours.yaml'));
  expect(withLastSettings(none, out)).toEqual({ ...none, rubric: expected });
  expect(lastClassFolder(out)).toBe(relative('', join(folder, 'moved/class')));
  const other = { ...none, rubric: 'other.yaml' };
  expect(withLastSettings(other, out)).toEqual(other);
});

test.each(['{', '{"version":2,"rubric":"x.yaml"}', '{"version":1,"rubric":7}'])(
  'a file of settings that this version cannot read, %s, is ignored',
  (text) => {
    expect(withLastSettings(none, folderWith({ 'settings.json': text }))).toEqual(none);
  },
);
