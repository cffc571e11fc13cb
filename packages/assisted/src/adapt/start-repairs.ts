/** Changes to a guessed start that nearly works. A trial shows whether one of them helps. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { type ProjectFiles, readProject } from '@hearsay/grader/program/submission/project-text';
import { seedPartsIn, withSeeds } from '../submission/seed-list.js';
import { inShell, isSource, quoted } from './project-files.js';
import type { StartKeys, Trial } from './start-trial.js';
import { codeIn, codeStartedBy } from './surroundings.js';

type Repair = (trial: Trial, files: ProjectFiles) => StartKeys[];

/** The keys that may work better than those of a trial, the likeliest first. */
export const repairsOf: Repair = (trial, files) =>
  [
    withMissingFolder,
    withOneSeed,
    withIndex,
    withOnePeer,
    withSeedPort,
    withToldPort,
    withShared,
  ].flatMap((repair) => repair(trial, files));

/** Adds a command to the adapter's `prepare`. */
function withPrepared(keys: StartKeys, command: string): StartKeys {
  return { ...keys, prepare: keys.prepare ? inShell([keys.prepare, command]) : command };
}

/** How Python, Node.js, Java and Go name a file that they could not create. */
const missingPathPattern =
  /no such file or directory(?::|, open) '([^']+)'|(\S*\/\S+)(?: \(|: )no such file or directory/i;

const withMissingFolder: Repair = ({ keys, said, folder }) => {
  const [, inQuotes, path = inQuotes] = missingPathPattern.exec(said) ?? [];
  const missing = relative(folder, dirname(resolve(folder, path ?? 'file')));
  if (/^[.-]/.test(missing) || existsSync(join(folder, missing))) return [];
  return [withPrepared(keys, `mkdir -p ${quoted(missing)}`)];
};

/** Changes a field in the command and the answers: everywhere, or only its occurrence `at`. */
function withField({ role, keys }: Trial, field: string, text: string, at?: number): StartKeys {
  let count = 0;
  const next = (): string => (at === undefined || at === count++ ? text : field);
  return { ...keys, [role]: JSON.parse(JSON.stringify(keys[role]).replaceAll(field, next)) };
}

const countOf = ({ role, keys }: Trial, field: string): number =>
  JSON.stringify(keys[role]).split(field).length - 1;

/** A program that asks how many seeds to run, and then for each port, is told to run one. */
const withOneSeed: Repair = (trial) => {
  const { role, keys, answers, flaw } = trial;
  if (role !== 'seed' || countOf(trial, '{seeds-count}') === 0) return [];
  const [, second] = answers.filter(({ type }) => type.includes('{port}'));
  if (second === undefined && flaw !== 'is-elsewhere') return [];
  const once = answers.slice(0, second && answers.indexOf(second));
  const seed = { run: keys.seed?.run ?? '', answers: once };
  return [withField({ ...trial, keys: { ...keys, seed } }, '{seeds-count}', '1')];
};

/** A seed that takes the row of another seed counts from 0, and so may a peer that fails. */
const withIndex: Repair = (trial) => {
  const isLikely = trial.role === 'seed' ? trial.isAtSeedPort : trial.flaw !== 'chooses-port';
  const isCounted = countOf(trial, '{number}') > 0 && trial.flaw !== undefined;
  return isCounted && isLikely ? [withField(trial, '{number}', '{index}')] : [];
};

/** The lines of a node's code or settings in which a pattern occurs, with the pattern replaced. */
function withRewritten(
  { role, keys }: Trial,
  files: ProjectFiles,
  pattern: RegExp,
  replacement: (found: string) => string,
  isMeant = (file: string) =>
    isSource(file) || /conf|cfg|setting|propert|\.env|^peers?\.\w+$/i.test(basename(file)),
): StartKeys[] {
  const settings = [...files].filter(([file]) => !isSource(file));
  const texts = [...codeStartedBy(keys[role]?.run ?? '', files), ...settings];
  const [file, code = ''] = texts.find(([one, text]) => isMeant(one) && text.match(pattern)) ?? [];
  if (file === undefined) return [];
  const text = files.get(file) ?? '';
  const lines = code.match(new RegExp(`^.*?(?:${pattern.source}).*$`, 'gim')) ?? [];
  const changes = [...new Set(lines.map((line) => line.trim()))]
    .filter((find) => text.includes(find))
    .map((find) => {
      const literal = find.replace(/\{[a-z][a-z-]*\}/g, '{$&}');
      return { in: file, find, with: literal.replace(pattern, replacement) };
    });
  // The new changes come first, and the others stay if their text is still there.
  const rest = changes.reduce((all, one) => all.replaceAll(one.find, one.with), text);
  const others = (keys.replace ?? []).filter((one) => one.in !== file || rest.includes(one.find));
  return changes.length === 0 ? [] : [{ ...keys, replace: [...changes, ...others] }];
}

/** A list of addresses with only its first row, which gets the node's port. */
function firstRowOf(list: string): string {
  const ip = seedPartsIn(list).find(({ kind }) => kind === 'ip')?.text ?? '';
  return withSeeds(list, [{ ip, port: 99_999 }])?.replace('99999', '{port}') ?? list;
}

const peerRowsPattern = /^.*\d{4}[\s\S]*\d{4}.*$/gm;
const peerListPattern =
  /(?<=\b(?:peer|node|port)\w{0,20}"? *[=:] *)\[(?=[^\]]*\d{4})(?:[^[\]]|\[[^[\]]*\])*\]/gi;
const peerCountPattern =
  /(?<=\b(?:n|num|no|number|total)_?(?:of_?)?(?:peer|node)s *= *)\d+|\d+(?=\):\s+.*peer)/gi;

/** A program that runs the peers of a file, of a list or of a loop runs only the first. */
const withOnePeer: Repair = (trial, files) => {
  const { role, ports, flaw, isAtOwnPort } = trial;
  if (role !== 'peer' || ports.length === 0) return [];
  // The second peer may start only after the trial.
  const isListed = (file: string): boolean =>
    /^peers?\b/i.test(basename(file)) &&
    !isSource(file) &&
    Boolean(files.get(file)?.includes(`${ports[0]}`)) &&
    (flaw === 'runs-many' || (!isAtOwnPort && !/\{[a-z]+\}/.test(trial.keys.peer.run)));
  const inFile = withRewritten(trial, files, peerRowsPattern, firstRowOf, isListed);
  if (flaw !== 'runs-many') return inFile;
  return [
    ...inFile,
    ...withRewritten(trial, files, peerListPattern, firstRowOf),
    ...withRewritten(trial, files, peerCountPattern, () => '1'),
  ];
};

const seedPortPattern = /(?<=(?:seed|server|bootstrap).{0,30}port\b.{0,30}[=:] *)\d{4,5}\b/gi;
/** How Python and JavaScript read any number of arguments. */
const allArgumentsPattern = /argv\[\d:\]|nargs|argv\.slice\([3-9]\)/;

/** A peer that reaches no seed may take one seed: as an argument, as an answer or in its code. */
const withSeedPort: Repair = (trial, files) => {
  const { role, keys, flaw, said } = trial;
  const isRefused = flaw === 'is-down' && /refused|in use/i.test(said);
  if (role !== 'peer' || (flaw !== 'is-alone' && !isRefused)) return [];
  const count = countOf(trial, '{port}');
  // A peer that could be given all seeds must not be judged with one.
  const takesAll = codeStartedBy(keys.peer.run, files).some(([, code]) =>
    allArgumentsPattern.test(code),
  );
  const hasSpare = count === 2 || (count === 1 && !trial.isAtOwnPort);
  const places = !hasSpare || takesAll ? [] : [1, 0].filter((at) => at < count);
  return [
    ...places.map((at) => withField(trial, '{port}', '{seed-port}', at)),
    ...withRewritten(trial, files, seedPortPattern, () => '{seed-port}'),
  ];
};

/** How a program lets the system or chance choose its port. */
const chosenPortPatterns = [
  /(?<=\.bind\(\([^,]{1,40}, *|ServerSocket\(|htons\(|\.listen\()0(?=[,)])/g,
  /(?:random\.)?rand(?:int|range)\(\d{4,5}, *\d{4,5}\)/g,
  /(?<=port *:?= *)0(?![\w.])/gi,
];

/** A port in the code or in a settings file is replaced, and so is a seed's own choice. */
const withToldPort: Repair = (trial, files) => {
  const { role, ports } = trial;
  if (trial.isAtOwnPort || ports.length === 0) return [];
  // Each node has its own copy of the file, so all read the same entry.
  const numbered = { ...trial, keys: withField(trial, '{number}', '1') };
  const first = { ...trial, keys: withField(numbered, '{index}', '0') };
  const literals = ports.toSorted((a, b) => a - b).map((port) => new RegExp(`\\b${port}\\b`, 'g'));
  return (role === 'seed' ? [...literals, ...chosenPortPatterns] : literals).flatMap((port) =>
    withRewritten(first, files, port, () => '{port}'),
  );
};

/**
 * A later peer may need a file that the first has changed. The nodes then get links to one copy.
 * They can find each other through it, so the lab would not see all of their connections.
 */
const withShared: Repair = ({ keys, flaw, folder }, files) => {
  if (flaw !== 'later-fails' || keys.relayed === false) return [];
  const isData = (file: string): boolean =>
    /^[\w-]+\.\w+$/.test(file) &&
    !/log|out/i.test(file) &&
    file !== keys.config?.file &&
    codeIn(files).some(([, code]) => code.includes(file));
  const links = [...readProject(folder)]
    .filter(([file, text]) => isData(file) && files.has(file) && files.get(file) !== text)
    .map(([file]) => `(ln ${file} .. || ln -f ../${file} .)`);
  return links.length === 0 ? [] : [{ ...withPrepared(keys, inShell(links)), relayed: false }];
};
