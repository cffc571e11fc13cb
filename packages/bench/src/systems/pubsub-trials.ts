/** The three setups of the benchmark `pubsub`. Each drives the programs of any system alike. */
import { meanOf, medianOf } from '@hearsay/common/averages';
import type { Row } from '@hearsay/studies/study';
import { faultsOf } from '../measuring/numbered-messages.js';
import { readBytesWhenQuiet } from '../measuring/usage.js';
import type { NodeProgram } from './node-programs.js';

export const amounts = {
  full: { nodes: 50, subscribers: 4, atOnce: 200, forMs: 4_000, singles: 300, burst: 50_000 },
  quick: { nodes: 3, subscribers: 2, atOnce: 20, forMs: 40, singles: 3, burst: 100 },
};
type Amounts = typeof amounts.full;

const messageBytes = 100;
export const retentionMb = 16;
const megabyte = 2 ** 20;
/** Milliseconds between two single messages, so that each travels alone. */
const pauseMs = 3;
/** Messages count as lost after this time, which gossipsub's first turn must stay well below. */
const timeoutMs = 30_000;
/** This many nodes of a network take turns publishing. */
const authorsMax = 4;

/** Some programs, and what each of them has published so far. */
export class Group {
  private readonly sent = new Map<NodeProgram, { published: number; refused: number }>();

  /** The faults of all receivers, as of the last call of `deliver`. */
  faults = faultsOf([], []);

  constructor(readonly programs: readonly NodeProgram[]) {}

  each<Result>(call: (program: NodeProgram) => Promise<Result>): Promise<Result[]> {
    return Promise.all(this.programs.map(call));
  }

  /**
   * Waits until the receivers have all that was published, but not for messages that `publish` has
   * refused. `complete` counts the messages since the start that every receiver has for certain.
   */
  async deliver(author: NodeProgram, sent: Sent, receivers = this.programs) {
    this.sent.set(author, sent);
    const sumFor = (receiver: NodeProgram, field: 'published' | 'refused') =>
      sum([...this.sent].map(([from, counts]) => (from === receiver ? 0 : counts[field])));
    const tallies = await Promise.all(
      receivers.map((one) =>
        one.call('receive', sumFor(one, 'published') - sumFor(one, 'refused'), timeoutMs),
      ),
    );
    const published = receivers.map((one) => sumFor(one, 'published'));
    this.faults = faultsOf(tallies, published);
    return {
      complete: Math.max(0, sent.published - this.faults.lost - this.faults.inGaps),
      deliveries: sum(tallies.map(({ delivered }) => delivered)),
      tookS: (Math.max(...tallies.map(({ endedMs }) => endedMs)) - sent.beganMs) / 1_000,
    };
  }

  /** The median time from sending until the last receiver has a message; null if one is missing. */
  async delayMs(author: NodeProgram, bytes: number, count: number, gapMs = pauseMs) {
    await this.each(({ call }) => call('prepare', bytes, true));
    await this.deliver(author, await author.call('publishSingly', count, gapMs));
    const { timesMs: sentMs = [], lastDigest } = await author.call('timed');
    const all = await this.each(({ call }) => call('timed'));
    if (all.some((one) => one.timesMs?.length !== count || one.lastDigest !== lastDigest))
      return null;
    const lastMs = (n: number) => Math.max(...all.map(({ timesMs = [] }) => timesMs[n] as number));
    return medianOf(sentMs.map((ms, n) => lastMs(n) - ms));
  }
}

type Sent = { readonly beganMs: number; readonly published: number; readonly refused: number };

/** The first program publishes to all others: under load, singly, and in one burst. */
export async function fanout(programs: readonly NodeProgram[], plan: Amounts): Promise<Row> {
  const [group, author] = [new Group(programs), programs[0] as NodeProgram];
  const send = async (atOnce: number, forMs: number) => {
    await group.each(({ call }) => call('prepare', messageBytes, false));
    return group.deliver(author, await author.call('publish', atOnce, forMs));
  };
  const warm = await send(plan.atOnce, plan.forMs / 4);
  const load = await send(plan.atOnce, plan.forMs);
  const delayMs = await group.delayMs(author, messageBytes, plan.singles);
  // The faults of the burst are counted apart from those up to here.
  const { faults } = group;
  const burst = await send(plan.burst, 0);
  return {
    perS: Math.max(0, load.complete - warm.complete) / load.tookS,
    delayMs,
    burstMs: burst.tookS * 1_000,
    burstFaults: Math.abs(sum(Object.values(group.faults)) - sum(Object.values(faults))),
    ...faults,
  };
}

/** Several authors take turns. A turn begins when all have the last one, so no queue can grow. */
export async function network(programs: readonly NodeProgram[], plan: Amounts): Promise<Row> {
  const [group, authors] = [new Group(programs), programs.slice(0, authorsMax)];
  const pids = programs.map(({ pid }) => pid);
  const takeTurns = async (forMs: number) => {
    const endMs = performance.now() + forMs;
    let deliveries = 0;
    do {
      for (const author of authors) {
        ({ deliveries } = await group.deliver(
          author,
          await author.call('publish', plan.atOnce, 0),
        ));
        if (group.faults.lost > 0) return undefined;
      }
    } while (performance.now() < endMs);
    // Duplicates that arrive after the last delivery count too.
    const bytes = await readBytesWhenQuiet(pids);
    const usages = await group.each(({ call }) => call('usage'));
    const neighbors = meanOf(usages.map((usage) => usage.neighbors));
    return { deliveries, bytes, neighbors, cpuS: sum(usages.map(({ cpuS }) => cpuS)) };
  };
  await group.each(({ call }) => call('prepare', messageBytes, false));
  const warm = await takeTurns(plan.forMs);
  const load = warm && (await takeTurns(plan.forMs));
  // After a loss, each further turn would only wait for its timeout.
  if (warm === undefined || load === undefined) return group.faults;
  const { deliveries, bytes, cpuS, neighbors } = load;
  const largeMs: (number | null)[] = [];
  for (const author of authors) {
    largeMs.push(await group.delayMs(author, megabyte, 1));
    await readBytesWhenQuiet(pids);
  }
  return {
    neighbors,
    copies: (bytes - warm.bytes) / ((deliveries - warm.deliveries) * messageBytes),
    perCpuS: (deliveries - warm.deliveries) / (cpuS - warm.cpuS),
    // The first large message is the warm-up.
    largeMs: largeMs.includes(null) ? null : medianOf(largeMs.slice(1) as number[]),
    ...group.faults,
  };
}

/** The first program publishes at full speed while the last is stopped, which then catches up. */
export async function frozen(programs: readonly NodeProgram[], plan: Amounts): Promise<Row> {
  const group = new Group(programs);
  const [author, victim] = [programs[0], programs.at(-1)] as [NodeProgram, NodeProgram];
  await group.each(({ call }) => call('prepare', messageBytes, false));
  // A longer warm-up would fill the retention before the memory is first read.
  const warm = await group.deliver(author, await author.call('publish', plan.atOnce, 0));
  const before = await author.call('memory');
  const resume = () => process.kill(victim.pid, 'SIGCONT');
  process.once('exit', resume).kill(victim.pid, 'SIGSTOP');
  const samples: (Sent & typeof before)[] = [];
  // Memory is read while the load lasts, and before the others can take the victim for dead.
  for (let n = 0; n < 4; n += 1) {
    const sent = await author.call('publish', plan.atOnce, plan.forMs / 4);
    samples.push({ ...sent, ...(await author.call('memory')) });
  }
  const sent = { ...(samples.at(-1) as Sent), beganMs: (samples[0] as Sent).beganMs };
  const others = await group.deliver(author, sent, programs.slice(0, -1));
  process.off('exit', resume);
  resume();
  await group.deliver(author, sent);
  const growthMb = (kind: keyof typeof before) =>
    Math.max(0, ...samples.map((sample) => sample[kind] - before[kind])) / megabyte;
  return {
    perS: Math.max(0, others.complete - warm.complete) / others.tookS,
    publishedMb: ((sent.published - sent.refused) * messageBytes) / megabyte,
    retentionMb,
    liveMb: growthMb('live'),
    residentMb: growthMb('resident'),
    ...group.faults,
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0);
}
