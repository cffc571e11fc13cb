/** `scripts/prepare.js` in a small project, whose npm and compiler only print their arguments. */

import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { root, scratchFolder } from './kit/folders.js';

let project: string;

const compiler = `
import { mkdirSync, writeFileSync } from 'node:fs';
process.stdout.write('compiled ' + process.argv[2] + '\\n');
mkdirSync('packages/a/dist', { recursive: true });
writeFileSync('packages/a/dist/.tsbuildinfo', '');
`;

const bundler = `
import { writeFileSync } from 'node:fs';
process.stdout.write('bundled\\n');
writeFileSync('dist/.bundled', '');
`;

function lock(version: string): string {
  const packages = {
    '': { name: 'project' },
    'node_modules/typescript': { version, integrity: `sha-${version}` },
    'node_modules/only-on-another-machine': { version: '1.0.0', optional: true },
  };
  return JSON.stringify({ packages });
}

function installed(version: string): void {
  const { packages } = JSON.parse(lock(version)) as { packages: Record<string, unknown> };
  const { 'node_modules/typescript': typescript } = packages;
  write(
    'node_modules/.package-lock.json',
    JSON.stringify({ packages: { 'node_modules/typescript': typescript } }),
  );
}

function write(path: string, text: string): void {
  mkdirSync(join(project, path, '..'), { recursive: true });
  writeFileSync(join(project, path), text);
}

/** Makes a project that is installed and built. */
beforeEach(() => {
  project = scratchFolder('prepare with space-');
  for (const path of ['scripts', 'packages/runtime/bin'])
    cpSync(join(root, path), join(project, path), { recursive: true });
  write('package.json', '{"type":"module"}');
  write('package-lock.json', lock('1.0.0'));
  write('packages/a/tsconfig.json', '{}');
  write('packages/a/src/a.ts', '');
  write('node_modules/typescript-native/bin/tsc', compiler);
  write('node_modules/typescript-native/package.json', '{"type":"module"}');
  write('packages/a/dist/.tsbuildinfo', '');
  installed('1.0.0');
  write('scripts/bundle.js', bundler);
  write('scripts/api-docs.js', "console.log('documented');");
  write('dist/.bundled', '');
  write('tools/npm', '#!/bin/sh\necho "npm $*"\n');
  spawnSync('chmod', ['+x', join(project, 'tools/npm')]);
});

function prepare(): { status: number | null; stdout: string; stderr: string } {
  const env = { ...process.env, PATH: `${join(project, 'tools')}${delimiter}${process.env.PATH}` };
  const script = join(project, 'scripts', 'prepare.js');
  // From another folder, as `npm --prefix` may do.
  return spawnSync(process.execPath, [script], { cwd: tmpdir(), env, encoding: 'utf8' });
}

test('does nothing, silently, if all is installed and built', () => {
  expect(prepare()).toMatchObject({ status: 0, stdout: '', stderr: '' });
});

test('installs the dependencies if there are none', () => {
  rmSync(join(project, 'node_modules/.package-lock.json'));
  const { status, stdout, stderr } = prepare();
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  expect(stderr).toMatch(/installing .*\nnpm ci --include=dev/);
});

test('installs the dependencies if the lock file names others', () => {
  write('package-lock.json', lock('2.0.0'));
  expect(prepare().stderr).toContain('npm ci');
});

test('installs nothing if the lock file is only newer, as after a clone', () => {
  appendFileSync(join(project, 'package-lock.json'), '\n');
  expect(prepare().stderr).toBe('');
});

test('builds once if there is no build', () => {
  rmSync(join(project, 'packages/a/dist'), { recursive: true });
  expect(prepare().stderr).toMatch(/building .*\ncompiled -b/);
  expect(prepare().stderr).toBe('');
});

test('builds if a source is newer than the build', () => {
  const built = statSync(join(project, 'packages/a/dist/.tsbuildinfo')).mtimeMs / 1_000;
  utimesSync(join(project, 'packages/a/src/a.ts'), built + 10, built + 10);
  expect(prepare().stderr).toContain('compiled -b\nbundled\n');
});

test('bundles once if only the compiler has run', () => {
  rmSync(join(project, 'dist/.bundled'));
  expect([prepare().stderr, prepare().stderr]).toEqual(['bundled\n', '']);
});

test.each([
  ['ci', 'esbuild', 'bundled\n'],
  ['pack', 'esbuild', 'bundled\ndocumented\n'],
  ['install', 'esbuild', 'bundled\ndocumented\n'],
  ['install', 'no-bundler', ''],
])('the prepare hook of `npm %s`, with %s installed, prints %j', (command, tool, stdout) => {
  rmSync(join(project, 'dist/.bundled'));
  write(`node_modules/${tool}/package.json`, '{}');
  const run = spawnSync(process.execPath, ['scripts/npm-prepare.js'], {
    cwd: project,
    env: { ...process.env, npm_command: command },
    encoding: 'utf8',
  });
  expect(run).toMatchObject({ status: 0, stdout });
});

const { scripts } = JSON.parse(
  readFileSync(new URL('../package.json', import.meta.url), 'utf8'),
) as { scripts: Record<string, string> };

test('`npm start` installs and builds, and then runs the lab without a shell between npm and it', () => {
  const tool = "process.stdout.write(process.ppid + ' ' + process.argv.slice(2).join(' '));";
  write('packages/lab/bin/lab.js', tool);
  rmSync(join(project, 'packages/a/dist'), { recursive: true });
  const words = ['-c', `${scripts.start} --peers 3`];
  const run = spawnSync('sh', words, { cwd: project, encoding: 'utf8' });
  expect(run).toMatchObject({ status: 0, stdout: `${process.pid} start --peers 3` });
  expect(run.stderr).toContain('compiled -b');
});

test('cmd on Windows understands every command of package.json, with exec.cmd for `exec`', () => {
  expect(readFileSync(new URL('../exec.cmd', import.meta.url), 'utf8')).toMatch(/^@%\*$/m);
  for (const command of Object.values(scripts)) {
    expect(command).toMatch(/^(exec )?[\w ./:!-]+( && (?!exec )[\w ./:!-]+)*$/);
  }
});

test('reports a failed build in one line, with exit code 2', () => {
  rmSync(join(project, 'packages/a/dist'), { recursive: true });
  write('node_modules/typescript-native/bin/tsc', 'console.log("error TS1"); process.exit(1);');
  const { status, stderr } = prepare();
  expect(status).toBe(2);
  expect(stderr).toMatch(/error TS1\nprepare: .* failed: .*\n$/);
});

test('ends with 130 on Ctrl-C during the installation, without an error message', () => {
  write('package-lock.json', lock('2.0.0'));
  write('tools/npm', '#!/bin/sh\nkill -INT $PPID\nexit 1\n');
  expect(prepare()).toMatchObject({
    status: 130,
    stderr: expect.not.stringContaining('is there a network?'),
  });
});

const { nodeProblem } = createRequire(import.meta.url)('../packages/runtime/bin/node-version.cjs');

test.each([
  [{ node: '20.19.0' }, false],
  [{ node: '25.9.0' }, false],
  [{ node: '26.0.0' }, true],
  [{ node: '28.1.0' }, true],
  [{ node: '24.3.0', bun: '1.3.11' }, true],
  [{ node: '24.2.0', deno: '2.8.0' }, true],
])('the versions %j are accepted: %s', (versions, isAccepted) => {
  const problem = expect.stringMatching(`^Node ${versions.node} is too old: install Node 26`);
  expect(nodeProblem(versions)).toEqual(isAccepted ? undefined : problem);
});

test('package.json requires the oldest version of Node that the commands accept', () => {
  const { engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const major = Number(/^>=(\d+)$/.exec(engines.node)?.[1]);
  const accepts = (node: string) => nodeProblem({ node }) === undefined;
  expect([accepts(`${major - 1}.99.0`), accepts(`${major}.0.0`)]).toEqual([false, true]);
});
