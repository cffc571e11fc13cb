/**
 * The environment of foreign programs. It has settings that make programs print each line at once
 * and read UTF-8. A course's programs inherit only the variables that lead to tools and packages.
 * An adapter's programs inherit all but the private ones, and the adapter can override each.
 */

import { execFile, execFileSync } from 'node:child_process';
import { accessSync, constants, existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { attempt } from '@hearsay/common/result';
import { folderVariable } from '@hearsay/runtime/control/socket-files';
import { readUpTo } from '@hearsay/runtime/files/text-file';
import { ownVariables } from '@hearsay/runtime/system/processes';
import { system } from '@hearsay/runtime/system/system';

/** Variables for the lab's own tools, and everything that looks like a secret of the grader. */
const privatePattern =
  /^(HEARSAY|npm|VITEST|GITHUB|ACTIONS|RUNNER)_|^NODE_OPTIONS$|TOKEN|SECRET|PASSW|CREDENTIAL|_KEY$/i;

/** The variables that say where the user's tools, libraries and package servers are. */
const locationPatterns = [
  /^(USER|LOGNAME|TMPDIR|CC|CXX|AR|LD|CPPFLAGS|LDFLAGS|CONDA_BUILD_SYSROOT)$/,
  /(HOME|PATH|_DIR|_DIRS|_PREFIX|USERBASE)$|ROOT|^VIRTUAL_ENV$|^(PYENV|RBENV)_VERSION$/,
  /_proxy$|SSL_CERT_|_CA_?(BUNDLE|CERTS|INFO)|^(MAVEN|GRADLE)_(OPTS|ARGS)$|^JAVA_TOOL_OPTIONS$/i,
  /^(PIP|UV|NUGET|COREPACK|RUSTUP|ASDF|MISE|NIX|CARGO_(HTTP|NET|REGISTR\w+))_|^YARN_\w*REGISTRY/,
  /^GO(ENV|TOOLCHAIN|PRIVATE|INSECURE|(NO)?(PROXY|SUMDB))$|^DOTNET_(LTTNG|SYSTEM_GLOBALIZATION_)/,
];

/** Every program gets these, whatever the lab's own environment says. */
const statedVariables = {
  ...system.localeVariables,
  PYTHONUNBUFFERED: '1',
  ...system.pythonVariables,
  // A plot must not open a window, which would block its program.
  MPLBACKEND: 'Agg',
  // .NET would create a memory file of 2 TB, which exceeds the limit on the size of files.
  DOTNET_EnableWriteXorExecute: '0',
};

/** A build that needs no package must not use the network, since that hides whose fault it has. */
const courseVariables = {
  TZ: 'UTC',
  DOTNET_CLI_TELEMETRY_OPTOUT: '1',
  DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE: '1',
  DOTNET_NOLOGO: '1',
  NuGetAudit: 'false',
  npm_config_audit: 'false',
  npm_config_update_notifier: 'false',
  PIP_DISABLE_PIP_VERSION_CHECK: '1',
};

/** The lab's own variables. A batch job may lack PATH and HOME, or Node may not be on its PATH. */
export function labVariables(): Record<string, string> & { PATH: string } {
  const own = Object.fromEntries(ownVariables());
  const folders = (own.PATH || '/usr/local/bin:/usr/bin:/bin').split(delimiter);
  const PATH = [...new Set([...folders, dirname(process.execPath)])].join(delimiter);
  return { ...own, PATH, ...(system.hasUnixTools && { HOME: own.HOME || homedir() }) };
}

/**
 * C programs buffer their output unless it goes to a terminal. `stdbuf` changes that through a
 * library named in the environment. Input is unbuffered too, because that makes them print their
 * prompts.
 */
function findLineBuffering(): Record<string, string> {
  // Not every system has `stdbuf`.
  const printed = attempt(() => execFileSync('stdbuf', ['-i0', '-oL', 'env'], { stdio: 'pipe' }));
  const lines = String(printed ?? '').matchAll(/^(_STDBUF_\w+|LD_PRELOAD|DYLD_\w+)=(.*)$/gm);
  return Object.fromEntries(lines.map(([, name = '', value = '']) => [name, value]));
}

let lineBuffering: Record<string, string> | undefined;

/**
 * @param overrides the adapter's variables.
 * @param pathFolders come first in PATH, for example that of the fake `ping`.
 * @param library is loaded into the program, unless the text is empty.
 */
export function programEnvironment(
  overrides: Readonly<Record<string, string>> = {},
  pathFolders: readonly string[] = [],
  library = '',
): Record<string, string> {
  lineBuffering ??= findLineBuffering();
  // A Hearsay peer under test must keep to the folder of control sockets that the user has chosen.
  const isInherited = (name: string) => name === folderVariable || !privatePattern.test(name);
  const inherited = Object.entries(labVariables()).filter(([name]) => isInherited(name));
  const variables: Record<string, string> = {
    ...Object.fromEntries(inherited),
    ...lineBuffering,
    ...(library !== '' && { LD_PRELOAD: `${library} ${lineBuffering.LD_PRELOAD ?? ''}`.trim() }),
    ...statedVariables,
    ...overrides,
  };
  return { ...variables, PATH: [...pathFolders, variables.PATH].join(delimiter) };
}

/** The environment of a course's builds and nodes, which is the same for students and for staff. */
export function courseEnvironment(): Record<string, string> {
  // The programs of Windows need dozens of the system's variables.
  const isKept = (name: string) =>
    !system.hasUnixTools || locationPatterns.some((pattern) => pattern.test(name));
  const kept = Object.entries(programEnvironment()).filter(([name]) => isKept(name));
  return { ...Object.fromEntries(kept), ...lineBuffering, ...statedVariables, ...courseVariables };
}

/** Whether a program may keep its last lines in a buffer, as C does where `stdbuf` cannot work. */
export function mayHoldBackOutput(program: string): boolean {
  return !system.canPreload && !/^(py|node|java|go\b)/i.test(basename(program));
}

const pythonPattern = /^python[\d.]*$/;
/** Variables that select a Python version. */
const pythonChoicePattern = /^(PATH$|PYENV_|ASDF_|MISE_)/;
const printExecutableScript = 'import sys; print(sys.executable)';
const answerTimeoutMs = 10_000;

/** The key is the command and the folder, since a folder may select its own version. */
const resolvedInterpreters = new Map<string, Promise<string>>();

/**
 * Finds the real Python behind the scripts of version managers such as pyenv. Those scripts take
 * longer than Python itself needs to start (104 ms instead of 39, measured), and the lab starts
 * hundreds of processes, so it looks once.
 *
 * It also finds a Python that has another name on this system. Any other command is returned.
 *
 * @param overrides the adapter's variables; if they select a Python, the command is not resolved.
 */
export function resolveInterpreter(
  word: string,
  folder: string,
  overrides: Readonly<Record<string, string>> = {},
): Promise<string> {
  const isChosen = Object.keys(overrides).some((name) => pythonChoicePattern.test(name));
  if (!pythonPattern.test(word) || isChosen) return Promise.resolve(word);
  const key = `${word} ${folder}`;
  return resolvedInterpreters.getOrInsertComputed(key, () => askInterpreter(word, folder));
}

async function askInterpreter(word: string, cwd: string): Promise<string> {
  if (system.otherPythons.length === 0 && !isScript(word)) return word;
  // This Python is not confined, so the folder must supply neither a module nor, through a version
  // manager that accepts paths, the interpreter itself.
  if (existsSync(join(cwd, '.tool-versions')) && system.hasNamespaces) return word;
  const words = ['-c', printExecutableScript];
  const env = { ...labVariables(), ...system.pythonVariables, PYTHONSAFEPATH: '1' };
  for (const name of new Set([word, ...system.otherPythons])) {
    const asked = promisify(execFile)(name, words, { cwd, env, timeout: answerTimeoutMs });
    const path = (await asked.catch(() => undefined))?.stdout.trim();
    if (path) return path;
  }
  return word;
}

function isScript(word: string): boolean {
  for (const folder of labVariables().PATH.split(delimiter)) {
    try {
      accessSync(join(folder, word), constants.X_OK);
      return readUpTo(join(folder, word), 2).toString('latin1').startsWith('#!');
    } catch {
      // The command is not in this folder.
    }
  }
  return false;
}
