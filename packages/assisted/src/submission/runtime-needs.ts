/** What a submission needs and this machine lacks: a module, a tool or a newer runtime. */
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import type { ProjectFiles } from '@hearsay/grader/program/submission/project-text';

const remedies: readonly (readonly [error: RegExp, remedy: string])[] = [
  [
    /(?:No module named '|error: )(msvcrt|winsock2?\.h|windows\.h|ws2tcpip\.h)/i,
    'it needs $1, which exists only on Windows: grade it by reading its code',
  ],
  [
    /No module named '(\w+)/,
    'the Python module $1 is missing: install it, usually with `python3 -m pip install $1`',
  ],
  [
    /Cannot find (?:module|package) '([\w@][^']*)'/,
    'the Node.js module $1 is missing: run `npm install $1` in the submission',
  ],
  [
    /fatal error: (\S+): No such file/,
    'the header $1 is missing: install the development package of its library',
  ],
  [/SyntaxError: f-string/, 'it needs the syntax of Python 3.12: install that or a newer version'],
  [/package (\S+) does not exist/, 'the Java package $1 is missing: put its jar file into lib/'],
  [
    /(?:exec|sh: \d+): (\w[\w+]*): not found|nice: .?(\w[\w+]*).?: No such/,
    '$1$2 is missing: install it',
  ],
];

/** Names what an error message says is missing, with the remedy. */
export function missingIn(output: string): string | undefined {
  for (const [error, remedy] of remedies) {
    const [found] = error.exec(output) ?? [];
    if (found !== undefined) return found.replace(error, remedy);
  }
  return undefined;
}

/** The runtime, the file and the line that ask for a version, and the command that tells it. */
const runtimes: readonly (readonly [string, RegExp, RegExp, readonly [string, string]])[] = [
  ['Go', /go\.mod$/, /^go (\d+\.\d+)/m, ['go', 'version']],
  [
    'Java',
    /pom\.xml$/,
    /(?:compiler\.(?:source|release)|java\.version)>(\d+)</,
    ['javac', '-version'],
  ],
  ['Python', /pyproject\.toml$/, /^requires-python\W+(\d\.\d+)/m, ['python3', '--version']],
  ['Python', /\.python-version$/, /^(\d\.\d+)/, ['python3', '--version']],
  ['Node.js', /package\.json$/, /"node":\s*"\D*(\d+)/, ['node', '--version']],
  ['Rust', /Cargo\.toml$/, /^rust-version\W+(\d\.\d+)/m, ['rustc', '--version']],
];

const answerTimeoutMs = 10_000;

/**
 * A warning if the installed runtime is older than the submission asks for. Such a program may run
 * and still behave differently: before Go 1.20, random numbers were the same in each run.
 */
export function oldRuntimeWarning(files: ProjectFiles): string | undefined {
  for (const [name, path, asking, [tool, flag]] of runtimes) {
    const [file, text = ''] = files.entries().find(([one]) => path.test(one)) ?? [];
    const [, wanted] = asking.exec(text) ?? [];
    if (wanted === undefined) continue;
    const { stdout } = spawnSync(tool, [flag], { cwd: tmpdir(), timeout: answerTimeoutMs });
    const [installed] = /\d+(?:\.\d+)+/.exec(String(stdout)) ?? [];
    if (installed === undefined || installed.localeCompare(wanted, 'en', { numeric: true }) >= 0)
      continue;
    return (
      `${file} asks for ${name} ${wanted}, but ${installed} is installed, so the program may ` +
      `behave differently: install ${name} ${wanted} or newer`
    );
  }
  return undefined;
}
