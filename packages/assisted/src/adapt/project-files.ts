/**
 * What the files of a submission say about building and starting it. Running it shows which of
 * these guesses are right.
 */
import { basename, dirname, extname, join, relative } from 'node:path/posix';
import type { NodeRole } from '@hearsay/common/address';
import type { ProjectFiles } from '@hearsay/grader/program/submission/project-text';
import { valueFor } from './answer-prompt.js';
import { commandsDescribedIn, isLauncher, withPlaceholders } from './described-commands.js';

interface Language {
  readonly files: RegExp;
  /** What a file contains that can be started. */
  readonly entry: RegExp;
  /** The command that starts a file, without arguments. */
  readonly program: (file: string, files: ProjectFiles) => string;
  /** Commands that compile these main files, the likeliest first. */
  readonly builds?: (mains: readonly string[], files: ProjectFiles) => string[];
}

const compiled = (file: string): string => quoted(`./${programName(file)}.bin`);

const languages: readonly Language[] = [
  {
    files: /\.py$/i,
    entry: /__main__|^(?!(?:def|class|import|from)\b)\w.*\(|^(?:try|while .*):/m,
    program: (file, files) =>
      // A module of a package imports its siblings by a dot or by the name of the package.
      [...(files.get(file) ?? '').matchAll(/^from (\w*)\.\S* import/gm)].some(
        ([, top]) => top === '' || file.startsWith(`${top}/`),
      )
        ? `python3 -m ${file.slice(0, -3).replaceAll('/', '.')}`
        : `python3 ${quoted(file)}`,
  },
  {
    files: /\.[cm]?js$/i,
    entry: /listen\(|connect\(|process\.argv/,
    program: (file) => `node ${quoted(file)}`,
  },
  { files: /\.java$/i, entry: /\bvoid\s+main\s*\(/, program: javaProgram, builds: javaBuilds },
  { files: /\.(?:c|cc|cpp|cxx)$/i, entry: /\bmain\s*\(/, program: compiled, builds: cBuilds },
  { files: /\.go$/i, entry: /func\s+main\(/, program: compiled, builds: goBuilds },
  { files: /\.rs$/i, entry: /fn\s+main\(/, program: compiled, builds: rustBuilds },
];

const languageOf = (file: string) => languages.find(({ files }) => files.test(file));

export const isSource = (file: string): boolean => languageOf(file) !== undefined;

/** Seeds are looked for first, so `seed_node` is no peer. */
function roleOf(name: string): NodeRole | undefined {
  if (/seed|server|tracker|bootstrap/i.test(name) && !/peer/i.test(name)) return 'seed';
  return /peer|client|node|gossip|main/i.test(name) ? 'peer' : undefined;
}

/** The words by which one program is told its role, such as `seed` or `--peer`. */
function roleWordIn(text: string, role: NodeRole): string | undefined {
  const wordFor = (one: string) => new RegExp(`["']((?:--?)?${one})["']`, 'i').exec(text)?.[1];
  return wordFor('seed') && wordFor('peer') && wordFor(role);
}

const mainFilesMax = 3;
const rankRatioMax = 5;
const sideFilePattern =
  /\btest|test\.|util|helper|plot|visual|sample|malicious|attack|\blogg|\bold|copy/i;

/** Files that may be started as a seed or a peer, the likeliest first. */
function mainFilesIn(files: ProjectFiles, role: NodeRole): string[] {
  const likeness = ([file, text]: [string, string]): number => {
    if (!languageOf(file)?.entry.test(text) || isLauncher(file, text)) return 0;
    const name = programName(file).toLowerCase();
    const named = roleOf(name);
    const signs = [
      name === role,
      name.includes(role),
      named === role,
      roleWordIn(text, role) !== undefined,
      (named === undefined || name === 'main') && text.toLowerCase().includes(role),
    ];
    const rank = signs.includes(true) ? signs.length - signs.indexOf(true) : 0;
    return sideFilePattern.test(file) ? rank / 10 : rank;
  };
  const ranked = [...files].map((file) => ({ path: file[0], rank: likeness(file) }));
  const best = Math.max(...ranked.map(({ rank }) => rank));
  return ranked
    .filter(({ rank }) => rank > 0 && rank * rankRatioMax >= best)
    .toSorted((a, b) => b.rank - a.rank)
    .slice(0, mainFilesMax)
    .map(({ path }) => path);
}

const buildPattern =
  /^(?:javac|g\+\+|gcc|clang\+*|go build) |^\.\/\S+ (?:build|compile)\b|^(?:sh |bash |\.\/)\S*(?:build|compile)\w*\.sh/;

/** The commands of the authors, without those that run a launcher. */
function safeCommandsIn(files: ProjectFiles): string[] {
  const launchers = [...files].filter(([file, text]) => isLauncher(file, text));
  const names = new Set(launchers.map(([file]) => basename(file)));
  return [...new Set(commandsDescribedIn(files))].filter(
    (command) => !command.split(/[\s/]/).some((word) => names.has(word)),
  );
}

/** Commands that compile the program, the likeliest first. Undefined stands for no build. */
export function guessBuilds(files: ProjectFiles): (string | undefined)[] {
  const mains = (['seed', 'peer'] as const).flatMap((role) => mainFilesIn(files, role)[0] ?? []);
  const usual = languageOf(mains[0] ?? '')?.builds?.([...new Set(mains)], files);
  const own = safeCommandsIn(files).filter(
    (one) => buildPattern.test(one) && !/\$[(<@^]/.test(one),
  );
  const described = [
    ...foldersOf(files, /\bmakefile$/i).map((at) =>
      at === '.' ? 'make' : `make -C ${quoted(at)}`,
    ),
    ...(own.length > 0 ? [inShell(own)] : []),
    ...foldersOf(files, /CMakeLists\.txt$/)
      .slice(0, 1)
      .map((at) => inShell([`cmake -S ${quoted(at)} -B built`, 'cmake --build built'])),
  ];
  return [...new Set(usual === undefined ? [undefined, ...described] : [...described, ...usual])];
}

/** What a build has made, and where the program must run to find its files. */
export interface BuiltFiles {
  readonly executables?: readonly string[];
  /** The folders from which the program finds its list of seeds. */
  readonly homes?: readonly string[];
}

const usualArguments = [
  ...['{port}', '{ip} {port}', '{port} {ip}', '{ip} {port} {config-file}', '{port} {config-file}'],
  ...['{number}', '{number} {port}', '{ip}:{port}', '{config-file}', '--port {port}'],
];

/** Command lines with placeholders, the likeliest first. */
export function guessRuns(files: ProjectFiles, role: NodeRole, built: BuiltFiles = {}): string[] {
  const { executables = [], homes = [] } = built;
  const mains = mainFilesIn(files, role);
  const commands = safeCommandsIn(files);
  const told = commands
    .filter((command) => !buildPattern.test(command))
    .flatMap((command) => splitCommand(command, commands))
    .filter((command) => command.role === role && !sideFilePattern.test(command.file))
    .toSorted((a, b) => Number(b.rest.includes('{port}')) - Number(a.rest.includes('{port}')));
  const exists = (file: string): boolean =>
    Boolean(files.get(join(file))) || executables.includes(join(file));
  const asTold = told.filter(
    ({ file }) => exists(file) || /\.jar$|^\w+(?:\.[A-Z]\w*)?$/.test(file),
  );
  const made = executables.filter(
    (file) => executables.length === 1 || roleOfProgram(file, commands) === role,
  );
  const runs = mains.flatMap((main, index) => {
    const language = languageOf(main) as Language;
    const own = language.program(main, files);
    const isMade = language.program === compiled && made.length > 0;
    const paths = made.map((file) => quoted(`./${file}`));
    const programs = isMade && !paths.includes(own) ? paths.slice(0, index === 0 ? 2 : 0) : [own];
    const lists = [...told.map(({ rest }) => rest), ...argumentsIn(files.get(main) ?? '', role)];
    return programs.flatMap((program) => lists.map((list) => ({ main, program, list })));
  });
  const lines = [
    ...asTold.map(({ file, program, rest }) => ({ main: file, program, list: rest })),
    ...runs,
  ].map(({ main, program, list }) => {
    const [, variables, rest] = /^((?:[A-Z_]+=\S+ ?)*)(.*)$/s.exec(list) ?? [];
    const line = `${variables ? `env ${variables.trim()} ` : ''}${program} ${rest}`.trim();
    const folder = dirname(/^\.\/(\S+)$/.exec(program)?.[1] ?? main);
    const near = homes.filter((home) => [folder, dirname(main), '.'].includes(home));
    const own = near.find((home) => home !== '.' && !near.includes('.'));
    return [own ?? (near.length > 0 ? '.' : (homes[0] ?? '.')), folder].map((at) => from(at, line));
  });
  return [...new Set([0, 1].flatMap((choice) => lines.map((line) => line[choice] ?? '')))];
}

/** Runs a command line in a subfolder. */
function from(folder: string, line: string): string {
  if (folder === '.') return line;
  const moved = (path: string): string => relative(folder, path) || '.';
  const command = line
    .replace(/(?<=^|[ '])\.\/([\w./-]+)/, (_, path) => moved(path).replace(/^(?!\.)/, './'))
    .replace(/(?<=(?:python3|node) )(?:'([^']+)'|([^-\s]\S*))/, (_, a, b) => quoted(moved(a ?? b)))
    .replace(/(?<=-cp )\S+/, (paths) => quoted(paths.split(':').map(moved).join(':')));
  return inShell([`cd ${quoted(folder)}`, `exec ${command}`]);
}

/** Variables, the program with its interpreter, the program's file, and the arguments. */
const partsPattern =
  /^((?:[A-Z_]+=\S+ )*)((?:(?:python3|node|sh|bash|java|go run|cargo run)(?: -(?:cp|classpath) \S+| --?[\w-]*)* )?(\S+))(.*)$/;

/** Splits a described command into its program and its arguments, and tells its role. */
function splitCommand(command: string, all: readonly string[]) {
  const [, variables = '', program = '', file = '', rest = ''] = partsPattern.exec(command) ?? [];
  const words = rest.split(' ').filter((word) => word !== '' && word !== '--');
  const word = words.find((one) => /^(?:-*|--\w+=)(?:seed|peer)$/i.test(one));
  const role = roleOf(word ?? '') ?? roleOfProgram(file, all);
  const filled = [variables.split(' ').filter(Boolean), words].flatMap(withPlaceholders);
  // These compile at each start, so only their arguments are of use.
  const isSlow = /^(?:go|cargo) /.test(program);
  return /^(?:make|go(?! run))\b/.test(command)
    ? []
    : [{ role, program, file: isSlow ? '?' : file, rest: filled.join(' ') }];
}

/** `g++ seed.cpp -o s` says what `./s` is. */
function roleOfProgram(file: string, commands: readonly string[]): NodeRole | undefined {
  const outputOf = (command: string) => basename(/ -o ?(\S+)/.exec(command)?.[1] ?? '');
  const build = commands.find((command) => outputOf(command) === basename(file));
  const source = /[\w/-]+\.(?:c|cc|cpp|cxx|go)\b/.exec(build ?? '')?.[0];
  return roleOf(programName(source ?? file)) ?? roleOf(file);
}

const optionPattern =
  /(?:add_argument|\.option)\(\s*(?:['"]-\w['"]\s*,\s*)?['"]([\w-]+)['"]([^)]*)|flag\.\w+\((?:&[\w.]+, *)?"([\w-]+)"/g;
const positionPattern = /\b(\w+) *:?=[^=\n;]{0,80}?\b(?:argv|[aA]rgs)\[(\d)\]/g;
const variablePattern = /(?:environ(?:\.get)?|[gG]etenv|process\.env|env::var)\W{1,2}(\w*PORT)\b/g;

/** Argument lists for a source file: as it declares or names them, then as most programs do. */
function argumentsIn(text: string, role: NodeRole): string[] {
  const word = roleWordIn(text, role);
  const options = [...text.matchAll(optionPattern)].flatMap(([, long, rest = '', flag]) => {
    const name = long ?? `-${flag}`;
    const isRole = /^-*(?:role|mode|type|node.type)$/.test(name);
    const value = isRole ? role : /^-*seeds$/.test(name) ? '{seeds}' : valueFor(name);
    const isNeeded = !name.startsWith('-') || /required\s*=\s*True/.test(rest);
    const isUseful = isRole || /^\{(?:port|ip|number|seeds)\}$/.test(value ?? '');
    const isOfOther = name.includes(role === 'seed' ? 'peer-' : 'seed-');
    if (/store_/.test(rest) || !(isNeeded || (isUseful && !isOfOther))) return [];
    return [`${name.startsWith('-') ? `${name} ` : ''}${value ?? '{number}'}`];
  });
  const positions: string[] = [];
  for (const [, name = '', at] of text.matchAll(positionPattern))
    positions[Number(at)] ??= /role|mode|type/i.test(name) ? '' : (valueFor(name) ?? '{number}');
  const named = positions.filter(Boolean);
  // Further arguments are often optional, and their defaults are part of what is graded.
  const lastAddress = named.findLastIndex((value) => /\{(?:ip|port)\}/.test(value));
  const readsArguments = /\bargv\s*\[|sys\.argv|process\.argv|\bargs\s*\[|os\.Args|env::args/;
  const lists = [
    ...[named.slice(0, lastAddress + 1).join(' ')].filter((list) => list.includes('{port}')),
    ...(named.length > 0 ? [named.join(' ')] : []),
    ...(readsArguments.test(text) ? [...usualArguments.slice(0, 3), '', ...usualArguments] : ['']),
  ];
  return [
    ...(options.length > 0 ? [[...new Set(options)].join(' ')] : []),
    ...(word === undefined ? [] : [...options.slice(0, 1), ...lists].map((l) => `${word} ${l}`)),
    ...[...text.matchAll(variablePattern)].map(([, name]) => `${name}={port}`),
    ...lists,
  ];
}

export function quoted(word: string): string {
  return /^[\w./:*{}-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

export function inShell(commands: readonly string[]): string {
  const line = commands.join(' && ');
  return /[*&|;<>$"]/.test(line) ? `sh -c ${quoted(line)}` : line;
}

/** A file called `main` is named by its folder, as in `cmd/seed/main.go`. */
function programName(file: string): string {
  const name = basename(file, isSource(file) ? extname(file) : '');
  const folder = basename(dirname(file).replace(/(?:^|\/)src$/, '')) || '.';
  return /^(?:_*main_*|index)$/i.test(name) && folder !== '.' ? folder : name;
}

function foldersOf(files: ProjectFiles, name: RegExp): string[] {
  const named = files.keys().filter((file) => name.test(file));
  return [...new Set(named.map(dirname))];
}

function javaProgram(file: string, files: ProjectFiles): string {
  const [, inside] = /^\s*package\s+([\w.]+)\s*;/m.exec(files.get(file) ?? '') ?? [];
  const paths = [
    // The list of seeds may be a resource, which the lab writes after the build.
    ...foldersOf(files, /\/resources\/[^/]+$/),
    ...(files.has('pom.xml')
      ? ['target/classes', 'target/dependency/*']
      : ['classes', ...foldersOf(files, /\.jar$/).map((folder) => `${folder}/*`)]),
  ];
  const name = `${inside === undefined ? '' : `${inside}.`}${basename(file, '.java')}`;
  return `java -cp ${quoted(paths.join(':'))} ${name}`;
}

function javaBuilds(_: readonly string[], files: ProjectFiles): string[] {
  const folders = foldersOf(files, /^(?!.*\btest\/).*\.java$/);
  const sources = folders.map((folder) => `${quoted(folder)}/*.java`).join(' ');
  const jars = foldersOf(files, /\.jar$/).map((folder) => `${folder}/*`);
  const javac = `javac -encoding UTF-8${jars.length === 0 ? '' : ` -cp "${jars.join(':')}"`}`;
  if (!files.has('pom.xml')) return [inShell([`${javac} -d classes ${sources}`])];
  const withoutMaven = inShell([`${javac} -d target/classes ${sources}`]);
  return ['mvn -q compile dependency:copy-dependencies', withoutMaven];
}

/** The files without a `main`, which belong to each program of their language. */
function sharedWith(main: string, files: ProjectFiles): string[] {
  const language = languageOf(main);
  const isIncluded = (file: string): boolean =>
    files.values().some((text) => text.includes(`#include "${basename(file)}"`));
  return [...files]
    .filter(([file, text]) => languageOf(file) === language && !language?.entry.test(text))
    .flatMap(([file]) => (isIncluded(file) || /test/i.test(file) ? [] : file));
}

const librariesByHeader = { 'openssl/': '-lssl -lcrypto', 'json/json.h': '-ljsoncpp' };

function cBuilds(mains: readonly string[], files: ProjectFiles): string[] {
  const libraries = Object.entries(librariesByHeader)
    .filter(([header]) => files.values().some((text) => text.includes(`<${header}`)))
    .map(([, flags]) => flags);
  const headers = foldersOf(files, /\/.*\.h(?:pp)?$/).map((folder) => `-I${quoted(folder)}`);
  // The compilers of other systems include more headers by themselves.
  const compilers = mains.every((main) => main.endsWith('.c'))
    ? ['gcc -pthread']
    : ['g++ -pthread', 'g++ -pthread -std=c++20 -fpermissive -include bits/stdc++.h'];
  return compilers.map((compiler) => {
    const commands = mains.map((main) => {
      const sources = [main, ...sharedWith(main, files)].map(quoted);
      const math = main.endsWith('.c') ? ['-lm'] : [];
      const output = ['-o', compiled(main).replace('./', '')];
      return [compiler, ...headers, ...sources, ...output, ...libraries, ...math].join(' ');
    });
    return inShell(commands);
  });
}

function goBuilds(mains: readonly string[], files: ProjectFiles): string[] {
  const commands = mains.map((main) => {
    const module = foldersOf(files, /(?:^|\/)go\.mod$/).find((at) => main.startsWith(`${at}/`));
    const own = sharedWith(main, files).filter((file) => dirname(file) === dirname(main));
    const [output, ...sources] = [`${programName(main)}.bin`, main, ...own].map((file) =>
      quoted(relative(module ?? '.', file)),
    );
    const command = `go build -o ${output} ${sources.join(' ')}`;
    return module === undefined ? command : `(cd ${quoted(module)} && ${command})`;
  });
  return [inShell(commands)];
}

function rustBuilds(mains: readonly string[], files: ProjectFiles): string[] {
  const crates = foldersOf(files, /(?:^|\/)Cargo\.toml$/);
  // Each node gets a copy of the build, so only the programs are kept.
  const cargo = (crates.includes('.') ? ['.'] : crates).map(
    (at) => `cargo build --manifest-path ${quoted(`${at}/Cargo.toml`)} --target-dir target`,
  );
  if (cargo.length > 0) return [inShell([...cargo, 'rm -r target/debug/*/'])];
  return [
    inShell(mains.map((main) => `rustc --edition 2021 ${quoted(main)} -o ${compiled(main)}`)),
  ];
}
