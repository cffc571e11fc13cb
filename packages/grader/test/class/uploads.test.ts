/** What students and learning platforms make of a submission. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { findSubmissions } from '../../src/class/uploads/find-submissions.js';
import { folderNames, parseFileName } from '../../src/class/uploads/student-names.js';
import { unpackSubmission } from '../../src/class/uploads/unpack-submission.js';
import { ownAdapterFile } from '../../src/program/submission/program-folder.js';
import { zipOf } from './zip.js';

test.each([
  ['Garcia Maria_48213_assignsubmission_file_code.zip', 'Garcia Maria'],
  ['Garcia Maria_48213_assignsubmission_file', 'Garcia Maria'],
  ['garciamaria_LATE_48213_99120_p2p-final.tar.gz', 'garciamaria'],
  ['garciamaria_48213_99120_p2p_final.zip', 'garciamaria'],
  ['Project 1_mgarcia_attempt_2025-10-03-23-59-01_code.zip', 'mgarcia'],
  ['team-07.tgz', 'team-07'],
  ['peer_to_peer_2', 'peer_to_peer_2'],
])('the submission %s belongs to %s', (file, student) => {
  expect(parseFileName(file).student).toBe(student);
});

/** The students in a folder, with the folders that their submissions are unpacked into. */
async function unpackAll(folder: string): Promise<[string, string][]> {
  const submissions = findSubmissions(folder, join(folder, 'reports'));
  return Promise.all(
    submissions.map(async ({ student, uploads, folderName }): Promise<[string, string]> => {
      const opened = await unpackSubmission(uploads, join(folder, 'reports', folderName));
      return [student, opened.ok ? opened.value.slice(folder.length + 1) : opened.error];
    }),
  );
}

test('students with one name keep the names of their files, and get folders of their own', () => {
  const folder = folderWith({
    'Wu Li_1_assignsubmission_file/a.py': 'x',
    'Wu Li_2_assignsubmission_file/a.py': 'x',
    'a/a.py': 'x',
  });
  expect(findSubmissions(folder, '').map(({ student }) => student)).toEqual([
    ...['Wu Li_1_assignsubmission_file', 'Wu Li_2_assignsubmission_file', 'a'],
  ]);
  const folders = folderNames(['Zoé Ñ.', 'Wu Li', 'wu-li', '李伟', '王芳', '..']);
  expect(folders.get('Zoé Ñ.')).toBe('Zoe-N');
  expect(new Set([...folders.values()].map((name) => name.toLowerCase())).size).toBe(6);
});

test("any student's name gives a plain folder name inside the class's folder", async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(fc.string({ unit: 'binary' })), (students) => {
      const names = [...folderNames(students).values()];
      for (const name of names) expect(name).toMatch(/^[\w-]{1,80}$/);
      expect(new Set(names.map((name) => name.toLowerCase())).size).toBe(students.length);
    }),
  );
});

test('the program is found in nested folders and archives', async () => {
  const packed = zipOf([
    { path: 'project/seed.py', text: 'x' },
    { path: '__MACOSX/x', text: 'x' },
  ]);
  const folder = folderWith({
    'Plain/seed.py': 'x',
    'Plain/peer.py': 'x',
    'Moodle_12_assignsubmission_file/code.zip': packed,
    'Canvas_12_13_code.zip': packed,
    'Canvas_12_14_essay.pdf': 'x',
    'Other_15_16_code.zip': packed,
    'Only Essay_7_assignsubmission_file_essay.pdf': 'x',
    'corrections.yaml': 'x',
  });
  mkdirSync(join(folder, 'Nothing'));
  expect(await unpackAll(folder)).toEqual([
    ['Canvas', 'reports/Canvas/1/project'],
    ['Moodle', 'reports/Moodle/2/project'],
    ['Nothing', 'it is empty'],
    ['Only Essay', expect.stringContaining('nor a supported archive')],
    ['Other', 'reports/Other/1/project'],
    ['Plain', 'Plain'],
  ]);
});

test('files that a platform gives one by one are one submission, and the last attempt counts', async () => {
  const folder = folderWith({
    'Eight_47_assignsubmission_file/seed.py': 'x',
    'Eight_47_assignsubmission_onlinetext/onlinetext.html': 'x',
    'two_9_assignsubmission_file_seed.zip': zipOf([{ path: 'seed.py', text: 'x' }]),
    'two_9_assignsubmission_file_node-2.py': 'x',
    'two_9_assignsubmission_file_peer.zip': zipOf([{ path: 'peer.py', text: 'x' }]),
    'nine_LATE_101_2002_seed-2.py': 'x',
    'nine_LATE_101_2003_config.yaml': 'x',
    'nine_LATE_101_2004_logs.zip': zipOf([
      { path: 'seed.py', text: 'x' },
      { path: 'a.log', text: 'x' },
    ]),
    'one_102_2005_peer.py': 'x',
    'PA1_ten_attempt_2026-12-01-10-00-00_seed.py': 'old',
    'PA1_ten_attempt_2026-12-03-09-00-00.txt': 'x',
    'PA1_ten_attempt_2026-12-03-09-00-00_seed.py': 'new',
    'PA1_ten_attempt_2026-12-04-09-00-00.txt': 'I forgot to say hello',
  });
  expect(await unpackAll(folder)).toEqual([
    ['Eight', 'Eight_47_assignsubmission_file'],
    ['nine', 'reports/nine/files'],
    ['one', 'reports/one/files'],
    ['ten', 'reports/ten/files'],
    ['two', 'reports/two/files'],
  ]);
  const filesOf = (student: string) => readdirSync(join(folder, 'reports', student, 'files'));
  expect(filesOf('two')).toEqual(['node-2.py', 'peer.py', 'seed.py']);
  expect(filesOf('nine')).toEqual(['a.log', 'config.yaml', 'seed.py']);
  expect(readFileSync(join(folder, 'reports/ten/files/seed.py'), 'utf8')).toBe('new');
  const submissions = findSubmissions(folder, join(folder, 'reports'));
  expect(submissions.map(({ otherAttempts }) => otherAttempts)).toEqual([0, 0, 0, 2, 0]);
});

test('loose files from Canvas are one submission, also if there is only one student', async () => {
  const folder = folderWith({
    'nine_101_2002_seed.py': 'x',
    'nine_101_2003_Peer_Node.py': 'x',
    'nine_101_2004_ring.py': 'x',
  });
  expect(findSubmissions(folder, '').map(({ student }) => student)).toEqual(['nine']);
});

test('files from Canvas without names belong to the student with their number', async () => {
  const folder = folderWith({
    'anon_12345_67890_seed.py': 'x',
    'anon_12345_67891_peer.py': 'x',
    'LATE_anon_aB3dE_67892_p2p.zip': zipOf([{ path: 'seed.py', text: 'x' }]),
  });
  expect(await unpackAll(folder)).toEqual([
    ['anon_12345', 'reports/anon_12345/files'],
    ['anon_aB3dE', 'reports/anon_aB3dE/1'],
  ]);
  expect(readdirSync(join(folder, 'reports/anon_12345/files'))).toEqual(['peer.py', 'seed.py']);
});

test('of two attempts from Canvas the later one counts', async () => {
  const folder = folderWith({
    'kim_1_20_p2p.tar.gz': 'old',
    'kim_1_31_p2p.tar-1.gz': 'new',
    'li_2_21_seed.py': 'old',
    'li_2_22_peer.py': 'old',
    'li_2_23_essay.pdf': 'x',
    'li_2_32_seed-1.py': 'new',
    'li_2_33_peer-1.py': 'new',
    'li_2_42_seed-2.py': 'newest',
    'li_2_43_peer-2.py': 'newest',
    'wu_3_24_node.py': 'x',
    'wu_3_25_node-1.py': 'a second node, not a second attempt',
    'wu_3_26_ring.py': 'x',
  });
  const found = findSubmissions(folder, '');
  expect(found.map(({ student, otherAttempts }) => [student, otherAttempts])).toEqual([
    ['kim', 1],
    ['li', 2],
    ['wu', 0],
  ]);
  expect(found.flatMap(({ uploads }) => uploads.map(({ file }) => file))).toEqual([
    ...['p2p.tar-1.gz', 'seed-2.py', 'peer-2.py', 'node.py', 'node-1.py', 'ring.py'],
  ]);
});

test('an archive beside a report is opened', async () => {
  const code = zipOf([{ path: 'code/seed.py', text: 'x' }]);
  const folder = folderWith({
    'Kim_1_assignsubmission_file/Report.pdf': 'x',
    'Kim_1_assignsubmission_file/code.zip': code,
    'Li.zip': zipOf([
      { path: 'p2p/Report.docx', text: 'x' },
      { path: 'p2p/code.zip', text: code },
    ]),
    'Wu/seed.py': 'x',
    'Wu/old.zip': code,
  });
  expect(await unpackAll(folder)).toEqual([
    ['Kim', 'reports/Kim/2/code'],
    ['Li', 'reports/Li/2/code'],
    ['Wu', 'Wu'],
  ]);
});

test('two different files with one name are refused', async () => {
  const folder = folderWith({
    'Kim_1_assignsubmission_file_new.zip': zipOf([{ path: 'code/peer.py', text: 'new' }]),
    'Kim_1_assignsubmission_file_old.zip': zipOf([{ path: 'code/peer.py', text: 'old' }]),
  });
  expect(await unpackAll(folder)).toEqual([
    ['Kim', 'it cannot be read: there are two different files called peer.py'],
  ]);
});

test.each([
  [['lab_2_104523_kim/peer.py', 'lab_2_104524_garcia/peer.py', 'late_2_104525_okafor/peer.py']],
  [['project_2025_11_kim.zip', 'project_2025_12_garcia.zip', 'essay_7_13_okafor.zip']],
  [['project_2025_11_kim.py', 'project_2025_12_garcia.py']],
  [['lab_1_11_kim.py', 'lab_2_12_garcia.py', 'lab_2_13_okafor.py', 'a_3_14_b.py']],
])('names that only look like Canvas names do not combine two students: %s', (paths) => {
  const folder = folderWith(Object.fromEntries(paths.map((path) => [path, 'x'])));
  expect(findSubmissions(folder, '').map(({ uploads }) => uploads.length)).toEqual(
    paths.map(() => 1),
  );
});

test('devices and pipes are not opened, and links are not followed', async () => {
  const folder = folderWith({ 'out/seed.py': 'x', 'in/seed.py': 'x' });
  execFileSync(
    'mkfifo',
    ['a.zip', 'in/adapter.yaml'].map((name) => join(folder, name)),
  );
  symlinkSync('/dev/zero', join(folder, 'b.zip'));
  symlinkSync('c.zip', join(folder, 'c.zip'));
  mkdirSync(join(folder, 'd'));
  symlinkSync(join(folder, 'out'), join(folder, 'd/code'));
  expect(await unpackAll(folder)).toEqual([
    ['a', 'it is a named pipe, not a file'],
    ['b', 'it is a device, not a file'],
    ['c', expect.stringMatching(/^it cannot be read: ELOOP/)],
    ['d', 'd'],
    ['in', 'in'],
    ['out', 'out'],
  ]);
  expect(await ownAdapterFile(join(folder, 'in'))).toBeUndefined();
});

test('two students with one name in Canvas each keep their own files together', () => {
  const names = ['wuli_1_7_seed.py', 'wuli_1_8_peer.py', 'wuli_2_9_a.zip', 'wuli_2_10_a.pdf'];
  const folder = folderWith(
    Object.fromEntries([...names, 'kim_3_11_a.zip'].map((one) => [one, ''])),
  );
  const files = findSubmissions(folder, '').map(({ uploads }) => uploads.map(({ file }) => file));
  expect(files).toEqual([['a.zip'], ['seed.py', 'peer.py'], ['a.pdf', 'a.zip']]);
});
