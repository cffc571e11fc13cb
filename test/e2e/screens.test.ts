/** What the commands show to a person, with real processes in a real terminal. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { skipFor, whyMissing } from '../kit/missing-tools.js';
import { freePort } from '../kit/ports.js';
import { commands, Program } from '../kit/programs.js';

function inTerminal(folder: string, line: string): Program {
  const command = `exec ${commands.hearsay.map((word) => `'${word}'`).join(' ')} ${line}`;
  const variables = { HEARSAY_CONTROL_DIR: join(folder, 'control'), NO_COLOR: '1' };
  return new Program(['script', '-qfec', command, '/dev/null'], { cwd: folder, variables });
}

/** An interactive shell, in which `$SEED` starts the only seed of config.txt. */
async function shellForSeed() {
  const folder = scratchFolder();
  writeFileSync(join(folder, 'config.txt'), `127.0.0.1:${await freePort()}`);
  const variables = { SEED: commands.seed.join(' '), NO_COLOR: '1', TERM: 'dumb' };
  const command = ['script', '-qfec', 'bash --norc --noprofile -i', '/dev/null'];
  const shell = new Program(command, { cwd: folder, variables });
  const type = async (keys: string, answer: string) => {
    shell.stdout = '';
    shell.child.stdin.write(keys);
    await shell.printed(answer);
  };
  return { folder, type };
}

test("a seed's terminal answers /peers and /help, also after Ctrl-D", async (context) => {
  skipFor(context, whyMissing('script'));
  const { folder, type } = await shellForSeed();
  await type('$SEED\n', 'seed-started');
  await type('/peers\n', '0 peers listed');
  const port = await freePort();
  inTerminal(folder, `peer --port ${port}`);
  await type('', 'listed peer=');
  await type('/peers\n', `1 peer listed\r\n127.0.0.1:${port}\r\n`);
  await type('\x04/help\n', 'the Peer List of this seed');
  await type('\x03', 'stopped reason=SIGINT');
});

test('a seed in the background leaves the keys to the shell, and keeps running', async (context) => {
  skipFor(context, whyMissing('script'));
  const { folder, type } = await shellForSeed();
  // While a command runs, the next line waits in the terminal, where a reading seed would meet it.
  const expectRunning = () => type('$SEED --version\njobs\n', 'Running');
  await type('$SEED &\n', 'seed-started');
  await expectRunning();
  await type('fg\n/peers\n', '0 peers listed');
  await type('\x1a', 'Stopped');
  await type('bg\n', '$SEED &');
  inTerminal(folder, `peer --port ${await freePort()}`);
  await type('', 'listed peer=');
  await expectRunning();
  await type('kill %1\n', 'stopped reason=SIGTERM');
});

test('a mesh member shows its own pings and those of its neighbor', async (context) => {
  skipFor(context, whyMissing('script'));
  const folder = scratchFolder();
  const [one, other] = [await freePort(), await freePort()];
  const first = inTerminal(folder, `mesh --port ${one}`);
  await first.printed('peer-started');
  inTerminal(folder, `mesh --port ${other} --connect ${one}`);
  await first.printed(`ping from 127.0.0.1:${other}`);
  await first.printed(`ping to 127.0.0.1:${other} answered in`);
});

test.for(['all', 'operator'])(
  'a peer with --log-events %s advises starting a seed once its seed has ended',
  async (events, context) => {
    skipFor(context, whyMissing('script'));
    const folder = scratchFolder();
    const port = await freePort();
    writeFileSync(join(folder, 'config.txt'), `127.0.0.1:${port}`);
    const seed = new Program([...commands.seed, '--port', `${port}`], { cwd: folder });
    await seed.printed('seed-started');
    const peer = inTerminal(folder, `peer --port ${await freePort()} --log-events ${events}`);
    await peer.printed('majority-reached');
    expect(peer.stdout).not.toContain('Start one');
    await seed.end();
    await peer.printed('Too few seeds answer. Start one');
  },
);
