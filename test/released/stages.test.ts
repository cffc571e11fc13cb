/** A class that a release has graded by stages keeps its marks, and a course's files still work. */
import {
  appendFileSync,
  cpSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import {
  copyOf,
  currentRelease,
  emptyFolder,
  files,
  filesIn,
  read,
  readJson,
  readLines,
  releasesWith,
  root,
  run,
} from './harness.js';

const out = 'runs/class-class';
/** One student has handed in no program, and so has no grade. */
const someWithoutGrade = 1;
const notice = 'graded by another version of the stages: 2';

/** Returns the command `lab` of a copy of Hearsay, in which each shipped stage has other code. */
function labWithStages(change: (code: string) => string): string[] {
  const copy = emptyFolder();
  const unneeded = /^(\.git|node_modules|src|test|docs|runs|logs)$/;
  const filter = (path: string) =>
    !unneeded.test(basename(path)) && !/packages.\w+.dist/.test(path);
  cpSync(root, copy, { recursive: true, filter });
  for (const name of filesIn(copy, 'dist/stages'))
    writeFileSync(join(copy, 'dist/stages', name), change(read(copy, 'dist/stages', name)));
  return ['node', join(copy, readJson(root, 'package.json').bin.lab)];
}

const passingStage = 'export default () => {};';
const lenientLab = () => labWithStages(() => passingStage);

const gradeAll = (folder: string, lab = ['lab'], ...flags: string[]) =>
  run([...lab, 'grade-all', 'class', '--json', ...flags], folder, someWithoutGrade);

/** Each run writes other times into its reports. */
function studentsRunSince(release: string, folder: string): string[] {
  return ['student-a', 'student-b'].filter((student) => {
    const path = `${out}/reports/${student}/reports.jsonl.gz`;
    const released = readFileSync(join(files, release, 'stages', path));
    return !readFileSync(join(folder, path)).equals(released);
  });
}

/** A class with a staff item has 10 more points, and deducts 2 of the second student's 4. */
const staffPoints: Readonly<Record<string, { first: number; second: number; max: number }>> = {
  fcae024f: { first: 0, second: 0, max: 0 },
  edbd10c8: { first: 7, second: 4 - 2, max: 10 },
  '716650ef': { first: 7, second: 4 - 2, max: 10 },
};

describe.each(releasesWith('stages'))('the class that %s graded by stages', (release) => {
  const released = join(files, release, 'stages');
  const staff = staffPoints[release] ?? expect.unreachable(`staffPoints lacks ${release}`);
  /** The totals of the three students, if the stages give the first two these points. */
  const totals = (first: number, second: number) =>
    [first + staff.first, second + staff.second, 0].map((earned) => ({ earned }));
  const studentsRunAgain = (folder: string) => studentsRunSince(release, folder);

  async function expectSameMarks(folder: string, lab?: string[]): Promise<string> {
    const { json, stderr } = await gradeAll(folder, lab);
    expect(json()).toMatchObject(readJson(released, 'printed.json'));
    expect(read(folder, out, 'marks.csv')).toBe(read(released, out, 'marks.csv'));
    expect(studentsRunAgain(folder)).toEqual([]);
    return stderr;
  }

  test('keeps its marks, and moving the code of the stages changes nothing', async () => {
    const folder = copyOf(release, 'stages');
    const said = await expectSameMarks(folder);
    const moved = labWithStages((code) => code.replaceAll('// packages/', '// elsewhere/'));
    expect(await expectSameMarks(folder, moved)).toContain('graded before: 2');
    const saidAfterMove = await expectSameMarks(copyOf(release, 'stages'), moved);
    expect(saidAfterMove.includes(notice)).toBe(said.includes(notice));
  });

  test('keeps its marks when the stages change, and says so until staff asks for --again', async () => {
    const folder = copyOf(release, 'stages');
    const strict = labWithStages(() => "export default (t) => t.fail('A new demand.');");
    expect(await expectSameMarks(folder, strict)).toContain(notice);
    writeFileSync(join(folder, 'emoji.mjs'), passingStage);
    expect(await expectSameMarks(folder, strict)).toContain(notice);

    const { json } = await gradeAll(folder, strict, '--again', 'all');
    expect(json()).toMatchObject(totals(2, 3.5));
    expect((await gradeAll(folder, strict)).stderr).not.toContain('another version');
  });

  describe('if staff has edited its own stage before the upgrade', () => {
    /** Later releases store a hash of the submission alone, and need no file times or reports. */
    const needsFileTimes = release === 'fcae024f';

    /** A copy has arbitrary file times, so this writes the files in their real order. */
    async function withEditedStage(folder = copyOf(release, 'stages'), code = passingStage) {
      const timeOfWriting = (path: string, text = read(folder, path)) => {
        writeFileSync(join(folder, path), text);
        return statSync(join(folder, path)).mtimeMs;
      };
      const writeLater = (path: string, text?: string) => {
        const beforeMs = timeOfWriting(path, text);
        return expect.poll(() => timeOfWriting(path)).toBeGreaterThan(beforeMs);
      };
      for (const student of ['student-a', 'student-b'])
        await writeLater(`${out}/reports/${student}/memory.json`);
      await writeLater('emoji.mjs', code);
      return folder;
    }

    test('keeps its marks, and says so each time', async () => {
      const folder = await withEditedStage();
      expect(await expectSameMarks(folder)).toContain(notice);
      expect(await expectSameMarks(folder)).toContain(notice);
    });

    if (needsFileTimes)
      test('names the marks that rest on file times, until they are graded again', async () => {
        const folder = await withEditedStage();
        const lab = lenientLab();
        const namedIn = (said: string) =>
          /file times.*\n((?: {2}.*\n)+)/.exec(said)?.[1]?.match(/\S+/g);
        expect(namedIn(await expectSameMarks(folder, lab))).toEqual(['student-a', 'student-b']);
        const { stderr } = await gradeAll(folder, lab, '--again', 'student-b');
        expect(namedIn(stderr)).toEqual(['student-a']);
      });

    test('gets new marks from the stored results if the points have changed too', async () => {
      const folder = await withEditedStage();
      const course = read(folder, 'course.yaml').replace('seed-listens: 3', 'seed-listens: 5');
      writeFileSync(join(folder, 'course.yaml'), course);
      const { json } = await gradeAll(folder);
      expect(json()).toMatchObject(totals(106, 20.5));
      expect(studentsRunAgain(folder)).toEqual([]);
    });

    test('runs again if the edition has changed too', async () => {
      const folder = await withEditedStage();
      writeFileSync(
        join(folder, 'course.yaml'),
        read(folder, 'course.yaml').replace('2025', '2024'),
      );
      await gradeAll(folder, lenientLab());
      expect(studentsRunAgain(folder)).toEqual(['student-a', 'student-b']);
    });

    test('runs a second attempt again if a copy only makes the stage look edited', async () => {
      const folder = copyOf(release, 'stages');
      appendFileSync(join(folder, 'class/student-b/seed.py'), '# A second attempt.\n');
      await withEditedStage(folder, read(folder, 'emoji.mjs'));
      await gradeAll(folder, lenientLab());
      expect(studentsRunAgain(folder)).toEqual(['student-b']);
    });

    test("runs everybody's second attempt again if the stage is older than the results", async () => {
      const folder = copyOf(release, 'stages');
      for (const student of ['student-a', 'student-b'])
        appendFileSync(join(folder, 'class', student, 'seed.py'), '# A second attempt.\n');
      await withEditedStage(folder, read(folder, 'emoji.mjs'));
      utimesSync(join(folder, 'emoji.mjs'), 1, 1);
      await gradeAll(folder, lenientLab());
      expect(studentsRunAgain(folder)).toEqual(['student-a', 'student-b']);
    });

    test('runs a second attempt again, even if its files have old times', async () => {
      const folder = await withEditedStage();
      appendFileSync(join(folder, 'class/student-b/seed.py'), '# A second attempt.\n');
      utimesSync(join(folder, 'class/student-b/seed.py'), 1, 1);
      await gradeAll(folder, lenientLab());
      expect(studentsRunAgain(folder)).toEqual(['student-b']);
    });

    if (needsFileTimes)
      test('runs a submission again if its report is damaged', async () => {
        const folder = await withEditedStage();
        writeFileSync(join(folder, out, 'reports/student-b/results.json'), '{"score":');
        await gradeAll(folder, lenientLab());
        expect(studentsRunAgain(folder)).toEqual(['student-b']);
      });

    test('runs again for a further stage', async () => {
      const folder = await withEditedStage();
      const stage = '  - { id: more, file: emoji.mjs, points: 1, title: More, about: More. }\n';
      const course = read(folder, 'course.yaml').replace(/^.*id: emoji.*\n/m, `$&${stage}`);
      writeFileSync(join(folder, 'course.yaml'), course);
      await gradeAll(folder, lenientLab());
      expect(studentsRunAgain(folder)).toEqual(['student-a', 'student-b']);
    });
  });

  test('runs a changed submission again, and no other', async () => {
    const folder = copyOf(release, 'stages');
    appendFileSync(join(folder, 'class/student-b/seed.py'), '# A second attempt.\n');
    await gradeAll(folder, lenientLab());
    expect(studentsRunAgain(folder)).toEqual(['student-b']);
  });

  test('gets files for Moodle and Canvas from the stored results', async () => {
    const folder = copyOf(release, 'stages');
    const [earned, max] = [18.5 + staff.second, 104 + staff.max];
    writeFileSync(join(folder, 'm.csv'), `ID,Name,Grade,Maximum,Feedback\nP1,student-b,,${max},\n`);
    const columns = 'Student,ID,Section,Lab (1)';
    const gradebook = `${columns}\nPoints Possible,,,${max / 2}\nstudent-b,1,One,\n`;
    writeFileSync(join(folder, 'c.csv'), gradebook);
    await gradeAll(folder, lenientLab(), '--moodle', 'm.csv', '--canvas', 'c.csv');
    expect(read(folder, out, 'canvas.csv')).toContain(`student-b,1,One,${earned / 2}`);
    const moodle = read(folder, out, 'moodle.csv');
    expect(moodle).toMatch(new RegExp(`,${earned},${max},.*The grader saw: .*Decided by staff: `));
    expect(moodle).not.toContain('own work');
    expect(studentsRunAgain(folder)).toEqual([]);
  });

  test('runs again for another edition', async () => {
    const folder = copyOf(release, 'stages');
    writeFileSync(join(folder, 'course.yaml'), read(folder, 'course.yaml').replace('2025', '2024'));
    await gradeAll(folder, lenientLab());
    expect(studentsRunAgain(folder)).toEqual(['student-a', 'student-b']);
  });

  test('gets new marks from the stored results when points and corrections change', async () => {
    const folder = copyOf(release, 'stages');
    const edit = (path: string, from: string, to: string) =>
      writeFileSync(join(folder, path), read(folder, path).replace(from, to));
    edit('course.yaml', 'seed-listens: 3', 'seed-listens: 5');
    edit('corrections.yaml', '1.5', '4');
    const { json } = await gradeAll(folder);
    expect(json()).toMatchObject(totals(106, 23));
    expect(read(folder, out, 'reports/student-b/report.html')).not.toContain('own work');
    expect(studentsRunAgain(folder)).toEqual([]);
  });

  test('merges from its parts, and the merged class keeps its marks', async () => {
    const folder = copyOf(release, 'stages');
    rmSync(join(folder, out), { recursive: true });
    await run(`lab merge ${out}-1-of-2 ${out}-2-of-2`, folder, someWithoutGrade);
    expect(read(folder, out, 'marks.csv')).toBe(read(released, out, 'marks.csv'));
    const { stderr } = await gradeAll(folder, ['lab'], '--rubric', 'course.yaml');
    expect(stderr).toContain('graded before: 2');
  });
});

describe('the class of the last release', () => {
  /** The columns of the stages and the total, without the note. */
  const marksIn = (folder: string) =>
    readLines(folder, out, 'marks.csv').map((row) => /^[^,]*(,[\d.]*(?=,))*/.exec(row)?.[0]);

  test('gets the same marks if its programs, course file and stage run again', async () => {
    const folder = copyOf(currentRelease, 'stages');
    await gradeAll(folder, ['lab'], '--again', 'all');
    expect(studentsRunSince(currentRelease, folder)).toHaveLength(2);
    expect(marksIn(folder)).toEqual(marksIn(join(files, currentRelease, 'stages')));
  });

  test("its shipped stages, which staff copies as examples, work with today's tester", async () => {
    const folder = copyOf(currentRelease, 'stages');
    const ids = filesIn(folder, 'examples').map((name) => basename(name, '.js'));
    const stages = ids.map((id) => {
      const name = `copied-${id}`;
      return { id: name, title: name, about: name, points: 1, file: `examples/${id}.js` };
    });
    writeFileSync(join(folder, 'course.yaml'), stringify({ edition: 2026, stages }));
    const program = join(folder, 'class/student-a/program.yaml');
    writeFileSync(program, read(program).replace(/\.py$/gm, '.py --votes'));
    const passing = lenientLab();
    const hearsay = passing.map((word) => word.replace(/lab\.js$/, 'hearsay.js'));
    const words = [
      ...hearsay,
      'course',
      'test',
      'class/student-a',
      '--all',
      '--json',
      '--rng',
      '1',
    ];
    const passed = (await run(words, folder))
      .json()
      .stages.filter(({ verdict }: { verdict: string }) => verdict === 'pass');
    expect(passed).toEqual(
      expect.arrayContaining(stages.map(({ id }) => expect.objectContaining({ id }))),
    );
    expect(stages).toHaveLength(19);
  });
});

test("the class of edbd10c8 gets new marks and reports when staff's item and deduction change", async () => {
  const folder = copyOf('edbd10c8', 'stages');
  const corrections = read(folder, 'corrections.yaml')
    .replace('deduct: 2', 'deduct: 5')
    .replace('points: 7', 'points: 9');
  writeFileSync(join(folder, 'corrections.yaml'), corrections);
  const { json, stderr } = await run('lab grade-all class --json', folder, someWithoutGrade);
  expect(stderr).toContain('graded before: 2');
  expect(json()).toMatchObject([{ earned: 113 }, { earned: 17.5 }, { earned: 0 }]);
  expect(read(folder, out, 'marks.csv')).toContain(',Written question (10),deducted,total,');
  const report = read(folder, out, 'reports/student-b/report.html');
  for (const reason of ['The answer names one of three causes.', 'One day late.'])
    expect(report).toContain(reason);
});

test.each(releasesWith(`stages/${out}/hand-ins.json`))(
  'the class of %s knows for which hand-in each correction was made',
  async (release) => {
    const folder = copyOf(release, 'stages');
    expect(readJson(folder, out, 'hand-ins.json').version).toBe(1);
    for (const student of ['student-a', 'student-b'])
      appendFileSync(join(folder, 'class', student, 'seed.py'), '# A second attempt.\n');
    const words = [...lenientLab(), 'grade-all', 'class', '--json'];
    const [first, second] = (await run(words, folder, someWithoutGrade)).json();
    // The first student's correction names its hand-in, so its 7 points stop counting.
    expect(first).toMatchObject({ earned: 104, outdated: [expect.stringMatching(/^Written/)] });
    // Only the record knows the hand-in of the second student's corrections.
    expect(second.outdated).toEqual(Array(3).fill(expect.stringContaining('(still counts)')));
  },
);
