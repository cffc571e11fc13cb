/** The file for the import of Canvas's gradebook. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orThrow } from '@hearsay/runtime/cli/usage-error';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../../test/kit/folders.js';
import { rowOf } from '../../../src/class/marks-table.js';
import { loadSheets, writeSheets } from '../../../src/class/platforms/sheets/sheet-files.js';
import { rubric, sampleGrade } from '../../report/sample-reports.js';

const identity = 'Student,ID,SIS User ID,SIS Login ID,Section';
const gradebook = `${identity},Notes,Quiz (7),Assignment of 2025 (8),Final Score (2025)
,,,,,,,Manual Posting,
    Points Possible,,,,,,5.00,20.00,(read only)
"A, Student",11,001,a,One,,4.00,,80
=B,12,002,b,One,,3.00,2.50,60
"C, Student",13,003,c,One,,,EX,0
"D, Student",14,004,d,One,,,9.00,0
`;
const uploads = ['astudent_11_901_a.zip', 'b_LATE_12_902_b.zip', 'cstudent_13_903_c.zip'];

/** Each upload has earned 87.5 of 100 points. */
async function fill(exported: string | Buffer, names = uploads) {
  const out = folderWith({ 'export.csv': exported });
  const sheets = orThrow(loadSheets({ canvas: join(out, 'export.csv') }, rubric));
  const row = { ...rowOf(sampleGrade()), earned: 87.5, possible: 100, open: 0 };
  const lines = await writeSheets(sheets, {
    rows: names.map((student) => ({ ...row, student })),
    submissions: names.map((student) => ({ student, aliases: [student] })),
    setup: { rubric, corrections: new Map() },
    out,
  });
  return { notes: lines.slice(1), text: readFileSync(join(out, 'canvas.csv'), 'utf8') };
}

test('the file changes only the graded students of one assignment, and staff hears of the others', async () => {
  const { text, notes } = await fill(gradebook);
  expect(text).toBe(`${identity},Assignment of 2025 (8)
Points Possible,,,,,20
"A, Student",11,001,a,One,17.5
'=B,12,002,b,One,17.5
`);
  expect(notes).toEqual([
    '  for the assignment: Assignment of 2025 (8)',
    '  the import will replace the grades of: =B (2.50)',
    '  left out, because Canvas has EX or N/A for: C Student',
    '  these students get no grade: D Student',
  ]);
});

test.each([
  ['semicolons and decimal commas', gradebook.replace(/,(?! )/g, ';').replaceAll('.', ',')],
  ['a byte order mark and CRLF', `\ufeff${gradebook.replaceAll('\n', '\r\n')}`],
  ['tabs in UTF-16', Buffer.from(`\ufeff${gradebook.replace(/,(?! )/g, '\t')}`, 'utf16le')],
])('an export with %s gives the same file', async (_, exported) => {
  expect((await fill(exported)).text).toBe((await fill(gradebook)).text);
});

test('a single assignment may have any title, and an upload without an id is found by name', async () => {
  const exported =
    'LastName,FirstName,ID,Section,Lab (3)\nPoints Possible,,,,"1,000.00"\nA,Student,11,One,\n';
  expect((await fill(exported, ['Student A'])).text).toContain('\nA,Student,11,One,875\n');
});

test('two uploads for one row, an unknown id and an anonymous id give no grade', async () => {
  const names = ['a_11_1_old.zip', 'a_11_2_new.zip', 'e_15_3_e.zip', 'anon_12_4_b.zip'];
  const { text, notes } = await fill(gradebook, names);
  expect(text).not.toContain('17.5');
  expect(notes).toContain(`  no row is clearly that of: ${names.join(', ')}`);
});

test.each([
  ['Assignment of 2025', 'Lab', 'has several assignments ("Quiz", "Lab"): delete'],
  ['Quiz', 'Assignment of 2025', 'has several assignments'],
  [/ \(\d\)/g, '', 'has no assignment'],
  ['20.00', '0.00', 'has no points for "Assignment of 2025 (8)"'],
  ['Points Possible', '', 'has no row "Points Possible"'],
  [',ID,', ',Number,', 'Student, ID and Section'],
  ['"A, Student"', 'A, Student', 'has more cells in line 4'],
])('an export in which %s is "%s" is refused with the cause', async (text, other, cause) => {
  await expect(fill(gradebook.replace(text, other))).rejects.toThrow(cause);
});
