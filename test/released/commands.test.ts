/** The last release's commands, flags, defaults, environment variables and npm scripts exist. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  Command,
  currentRelease,
  emptyFolder,
  files,
  read,
  readJson,
  root,
  run,
} from './harness.js';

const reworded: Record<string, string> =
  parse(read(root, 'test/released/reworded-defaults.yaml')) ?? {};

interface Flag {
  readonly short: string | undefined;
  readonly takesValue: boolean;
  readonly fallback: string | undefined;
}

/** The flags in the text of `--help`, whose descriptions may continue on further lines. */
function flagsIn(help: string): Map<string, Flag> {
  const rows = help.replace(/\n {6,}/g, ' ').matchAll(/^ {2}(?:(-\w), )?(--[\w-]+)( <)?(.*)/gm);
  return new Map(
    [...rows].map(([, short, name = '', value, meaning = '']) => {
      const fallback = /\(default: (.*?)(?:, env: \w+)?\)$/.exec(meaning)?.[1];
      return [name, { short, takesValue: value !== undefined, fallback }];
    }),
  );
}

const helps = read(files, currentRelease, 'help.txt')
  .split(/^\$ /m)
  .slice(1)
  .map((help) => ({ command: help.slice(0, help.indexOf('\n')), help }));

test('the list of the release is read whole', () => {
  for (const { command, help } of helps) {
    const rows = help.match(/^ {2}(-\w, )?--/gm) ?? [];
    expect(flagsIn(help).size, command).toBe(rows.length);
    const defaults = [...flagsIn(help).values()].filter(({ takesValue }) => takesValue);
    expect(defaults.map(({ fallback }) => fallback)).not.toContain(undefined);
  }
  expect(helps.length).toBeGreaterThanOrEqual(34);
});

test.each(helps)(
  '$command has its released flags, with the same defaults',
  async ({ command, help }) => {
    const today = flagsIn((await run(`${command} --help`, emptyFolder())).stdout);
    for (const [name, { short, takesValue, fallback }] of flagsIn(help)) {
      const words = reworded[`${command} ${name} ${fallback}`] ?? reworded[`${name} ${fallback}`];
      expect
        .soft(today.get(name), name)
        .toMatchObject({ ...(short && { short }), takesValue, fallback: words ?? fallback });
    }
  },
);

/** Other commands than `peer` have these flags without a variable, since handlers inherit them. */
const onlyForPeer = ['--tag', '--topic'];
/** `hearsay` passes these on to the commands of the same name. */
const aliases = /^hearsay (seed|peer|start|lab)$/;

test.each(helps.filter(({ command }) => !aliases.test(command)))(
  '$command reads the environment variable of each released flag',
  async ({ command, help }) => {
    const names = flagsIn(help).keys();
    const without = ['--help', '--version', ...(command === 'peer' ? [] : onlyForPeer)];
    const needed = /^Usage: .*/m.exec(help)?.[0].match(/ <\S+>/g) ?? [];
    const folder = emptyFolder();
    for (const name of names.filter((name) => !without.includes(name))) {
      const variable = `HEARSAY_${name.slice(2).replaceAll('-', '_').toUpperCase()}`;
      // No flag takes this value, so the command ends at once, and names where it came from.
      const words = command + ' missing'.repeat(needed.length);
      const started = new Command(words, folder, { [variable]: '--wrong' });
      const guard = setTimeout(() => started.end(), 30_000);
      const code = await started.exitCode;
      clearTimeout(guard);
      expect({ code, stderr: started.stderr }).toEqual({
        code: 2,
        stderr: expect.stringContaining(variable),
      });
    }
  },
);

describe('package.json of the release', () => {
  const { bin, scripts } = readJson(files, currentRelease, 'scripts.json');
  const today = readJson(root, 'package.json');

  test('its npm scripts exist, and those that start a command start the same', () => {
    expect(Object.keys(today.scripts)).toEqual(expect.arrayContaining(Object.keys(scripts)));
    const starters = Object.entries<string>(scripts).filter(([, line]) => line.startsWith('exec '));
    expect(starters.length).toBeGreaterThan(10);
    expect(today.scripts).toMatchObject(Object.fromEntries(starters));
  });

  test('its commands are at the same paths, which adapters and services name', () => {
    expect(today.bin).toMatchObject(bin);
    for (const path of Object.values<string>(today.bin))
      expect(existsSync(join(root, path)), path).toBe(true);
  });
});
