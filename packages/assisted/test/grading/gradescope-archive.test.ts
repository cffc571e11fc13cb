/** The autograder archive for Gradescope. */

import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { autograderFiles } from '@hearsay/grader/class/platforms/gradescope-archive';
import { runScript, setupScript } from '@hearsay/grader/class/platforms/gradescope-scripts';
import type { ArchiveFile } from '@hearsay/grader/class/platforms/package-parts';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { loadAdapter } from '../../src/adapters/load-adapter.js';
import { packagesFor, scenarioContents } from '../../src/grading/autograder-contents.js';
import { loadRubric } from '../../src/grading/rubric-file.js';

const adapterFile = join(projectFolder, 'adapters/asks-for-its-port.yaml');

function archiveFor(rubricFile: string): ArchiveFile[] {
  const rubric = loadRubric(rubricFile);
  const adapter = loadAdapter(adapterFile);
  if (!rubric.ok || !adapter.ok) throw new Error('a file of the test cannot be read');
  return autograderFiles({
    rubric: rubric.value,
    contents: scenarioContents({
      rubricFile,
      rubric: rubric.value,
      adapter: { file: adapterFile, value: adapter.value },
    }),
    packages: ['python3-msgpack'],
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
  const outside = files.filter(({ content }) => /import\("\.\.\//.test(`${content}`));
  expect(
    outside.map(({ path }) => path),
    'modules that load a file which is left out',
  ).toEqual([]);
  expect(new Set(paths).size).toBe(paths.length);
  for (const name of ['brake.c', 'namespace.sh', 'ping.sh', 'watchdog.sh'])
    expect(paths).toContain(`hearsay/packages/lab/bin/${name}`);
});

test.each(['2025', '2026', 'graph', 'files'])(
  'the archive for rubrics/%s.yaml has no solution, and no other rubric or scenario',
  (name) => {
    const files = archiveFor(join(projectFolder, `rubrics/${name}.yaml`));
    const paths = files.map(({ path }) => path);
    const secret = /\/(reference|submissions|rubrics|adapters)|\.(py|cache)$|dist\/.*\.cjs$/;
    expect(paths.filter((path) => secret.test(path))).toEqual([]);
    // The bundler names the source of each part in a comment.
    const sources = files.flatMap(
      ({ content }) => `${content}`.match(/^\/\/ packages\/.+/gm) ?? [],
    );
    expect(sources).toContain('// packages/lab/src/commands/grade.ts');
    // The grader must decode the messages of file sharing, so it has their codec and nothing else.
    const ofNodes = sources.filter((one) => /packages\/(seed|peer|service|library)\//.test(one));
    expect([...new Set(ofNodes)].sort()).toEqual([
      '// packages/peer/src/variants/files/file-message.ts',
      '// packages/peer/src/variants/files/msgpack-scan.ts',
    ]);
    for (const path of paths.filter((one) => one.startsWith('hearsay/scenarios/'))) {
      expect(paths).toContain(path.replace('hearsay/', 'hearsay/course/'));
    }
  },
);

test('the classic program is in the archive only if a scenario runs it, and the command warns', () => {
  const folder = folderWith({
    'ours.yaml':
      `title: Ours\nscenarios: ${join(projectFolder, 'scenarios')}\nitems:\n` +
      '  - { item: It works, points: 1, shown-by: [graph/classic-node/text-reaches-everyone] }\n',
  });
  const paths = archiveFor(join(folder, 'ours.yaml')).map(({ path }) => path);
  expect(paths.filter((path) => path.includes('reference'))).toEqual(
    ['classic.yaml', 'node.py'].map((name) => `hearsay/packages/lab/reference-graph/${name}`),
  );
  const command = [join(projectFolder, 'packages/lab/bin/lab.js'), 'gradescope', '--rubric'];
  const warningFor = (rubric: string): string =>
    `${spawnSync(process.execPath, [...command, rubric], { cwd: folder }).stderr}`;
  expect(warningFor('ours.yaml')).toMatch(/has a solution: .* graph\/classic-node\n$/s);
  expect(warningFor('rubrics/graph.yaml')).toMatch(/^warning: .* the rubric, .* no solution\.$/ms);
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
  expect(packagesFor({ ...adapter.value, build })).toEqual(['python3', 'openjdk-17-jdk']);
  // The wrapper downloads Gradle, which runs on Java.
  expect(packagesFor({ ...adapter.value, build: './gradlew jar' })).toContain('openjdk-17-jdk');
  const [setup] = archiveFor(join(projectFolder, 'rubrics/2025.yaml'));
  expect(setup?.content).toContain(' python3 python3-msgpack\n');
});

test.runIf(process.platform === 'linux')(
  'the setup installs Node 26 if its checksum is right',
  () => {
    const name = `node-v26.10.0-linux-${process.arch}`;
    const root = folderWith({
      [`${name}/bin/node`]: 'Node',
      'local/README': '',
      'tools/apt-get': '#!/bin/sh\necho "$*" >> "$ROOT/apt"\n',
      'tools/curl': `#!/bin/sh\ncat "$ROOT/\${2#https://nodejs.org/dist/latest-v26.x/}"\n`,
    });
    const [setup] = archiveFor(join(projectFolder, 'rubrics/2025.yaml'));
    writeFileSync(
      join(root, 'setup.sh'),
      `${setup?.content}`.replace('/usr/local', `${root}/local`),
    );
    const env = {
      ...process.env,
      PATH: `${root}/tools:${process.env.PATH}`,
      ROOT: root,
      TMPDIR: root,
    };
    const run = (command: string) => spawnSync('bash', ['-c', command], { env, cwd: root }).status;
    const publish = `tar -cJf ${name}.tar.xz ${name} && touch ${name}.tar.gz ${name}-musl.tar.xz`;
    expect(run(`chmod +x tools/* && ${publish} && sha256sum *.tar.* > SHASUMS256.txt`)).toBe(0);
    expect(run('bash setup.sh')).toBe(0);
    expect(readFileSync(join(root, 'local/bin/node'), 'utf8')).toBe('Node');
    expect(readFileSync(join(root, 'apt'), 'utf8')).toContain(' libatomic1 ');
    expect(run(`echo changed > ${name}/bin/node && ${publish} && bash setup.sh`)).toBe(1);
    expect(readFileSync(join(root, 'local/bin/node'), 'utf8')).toBe('Node');
  },
);

test('the script for each submission passes the result on', () => {
  const root = folderWith({ 'submission/seed.py': '', 'results/stdout': '' });
  unpack(archiveFor(join(projectFolder, 'rubrics/2025.yaml')), root);
  // Takes the place of node: the lab itself is tested elsewhere.
  const node =
    '#!/usr/bin/env bash\necho "$*" > "$ROOT/args"\n' +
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
});

/** What Gradescope gets if these shell commands take the place of the grader. */
function resultsAfter(commands: string, hasHiddenStages = false): string {
  const root = folderWith({ 'source/hearsay/README': '', 'results/stdout': '' });
  const script = runScript('', hasHiddenStages).replaceAll('/autograder', root);
  const env = { ...process.env, TMPDIR: root };
  spawnSync('bash', ['-c', `node() { ${commands}; }\n${script}`], { env });
  return readFileSync(join(root, 'results/results.json'), 'utf8');
}

test.each([
  ['refuses', 'echo "it has no adapter.yaml" >&2; return 2', 'code 2.\nit has no adapter.yaml'],
  ['crashes', String.raw`printf '"a\\b"\t$(id)\377' >&2; return 134`, '"a\\b"?$(id)?'],
  ['is killed with the script', 'kill -9 $$', 'stopped before it had finished'],
])('Gradescope gets a valid result with the reason if the grader %s', (_, commands, reason) => {
  expect(JSON.parse(resultsAfter(commands))).toMatchObject({
    output: expect.stringContaining(reason),
    tests: { 0: { name: 'NOT GRADED', score: 0 } },
  });
});

test('the message of a crash is kept from students if it could quote a hidden stage', () => {
  const results = resultsAfter('echo secret >&2; return 1', true);
  expect(JSON.parse(results).output).toContain('exit code 1');
  expect(results).not.toContain('secret');
});

test.each(['openjdk-17-jdk', 'default-jdk', 'maven'])('%s makes Java 17 the default', (name) => {
  expect(setupScript([name])).toMatch(/install .* openjdk-17-jdk.*update-alternatives/s);
});

test('the archive has the rulings where `lab grade` finds them, and no correction of a student', () => {
  const decision = '  not-back-to-sender:\n    points: 4\n    because: Fine.\n';
  const cwd = folderWith({ 'corrections.yaml': `student-a:\n${decision}N/A:\n${decision}` });
  const lab = join(projectFolder, 'packages/lab/bin/lab.js');
  execFileSync(process.execPath, [lab, 'gradescope'], { cwd, stdio: 'pipe' });
  execFileSync('python3', ['-m', 'zipfile', '-e', 'autograder.zip', '.'], { cwd });
  expect(readFileSync(join(cwd, 'hearsay/corrections.yaml'), 'utf8')).toBe(`N/A:\n${decision}`);
});

test('in the archive, the help lists only `grade`, and other commands are refused in a line', () => {
  const root = folderWith();
  unpack(archiveFor(join(projectFolder, 'rubrics/2025.yaml')), root);
  const hearsay = join(root, 'source/hearsay/packages/lab/bin/hearsay.js');
  const run = (...words: string[]) =>
    spawnSync(process.execPath, [hearsay, 'lab', ...words], { encoding: 'utf8' });
  const help = run('--help');
  expect(help).toMatchObject({ status: 0, stdout: expect.stringContaining('lab grade') });
  expect(help.stdout).not.toContain('soak');
  for (const words of [
    ['adapt', '.'],
    ['help', 'run'],
  ])
    expect(run(...words)).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/^.*only `lab grade`.*\n$/),
    });
});
