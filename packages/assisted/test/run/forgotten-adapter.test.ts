import { afterAll, expect, test } from 'vitest';
import { ScenarioRunner } from './scenario-runner.js';

const runner = new ScenarioRunner();
afterAll(() => runner.close());

const files = [{ name: 'notes.txt', bytes: 1, at: 'peer 1' }];
const steps = [{ wait: '1s' }];

test.each([
  ['links', 'hearsay-graph.yaml', { peers: 2, links: ['1-2'] }],
  ['files', 'hearsay-files.yaml', { peers: 2, files }],
  ['members alone', 'hearsay-mesh.yaml', { seeds: 0, peers: 2 }],
])('for a network of %s, the default adapter says which one to add', async (_, file, network) => {
  const run = runner.run({ files: {}, adapter: { name: 'Hearsay' }, network, steps });
  await expect(run).rejects.toThrow(`add --adapter adapters/${file}`);
});

test('an adapter of another program is told what it lacks', async () => {
  const run = runner.run({ files: {}, network: { seeds: 0, peers: 2 }, steps });
  await expect(run).rejects.toThrow('does not pass {neighbors}');
});
