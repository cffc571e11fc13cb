/** The options of `createPeer` and `createSeed`: those of the commands, and where they differ. */

import { randomBytes } from 'node:crypto';
import { isObject } from '@hearsay/common/json';
import type { Options } from '@hearsay/common/options/builders';
import type { SecretValue } from '@hearsay/common/options/node-options';
import { integer } from '@hearsay/common/options/parsers';
import { selectorProblem, tagsProblem, topicProblem } from '@hearsay/common/options/profile';
import type { TopicLimits } from '@hearsay/common/protocol/member-profile';
import { bytesOf } from '@hearsay/common/sizes';
import {
  completeSettings,
  type PeerValues,
  peerOptions,
  usesSeeds,
} from '@hearsay/peer/settings/options';
import { withPreset } from '@hearsay/peer/settings/presets';
import type { SeedSource } from '@hearsay/runtime/node-config';
import { type SeedSettings, seedOptions } from '@hearsay/seed/settings';
import { guardsClosedNetwork } from '@hearsay/service/cli/redis-port';
import { publishRates } from '@hearsay/service/publishing/publish-rate';
import type { Environment } from './environment.js';
import { ConfigError } from './errors.js';
import { offeredRows } from './flag-options.js';
import { checkNames, givenKeys, invalidOption, readOptions, readValue } from './option-reader.js';
import type { PeerOptions, SeedOptions, TopicOptions, TopicSelector } from './types.js';

export interface EmbeddedPeerValues extends PeerValues, SeedSource {
  readonly queueSize: number | undefined;
  readonly echo: boolean;
  readonly publishRate: number;
  /** The password that the library has made for its Redis port. */
  readonly redisPassword: string | undefined;
  /** The option `port`, if this is a worker that listens on another port. */
  readonly givenPort?: number;
}

export const seedOptionNames = optionNames(seedOptions);

export const peerOptionNames = [...optionNames(peerOptions), 'queueSize', 'publishRate', 'echo'];

function optionNames(options: Options): string[] {
  return ['seeds', 'secret', ...offeredRows(options).map(({ name }) => name), 'logger', 'signal'];
}

export function readSeedOptions(
  options: SeedOptions,
  environment: Environment,
): SeedSettings & SeedSource {
  checkCommonOptions(options, seedOptionNames);
  const values = { ...readOptions(seedOptions, options), ...readSecret(options) };
  // A seed on any free port is in no config.txt.
  const source = seedSource(options, values.port === 0 ? [] : environment.defaultSeeds('seed'));
  const isAlone = source.seeds?.length === 0;
  return { ...values, ...source, port: values.port ?? (isAlone ? 0 : undefined) };
}

export function readPeerOptions(
  options: PeerOptions,
  environment: Environment,
): EmbeddedPeerValues {
  checkCommonOptions(options, peerOptionNames);
  const hasSeeds = (options.seeds?.length ?? 0) > 0;
  const { tags, topics, control = 'off', logLiveness = 'off', ...asFlags } = options;
  const read = readOptions(peerOptions, { ...asFlags, control, logLiveness });
  const isGiven = (key: string) =>
    givenKeys(peerOptions, options).includes(key) || (key === 'config' && hasSeeds);
  const source = seedSource(options, environment.defaultSeeds('peer'));
  // The seeds of a simulated network count as given. A config.txt that happens to be here does not.
  const isOfCourse = isGiven('config') || (usesSeeds(read) && (source.seeds?.length ?? 0) > 0);
  const preset = options.profile === undefined && !isOfCourse ? 'lan' : read.preset;
  const values = { ...withPreset({ ...read, preset }, isGiven), ...readSecret(options) };
  if (usesSeeds(values) && source.seeds?.length === 0) {
    throw new ConfigError(
      'INVALID_OPTION',
      "this peer has no seeds: name them, like `seeds: ['127.0.0.1:5001']`, " +
        "or use `overlay: 'mesh'`, which needs none",
    );
  }
  if (!usesSeeds(values) && hasSeeds) {
    throw new ConfigError(
      'INVALID_OPTION',
      "a peer with `overlay: 'mesh'`, `transport: 'udp'`, `neighbors`, `connect` or `noSeeds` " +
        'uses no seeds: leave `seeds` out, and name other peers with `connect`',
    );
  }
  const isAutomatic = options.gossipInterval !== undefined || options.gossipCount !== undefined;
  const { echo = false } = options;
  if (typeof echo !== 'boolean') throw invalidOption('echo', echo, 'Use true or false.');
  const { usual, max } = publishRates(values);
  const rate = options.publishRate ?? usual;
  const rates = integer({ min: 1, max: Math.min(max, 1e8), example: Math.min(usual, 1_000) });
  const queueSize = options.queueSize ?? undefined;
  const queueSizes = integer({ min: 1, max: 1_000_000, example: 1_024 });
  const needsPassword = guardsClosedNetwork(values) && values.redisPasswordFile === undefined;
  return {
    ...values,
    ...source,
    publishRate: rate === usual ? usual : readValue('publishRate', rate, rates),
    echo,
    redisPassword: needsPassword ? randomBytes(24).toString('hex') : undefined,
    tags: readTags(tags),
    topics: readTopics(topics),
    logDir: options.logDir ?? '',
    gossipIntervalMs: isAutomatic ? values.gossipIntervalMs : Number.POSITIVE_INFINITY,
    // With a count, automatic messages are also sent with `udp` and in a mesh.
    gossipCount: completeSettings(values).gossipCount,
    queueSize: queueSize === undefined ? undefined : readValue('queueSize', queueSize, queueSizes),
  };
}

/** The error must not quote the value. */
function readSecret(options: PeerOptions | SeedOptions): SecretValue {
  if (options.secret === undefined) return {};
  const lines: unknown[] = [options.secret].flat();
  if (lines.every((line) => typeof line === 'string')) return { secret: lines.join('\n') };
  throw new ConfigError(
    'INVALID_OPTION',
    `secret: a value of type ${typeof options.secret} is not valid. Use the text that ` +
      '`hearsay secret` prints.',
  );
}

function readTags(tags: PeerOptions['tags'] = {}): PeerValues['tags'] {
  refuseOption(tagsProblem(tags));
  return Object.entries(tags);
}

function readTopics(topics: PeerOptions['topics'] = []): PeerValues['topics'] {
  if (Array.isArray(topics)) {
    for (const topic of topics) refuseOption(topicProblem(topic));
    return topics.map((topic) => [topic, {}]);
  }
  if (!isObject(topics)) {
    throw invalidOption('topics', topics, "Use ['builds'], or { builds: { rate: 5 } }.");
  }
  return Object.entries(topics).map(([topic, limits]) => [topic, readTopicLimits(topic, limits)]);
}

export function readTopicLimits(topic: TopicSelector, limits: TopicOptions): TopicLimits {
  checkNames(limits, ['rate', 'size']);
  const { rate, size } = limits;
  const read = { rate, size: typeof size === 'string' ? bytesOf(size) : size };
  refuseOption(selectorProblem(topic, read));
  return read;
}

/** Throws if there is a problem. */
export function refuseOption(problem: string | undefined): void {
  if (problem !== undefined) throw new ConfigError('INVALID_OPTION', problem);
}

function checkCommonOptions(options: PeerOptions | SeedOptions, names: readonly string[]): void {
  checkNames(options, names);
  const { seeds, config, logger, signal } = options;
  const isText = (seed: unknown) => typeof seed === 'string' && seed.trim() !== '';
  if (seeds !== undefined && !(Array.isArray(seeds) && seeds.every(isText))) {
    throw invalidOption('seeds', seeds, "Use a list of addresses, like ['127.0.0.1:5001'].");
  }
  if (seeds !== undefined && config !== undefined) {
    const line = '`seeds` and `config` exclude each other: leave one of them out';
    throw new ConfigError('INVALID_OPTION', line);
  }
  for (const name of ['key', 'cert'] as const) {
    if (!String(options[name]).includes('-----BEGIN')) continue;
    // Other errors would quote the value.
    throw new ConfigError('INVALID_OPTION', `${name}: give the path of a file, not its content`);
  }
  const canLog = typeof logger?.info === 'function' && typeof logger.warn === 'function';
  if (logger !== undefined && !canLog) {
    throw invalidOption('logger', logger, 'Use an object with the methods info and warn.');
  }
  if (signal !== undefined && typeof signal?.addEventListener !== 'function') {
    throw invalidOption('signal', signal, 'Use the signal of an AbortController.');
  }
}

/** Empty if the seeds are read from a file. */
function seedSource(
  { seeds, config }: PeerOptions | SeedOptions,
  defaultSeeds: readonly string[] | undefined,
): Partial<SeedSource> {
  const named = seeds ?? (config === undefined ? defaultSeeds : undefined);
  return named === undefined ? {} : { seeds: named, config: '`seeds`' };
}
