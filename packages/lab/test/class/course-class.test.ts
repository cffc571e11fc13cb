/** A class is graded by the command, and no student pays for a fault of the machine. */
import { chmodSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { ClassRow } from '@hearsay/grader/class/marks-table';
import { starterFolder } from '@hearsay/grader/course/program-file';
import { hidesProcesses } from '@hearsay/grader/program/sandbox/namespace';
import { expect, test } from 'vitest';
import { folderWith, root } from '../../../../test/kit/folders.js';
import { skipFor, whyMissing } from '../../../../test/kit/missing-tools.js';
import { Program, resultOf } from '../../../../test/kit/programs.js';

/** Each student has the JavaScript starter, which earns 2 points, and this build. */
function classWith(builds: Readonly<Record<string, string>>, files: Record<string, string> = {}) {
  const folder = folderWith({ 'course.yaml': 'edition: 2025\n', ...files });
  const handIn = (student: string, build: string) => {
    cpSync(starterFolder('javascript'), join(folder, 'class', student), { recursive: true });
    const commands = { build, run: 'node seed.mjs' };
    const text = JSON.stringify({ seed: commands, peer: commands });
    writeFileSync(join(folder, 'class', student, 'program.yaml'), text);
  };
  for (const [student, build] of Object.entries(builds)) handIn(student, build);
  const grade = async (flags = '', env = process.env) => {
    const lab = `"${process.execPath}" "${join(root, 'packages/lab/bin/lab.js')}"`;
    const command = `${lab} grade-all class --rubric course.yaml --json ${flags}`;
    const { exit, stdout, stderr } = await resultOf(new Program(command, { cwd: folder, env }));
    const rows: ClassRow[] = JSON.parse(stdout);
    return { exit, said: stderr, totals: rows.map(({ page, earned }) => page && earned) };
  };
  return { folder, grade, read: (path: string) => readFileSync(join(folder, path), 'utf8') };
}

const failing = (error: string) => `sh -c 'echo error: ${error}; exit 1'`;

test("a student's build error costs points, and staff and the student read it", async () => {
  const student = 'Student A_11_assignsubmission_file';
  const worksheet = 'ID,Name,Grade,Maximum,Changed,Feedback\nP11,Student A,,100,-,\n';
  const builds = { [student]: failing('$((6*7))'), other: failing('42'), third: failing('43') };
  const { grade, read } = classWith(builds, { 'worksheet.csv': worksheet });
  const { exit, said, totals } = await grade('--moodle worksheet.csv');
  expect([exit, totals]).toEqual([0, [0, 0, 0]]);
  expect(said).toMatch(/build failed\n +Student A · other: error: 42\n +third: error: 43\n/);
  for (const file of ['class.html', 'marks.csv'])
    expect(read(`runs/class-class/${file}`)).toContain('error: 43');
  expect(read('runs/class-class/moodle.csv').match(/error: 42/g)).toHaveLength(1);
});

test.runIf(hidesProcesses())(
  'a build that fails on the network gets no grade, whatever it prints',
  async () => {
    const download = `node -e "require('net').connect(9).on('error', () => process.exit(1))"`;
    const { exit, said, totals } = await classWith({ student: download }).grade();
    expect([exit, totals]).toEqual([1, [undefined]]);
    expect(said).toMatch(/download may be the cause \(no grade\)\n +student/);
  },
);

test('a broken compiler costs no points, and the next run grades the hand-in', async (context) => {
  skipFor(context, whyMissing('cc'));
  const { folder, grade } = classWith(
    { student: 'cc --version' },
    {
      'tools/bin/cc': '',
      'corrections.yaml': 'student: { logs: { points: 1, because: Seen. } }',
    },
  );
  const install = (script: string) => {
    writeFileSync(join(folder, 'tools/bin/cc'), `#!/bin/sh\n${script}\n`);
    chmodSync(join(folder, 'tools/bin/cc'), 0o755);
  };
  // A batch job has no other variables.
  const env = { PATH: [join(folder, 'tools/bin'), '/usr/bin', '/bin'].join(delimiter) };
  install('echo The license has expired.; exit 1');
  const broken = await grade('', env);
  expect([broken.exit, broken.totals]).toEqual([1, [undefined]]);
  expect(broken.said).toMatch(/known good program in C .*\n +student: The license has expired/);
  install('exec /usr/bin/cc "$@"');
  expect((await grade('', env)).totals).toEqual([3]);
});

test('no hand-in is judged in a sandbox that fails a known good program', async () => {
  const { folder, grade } = classWith({ student: 'true' }, { 'bin/nice': '#!/bin/sh\nexit 1\n' });
  chmodSync(join(folder, 'bin/nice'), 0o755);
  const PATH = [join(folder, 'bin'), process.env.PATH].join(delimiter);
  // The hand-in names no tool that has a trial of its own.
  writeFileSync(join(folder, 'class/student/program.yaml'), 'seed: { run: sh seed.sh }');
  for (const role of ['seed', 'peer']) rmSync(join(folder, `class/student/${role}.mjs`));
  const { said, totals } = await grade('', { ...process.env, PATH });
  expect(totals).toEqual([undefined]);
  expect(said).toContain('known good program in JavaScript');
});
