/** How programs are started is found out by starting them. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { claimPorts } from '@hearsay/cluster/ports/run-ports';
import { afterEach, expect, test } from 'vitest';
import { findStart, type StartKeys, withOwnIps } from '../../src/adapt/find-start.js';
import { ProcessSupervisor } from '../../src/program/sandbox/process-supervisor.js';
import { readProject } from '../../src/program/submission/project-text.js';

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

async function startOf(files: Readonly<Record<string, string>>): Promise<StartKeys | string> {
  const folder = mkdtempSync(join(tmpdir(), 'start-'));
  folders.push(folder);
  const submission = join(folder, 'mine');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(submission, name)), { recursive: true });
    writeFileSync(join(submission, name), text);
    if (name.endsWith('.sh')) chmodSync(join(submission, name), 0o755);
  }
  const { ip, ports, release } = await claimPorts(4);
  const supervisor = new ProcessSupervisor();
  const found = await findStart({
    ...{ name: 'mine', submission, supervisor, folder: join(folder, 'tries') },
    files: readProject(submission),
    addresses: ports.map((port) => ({ ip, port })),
    signal: new AbortController().signal,
    onTry: () => {},
  });
  await supervisor.close();
  release();
  return found.ok ? found.value : found.error;
}

const listen = "require('net').createServer(() => {}).listen";
const config = { 'config.txt': '10.0.0.1:4000\n10.0.0.1:4001\n' };

test('options are found in the README, and prompts when they are asked', async () => {
  const asking = `
    process.stdout.write('On which port? ');
    process.stdin.once('data', (port) => ${listen}(Number(port), '127.0.0.1'));`;
  const start = await startOf({
    ...config,
    'README.md': 'Start the seeds:\n\n    node src/run.js seed 4000\n',
    'src/run.js': `if (process.argv[2] === 'seed') ${listen}(Number(process.argv[3]), '127.0.0.1');`,
    'peer.js': asking,
  });
  expect(start).toMatchObject({
    seed: { run: 'node src/run.js seed {port}' },
    peer: { run: 'node peer.js', answers: [{ after: 'On which port?', type: '{port}' }] },
  });
});

test('a port in the source is replaced, and one that differs each time is the program’s choice', async () => {
  const start = await startOf({
    ...config,
    'seed.js': `const PORT = 45671;\n${listen}(PORT, '127.0.0.1');`,
    'peer.js': `${listen}(0, '127.0.0.1');`,
  });
  expect(start).toMatchObject({
    'chooses-ports': true,
    replace: [{ in: 'seed.js', find: 'const PORT = 45671;', with: 'const PORT = {port};' }],
  });
});

test('a script builds and starts the program', async () => {
  const start = await startOf({
    ...config,
    'readme.txt': '1. ./run.sh build\n2. ./run.sh seed 4000\n3. ./run.sh peer 5000\n',
    'run.sh': '#!/bin/sh\n[ "$1" = build ] && exec cp source built.js\nexec node built.js "$2"\n',
    source: `${listen}(Number(process.argv[2]), '127.0.0.1');`,
    'seed.js': '// main listen(',
    'peer.js': '// main listen(',
  });
  expect(start).toMatchObject({ build: './run.sh build', seed: { run: './run.sh seed {port}' } });
});

test('a program that never listens is named with its last words', async () => {
  const start = await startOf({ 'seed.py': 'print("no config")\nexit(1)', 'peer.py': 'print(1)' });
  expect(start).toContain('python3 seed.py\n  ended: no config');
});

test('an IP in the source of a node becomes its own, but not one in a script that starts nodes', () => {
  const files = new Map([
    ['peer.py', `import socket\nsocket.bind(("127.0.0.1", port))\n`],
    ['all.py', `import subprocess\nsubprocess.Popen(["python3", "peer.py", "127.0.0.1"])\n`],
  ]);
  const node = { run: 'python3 peer.py {port}' };
  expect(withOwnIps({ name: 'a', seed: node, peer: node }, files).replace).toEqual([
    { in: 'peer.py', find: '127.0.0.1', with: '{ip}' },
  ]);
});
