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
  ['peer', ['-c'], '--config or --connect or --cert'],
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

function type(line: string) {
  const [program, ...words] = line.split(' ');
  return runToEnd([...commands[program as 'hearsay' | 'lab' | 'seed' | 'peer'], ...words]);
}

test.each([
  ...['start', 'seed', 'peer get', 'lab start', 'lab run', 'course test'].map(
    (one) => `hearsay ${one}`,
  ),
  ...['seed', 'peer get', 'lab start'],
])('the usage line, the examples and the hint of %s name it as it was typed', async (typed) => {
  for (const flag of ['-h', '--help']) {
    const help = (await type(`${typed} ${flag}`)).stdout.replaceAll('npx --no-install ', '');
    expect(help).toMatch(new RegExp(`^Usage: ${typed} .*\nExamples?:\n  ${typed}\\s`, 's'));
  }
  const { stderr } = await type(`${typed} --nope`);
  expect(stderr).toMatch(new RegExp(`options: (npx --no-install )?${typed} --help`));
});

test.each(['hearsay', 'lab'])('%s -h groups its commands, the assignment first', async (name) => {
  const { stdout } = await type(`${name} -h`);
  expect(stdout).toMatch(/help\n\nRun the assignment:\n {2}start /);
  expect(stdout.match(/^\w+ .*:$/gm)).toHaveLength(4);
});

test.each([
  ['peer --seeds 127.0.0.1:5001', '--config FILE'],
  ['peer --peers 6001', '--connect LIST'],
  ['hearsay mesh --seeds 8080', '--connect LIST'],
  ['hearsay members --port 6001', '--peer'],
  ['lab fuzz --seed 7', '--rng N'],
  ['peer --neighbours 6001', '--neighbors 6001'],
  ['peer --count 3', '--gossip-count 3'],
  ['peer --for 5s', undefined],
  ['peer --nohistory', undefined],
  ['hearsay mesh --advertise 127.0.0.1', undefined],
  ['lab start --port 6001', undefined],
  ['lab study --quiet', undefined],
  ['hearsay test', undefined],
])('%s gets no suggestion that means something else', async (typed, meant) => {
  const { exit, stderr } = await type(typed);
  expect(/Did you mean (.*)/.exec(stderr)?.[1]?.slice(0, meant?.length)).toBe(meant);
  expect(exit).toBe(2);
});
