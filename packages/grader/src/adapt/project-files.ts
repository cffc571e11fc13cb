/**
 * What the files of a submission say about starting it: the commands of its README, its source
 * files, and its list of seeds. Running it shows which of these guesses are right.
 */
import { basename, dirname, extname } from 'node:path';
import type { NodeRole } from '@hearsay/common/address';
import { isDescription, type ProjectFiles } from '../program/submission/project-text.js';

/** How a program might be built and started. */
export interface StartGuesses {
  /** Commands that compile it, the likeliest first; empty if nothing must be compiled. */
  readonly builds: readonly string[];
  /** Command lines with placeholders, the likeliest first. */
  readonly runs: Readonly<Record<NodeRole, readonly string[]>>;
}

interface Language {
  readonly name: 'python' | 'node' | 'java' | 'c' | 'c++' | 'go';
  /** What a file contains that can be started. */
  readonly entry: RegExp;
  /** How it reads its arguments. */
  readonly argument: RegExp;
}

const native = { entry: /\bmain\s*\(/, argument: /\bargv\s*\[\s*[1-9]/ };
const script = {
  python: { entry: /__main__|^(?!def|class|import|from|@|#|\s)\w.*\(/m, argument: /sys\.argv/ },
  node: { entry: /listen\(|connect\(|process\.argv/, argument: /process\.argv/ },
};
const languages: Readonly<Record<string, Language>> = {
  '.py': { name: 'python', ...script.python },
  '.js': { name: 'node', ...script.node },
  '.mjs': { name: 'node', ...script.node },
  '.cjs': { name: 'node', ...script.node },
  '.java': { name: 'java', entry: /static\s+void\s+main/, argument: /\bargs\s*\[/ },
  '.c': { name: 'c', ...native },
  '.cpp': { name: 'c++', ...native },
  '.cc': { name: 'c++', ...native },
  '.cxx': { name: 'c++', ...native },
  '.go': { name: 'go', entry: /func\s+main\(/, argument: /os\.Args|flag\./ },
};

const languageOf = (file: string): Language | undefined => languages[extname(file).toLowerCase()];

export const isSource = (file: string): boolean => languageOf(file) !== undefined;

const roleNames = {
  seed: /seed|server|tracker|bootstrap/i,
  peer: /peer|client|node|gossip|main/i,
} as const;

/** Seeds are looked for first, so `seed_node` is no peer. */
function roleOf(text: string): NodeRole | undefined {
  if (roleNames.seed.test(text)) return 'seed';
  return roleNames.peer.test(text) ? 'peer' : undefined;
}

export function guessStarts(files: ProjectFiles): StartGuesses {
  const described = commandsDescribedIn(files);
  const isBuild = (command: string): boolean => buildPattern.test(command);
  const mains = { seed: mainFilesIn(files, 'seed'), peer: mainFilesIn(files, 'peer') };
  const ownBuild = described.filter(
    (command) => isBuild(command) && !/^(?:g\+\+|\w*c|clang\+*)$/.test(command),
  );
  const sources = sourcesByProgram(ownBuild);
  const runsOf = (role: NodeRole): string[] => {
    const told = described
      .filter((command) => !isBuild(command) && roleOfCommand(command, sources) === role)
      .map(withPlaceholders)
      .toSorted((a, b) => singleNodeLikeness(b) - singleNodeLikeness(a));
    const [main = ''] = mains[role];
    // The lab may compile the program under another name.
    const renamed = isNative(main)
      ? told.map((command) => command.replace(/^\.\/\S+/, `./${nativeName(main)}`))
      : [];
    const usual = mains[role].flatMap((file) => runsOfFile(file, files));
    const inFolders = mains[role].flatMap((file) => runsInFolderOf(file, files));
    return [...new Set([...told, ...renamed, ...usual, ...inFolders])];
  };
  const builds = [
    ...(ownBuild.length > 0 ? [inShell(ownBuild)] : []),
    ...([...files.keys()].some((file) => /^makefile$/i.test(file)) ? ['make'] : []),
    ...(usualBuild(files, mains) ?? []),
  ];
  return { builds: [...new Set(builds)], runs: { seed: runsOf('seed'), peer: runsOf('peer') } };
}

/** A script may start a whole network, above all if it is told no port. */
function singleNodeLikeness(command: string): number {
  return Number(command.includes('{port}')) * 2 + Number(!/\.sh\b/.test(command));
}

const programs = [
  ...['python3?', 'java', 'javac', 'node', 'go', 'sh', 'bash', String.raw`\.\/[\w./-]+`],
  ...['make', 'cmake', 'gcc', String.raw`g\+\+`, String.raw`clang\+*`],
].join('|');
const beforeCommand = String.raw`(?:^[ \t>$*\d.-]*|\`|:\s+|&&\s*|;\s+)`;
const commandPattern = new RegExp(
  String.raw`${beforeCommand}((?:[A-Z_]+=\S+ )*(?:${programs})(?=[ \`\n]|$)[^\`\n&;]*)`,
  'gm',
);
const buildPattern =
  /^(?:javac|make|g\+\+|gcc|clang\+*|cmake|go build)(?= |$)|^\.\/\S+ (?:build|compile)\b|^(?:sh |bash |\.\/)\S*(?:build|compile)\w*\.sh/;

/** Commands in the README and in comments of the sources, as their authors type them. */
function commandsDescribedIn(files: ProjectFiles): string[] {
  const isNote = (file: string) =>
    /readme|instruction|usage|how.?to|run/i.test(basename(file)) || /\.md$/i.test(file);
  const notes = [...files].filter(([file]) => isNote(file) && !isSource(file));
  const comments = [...files]
    .filter(([file]) => isSource(file))
    .map(([, text]) =>
      [...text.matchAll(/usage:?\s*([^"\n]*)/gi)].map(([, rest]) => rest).join('\n'),
    );
  const texts = [
    ...notes.filter(([file]) => !/\.sh$/.test(file)).map(([, text]) => text),
    ...comments,
  ];
  return texts.flatMap((text) =>
    [...text.matchAll(commandPattern)].map(([, command = '']) =>
      command
        .replace(/ {2,}.*| [#(].*| ?[“”].*|["'`)]+[,;)]*$/g, '')
        .replace(/[.,;]+$/, '')
        .trim(),
    ),
  );
}

/** `g++ seed.cpp -o s` says what `./s` is. */
function sourcesByProgram(builds: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    builds.flatMap((build) => {
      const [source] = /[\w./-]+\.(?:c|cc|cpp|cxx|go)\b/.exec(build) ?? [];
      const [, program] = / -o ?(\S+)/.exec(build) ?? [];
      return source && program ? [[basename(program), source] as const] : [];
    }),
  );
}

/** `gossip.py seed 5001` says its role by a word; otherwise the file or class tells it. */
function roleOfCommand(
  command: string,
  sources: ReadonlyMap<string, string>,
): NodeRole | undefined {
  const words = command.replace(/^(?:[A-Z_]+=\S+ )+/, '').split(/\s+/);
  const told = words.find((word) => /^-*(?:seed|peer)$/i.test(word));
  if (told !== undefined) return roleOf(told);
  const isInterpreter = /^(?:python3?|java|node|sh|bash|go)$/.test(words[0] ?? '');
  const named = words.slice(isInterpreter ? 1 : 0).filter((word) => !word.startsWith('-'));
  const program = basename((words.includes('-cp') ? named[1] : named[0]) ?? '');
  return roleOf(basename(sources.get(program) ?? program));
}

const argumentPatterns: readonly (readonly [pattern: RegExp, placeholder: string])[] = [
  [/^(?:localhost|\d+(?:\.\d+){3}):\d{4,5}$|ip:port/i, '{ip}:{port}'],
  [/^\d{4,5}$|port/i, '{port}'],
  [/^\d+(?:\.\d+){3}$|^localhost$|\bip\b|ip$|host|addr/i, '{ip}'],
  [/^[[<{(].*(?:config|file)/i, '{config-file}'],
];

/** `python seed.py 5001` as `python3 seed.py {port}`. */
function withPlaceholders(command: string): string {
  const words = command
    .replace(/^python /, 'python3 ')
    .replace(/^(?=[A-Z_]+=)/, 'env ')
    .split(/\s+/);
  let isOption = false;
  return words
    .flatMap((word, index) => {
      const [, name, value] = /^([A-Z_]+=)(.+)$/.exec(word) ?? [];
      if (name !== undefined && value !== undefined) return [`${name}${placeholderFor(value)}`];
      if (index === 0 || /^--?[a-z]/i.test(word) || /\.[a-z]\w*$|^\.\//i.test(word)) {
        isOption = word.startsWith('-');
        return [word];
      }
      const filled = placeholderFor(word);
      // An option in brackets that no placeholder fits is left out.
      const isLeftOut = filled === word && /^[[<].*[\]>]$|^\.{3}$|^…$/.test(word) && !isOption;
      isOption = false;
      return isLeftOut ? [] : [filled];
    })
    .join(' ');
}

function placeholderFor(word: string): string {
  const bare = word.replace(/^[[<{(]+|[\]>})]+$/g, '');
  const known = argumentPatterns.find(([pattern]) => pattern.test(bare) || pattern.test(word));
  return known?.[1] ?? word;
}

function inShell(commands: readonly string[]): string {
  const [only] = commands;
  const isPlain = commands.length === 1 && only !== undefined && !/[*&|;<>$"']/.test(only);
  return isPlain ? only : `sh -c '${commands.join(' && ').replaceAll("'", `'\\''`)}'`;
}

const mainFilesMax = 3;

/** Files that may be started as a seed or a peer, the likeliest first. */
function mainFilesIn(files: ProjectFiles, role: NodeRole): string[] {
  const likeness = ([file, text]: [string, string]): number => {
    const language = languageOf(file);
    if (language === undefined || !language.entry.test(text)) return 0;
    if (/test|util|helper/i.test(basename(file))) return 0;
    const name = programName(file);
    if (name.toLowerCase().includes(role)) return 3;
    const named = roleOf(name);
    if (named === role) return 2;
    return named === undefined && new RegExp(role, 'i').test(text) ? 1 : 0;
  };
  return [...files]
    .map((file) => ({ path: file[0], likeness: likeness(file) }))
    .filter(({ likeness: likely }) => likely > 0)
    .toSorted((a, b) => b.likeness - a.likeness)
    .slice(0, mainFilesMax)
    .map(({ path }) => path);
}

/** Command lines for a source file: as it declares its options, then as most programs are. */
function runsOfFile(file: string, files: ProjectFiles): string[] {
  const text = files.get(file) ?? '';
  const language = languageOf(file);
  const program = programFor(file, files, language?.name);
  const options = [
    ...text.matchAll(/add_argument\(\s*(?:['"]-\w['"]\s*,\s*)?['"]([\w-]+)['"]([^\n]*)/g),
  ];
  const variables = [...text.matchAll(/(?:environ(?:\.get)?\W{1,2}|process\.env\W)["']?(\w+)/g)]
    .map(([, name = '']) => name)
    .filter((name) => /port$/i.test(name));
  const declared = options.flatMap(([, name = '', rest = '']) => {
    const value = placeholderFor(name.replace(/^-+/, ''));
    const isKnown = value.startsWith('{') && !/store_(?:true|false)/.test(rest);
    if (!isKnown) return [];
    return name.startsWith('-') ? [`${name} ${value}`] : [value];
  });
  const usual = language?.argument.test(text)
    ? [`${program} {port}`, `${program} {ip} {port}`, `${program} {port} {ip}`, program]
    : [program];
  return [
    ...(declared.length > 0 ? [[program, ...declared].join(' ')] : []),
    ...variables.map((name) => `env ${name}={port} ${program}`),
    ...usual,
  ];
}

/** For a program that finds its files only from the folder where its source lies. */
function runsInFolderOf(file: string, files: ProjectFiles): string[] {
  const folder = dirname(file);
  const usesParent = [...files].some(([name, text]) => isSource(name) && /["'`]\.\.\//.test(text));
  if (folder === '.' || !usesParent) return [];
  const toProject = '../'.repeat(folder.split('/').length);
  return runsOfFile(file, files).map((run) => {
    const command = run.replace(/^\.\//, toProject).replace(`${folder}/`, '');
    return `sh -c 'cd ${folder} && exec ${command}'`;
  });
}

/** Where Java finds the compiled program and its libraries, which may lie beside the sources. */
function classPath(files: ProjectFiles): string {
  return files.has('pom.xml')
    ? 'target/classes:target/dependency/*'
    : ['classes', ...jarPaths(files)].join(':');
}

function jarPaths(files: ProjectFiles): string[] {
  const folders = [...files.keys()].filter((file) => file.endsWith('.jar')).map(dirname);
  return [...new Set(folders)].map((folder) => `${folder}/*`);
}

function programFor(
  file: string,
  files: ProjectFiles,
  language: Language['name'] | undefined,
): string {
  const path = /^[\w./-]+$/.test(file) ? file : `'${file.replaceAll("'", `'\\''`)}'`;
  if (language === 'python') return `python3 ${path}`;
  if (language === 'node') return `node ${path}`;
  if (language !== 'java') return `./${nativeName(file)}`;
  const [, inside] = /^\s*package\s+([\w.]+)\s*;/m.exec(files.get(file) ?? '') ?? [];
  const name = basename(file, '.java');
  return `java -cp ${classPath(files)} ${inside === undefined ? name : `${inside}.${name}`}`;
}

function isNative(file: string): boolean {
  return ['c', 'c++', 'go'].includes(languageOf(file)?.name ?? '');
}

/** A file called `main` is named by its folder, as in `cmd/seed/main.go`. */
function programName(file: string): string {
  const name = basename(file, extname(file));
  const folder = dirname(file);
  return name.toLowerCase() === 'main' && folder !== '.' ? basename(folder) : name;
}

/** The name of a compiled program; a folder of the same name may exist. */
function nativeName(file: string): string {
  return `${programName(file)}.bin`;
}

function usualBuild(
  files: ProjectFiles,
  mains: Readonly<Record<NodeRole, readonly string[]>>,
): string[] | undefined {
  const starts = [...new Set([...mains.seed.slice(0, 1), ...mains.peer.slice(0, 1)])];
  const language = languageOf(starts[0] ?? '')?.name;
  if (language === 'java') {
    if (files.has('pom.xml')) return ['mvn -q compile dependency:copy-dependencies'];
    const folders = new Set(
      [...files.keys()].filter((file) => file.endsWith('.java')).map(dirname),
    );
    const sources = [...folders].map((folder) => `${folder}/*.java`).join(' ');
    const jars = jarPaths(files).join(':');
    const libraries = jars === '' ? '' : ` -cp "${jars}"`;
    return [`sh -c 'javac -encoding UTF-8${libraries} -d classes ${sources}'`];
  }
  if (language !== 'c' && language !== 'c++' && language !== 'go') return undefined;
  const compilers = { c: 'gcc -pthread', 'c++': 'g++ -pthread', go: 'go build' };
  // Files without a `main` belong to both programs.
  const shared = [...files].flatMap(([file, text]) => {
    const own = languageOf(file);
    return own?.name === language && !own.entry.test(text) ? [file] : [];
  });
  const commands = starts.map((file) => {
    // A module finds the packages that belong to a program.
    const isPackage = files.has('go.mod') && dirname(file) !== '.';
    const sources = isPackage ? `./${dirname(file)}` : [file, ...shared].join(' ');
    const libraries = /openssl\//.test(files.get(file) ?? '') ? ' -lcrypto' : '';
    return language === 'go'
      ? `go build -o ${nativeName(file)} ${sources}`
      : `${compilers[language]} ${sources} -o ${nativeName(file)}${libraries}`;
  });
  return [inShell(commands)];
}

/** The file that lists the seeds, as the adapter describes it. */
export interface SeedListGuess {
  readonly file: string;
  readonly line: string;
  readonly first?: string;
  readonly 'last-newline': boolean;
}

const seedLinePattern = /^\s*(localhost|\d+(?:\.\d+){3})(\s*[:,; ]\s*)\d{2,5}\s*[,;]?\s*$/;

export function guessSeedList(files: ProjectFiles): SeedListGuess | undefined {
  const lists = [...files].flatMap(([file, text]) => {
    const lines = text.split(/\r?\n/);
    const sample = lines.map((line) => seedLinePattern.exec(line)).find((match) => match !== null);
    const isLog = /log|output/i.test(basename(file)) || isSource(file);
    return sample === undefined || sample === null || isLog ? [] : [{ file, lines, sample }];
  });
  const [list] = lists
    .filter(({ file }) => !isDescription(file))
    .toSorted((a, b) => Number(/config|seed/i.test(b.file)) - Number(/config|seed/i.test(a.file)));
  if (list === undefined) {
    const sources = [...files].filter(([file]) => isSource(file));
    const named = sources.flatMap(
      ([, text]) => /["']([\w./-]*(?:config|seeds?)[\w-]*\.(?:txt|csv))["']/i.exec(text)?.[1] ?? [],
    );
    const [file] = named;
    // A README may show what is in the file.
    const [, , joint = file?.endsWith('.csv') ? ',' : ':'] = lists[0]?.sample ?? [];
    return file === undefined
      ? undefined
      : { file, line: `{ip}${joint}{port}`, 'last-newline': true };
  }
  const { file, lines, sample } = list;
  const [, , joint = ':'] = sample;
  const [first = ''] = lines;
  const hasTitle = first.trim() !== '' && !/\d/.test(first);
  return {
    file,
    line: `{ip}${joint}{port}`,
    ...(hasTitle && { first }),
    'last-newline': lines.at(-1) === '',
  };
}
