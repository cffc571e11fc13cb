/** Each grade is written to the rows of the student or the team that made the hand-in. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orThrow } from '@hearsay/runtime/cli/usage-error';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../../test/kit/folders.js';
import { platformFacts } from '../../../src/class/hand-in-facts.js';
import { rowOf } from '../../../src/class/marks-table.js';
import { namesAgree } from '../../../src/class/platforms/sheets/same-name.js';
import { loadSheets, writeSheets } from '../../../src/class/platforms/sheets/sheet-files.js';
import { similaritiesOf } from '../../../src/class/similar-hand-ins.js';
import { gradeOf } from '../../../src/grade/grade.js';
import { rubric, sampleGrade } from '../../report/sample-reports.js';

/** @param points by the names of the uploads. A hand-in without a grade has none. */
async function fill(
  key: 'moodle' | 'canvas',
  table: string,
  points: Record<string, number | null>,
) {
  const out = folderWith({ 'sheet.csv': table });
  const sheets = orThrow(loadSheets({ [key]: join(out, 'sheet.csv') }, rubric));
  const submissions = Object.keys(points).map((student) => ({ student, aliases: [student] }));
  const rows = Object.entries(points).map(([student, earned]) =>
    earned === null
      ? rowOf(gradeOf(student, rubric, []))
      : { ...rowOf(sampleGrade(student)), earned, possible: 100, open: 0 },
  );
  const setup = { rubric, corrections: new Map() };
  const said = (await writeSheets(sheets, { rows, submissions, setup, out })).join('\n');
  const written: Record<string, string>[] = parse(readFileSync(join(out, `${key}.csv`)), {
    columns: true,
  });
  const grades = written.map((row) => row.Grade ?? `${row.ID}=${row['Lab (1)']}`).join(' ');
  return { grades, said, facts: [...platformFacts(submissions, out).values()] };
}

const worksheet = `Identifier,Full name,Status,Ryhmä,Grade,Maximum
Participant 11,Student A,Submitted - 2 days 3 hours late - Graded,R&D: 1,,100
Participant 12,Student B,Submitted - 2 days 3 hours late,R&D: 1,,100
Participant 13,Student C,"Submitted - Extension granted until: 5 March 2027, 9:00",red_team,,100
Participant 14,Student D,Submitted - 1 min late,red_team,,100
Participant 15,Student E,Submitted,Default group,,100
`;
const folder = (name: string) => `${name}_assignsubmission_file`;

test("each member gets the team's grade, although its number is that of another student", async () => {
  const { grades, facts } = await fill('moodle', worksheet, {
    [folder('Ramp;D 1_13')]: 10,
    [folder('red team_12')]: 20,
    [folder('Default group')]: 30,
  });
  expect(grades).toBe('10 10 20 20 30');
  expect(facts.map(({ late }) => late)).toEqual(['2 days 3 hours late', undefined, undefined]);
});

test('a hand-in whose id is that of another name gives no grade, and staff is told', async () => {
  const { grades, said } = await fill('moodle', worksheet, {
    [folder('Other team_11')]: 10,
    [folder('Student C_12')]: 20,
    [folder('Student E_15')]: 30,
  });
  expect(grades).toBe('    30');
  expect(said).toMatch(/disagree: Other team.*\(11 is Student A\), Student C.*\(12 is Student B\)/);
});

test('a row gets no grade if a second hand-in leads to it, even one without a grade', async () => {
  const points = { [folder('red team_1')]: 10, [folder('red team_2')]: null };
  expect((await fill('moodle', worksheet, points)).grades.trim()).toBe('');
});

test('the copies of an older Moodle are those of partners', async () => {
  const { grades, facts } = await fill('moodle', worksheet, {
    [folder('RD 1-Student A_11')]: 10,
    [folder('red team-Student C_13')]: 20,
    [folder('red team-Student D_14')]: 20,
  });
  expect(grades).toBe('10  20 20 ');
  expect(facts.map(({ team }) => team)).toEqual(['R&D: 1', 'red_team', 'red_team']);
});

test('an anonymous assignment needs no names', async () => {
  const table = 'ID,Status,Grade,Maximum\nTeilnehmer/in7,Abgegeben - 1 Tag später,,100\n';
  const { grades, facts } = await fill('moodle', table, { [folder('Teilnehmerin_7')]: 10 });
  expect([grades, facts[0]?.late]).toEqual(['10', '1 Tag später']);
});

const gradebook = `Student,ID,Section,Lab (1)
Points Possible,,,100
"A, Student",11,One,
"B, Student",12,One,
"C, Student",13,One,
`;

test("Canvas gets a team's grade in one member's row, but none under a classmate's name", async () => {
  const { grades, said, facts } = await fill('canvas', gradebook, {
    'teamred_LATE_11_901_a.zip': 10,
    'astudent_13_902_a.zip': 20,
  });
  expect(grades).toBe('=100 11=10');
  expect(said).toMatch(/teams.*teamred.*\(A Student\)/);
  expect(said).toMatch(/disagree: astudent.*\(13 is C Student\)/);
  expect(facts.map(({ late }) => late)).toEqual(['late', undefined]);
});

test('partners with copies of one file in Canvas all get a grade, and are not alike', async () => {
  const { grades, facts } = await fill('canvas', gradebook, {
    'astudent_11_901_a.zip': 10,
    'bstudent_12_901_a.zip': 10,
    'cstudent_13_902_a.zip': 20,
  });
  expect(grades).toBe('=100 11=10 12=10 13=20');
  const prints = Array.from({ length: 300 }, (_, index) => index);
  const teams = facts.map(({ team }) => team);
  expect(similaritiesOf([prints, prints], teams)).toEqual([undefined, undefined]);
  expect(similaritiesOf([prints, prints, prints], teams).filter(Boolean)).toHaveLength(3);
});

test.each([
  ['garciamaria', 'Maria García', true],
  ['Sean ONeil', "Sean O'Neil", true],
  ['Zo├½ M├╝ller', 'Zoë Müller', true],
  ['Maria Garcia', 'Maria Elena Garcia', true],
  ['李伟', '李 伟', true],
  ['李伟', '王芳', false],
  ['Student 1', 'Student 12', false],
  ['Maria Garcia', 'Maria Kim', false],
  ['A', 'Student A', false],
])('%s and %s can be one person: %s', (inFile, inSheet, agree) => {
  expect(namesAgree(inFile, inSheet)).toBe(agree);
});
