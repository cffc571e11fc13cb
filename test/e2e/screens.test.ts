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
