/**
 * Sends and counts messages, in the same way for every system. It first sends one message at a
 * time, to measure the latency until the last node has it. Then it keeps a number of messages in
 * flight, or sends at a fixed rate, to measure deliveries per second and per CPU second. A delivery
 * is the first receipt of a message by a node.
 */
import { setTimeout as elapsed } from 'node:timers/promises';
import { quantileOf } from '@hearsay/common/averages';
import { Random } from '@hearsay/common/random';
import { regularGraph } from '../graph.js';
import type { InProcess, Running, System } from '../system.js';
import { readBytesOf } from './usage.js';

export interface GossipPlan extends LoadTimes {
  readonly nodes: number;
  readonly degree?: number;
  /** The number of messages that are sent one at a time, before the loads. */
  readonly alone: number;
  /** The loads are applied one after the other. */
  readonly loads: readonly Load[];
  readonly paddingBytes?: number;
}

/** Starts the nodes of a system in this process, and measures latency and throughput. */
export async function measureGossip(system: System<InProcess>, plan: GossipPlan) {
  const { nodes, degree, alone } = plan;
  const driver = new LoadDriver(nodes, plan);
  const beforeBytes = process.memoryUsage().rss;
  const network = await system(regularGraph(nodes, degree), driver.onMessage);
  const toAllMs = await driver.sendOneByOne(network, alone);
  // The memory is measured before any load.
  const grownBytes = process.memoryUsage().rss - beforeBytes;
  // A garbage collection can free more than a few small nodes take, which leaves no figure.
  const nodeMb = grownBytes > 0 ? grownBytes / 2 ** 20 / nodes : null;
  const loads = [];
  for (const load of plan.loads) loads.push(await driver.measureLoad(network, load, plan));
  await network.close();
  return { toAllMs, nodeMb, linkCpuMs: network.linkCpuMs ?? null, loads };
}

/** The median and the 99th percentile of the times until all nodes had a message. */
export function latencyOf(toAllMs: readonly number[]) {
  return { toAllP50Ms: quantileOf(toAllMs, 0.5), toAllP99Ms: quantileOf(toAllMs, 0.99) };
}

/** Milliseconds between two single messages, so that the last copies of the first are gone. */
const pauseMs = 2;
/** This character precedes the number of a message in its text. */
const mark = '#';

interface InFlightMessage {
  readonly sinceMs: number;
  readonly done: (tookMs: number) => void;
  missingNodes: number;
}

/** Either a constant number of messages in flight, or a fixed rate. */
export type Load = { readonly inFlight: number } | { readonly perS: number };

/** A load is measured for `forMs`, after it has been applied for `warmUpMs`. */
interface LoadTimes {
  readonly warmUpMs: number;
  readonly forMs: number;
}

interface LoadDriverOptions {
  /** Minimum length of a message text. */
  readonly paddingBytes?: number;
  /** Milliseconds after which an incomplete message counts as lost. */
  readonly lostMs?: number;
}

export class LoadDriver {
  private readonly inFlight = new Map<number, InFlightMessage>();
  private messageCount = 0;
  private deliveries = 0;
  private missedDeliveries = 0;
  /** It chooses the senders, which are the same for all systems. */
  private readonly random = new Random(1);

  constructor(
    private readonly nodes: number,
    private readonly options: LoadDriverOptions,
  ) {}

  /** The system must call this function for each first receipt. */
  readonly onMessage = (text: string): void => {
    this.deliveries += 1;
    // A signature may follow the number.
    const number = Number.parseInt(text.slice(text.lastIndexOf(mark) + 1), 10);
    const message = this.inFlight.get(number);
    if (message === undefined) return;
    message.missingNodes -= 1;
    if (message.missingNodes > 0) return;
    this.inFlight.delete(number);
    message.done(performance.now() - message.sinceMs);
  };

  /** Returns how long each message took to reach all nodes, in ms, without the lost ones. */
  async sendOneByOne(network: Running<InProcess>, count: number): Promise<number[]> {
    const times: number[] = [];
    for (let n = 0; n < count; n += 1) {
      const tookMs = await this.send(network);
      if (Number.isFinite(tookMs)) times.push(tookMs);
      await elapsed(pauseMs);
    }
    return times;
  }

  /**
   * Sends messages at a fixed rate. Returns the milliseconds until the last node had each, which
   * are infinite for a lost message, and the number of deliveries that were not made in time.
   */
  async sendSteadily(network: Running<InProcess>, count: number, perS: number) {
    const missedBefore = this.missedDeliveries;
    const send = () => this.send(network);
    const toAllMs = await atRate(perS, send, (sent) => sent === count);
    return { toAllMs, missed: this.missedDeliveries - missedBefore };
  }

  /** Applies a load, and measures it after the warm-up. */
  async measureLoad(network: Running<InProcess>, load: Load, { warmUpMs, forMs }: LoadTimes) {
    let isOver = false;
    let [sent, lost] = [0, 0];
    const send = async (): Promise<void> => {
      const tookMs = await this.send(network);
      sent += 1;
      if (!Number.isFinite(tookMs)) lost += 1;
    };
    const sendRepeatedly = async (): Promise<void> => {
      while (!isOver) await send();
    };
    const senders =
      'perS' in load
        ? atRate(load.perS, send, () => isOver)
        : Promise.all(Array.from({ length: load.inFlight }, sendRepeatedly));
    await elapsed(warmUpMs);
    const before = this.snapshot(network);
    await elapsed(forMs);
    const after = this.snapshot(network);
    isOver = true;
    await senders;
    const deliveries = after.deliveries - before.deliveries;
    const copies = network.copies === undefined ? null : after.copies - before.copies;
    return {
      ...load,
      deliveriesPerS: (deliveries * 1_000) / (after.atMs - before.atMs),
      deliveriesPerCpuS: deliveries / (after.cpuS - before.cpuS),
      copies: copies === null ? null : copies / deliveries,
      // The bytes per delivery are all that the nodes read from sockets, including other traffic.
      bytes: (after.readBytes - before.readBytes) / deliveries,
      lost: lost / sent,
    };
  }

  private snapshot(network: Running<InProcess>) {
    const { user, system } = process.cpuUsage();
    return {
      atMs: performance.now(),
      cpuS: (user + system) / 1e6,
      deliveries: this.deliveries,
      copies: network.copies?.() ?? 0,
      readBytes: readBytesOf(process.pid),
    };
  }

  /** Sends a message from a random node. Its time to reach all nodes is infinite if it is lost. */
  private send(network: Running<InProcess>): Promise<number> {
    const { paddingBytes = 0, lostMs = 3_000 } = this.options;
    const number = this.messageCount;
    this.messageCount += 1;
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.missedDeliveries += this.inFlight.get(number)?.missingNodes ?? 0;
        this.inFlight.delete(number);
        resolve(Number.POSITIVE_INFINITY);
      }, lostMs);
      const done = (tookMs: number): void => {
        clearTimeout(timer);
        resolve(tookMs);
      };
      const missingNodes = this.nodes - 1;
      this.inFlight.set(number, { sinceMs: performance.now(), done, missingNodes });
      const text = `${mark}${number}`.padStart(paddingBytes, '.');
      network.publish(this.random.below(this.nodes), text);
    });
  }
}

/** Calls `send` at a fixed rate until `isOver`, and waits for all results. */
async function atRate<Outcome>(
  perS: number,
  send: () => Promise<Outcome>,
  isOver: (sent: number) => boolean,
): Promise<Outcome[]> {
  const beganMs = performance.now();
  const sent: Promise<Outcome>[] = [];
  while (!isOver(sent.length)) {
    sent.push(send());
    const dueMs = beganMs + (sent.length * 1_000) / perS;
    await elapsed(Math.max(0, dueMs - performance.now()));
  }
  return Promise.all(sent);
}
