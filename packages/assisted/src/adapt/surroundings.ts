/**
 * What a program expects of its authors' machines: its list of seeds, its addresses, its paths and
 * its folders. Each becomes a key of the adapter, so that staff sees all that the lab changes.
 */
import { basename, dirname, extname, join } from 'node:path/posix';
import { isDescription, type ProjectFiles } from '@hearsay/grader/program/submission/project-text';
import type { Adapter } from '../adapters/adapter.js';
import { seedPartsIn, withSeeds } from '../submission/seed-list.js';
import { isLauncher } from './described-commands.js';
import { inShell, isSource, quoted } from './project-files.js';

export type Replacement = Adapter['replace'][number];
export type SeedListGuess = Partial<Adapter['config']> & { readonly file: string };

/** The code of the nodes, without the lines that are comments. */
export function codeIn(files: ProjectFiles): [file: string, code: string][] {
  return [...files]
    .filter(
      ([file, text]) => (isSource(file) || /\.h(?:pp)?$/.test(file)) && !isLauncher(file, text),
    )
    .map(([file, text]) => [file, text.replace(/^[ \t]*(?:#(?!define)|\/\/).*/gm, '')]);
}

/** The code that a command line names and what that uses; all code, if a script starts it. */
export function codeStartedBy(run: string, files: ProjectFiles): [file: string, code: string][] {
  const all = codeIn(files);
  const namedIn = (text: string) => {
    const words = new Set(text.split(/[^\w-]+/));
    return all.filter(([file]) => words.has(basename(file, extname(file))));
  };
  const named = namedIn(run);
  const used = namedIn(named.map(([, code]) => code).join(' '));
  return named.length === 0 ? all : [...new Set([...named, ...used])];
}

function literalsIn(code: string): string[] {
  return [...new Set([...code.matchAll(/(["'`])([^"'`\n]{1,200})\1/g)].map((one) => one[2] ?? ''))];
}

const lastName = (path: string): string => path.split(/[\\/]/).at(-1)?.toLowerCase() ?? '';
const portsIn = (text: string): string[] =>
  seedPartsIn(text).flatMap(({ kind, text: port }) => (kind === 'port' ? port : []));
const listNamePattern = /conf|cfg|setting|^seeds?(?:.?(?:list|nodes?|info|addr\w*))?\.\w+$/i;
const notListPattern =
  /\.(?:log|sh|bat|xml|lock|sum|mod|h|hpp|ipynb)$|^(?:log|out)|logs?[._\d]|output|\d{4}|makefile|compose|package|tsconfig|requirements/i;

/** The file that lists the seeds, as the adapter describes it. */
export function guessSeedList(files: ProjectFiles): SeedListGuess | undefined {
  const code = codeIn(files).map(([, text]) => text);
  const literals = code.flatMap(literalsIn);
  const isNamed = (file: string): boolean => literals.map(lastName).includes(lastName(file));
  const rankOf = (file: string): number =>
    2 * Number(isNamed(file)) +
    3 * Number(listNamePattern.test(basename(file))) +
    Number(/seed/i.test(basename(file))) / 2 -
    Number(/peer/i.test(basename(file)));
  const lists = [...files]
    .filter(([file]) => !isSource(file) && !isDescription(file))
    .filter(
      ([file, text]) => !notListPattern.test(basename(file)) && withSeeds(text, []) !== undefined,
    )
    .filter(([file, text]) => rankOf(file) > 0 || /^[\d\s.:,]+$/.test(text))
    .toSorted(([a], [b]) => rankOf(b) - rankOf(a));
  const named = literals.find(
    (text) =>
      /^[\w./-]+\.(?:txt|csv|cfg|conf|json)$/.test(text) && listNamePattern.test(basename(text)),
  );
  const [file, text = ''] = lists[0] ?? [];
  if (file !== undefined && (named === undefined || listNamePattern.test(basename(file)))) {
    // The seeds and the peers may each have a copy of the list.
    const isCopy = ([other, own]: [string, string]): boolean =>
      basename(other) === basename(file) || `${portsIn(own)}` === `${portsIn(text)}`;
    const templates = lists.filter(isCopy).map(([path]) => path);
    const [, joint, end] = /^[\d.]+([:, ])\d+(?:\n[\d.]+\1\d+)*(\n?)$/.exec(text) ?? [];
    if (joint === undefined || templates.length > 1) return { file, templates };
    return { file, line: `{ip}${joint}{port}`, 'last-newline': end !== '' };
  }
  if (named === undefined) return undefined;
  // The file is missing or empty, so the README or the code that reads it tells its form.
  const notes = [...files].filter(([path]) => isDescription(path)).map(([, note]) => note);
  const shown = /^\s*(?:localhost|\d+(?:\.\d+){3})([:,; ])\d{2,5}\s*$/m.exec(notes.join('\n'));
  const reader = code.find((one) => one.includes(named)) ?? '';
  const split = /[sS]plit\((?:\w+, )?["']([:,; ])["']/.exec(reader.slice(reader.indexOf(named)));
  const joint = (shown ?? split)?.[1] ?? (named.endsWith('.csv') ? ',' : ':');
  const existing = files.keys().find((path) => lastName(path) === lastName(named));
  const { ip, port } = keysIn(reader);
  const header = /DictReader|read_csv(?!.*header=None)/.test(reader) ? `${ip},${port}` : undefined;
  const first = /^[a-z][a-z_ ,;]*$/im.exec(files.get(existing ?? '') ?? '')?.[0] ?? header;
  const path = existing ?? join(named).replace(/^(?:\.*\/)+/, '');
  const line = /\bint\(line(?:\.strip\(\))?\)/.test(reader) ? '{port}' : `{ip}${joint}{port}`;
  return { file: path, line, ...(first && { first }) };
}

/** The keys or columns under which code looks up the seeds, an IP address and a port. */
function keysIn(code: string) {
  const keys = [...code.matchAll(/(?:\[|get\w*\()["'](\w+)["']/g)].map(([, key = '']) => key);
  const [seeds, ip, port] = [
    /^seeds?(?:_?(?:node|list|addr)\w*)?$/i,
    /ip\b|^ip|host/i,
    /port/i,
  ].map((name) => keys.find((key) => name.test(key)));
  return { seeds, ip: ip ?? 'ip', port: port ?? 'port' };
}

/** Runs a Python script, which can then neither start or end a process nor open a socket. */
const dryRun = [
  'import os, runpy, socket, subprocess as s, sys, unittest.mock as m',
  's.Popen = s.run = s.call = os.system = os.kill = os.killpg = socket.socket = m.Mock()',
  'runpy.run_path(sys.argv.pop(), run_name="__main__")',
].join('; ');

/**
 * Commands that write the list of seeds if the submission came without it: its authors' own script,
 * or else a JSON example from the README or with the keys of the code.
 */
export function listWriters(files: ProjectFiles): string[] {
  const { file, templates } = guessSeedList(files) ?? {};
  if (file === undefined || templates !== undefined || /\d/.test(files.get(file) ?? '')) return [];
  const scripts = [...files]
    .filter(([path, text]) => path.endsWith('.py') && text.includes(basename(file)))
    .filter(
      ([, text]) =>
        /to_csv|\.write|\.dump/.test(text) && !/socket\(|psutil|start_server/.test(text),
    )
    .map(([path]) => `yes 3 | timeout 20 python3 -c ${quoted(dryRun)} ${quoted(path)}`)
    .map((command) => inShell([`${command}; test -s ${quoted(file)}`]));
  if (!file.endsWith('.json')) return scripts;
  const [shown] = [...files]
    .flatMap(([path, text]) => (isDescription(path) && text.match(/^[[{]\s[^`]*?^[\]}]/gm)) || [])
    .filter((text) => /seed/i.test(text) && portsIn(text).length > 0);
  const { seeds, ip, port } = keysIn(codeIn(files).join('\n'));
  const rows = [5_001, 5_002].map((number) => ({ [ip]: '127.0.0.1', [port]: number }));
  const example = shown ?? JSON.stringify(seeds === undefined ? rows : { [seeds]: rows });
  return [...scripts, inShell([`printf %s ${quoted(example)} > ${quoted(file)}`])];
}

/** The folders from which a path in the code leads to the list of seeds. */
export function homesOf(files: ProjectFiles, list: SeedListGuess | undefined): string[] {
  const lists = list?.templates ?? [list?.file];
  const paths = codeIn(files).flatMap(([, code]) => literalsIn(code));
  const named = paths.filter((path) => lastName(path) === lastName(list?.file ?? '/'));
  const folders = new Set(['.', ...[...files.keys()].map(dirname)]);
  return [...folders].filter((folder) => named.some((path) => lists.includes(join(folder, path))));
}

/** Code that works only on its authors' machines, and what does the same on any machine. */
const portableCode: readonly (readonly [code: RegExp, portable: string])[] = [
  // A list of seeds, with IP addresses or as ports alone.
  [
    /seed\w{0,30}(?:\[\d*\])? *(?::[^=\n]{1,60})?=[^=\n;(]{0,40}?[[{](?!\])(?:[^[\]{}]|[[{][^[\]{}]*[\]}])*[\]}]/gi,
    '{seeds}',
  ],
  [/\bsocket\.gethostname\(\)/g, "'{ip}'"],
  [/\bInetAddress\.getLocalHost\(\)/g, 'InetAddress.getByName("{ip}")'],
  [/(?<![\w.])gethostname\((\w+), *(sizeof\(\w+\)|\w+)\)/g, '(snprintf($1, $2, "{ip}"), 0)'],
  [/(?<=["'])(?!127\.0\.0\.1\b|0\.|255\.)\d{1,3}(?:\.\d{1,3}){3}(?=["':])/g, '{ip}'],
];

const isSeedList = (code: string): boolean =>
  portsIn(code).length > 1 || (seedPartsIn(code).length > 1 && code.endsWith(']'));

/** The changes that let the program run on this machine, in the order in which they apply. */
export function portableChanges(files: ProjectFiles, list?: SeedListGuess): Replacement[] {
  const hasHome = homesOf(files, list).length > 0;
  // A seed may look for its own address in the list, in which the lab writes IP addresses.
  const hasNames = files.get(list?.file ?? '')?.includes('localhost');
  const rules = hasNames
    ? [...portableCode, [/(["'])localhost\1/g, '$1{ip}$1'] as const]
    : portableCode;
  return codeIn(files).flatMap(([file, code]) => {
    let rest = code;
    const changes = rules.flatMap(([pattern, portable]) =>
      // One IP address may be the beginning of another.
      [...new Set(rest.match(pattern))]
        .toSorted((a, b) => b.length - a.length)
        .filter((find) => files.get(file)?.includes(find))
        .filter((find) => portable !== '{seeds}' || isSeedList(find))
        .map((find) => {
          rest = rest.replaceAll(find, '');
          const filled = portable.includes('$') ? find.replace(pattern, portable) : portable;
          return { in: file, find, with: filled };
        }),
    );
    // The path of the list may be absolute, or be spelled as only Windows accepts it.
    const paths = literalsIn(code).filter(
      (path) =>
        lastName(path) === lastName(list?.file ?? '/') &&
        (/^[a-z]:|^\/\w+\/|\w\\/i.test(path) || (!hasHome && /^[\w.][\w ./-]*$/.test(path))) &&
        path !== basename(list?.file ?? '') &&
        !/\s\S+\s\S+$/.test(basename(path.replaceAll('\\', '/'))),
    );
    return [...changes, ...paths.map((find) => ({ in: file, find, with: list?.file ?? find }))];
  });
}

/** Gives each node its own IP address wherever the earlier changes leave 127.0.0.1. */
export function loopbackChanges(
  files: ProjectFiles,
  earlier: readonly Replacement[],
): Replacement[] {
  const restOf = (file: string, code: string): string =>
    earlier.reduce((rest, one) => (one.in === file ? rest.replaceAll(one.find, '') : rest), code);
  return codeIn(files)
    .filter(([file, code]) => literalsIn(restOf(file, code)).includes('127.0.0.1'))
    .map(([file]) => ({ in: file, find: '127.0.0.1', with: '{ip}' }));
}

/** The folders that the code writes into, and neither brings along nor creates. */
export function missingFolders(files: ProjectFiles): string[] {
  const code = codeIn(files);
  if (code.some(([, text]) => /mkdir|makedirs|create_?dir/i.test(text))) return [];
  const folders = code
    .flatMap(([, text]) => literalsIn(text))
    .map((path) => /^(?:\.\/)?((?:\w[\w-]*\/)+)[^/\s]*$/.exec(path)?.[1] ?? '')
    .filter(
      (folder) =>
        /log(?!rus)|out|result|data|bin\//i.test(folder) && !/^(?:log|database)\/$/.test(folder),
    )
    .filter((folder) => !files.keys().some((file) => file.startsWith(folder)));
  return [...new Set(folders)].map((folder) => folder.slice(0, -1));
}
