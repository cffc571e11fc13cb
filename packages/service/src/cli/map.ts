/** The commands of `hearsay map`, which read and change the shared maps through a running peer. */

import { file, flag, unset } from '@hearsay/common/options/builders';
import { attempt } from '@hearsay/common/result';
import { bytesText } from '@hearsay/common/sizes';
import { type Cli, printHelpOrError } from '@hearsay/runtime/cli/command';
import { clip, printable, widthOf } from '@hearsay/runtime/cli/printable';
import { base64Of, type JsonChange, valueText } from '../control/protocol.js';
import { SERVICE_LIMITS } from '../limits.js';
import { ControlError } from './control-client.js';
import {
  controlCommand,
  exitCodes,
  pauseWhileOutputIsFull,
  succeedOnInterrupt,
} from './control-command.js';
import { readBytes } from './publish.js';

const mapAndKey = { usage: 'MAP KEY', help: 'name of the map, and the key' };

const get = controlCommand(
  {
    name: 'hearsay map get',
    summary: 'Prints the value of a key: a text or bytes as they are, and all else as JSON.',
    incomplete: 'the map has no such key',
    examples: {
      'hearsay map get flags new-checkout': 'one value',
      'hearsay map get flags new-checkout --json': 'with its author',
    },
    args: mapAndKey,
    options: {},
  },
  async ({ json }, { cli, connect, tell }) => {
    const [map, key] = cli.args;
    const [entry]: JsonChange[] = await (await connect()).request('mapList', { map, key });
    if (entry === undefined) tell(`${map} has no key '${key}': see "hearsay map list ${map}"`);
    else if (json) cli.printJson(entry);
    else if (process.stdout.isTTY) cli.print(shown(entry, valueText).split('\n').map(printable));
    else if (entry.base64 === undefined) cli.print([valueText(entry.value)]);
    else process.stdout.write(Buffer.from(entry.base64, 'base64'));
    return entry === undefined ? exitCodes.incomplete : exitCodes.done;
  },
);

const set = controlCommand(
  {
    name: 'hearsay map set',
    summary: 'Sets a key. The value is read as JSON if it is JSON, and otherwise as a text.',
    acts: true,
    examples: {
      'hearsay map set flags new-checkout true': 'a JSON value',
      'hearsay map set config logo --file logo.png': 'bytes',
    },
    args: { usage: 'MAP KEY [VALUE]', help: 'name of the map, the key and its value' },
    options: {
      isText: flag('--text', { help: 'take the value as a text, even if it looks like JSON' }),
      path: file('--file FILE', unset('none'), { help: 'file whose bytes are the value, or -' }),
      ephemeral: flag('--ephemeral', { help: 'remove the entry when the peer leaves or dies' }),
    },
  },
  async ({ isText, path, ephemeral }, { cli, connect }) => {
    const [map, key, text] = cli.args;
    if ((text === undefined) === (path === undefined))
      throw new ControlError('INVALID_OPTION', 'give one value: after the key, or as --file FILE');
    const content =
      text === undefined
        ? { base64: await readFile(path as string) }
        : { value: isText ? text : readValue(text) };
    const params = { map, key, ephemeral, ...content };
    const [entry]: JsonChange[] = await (await connect()).request('mapSet', params);
    cli.printJson(entry ?? { map, key, deleted: true });
    return exitCodes.done;
  },
);

const remove = controlCommand(
  {
    name: 'hearsay map delete',
    summary: 'Deletes a key, if it exists.',
    incomplete: 'the key stays, since another member holds it',
    acts: true,
    examples: {
      'hearsay map delete flags new-checkout': 'at all members',
      'hearsay map delete online ann --peer web-1': 'an ephemeral entry, at its holder',
    },
    args: mapAndKey,
    options: {},
  },
  async (_, { cli, connect, tell }) => {
    const [map, key] = cli.args;
    const [rest]: JsonChange[] = await (await connect()).request('mapDelete', { map, key });
    cli.printJson(rest ?? { map, key, deleted: true });
    if (!rest?.ephemeral) return exitCodes.done;
    tell(`the key stays, since ${rest.author} holds it as ephemeral: delete it at that member`);
    return exitCodes.incomplete;
  },
);

const list = controlCommand(
  {
    name: 'hearsay map list',
    summary: 'Prints the keys and values of a map, or all maps with their numbers of keys.',
    examples: { 'hearsay map list': 'all maps', 'hearsay map list flags': 'the entries of one' },
    args: { usage: '[MAP]', help: 'name of the map' },
    options: {},
  },
  async ({ json }, { cli, connect, tell }) => {
    const [map] = cli.args;
    type Row = JsonChange | { map: string; size: number };
    const rows: Row[] = await (await connect()).request('mapList', { map });
    const cellsOf = (row: Row) =>
      'size' in row ? [row.map, `${row.size}`] : [row.key, shown(row)];
    if (rows.length === 0) tell(map === undefined ? 'no map has a key' : `${map} has no keys`);
    else if (json) for (const row of rows) cli.printJson(row);
    else printPairs(cli, [map ? ['KEY', 'VALUE'] : ['MAP', 'KEYS'], ...rows.map(cellsOf)]);
    return exitCodes.done;
  },
);

const watch = controlCommand(
  {
    name: 'hearsay map watch',
    summary: 'Prints the entries of a map, and then each change, until Ctrl-C.',
    examples: {
      'hearsay map watch flags': 'for a person',
      'hearsay map watch flags --json': 'for a program',
    },
    args: { usage: 'MAP', help: 'name of the map' },
    options: {},
  },
  async ({ json }, { cli, connect, tell }) => {
    const client = await connect();
    succeedOnInterrupt();
    await client.watchMap(cli.args[0] as string, (change) => {
      const what = change.deleted ? 'is gone' : `= ${shown(change)}`;
      if (json) cli.printJson(change);
      else cli.print([printable(`${change.key} ${what} (${change.author})`)]);
      pauseWhileOutputIsFull(client);
    });
    tell(`watching ${cli.args[0]} at ${client.address}; Ctrl-C ends it`);
    throw await client.closed;
  },
);

const commands = new Map(Object.entries({ get, set, delete: remove, list, watch }));

const program = {
  name: 'hearsay map',
  summary: 'Reads and changes the maps that all members share, through a running peer.',
  examples: {
    'hearsay map set flags new-checkout true': 'at all members',
    'hearsay map list flags': 'all flags',
  },
  commands: {
    get: 'prints the value of a key',
    set: 'sets a key',
    delete: 'deletes a key',
    list: 'prints the entries of a map, or all maps',
    watch: 'prints the entries of a map, and each change',
  },
  options: {},
};

export const map = {
  run: async (words: readonly string[]) =>
    commands.get(words[0] ?? '')?.run(words.slice(1)) ?? printHelpOrError(program, words),
};

async function readFile(path: string): Promise<string> {
  const bytes = await readBytes(path, SERVICE_LIMITS.mapValueBytesMax);
  if (bytes !== undefined) return base64Of(bytes);
  const limit = `a value may have ${bytesText(SERVICE_LIMITS.mapValueBytesMax)}`;
  throw new ControlError('INVALID_ENTRY', `the file is too large; ${limit}: use several keys`);
}

/** A version such as 1.10 or a long ID would change as a number, so the user must decide. */
function readValue(text: string): unknown {
  const value: unknown = attempt(() => JSON.parse(text));
  const isChanged = typeof value === 'number' && String(value) !== text.trim();
  if (value !== undefined && !isChanged) return value;
  if (value === undefined && !/^\s*[[{]/.test(text)) return text;
  const problem = isChanged
    ? `as a number, the value would become ${value}: write that`
    : 'the value begins like JSON, but is not valid: check the quotes of your shell';
  throw new ControlError('INVALID_ENTRY', `${problem}, or add --text`);
}

function shown({ value, base64 }: JsonChange, textOf: typeof valueText = JSON.stringify): string {
  if (base64 === undefined) return textOf(value);
  return `(${bytesText(Buffer.byteLength(base64, 'base64'))})`;
}

function printPairs(cli: Cli, rows: readonly string[][]): void {
  const { columns, colors } = cli.style;
  const cells = rows.map((row) => row.map(printable));
  const widest = cells.reduce((most, [key = '']) => Math.max(most, widthOf(key)), 0);
  const [title = '', ...lines] = cells.map(([key = '', value]) => {
    const line = `${key}${' '.repeat(Math.max(0, Math.min(widest, 40) - widthOf(key)))}  ${value}`;
    return cli.out.isTTY ? clip(line, columns) : line;
  });
  cli.print([colors.bold(title), ...lines]);
}
