/**
 * How the system's shell reads a command line: `/bin/sh`, or cmd on Windows.
 *
 * To sh, the value of a variable is always text. cmd inserts the value first, and then looks for
 * quotes and operators, also in each batch file that it runs. No way of quoting survives all that.
 * So a line that only starts a program runs without cmd, and cmd gets only plain values.
 */
import { lstatSync } from 'node:fs';
import { basename, delimiter, extname, resolve } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { isWindows } from './system.js';

type Variables = Readonly<Record<string, string>>;

/** The arguments of `spawn`, and what the user should know about them. */
export interface Launch {
  readonly file: string;
  readonly args: readonly string[];
  readonly shell: boolean;
  readonly env: Variables;
  readonly warning?: string;
}

/** These characters start no command in cmd, in a batch file or in PowerShell. */
const plainPattern = /^[\p{L}\p{M}\p{N}\p{So} _.,:/@+=?#*~[\]-]*$/u;
/** cmd ignores a longer variable. */
const cmdCharactersMax = 8_191;
/** cmd does these itself, even if Git or MSYS has put a program of that name on the path. */
const builtInPattern = /^(cmd(\.exe)?|date|dir|echo|mkdir|rmdir|start|time)$/i;
/** These programs read their arguments as a command line. */
const shellPattern = /^(powershell|pwsh|wsl|ssh|bash|sh)\.exe$/i;
const variablePattern = /%(\w+)%/g;

/**
 * Prepares a user's command line, so that no untrusted value can become a command. Throws if the
 * line needs a value that it cannot be given.
 */
export function launchFor(line: string, trusted: Variables, untrusted: Variables): Launch {
  const env = { ...trusted, ...untrusted };
  const inShell = { file: line, args: [], shell: true, env };
  if (!isWindows) return inShell;
  const direct = withoutCmd(line, env);
  if (direct !== undefined) return direct;
  const unsafe = Object.entries(untrusted)
    .filter(
      ([name, text]) => !plainPattern.test(text) || `${name}=${text}`.length > cmdCharactersMax,
    )
    .map(([name]) => name);
  if (unsafe.length === 0) return inShell;
  for (const name of unsafe) delete env[name];
  const warning =
    `cmd does not get ${unsafe.join(', ')}, because the text is too long or has special ` +
    'characters: read standard input, or start one program without &, |, < and >';
  if (unsafe.some((name) => line.toUpperCase().includes(name))) throw new Error(warning);
  return { ...inShell, warning };
}

/** Splits the line into words before it inserts the values. Undefined if the line needs cmd. */
function withoutCmd(line: string, env: Variables): Launch | undefined {
  const hasOperator = /[&|<>^"\n]/.test(line.replace(/"[^"]*"/g, ''));
  if (hasOperator || /%|\\"|""/.test(line.replace(variablePattern, '_'))) return undefined;
  const quoted = line.match(/(?:"[^"]*"|[^\s"])+/g) ?? [];
  const [name = '', ...words] = quoted.map((word) => word.replaceAll('"', ''));
  const file = builtInPattern.test(basename(name)) ? undefined : findProgram(name, env);
  if (file === undefined || !/\.(exe|com)$/i.test(file)) return undefined;
  if (shellPattern.test(basename(file)) && line.includes('%')) return undefined;
  const args = words.map((word) =>
    word.replace(variablePattern, (_, variable: string) => env[variable.toUpperCase()] ?? ''),
  );
  return { file, args, shell: false, env };
}

/** The file that cmd would run for a name. */
function findProgram(name: string, { PATH = '', PATHEXT = '.exe;.bat;.cmd' }: Variables) {
  const extensions = [...(extname(name) === '' ? [] : ['']), ...PATHEXT.split(';')];
  return ['.', ...PATH.split(delimiter)]
    .flatMap((folder) => extensions.map((extension) => resolve(folder, name + extension)))
    .find((path) => attempt(() => lstatSync(path, { throwIfNoEntry: false })));
}

/** Writes text as one word for sh. A leading `~` or a `=` needs quotes too. */
export function shellWord(text: string): string {
  return /^[\w@%+:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** Writes a path so that this user can paste it. cmd knows no single quotes. */
export function typedPath(path: string): string {
  if (!isWindows) return shellWord(path);
  return /^[\w+:./\\-]+$/.test(path) ? path : `"${path}"`;
}
