/**
 * What a study needs to know about a run beyond its outcome: the path of each message, the degree
 * of each peer, and the traffic per second. It observes and changes nothing.
 */
import type { LogEntry } from '@hearsay/common/log/log-line';
import { isRunning, type Member } from './cluster/cluster-member.js';
import type { SimulatedSocket } from './network/simulated-socket.js';
import type { RunObserver, SimulationRun } from './simulation-run.js';

/** A message and its deliveries. */
export interface MessageMetrics {
  readonly madeAtMs: number;
  /** The name of the peer that sent it first. */
  readonly author: string;
  /** Running peers when the message was sent, without its author. */
  readonly expectedReceivers: number;
  /** Milliseconds from the first sending to each delivery, in order of time. */
  readonly delaysMs: number[];
  /** Connections on the way to each receiver, in the same order. */
  readonly hops: number[];
  /** Names of the receivers and of the neighbors that delivered it, in the same order. */
  readonly receivers: string[];
  readonly senders: string[];
}

/** Sent messages and their bytes, without connections and handshakes. */
export interface TrafficCount {
  messages: number;
  bytes: number;
}

/** Traffic within one second. */
export interface SecondMetrics {
  readonly toSeeds: TrafficCount;
  readonly fromSeeds: TrafficCount;
  /** Comparisons among neighbors and their answers, without the repaired messages themselves. */
  readonly repair: TrafficCount;
}

/** The metrics of one run. Times are milliseconds of virtual time. */
export interface RunMetrics {
  /** By the name of each running peer: the connections that both ends know of. */
  readonly degrees: Readonly<Record<string, number>>;
  readonly messages: readonly MessageMetrics[];
  readonly seconds: readonly SecondMetrics[];
  /** Dead-node messages that peers sent about running peers. */
  readonly falseReports: number;
}

const repairPattern = /^(Compare|Holding|Offered|Wanted):/;
/** Bytes that suffice to recognize the title of a message. */
const titleBytes = 8;

export class MetricsCollector implements RunObserver {
  private readonly messages = new Map<string, MessageMetrics>();
  private readonly seconds: SecondMetrics[] = [];
  private falseReports = 0;

  recorded(member: Member, { record }: LogEntry, run: SimulationRun): void {
    const { nowMs, cluster } = run;
    if (record.event === 'gossip-made') {
      this.messages.set(record.message, {
        madeAtMs: nowMs,
        author: member.name,
        expectedReceivers: cluster.running(cluster.peers).length - 1,
        delaysMs: [],
        hops: [],
        receivers: [],
        senders: [],
      });
    }
    if (record.event === 'gossip-received') {
      const metrics = this.messages.get(record.message);
      metrics?.hops.push(run.oracle.hopsTo(member, record.message));
      metrics?.receivers.push(member.name);
      metrics?.senders.push(cluster.memberAt(record.from)?.name ?? '');
      metrics?.delaysMs.push(nowMs - metrics.madeAtMs);
    }
    if (record.event === 'dead-reported' && member.role === 'peer') {
      const accused = cluster.memberAt(record.peer);
      if (accused !== undefined && isRunning(accused)) this.falseReports += 1;
    }
  }

  sent({ owner, counterpart }: SimulatedSocket, bytes: Uint8Array, run: SimulationRun): void {
    const counters = this.countersOf(Math.floor(run.nowMs / 1_000));
    if (run.cluster.memberAt(owner.id)?.role === 'seed') add(counters.fromSeeds, bytes);
    const receiver = run.cluster.memberAt(counterpart?.owner.id ?? '');
    if (receiver?.role === 'seed') add(counters.toSeeds, bytes);
    const title = Buffer.from(bytes.subarray(0, titleBytes)).toString('latin1');
    if (repairPattern.test(title)) add(counters.repair, bytes);
  }

  /** The metrics so far. */
  metricsOf({ cluster }: SimulationRun): RunMetrics {
    const living = cluster.running(cluster.peers).map((member) => ({
      name: member.name,
      id: member.id,
      neighbors: new Set(member.instance?.node.status().neighbors),
    }));
    const neighborsById = new Map(living.map(({ id, neighbors }) => [id, neighbors]));
    const degrees = living.map(({ name, id, neighbors }): [string, number] => {
      return [name, [...neighbors].filter((other) => neighborsById.get(other)?.has(id)).length];
    });
    const { seconds, falseReports } = this;
    return {
      degrees: Object.fromEntries(degrees),
      messages: [...this.messages.values()],
      falseReports,
      seconds: Array.from(seconds, (counters) => counters ?? emptyCounters()),
    };
  }

  private countersOf(second: number): SecondMetrics {
    this.seconds[second] ??= emptyCounters();
    return this.seconds[second];
  }
}

function emptyCounters(): SecondMetrics {
  const none = (): TrafficCount => ({ messages: 0, bytes: 0 });
  return { toSeeds: none(), fromSeeds: none(), repair: none() };
}

function add(flow: TrafficCount, { length }: Uint8Array): void {
  flow.messages += 1;
  flow.bytes += length;
}
