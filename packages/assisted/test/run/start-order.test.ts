/** How a scenario starts its nodes, whose processes are replaced. */
import { setImmediate as turn } from 'node:timers/promises';
import { failure, success } from '@hearsay/common/result';
import { afterEach, expect, test, vi } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { MessageCodec } from '../../src/adapters/message-codec.js';
import { ScenarioNetwork } from '../../src/run/scenario-network.js';

const starts = vi.hoisted(() => ({
  running: 0,
  most: 0,
  /** The names of started nodes, and the pauses between them. */
  order: [] as (string | number)[],
  /** The nodes that never listen. */
  silent: [] as string[],
}));

vi.mock('node:timers/promises', async (original) => ({
  ...(await original<object>()),
  setTimeout: async (ms: number) => void starts.order.push(ms),
}));

vi.mock('../../src/run/node-under-test.js', () => ({
  NodeUnderTest: class {
    constructor(
      _: unknown,
      readonly spec: { name: string; role: string },
    ) {}
    isListening = false;
    async start() {
      starts.order.push(this.spec.name);
      starts.running += 1;
      starts.most = Math.max(starts.most, starts.running);
      await turn();
      starts.running -= 1;
      if (starts.silent.includes(this.spec.name)) return failure(`${this.spec.name} is silent`);
      this.isListening = true;
      return success(undefined);
    }
    async end() {}
  },
}));

afterEach(() => {
  starts.order.length = 0;
  starts.silent.length = 0;
});

async function startNetwork(folder: string, peers: string[], livenessMs: number, keys = {}) {
  const run = { run: 'node seed.js' };
  const adapter = adapterSchema.parse({ name: 'A', folder, seed: run, peer: run, ...keys });
  const seeds = ['seed 1', 'seed 2', 'seed 3'];
  const options = {
    ...{ adapter, seeds, submission: '', folder: folderWith(), recorder: { add() {} } },
    ...{ peers, guests: [], links: [], classic: [], files: [], guestSeeds: false },
    ...{ codec: new MessageCodec(adapter.dialect), timing: { livenessMs } },
  };
  const network = await ScenarioNetwork.open(options as never);
  if (!network.ok) throw new Error(network.error);
  starts.most = 0;
  await network.value.start([...seeds, ...peers]).finally(() => network.value.close());
}

test.each([
  ['own', 3],
  // Each finds its own address at the top of the list that they all read.
  ['shared', 1],
])('seeds with folder: %s start %i at a time', async (folder, most) => {
  await startNetwork(folder, [], 1_000);
  expect(starts.most).toBe(most);
});

test.each([
  ['at the intervals of the assignment, seeds get time to find each other', 13_000, [3_000]],
  ['at shortened intervals, peers follow the seeds at once', 1_000, []],
])('%s', async (_, livenessMs, pause) => {
  await startNetwork('own', ['peer 1', 'peer 2'], livenessMs);
  const seeds = ['seed 1', 'seed 2', 'seed 3'];
  expect(starts.order).toEqual([...seeds, ...pause, 'peer 1', 250, 'peer 2', 250]);
});

test('the lab waits once for peers that are not ready at once', async () => {
  await startNetwork('own', ['peer 1', 'peer 2'], 1_000, { 'ready-after': '30s' });
  expect(starts.order.slice(3)).toEqual(['peer 1', 250, 'peer 2', 250, 30_000]);
});

test.each([
  ['most peers are silent', ['peer 3', 'peer 4', 'peer 5'], 'few'],
  ['only one peer listens', ['peer 2', 'peer 3', 'peer 4'], 'program'],
  ['a seed is silent', ['seed 2'], 'program'],
])('when %s, the scenario goes on only with all seeds and two peers', async (_, silent, kind) => {
  starts.silent.push(...silent);
  const peers = ['peer 1', 'peer 2', 'peer 3', 'peer 4', 'peer 5'];
  await expect(startNetwork('own', peers, 1_000)).rejects.toMatchObject({ kind });
});
