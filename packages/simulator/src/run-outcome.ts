/** The outcome of a run as data: figures, breaches, and the hash of all logs. */
import type { Histogram } from './histogram.js';
import type { SimulationRun } from './simulation-run.js';

export type RunOutcome = Readonly<ReturnType<typeof runOutcomeOf>>;
export type FileOutcome = NonNullable<RunOutcome['files']>;
export type RunProgress = ReturnType<typeof progressOf>;
export type Percentiles = ReturnType<typeof percentilesOf>;

/** The outcome of a run so far. Times are milliseconds of virtual time. */
export function runOutcomeOf(run: SimulationRun) {
  const { oracle, cluster, traffic, traceHash, files } = run;
  return {
    virtualMs: run.nowMs,
    /** When the network was first complete; null if it never was while faults happened. */
    formedMs: run.formedMs ?? null,
    /** Time to recover after the end of all faults; null if the network did not recover. */
    recoveredMs: run.recoveredMs ?? null,
    livingPeers: cluster.running(cluster.peers).length,
    /** Messages sent first, their deliveries, and the deliveries that were possible. */
    messages: oracle.messageCount,
    deliveries: oracle.deliveryCount,
    deliveriesPossible: oracle.expectedDeliveries,
    /** From the first sending of a message to each delivery, and the connections on the way. */
    delayMs: percentilesOf(oracle.delaysMs),
    hops: percentilesOf(oracle.hops),
    /** Gossip copies, and segments of every kind, that were sent over connections. */
    copies: traffic.copies,
    segments: traffic.segments,
    /** From the death of a peer to its removal at each seed, and removals of running peers. */
    detectionMs: percentilesOf(run.detectionTimesMs),
    falseRemovals: run.falseRemovals,
    /** Null if the peers share no files. */
    files: files && {
      /** Distinct files. */
      count: files.size,
      fetched: files.fetchTimesMs.count,
      /** Failed fetches. */
      missed: files.failedFetches,
      fetchMs: percentilesOf(files.fetchTimesMs),
      datagrams: traffic.aboutFiles,
    },
    /** Null if no user calls the agent. */
    agent: run.agent && { ...run.agent.counts },
    logLines: traceHash.lineCount,
    /** SHA-256 over all log lines in the order of time. */
    traceHash: traceHash.digest(),
    breaches: run.breaches,
    /** The excuses without which a check would have failed. */
    excuses: run.safetyChecker.excuses.names,
  };
}

/** The few figures that are cheap enough to show while a run goes on. */
export function progressOf({ nowMs: virtualMs, phase, cluster, oracle }: SimulationRun) {
  const { messageCount: messages, deliveryCount: deliveries } = oracle;
  const livingPeers = cluster.running(cluster.peers).length;
  return { virtualMs, phase, livingPeers, messages, deliveries };
}

/** Median, 99th percentile and maximum; null if there are no values. */
function percentilesOf(histogram: Histogram) {
  return { median: histogram.quantile(0.5), p99: histogram.quantile(0.99), max: histogram.max };
}
