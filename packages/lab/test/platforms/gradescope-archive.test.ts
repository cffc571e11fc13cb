/** The autograder archive for Gradescope. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { loadAdapter } from '../../src/adapters/load-adapter.js';
import { loadRubric } from '../../src/grading/rubric.js';
import { type ArchiveFile, autograderFiles } from '../../src/platforms/gradescope-archive.js';
import { packagesFor } from '../../src/platforms/gradescope-scripts.js';
import { projectFolder } from '../../src/project-folder.js';
import { folderWith } from '../class-grading/temporary-folder.js';

const adapterFile = join(projectFolder, 'adapters/asks-for-its-port.yaml');

function archiveFor(rubricFile: string): ArchiveFile[] {
  const rubric = loadRubric(rubricFile);
  const adapter = loadAdapter(adapterFile);
  if (!rubric.ok || !adapter.ok) throw new Error('a file of the test cannot be read');
  return autograderFiles({
    rubricFile,
    rubric: rubric.value,
    adapter: { file: adapterFile, value: adapter.value },
    packages: ['python3-msgpack'],
    nodeVersion: 'v20.12.0',
  });
}

/** Writes the files like `unzip`, with `/autograder` as a folder of the test. */
function unpack(files: readonly ArchiveFile[], root: string): void {
  for (const { path, content, isProgram } of files) {
    const file = join(root, 'source', path);
    mkdirSync(dirname(file), { recursive: true });
    const isScript = !path.includes('/');
    writeFileSync(file, isScript ? String(content).replaceAll('/autograder', root) : content);
    if (isProgram) chmodSync(file, 0o755);
  }
}

test('the archive has both scripts at its root, and a lab that runs without an install, results and tests', () => {
  const files = archiveFor(join(projectFolder, 'rubrics/2025.yaml'));
  const paths = files.map(({ path }) => path);
  const programs = files.flatMap(({ path, isProgram }) =>
    isProgram && !path.includes('/') ? path : [],
  );
  expect(programs).toEqual(['setup.sh', 'run_autograder']);
  const root = folderWith();
  unpack(files, root);
  const lab = join(root, 'source/hearsay/packages/lab/bin/lab.js');
  expect(`${execFileSync(process.execPath, [lab, 'grade', '--help'])}`).toContain('--rubric');
  expect(paths.filter((path) => /node_modules|\/(src|runs|test)\/|\.git\//.test(path))).toEqual([]);
  expect(new Set(paths).size).toBe(paths.length);
});

test.each([
  ['from the folder of the rubric on', () => '../elsewhere'],
  ['from the root on', (course: string) => join(course, 'elsewhere')],
])('the scenarios of a rubric from anywhere are in the archive: %s', (_, placeIn) => {
  const scenario = readFileSync(join(projectFolder, 'scenarios/gossip.yaml'), 'utf8');
  const course = folderWith({ 'elsewhere/sub/gossip.yaml': scenario, 'rubrics/ours.yaml': '' });
  writeFileSync(
    join(course, 'rubrics/ours.yaml'),
    `# Ours\ntitle: Ours\nscenarios: ${placeIn(course)}\n` +
      'items: [{ item: It gossips, points: 1, shown-by: [sub/gossip/gossip-count] }]\n',
  );
  const root = folderWith();
  unpack(archiveFor(join(course, 'rubrics/ours.yaml')), root);
  const loaded = loadRubric(join(root, 'source/hearsay/course/rubric.yaml'));
  expect(loaded.ok && loaded.value.scenarios.map(({ id }) => id)).toEqual(['sub/gossip']);
});

test('the setup installs what the commands of the adapter need', () => {
  const adapter = loadAdapter(adapterFile);
  if (!adapter.ok) throw new Error(adapterFile);
  expect(packagesFor(adapter.value)).toEqual(['python3']);
  const build = "sh -c 'mkdir out && javac -d out src/*.java'";
  expect(packagesFor({ ...adapter.value, build })).toEqual(['python3', 'default-jdk']);
  // The wrapper downloads Gradle, which runs on Java.
  expect(packagesFor({ ...adapter.value, build: './gradlew jar' })).toContain('default-jdk');
  const [setup] = archiveFor(join(projectFolder, 'rubrics/2025.yaml'));
  expect(setup?.content).toContain(' python3 python3-msgpack\n');
  execFileSync('bash', ['-n'], { input: setup?.content });
});

test('the script for each submission passes the result on, and fails without one', () => {
  const root = folderWith({ 'submission/seed.py': '', 'results/stdout': '' });
  unpack(archiveFor(join(projectFolder, 'rubrics/2025.yaml')), root);
  // Takes the place of node: the lab itself is tested elsewhere.
  const node =
    '#!/usr/bin/env bash\necho "$*" > "$ROOT/args"\n' +
    '[ -e "$ROOT/submission/seed.py" ] || exit 2\n' +
    'while [ $# -gt 1 ]; do shift; done\nmkdir "$1/latest"\n' +
    'echo "{}" > "$1/latest/results.json"\nexit 1\n';
  const tools = folderWith({ node });
  chmodSync(join(tools, 'node'), 0o755);
  const env = { ...process.env, PATH: `${tools}:${process.env.PATH}`, ROOT: root };
  const run = () => spawnSync(join(root, 'source/run_autograder'), { env, cwd: root }).status;
  expect(run()).toBe(0);
  expect(readFileSync(join(root, 'results/results.json'), 'utf8')).toBe('{}\n');
  expect(readFileSync(join(root, 'args'), 'utf8')).toContain(
    `lab.js grade ${root}/submission --rubric course/rubric.yaml --adapter course/adapter.yaml`,
  );
  execFileSync('rm', [join(root, 'submission/seed.py')]);
  expect(run()).toBe(1);
});
