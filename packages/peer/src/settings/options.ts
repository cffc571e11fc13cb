/**
 * The settings of a peer. Each row of the table is a flag of the `peer` command, an option of
 * `createPeer` in the library, and a field of `context.settings`, under the name of the row.
 */

import { LIMITS } from '@hearsay/common/limits';
import {
  choice,
  count,
  decimal,
  defaultsOf,
  described,
  file,
  flag,
  list,
  option,
  port,
  time,
  unset,
  type Values,
} from '@hearsay/common/options/builders';
import * as shared from '@hearsay/common/options/node-options';
import { address, duration, ip, orOff, parseEndpoints } from '@hearsay/common/options/parsers';
import { serviceOptions } from '@hearsay/common/options/service-options';
import { type Behavior, behaviorOf } from './behavior.js';

/** The defaults of the two options whose default depends on other options. */
const usualGossipCount = 10;
const usualNeighborsMax = { ranked: 64, mesh: LIMITS.peerConnectionsMax / 2 };

const gossipInterval = orOff(duration({ min: 1, max: 3_600_000, example: 5_000 }));

/**
 * The help lists the assignment's flags first, and then those for services. If a user types a value
 * without its flag, the first row that accepts it is suggested.
 */
export const peerOptions = {
  port: port('--port N', described('any free port', 0), {
    heading: 'Network:',
    help: 'port to listen on',
  }),
  host: option('--host IP', '127.0.0.1', ip, {
    help:
      'IP to listen on and to connect from; without it, a peer with seeds or contacts on other ' +
      'machines takes the IP that leads to them',
  }),
  config: shared.config,
  preset: choice('--profile NAME', 'course', ['course', 'lan'], {
    help: 'set of defaults: course for the assignment, or lan for services (see below)',
    isNeverGuessed: true,
  }),
  advertise: option('--advertise IP:PORT', unset('the listening address'), address, {
    help: 'address that other nodes connect to',
    isNeverGuessed: true,
  }),
  network: shared.network,
  format: shared.format,
  transport: choice('--transport HOW', 'tcp', ['tcp', 'tls', 'udp'], {
    help: 'tcp; tls: encrypted, with signed messages; udp: datagrams, without seeds',
  }),
  neighborsMin: count('--neighbors-min N', '4', [1, 64], {
    heading: 'Neighbors:',
    help: 'neighbors to connect to; with fewer, the peer looks for more',
  }),
  neighborsMax: count(
    '--neighbors-max N',
    unset(`${usualNeighborsMax.ranked}, or ${usualNeighborsMax.mesh} in a mesh`),
    [1, usualNeighborsMax.mesh, 64],
    { help: 'maximum number of neighbors; further requests are refused' },
  ),
  alpha: decimal('--alpha X', '0.5', [0, 10], {
    help: 'preference for older peers as neighbors; 0 = none',
  }),
  overlay: choice('--overlay WHICH', 'ranked', ['ranked', 'mesh'], {
    help: 'ranked: a few neighbors, older peers first; mesh: all peers, without seeds',
  }),
  connect: list('--connect LIST', 'none', parseEndpoints, {
    help: 'peers to join through instead of seeds; a host name stands for all its addresses',
  }),
  neighbors: list('--neighbors LIST', 'chosen automatically', parseEndpoints, {
    help: 'fixed neighbors instead of seeds: local ports or HOST:PORT, like 5010,5020',
    isNeverGuessed: true,
  }),
  noSeeds: flag('--no-seeds', { help: 'start without seeds: alone, or through --connect' }),
  gossipIntervalMs: option('--gossip-interval TIME', '5s', gossipInterval, {
    heading: 'Gossip:',
    help: 'time between automatic messages: 500ms, 5s, 2m (a bare number is seconds); off = none',
  }),
  gossipCount: count('--gossip-count N', unset(`${usualGossipCount}`), [0, 1_000_000_000, 10], {
    help: 'number of automatic messages; 0 = unlimited; udp and mesh send none by default',
  }),
  stdin: flag('--stdin', {
    help: 'read messages and commands from standard input, even if it is not a terminal',
  }),
  wantsHistory: flag('--history', {
    help: 'fetch the messages of the last minutes from the neighbors when joining',
  }),
  diffusionMs: count('--diffusion MS', unset('no delay'), [1, 60_000, 500], {
    help: 'average random delay in ms before each message is sent: hides the sender',
  }),
  livenessIntervalMs: time('--liveness-interval TIME', '13s', ['50ms', '1h'], {
    heading: 'Liveness:',
    help: 'time between liveness requests to each neighbor',
  }),
  strikesMax: count('--strikes N', '3', [1, 100], {
    help: 'unanswered requests in a row before a neighbor counts as dead',
  }),
  detect: choice('--detect HOW', 'interval', ['interval', 'fast'], {
    help: 'interval: only regular requests; fast: also probe a neighbor whose connection closes',
  }),
  indirectProbes: choice('--indirect-probes WHEN', 'auto', ['auto', 'on', 'off'], {
    help:
      'ask other neighbors before one counts as dead: on; off; auto: with udp, or if the ' +
      'seeds decide by majority',
  }),
  periodMs: time('--period TIME', unset('off'), ['50ms', '1h', '5s'], {
    help:
      'the same as --liveness-interval, and shows each answer as a ping; without a config.txt, ' +
      'the peer then starts without seeds',
  }),
  ...shared.logFileOptions,
  logLiveness: choice('--log-liveness on|off', 'on', ['on', 'off'], {
    help: 'write each liveness request and reply to the log file',
    isNeverGuessed: true,
  }),
  logEvents: choice('--log-events WHICH', 'all', ['all', 'operator'], {
    help: 'all; operator: only changes of members, results of handlers, and problems',
    isNeverGuessed: true,
  }),
  quiet: shared.quiet,
  statusIntervalMs: shared.statusIntervalMs,
  http: shared.http,
  ...shared.keyOptions,
  open: flag('--open', {
    help:
      'let anyone join a peer with --profile lan or with handlers beyond loopback; in a closed ' +
      'network, let Redis clients on this machine in without a password',
  }),
  knownPeers: file('--known-peers FILE', unset('none'), {
    heading: 'Encryption (--transport tls):',
    help: 'file that keeps the known peers and their keys for the next run',
  }),
  ...serviceOptions,
  share: file('--share DIR', unset('none'), {
    heading: 'File sharing:',
    help: 'folder of files that other nodes can fetch',
  }),
  sharePort: port('--share-port N', unset('same as --port'), {
    help: 'UDP port for requests for files',
  }),
  rng: count('--rng N', unset('random'), [0, shared.randomSeedMax, 7], {
    heading: 'Testing:',
    help: 'random seed',
  }),
};

/** The value of each option, as the user gave it or by default. */
export type PeerValues = Values<typeof peerOptions> & shared.SecretValue;

export const peerDefaults = defaultsOf(peerOptions);

/** What the parts of a peer read: the values of all options, and what follows from them. */
export interface PeerSettings extends PeerValues, Behavior {
  readonly gossipCount: number;
  readonly neighborsMax: number;
  /** The first automatic message is sent as soon as all chosen neighbors have answered. */
  readonly startsEarly: boolean;
  /** The peer sends no automatic messages. Typed messages are still sent. */
  readonly forwardsOnly: boolean;
  /** The messages of each author are limited, which suits networks where people type. */
  readonly limitsAuthors: boolean;
  /** Each answer to a liveness request is logged as a ping. */
  readonly logsPings: boolean;
  /** The text of each liveness request and reply is logged. */
  readonly logsLiveness: boolean;
  /** The rows of the message list are logged as it grows. */
  readonly logsNewRows: boolean;
  /** Connections of classic peers are refused. */
  readonly refusesClassic: boolean;
}

/** Adds the defaults. What a command does beyond them, such as starting early, stays off. */
export function completeSettings(given: Partial<PeerValues> | Partial<PeerSettings>): PeerSettings {
  const values = { ...peerDefaults, ...given };
  // The settings of all peers must have one shape in V8, or thousands of peers in one process are
  // many times slower. So a plain field comes first, and all keys exist before `given` is spread.
  return {
    startsEarly: false,
    forwardsOnly: false,
    limitsAuthors: isUdp(values),
    logsPings: values.periodMs !== undefined,
    logsLiveness: false,
    logsNewRows: false,
    refusesClassic: values.transport !== 'tcp',
    ...behaviorOf(values),
    ...peerDefaults,
    ...given,
    gossipCount: values.gossipCount ?? usualGossipCount,
    neighborsMax: neighborsMaxOf(values),
  };
}

export const isUdp = ({ transport }: PeerValues) => transport === 'udp';
export const isMesh = ({ overlay }: PeerValues) => overlay === 'mesh';
export const usesRing = (settings: PeerSettings) =>
  settings.sharesWatching && isMesh(settings) && !settings.logsPings;

export function usesSeeds(values: PeerValues): boolean {
  const hasPeers = values.neighbors.length + values.connect.length > 0;
  return !isUdp(values) && !isMesh(values) && !values.noSeeds && !hasPeers;
}

export function neighborsMaxOf({ neighborsMax, overlay }: PeerValues): number {
  return neighborsMax ?? usualNeighborsMax[overlay];
}

/** Says which options exclude or need each other, and what to do. Undefined if none do. */
export function conflictIn(values: PeerValues): string | undefined {
  const { neighborsMin, sharePort, on } = values;
  if (shared.closedBy(values) !== undefined && (isUdp(values) || values.share !== undefined)) {
    const flag = isUdp(values) ? '--transport udp' : '--share';
    return `${flag} is not encrypted, so a closed network cannot use it: leave it out`;
  }
  if (values.format === 'literal' && shared.closedBy(values) !== undefined)
    return 'a closed network signs its messages, so they cannot be literal: leave --format out';
  if (values.format === 'literal' && values.transport !== 'tcp')
    return `with --transport ${values.transport}, messages cannot be literal: leave --format out`;
  const neighborsMax = neighborsMaxOf(values);
  if (!isMesh(values) && neighborsMin > neighborsMax) {
    const cause = `--neighbors-min ${neighborsMin} is more than --neighbors-max ${neighborsMax}`;
    return `${cause}: lower the one or raise the other`;
  }
  if (isMesh(values) && isUdp(values))
    return '--overlay mesh and --transport udp exclude each other: leave one of them out';
  if (isMesh(values) && values.neighbors.length > 0)
    return '--overlay mesh and --neighbors exclude each other: leave one of them out';
  if (values.diffusionMs !== undefined && !isUdp(values))
    return '--diffusion needs --transport udp: over tcp each message names its author';
  if (values.knownPeers !== undefined && values.transport !== 'tls')
    return '--known-peers needs --transport tls: without it, peers have no keys';
  if (values.network !== undefined && isUdp(values))
    return '--network and --transport udp exclude each other, since a datagram names no network';
  if (values.redisPasswordFile !== undefined && values.redis === undefined)
    return '--redis-password-file needs --redis as well: add that, or leave the file out';
  if (values.redis !== undefined && values.diffusionMs !== undefined)
    return '--redis and --diffusion exclude each other, since topics reveal the author';
  if (sharePort !== undefined && values.share === undefined)
    return '--share-port needs --share DIR: add it, or leave --share-port out';
  if (isUdp(values) && sharePort !== undefined && sharePort !== values.port)
    return 'with --transport udp gossip and files have one port: leave --share-port out';
  const fix = 'give each its own word, like --on query:load=uptime';
  if (on.some((a) => a.event === 'query' && on.some((b) => a !== b && a.on === b.on)))
    return `only one handler can answer a query: ${fix}`;
  return undefined;
}
