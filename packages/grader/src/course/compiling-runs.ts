/**
 * Splits `cargo run`, `go run` and `dotnet run` into a build and a start. Otherwise each node of
 * each stage would compile the program, in the time that it has for starting.
 */
import { basename, join } from 'node:path';
import { startOf } from '../program/submission/build-products.js';
import { filesIn } from '../program/submission/program-folder.js';

export interface SplitRun {
  readonly build: readonly string[];
  /** The command for the program that was built in this folder; undefined if that is unclear. */
  runIn(folder: string): readonly string[] | undefined;
}

export function separateBuild([tool, verb, ...words]: readonly string[]): SplitRun | undefined {
  if (verb !== 'run') return undefined;
  if (tool === 'go') return ofGo(words);
  if (tool === 'dotnet') return ofDotnet(words);
  return tool === 'cargo' ? ofCargo(words) : undefined;
}

/** The number of words before the first one that is neither a flag nor the value of a flag. */
function flagCount(words: readonly string[], takesValue: RegExp): number {
  const end = words.findIndex(
    (word, at) => word === '--' || !(word.startsWith('-') || takesValue.test(words[at - 1] ?? '')),
  );
  return end < 0 ? words.length : end;
}

function ofGo(words: readonly string[]): SplitRun | undefined {
  if (words.some((word) => /^-(C|exec)\b/.test(word))) return undefined;
  let end = flagCount(words, /^-(tags|\w+flags|mod|modfile|p)$/) + 1;
  while (words[end]?.endsWith('.go')) end += 1;
  // Windows needs the extension, and other systems ignore it.
  const program = './go-run.exe';
  return {
    build: ['go', 'build', '-o', program, ...words.slice(0, end)],
    runIn: () => [program, ...words.slice(end)],
  };
}

function ofDotnet(words: readonly string[]): SplitRun | undefined {
  const end = flagCount(words, /^-(-project|c|-configuration|f|-framework|v|-verbosity)$/);
  const flags = words.slice(0, end).flatMap((word) => word.split(/(?<=^--project)=/));
  const rest = words.slice(words[end] === '--' ? end + 1 : end);
  // The other flags belong to `run` alone, and a single source file needs no project.
  if (flags.some((word) => /^--(no-build|.*launch|file)/.test(word))) return undefined;
  if (rest[0]?.endsWith('.cs')) return undefined;
  const project = flags.includes('--project') ? flags[flags.indexOf('--project') + 1] : undefined;
  // .NET takes no source from below `bin`.
  const output = 'bin/dotnet-run';
  const runIn = (folder: string) => {
    const programs = filesIn(join(folder, output)).flatMap(
      (name) => /.+(?=\.runtimeconfig\.json$)/.exec(name) ?? [],
    );
    const name = programs.length === 1 ? programs[0] : basename(project ?? '', '.csproj');
    return programs.includes(name ?? '') ? ['dotnet', `${output}/${name}.dll`, ...rest] : undefined;
  };
  const given = flags.filter((word) => word !== '--project');
  return { build: ['dotnet', 'build', ...given, '-o', output], runIn };
}

const cargoValuePattern =
  /^(-[pFj]|--(bin|example|package|features|jobs|profile|color|config|manifest-path))$/;

function ofCargo(words: readonly string[]): SplitRun | undefined {
  if (words.some((word) => word.startsWith('--target'))) return undefined;
  const end = flagCount(words, cargoValuePattern);
  const flags = words.slice(0, end);
  const line = flags.join(' ');
  const isRelease = flags.includes('--release') || flags.includes('-r');
  const [, profile = isRelease ? 'release' : 'debug'] = /--profile.(?!dev\b)(\S+)/.exec(line) ?? [];
  const output = `target/${profile}${line.includes('--example') ? '/examples' : ''}`;
  const runIn = (folder: string) => {
    const manifest = startOf(join(folder, 'Cargo.toml'), 65_536);
    const [, named] =
      /--(?:bin|example).(\S+)/.exec(line) ?? /^default-run\W+([\w-]+)/m.exec(manifest) ?? [];
    const built = filesIn(join(folder, output)).filter((name) => /^[\w-]+(\.exe)?$/.test(name));
    const name = named ?? (built.length === 1 ? built[0] : undefined);
    if (name === undefined) return undefined;
    return [`${output}/${name}`, ...words.slice(words[end] === '--' ? end + 1 : end)];
  };
  return { build: ['cargo', 'build', '--target-dir', 'target', ...flags], runIn };
}
