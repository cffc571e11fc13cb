/** The commands refuse to run a service that strangers could use, or that has lost its data. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { real, secret } from '../../packages/library/test/nodes.js';
import { cleanUpLater } from '../kit/clean-up.js';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program, runToEnd } from '../kit/programs.js';

const lan = ['--profile', 'lan', '--control', 'off'];
const local = [...lan, '--host', '127.0.0.1'];

async function refusalOf(command: readonly string[], variables = {}, cwd = scratchFolder()) {
  const { exit, stdout, stderr } = await runToEnd(command, { cwd, variables });
  expect([exit, stdout]).toEqual([2, '']);
  return stderr;
}

test.each([
  [[...lan, '--connect', '192.0.2.1:7000'], 'read and change its data'],
  [['--no-seeds', '--on', 'join=true', '--host', '192.0.2.1'], 'run its handlers'],
])('a peer with %j names the risk and both remedies', async (flags, risk) => {
  expect(await refusalOf([...commands.peer, ...flags])).toMatch(
    new RegExp(`192.0.2.1.* ${risk}: close the network with --secret-file .* with --open\n$`),
  );
});

test.each([
  ['peer', 'HEARSAY_SECRET_FILE'],
  ['peer', 'HEARSAY_CA'],
  ['peer', 'HEARSAY_KEY'],
  ['peer', 'HEARSAY_REDIS_PASSWORD_FILE'],
  ['seed', 'HEARSAY_SECRET_FILE'],
] as const)('a %s refuses an empty %s', async (role, variable) => {
  expect(await refusalOf(commands[role], { [variable]: '' })).toContain(variable);
});

test('the Redis port of a closed network needs its password file, or --open', async () => {
  const [command, variables] = [
    [...commands.peer, ...local, '--redis', '0'],
    { HEARSAY_SECRET: secret },
  ];
  expect(await refusalOf(command, variables)).toMatch(/--redis-password-file, or .* --open\n$/);
  await new Program([...command, '--open'], { variables }).printed('redis-listening');
});

test('a peer that a handler starts does not lose the secret in silence', async () => {
  const start = [...commands.peer, ...local].map((word) => `"${word}"`).join(' ');
  const member = await real.createPeer({ secret, host: '127.0.0.1' });
  const flags = [...local, '--connect', member.address, '--on', `join=${start}`];
  const peer = new Program([...commands.peer, ...flags], { variables: { HEARSAY_SECRET: secret } });
  cleanUpLater(async () => void (await peer.end()));
  await peer.printed(/a handler of a closed network has started this peer.*exit code 2/s);
});

test.each<[string, (text: string) => string, number]>([
  ['is empty', () => '', 0],
  ['has a changed entry', (text) => text.replace('tea', 'rum'), 0],
  ['has a changed entry, and is that of another port', (text) => text.replace('tea', 'rum'), 1],
])('a peer does not start if its file in HEARSAY_DATA_DIR %s', async (_, damage, moves) => {
  const [dataDir, ports] = [scratchFolder(), [await freePort(), await freePort()]];
  const former = await real.createPeer({ dataDir, port: ports[0] });
  await former.map('sold').set('tea', 1_000);
  await former.close();
  const file = join(dataDir, `maps_${ports[0]}.txt`);
  const damaged = damage(readFileSync(file, 'utf8'));
  writeFileSync(file, damaged);
  const command = [...commands.peer, ...lan, '--port', `${ports[moves]}`];
  expect(await refusalOf(command, { HEARSAY_DATA_DIR: dataDir })).toContain(file);
  expect(readFileSync(file, 'utf8')).toBe(damaged);
});
