/** Moodle's grading worksheet with the grades of a class. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../../test/kit/folders.js';
import { rowOf } from '../../../src/class/marks-table.js';
import {
  type FilledSheet,
  fillSheet,
  type SheetGrade,
} from '../../../src/class/platforms/sheets/grade-sheet.js';
import { readWorksheet } from '../../../src/class/platforms/sheets/moodle-worksheet.js';
import { loadSheets, writeSheets } from '../../../src/class/platforms/sheets/sheet-files.js';
import { saveReports } from '../../../src/class/saved-grading.js';
import type { Correction } from '../../../src/grade/grade.js';
import { rubric, sampleGrade } from '../../report/sample-reports.js';

const loadWorksheet = (moodle: string) => loadSheets({ moodle }, rubric);
const setup = { rubric, corrections: new Map() };

const header =
  'Identifier,"Full name","Email address",Status,Grade,"Maximum Grade","Grade can be changed",' +
  '"Last modified (submission)","Last modified (grade)","Feedback comments"';
const date = '"Monday, 5 January 2026, 9:00 AM"';
const worksheet = [
  header,
  `"Participant 48213","Maria Garcia",maria@example.org,"Submitted",-,100.00,Yes,${date},-,`,
  '"Participant 48214","Jun Kim",jun@example.org,"No submission",-,100.00,Yes,-,-,"- see me"',
  '',
].join('\r\n');

const grade = (more: Partial<SheetGrade> = {}): SheetGrade => {
  return { student: 'Garcia Maria', ids: [], earned: 87.5, possible: 100, ...more };
};

function fill(text: string | Buffer, ...grades: SheetGrade[]): FilledSheet {
  const read = readWorksheet(Buffer.from(text));
  if (!read.ok) throw new Error(read.error);
  return fillSheet(read.value, grades);
}

test('a grade is filled in, and all else stays as it is', () => {
  const filled = fill(worksheet, grade({ ids: ['48213'] }));
  const [first, second, third] = filled.text.split('\r\n');
  const [, before, untouched] = worksheet.split('\r\n');
  expect([first, third]).toEqual([header, untouched]);
  expect(parse(second ?? '')).toEqual(parse((before ?? '').replace(',-,100.00', ',87.5,100.00')));
  expect(filled).toMatchObject({ filled: 1, missing: [], scaledTo: undefined });
});

test('a German worksheet from Excel keeps its mark, its delimiter and its decimal comma', () => {
  const german =
    '\ufeffID;Vollständiger Name;E-Mail-Adresse;Status;Bewertung;Bestwertung;Zuletzt geändert\n' +
    'Teilnehmer/in48213;Maria Garcia;maria@example.org;Abgegeben;;10,00;-\n';
  const filled = fill(german, grade());
  expect(filled.text).toBe(german.replace('Abgegeben;;', 'Abgegeben;8,75;'));
  expect(filled.scaledTo).toBe(10);
  expect(fill(german.replaceAll(';', '\t'), grade()).text).toContain('\t8,75\t10,00\t');
});

test('a number as online text is not the maximum of a single student', () => {
  const [first = '', second = ''] = worksheet.split('\r\n');
  const withText = [
    first.replace('"Last modified (grade)"', '"Online text","Last modified (grade)"'),
    second.replace(/,-,$/, ',12,-,'),
  ].join('\r\n');
  const { text, scaledTo } = fill(withText, grade({ ids: ['48213'] }));
  expect(text).toContain(',87.5,100.00,');
  expect(text).toMatch(/,12,-,$/);
  expect(scaledTo).toBeUndefined();
});

test('a number decides before a name, and two students with one name get no grade by it', () => {
  const twins = worksheet.replace('Jun Kim', 'GARCIA, Maria');
  expect(fill(twins, grade())).toMatchObject({ filled: 0, missing: ['Garcia Maria'] });
  const lines = fill(twins, grade({ ids: ['48214'] })).text.split('\r\n');
  expect(lines[1]).toBe(worksheet.split('\r\n')[1]);
  expect(lines[2]).toContain(',87.5,100.00,');
  expect(fill(worksheet, grade({ ids: ['1'] })).missing).toEqual(['Garcia Maria']);
});

test('a name that a spreadsheet would calculate stays text, with and without a grade', () => {
  const evil = ['=1+1', '+49 30', '-2+3', '@SUM(A1)', '=HYPERLINK("http://x.example","a,b")'];
  for (const name of evil) {
    const cell = `"${name.replaceAll('"', '""')}"`;
    const text = worksheet.replace('"Maria Garcia"', cell);
    for (const grades of [[], [grade({ ids: ['48213'] })]]) {
      const [, row] = parse(fill(text, ...grades).text);
      expect(row?.[1]).toBe(`'${name}`);
      expect(row?.[4]).toBe(grades.length === 0 ? '-' : '87.5');
    }
  }
  expect(fill(worksheet).text).toBe(worksheet);
});

test('any table keeps its cells', async () => {
  const cell = fc.string().map((text) => `x${text}`);
  await fc.assert(
    fc.property(fc.array(fc.tuple(cell, cell), { minLength: 1, maxLength: 5 }), (names) => {
      const quoted = (text: string) => `"${text.replaceAll('"', '""')}"`;
      const rows = names.map(
        ([name, note], index) => `P${index},${quoted(name)},s,,20,${quoted(note)}\n`,
      );
      const text = `a,b,c,d,e,f\n${rows.join('')}`;
      expect(fill(text).text).toBe(text);
      const filled = fill(text, grade({ ids: ['0'] })).text;
      const expected = parse(text);
      (expected[1] as string[])[3] = '17.5';
      expect(parse(filled)).toEqual(expected);
    }),
  );
});

const [, maria = '', jun = ''] = worksheet.split('\r\n');
const linesOf = (...lines: string[]): string => `${lines.join('\r\n')}\r\n`;

test.each([
  ['a row of empty cells', linesOf(header, maria, ',,,,,,,,,', jun, ',,,,,,,,,')],
  ['a line of spaces', linesOf(header, maria, jun, ' ')],
  ['empty lines above the header', linesOf('', ' ', header, '', maria, jun)],
  ["Excel's line for the separator", linesOf('sep=,', header, maria, jun)],
  ['a title and a row of sums', linesOf('Grades; 2026', header, maria, jun, 'Sum,,,,0,200,,,,')],
  ['a row that ends early', linesOf(header, maria.slice(0, -1), jun)],
  ['line ends of two kinds', `${header}\r\n${maria}\n${jun}\r`],
  ['UTF-16', Buffer.from(worksheet, 'utf16le')],
])('a worksheet with %s gives the same file for Moodle as a clean one', (_, text) => {
  // The notes name the lines that are left out.
  expect(fill(text, grade())).toEqual({ ...fill(worksheet, grade()), notes: expect.anything() });
});

test('the separator is that of the header, also below a line for the separator', () => {
  const table = 'ID;Name;Bewertung;Bestwertung\nP1;Maria Garcia;;10\nP2;Jun Kim;1,5; 10,00 \n';
  expect(fill(`\ufeffsep=;\n${table}`, grade({ earned: 50 })).text).toBe(
    `\ufeff${table.replace(';;', ';5;')}`,
  );
});

test.each([
  [
    Buffer.from('Identifier,Name\nP1,Jos\xe9\n', 'latin1'),
    'is not in UTF-8: save it as "CSV UTF-8"',
  ],
  [Buffer.from('PK\x03\x04\xff', 'latin1'), 'is a workbook or an archive: save it as "CSV UTF-8"'],
  ['', 'has no header'],
  ['<!DOCTYPE html>\n<title>Log in</title>\n', 'has no header'],
  [linesOf(header, ',,,,,,,,,'), 'has no students'],
  [linesOf(header, `${maria}"see`), 'is not valid CSV'],
  [linesOf(header, `${maria}good, but late`), 'has more cells in line 2 than in its header'],
  [
    linesOf('sep=,', header, `${maria}"two\r\nlines"`, '', jun.replace('-,100', 'late,100')),
    'has the grade "late" and the maximum "100.00" in line 6',
  ],
  [linesOf(header, maria, jun.replace('100.00', '50')), 'and the maximum "50" in line 3'],
  ['Status,Maximum,Grade,Name,ID\nSubmitted,10,,Maria,P1\n', 'numbers in its first column'],
  ['Identifier,Full name,Status,Grade\nP1,Maria,Submitted,-\n', 'has no column with the maximum'],
])('a file that is no worksheet is refused for its true cause (%#)', (content, cause) => {
  const loaded = loadWorksheet(join(folderWith({ 'ours.csv': content }), 'ours.csv'));
  expect(loaded).toEqual({ ok: false, error: expect.stringContaining(cause) });
  expect(loaded).not.toMatchObject({ error: expect.stringContaining('scale') });
});

test('the refusal names a scale if the assignment has one, and a file that is missing', () => {
  const folder = folderWith({
    'ours.csv': 'Identifier,Full name,Status,Grade,Scale\nP1,Maria,Submitted,-,"good, bad"\n',
  });
  const errorOf = (name: string): string => {
    const loaded = loadWorksheet(join(folder, name));
    return loaded.ok ? '' : loaded.error;
  };
  expect(errorOf('ours.csv')).toMatch(/ours\.csv has no column .* with points, not with a scale/);
  expect(errorOf('none.csv')).toMatch(/none\.csv cannot be read: ENOENT/);
});

test('the grader names the students with a grade of 0, and the lines that it leaves out', async () => {
  const loaded = readWorksheet(
    Buffer.from(linesOf('sep=,', 'Title', header, maria, jun, 'End', ' ', ',,')),
  );
  if (!loaded.ok) throw new Error(loaded.error);
  const rows = [
    { ...rowOf(sampleGrade('Garcia Maria')), open: 0 },
    { ...rowOf(sampleGrade('Kim Jun')), open: 0, earned: 0 },
  ];
  const out = folderWith();
  const file = join(out, 'moodle.csv');
  const lines = await writeSheets({ moodle: loaded.value }, { rows, submissions: [], setup, out });
  expect(lines.slice(1)).toEqual([
    '  Moodle may skip a grade of 0, so enter it by hand for: Kim Jun',
    '  lines without a student, which are left out: 2, 6',
  ]);
  expect(readFileSync(file, 'utf8')).toContain('No submission,0,100.00,');
});

test('the marks of a class go to the rows of their files, and the grader says what it did', async () => {
  const folder = folderWith({ 'worksheet.csv': worksheet.replace('Maria Garcia', 'M. G.') });
  const names = ['Garcia Maria', 'Wu Li'];
  const rows = names.map((name) => rowOf(sampleGrade(name)));
  const submissions = names.map((student, index) => ({
    student,
    aliases: [`${student}_${48213 + 10 * index}_assignsubmission_file_p2p.zip`],
  }));
  const loaded = loadWorksheet(join(folder, 'worksheet.csv'));
  if (!loaded.ok) throw new Error(loaded.error);
  const file = join(folder, 'moodle.csv');
  const lines = await writeSheets(loaded.value, { rows, submissions, setup, out: folder });
  expect(lines[0]).toMatch(/moodle\.csv has 1 grade, scaled from 21\.3 to 100 points$/);
  expect(lines.slice(1)).toEqual([
    '  open points count as 0 there: Garcia Maria, Wu Li',
    '  no row is clearly that of: Wu Li',
    '  these students get no grade: Jun Kim',
  ]);
  expect(readFileSync(file, 'utf8')).toContain(',46.95,100.00,');
});

test('the feedback has the losses, their reasons and the deductions, but no note for staff', async () => {
  const decided = new Map<string, Correction>([
    ['Each message is logged when it comes first', { points: 1, because: 'It logs <b> twice.' }],
    ['late', { points: 2, because: 'One day late.', isDeduction: true }],
  ]);
  const graded = sampleGrade('Garcia Maria', decided);
  const out = folderWith({ 'worksheet.csv': worksheet });
  const rows = [{ ...rowOf(graded), page: 'report.html', note: 'it may be a copy' }];
  const sheets = loadWorksheet(join(out, 'worksheet.csv'));
  if (!sheets.ok) throw new Error(sheets.error);
  const corrections = new Map([['Garcia Maria', decided]]);
  const write = () =>
    writeSheets(sheets.value, { rows, submissions: [], setup: { rubric, corrections }, out });
  expect((await write()).at(-1)).toMatch(/lacks reasons .*: Garcia Maria/);
  await saveReports(graded.reports, out);
  await write();
  const feedback = parse(readFileSync(join(out, 'moodle.csv')))[1]?.at(-1);
  expect(feedback).toMatch(/dead \(0 of 4.2\).*seed 3 still lists peer 1/);
  expect(feedback).toContain('It logs &lt;b&gt; twice.');
  expect(feedback).toContain('deducted 2 points: One day late.');
  expect(feedback).toContain('2 points are open');
  expect(feedback).not.toMatch(/copy|ten messages/);
});

test("new feedback replaces the grader's own, keeps that of staff, and is no formula", () => {
  const withLine = (text: string, line: string) =>
    fill(text, grade({ ids: ['48214'], feedback: [line] })).text;
  const first = withLine(worksheet, '=1+1');
  expect(parse(first)[2]?.at(-1)).toMatch(/^Feedback.*=1\+1.*- see me$/);
  for (const downloaded of [first, first.replaceAll('<br>', '')])
    expect(withLine(downloaded, 'Better.')).toBe(withLine(worksheet, 'Better.'));
});

test.each([
  ['Geändert,Feedback als Kommentar', '-,', 5],
  ['最終更新日時,フィードバックコメント', '2026年 01月 5日 09:00,', 5],
  ['Submitted,Online text,Graded,Palaute,Our notes', '-,,-,,', 7],
  ['Submitted,Online text,Graded', `-,,${date}`, -1],
])(
  'feedback goes only into its own column, and staff hears if there is none: %s',
  (titles, cells, column) => {
    const table = `a,b,c,d,${titles}\nP1,Maria Garcia,,10,${cells}\n`;
    const { text, notes } = fill(table, grade({ feedback: ['Good.'] }));
    expect(parse(text)[1]?.findIndex((cell) => cell.includes('Good.'))).toBe(column);
    expect(notes.join().includes('enable "Feedback comments"')).toBe(column < 0);
  },
);
