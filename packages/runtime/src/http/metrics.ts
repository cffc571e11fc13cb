/**
 * The figures of a node in the text format of Prometheus. A test compares the table of
 * docs/reference/metrics.md with the one here.
 */
import type { NodeRole } from '@hearsay/common/address';
import type { PeerStats, SeedStats } from '@hearsay/common/api';
import { version } from '../version.js';

type Stats = Required<PeerStats & SeedStats>;
/** A figure with several values has a label for their names. */
type Metric = readonly [type: 'gauge' | 'counter', help: string, label?: string];

/** The name of a metric follows from its key: `pauses` is `hearsay_pauses_total`. */
const metrics: Record<keyof Stats, Metric> = {
  ready: ['gauge', '1 if the node is ready, and otherwise 0.'],
  connections: ['gauge', 'Open connections to and from other nodes.'],
  connectionsRefused: [
    'counter',
    'Connections that failed for a certificate, secret or network name.',
  ],
  messagesInvalid: ['counter', 'Malformed or unexpected messages that the node dropped.'],
  messagesUnsent: ['counter', 'Messages that the node dropped because a receiver read too slowly.'],
  pauses: ['counter', 'Times that the process was blocked or suspended.'],
  certificateExpiryTimestampSeconds: [
    'gauge',
    'When the first certificate of the chain expires; +Inf if none does.',
  ],
  members: ['gauge', 'Members by status, including this peer.', 'status'],
  neighbors: ['gauge', 'Peers that this peer is connected to.'],
  seedsRegistered: ['gauge', 'Seeds with which the peer is registered.'],
  seedsNeeded: ['gauge', 'Seeds that make a majority; 0 in a network without seeds.'],
  messagesPublished: ['counter', 'Messages that this peer published.'],
  messagesReceived: ['counter', 'Messages for this peer that it received, without duplicates.'],
  messagesRefused: ['counter', 'Messages refused for their age, signature, rate or content.'],
  messagesMissed: ['counter', 'Messages for this peer that were lost.'],
  gaps: ['counter', 'Times that the peer lost one or more messages of an author.'],
  strikes: ['counter', 'Liveness requests that a neighbor did not answer.'],
  handlerFailures: ['counter', 'Handlers that failed. Runs skipped in a burst may count as one.'],
  memoryBytes: ['gauge', 'Estimated memory in each share of the budget.', 'share'],
  memoryLimitBytes: ['gauge', 'The memory at which each share is full, at present.', 'share'],
  redisClients: ['gauge', 'Open connections to the Redis port, if it is on.'],
  redisDisconnects: ['counter', 'Redis clients that the peer disconnected for a gap or a limit.'],
  redisLoginFailures: ['counter', 'Logins of Redis clients with a wrong password or user.'],
  peersListed: ['gauge', 'Peers that the seed lists.'],
  peersUnlisted: ['gauge', 'Peers that have registered, but that the seed does not list yet.'],
  peersRemoved: ['counter', 'Peers that the seed removed from its list.'],
  votesFailed: ['counter', 'Votes of the seeds that found no majority.'],
};

export function metricsText(role: NodeRole, stats: Partial<Stats>): string {
  const labels = `{role="${role}",version="${version}",node_version="${process.version}"}`;
  const build: Metric = ['gauge', 'Always 1. The labels give the role and the versions.'];
  const all: Partial<Stats> = { certificateExpiryTimestampSeconds: Infinity, ...stats };
  const families = Object.entries(metrics).flatMap(([key, metric]) => {
    const value = all[key as keyof Stats];
    if (value === undefined) return [];
    const words = key.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
    const name = metric[0] === 'counter' ? `${words}_total` : words;
    return familyText(name, metric, samplesOf(value, metric[2]));
  });
  return [familyText('build_info', build, [`${labels} 1`]), ...families].join('');
}

function samplesOf(value: Stats[keyof Stats], label: string | undefined): string[] {
  if (value === Infinity) return [' +Inf'];
  if (typeof value !== 'object') return [` ${Number(value)}`];
  return Object.entries(value).map(([name, figure]) => `{${label}="${name}"} ${figure}`);
}

/** @param samples each with its labels and its value. */
function familyText(shortName: string, [type, help]: Metric, samples: readonly string[]): string {
  const name = `hearsay_${shortName}`;
  const lines = samples.map((sample) => `${name}${sample}\n`);
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}
