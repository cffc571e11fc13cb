/** The course as a student and a lecturer use it, by the commands of the manual. */
import {
  appendFileSync,
  cpSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { readQuestions } from '@hearsay/grader/class/review/questions';
import { loadCourseRubric } from '@hearsay/grader/grade/rubric';
import { expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { skipFor, whyMissing } from '../kit/missing-tools.js';
import { Markdown } from '../markdown.js';
import { Session } from './documents-harness.js';

/** A user in an empty folder that has only a copy of the solution. */
function user() {
  const session = new Session();
  const at = (path: string) => join(session.folder, path);
  cpSync(join(root, 'course/solution'), at('solution'), { recursive: true });
  const type = async (command: string, exit = 0) => {
    const result = await session.run(command, session.folder);
    expect(result.exit, result.transcript).toBe(exit);
    return result.stdout;
  };
  return { session, at, type, read: (path: string) => readFileSync(at(path), 'utf8') };
}

test('the lesson for students prints what it shows', async () => {
  const [commands, output] = new Markdown('docs/learn/check-your-program.md').blocks;
  const printed = await user().type(`${commands?.lines.join(' && ')}`, 1);
  const general = (text = '') => text.replace(/\d{3,}|(?<=--rng )\d+|[\d.]+ s$/gm, '#');
  expect(general(printed)).toContain(general(output?.lines.join('\n')));
});

test.for([
  ['javascript', 'node'],
  ['cpp', 'g++'],
  ['java', 'javac'],
] as const)(
  'the starter in %s builds, and passes only stage 1',
  async ([language, tool], context) => {
    skipFor(context, whyMissing(tool));
    const { type } = user();
    await type(`hearsay course init "my földer" --language ${language}`);
    const result = JSON.parse(await type('hearsay course test "my földer" --all --json', 1));
    expect(result).toMatchObject({ passed: 1, total: 17, stages: { 0: { verdict: 'pass' } } });
    expect(result.stages[3].saw).toContain('not written yet');
  },
);

test("the tester says so if it passes over a submission's course file", async () => {
  const { session, at } = user();
  writeFileSync(at('course.yaml'), 'edition: 2024\n');
  writeFileSync(at('solution/course.yaml'), 'edition: 2026\n');
  const command = 'hearsay course test solution --stage 1 --json';
  const { stdout, transcript } = await session.run(command, session.folder);
  expect(JSON.parse(stdout).edition).toBe(2024);
  expect(transcript).toContain('solution/course.yaml');
});

test('init adds what is missing, and overwrites nothing', async () => {
  const { type, read } = user();
  const before = read('solution/seed.py');
  const { kept } = JSON.parse(await type('hearsay course init solution --edition 2026 --json'));
  expect(kept).toEqual(['peer.py', 'program.yaml', 'seed.py']);
  expect(read('solution/seed.py')).toBe(before);
  expect(read('solution/ASSIGNMENT.md')).toContain('Vote Request');
  await type('hearsay course test solution --stage 20', 2);
  await type('hearsay course test', 2);
  // Without a course file, the lab does not grade this program by another edition.
  await type('hearsay lab grade solution', 2);
});

test('--watch runs the failed stage first when a file is saved', async () => {
  const { session, type, at } = user();
  await type('hearsay course init mine && cp solution/node.py mine');
  const watching = session.start('hearsay course test --watch', at('mine'));
  await expect.poll(() => watching.stdout).toContain('1 of 17');
  cpSync(at('solution/seed.py'), at('mine/seed.py'));
  await expect.poll(() => watching.stdout).toContain('3 of 17');
  expect(watching.stdout.match(/^[✓✗] \d/gm)?.slice(-4)).toEqual(['✓ 2', '✓ 1', '✓ 3', '✗ 4']);
});

test('a lecturer makes a kit, grades a class, corrects a mark and adds a stage', async () => {
  const { type, at, read } = user();
  const { blocks } = new Markdown('docs/guides/course.md');
  const follow = async (section: RegExp) => {
    for (const { info, lines } of blocks.filter((block) => section.test(block.section))) {
      if (info === 'sh course') await type(lines.join(' && '));
      else appendFileSync(at(info.replace(/^\w+ \+?/, '')), `${lines.join('\n')}\n`);
    }
  };
  await follow(/kit/);
  const kit = readdirSync(at('kit'), { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(at(`kit/${path}`)).isFile())
    .map((path) => `${path}\n${read(`kit/${path}`)}`);
  const secrets =
    /closed-links|Split, glued|Status:up|def (spread|register)|\/\/ packages\/(peer|seed|service|assisted)\//;
  expect(kit.filter((text) => secrets.test(text)).map((text) => text.split('\n')[0])).toEqual([]);
  await type('hearsay course kit', 2);

  await type('npm install --global --offline --prefix "$PWD/home" ./kit');
  await type('home/bin/hearsay course init mine && cp solution/seed.py solution/node.py mine');
  expect(await type('home/bin/hearsay course test mine', 1)).toContain('3 of 15');
  await type('node kit/hearsay.js course test solution --stage whole-network');
  expect(read('solution/hearsay-report/events.ndjson')).toMatch(
    /"kind":"link"[\s\S]*"kind":"report"/,
  );

  await type('hearsay course init starter && mkdir class && tar czf class/starter.tar.gz starter');
  await type('cp -r solution class/copy');
  await follow(/Grade/);
  const marks = () => read('runs/class-class/marks.csv');
  expect(marks()).toMatch(/^copy,.*,100,0,0,.*course\/solution/m);
  expect(marks()).toMatch(/^starter,2,(0,){16}2,0,0,$/m);
  for (const file of ['report.html', 'results.json', 'junit.xml']) {
    expect(read(`runs/class-class/reports/starter/${file}`)).toContain('← missing');
    expect(read(`runs/class-class/reports/starter/${file}`)).toContain('--rng 4711');
  }
  const rubric = loadCourseRubric(at('course.yaml'));
  const review = rubric.ok ? await readQuestions(at('runs/class-class'), rubric.value) : undefined;
  expect(review?.ok && review.value.questions.length).toBe(17 + 16);

  writeFileSync(at('corrections.yaml'), 'starter:\n  logs: { points: 3, because: Seen. }\n');
  expect(await type('hearsay lab grade-all class')).toContain('to grade now: 0');
  expect(marks()).toMatch(/^starter,.*,5,0,1,$/m);

  await follow(/Add/);
  for (const mistake of ['t.noSuchStep()', 't.until(() => false)', '(']) {
    writeFileSync(at('emoji.mjs'), `export default (t) => { ${mistake} };`);
    await type('hearsay course test solution --stage emoji', 2);
  }
  await type('hearsay lab gradescope', 2);
});

test("a course's autograder gives points, and no score if the tester cannot run", async () => {
  const { type, at, read } = user();
  writeFileSync(at('course.yaml'), 'edition: 2024\nhidden: [logs]\npoints: { seed-listens: 3 }\n');
  appendFileSync(at('course.yaml'), 'items: [{ id: report, title: Report, points: 9 }]\n');
  await type('hearsay lab gradescope && python3 -m zipfile -e autograder.zip autograder/source');
  await type('hearsay course init autograder/submission && mkdir autograder/results');
  const script = read('autograder/source/run_autograder');
  writeFileSync(at('run'), script.replaceAll('/autograder', at('autograder')));
  const results = async () => JSON.parse(await type('bash run >&2; cat autograder/results/*'));
  expect(await results()).toMatchObject({
    score: 3,
    tests: { length: 18, 16: { visibility: 'after_published' }, 17: { name: 'OPEN: Report' } },
  });
  // The other platforms show all that the grader prints.
  await type('cp -r solution autograder/submission/copy');
  const grade = 'node packages/lab/bin/lab.js grade ../../submission --rubric course/rubric.yaml';
  const printed = await type(`cd autograder/source/hearsay && ${grade}`);
  expect(printed).toContain('✗ 17');
  expect(printed).not.toContain('own work');
  writeFileSync(at('autograder/submission/program.yaml'), 'seed: { run: no-such-language }');
  const { score, output } = await results();
  expect([score, output]).toEqual([undefined, expect.stringContaining('no-such-language')]);
});

test.each([
  ['seed', 'hearsay seed'],
  ['peer', 'hear"say" peer'],
])(
  "a network of the contract works with Hearsay's own %s, which is flagged",
  async (role, start) => {
    const { type, at, read } = user();
    writeFileSync(at('solution/start.sh'), `exec ${start} "$@" > /dev/null`);
    writeFileSync(
      at('solution/program.yaml'),
      read('solution/program.yaml').replace(`python3 ${role}.py`, 'sh start.sh'),
    );
    expect(await type('hearsay course test solution --stage whole-network')).toContain('Warning');
  },
);

test('a peer of the contract exchanges gossip with a real Hearsay network', async () => {
  const { session, at } = user();
  await session.begin();
  await session.startSeeds();
  const timing = '--gossip-interval 0.3 --liveness-interval 1';
  const real = session.start(`hearsay peer --port 6001 --gossip-count 0 ${timing}`);
  await expect.poll(() => real.stdout).toContain('majority-reached');
  const own = session.start(
    `python3 peer.py --port 6002 --config ../config.txt ${timing}`,
    at('solution'),
  );
  await expect.poll(() => real.stdout).toContain(session.localize(':6002:GOSSIP10'));
  expect(own.stdout).toContain(session.localize(':6001:GOSSIP'));
  expect(own.stdout + real.stdout).not.toContain('Dead Node');
});
