/** Staff finishes the grades of a course, with items that it marks and with deductions. */
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { Session } from './documents-harness.js';

const additions = `items:
  - { id: report, title: The report, points: 10, about: Answer A15. }
handout: |
  Due on 1 March, with all {stages} and $&.
`;

function lecturer() {
  const session = new Session();
  const at = (path: string) => join(session.folder, path);
  const type = async (command: string, exit = 0) => {
    const result = await session.run(command, session.folder);
    expect(result.exit, result.transcript).toBe(exit);
    return result.stdout;
  };
  writeFileSync(at('course.yaml'), 'edition: 2025\n');
  return { session, at, type, read: (path: string) => readFileSync(at(path), 'utf8') };
}

test("every handout has staff's text, its items and the question A15 exactly once", async () => {
  const { at, type, read } = lecturer();
  appendFileSync(at('course.yaml'), additions);
  await type('hearsay course kit && hearsay course init ours --course course.yaml');
  await type('node kit/hearsay.js course init mine');
  const handout = read('kit/ASSIGNMENT.md');
  for (const text of ['all {stages} and $&.', '| The report | 10 |', 'malicious peer'])
    expect(handout.split(text)).toHaveLength(2);
  expect([read('ours/ASSIGNMENT.md'), read('mine/ASSIGNMENT.md')]).toEqual([handout, handout]);
});

test('staff marks a report and deducts points, and no program runs again', async () => {
  const { session, at, type, read } = lecturer();
  await type('hearsay course init class/a && echo Probe. > class/a/ANSWER.md');
  writeFileSync(at('class/b.pdf'), '%PDF');
  const grade = (part: number, exit: number) =>
    type(`hearsay lab grade-all class --rubric course.yaml --shard ${part}/2`, exit);
  const merge = () => type('hearsay lab merge runs/*-of-2', 1);
  const marks = () => read('runs/class-class/marks.csv');
  await grade(1, 0);
  appendFileSync(at('course.yaml'), additions);
  expect(await grade(1, 0)).toContain('to grade now: 0');
  await grade(2, 1);
  await merge();
  expect(marks()).toMatch(/^a,2,.*,0,,2,10,0,$/m);

  writeFileSync(at('corrections.yaml'), 'a:\n  late: { deduct: 3, because: One day. }\n');
  const review = session.start('hearsay lab review class --rubric course.yaml', session.folder);
  await expect.poll(() => review.stdout).toContain('token');
  const url = new URL(review.stdout.trim());
  const get = async (path = '') => (await fetch(new URL(path, url))).text();
  const blocks = (await get()).split('<details').filter((one) => one.includes('Answer A15.'));
  const [folder, file] = blocks.map((one) => /Hand-in · <a href="(.*?)"/.exec(one)?.[1]);
  expect([await get(`${folder}/ANSWER.md`), await get(file)]).toEqual(['Probe.\n', '%PDF']);
  expect(await get(`${folder}/..%2F..%2Fcourse.yaml`)).toContain('no such file');
  const after = { points: 7.5, because: 'Short.' };
  const body = JSON.stringify(blocks.map((one) => ({ index: Number(/\d+/.exec(one)), after })));
  await fetch(url, { method: 'POST', headers: { origin: url.origin }, body });

  expect(await grade(1, 0)).toMatch(/to grade now: 0\n +6.5 of 110 +a .* One day/);
  await grade(2, 1);
  await type('rm corrections.yaml');
  expect(await merge()).toContain('One day.');
  expect(marks()).toMatch(/^a,2,.*,7.5,3,6.5,0,1,Staff deducted 3 points: One day.$/m);
  // A report without a program gives no total.
  expect(marks()).toMatch(/^b[^,]*,+7.5,0,,100,1,/m);
  expect(read('runs/class-class/class.html')).toContain('One day.');
  const report = (name: string) => read(`runs/class-class/reports/a/${name}`);
  for (const name of ['report.html', 'results.json', 'classroom.json', 'junit.xml'])
    expect(report(name)).toContain('Staff deducted 3 points: One day.');
  for (const name of ['results.json', 'classroom.json']) {
    const tests: { score: number }[] = JSON.parse(report(name)).tests;
    expect(tests.map(({ score }) => score).filter(Boolean)).toEqual([2, 7.5, -3]);
  }
});

test('only staff is shown a pair, also when it resumes a class or merges its parts', async () => {
  const { at, type, read } = lecturer();
  for (const name of ['first', 'second']) {
    cpSync(join(root, 'packages/lab/submissions/one-shot'), at(`class/${name}`), {
      recursive: true,
    });
    writeFileSync(at(`class/${name}/program.yaml`), 'seed: { build: "false", run: "false" }');
  }
  const grade = (flags = '') => type(`hearsay lab grade-all class --rubric course.yaml ${flags}`);
  const pair = '100 % in common: first · second';
  for (const part of [1, 2]) expect(await grade(`--shard ${part}/2`)).not.toContain('in common');
  expect(await type('mv class away && hearsay lab merge runs/*-of-2')).toContain(pair);
  await type('mv away class');
  expect(await grade()).toMatch(new RegExp(`to grade now: 0.*${pair}`, 's'));
  expect(read('runs/class-class/class.html')).toContain(pair);
  const told = await type('grep -rlE "% in common|similarity" runs/class-class');
  expect(told.trim()).toBe('runs/class-class/class.html');
});
