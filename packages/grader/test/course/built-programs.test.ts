/** The grader runs what the source makes, with its libraries, or says why it cannot. */
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  readFileSync,
  realpathSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { folderWith, scratchFolder } from '../../../../test/kit/folders.js';
import { skipFor, whyMissing } from '../../../../test/kit/missing-tools.js';
import { type BuiltProgram, BuiltPrograms } from '../../src/course/built-programs.js';
import { separateBuild } from '../../src/course/compiling-runs.js';
import { testFolder } from '../../src/course/own-folder.js';
import { loadProgramFile } from '../../src/course/program-file.js';
import { StartFailure } from '../../src/course/start-command.js';
import { ProcessSupervisor } from '../../src/program/sandbox/process-supervisor.js';
import { filesOf, readSource } from '../../src/program/submission/source.js';
import { zipOf } from '../class/zip.js';
import { courseOf, play } from './solution.js';

type Files = Parameters<typeof folderWith>[0];
const machO = Buffer.from('cffaedfe0000', 'hex');

function handIn(commands: { build?: string; run: string }, files: Files = {}): string {
  return folderWith({
    ...files,
    'program.yaml': JSON.stringify({ seed: commands, peer: commands }),
  });
}

function programsOf(submission: string, isOwnFolder = false): BuiltPrograms {
  const file = loadProgramFile(submission);
  if (!file.ok) throw new Error(JSON.stringify(file.error));
  const supervisor = new ProcessSupervisor();
  const options = { submission, isOwnFolder, supervisor, signal: new AbortController().signal };
  const programs = new BuiltPrograms(file.value, scratchFolder(), options);
  onTestFinished(() => programs.close().then(() => supervisor.close()));
  return programs;
}

function printedBy({ folder, command: [file = '', ...words] }: BuiltProgram): string {
  return execFileSync(file, words, { cwd: folder, encoding: 'utf8' }).trim();
}

async function outputOf(submission: string, isOwnFolder = false): Promise<string> {
  return printedBy(await programsOf(submission, isOwnFolder).copy('seed', 'stage'));
}

test('the source has no product of a build, whatever its folders are called', async () => {
  const sources = {
    'bin/Main.java': '',
    'build/main.c': '',
    'target/a/seed.d': 'import std.stdio : writeln;\n',
    'MZ.txt': 'MZ are my initials.',
    'lib/other.jar': zipOf([{ path: 'org/other/Main.class' }]),
    'lib/libother.a': '!<arch>\nother.o/ ',
    'rust/Cargo.toml': '',
    'tsconfig.json': '{ "compilerOptions": { "outDir": "./dist" } }',
    'seed.ts': '',
    'helper.js': '',
  };
  const products = {
    'bin/seed': machO,
    'bin/Gone.class': '',
    'build/main.o': '',
    'build/main.d': 'main.o: main.c /Library/stdio.h\n',
    'build/CMakeCache.txt': '',
    'lib/own.jar': zipOf([{ path: 'bin/Main.class' }]),
    'lib/gone.jar': zipOf([{ path: 'net/Seed.class' }]),
    'lib/libown.a': '!<arch>\nmain.o/ ',
    'rust/target/debug/.fingerprint/seed': '',
    '__pycache__/seed.pyc': '',
    'dist/gone.js': '',
    'seed.js': '',
  };
  const source = await readSource(folderWith({ ...sources, ...products }), scratchFolder(), [
    'net.Seed',
  ]);
  expect(filesOf(source.entries).sort()).toEqual(Object.keys(sources).sort());
});

test.for(['make', './build.sh'])(
  '%s replaces a generated script and a stamp from the future',
  async (build, context) => {
    skipFor(context, whyMissing('make'));
    const rules = [
      'out/a.py: new .done | out',
      '\tcp new $@',
      'out:',
      '\tmkdir out',
      '.done:',
      '\tcp new b; touch $@',
      '',
    ];
    const old = { 'out/a.py': 'old', b: 'old', '.done': 'today' };
    const folder = handIn(
      { build, run: 'cat out/a.py b' },
      {
        ...old,
        new: 'new',
        Makefile: rules.join('\r\n'),
        'build.sh': '\ufeff#!/bin/sh\r\nmake\r\n',
      },
    );
    for (const path of Object.keys(old)) utimesSync(join(folder, path), 4e9, 4e9);
    expect(await outputOf(folder)).toBe('newnew');
  },
);

test('a compiled library stays, and causes a warning', async () => {
  const programs = programsOf(handIn({ run: 'ls other.so' }, { 'other.so': machO }));
  expect(printedBy(await programs.copy('seed', 'stage'))).toBe('other.so');
  expect([...programs.warnings]).toEqual([expect.stringMatching(/not built .* other\.so$/)]);
});

const unique = { build: "sh -c 'node -p crypto.randomUUID\\(\\) >id'", run: 'cat id' };

test('a seed and a peer with the same command share one build', async () => {
  const programs = programsOf(handIn(unique));
  expect(printedBy(await programs.copy('peer', 'a'))).toBe(
    printedBy(await programs.copy('seed', 'a')),
  );
});

test("a student's build is reused until the content changes, but never for a grade", async () => {
  const folder = handIn(unique, { 'seed.c': 'one' });
  const otherTerminal = programsOf(folder, true);
  const first = printedBy(await otherTerminal.copy('seed', 'a'));
  utimesSync(join(folder, 'seed.c'), 1, 1);
  expect(await outputOf(folder, true)).toBe(first);
  expect(await outputOf(folder)).not.toBe(first);
  writeFileSync(join(folder, 'seed.c'), 'two');
  utimesSync(join(folder, 'seed.c'), 1, 1);
  expect(await outputOf(folder, true)).not.toBe(first);
  expect(printedBy(await otherTerminal.copy('seed', 'b'))).toBe(first);
});

test.each([true, false])(
  'the commands of an unzipped node_modules work (own folder: %s)',
  async (isOwn) => {
    const command = "#!/usr/bin/env node\nconsole.log(require('./text'))";
    const folder = handIn(
      { run: 'node_modules/.bin/say' },
      {
        'node_modules/.bin/say': command,
        'node_modules/@a/b/package.json': '{ "bin": { "say": "cli.js" } }',
        'node_modules/@a/b/cli.js': command,
        'node_modules/@a/b/text.js': "module.exports = 'found'",
      },
    );
    expect(await outputOf(folder, isOwn)).toBe('found');
    expect(statSync(join(folder, 'node_modules/@a/b/cli.js')).mode & 0o111).toBe(0);
  },
);

test("only a student's own test uses modules outside the folder", async () => {
  const parent = folderWith({
    'node_modules/a.js': 'module.exports = 7',
    'mine/program.yaml': `seed:\n  run: node -p "require('a') + ''"`,
  });
  const folder = join(parent, 'mine');
  expect(await outputOf(folder, true)).toBe('7');
  symlinkSync(join(parent, 'node_modules'), join(folder, 'node_modules'));
  const graded = await programsOf(folder).copy('seed', 'a');
  for (const path of ['node_modules', '../node_modules'])
    expect(existsSync(join(graded.folder, path))).toBe(false);
});

test.each(['env/Scripts/python.exe', 'python3'])(
  '%s has the packages of an environment from Windows',
  async (python) => {
    const folder = handIn(
      { run: `${python} seed.py` },
      {
        'seed.py': 'import pure, native; print(pure.__file__, native.__file__)',
        'env/pyvenv.cfg': 'home = C:\\Python\r\nversion = 3.1.0\r\n',
        'env/Lib/site-packages/pure.py': '',
        'env/Lib/site-packages/native.py': '',
        'env/Lib/site-packages/native-1.dist-info/WHEEL': 'Tag: cp31-cp31-win_amd64\r\n',
        'env/Lib/site-packages/native-1.dist-info/RECORD': 'native.py,,\r\n',
      },
    );
    expect(await outputOf(folder)).toMatch(/site-packages\/pure\.py .*foreign\/native\.py/);
  },
);

test('the stages share a large build folder, but no other file', async () => {
  const folder = handIn({ run: 'true' }, { 'build/data': '', 'state/list': '' });
  truncateSync(join(folder, 'build/data'), 257 * 2 ** 20);
  const programs = programsOf(folder);
  const [a, b] = [await programs.copy('seed', 'a'), await programs.copy('seed', 'b')];
  const shared = realpathSync(join(a.folder, 'build'));
  expect(realpathSync(join(b.folder, 'build'))).toBe(shared);
  expect(shared).not.toContain(folder);
  writeFileSync(join(a.folder, 'state/list'), 'changed');
  expect(readFileSync(join(b.folder, 'state/list'), 'utf8')).toBe('');
});

test.each([
  [
    'go run -tags x a.go b.go seed',
    'go build -o ./go-run.exe -tags x a.go b.go',
    './go-run.exe seed',
  ],
  [
    'cargo run -r --bin a -- -v',
    'cargo build --target-dir target -r --bin a',
    'target/release/a -v',
  ],
  ['cargo run seed', 'cargo build --target-dir target', 'target/debug/only seed'],
])('`%s` compiles before the stages', (line, build, run) => {
  const split = separateBuild(line.split(' '));
  const folder = folderWith({ 'target/debug/only': '', 'target/debug/only.d': '' });
  expect([split?.build.join(' '), split?.runIn(folder)?.join(' ')]).toEqual([build, run]);
});

test.each<[string, string, Files]>([
  ['there is no file ./seed', './seed', {}],
  ['seed is a binary for macOS, and no `build` makes it', './seed', { seed: machO }],
  ['`build` must make seed anew', 'sh -c ./seed', { seed: machO }],
  ['it has no #! line', './seed.py', { 'seed.py': 'import sys' }],
  ['a crash (SIGSEGV)', './seed', { seed: '#!/elsewhere/sh\r\nkill -SEGV $$\r\n' }],
  ['it may wait for input', "sh -c 'read line'", {}],
  ['stuck in a loop', "sh -c 'while :; do :; done'", {}],
])('the cause "%s" is named instead of the port', async (cause, run, files) => {
  const [report] = await play(handIn({ run }, files), ['seed-listens']);
  expect(report?.outcomes).toMatchObject([
    { verdict: 'fail', saw: expect.stringContaining(cause) },
  ]);
});

test('the first error of a build is shown, even after many lines of progress', async () => {
  const folder = handIn({ build: "sh -c 'seq 50; echo error: here; exit 1'", run: 'true' });
  await expect(outputOf(folder)).rejects.toMatchObject({ printed: ['error: here'] });
});

test('a script that starts its program through a build tool gets a build folder of its own', async () => {
  const submission = handIn({ run: './run.sh' }, { 'run.sh': 'cargo run', 'target/data': '' });
  truncateSync(join(submission, 'target/data'), 17 * 2 ** 20);
  const { folder } = await programsOf(submission).copy('seed', 'a');
  expect(realpathSync(join(folder, 'target'))).toBe(join(folder, 'target'));
});

test.for<[string, string, string, Files]>([
  ['a script whose rule only changes its mode', 'make start', 'start', {}],
  ['a script whose rule makes something else', 'make run', 'run', {}],
  ['a library whose download fails', 'make lib.so', 'lib.so', {}],
  ['a library without a package', 'true', 'std.jar', { 'std.jar': zipOf([{ path: 'In.class' }]) }],
  ['an object file without a source', 'cp given.o linked', 'given.o', {}],
  ['a class of another author', 'true', 'lib/org/A.class', {}],
  ['a script among translated files', 'true', 'dist/start.js', {}],
])('%s stays, since the build does not replace it', async ([, build, path, files], context) => {
  skipFor(context, whyMissing('make'));
  const folder = handIn(
    { build, run: `ls ${path}` },
    {
      [path]: 'handed in',
      Makefile: 'start:\n\tchmod +x start\nrun:\n\ttrue\nlib.so:\n\tfalse\n',
      'tsconfig.json': '{ "compilerOptions": { "outDir": "dist" } }',
      'seed.ts': '',
      ...files,
    },
  );
  expect(await outputOf(folder)).toBe(path);
});

test('an old library does not hide an error in its source', async (context) => {
  skipFor(context, whyMissing('make'));
  const Makefile = 'own.so:\n\techo own.c:1:1: error: wrong; false\n';
  const folder = handIn({ build: 'make', run: 'true' }, { Makefile, 'own.so': machO });
  await expect(outputOf(folder)).rejects.toBeInstanceOf(StartFailure);
});

test('`dotnet run` compiles before the stages', () => {
  const split = separateBuild('dotnet run --project Seed -c Release -- -v'.split(' '));
  const folder = folderWith({ 'bin/dotnet-run/Seed.runtimeconfig.json': '' });
  expect([split?.build.join(' '), split?.runIn(folder)?.join(' ')]).toEqual([
    'dotnet build Seed -c Release -o bin/dotnet-run',
    'dotnet bin/dotnet-run/Seed.dll -v',
  ]);
});

test('variables before a command reach it, and those of the grader do not', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const own = { LC_ALL: 'POSIX', TZ: 'Asia/Tokyo', CFLAGS: '-Werror', GOPROXY: 'ours' };
  for (const [name, value] of Object.entries(own)) vi.stubEnv(name, value);
  const folder = handIn(
    { build: 'A="1=1" sh print.sh', run: 'B=2 sh print.sh' },
    { 'print.sh': 'echo $A-$B-$TZ-$CFLAGS-$GOPROXY-$(locale charmap) >>seen; xargs <seen' },
  );
  const [report] = await play(folder, ['seed-listens']);
  expect(report?.outcomes[0]?.saw).toContain('1=1--UTC--ours-UTF-8 -2-UTC--ours-UTF-8');
});

test.each([
  ['python3 seed.py', 'Seed.py', 'Seed.py and not seed.py'],
  ['./seed.sh', 'Seed.sh', 'Seed.sh and not seed.sh'],
  ['python3 -c "import shared"', 'Shared.py', 'Shared.py and not shared.py'],
])('`%s` names the capital letter of %s as the cause', async (run, name, cause) => {
  const [report] = await play(handIn({ run }, { [name]: '' }), ['seed-listens']);
  expect(report?.outcomes[0]?.saw).toContain(cause);
});

test.each([
  [['Seed.py', 'Peer.py'], 'Seed.py and not seed.py'],
  [['code.zip', 'code-final.zip', 'ANSWER.md'], '2 archives instead (code-final.zip, code.zip)'],
])('a folder with %j says why it has no program', (names, cause) => {
  const file = loadProgramFile(folderWith(Object.fromEntries(names.map((name) => [name, '']))));
  expect(file).toMatchObject({ error: [{ fix: expect.stringContaining(cause) }] });
});

test.each([
  { build: `sh -c 'echo "curl: (22) The requested URL returned error: 429"; exit 1'`, run: 'true' },
  { build: `echo 'curl: (7) Failed to connect'`, run: 'false' },
  { build: 'sh -c no-such-compiler', run: 'true' },
  { run: 'sh -c no-such-interpreter' },
  { run: `sh -c 'kill -KILL $$'` },
])('the machine may be why %j fails, so there is no verdict', async (commands) => {
  await expect(play(handIn(commands), ['seed-listens'])).rejects.toThrow(
    /^(a download|this machine has no `no-such|the system has killed)/,
  );
});

test('a fault of the machine names a hidden stage, so that students are not shown it', async () => {
  const stages = courseOf(2025)
    .stages.slice(0, 1)
    .map((stage) => ({ ...stage, isHidden: true }));
  const run = { stages, edition: 2025, rng: 1, onFinish: () => {} } as const;
  const submission = handIn({ run: `sh -c 'kill -KILL $$'` });
  const result = await testFolder({ ...run, submission, signal: new AbortController().signal });
  expect(result).toMatchObject({ error: expect.stringContaining('`seed-listens`') });
});
