/** The commands `peer` and `hearsay mesh` as people type them, each test in a folder of its own. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program } from '../kit/programs.js';

function start(folder: string, line: string, variables: NodeJS.ProcessEnv = {}) {
  return new Program([...commands.hearsay, ...line.split(' ')], {
    cwd: folder,
    variables: { HEARSAY_CONTROL_DIR: join(folder, 'control'), ...variables },
  });
}

function logOf(folder: string, port: number): string {
  const path = join(folder, `logs/peerlog_${port}.txt`);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/** Starts two members with the usual options, and waits until each has pinged the other. */
async function startPair(folder: string, command: string, moreForSecond = '') {
  const ports = [await freePort(), await freePort()] as const;
  const first = start(folder, `${command} --period 5 --port ${ports[0]}`);
  await first.printed('peer-started', 'output');
  const connect = `--connect 127.0.0.1:${ports[0]}${moreForSecond}`;
  const second = start(folder, `${command} --period 3 --port ${ports[1]} ${connect}`);
  await first.printed(`ping neighbor=127.0.0.1:${ports[1]} ms=`, 'output');
  await second.printed(`ping neighbor=127.0.0.1:${ports[0]} ms=`, 'output');
  return { first, second, ports };
}

describe('the usual commands of the mesh', () => {
  test('connect in an empty folder, and say that there are no seeds', async () => {
    const { first } = await startPair(scratchFolder(), 'peer');
    expect(first.output).toContain('starts a network without seeds');
  });

  test('connect beside a config.txt, whose seeds the first peer still uses', async () => {
    const folder = scratchFolder();
    const seed = `127.0.0.1:${await freePort()}`;
    writeFileSync(join(folder, 'config.txt'), seed);
    const { first } = await startPair(folder, 'peer');
    expect(first.output).toContain(`seed-lost seed=${seed}`);
  });

  test.each([
    ['peer', {}],
    ['peer --period 5 --config config.txt', {}],
    ['peer --period 5 --config=config.txt', {}],
    ['peer --period 5', { HEARSAY_CONFIG: 'config.txt' }],
  ])('a missing config.txt is still an error for: %s %j', async (line, variables) => {
    const peer = start(scratchFolder(), line, variables);
    expect(await peer.ended).toBe(2);
    expect(peer.output).toContain('create one with the IP:port of each seed');
  });
});

describe('hearsay mesh', () => {
  test('forms an encrypted mesh, with the key that it is given', async () => {
    const folder = scratchFolder();
    const keygen = start(folder, 'peer keygen');
    await keygen.ended;
    const [fingerprint] = /([A-Z2-7]{4}-){12}[A-Z2-7]{4}/.exec(keygen.output) ?? [];
    const { second } = await startPair(folder, 'mesh', ' --key peer.key --cert peer.crt');
    expect(second.output).toContain(`transport=tls fingerprint=${fingerprint} overlay=mesh`);
    expect(second.output).toContain('livenessIntervalMs=3000');
  });

  test('with --quiet prints nothing, and with --known-peers rejoins without --connect', async () => {
    const folder = scratchFolder();
    await start(folder, 'peer keygen').ended;
    const [one, other] = [await freePort(), await freePort()];
    await start(folder, `mesh --port ${one}`).printed('peer-started');
    const files = '--key peer.key --cert peer.crt --known-peers known';
    const member = `mesh --host 127.0.0.1 --port ${other} ${files}`;
    const joined = ` neighbor neighbor=127.0.0.1:${one} `;
    const quiet = start(folder, `${member} --connect ${one} --quiet`);
    await expect.poll(() => logOf(folder, other)).toContain(joined);
    await quiet.end();
    expect(quiet.output).toBe('');
    expect(readFileSync(join(folder, 'known'), 'utf8')).toContain(`127.0.0.1:${one}`);
    await start(folder, member).printed(joined);
  });

  test('listens on the IP of --host', async () => {
    // No machine has this address, so the error shows it.
    await start(scratchFolder(), 'mesh --host 192.0.2.7').printed('192.0.2.7:8080', 'output');
  });

  test('has eight options, a period of 5 s and port 8080', async () => {
    const help = start(scratchFolder(), 'mesh --help');
    await help.ended;
    const flags = help.output.match(/(?<=^ {2})--[a-z-]+(?= <)/gm);
    expect(flags).toEqual('--period --port --host --connect --key --cert --known-peers'.split(' '));
    expect(help.output).toContain('  --quiet ');
    // No machine has this address, so the error names the default port without taking it.
    const atDefault = start(scratchFolder(), 'mesh', { HEARSAY_HOST: '192.0.2.1' });
    await atDefault.printed('192.0.2.1:8080', 'output');
    await start(scratchFolder(), `mesh --port ${await freePort()}`).printed(
      'livenessIntervalMs=5000',
      'output',
    );
  });
});

test('A10, A14: the log of a killed peer has its liveness messages and its message list', async () => {
  const folder = scratchFolder();
  const { first, ports } = await startPair(folder, 'peer', ' --log-liveness off');
  const row = / ml-entry .*:GOSSIP1 sentTo=\S+ row=\d/;
  for (const port of ports) await expect.poll(() => logOf(folder, port)).toMatch(row);
  await first.end('SIGKILL');
  const log = logOf(folder, ports[0]);
  for (const way of ['sent', 'received'])
    for (const kind of ['Request', 'Reply'])
      expect(log).toContain(` liveness-${way} message="Liveness ${kind}:`);
  expect(first.output).not.toMatch(/Liveness Re|ml-entry/);
  expect(logOf(folder, ports[1])).not.toContain('Liveness Re');
});
