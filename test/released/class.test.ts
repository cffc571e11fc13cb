/** A class that a release has graded keeps its grades, its evidence and its corrections. */
import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import {
  Command,
  copyOf,
  files,
  filesIn,
  patiently,
  read,
  readJson,
  readLines,
  releases,
  releasesWith,
  reportOf,
  root,
  run,
  shippedVersions,
  shippedWith,
  studentsOf,
} from './harness.js';

const out = 'runs/class-class';
const gradeAll = 'lab grade-all class --rubric ours.yaml --json';
/** One student has no adapter, and so no grade. */
const someWithoutGrade = 1;

function marksOf(release: string) {
  const { good, faulty, ungraded } = studentsOf(release);
  return [
    '\ufeffstudent,It registers with a majority of the seeds (7),Seeds log each registration (2),' +
      'Peers log their lists (1),total,open,corrected,note',
    `${good},7,2,,9,1,0,`,
    `${faulty},2.5,2,0,4.5,0,2,`,
    expect.stringMatching(`^${ungraded},,,,,10,0,.*no adapter`),
  ];
}

/** What the release saw in the faulty program's run. Ports differ from run to run. */
function evidenceIn(text: string): string[] {
  return [...new Set(text.match(/peer \d → seed \d \(connection \d\): [\d.:]+\d/g))].sort();
}

describe.each(releases)('the class that %s graded', (release) => {
  const released = join(files, release, 'course');
  const { good, faulty } = studentsOf(release);
  const report = `${out}/${reportOf(faulty)}`;

  test('keeps its marks, and no submission runs again', async () => {
    const folder = copyOf(release, 'course');
    const { json } = await run(gradeAll, folder, someWithoutGrade);
    expect(json()).toMatchObject(readJson(released, 'printed.json'));
    expect(readLines(folder, out, 'marks.csv')).toEqual(marksOf(release));
    for (const path of filesIn(released, out).filter((path) => /\/joining|\.gz$/.test(path)))
      expect(readFileSync(join(folder, out, path)), path).toEqual(
        readFileSync(join(released, out, path)),
      );
  });

  test('gets new marks and reports from the stored evidence when a correction changes', async () => {
    const folder = copyOf(release, 'course');
    const corrections = read(folder, 'corrections.yaml').replace('2.5', '6');
    writeFileSync(join(folder, 'corrections.yaml'), corrections);
    const { stdout } = await run(gradeAll.replace(' --json', ''), folder, someWithoutGrade);
    expect(stdout.match(/^ +\d+ of 10 .*/gm)).toEqual([`    8 of 10  ${faulty}`]);
    expect(readLines(folder, out, 'marks.csv')).toEqual(
      marksOf(release).with(2, `${faulty},6,2,0,8,0,2,`),
    );
    const results = readJson(folder, report, 'results.json');
    expect(results).toMatchObject({
      score: 8,
      tests: [
        { name: 'It registers with a majority of the seeds', score: 6, max_score: 7 },
        { name: 'Seeds log each registration', score: 2, max_score: 2, status: 'passed' },
        { name: 'Peers log their lists', score: 0, max_score: 1, status: 'failed' },
        { name: 'Advice: No program ends by itself', score: 0, max_score: 0 },
      ],
    });
    const evidence = evidenceIn(read(released, report, 'results.json'));
    expect(evidence).toHaveLength(2);
    expect(evidenceIn(results.tests[0].output)).toEqual(evidence);
    expect(results.tests[0].output).toContain('It registers, but only with the first seed.');
    expect(read(folder, report, 'report.html')).toContain('The peers print nothing.');
  });

  test('can be reviewed by the folder of its results, and only with its rubric', async () => {
    const folder = copyOf(release, 'course');
    const wrong = await run(`lab review ${out} --rubric rubrics/2025.yaml`, folder, 2);
    expect(wrong.stderr).toContain('name the rubric of this class with --rubric');
    expect((await run('lab review scenarios', folder, 2)).stderr).toContain('has no results');
    await run(gradeAll, folder, someWithoutGrade);
    const review = new Command(`lab review ${out} --web-port 0`, folder);
    await expect.poll(() => review.lines, patiently).toHaveLength(1);
    const page = await (await fetch(review.lines[0] ?? '')).text();
    expect(page).toContain('hearsay lab grade-all class</pre>');
    expect(page).toContain(`<bdi>${good}</bdi></b> · Peers log their lists`);
  });

  test('gets the same verdicts if its scenario, adapter and rubric are used anew', async () => {
    const folder = copyOf(release, 'course');
    rmSync(join(folder, 'runs'), { recursive: true });
    const grade = ['lab', 'grade', `class/${good}`, '--rubric', 'ours.yaml'];
    rmSync(join(folder, 'corrections.yaml'));
    await run(grade, folder);
    const scores = (path: string) =>
      readJson(path, 'results.json').tests.map(({ name, score }: never) => [name, score]);
    expect(scores(join(folder, 'runs/latest'))).toEqual(
      scores(join(released, out, reportOf(good))),
    );
  });
});

test.each(releasesWith(`course/${out}/reports/student-b/recordings`))(
  'the recordings of %s are judged again with a changed adapter, and no program runs',
  async (release) => {
    const folder = copyOf(release, 'course');
    const report = join(folder, out, 'reports/student-b');
    const evidence = evidenceIn(read(report, 'results.json'));
    expect(evidence).toHaveLength(2);
    // Now only the recordings have this evidence, and a new run would have other ports.
    for (const name of ['results.json', 'reports.jsonl.gz']) rmSync(join(report, name));
    const adapter = join(folder, 'class/student-b.yaml');
    writeFileSync(adapter, read(adapter).replace(/^lines:.*/ms, ''));
    await run(gradeAll, folder, someWithoutGrade);
    expect(evidenceIn(read(report, 'results.json'))).toEqual(evidence);
    expect(readLines(folder, out, 'marks.csv')).toEqual(marksOf(release));
  },
);

test.each(releasesWith(`course/${out}/settings.json`))(
  'the class that %s graded remembers its rubric',
  async (release) => {
    const folder = copyOf(release, 'course');
    rmSync(join(folder, out, 'marks.csv'));
    await run('lab grade-all class', folder, someWithoutGrade);
    expect(readLines(folder, out, 'marks.csv')).toEqual(marksOf(release));
  },
);

test.each(releasesWith(`course/${out}-1-of-2`))(
  'the parts of a class that %s graded merge, with the corrections that they applied',
  async (release) => {
    const folder = copyOf(release, 'course');
    for (const path of [out, 'corrections.yaml']) rmSync(join(folder, path), { recursive: true });
    await run(`lab merge ${out}-1-of-2 ${out}-2-of-2`, folder, someWithoutGrade);
    expect(readLines(folder, out, 'marks.csv')).toEqual(marksOf(release));
    const results = `${reportOf(studentsOf(release).faulty)}/results.json`;
    const evidence = evidenceIn(read(folder, out, results));
    expect(evidence).toHaveLength(2);
    expect(evidence).toEqual(evidenceIn(read(files, release, 'course', `${out}-2-of-2`, results)));
  },
);

describe.each(releases)('the rubrics that came with %s', (release) => {
  /** Its student has no adapter, so only corrections give points, and no program runs. */
  const edition = () => copyOf(release, 'edition');
  const { faulty } = studentsOf(release);

  test('a correction of an item that was split since keeps its points', async () => {
    const folder = edition();
    const [decided] = Object.values<{ points: number }>(
      parse(read(folder, 'corrections.yaml'))[faulty],
    );
    const { json } = await run('lab grade-all class --json', folder);
    const points = decided?.points ?? Number.NaN;
    expect(json()).toMatchObject([{ student: faulty, earned: points, open: 100 - points }]);
    expect(readLines(folder, out, 'marks.csv')[1]).toContain(`,${points},${100 - points},`);
  });

  test('a correction of 1 point for that item means what it meant then, at each grading', async () => {
    const folder = edition();
    const edit = (path: string, from: RegExp, to: string) =>
      writeFileSync(join(folder, path), read(folder, path).replace(from, to));
    // Only corrections give points here, so the row has no other such number before the item's.
    edit('corrections.yaml', /points: \d/, 'points: 1');
    edit(join(out, 'marks.csv'), /,[23],(?=,)/, ',1,');
    const decided = release === 'f7b051c' ? 3 : 2;
    for (let grading = 0; grading < 2; grading += 1) {
      const { json } = await run('lab grade-all class --json', folder);
      expect(json()).toMatchObject([{ earned: 1, open: 100 - decided }]);
    }
  });
});

test.each(shippedVersions('rubrics'))(
  "corrections of all items of $path of $release count in today's rubric, and in a copy of it",
  async ({ release, path }) => {
    const shipped = shippedWith(release);
    // A teacher's copy of a rubric uses the scenarios that come with the lab.
    rmSync(join(shipped, 'scenarios'), { recursive: true });
    symlinkSync(join(root, 'scenarios'), join(shipped, 'scenarios'));
    const items: { item: string; points: number }[] = parse(read(shipped, path)).items;
    const decided = items.map(({ item, points }) => [item, { points, because: 'Seen by hand.' }]);
    const corrections = stringify({ [studentsOf(release).faulty]: Object.fromEntries(decided) });
    const total = items.reduce((sum, { points }) => sum + points, 0);
    for (const rubric of [path, join(shipped, path)]) {
      const folder = copyOf(release, 'edition');
      writeFileSync(join(folder, 'corrections.yaml'), corrections);
      const { json } = await run(
        ['lab', 'grade-all', 'class', '--rubric', rubric, '--json'],
        folder,
      );
      expect.soft(json(), rubric).toMatchObject([{ earned: total }]);
    }
  },
);
