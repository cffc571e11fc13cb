/** The options of the `seed` command. */

import {
  certSetting,
  configSetting,
  keySetting,
  logDirSetting,
  logFormatSetting,
  quietSetting,
  statusIntervalSetting,
} from '@hearsay/runtime/cli/common-settings';
import { duration, ip, oneOf, path, port } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting, type Values } from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';

export const seedProgram = {
  name: 'seed',
  version,
  meaning: 'Keeps the list of peers of a Hearsay network.',
  examples: [
    { command: 'npx --no-install seed', does: 'use the next free entry of config.txt' },
    { command: 'npx --no-install seed --port 5002', does: 'the seed at port 5002' },
    { command: 'npx --no-install seed --decide majority', does: 'vote with the other seeds' },
    { command: 'npx --no-install seed --data-dir data', does: 'keep the list across restarts' },
    { command: 'npx --no-install seed --trust-reports', does: 'remove reported peers at once' },
    { command: 'npx --no-install seed --log-format json', does: 'log as JSON lines' },
  ],
  settings: {
    port: setting<number | undefined>({
      heading: 'Network:',
      flag: '--port',
      value: 'N',
      meaning: 'port to listen on',
      parse: port,
      fallback: undefined,
      fallbackText: 'the first entry of the config that is free here',
    }),
    host: setting<string | undefined>({
      flag: '--host',
      value: 'IP',
      meaning: 'IP to listen on',
      parse: ip,
      fallback: undefined,
      fallbackText: 'the one in the config, else 127.0.0.1',
    }),
    config: configSetting,
    transport: setting<'tcp' | 'tls'>({
      flag: '--transport',
      value: 'HOW',
      meaning: 'tcp, or tls: encrypted; all nodes must use the same',
      parse: oneOf(['tcp', 'tls']),
      fallback: 'tcp',
      fallbackText: 'tcp',
    }),
    key: { ...keySetting, heading: 'Encryption (--transport tls):' },
    cert: certSetting,
    decide: setting<'alone' | 'majority'>({
      heading: 'Peer list:',
      flag: '--decide',
      value: 'HOW',
      meaning: 'alone, or majority: list or remove a peer only if most seeds agree',
      parse: oneOf(['alone', 'majority']),
      fallback: 'alone',
      fallbackText: 'alone',
    }),
    dataDir: setting<string | undefined>({
      flag: '--data-dir',
      value: 'DIR',
      meaning: 'folder in which the seed keeps its key and its list for the next start',
      parse: path,
      fallback: undefined,
      fallbackText: 'none',
    }),
    trustReports: {
      flag: '--trust-reports',
      meaning:
        'remove reported peers without probing them, as older editions of the assignment require',
    },
    probeInterval: setting({
      flag: '--probe-interval',
      value: 'TIME',
      meaning: 'time without an answer before a listed peer is probed',
      parse: duration({ min: 100, max: 3_600_000, example: 60_000 }),
      fallback: 60_000,
      fallbackText: '1m',
    }),
    logDir: { ...logDirSetting, heading: 'Logging:' },
    logFormat: logFormatSetting,
    quiet: quietSetting,
    statusInterval: statusIntervalSetting,
  },
} as const satisfies Program<Settings>;

export type SeedValues = Values<(typeof seedProgram)['settings']>;
