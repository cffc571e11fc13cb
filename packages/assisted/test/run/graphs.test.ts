/** Programs on a given graph: how they are started, and what is expected of them. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasProcessTable } from '@hearsay/grader/program/sandbox/process-table';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { NodeFolders } from '../../src/submission/node-folders.js';
import { outcomeOf, ScenarioRunner } from './scenario-runner.js';

const runner = new ScenarioRunner();
afterAll(() => runner.close());

/**
 * A node without connections: it regularly says that it is alive, and logs when it has heard
 * nothing for a while.
 */
const nodeScript = `
const [port, neighbors] = process.argv.slice(2);
const socket = require('node:dgram').createSocket('udp4');
const tell = (text) => {
  for (const one of neighbors.split(',')) socket.send(text, +one, '127.0.0.1');
};
const known = new Set();
const pass = (text) => {
  if (known.has(text)) return;
  known.add(text);
  tell(text);
};
let heardMs;
socket.on('message', (data) => {
  heardMs = Date.now();
  if (String(data) !== 'alive') pass(String(data));
});
process.stdin.on('data', (data) => pass('text ' + String(data).trim()));
setInterval(() => {
  tell('alive');
  if (Date.now() - heardMs < 1_500 || heardMs === undefined) return;
  heardMs = undefined;
  console.log('all are gone');
}, 100);
socket.bind(+port, '127.0.0.1');`;

const graphAdapter = {
  transport: 'udp',
  seed: undefined,
  peer: { run: 'node node.js {port} {neighbor-ports}' },
  dialect: { gossip: 'text {text}' },
  lines: { peer: { 'cut-off': 'all are gone' } },
};

test('programs without connections can log that they are cut off', async () => {
  const file = join(projectFolder, 'scenarios/graph/cut-off.yaml');
  const { network, steps } = parse(readFileSync(file, 'utf8'));
  const report = await runner.run({
    files: { 'node.js': nodeScript },
    adapter: graphAdapter,
    network,
    steps,
  });
  const { verdict, saw } = outcomeOf(report, 'cut-off-logged');
  expect(verdict, saw).toBe('pass');
});

test.runIf(hasProcessTable)('seeds accept TCP connections even if peers use UDP', async () => {
  const seed = `require('node:net').createServer().listen(+process.argv[2], '127.0.0.1');`;
  const report = await runner.run({
    files: { 'seed.js': seed },
    adapter: { transport: 'udp', 'starts-within': '5s' },
    steps: [{ start: 'seeds' }],
  });
  expect(report.events).toContainEqual(
    expect.objectContaining({ kind: 'listening', node: 'seed 1' }),
  );
});

test('neighbors cannot be written into a program that all nodes share', async () => {
  const submission = join(runner.folder, 'shared');
  mkdirSync(submission);
  writeFileSync(join(submission, 'node.js'), 'const neighbors = [5010];');
  const adapter = adapterSchema.parse({
    name: 'shared',
    folder: 'shared',
    peer: { run: 'node node.js {port}' },
    replace: [{ in: 'node.js', find: '5010', with: '{neighbor-ports}' }],
    dialect: {},
  });
  const nodeFolders = new NodeFolders({
    adapter,
    submission,
    folder: join(runner.folder, 'homes'),
    supervisor: runner.supervisor,
  });
  const values = { ip: '127.0.0.1', port: '5000', 'neighbor-ports': '5020,5030' };
  const prepared = nodeFolders.prepare({ name: 'peer 1', values, seeds: async () => [] });
  await expect(prepared).rejects.toThrow('{neighbor-ports} has no value here');
});
