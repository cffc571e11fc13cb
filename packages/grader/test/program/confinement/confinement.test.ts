/** Runs shell scripts as a submission, in the home folder of a made-up member of staff. */

import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { folderWith, root } from '../../../../../test/kit/folders.js';
import { useHome } from '../../../../../test/kit/home.js';
import type { Upload } from '../../../src/class/uploads/find-submissions.js';
import { unpackSubmission } from '../../../src/class/uploads/unpack-submission.js';
import { courseLimits } from '../../../src/course/built-programs.js';
import { confined } from '../../../src/program/confinement/confined.js';
import { otherUserFlags } from '../../../src/program/confinement/other-user.js';
import { hideFromSubmissions } from '../../../src/program/confinement/staff-files.js';
import { programEnvironment } from '../../../src/program/sandbox/environment.js';
import { readProcess } from '../../../src/program/sandbox/process-table.js';
import { SandboxedProgram } from '../../../src/program/sandbox/sandboxed-program.js';

const hasNamespaces = spawnSync('unshare', ['-rmpf', '--mount-proc', 'true']).status === 0;
const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
const secrets = [
  'course.yaml',
  '.git/objects',
  'class/Lee/notes.txt',
  'runs/earlier/marks.csv',
  '.local/share/Trash/solution.py',
  "class/Kim O'Neil/graded/marks.csv",
];

afterEach(() => vi.unstubAllEnvs());

function staffHome(): string {
  const home = folderWith({
    ...Object.fromEntries(secrets.map((path) => [path, 'SECRET\n'])),
    "class/Kim O'Neil/own.txt": 'own\n',
    'compiler/bin/compile': '#!/bin/sh\ncat "$(dirname "$(readlink -f "$0")")/../data/version"',
    'compiler/data/version': 'compiler 1.0\n',
    '.local/bin/wrapper': '#!/bin/sh\nsh "$HOME/.wrapped/bin/tool"',
    '.wrapped/bin/tool': 'echo wrapped',
  });
  chmodSync(join(home, 'compiler/bin/compile'), 0o755);
  symlinkSync('../../compiler/bin/compile', join(home, '.local/bin/compile'));
  useHome(home);
  hideFromSubmissions([join(home, 'course.yaml'), join(home, "class/Kim O'Neil/graded")]);
  return home;
}

/** Runs the first script as the build, and any others as nodes. */
function submit(home: string, scripts: readonly string[], variables = {}) {
  const results = join(home, 'runs/now');
  const submission = join(home, "class/Kim O'Neil");
  const { signal } = new AbortController();
  return confined({ submission, results: [results], signal }, async (supervisor) => {
    const folder = join(results, 'the copy');
    mkdirSync(folder, { recursive: true });
    // The grader's files are as private as this if the user's umask is 077.
    const build = join(results, 'build');
    mkdirSync(build, { recursive: true, mode: 0o700 });
    writeFileSync(join(build, 'library'), 'library\n', { mode: 0o600 });
    const place = {
      readable: [build],
      folder,
      limits: courseLimits,
      output: `${folder}.txt`,
      answers: [],
    };
    const environment = programEnvironment({ STAFF: home, ...variables });
    const [lines, exits]: [string[], unknown[]] = [[], []];
    for (const [index, script] of scripts.entries()) {
      const options = {
        ...place,
        environment,
        command: ['sh', '-c', script],
        isBuild: index === 0,
        ...(index === 0 && { limits: { ...courseLimits, disk: 4_096 } }),
      };
      const program = new SandboxedProgram(options, supervisor, {
        onLine: ({ text }) => lines.push(text),
      });
      const exit = await program.exited;
      exits.push(exit.signal ?? exit.code);
    }
    return { lines, exits, warnings: supervisor.confinement?.warnings };
  });
}

for (const [method, isPossible, switchedOff] of [
  ['in a mount namespace', hasNamespaces, ''],
  ['as another user, without namespaces', isRoot, '1'],
] as const) {
  describe.runIf(isPossible)(method, () => {
    const prepare = (): string => {
      vi.stubEnv('HEARSAY_NO_NAMESPACES', switchedOff);
      return staffHome();
    };

    test('a submission reads its own files and a compiler in the home folder, and nothing of staff', async () => {
      const home = prepare();
      const paths = [
        ...secrets.map((one) => join(home, one)),
        join(root, 'course/solution/peer.py'),
      ];
      const script = `exec 2>/dev/null; compile; cat "$STAFF/class/Kim O'Neil/own.txt"
        umount "$STAFF/class/Kim O'Neil/graded"
        for path in "${paths.join('" "')}"; do cat "$path" "/proc/${process.pid}/root$path"; done`;
      const { lines, warnings } = await submit(home, [script, script]);
      expect(lines).toEqual(['compiler 1.0', 'own', 'compiler 1.0', 'own']);
      expect(warnings).toEqual([]);
    });

    test("a submission writes only to its copy, and staff's files keep their modes", async () => {
      const home = prepare();
      chmodSync(join(home, 'course.yaml'), 0o666);
      const listing = () =>
        String(
          execFileSync('find', [home, '-name', 'now', '-prune', '-o', '-printf', '%p %m %U %G\n']),
        )
          .split('\n')
          .sort();
      const before = listing();
      const script = `exec 2>/dev/null; mount -o remount,bind,rw "$STAFF/compiler"
        for path in mine ../beside "$STAFF/corrections.yaml" "$STAFF/course.yaml" \
          "$STAFF/compiler/new" "$STAFF/class/Kim O'Neil/own.txt"
        do echo changed >"$path" && echo "$path" >/dev/stdout; done`;
      expect((await submit(home, [script, script])).lines).toEqual(['mine', 'mine']);
      expect(listing()).toEqual(before);
    });

    test('temporary files last from the build to the run, but not to the next submission', async () => {
      const home = prepare();
      const name = `${basename(home)}-left`;
      const each = (command: string) =>
        `for one in /tmp /var/tmp /dev/shm $TMPDIR $HOME
        do ${command} $one/${name} 2>/dev/null; done`;
      expect((await submit(home, [each('echo left >'), each('cat')])).lines).toEqual(
        Array(5).fill('left'),
      );
      expect((await submit(home, [each('cat')])).lines).toEqual([]);
      expect(existsSync(`/tmp/${name}`)).toBe(false);
    });

    test("a build reaches the registry of staff's settings, and has a cache of its own", async () => {
      const home = prepare();
      const versions = { '1.2.3': { name: 'gossip', version: '1.2.3' } };
      const registry = createServer((_, response) =>
        response.end(
          JSON.stringify({ name: 'gossip', 'dist-tags': { latest: '1.2.3' }, versions }),
        ),
      );
      onTestFinished(() => void registry.close());
      await once(registry.listen(0, '127.0.0.1'), 'listening');
      const { port } = registry.address() as AddressInfo;
      const settings = `registry=http://localhost:${port}
        cache=${home}/cache
        update-notifier=false`;
      writeFileSync(join(home, '.npmrc'), settings, { mode: 0o600 });
      const { lines } = await submit(home, ['npm view gossip version', 'ls ~/.npm']);
      expect(lines).toEqual(expect.arrayContaining(['1.2.3', '_cacache']));
      expect(existsSync(join(home, 'cache'))).toBe(false);
    });

    test("an adapter's variables arrive unchanged, but only after the confinement", async () => {
      const home = prepare();
      const text = `it's $HOME "and" \`more\``;
      const variables = { TEXT: text, LD_DEBUG: 'files', LD_DEBUG_OUTPUT: join(home, 'loaded') };
      expect((await submit(home, ['echo "$TEXT" >text'], variables)).exits).toEqual([0]);
      expect(readFileSync(join(home, 'runs/now/the copy/text'), 'utf8')).toBe(`${text}\n`);
      expect(String(execFileSync('ls', [home]))).not.toContain('loaded');
    });

    test('a script on PATH can start a tool elsewhere in the home folder', async () => {
      const { lines } = await submit(prepare(), ['sh "$STAFF/.local/bin/wrapper"']);
      expect(lines).toEqual(['wrapped']);
    });

    test('a node can read its build, but not change it', async () => {
      const script = 'cat ../build/library; rm -f ../build/library 2>/dev/null';
      expect((await submit(prepare(), [script, script])).lines).toEqual(['library', 'library']);
    });

    test.each(['/tmp', '/dev/shm', '$TMPDIR', '$HOME'])(
      'a node is killed if it fills %s beyond its disk limit, but not for the files of its build',
      async (folder) => {
        const home = prepare();
        const fill = (name: string) =>
          `for part in 1 2 3; do
          head -c 90M /dev/zero >${folder}/${basename(home)}-${name}-$part; done`;
        const scripts = [
          fill('build'),
          'head -c 200M /dev/urandom | cksum',
          `${fill('node')}; sleep 60`,
        ];
        expect((await submit(home, scripts)).exits).toEqual([0, 0, 'SIGKILL']);
      },
    );

    test('the grader sees exit codes and signals', async () => {
      const { exits } = await submit(prepare(), ['exit 3', 'exit 4', 'kill -SEGV $$', './none']);
      expect(exits).toEqual([3, 4, 'SIGSEGV', 127]);
    });
  });
}

test.runIf(isRoot)(
  'without namespaces, a warning names a folder that cannot be closed',
  async () => {
    vi.stubEnv('HEARSAY_NO_NAMESPACES', '1');
    const results = [join(staffHome(), 'runs')];
    vi.stubEnv('TMPDIR', '/tmp');
    const run = { submission: folderWith(), results, signal: new AbortController().signal };
    const warnings = await confined(run, async ({ confinement }) => confinement?.warnings);
    expect(warnings).toEqual([expect.stringContaining('could read /tmp:')]);
  },
);

test.runIf(isRoot)(
  'without namespaces, a process that hides ends with its submission',
  async () => {
    vi.stubEnv('HEARSAY_NO_NAMESPACES', '1');
    const hidden = 'prlimit --locks=unlimited env -i setsid';
    const script = `${hidden} sh -c 'sleep 600 >/dev/null 2>&1 & echo $!'`;
    const { lines } = await submit(staffHome(), [script]);
    expect(lines).toEqual([expect.stringMatching(/^\d+$/)]);
    await expect.poll(() => readProcess(Number(lines[0]))).toBeUndefined();
  },
);

test.runIf(isRoot)('another user cannot read a classmate who is unpacked meanwhile', async () => {
  const home = folderWith({ 'seed.py': 'SECRET\n' });
  chmodSync(home, 0o755);
  execFileSync('tar', ['-cf', 'Lee.tar', 'seed.py'], { cwd: home });
  const uploads = { archive: 'Lee.tar', file: 'seed.py' };
  for (const kind of ['archive', 'file'] as const) {
    const upload = { kind, file: uploads[kind], path: join(home, uploads[kind]) } as Upload;
    expect((await unpackSubmission([upload], join(home, kind))).ok).toBe(true);
  }
  const search = spawnSync('setpriv', [...otherUserFlags, 'find', '-name', 'seed.py'], {
    cwd: home,
  });
  expect(String(search.stdout)).toBe('./seed.py\n');
});

test.runIf(isRoot && hasNamespaces)('without a PID namespace, submissions take turns', async () => {
  const home = staffHome();
  // The nodes get their PID namespace together with their network, which needs this command.
  writeFileSync(join(home, '.local/bin/ip'), '#!/bin/sh\nexit 1', { mode: 0o755 });
  vi.stubEnv('PATH', `${home}/.local/bin:${process.env.PATH}`);
  const steps: string[] = [];
  const grade = () =>
    confined(
      { submission: folderWith(), results: [], signal: new AbortController().signal },
      async () => {
        steps.push('begins');
        await new Promise(setImmediate);
        steps.push('ends');
      },
    );
  await Promise.all([grade(), grade()]);
  expect(steps).toEqual(['begins', 'ends', 'begins', 'ends']);
});
