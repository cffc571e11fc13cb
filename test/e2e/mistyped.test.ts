/** What the programs answer to words that are not quite right, as they are started by a user. */
import { expect, test } from 'vitest';
import { commands, Program, runToEnd } from '../kit/programs.js';

/** Runs a program to its end. */
function run(program: 'seed' | 'peer' | 'lab', ...words: string[]) {
  const variables = { HEARSAY_PORT: '', HEARSAY_QUIET: '', HEARSAY_RNG: '' };
  return runToEnd([...commands[program], ...words], { variables });
}

test.each([
  ['seed', ['5001'], '--port 5001'],
  ['seed', ['–port', '5001'], '--port 5001'],
  ['peer', ['6001'], '--port 6001'],
  ['peer', ['127.0.0.1:6001'], '--connect 127.0.0.1:6001'],
  ['peer', ['-c'], '--config or --cert or --connect'],
  ['peer', ['on'], '--indirect-probes on'],
  ['peer', ['--tags', 'role=web'], '--tag role=web'],
  ['peer', ['--on', 'dead=./restart.sh', 'now'], '--on "dead=./restart.sh now"'],
  ['peer', ['keygn'], 'peer keygen'],
  ['peer', ['keygen', '-days', '30'], '--days 30'],
  ['peer', ['search', 'notes.txt', '127.0.0.1:6001'], '--connect 127.0.0.1:6001'],
  ['peer', ['get', '–connect', '6001', 'notes.txt'], '--connect 6001'],
  ['lab', ['strat'], 'lab start'],
  ['lab', ['–help'], '--help'],
  ['lab', ['start', '3s'], '--for 3s'],
  ['lab', ['run', '“--adapter”', 'my.yaml', 'scenarios'], '--adapter my.yaml'],
] as const)('%s %j is answered with what was meant', async (program, words, meant) => {
  const { exit, stdout, stderr } = await run(program, ...words);
  expect(stderr).toContain(`\nDid you mean ${meant}?\n`);
  expect({ exit, stdout }).toEqual({ exit: 2, stdout: '' });
});

test('lab help soak is lab soak --help, and lab alone lists its commands with exit code 2', async () => {
  const help = await run('lab', 'soak', '--help');
  expect(help).toMatchObject({ exit: 0, stdout: expect.stringContaining('Usage: lab soak') });
  expect((await run('lab', 'help', 'soak')).stdout).toBe(help.stdout);
  expect(await run('lab')).toMatchObject({ exit: 2, stderr: expect.stringMatching(/\n {2}soak /) });
});

test.each([
  ['hearsay members --help', 0],
  ['hearsay members --nope', 2],
  ['lab strat', 2],
] as const)('%s exits with %i even if its reader has gone', async (typed, code) => {
  const [program, ...words] = typed.split(' ');
  const { child, ended } = new Program([...commands[program as 'hearsay' | 'lab'], ...words]);
  child.stdout.destroy();
  child.stderr.destroy();
  expect(await ended).toBe(code);
});
