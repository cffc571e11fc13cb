/**
 * docs/reference/commands.md lists every command and flag; `npm run cli-docs` updates it. Every
 * flag in a document exists, and every command in a document or a help can be typed as it stands.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { codeIn, documents } from '../markdown.js';
import { commandsBelow, helpText, referenceOf } from './command-reference.js';

const commands = await commandsBelow(['hearsay']);

/** Each command, and `seed`, `peer` and `lab` by their own names. Longer names come first. */
const programs = [
  ...commands.map(({ words, help }) => ({
    words: /^(seed|peer|lab)$/.test(words[1] ?? '') ? words.slice(1) : words,
    help,
  })),
  { words: ['bench'], help: await helpText(['bench']) },
].toSorted((one, other) => other.words.length - one.words.length);

/** The flags in a help, but `--help` and `--version` themselves. */
function flagsOf(help: string): string[] {
  const flags = [...help.matchAll(/^ {2}(?:-[a-z], )?(--[a-z][a-z0-9-]*)/gm)].map(
    ([, flag]) => flag,
  );
  return flags.filter((flag) => flag !== '--help' && flag !== '--version') as string[];
}

test('commands.md has every command and flag; `npm run cli-docs` updates it', async () => {
  const path = join(root, 'docs/reference/commands.md');
  const [introduction] = readFileSync(path, 'utf8').split(/^(?=## )/m);
  const reference = referenceOf(commands);
  for (const flag of commands.flatMap(({ help }) => flagsOf(help)))
    expect(reference).toMatch(new RegExp(`^\\| \`(-\\w, )?${flag}[ \`]`, 'm'));
  await expect(introduction + reference).toMatchFileSnapshot(path);
});

/** All that stands in code font or in a block, a line each; YAML and pm2 have other flags. */
const texts = documents().flatMap(({ prose, blocks }) => [
  ...codeIn(prose).map((text) => text.replaceAll('\n', ' ')),
  ...blocks.flatMap(({ info, lines }) => (/^(yaml|sh pm2)/.test(info) ? [] : lines)),
]);

/** The flags in a text. */
function flagsIn(text: string): string[] {
  return text.match(/(?<![\w-])--[a-z][a-z0-9-]*/g) ?? [];
}

test('every flag that a document names is one of a program', () => {
  const known = new Set(programs.flatMap(({ help }) => flagsOf(help)));
  const ofNode = [
    'cpu-prof',
    'disable-warning',
    'enable-source-maps',
    'max-old-space-size',
    'max-semi-space-size',
    'optimize-for-size',
  ];
  const ofNpm = ['no-install', 'allow-git'];
  for (const name of ['help', 'version', ...ofNpm, ...ofNode]) known.add(`--${name}`);
  const named = texts.flatMap(flagsIn);
  expect(named.length).toBeGreaterThan(30);
  expect([...new Set(named)].filter((flag) => !known.has(flag))).toEqual([]);
});

/** The examples of a help. */
function examplesOf(help: string): string[] {
  const [, examples = ''] = /\nExamples:\n(.*?)(\n\n|$)/s.exec(help) ?? [];
  const lines = examples.split('\n').filter((line) => /^ {2}\S/.test(line));
  return lines.map((line) => line.trim().split(/ {2,}/)[0] as string);
}

/** The words that call a program when a command is typed; undefined if it calls none. */
function callOf(command: string): string | undefined {
  const [, script, words = ''] =
    /^npm (?:run )?(start|soak|bench|fuzz-parsers|fuzz|example:datagram)(?: -- (.+))?$/.exec(
      command,
    ) ?? [];
  if (script === 'bench') return `bench ${words}`;
  if (script === 'example:datagram') return `lab graph ${words}`;
  if (script !== undefined) return `lab ${script} ${words}`;
  const called = /^(?:npx --no-install |(?:npx )?(?=hearsay|seed|peer|lab))(.+)$/.exec(
    command,
  )?.[1];
  return called?.replace(/^hearsay start/, 'lab start').replace(/^hearsay (?=seed|peer|lab)/, '');
}

/** Whether npm knows a command, and the program that it calls each of its flags. */
function canBeTyped(command: string): boolean {
  const call = callOf(command);
  if (call === undefined) {
    const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    const withoutFilter = command.replace(/^(npm run test:only) -- [\w./]+$/, '$1');
    const [, script] = /^npm (?:run )?([a-z]+(?:[:-][a-z\d]+)*)$/.exec(withoutFilter) ?? [];
    return (
      /^npm (ci|pack|link|audit|sbom|install \S+)$/.test(command) ||
      Object.hasOwn(scripts, script ?? '')
    );
  }
  const program = programs.find(({ words }) => `${call} `.startsWith(`${words.join(' ')} `));
  if (program === undefined) return false;
  const known = flagsOf(program.help);
  return flagsIn(call).every((flag) => ['--help', '--version', ...known].includes(flag));
}

test('every command in a document, also within a sentence, can be typed as it stands', () => {
  const named = texts.filter((text) => /^(np[mx]|hearsay) /.test(text));
  expect(named.length).toBeGreaterThan(15);
  const remedy = "name only Hearsay's commands with their flags, and the scripts of package.json";
  expect(
    named.filter((command) => !canBeTyped(command)),
    remedy,
  ).toEqual([]);
});

const helps = programs.map(({ words, help }): [string, string] => [words.join(' '), help]);

test.each(helps)('every example of %s --help can be typed as it stands', (_, help) => {
  const examples = examplesOf(help);
  expect(examples.length).toBeGreaterThan(1);
  expect(examples.filter((example) => !canBeTyped(example))).toEqual([]);
  expect(
    help.split('\n').filter((line) => line.length > 80),
    'wider than 80',
  ).toEqual([]);
});

test.each([
  ['peer', '--port --host --config --format --gossip-interval --gossip-count --liveness-interval'],
  ['seed', '--port --host --config --format --decide --trust-reports --log-dir'],
  ['lab start', '--peers --for --kill-one --timing --format --web'],
  ['lab sim', '--peers --seeds'],
  ['hearsay publish', '--peer --topic'],
])('%s -h fits on one screen with its common flags, and points to --help', async (name, flags) => {
  const help = await helpText(name.split(' '), '-h');
  expect(help).toMatch(/^(.{0,80}\n){1,23}$/);
  expect(flagsOf(help)).toEqual(expect.arrayContaining(flags.split(' ')));
  expect(help).toContain(`${name} --help`);
});

test.each([
  ['peer', ['Network', 'Neighbors', 'Gossip', 'Liveness', 'Logging']],
  ['seed', ['Network', 'Peer list', 'Logging']],
])('%s --help lists the flags of the assignment before those for services', async (name, first) => {
  const headings = (await helpText([name])).match(/^\S.*(?=:$)/gm);
  expect(headings?.slice(0, first.length)).toEqual(first);
});
