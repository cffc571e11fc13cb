/** The options of the `peer` command, and which of them exclude or need each other. */
import type { Address } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import {
  certSetting,
  configSetting,
  keySetting,
  logDirSetting,
  logFormatSetting,
  quietSetting,
  randomSeedMax,
  statusIntervalSetting,
} from '@hearsay/runtime/cli/common-settings';
import { type Endpoint, parseEndpoints } from '@hearsay/runtime/cli/endpoints';
import {
  address,
  decimal,
  duration,
  integer,
  ip,
  oneOf,
  orOff,
  path,
  port,
} from '@hearsay/runtime/cli/option-values';
import {
  type Program,
  repeatable,
  type Settings,
  setting,
  type Values,
} from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import { defaultNeighborsMax } from './context.js';
import { parseHandler } from './handlers/handler.js';
import { parseName, parseTag, parseTopic } from './profile-values.js';

export const peerProgram = {
  name: 'peer',
  version,
  meaning: 'Joins a Hearsay network, sends and forwards messages, and watches its neighbors.',
  examples: [
    { command: 'npx --no-install peer', does: 'join on a free port' },
    { command: 'npx --no-install peer --port 6001', does: 'the same on port 6001' },
    { command: 'npx --no-install peer --gossip-count 0', does: 'send messages without end' },
    {
      command: 'npx --no-install peer --liveness-interval 500ms',
      does: 'detect dead peers within 2 s',
    },
    { command: 'npx --no-install peer --detect fast', does: 'detect killed peers at once' },
    {
      command: 'npx --no-install peer --transport udp --port 5000 --neighbors 5010,5020',
      does: 'a node with fixed neighbors, without seeds',
    },
    {
      command: 'npx --no-install peer --period 3 --port 8081 --connect 127.0.0.1:8080',
      does: 'join through another peer, and show the pings',
    },
    {
      command: 'npx --no-install peer --share files --no-seeds --port 6001',
      does: 'share a folder, for peer search and peer get',
    },
    {
      command: 'npx --no-install peer --name web-3 --tag role=web --on query:load=uptime',
      does: 'a named member that answers the query "load"',
    },
    { command: 'npx --no-install peer keygen', does: 'create a key for --transport tls' },
  ],
  commands: {
    keygen: 'creates a key and its certificate, for --transport tls',
    search: 'looks for a file that peers share',
    get: 'fetches a file that peers share',
  },
  settings: {
    port: setting<number>({
      flag: '--port',
      heading: 'Network:',
      value: 'N',
      meaning: 'port to listen on',
      parse: port,
      fallback: 0,
      fallbackText: 'any free port',
    }),
    host: setting({
      flag: '--host',
      value: 'IP',
      meaning: 'IP to listen on and to connect from',
      parse: ip,
      fallback: '127.0.0.1',
      fallbackText: '127.0.0.1',
    }),
    advertise: setting<Address | undefined>({
      flag: '--advertise',
      value: 'IP:PORT',
      meaning: 'address that other nodes connect to',
      parse: address,
      fallback: undefined,
      fallbackText: 'the listening address',
      isNeverGuessed: true,
    }),
    config: configSetting,
    transport: setting<'tcp' | 'tls' | 'udp'>({
      flag: '--transport',
      value: 'HOW',
      meaning: 'tcp; tls: encrypted, with signed messages; udp: datagrams, without seeds',
      parse: oneOf(['tcp', 'tls', 'udp']),
      fallback: 'tcp',
      fallbackText: 'tcp',
    }),
    key: { ...keySetting, heading: 'Encryption (--transport tls):' },
    cert: certSetting,
    knownPeers: setting<string | undefined>({
      flag: '--known-peers',
      value: 'FILE',
      meaning: 'file that keeps the known peers and their keys for the next run',
      parse: path,
      fallback: undefined,
      fallbackText: 'none',
    }),
    overlay: setting<'ranked' | 'mesh'>({
      flag: '--overlay',
      heading: 'Neighbors:',
      value: 'WHICH',
      meaning: 'ranked: a few neighbors, older peers first; mesh: all peers, without seeds',
      parse: oneOf(['ranked', 'mesh']),
      fallback: 'ranked',
      fallbackText: 'ranked',
    }),
    neighbors: setting<readonly Endpoint[]>({
      flag: '--neighbors',
      value: 'LIST',
      meaning: 'fixed neighbors instead of seeds: local ports or HOST:PORT, like 5010,5020',
      parse: parseEndpoints,
      fallback: [],
      fallbackText: 'chosen automatically',
      isNeverGuessed: true,
    }),
    connect: setting<readonly Endpoint[]>({
      flag: '--connect',
      value: 'LIST',
      meaning: 'peers of the network, to join through them instead of seeds',
      parse: parseEndpoints,
      fallback: [],
      fallbackText: 'none',
    }),
    noSeeds: {
      flag: '--no-seeds',
      meaning: 'start without seeds: alone, or through --connect',
    },
    name: setting<string | undefined>({
      flag: '--name',
      heading: 'Members, topics and handlers:',
      value: 'TEXT',
      meaning: 'name in the member list',
      parse: parseName,
      fallback: undefined,
      fallbackText: 'the address',
      isNeverGuessed: true,
    }),
    tags: repeatable('--tag', 'KEY=VALUE', parseTag, 'tag in the member list, like role=web'),
    topics: repeatable(
      '--topic',
      'TOPIC',
      parseTopic,
      'topic to subscribe to; with limits per second and message: builds,rate=5,size=1MB',
    ),
    on: repeatable(
      '--on',
      'EVENT=COMMAND',
      parseHandler,
      'shell command to run on message, message:TOPIC, query, query:WORD, join, update, suspect, ' +
        'dead or left; it gets the event as JSON on standard input and in HEARSAY_ variables',
    ),
    handlerTimeout: setting({
      flag: '--handler-timeout',
      value: 'TIME',
      meaning: 'time after which a handler is ended',
      parse: duration({ min: 10, max: 86_400_000, example: 60_000 }),
      fallback: 60_000,
      fallbackText: '1m',
      isNeverGuessed: true,
    }),
    handlersMax: setting({
      flag: '--handlers-max',
      value: 'N',
      meaning: 'handlers that run at once; as many again for queries',
      parse: integer({ min: 1, max: 64, example: 4 }),
      fallback: 4,
      fallbackText: '4',
      isNeverGuessed: true,
    }),
    control: setting<'on' | 'off'>({
      flag: '--control',
      value: 'on|off',
      meaning: 'socket file for hearsay members, publish, ask and the like',
      parse: oneOf(['on', 'off']),
      fallback: 'on',
      fallbackText: 'on',
      isNeverGuessed: true,
    }),
    share: setting<string | undefined>({
      flag: '--share',
      heading: 'Files:',
      value: 'DIR',
      meaning: 'folder of files that other nodes can fetch',
      parse: path,
      fallback: undefined,
      fallbackText: 'none',
    }),
    sharePort: setting<number | undefined>({
      flag: '--share-port',
      value: 'N',
      meaning: 'UDP port for requests for files',
      parse: port,
      fallback: undefined,
      fallbackText: 'same as --port',
    }),
    diffusion: setting<number | undefined>({
      flag: '--diffusion',
      heading: 'Gossip:',
      value: 'MS',
      meaning: 'average random delay in ms before each message is sent: hides the sender',
      parse: integer({ min: 1, max: 60_000, example: 500 }),
      fallback: undefined,
      fallbackText: 'no delay',
    }),
    logDir: { ...logDirSetting, heading: 'Logging:' },
    logFormat: logFormatSetting,
    logLiveness: setting<'on' | 'off'>({
      flag: '--log-liveness',
      value: 'on|off',
      meaning: 'write each liveness request and reply to the log file',
      parse: oneOf(['on', 'off']),
      fallback: 'on',
      fallbackText: 'on',
      isNeverGuessed: true,
    }),
    quiet: quietSetting,
    stdin: {
      flag: '--stdin',
      heading: 'Gossip:',
      meaning: 'read messages and commands from standard input, even if it is not a terminal',
    },
    gossipInterval: setting<number | 'off'>({
      flag: '--gossip-interval',
      value: 'TIME',
      meaning:
        'time between automatic messages: 500ms, 5s, 2m (a bare number is seconds); off = none',
      parse: orOff(duration({ min: 1, max: 3_600_000, example: 5_000 })),
      fallback: 5_000,
      fallbackText: '5s',
    }),
    gossipCount: setting<number | undefined>({
      flag: '--gossip-count',
      value: 'N',
      meaning: 'number of automatic messages; 0 = unlimited; default in udp and mesh: none',
      parse: integer({ min: 0, max: 1_000_000_000, example: 10 }),
      fallback: undefined,
      fallbackText: '10',
    }),
    history: {
      flag: '--history',
      meaning: 'fetch the messages of the last minutes from the neighbors when joining',
    },
    period: setting<number | undefined>({
      flag: '--period',
      heading: 'Liveness:',
      value: 'TIME',
      meaning:
        'the same as --liveness-interval, and shows each answer as a ping; without a config.txt, ' +
        'the peer then starts without seeds',
      parse: duration({ min: 50, max: 3_600_000, example: 5_000 }),
      fallback: undefined,
      fallbackText: 'off',
    }),
    livenessInterval: setting({
      flag: '--liveness-interval',
      value: 'TIME',
      meaning: 'time between liveness requests to each neighbor',
      parse: duration({ min: 50, max: 3_600_000, example: 13_000 }),
      fallback: 13_000,
      fallbackText: '13s',
    }),
    strikes: setting({
      flag: '--strikes',
      value: 'N',
      meaning: 'unanswered requests in a row before a neighbor counts as dead',
      parse: integer({ min: 1, max: 100, example: 3 }),
      fallback: 3,
      fallbackText: '3',
    }),
    detect: setting<'interval' | 'fast'>({
      flag: '--detect',
      value: 'HOW',
      meaning: 'interval; fast: probe a neighbor at once when its connection closes',
      parse: oneOf(['interval', 'fast']),
      fallback: 'interval',
      fallbackText: 'interval',
    }),
    indirectProbes: setting<'auto' | 'on' | 'off'>({
      flag: '--indirect-probes',
      value: 'WHEN',
      meaning:
        'ask other neighbors before one counts as dead: on; off; auto: with udp, or if the ' +
        'seeds decide by majority',
      parse: oneOf(['auto', 'on', 'off']),
      fallback: 'auto',
      fallbackText: 'auto',
    }),
    neighborsMin: setting({
      flag: '--neighbors-min',
      heading: 'Neighbors:',
      value: 'N',
      meaning: 'neighbors to connect to; with fewer, the peer looks for more',
      parse: integer({ min: 1, max: 64, example: 4 }),
      fallback: 4,
      fallbackText: '4',
    }),
    neighborsMax: setting<number | undefined>({
      flag: '--neighbors-max',
      value: 'N',
      meaning: 'maximum number of neighbors; further requests are refused',
      parse: integer({ min: 1, max: LIMITS.peerLinksMax / 2, example: 64 }),
      fallback: undefined,
      fallbackText: '64, or 512 in a mesh',
    }),
    alpha: setting({
      flag: '--alpha',
      value: 'X',
      meaning: 'preference for older peers as neighbors; 0 = none',
      parse: decimal({ min: 0, max: 10, example: 0.5 }),
      fallback: 0.5,
      fallbackText: '0.5',
    }),
    rng: setting<number | undefined>({
      flag: '--rng',
      heading: 'Testing:',
      value: 'N',
      meaning: 'random seed',
      parse: integer({ min: 0, max: randomSeedMax, example: 7 }),
      fallback: undefined,
      fallbackText: 'random',
    }),
    statusInterval: { ...statusIntervalSetting, heading: 'Logging:' },
  },
} as const satisfies Program<Settings>;

export type PeerValues = Values<(typeof peerProgram)['settings']>;

const isUdp = ({ transport }: PeerValues) => transport === 'udp';
const isMesh = ({ overlay }: PeerValues) => overlay === 'mesh';

export function usesSeeds(values: PeerValues): boolean {
  const hasPeers = values.neighbors.length + values.connect.length > 0;
  return !isUdp(values) && !isMesh(values) && !values.noSeeds && !hasPeers;
}

export function neighborsMaxOf({ neighborsMax, overlay }: PeerValues): number {
  return neighborsMax ?? defaultNeighborsMax(overlay);
}

/** Options that exclude or need each other: the condition, and what to tell the user. */
const conflicts: readonly [(v: PeerValues) => boolean, (v: PeerValues) => string][] = [
  [
    (v) => !isMesh(v) && v.neighborsMin > neighborsMaxOf(v),
    (v) =>
      `--neighbors-min ${v.neighborsMin} is more than --neighbors-max ${neighborsMaxOf(v)}: ` +
      'lower the one or raise the other',
  ],
  [
    (v) => isMesh(v) && isUdp(v),
    () => '--overlay mesh and --transport udp exclude each other: leave one of them out',
  ],
  [
    (v) => isMesh(v) && v.neighbors.length > 0,
    () => '--overlay mesh and --neighbors exclude each other: leave one of them out',
  ],
  [
    (v) => v.diffusion !== undefined && !isUdp(v),
    () => '--diffusion needs --transport udp: over tcp each message names its author',
  ],
  [
    (v) => v.knownPeers !== undefined && v.transport !== 'tls',
    () => '--known-peers needs --transport tls: without it, peers have no keys',
  ],
  [
    (v) => v.sharePort !== undefined && v.share === undefined,
    () => '--share-port needs --share DIR: add it, or leave --share-port out',
  ],
  [
    (v) => isUdp(v) && v.sharePort !== undefined && v.sharePort !== v.port,
    () => 'with --transport udp gossip and files have one port: leave --share-port out',
  ],
  [
    (v) => v.on.some((a) => a.event === 'query' && v.on.some((b) => a !== b && a.on === b.on)),
    () =>
      'only one handler can answer a query: give each its own word, like --on query:load=uptime',
  ],
];

/** The first conflict among the options; undefined if there is none. */
export function conflictIn(values: PeerValues): string | undefined {
  return conflicts.find(([applies]) => applies(values))?.[1](values);
}
