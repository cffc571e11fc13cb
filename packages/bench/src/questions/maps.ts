/**
 * Shared maps among real processes, through the public API.
 *
 * - `mesh` and `seeds`: a time ends when the listener of the last of 50 processes is called.
 * - `state`: the newcomer's time runs from `createPeer` until `ready()` has resolved. The bytes
 *   after the partition are all that the three members read, including their new TLS handshakes.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as elapsed } from 'node:timers/promises';
import { medianOf } from '@hearsay/common/averages';
import { medianAt, numberAt } from '@hearsay/lab/studies/rows';
import type { Row } from '@hearsay/lab/studies/study';
import type { Benchmark } from '../benchmark.js';
import { figureAt, type Goal } from '../goals.js';
import { starGraph } from '../graph.js';
import { readBytesOf, readBytesWhenQuiet } from '../measuring/usage.js';
import {
  type NodeProgram,
  startNodePrograms,
  startProgram,
  startSeeds,
} from '../systems/node-programs.js';
import { Group } from '../systems/pubsub-trials.js';

const amounts = {
  full: { nodes: 50, turns: 16, singles: 25, pauseMs: 40, keys: 100_000, idleMs: 5_000 },
  quick: { nodes: 3, turns: 2, singles: 2, pauseMs: 1, keys: 500, idleMs: 50 },
};
type Amounts = typeof amounts.full;

const valueBytes = 100;
/** While a member is cut off, this many keys are each changed this many times. */
const changed = 100;
const lan = { profile: 'lan', host: '127.0.0.1' } as const;
const [mesh, seeds, state] = [{ setup: 'mesh' }, { setup: 'seeds' }, { setup: 'state' }];

export const maps: Benchmark<{ setup: string }> = {
  question: 'Shared maps',
  setting: 'The public API, a process for each member, and values of 100 bytes on loopback.',
  varied: ['setup'],
  derived: ['ms'],
  columns: {
    setup: { title: 'setup' },
    changeMs: { title: 'ms until the last process has a change, median' },
    messageMs: { title: 'ms until the last process has a message, median' },
    ms: { title: 'ms until the last of 50 processes has it, median' },
    joinMs: { title: 'ms from createPeer until a newcomer has all keys' },
    joinKb: { title: 'kB that the newcomer has read' },
    returnKb: { title: 'kB that all members have read after a partition' },
    unusedBytes: { title: 'bytes per second that an idle member reads without maps' },
    idleBytes: { title: 'bytes per second that an idle member reads with a full map' },
  },
  points: () => [mesh, seeds, state],
  measure: async ({ setup }, size) => [
    await (setup === 'state' ? catchUp(amounts[size]) : spread(setup, amounts[size])),
  ],
  conclude: (rows) => {
    const times = (point: Row) =>
      `${numberAt(rows, 'changeMs', point, 1)} ms (a message: ` +
      `${numberAt(rows, 'messageMs', point, 1)} ms)`;
    const at = (column: string) => numberAt(rows, column, state);
    const bars = rows
      .filter(({ setup }) => setup !== 'state')
      .flatMap((row) =>
        ['change', 'message'].map((what) => ({
          name: `${row.setup}, ${what}`,
          ms: row[`${what}Ms`] ?? null,
        })),
      );
    return {
      answer:
        `A change reaches 50 members of a mesh in ${times(mesh)}, and with seeds in ` +
        `${times(seeds)}. A newcomer has 100,000 keys after ${at('joinMs')} ms and ` +
        `${at('joinKb')} kB. After a partition in which 100 keys changed, ${at('returnKb')} kB ` +
        'travel.',
      panels: [{ rows: bars, x: 'name', y: 'ms' }],
    };
  },
  isNeededForGoals: () => true,
  goals: [
    ratioGoal('a change against a message, mesh', 'changeMs', 'messageMs', mesh, 1),
    ratioGoal('a change against a message, seeds', 'changeMs', 'messageMs', seeds, 1),
    {
      name: '100,000 keys at a newcomer',
      must: { atMost: 2_000 },
      ...figureAt('joinMs', state, ' ms'),
    },
    ratioGoal('bytes after a partition, against the whole map', 'returnKb', 'joinKb', state, 0.01),
  ],
};

function ratioGoal(name: string, one: string, other: string, point: Row, atMost: number): Goal {
  const of = (rows: readonly Row[]) => medianAt(rows, one, point) / medianAt(rows, other, point);
  return { name, unit: '×', must: { atMost }, of };
}

/** The same processes send messages and changes in turns. The first half is a warm-up. */
async function spread(setup: string, plan: Amounts): Promise<Row> {
  const peer = { ...lan, ...(setup === 'seeds' && { seeds: await startSeeds() }) };
  const options = { isSubscriber: true, isText: true, peer };
  const programs = await startNodePrograms('hearsay', starGraph(plan.nodes - 1), () => options);
  const group = new Group(programs);
  const times = { messageMs: [] as number[], changeMs: [] as number[] };
  for (let turn = 0; turn < plan.turns; turn += 1) {
    for (const [name, all] of Object.entries(times)) {
      await group.each(({ call }) => call('useMap', name === 'changeMs'));
      await elapsed(plan.idleMs / 4);
      const ms = await group.delayMs(
        programs[0] as NodeProgram,
        valueBytes,
        plan.singles,
        plan.pauseMs,
      );
      if (ms === null) throw new Error('a process has missed a message or a change');
      if (turn >= plan.turns / 2) all.push(ms);
    }
  }
  return { messageMs: medianOf(times.messageMs), changeMs: medianOf(times.changeMs) };
}

/** A third member joins a closed network. Later it is frozen until the others have removed it. */
async function catchUp({ keys, idleMs }: Amounts): Promise<Row> {
  const peer = { ...lan, secret: randomBytes(32).toString('base64url') };
  const options = { isSubscriber: false, isText: true, peer };
  const programs = await startNodePrograms('hearsay', starGraph(1), () => options);
  const [author, other] = programs as [NodeProgram, NodeProgram];
  const newcomer = startProgram('hearsay', 2);
  const pids = [author.pid, other.pid, newcomer.pid];
  const idleRate = async () => {
    await elapsed(idleMs / 2);
    const before = readBytesOf(other.pid);
    // Members probe each other every ten seconds, which is most of an idle member's traffic.
    await elapsed(4 * idleMs);
    return (1_000 * (readBytesOf(other.pid) - before)) / (4 * idleMs);
  };
  const unusedBytes = await idleRate();
  const others = [await author.call('fillMap', keys, 'a'.repeat(valueBytes))];
  await other.call('awaitValues', keys, 'a'.repeat(valueBytes));
  const idleBytes = await idleRate();
  await newcomer.call('load');
  const [unjoined, beganMs] = [readBytesOf(newcomer.pid), performance.now()];
  await newcomer.call('start', { ...options, node: 2, others, neighborsMin: 1 });
  if ((await newcomer.call('mapSize')) !== keys) throw new Error('the newcomer lacks keys');
  const joinMs = performance.now() - beganMs;
  await readBytesWhenQuiet(pids);
  const joinKb = (readBytesOf(newcomer.pid) - unjoined) / 1_000;

  process.kill(newcomer.pid, 'SIGSTOP');
  for (const { call } of programs) while ((await call('usage')).neighbors > 1) await elapsed(100);
  const valueAt = (turn: number) => `${turn}`.padEnd(valueBytes);
  for (let turn = 1; turn <= changed; turn += 1)
    await author.call('fillMap', changed, valueAt(turn));
  const parted = await readBytesWhenQuiet(pids);
  process.kill(newcomer.pid, 'SIGCONT');
  await newcomer.call('awaitValues', changed, valueAt(changed));
  await elapsed(idleMs);
  const returnKb = ((await readBytesWhenQuiet(pids)) - parted) / 1_000;
  return { joinMs, joinKb, returnKb, unusedBytes, idleBytes };
}
