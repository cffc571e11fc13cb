/** The setups of the benchmark `pubsub`. Each drives the programs of any system alike. */
import { meanOf, medianOf } from '@hearsay/common/averages';
import type { Row } from '@hearsay/lab/studies/study';
import { faultsOf, lostAfterMs } from '../measuring/numbered-messages.js';
import {
  type Shape,
  type SteadyPhase,
  shareOf,
  steadyMs,
  steadyShape,
} from '../measuring/shapes.js';
import { cpuSecondsOf, readBytesWhenQuiet } from '../measuring/usage.js';
import type { NodeProgram } from './node-programs.js';

export const amounts = {
  full: { nodes: 50, subscribers: 4, atOnce: 200, forMs: 4_000, singles: 300, atOnceMax: Infinity },
  quick: { nodes: 3, subscribers: 2, atOnce: 20, forMs: 40, singles: 3, atOnceMax: 20 },
};
type Amounts = typeof amounts.full;

const messageBytes = 100;
export const retentionMb = 16;
const megabyte = 2 ** 20;
/** Milliseconds between two single messages, so that each travels alone. */
const pauseMs = 3;
/** This many nodes of a network take turns publishing. */
const authorsMax = 4;

/** Some programs, and what each of them has published so far. */
export class Group {
  private readonly sent = new Map<NodeProgram, { published: number; refused: number }>();

  /** The faults of all receivers, as of the last call of `deliver`. */
  faults = faultsOf([], []);

  /** @param shape says who gets which messages. Without it, all programs get all. */
  constructor(
    readonly programs: readonly NodeProgram[],
    private readonly shape?: Shape,
  ) {}

  each<Result>(call: (program: NodeProgram) => Promise<Result>): Promise<Result[]> {
    return Promise.all(this.programs.map(call));
  }

  /** Like `deliver`, for the first programs, which have published at the same time. */
  deliverAll(all: readonly Sent[]) {
    for (const [n, sent] of all.entries()) this.sent.set(this.programs[n] as NodeProgram, sent);
    const beganMs = Math.min(...all.map((sent) => sent.beganMs));
    return this.deliver(this.programs[0] as NodeProgram, { ...(all[0] as Sent), beganMs });
  }

  /**
   * Waits until the receivers have all that was published, but not for messages that `publish` has
   * refused. `complete` counts the messages since the start that every receiver has for certain.
   */
  async deliver(author: NodeProgram, sent: Sent, receivers = this.programs) {
    this.sent.set(author, sent);
    const sumFor = (receiver: NodeProgram, field: 'published' | 'refused') => {
      const node = this.programs.indexOf(receiver);
      const counts = [...this.sent].map(([from, own]) => (from === receiver ? 0 : own[field]));
      return sum(counts.map((count) => (this.shape ? shareOf(this.shape, node, count) : count)));
    };
    const tallies = await Promise.all(
      receivers.map((one) =>
        one.call('receive', sumFor(one, 'published') - sumFor(one, 'refused'), lostAfterMs),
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

/** Measures some shapes in the same programs, one after the other, each after its own warm-up. */
export async function inShapes(
  programs: readonly NodeProgram[],
  shapes: readonly (readonly [name: string, shape: Shape])[],
  plan: Amounts,
): Promise<Row[]> {
  const rows: Row[] = [];
  for (const [name, given] of shapes) {
    const atOnce = Math.min(given.atOnce, plan.atOnceMax);
    const shape = { ...given, atOnce, members: programs.length };
    const group = new Group(programs, shape);
    await group.each(({ call }) => call('useShape', name, shape));
    // The first member learns of the others' role from their records.
    if (shape.isForRole) await readBytesWhenQuiet(programs.map(({ pid }) => pid));
    const figures = await measureShape(group, shape, plan);
    const peakMb = Math.max(
      ...(await group.each(({ call }) => call('usage'))).map((one) => one.peakMb),
    );
    rows.push({ shape: name, ...group.faults, ...figures, peakMb });
  }
  return rows;
}

async function measureShape(group: Group, shape: Shape, plan: Amounts): Promise<Row> {
  const { pace, atOnce, bytes } = shape;
  const first = group.programs[0] as NodeProgram;
  const senders = shape.isMutual ? group.programs : [first];
  const [warmMs, loadMs] = pace === 'burst' ? [0, 0] : [plan.forMs / 4, 0.4 * plan.forMs];
  if (pace === 'singly') return { delayMs: await group.delayMs(first, bytes, plan.singles) };
  if (pace === 'requests') {
    const ask = (forMs: number) =>
      Promise.all(senders.map(({ call }) => call('request', shape, forMs)));
    const [warm, load] = [await ask(warmMs), await ask(loadMs)];
    const total = (fault: 'lost' | 'disordered') =>
      sum([...warm, ...load].map((one) => one[fault]));
    const perS = sum(load.map(({ answered, tookS }) => answered / tookS));
    return { perS, lost: total('lost'), disordered: total('disordered') };
  }
  const publish = async (forMs: number) => {
    const sent = senders.map(({ call }) =>
      pace === 'turns' ? call('publishInTurns', forMs) : call('publish', atOnce, forMs),
    );
    return group.deliverAll(await Promise.all(sent));
  };
  const warm = await publish(warmMs);
  const load = await publish(loadMs);
  return { perS: (load.deliveries - warm.deliveries) / load.tookS };
}

/**
 * Measures the phases of a steady rate in programs that have just started.
 * @param pids the processes whose processor time counts.
 */
export async function steady(
  programs: readonly NodeProgram[],
  pids: readonly number[],
  phases: readonly (readonly [name: string, phase: SteadyPhase])[],
  plan: Amounts,
): Promise<Row[]> {
  const shape = { ...steadyShape, members: programs.length };
  const group = new Group(programs, shape);
  const author = programs[0] as NodeProgram;
  const share = plan.forMs / amounts.full.forMs;
  const cpuS = () => sum(pids.map(cpuSecondsOf));
  await group.each(({ call }) => call('useShape', 'steady', shape));
  const rows: Row[] = [];
  for (const [name, { pauseMs, warmUpMs }] of phases) {
    const publish = async (forMs: number) => {
      await group.each(({ call }) => call('prepare', shape.bytes, true));
      const beforeS = cpuS();
      await group.deliver(author, await author.call('publishSteadily', pauseMs, share * forMs));
      return cpuS() - beforeS;
    };
    await publish(warmUpMs);
    const usedS = await publish(steadyMs);
    const [sent = [], ...received] = await group.each(
      async ({ call }) => (await call('timed')).timesMs ?? [],
    );
    const delaysUs = received
      .flatMap((times) => times.map((ms, n) => 1_000 * (ms - (sent[n] as number))))
      .sort((a, b) => a - b);
    const percentile = (rank: number) => delaysUs[Math.floor(rank * delaysUs.length)] ?? null;
    rows.push({
      shape: name,
      perS: (1_000 * delaysUs.length) / (share * steadyMs),
      p50Us: percentile(0.5),
      p99Us: percentile(0.99),
      cpuUs: (1e6 * usedS) / delaysUs.length,
      ...group.faults,
    });
  }
  return rows;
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
  // All processes compile their code on the same few processors, which takes this long.
  const warm = await takeTurns(10 * plan.forMs);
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
    perS: ((programs.length - 2) * Math.max(0, others.complete - warm.complete)) / others.tookS,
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
