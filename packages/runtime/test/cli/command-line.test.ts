import { homedir } from 'node:os';
import { file, flag, list, option, port, time, unset } from '@hearsay/common/options/builders';
import { afterEach, describe, expect, expectTypeOf, test, vi } from 'vitest';
import { type CommandLine, readCommandLine } from '../../src/cli/command-line.js';
import { typedCommand } from '../../src/process/typed-command.js';
import { version } from '../../src/version.js';

const program = {
  name: 'peer',
  summary: 'Runs one peer.',
  commands: { keygen: 'makes a key' },
  examples: {
    peer: 'start a peer on a free port',
    'peer --gossip-interval 1s': 'gossip every second',
  },
  options: {
    port: port('--port N', unset('a free one'), { heading: 'Network:', help: 'port to listen on' }),
    gossipIntervalMs: time('--gossip-interval DURATION', '5s', ['100ms', '1h'], {
      help: 'time between two messages',
    }),
    logDir: file('--log-dir DIR', 'logs', { help: 'where the log file goes' }),
    quiet: flag('--quiet', { help: 'print nothing' }),
  },
};

function read(...args: string[]): CommandLine<typeof program.options> {
  return readCommandLine(program, args);
}

function errorOutput(...args: string[]): string {
  const line = read(...args);
  if (line.kind !== 'exit') throw new Error('it was taken');
  expect(line.code).toBe(2);
  expect(line.stdout).toBe('');
  return line.stderr;
}

afterEach(() => {
  vi.unstubAllEnvs();
});

describe('settings', () => {
  test('have typed defaults without flags and variables', () => {
    const line = read();
    if (line.kind !== 'run') throw new Error(line.stderr);
    expect(line.values).toEqual({
      port: undefined,
      gossipIntervalMs: 5_000,
      logDir: 'logs',
      quiet: false,
    });
    expectTypeOf(line.values.port).toEqualTypeOf<number | undefined>();
    expectTypeOf(line.values.gossipIntervalMs).toEqualTypeOf<number>();
    expectTypeOf(line.values.quiet).toEqualTypeOf<boolean>();
  });

  test('prefer a flag to its variable, and a variable to the default', () => {
    vi.stubEnv('HEARSAY_GOSSIP_INTERVAL', '2s');
    vi.stubEnv('HEARSAY_PORT', '6001');
    expect(read('--port', '6002')).toEqual({
      kind: 'run',
      setByUser: ['port', 'gossipIntervalMs'],
      values: { port: 6_002, gossipIntervalMs: 2_000, logDir: 'logs', quiet: false },
      args: [],
      stderr: '',
    });
    expect(read('--gossip-interval=1m')).toMatchObject({ values: { gossipIntervalMs: 60_000 } });
  });

  test.each([
    ['1', true],
    ['true', true],
    ['0', false],
    ['false', false],
  ])('a switch reads %j from its variable as %s', (text, value) => {
    vi.stubEnv('HEARSAY_QUIET', text);
    expect(read()).toMatchObject({ values: { quiet: value } });
    expect(read('--quiet')).toMatchObject({ values: { quiet: true } });
  });
});

test('a list can be given in parts, which replace its default and its variable', () => {
  const parse = (text: string) => ({ ok: true, value: text.split(',').map(Number) }) as const;
  const ports = { ...list('--ports LIST', '1', parse, { help: 'some ports' }), fallback: [1] };
  const valuesOf = (...args: string[]) => readCommandLine({ ...program, options: { ports } }, args);
  expect(valuesOf()).toMatchObject({ values: { ports: [1] } });
  vi.stubEnv('HEARSAY_PORTS', '7,8');
  expect(valuesOf()).toMatchObject({ values: { ports: [7, 8] } });
  const parts = valuesOf('--ports', '2,3', '--ports', '4');
  expect(parts).toMatchObject({ values: { ports: [2, 3, 4] } });
  expect(parts.stderr).toContain("peer: --ports replaces '7,8' of HEARSAY_PORTS");
  expect(valuesOf('--ports', '7,8', '--ports', '4').stderr).toBe('');
});

test('of several values for one setting the last counts, and a warning names the others', () => {
  vi.stubEnv('HEARSAY_PORT', '9');
  expect(read('--port', '1', '--port', '1')).toMatchObject({ values: { port: 1 }, stderr: '' });
  expect(read('--port', '1', '--port', '2', '--port=3', '--port', '1')).toMatchObject({
    values: { port: 1 },
    stderr: "peer: --port takes one value, so '1' replaces '2' and '3': give it only once\n",
  });
});

test('two values that are pairs, such as ranges, are not joined into one list', () => {
  const parse = (text: string) => ({ ok: true, value: text.split('..') }) as const;
  const options = { range: option('--range A..B', unset('all'), parse, { help: 'a range' }) };
  const line = readCommandLine({ ...program, options }, ['--range', '1..2', '--range', '3..4']);
  expect(line).toMatchObject({
    values: { range: ['3', '4'] },
    stderr: expect.stringContaining('replaces'),
  });
});

test.each([
  [['keygn', '--peer', '6001'], "peer: unknown command 'keygn'\nDid you mean hearsay peer keygen?"],
  [['--peer', '6001', 'keygen'], 'The command comes first: hearsay peer keygen --peer …'],
])('of the words %j, the first mistake is reported', (words, text) => {
  const line = readCommandLine({ ...program, options: {} }, words);
  expect(line).toMatchObject({ code: 2, stderr: expect.stringContaining(text) });
});

test('an empty variable is ignored', () => {
  for (const name of ['PORT', 'GOSSIP_INTERVAL', 'QUIET']) vi.stubEnv(`HEARSAY_${name}`, '');
  expect(read()).toEqual({
    kind: 'run',
    setByUser: [],
    values: { port: undefined, gossipIntervalMs: 5_000, logDir: 'logs', quiet: false },
    args: [],
    stderr: '',
  });
});

describe('a mistake is reported on stderr with exit code 2', () => {
  test('a mistyped flag is reported with the right one and its value', () => {
    expect(errorOutput('--prot', '6001')).toBe(
      "peer: unknown option '--prot'\nDid you mean --port 6001?\n" +
        `(examples and all options: ${typedCommand('peer')} --help)\n`,
    );
  });

  test.each([
    ['a value without its flag', ['6001'], '--port 6001'],
    ['a flag without its dashes', ['port', '6001'], '--port 6001'],
    ['a long dash', ['–port', '6001'], '--port 6001'],
    ['a long dash and =', ['—port=6001'], '--port 6001'],
    ['curly quotes', ['“--port”', '6001'], '--port 6001'],
    ['curly quotes around a value', ['--port', '“6001”'], '--port 6001'],
    ['a space that does not break', ['--port\u00a06001'], '--port 6001'],
    ['such a space behind a value', ['--port', '6001\u00a0'], '--port 6001'],
    ['a character without width', ['--port\u200b', '6001'], '--port 6001'],
    ['one dash', ['-port', '6001'], '--port 6001'],
    ['a time with a space', ['--gossip-interval', '5', 'sec'], '--gossip-interval 5s'],
    ['a long unit', ['--gossip-interval', '5 seconds'], '--gossip-interval 5s'],
    ['a port with a zero before it', ['--port', '06001'], '--port 6001'],
    ['a port in wide digits', ['--port', '６００１'], '--port 6001'],
    ['a home that the shell has left', ['--log-dir=~/logs'], `--log-dir ${homedir()}/logs`],
    ['a port behind a folder', ['--log-dir', './logs', '6001'], '--port 6001'],
    ['capitals in a folder at home', ['--log-dir=~/My-Logs'], `--log-dir ${homedir()}/My-Logs`],
    [
      'a command behind an option',
      ['--port', '6001', 'keygen', '--key', 'a'],
      'hearsay peer keygen',
    ],
    ['a folder with a space', ['--log-dir', './my', 'logs'], '--log-dir "./my logs"'],
    ['capitals and underscores', ['--Gossip_Interval', '5s'], '--gossip-interval 5s'],
    ['the beginning of a flag', ['--gossip-int', '5s'], '--gossip-interval 5s'],
    ['the beginning of a switch', ['--qui', '--port', '6001'], '--quiet'],
    ['a letter', ['-p', '6001'], '--port 6001'],
    ['a word for help', ['help'], '--help'],
    ['a command that is misspelt', ['keygn'], 'hearsay peer keygen'],
    ['a command behind a flag', ['--quiet', 'keygen'], 'hearsay peer keygen'],
  ])('%s is answered with a suggestion', (_, args, suggestion) => {
    expect(errorOutput(...args)).toContain(`\nDid you mean ${suggestion}?\n`);
  });

  test('a flag is not the value of the previous flag', () => {
    expect(errorOutput('--log-dir', '--quiet')).toContain('--log-dir needs a DIR before --quiet.');
  });

  test('control characters in arguments are escaped', () => {
    expect(errorOutput('--port', '\u001b[2J6001')).toContain("'\\u{1b}[2J6001' is invalid");
  });

  test.each([[['--xyz']], [['hello']], [['--no-quiet']], [['--port', '70000']]])(
    '%j has no suggestion',
    (args) => {
      expect(errorOutput(...args)).not.toContain('Did you mean');
    },
  );

  test('a value out of range is reported with its flag, the range and an example', () => {
    expect(errorOutput('--gossip-interval', '1ms')).toContain(
      "peer: option '--gossip-interval <DURATION>' argument '1ms' is invalid. " +
        'Use a duration from 100ms to 1h, like 5s.',
    );
    expect(errorOutput('--port', '-1')).toContain("'-1' is invalid. Use a port from 1 to 65535");
  });

  test('a value out of range in a variable is reported with the variable', () => {
    vi.stubEnv('HEARSAY_PORT', '70000');
    expect(errorOutput()).toContain("value '70000' from env 'HEARSAY_PORT' is invalid. Use a port");
    vi.stubEnv('HEARSAY_PORT', '6001');
    vi.stubEnv('HEARSAY_QUIET', 'maybe');
    expect(errorOutput()).toContain(
      "value 'maybe' from env 'HEARSAY_QUIET' is invalid. Use 1 or 0.",
    );
  });

  test('a flag without its value and an unexpected argument are mistakes', () => {
    expect(errorOutput('--port')).toContain('peer: --port needs a value: --port <N>');
    expect(errorOutput('hello')).toContain("peer: unexpected argument 'hello'\n");
  });
});

describe('positional arguments', () => {
  const args = { usage: 'FILE...', help: 'what to read' };

  test('are returned in order, wherever the flags are', () => {
    const line = readCommandLine({ ...program, args }, ['a', '--quiet', 'b']);
    expect(line).toMatchObject({ kind: 'run', args: ['a', 'b'], values: { quiet: true } });
  });

  test('that are required and missing are reported with their description', () => {
    const line = readCommandLine({ ...program, args }, ['--quiet']);
    expect(line).toMatchObject({ kind: 'exit', code: 2 });
    expect(line.kind === 'exit' && line.stderr).toContain('peer: FILE is missing: what to read');
    const help = readCommandLine({ ...program, args }, ['--help']);
    expect(help.kind === 'exit' && help.stdout).toContain(
      'Usage: hearsay peer [options] <FILE...>',
    );
  });

  test('a flag with a typographic dash is not accepted as one', () => {
    const line = readCommandLine({ ...program, args }, ['–port', '6001', 'a']);
    expect(line).toMatchObject({ stderr: expect.stringContaining('Did you mean --port 6001?') });
  });

  test('a second one is a mistake if only one is allowed', () => {
    const one = { ...args, usage: 'FILE' };
    expect(readCommandLine({ ...program, args: one }, ['my', 'notes'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('Did you mean "my notes"?'),
    });
    expect(readCommandLine({ ...program, args: one }, ['my', 'notes.txt'])).toMatchObject({
      stderr: expect.stringContaining('Did you mean "my notes.txt" or --log-dir notes.txt?'),
    });
  });
});

describe('help', () => {
  test('--help shows flags with defaults, then examples', () => {
    const line = read('--help');
    if (line.kind !== 'exit') throw new Error('it ran');
    expect(line).toMatchObject({ code: 0, stderr: '' });
    expect(line.stdout).toContain(`\nExamples:\n  ${typedCommand('peer')}`);
    const oneLine = line.stdout.replace(/\s+/g, ' ');
    expect(oneLine).toContain('time between two messages (default: 5s)');
    expect(oneLine).toContain('Network: --port <N> port to listen on (default: a free one)');
    expect(oneLine).toContain('HEARSAY_PORT for --port');
    expect(oneLine).not.toContain('5000');
  });

  test('works even if a variable is invalid', () => {
    vi.stubEnv('HEARSAY_PORT', 'many');
    expect(read('--help')).toMatchObject({ code: 0, stderr: '' });
  });

  test('lists subcommands with their description', () => {
    expect(read('--help')).toMatchObject({
      stdout: expect.stringMatching(/ keygen +makes a key\n/),
    });
  });

  test('the version is printed alone', () => {
    expect(read('--version')).toEqual({
      kind: 'exit',
      code: 0,
      stdout: `${version}\n`,
      stderr: '',
    });
  });
});
