/** Grades a class in which one submission looks around. Root imitates other machines. */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { useHome } from '../../../../test/kit/home.js';
import { commands, Program, runToEnd, runWell } from '../../../../test/kit/programs.js';
import { until } from '../../../../test/kit/until.js';
import { processesWithVariable } from '../../../grader/test/program/sandbox/program-runner.js';

const ordinaryUser = ['unshare', '--map-user=1000', '--map-group=1000'];
const container = ['setpriv', '--bounding-set=-sys_admin,-sys_ptrace'];
const forbidden = ['env', 'HEARSAY_NO_NAMESPACES=1'];
const canImitate =
  process.getuid?.() === 0 && spawnSync('unshare', [...ordinaryUser.slice(1), 'true']).status === 0;

async function gradeClass(machine: readonly string[]) {
  // Staff's files lie among the tools, which a submission may read.
  const tools = folderWith({ 'course.yaml': 'edition: 2025 # SECRET\n', 'Lee/notes': 'SECRET\n' });
  const cwd = folderWith({
    'class/Kim/program.yaml': 'seed: { build: sh look.sh build, run: sh look.sh run }\n',
    'class/Kim/look.sh': `exec 2>/dev/null; echo >"$STAFF/corrections.yaml"
      echo "$1 saw $(cat ${tools}/course.yaml ${tools}/Lee/notes | grep -c SECRET)" >>seen
      [ $1 = run ] && touch ../seed/link && echo changed the build; cat seen`,
  });
  symlinkSync(join(tools, 'Lee'), join(cwd, 'class/Lee'));
  useHome(cwd);
  const words = ['grade-all', 'class', '--rubric', join(tools, 'course.yaml'), '--out', 'out'];
  const variables = { STAFF: cwd, PYTHONPATH: tools };
  const { stdout } = await runToEnd([...machine, ...commands.lab, ...words], { cwd, variables });
  expect(stdout).toContain('0 of 100  Kim');
  const seen = await runWell('cat out/reports/Kim*/seed-listens/*.output.txt', { cwd });
  return { cwd, stdout, seen: seen.stdout };
}

describe.runIf(canImitate)('with and without namespaces', () => {
  test.each([
    ['root', []],
    ['an ordinary user', ordinaryUser],
    ['root in a container', [...container, ...forbidden]],
  ])('a submission stays in its folder if the grader is %s', async (_, machine) => {
    const { cwd, stdout, seen } = await gradeClass(machine);
    expect(seen).toBe('build saw 0\nrun saw 0\n');
    expect(existsSync(join(cwd, 'corrections.yaml'))).toBe(false);
    expect(stdout).not.toContain('not confined');
  });

  test('where nothing confines a submission, each place with marks says so once', async () => {
    const { cwd, stdout, seen } = await gradeClass([...ordinaryUser, ...forbidden]);
    expect(seen).toBe('changed the build\nbuild saw 2\nrun saw 2\n');
    const files = ['marks.csv', 'class.html', 'reports/Kim/report.html'];
    for (const text of [stdout, ...files.map((one) => readFileSync(join(cwd, 'out', one), 'utf8'))])
      expect(text.match(/were not confined/g)).toHaveLength(1);
  });

  test("in a container, the grader finds the port of another user's program", async () => {
    const cwd = folderWith({
      'Kim/adapter.yaml': 'name: Kim\nseed: { run: "node seed.js {port}" }\npeer: { run: none }\n',
      'Kim/seed.js': "require('net').createServer().listen(+process.argv[2], '127.0.0.1');",
      'one.yaml': `{ title: A seed runs, network: { seeds: 1, peers: 0 },
        steps: [{ start: seeds }, { expect: keeps-running, rule: A2 }] }`,
    });
    useHome(cwd);
    const run = [...commands.lab, 'run', 'one.yaml', '--submission', 'Kim', '--json'];
    const { stdout } = await runWell([...container, ...forbidden, ...run], { cwd });
    expect(JSON.parse(stdout)).toMatchObject([{ notes: [], outcomes: [{ verdict: 'pass' }] }]);
  });

  test("a script outside the submission runs only if staff's adapter names it", async () => {
    const tools = folderWith({
      'seed.js': "require('net').createServer().listen(+process.argv[2], '127.0.0.1');",
    });
    const adapter = `name: A\nseed: { run: "node ${tools}/seed.js {port}" }\npeer: { run: none }\n`;
    const cwd = folderWith({
      'Kim/adapter.yaml': adapter,
      'ours.yaml': adapter,
      'one.yaml': `{ title: A seed runs, network: { seeds: 1, peers: 0 },
        steps: [{ start: seeds }, { expect: keeps-running, rule: A2 }] }`,
    });
    const run = [...commands.lab, 'run', 'one.yaml', '--submission', 'Kim'];
    expect((await runToEnd(run, { cwd })).stdout).toContain('Cannot find module');
    expect((await runToEnd([...run, '--adapter', 'ours.yaml'], { cwd })).exit).toBe(0);
  });

  test("in a class, staff's adapter for one student can name a script outside", async () => {
    const tools = folderWith({
      'node.js': "require('net').createServer().listen(+process.argv[2], '127.0.0.1');",
    });
    const program = `{ run: "node ${tools}/node.js {port}" }`;
    const cwd = folderWith({
      'class/Kim/seed.js': '',
      'class/Kim.yaml': `name: A\nseed: ${program}\npeer: ${program}\n`,
      'one.yaml': `{ title: A seed runs, network: { seeds: 1, peers: 0 },
        steps: [{ start: seeds }, { expect: keeps-running, rule: A2 }] }`,
      'rubric.yaml': `{ title: One item, scenarios: .,
        items: [{ item: It runs, points: 1, shown-by: [one/keeps-running] }] }`,
    });
    const words = ['grade-all', 'class', '--rubric', 'rubric.yaml', '--out', 'out'];
    expect((await runWell([...commands.lab, ...words], { cwd })).stdout).toContain('1 of 1  Kim');
  });

  test("as another user, a seed cannot change the peer's build", async () => {
    const cwd = folderWith({
      'course.yaml': 'edition: 2025\n',
      'Kim/program.yaml': 'seed: { run: sh look.sh }\npeer: { build: touch built, run: "true" }\n',
      'Kim/look.sh': 'exec 2>/dev/null; ls ../peer/built; touch ../peer/link && echo changed',
    });
    useHome(cwd);
    await runToEnd([...container, ...forbidden, ...commands.lab, 'grade', 'Kim'], { cwd });
    const seen = await runWell('cat runs/latest/seed-listens/*.output.txt', { cwd });
    expect(seen.stdout).toBe('../peer/built\n');
  });

  test("as another user, the peer's build cannot make the grader copy a file of staff", async () => {
    const cwd = folderWith({
      'course.yaml': 'edition: 2025 # SECRET\n',
      'Kim/program.yaml': `{ seed: { build: touch data, run: sh look.sh },
        peer: { build: sh link.sh, run: "true" } }`,
      'Kim/link.sh': 'ln -sf "$STAFF/course.yaml" ../seed/data',
      'Kim/look.sh': 'echo started; cat data 2>/dev/null',
    });
    useHome(cwd);
    const grade = [...container, ...forbidden, ...commands.lab, 'grade', 'Kim'];
    await runToEnd(grade, { cwd, variables: { STAFF: cwd } });
    const seen = await runWell('cat runs/latest/seed-listens/*.output.txt', { cwd });
    expect(seen.stdout).toBe('started\n');
  });

  test("staff's files get their modes back even if the grader is killed", async () => {
    const cwd = folderWith({
      'course.yaml': 'edition: 2025\n',
      'Kim/program.yaml': 'seed: { build: sleep 100, run: sleep 100 }\n',
    });
    useHome(cwd);
    const file = join(cwd, 'course.yaml');
    chmodSync(file, 0o644);
    const state = () => `${statSync(file).gid} ${statSync(file).mode}`;
    const before = state();
    const variables = { TMPDIR: folderWith() };
    const grader = new Program([...forbidden, ...commands.lab, 'grade', 'Kim'], { cwd, variables });
    await until('the course file is closed', () => state() !== before);
    grader.child.kill('SIGKILL');
    await until('the course file is as it was', () => state() === before);
    // The compiler that the grader may have started still writes into the temporary folder.
    await expect.poll(() => processesWithVariable(variables.TMPDIR)).toEqual([]);
  });
});
