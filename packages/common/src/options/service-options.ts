/** The service's rows in the peer's table of options, and the settings that it reads. */

import { failure, success } from '../result.js';
import { bytesOf } from '../sizes.js';
import { choice, count, file, option, repeatable, time, unset, type Values } from './builders.js';
import { parseHandler } from './handler.js';
import { type ClosingValues, closedBy, parseServerEndpoint } from './node-options.js';
import { asList } from './parsers.js';
import { parseName, parsePattern, parseTag, parseTopic } from './profile.js';

function parseRetention(text: string) {
  const bytes = bytesOf(text);
  return bytes >= 65_536 ? success(bytes) : failure('Use at least 64kB, like 128MB.');
}

/** Here the port 0 is valid too, and means any free port. */
function parseRedisEndpoint(text: string) {
  const other = text.replace(/(?<=^|:)0$/, '1');
  const parsed = parseServerEndpoint(other, 6_379);
  return parsed.ok && other !== text ? success({ ...parsed.value, port: 0 }) : parsed;
}

export const serviceOptions = {
  name: option('--name TEXT', unset('the address'), parseName, {
    heading: 'Members and topics:',
    help: 'name in the member list',
    isNeverGuessed: true,
  }),
  tags: repeatable('--tag KEY=VALUE', parseTag, { help: 'tag in the member list, like role=web' }),
  topics: repeatable('--topic TOPIC', parseTopic, {
    help: 'topic to subscribe to; with limits per second and message: builds,rate=5,size=1MB',
  }),
  patterns: repeatable('--pattern PATTERN', asList(parsePattern), {
    help: "subscription to all topics that match, like 'user:*'",
  }),
  messageRate: count('--message-rate N', '1000', [1, 100_000_000], {
    help:
      'messages per second to accept from a neighbor, and to publish; a closed network has no ' +
      'limit',
    isNeverGuessed: true,
  }),
  control: choice('--control on|off', 'on', ['on', 'off'], {
    help: 'control socket for commands such as hearsay members and hearsay publish',
    isNeverGuessed: true,
  }),
  retentionBytes: option('--retention-size SIZE', '128MB', parseRetention, {
    heading: 'Retention and shutdown:',
    help: 'memory for published messages, from which other peers catch up',
    isNeverGuessed: true,
  }),
  retentionMs: time('--retention-time TIME', '5m', ['1s', '24h'], {
    help: 'time for which published messages are kept',
    isNeverGuessed: true,
  }),
  dataDir: file('--data-dir DIR', unset('none'), {
    help: 'folder that keeps the shared maps across restarts',
  }),
  closeTimeoutMs: time('--close-timeout TIME', '20s', ['0s', '24h'], {
    help: 'longest wait at the end to finish requests, and to hand over messages and maps',
    isNeverGuessed: true,
  }),
  on: repeatable('--on EVENT=COMMAND', parseHandler, {
    heading: 'Handlers:',
    help:
      'shell command to run on message, message:TOPIC, query, query:WORD, join, update, suspect, ' +
      'dead, left, gap, change or change:MAP; it gets the event as JSON on standard input and ' +
      'in HEARSAY_ variables',
  }),
  handlerTimeoutMs: time('--handler-timeout TIME', '1m', ['10ms', '24h'], {
    help: 'time after which a handler is ended',
    isNeverGuessed: true,
  }),
  handlersMax: count('--handlers-max N', '4', [1, 64], {
    help: 'maximum number of handlers that run at once; queries are counted separately',
    isNeverGuessed: true,
  }),
  redis: option('--redis [HOST:]PORT', unset('off'), parseRedisEndpoint, {
    heading: 'Redis clients:',
    help: 'let Redis clients publish and subscribe; on 127.0.0.1 unless a host is given',
    isNeverGuessed: true,
  }),
  redisPasswordFile: file('--redis-password-file FILE', unset('none'), {
    help:
      'file with the password for Redis clients, which a closed network and any host but ' +
      'loopback need',
    isNeverGuessed: true,
    isForSecurity: true,
  }),
};

/** The profile decides these settings, which have no flag. */
export interface ServiceBehavior {
  /** The peer exchanges member lists from its start, even without a name, a tag or a topic. */
  readonly announcesAtStart: boolean;
  /** A neighbor that answers this peer stays a suspect, although other members call it dead. */
  readonly trustsOwnConnections: boolean;
  /** The peer waits longer for a silent neighbor if the path to it seems congested. */
  readonly waitsOutCongestion: boolean;
  /** A large message waits for its receipts unless the caller says otherwise. */
  readonly awaitsLargeReceipts: boolean;
  /** The library lets the event loop turn after each message that it publishes or delivers. */
  readonly yieldsAfterEachMessage: boolean;
  /** A program without subscriptions gets the assignment's automatic messages, which are empty. */
  readonly showsAutomaticGossip: boolean;
}

/** The fields below are options of the peer itself, whose table explains them. */
export interface ServiceSettings
  extends Values<typeof serviceOptions>,
    ClosingValues,
    ServiceBehavior {
  readonly port: number;
  readonly open: boolean;
  readonly transport: 'tcp' | 'tls' | 'udp';
  readonly overlay: 'ranked' | 'mesh';
  readonly diffusionMs: number | undefined;
  readonly wantsHistory: boolean;
  readonly livenessIntervalMs: number;
  readonly strikesMax: number;
  readonly logEvents: 'all' | 'operator';
}

export type ServiceValues = Omit<ServiceSettings, keyof ServiceBehavior>;

/** The messages per second that a peer accepts from a neighbor. A closed network has no limit. */
export function messageRateOf(values: Partial<ServiceValues>): number {
  const { messageRate = serviceOptions.messageRate.fallback } = values;
  return closedBy(values) === undefined ? messageRate : Number.MAX_SAFE_INTEGER;
}
