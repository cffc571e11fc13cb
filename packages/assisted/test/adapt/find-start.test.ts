/** How programs are started is found out by starting them. */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ProcessSupervisor } from '@hearsay/grader/program/sandbox/process-supervisor';
import { readProject } from '@hearsay/grader/program/submission/project-text';
import { expect, test as sequential, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { freePort } from '../../../../test/kit/ports.js';
import { findStart, type StartKeys, withOwnIps } from '../../src/adapt/find-start.js';

// The tests mostly wait for programs, and a refused start takes the longest wait.
const test = sequential.concurrent;
vi.setConfig({ testTimeout: 180_000 });

async function startOf(
  files: Readonly<Record<string, string>>,
  tried: string[] = [],
): Promise<StartKeys | string> {
  const folder = scratchFolder();
  const submission = join(folder, 'mine');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(submission, name)), { recursive: true });
    writeFileSync(join(submission, name), text);
    if (name.endsWith('.sh')) chmodSync(join(submission, name), 0o755);
  }
  const supervisor = new ProcessSupervisor();
  const found = await findStart({
    ...{ name: 'mine', submission, supervisor, folder: join(folder, 'tries') },
    files: readProject(submission),
    signal: new AbortController().signal,
    onTry: (command) => tried.push(command),
  });
  await supervisor.close();
  return found.ok ? found.value : found.error;
}

const listen = "require('net').createServer(() => {}).listen";
/** Connects to a port, and stays alive if that fails. */
const dial = (port: string): string =>
  `require('net').connect(Number(${port}), '127.0.0.1').on('error', () => {});`;
const read = (file: string): string => `require('fs').readFileSync('${file}', 'utf8')`;
const register = (file = 'config.txt'): string => dial(`/\\d{5}/.exec(${read(file)})`);
const config = { 'config.txt': '10.0.0.1:4000\n10.0.0.1:4001\n' };

test('options are found in the README, and prompts when they are asked', async () => {
  const asking = `
    process.stdout.write('On which port? ');
    process.stdin.once('data', (port) => ${listen}(Number(port), '127.0.0.1'));
    ${register()}`;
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
  const line = `const PORT = ${await freePort()};`;
  const start = await startOf({
    ...config,
    'seed.js': `${line}\n${listen}(PORT, '127.0.0.1');`,
    'peer.js': `${register()}${listen}(0, '127.0.0.1');`,
  });
  expect(start).toMatchObject({
    'chooses-ports': true,
    replace: [{ in: 'seed.js', find: line, with: 'const PORT = {port};' }],
  });
});

test('a seed whose variable lets the system choose its port is told a port', async () => {
  const start = await startOf({
    ...config,
    'seed.js': `const ownPort = 0;\n${listen}(ownPort, '127.0.0.1');`,
    'peer.js': `${register()}${listen}(0, '127.0.0.1');`,
  });
  expect(start).toMatchObject({ replace: [{ in: 'seed.js', with: 'const ownPort = {port};' }] });
});

test('a program that runs a peer for each row of a file gets one row', async () => {
  const rows = `a,${await freePort()}\nb,${await freePort()}\nc,${await freePort()}`;
  const start = await startOf({
    ...config,
    'seed.js': `${listen}(Number(process.argv[2]), '127.0.0.1');`,
    'peers.csv': `name,port\n${rows}\n`,
    'peer.js': `const rows = require('fs').readFileSync('peers.csv', 'utf8').match(/\\d+/g);
      for (const port of rows) ${listen}(Number(port), '127.0.0.1');${register()}`,
  });
  expect(start).toMatchObject({
    replace: [{ in: 'peers.csv', find: rows, with: 'a,{port}' }],
  });
});

test('a script builds and starts the program', async () => {
  const start = await startOf({
    ...config,
    'readme.txt': '1. ./run.sh build\n2. ./run.sh seed 4000\n3. ./run.sh peer 5000\n',
    'run.sh': '#!/bin/sh\n[ "$1" = build ] && exec cp source built.js\nexec node built.js "$2"\n',
    source: `${register()}${listen}(Number(process.argv[2]), '127.0.0.1');`,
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

test('beside a list of seeds in the source, only an IP outside of the list becomes its own', () => {
  const seeds = 'SEEDS = [("127.0.0.1", 5001), ("127.0.0.1", 5002)]';
  const files = new Map([
    ['peer.py', `HOST = "127.0.0.1"\n${seeds}\n`],
    ['seed.py', `${seeds}\n`],
  ]);
  const node = { run: 'python3 peer.py {port}' };
  const replace = [...files.keys()].map((file) => ({ in: file, find: seeds, with: '{seeds}' }));
  expect(withOwnIps({ name: 'a', seed: node, peer: node, replace }, files).replace).toEqual([
    ...replace,
    { in: 'peer.py', find: '127.0.0.1', with: '{ip}' },
  ]);
});

const told = `${listen}(Number(process.argv[2]), '127.0.0.1');`;
const toldPeer = { 'peer.js': told + register() };
const toldSeed = { 'seed.js': told };

test('one process runs all seeds of a JSON file, even if it opens them one by one', async () => {
  const start = await startOf({
    'peer.js': told + register('net.json'),
    'net.json':
      '{"seeds": [{"host": "10.0.0.1", "port": 4000}, {"host": "10.0.0.1", "port": 4001}]}',
    'seed.js': `require('./net.json').seeds.forEach(({ host, port }, index) =>
      setTimeout(() => ${listen}(port, host), index * 1000));`,
  });
  expect(start).toMatchObject({
    config: { templates: ['net.json'] },
    'one-process-for-all-seeds': true,
  });
});

test('a seed takes its row from 0, and a peer its port from a file', async () => {
  const setting = `"port": ${await freePort()}`;
  const start = await startOf({
    ...config,
    'seed.js': `const index = process.argv[2];
      const rows = require('fs').readFileSync('config.txt', 'utf8').split('\\n');
      ${listen}(Number(rows[index].split(':')[1]), '127.0.0.1');`,
    'peer_config.json': `{\n${setting}\n}`,
    'peer.js': `${register()}${listen}(require('./peer_config.json').port, '127.0.0.1');`,
  });
  expect(start).toMatchObject({
    seed: { run: 'node seed.js {index}' },
    replace: [{ in: 'peer_config.json', find: setting, with: '"port": {port}' }],
  });
});

test('a list of seeds in the source gets the addresses of the lab', async () => {
  const start = await startOf({
    'peer.js': `const seeds = [['10.0.0.1', 4000]];\n${told}${dial('seeds[2][1]')}`,
    'seed.js': `const seeds = [['10.0.0.1', 4000], ['10.0.0.2', 4001]];
      for (const [ip, port] of seeds) ${listen}(port, ip);`,
  });
  expect(start).toMatchObject({
    replace: ['peer.js', 'seed.js'].map((file) => ({ in: file, with: '{seeds}' })),
    'one-process-for-all-seeds': true,
  });
});

test('a missing folder is created, and each command is announced once', async () => {
  const tried: string[] = [];
  const start = await startOf(
    {
      ...toldPeer,
      'seed.js': `require('fs').writeFileSync(['kept', 'seeds', 'a'].join('/'), '');
      ${listen}(Number(process.argv[2]), '127.0.0.1');`,
    },
    tried,
  );
  expect(start).toMatchObject({ prepare: 'mkdir -p kept/seeds' });
  expect(tried).toEqual(['node seed.js {port}', 'node peer.js {port}']);
});

test('a program runs from the folder that make fills', async () => {
  const program = `require('fs').readFileSync(__dirname + '/config.txt');
    ${told}${register('run/config.txt')}`;
  const start = await startOf({
    ...config,
    Makefile: 'all:\n\tmkdir -p run\n\tcp src/*.js config.txt run\n',
    'src/seed.js': program,
    'src/peer.js': program,
  });
  expect(start).toMatchObject({
    build: 'make',
    seed: { run: 'node run/seed.js {port}' },
    config: { templates: expect.arrayContaining(['run/config.txt']) },
  });
});

test('a missing module is named first, with its remedy', async () => {
  const start = await startOf({ 'seed.py': 'import no_such\nrun()', 'peer.py': 'run()' });
  expect(String(start).split('\n')[0]).toContain('the Python module no_such is missing: install');
});

test('a seed that lets the system choose its port is told one', async () => {
  const start = await startOf({ ...toldPeer, 'seed.js': `const server =\n${listen}(0);` });
  expect(start).toMatchObject({ replace: [{ in: 'seed.js', with: `${listen}({port});` }] });
});

test('a program that asks for the number of seeds and for each port runs one seed', async () => {
  const seed = `import socket, time
count = int(input("How many seeds? "))
servers = [socket.create_server(("", int(input(f"Port {n}: ")))) for n in range(count)]
time.sleep(60)`;
  expect(await startOf({ ...toldPeer, 'seed.py': seed })).toMatchObject({
    seed: { answers: [{ type: '1' }, { after: 'Port', type: '{port}' }] },
  });
});

test.each([
  [
    'after',
    'const port = process.argv[2];\nconst seedPort = process.argv[3];',
    '{port} {seed-port}',
  ],
  [
    'before',
    'const seedPort = process.argv[2];\nconst port = process.argv[3];',
    '{seed-port} {port}',
  ],
])('a peer gets the port of its only seed %s its own', async (_, code, list) => {
  const peer = `${code}\n${listen}(Number(port));require('net').connect(Number(seedPort) + 0);`;
  const start = await startOf({ ...toldSeed, 'peer.js': peer });
  expect(start).toMatchObject({ peer: { run: `node peer.js ${list}` } });
});

test('the port of the only seed is replaced in a file that seeds and peers share', async () => {
  const start = await startOf({
    'common.js': `exports.SEED_PORT = ${await freePort()};`,
    'seed.js': `${listen}(require('./common.js').SEED_PORT);`,
    'peer.js': told + dial("require('./common.js').SEED_PORT"),
  });
  expect(start).toMatchObject({ replace: [{ with: 'exports.SEED_PORT = {seed-port};' }] });
});

test('a start with which the peers reach no seed is refused', async () => {
  const start = await startOf({
    ...toldSeed,
    'config.txt': '10.0.0.1\n10.0.0.2\n',
    'peer.js': `${listen}(0);${dial(`${await freePort()}`)}`,
  });
  expect(start).toContain("node peer.js\n  connects to none of the grader's seeds");
});

const listedPorts = [await freePort(), await freePort(), await freePort()];

test.each([
  ['a list', `const ports = [${listedPorts.join(', ')}];`, 'const ports = [{port}];'],
  [
    'a count',
    'const numPeers = 3;\nconst ports = Array.from({ length: numPeers }, () => 0);',
    'const numPeers = 1;',
  ],
])('a program that runs the peers of %s runs one', async (_, code, changed) => {
  const peer = `${code}\nfor (const port of ports) ${listen}(port);${register()}`;
  const start = await startOf({ ...config, ...toldSeed, 'peer.js': peer });
  expect(start).toMatchObject({ replace: [{ in: 'peer.js', with: changed }] });
});

test('a start that runs several peers in one process is refused', async () => {
  const peer = `for (const _ of 'abc') ${listen}(0);${register()}`;
  const start = await startOf({ ...config, ...toldSeed, 'peer.js': peer });
  expect(start).toContain('runs several peers in one process');
});

test('a launcher writes the missing list of seeds, and starts nothing', async () => {
  const launcher = `import subprocess
open("config.csv", "w").write("name,host,port\\ns0,10.0.0.1,4000\\ns1,10.0.0.1,4001\\n")
subprocess.run(["python3", "-c", "import os; os.remove('config.csv')"])`;
  const start = await startOf({
    ...toldSeed,
    'all.py': launcher,
    'peer.js': told + register('config.csv'),
  });
  expect(start).toMatchObject({
    build: expect.stringContaining('all.py'),
    config: { templates: ['config.csv'] },
  });
});

test('a missing JSON list gets the keys that the code looks up', async () => {
  const seed = `JSON.parse(${read('config.json')})['seed_nodes'][2]['tcp_port']`;
  const start = await startOf({ ...toldSeed, 'peer.js': told + dial(seed) });
  expect(start).toMatchObject({ config: { templates: ['config.json'] } });
});

test('peers that count from 0 and need a file of the earlier peers share that file', async () => {
  const start = await startOf({
    ...config,
    ...toldSeed,
    'graph.txt': '',
    'peer.js': `const id = process.argv[2];
      if (${read('graph.txt')}.length !== Number(id)) process.exit(1);
      require('fs').appendFileSync('graph.txt', 'x');
      ${listen}(0);${register()}`,
  });
  expect(start).toMatchObject({
    peer: { run: 'node peer.js {index}' },
    prepare: expect.stringContaining('ln graph.txt'),
    relayed: false,
  });
});
