/**
 * Silent connections use up the files that a node may open, and a new client still gets an answer.
 * Node raises a soft limit by itself, so the shell sets both limits.
 */
import { writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program } from '../kit/programs.js';

const timeoutMs = 30_000;
const openFiles = 256;
const silentConnections = 400;

let folder: string;
const sockets: Socket[] = [];

beforeEach(() => {
  folder = scratchFolder();
});
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** Starts a node that may open few files. */
function start(role: 'seed' | 'peer', flags: readonly string[]): Program {
  const all = ['--config', join(folder, 'config.txt'), '--log-dir', folder, '--quiet', ...flags];
  const command = `ulimit -n ${openFiles}; exec "$0" "$@"`;
  return new Program(['sh', '-c', command, ...commands[role], ...all], { input: '' });
}

/** What a caller is told that says this, within so long; undefined if it is turned away. */
function ask(port: number, text: string, withinMs: number): Promise<string | undefined> {
  const socket = connect(port, '127.0.0.1');
  sockets.push(socket);
  return new Promise((resolve) => {
    socket.on('connect', () => socket.write(text));
    socket.on('data', (chunk) => resolve(`${chunk}`));
    for (const end of ['error', 'end'] as const) socket.on(end, () => resolve(undefined));
    setTimeout(() => resolve(undefined), withinMs).unref();
  });
}

/** Asks until there is an answer. */
async function answer(port: number, text: string): Promise<string | undefined> {
  const endMs = performance.now() + timeoutMs;
  while (performance.now() < endMs) {
    const told = await ask(port, text, 2_000);
    if (told !== undefined) return told;
    await elapsed(100);
  }
  return undefined;
}

/** Connections that send nothing and never close. */
async function openSilentConnections(port: number): Promise<void> {
  for (let i = 0; i < silentConnections; i += 1) {
    const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
    sockets.push(socket);
    socket.on('error', () => {});
    socket.resume();
    await new Promise((resolve) => socket.once('connect', resolve).once('error', resolve));
  }
}

test.runIf(process.platform === 'linux')(
  'silent connections do not block a seed that may open few files',
  async () => {
    const port = await freePort();
    writeFileSync(join(folder, 'config.txt'), `127.0.0.1:${port}\n`);
    const node = start('seed', ['--port', `${port}`]);
    // Each list has only the client itself: no program listens at these addresses.
    const [first, newcomer] = [
      `127.0.0.1:${await freePort()}\n`,
      `127.0.0.1:${await freePort()}\n`,
    ];
    expect(await answer(port, first)).toBe(first);
    await openSilentConnections(port);
    expect(await answer(port, newcomer)).toBe(newcomer);
    expect(node.stderr).toMatch(/^seed: .*\b256 files\b.*\b96 connections\b.*ulimit -n.*\n$/);
  },
);

test.runIf(process.platform === 'linux')(
  'silent connections do not block a peer that may open few files',
  async () => {
    const [port, seedPort] = [await freePort(), await freePort()];
    writeFileSync(join(folder, 'config.txt'), `127.0.0.1:${seedPort}\n`);
    const node = start('peer', ['--port', `${port}`]);
    const request = 'Liveness Request:1770000000.123:127.0.0.1:6001\n';
    const reply = `Liveness Reply:1770000000.123:127.0.0.1:6001:127.0.0.1:${port}\n`;
    expect(await answer(port, request)).toBe(reply);
    await openSilentConnections(port);
    expect(await answer(port, request)).toBe(reply);
    expect(node.stderr).toMatch(/^peer: .*\b256 files\b.*\b96 connections\b.*ulimit -n.*\n$/);
  },
);
