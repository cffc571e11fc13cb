/** The reference program for file sharing passes, and each of its mutants is found. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { afterAll, expect, test } from 'vitest';
import { loadAdapter } from '../../../src/adapters/load-adapter.js';
import { ScenarioRunner } from '../../run/scenario-runner.js';

const folder = join(projectFolder, 'packages/lab/reference-files');
const program = readFileSync(join(folder, 'node.py'), 'utf8');
const runner = new ScenarioRunner();
afterAll(() => runner.close());

/** The verdicts for a program in a network in which every node is asked everything. */
async function verdictsOf(node: string): Promise<Record<string, string>> {
  const adapter = loadAdapter(join(folder, 'adapter.yaml'));
  if (!adapter.ok) throw new Error(JSON.stringify(adapter.error));
  const { peer, transport } = adapter.value;
  const report = await runner.run({
    files: { 'node.py': node },
    adapter: { seed: undefined, transport, peer },
    network: {
      peers: 3,
      files: [
        { name: 'notes.txt', bytes: 2_000, at: 'peer 3' },
        { name: '../secret.txt', bytes: 10, at: 'peer 3' },
      ],
    },
    steps: [
      { start: 'everything', knowing: 'peer 1' },
      { wait: '500ms' },
      { expect: 'searches-pass-once' },
      { expect: 'only-shared-files-given' },
      { send: 'getfile', file: '../secret.txt', to: 'peer 3', by: 'guest 2' },
      { send: 'ping' },
      { send: 'getpeerlist', count: 2 },
      { send: 'search', file: 'notes.txt', to: 'peers 1-2' },
      { send: 'search', file: 'nowhere.txt', to: 'peer 1', by: 'guest 2' },
      { fetch: 'notes.txt', at: 'peer 2' },
      { expect: 'pings-answered', within: '3s' },
      { expect: 'peers-listed', within: '3s' },
      { expect: 'holder-found', about: 'peers 2-3', within: '3s' },
      { expect: 'file-arrives', about: 'peer 2', within: '3s' },
    ],
  });
  return Object.fromEntries(report.outcomes.map(({ name, verdict }) => [name, verdict]));
}

const allPass = {
  'searches-pass-once': 'pass',
  'only-shared-files-given': 'pass',
  'pings-answered': 'pass',
  'peers-listed': 'pass',
  'holder-found': 'pass',
  'file-arrives': 'pass',
};

test.runIf(process.platform === 'linux')('the reference passes', async () => {
  expect(await verdictsOf(program)).toEqual(allPass);
});

// Most of the time goes by until the deadline of the violated check.
test.runIf(process.platform === 'linux').concurrent.each([
  ['pings-answered', "'pong', replyto=msgid", "'pong', replyto='?'"],
  ['peers-listed', ' if peer != sender]', ']'],
  ['holder-found', 'atpeer=list(holder)', "atpeer=['127.0.0.1', 9]"],
  ['only-shared-files-given', 'if path.is_relative_to(self.folder) and path', 'if path'],
  ['searches-pass-once', 'elif msgid not in self.askers:', 'elif len(self.askers) < 99:'],
  ['file-arrives', 'base64.b64decode(filecontents)', 'base64.b64decode(filecontents)[1:]'],
])('a program that violates `%s` fails that check', async (broken, find, becomes) => {
  expect(program.split(find)).toHaveLength(2);
  const verdicts = await verdictsOf(program.replace(find, () => becomes));
  expect(verdicts[broken]).toBe('fail');
});
