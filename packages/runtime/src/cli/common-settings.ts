/** Flags shared by seed and peer. */

import type { LogFormat } from '../log/node-log.js';
import { duration, oneOf, path } from './option-values.js';
import { type SwitchSetting, setting } from './settings.js';

/** Largest random seed. */
export const randomSeedMax = 2 ** 31 - 1;

export const configSetting = setting({
  flag: '--config',
  value: 'FILE',
  meaning: 'file with the seeds, one IP:port per line',
  parse: path,
  fallback: 'config.txt',
  fallbackText: 'config.txt',
});

export const keySetting = setting<string | undefined>({
  flag: '--key',
  value: 'FILE',
  meaning: 'private key of this node (create it with: peer keygen)',
  parse: path,
  fallback: undefined,
  fallbackText: 'a temporary one',
});

export const certSetting = setting<string | undefined>({
  flag: '--cert',
  value: 'FILE',
  meaning: 'certificate of that key',
  parse: path,
  fallback: undefined,
  fallbackText: 'a temporary one',
});

export const logDirSetting = setting({
  flag: '--log-dir',
  value: 'DIR',
  meaning: 'folder of the log file; old logs are kept as .1, .2 etc.',
  parse: path,
  fallback: 'logs',
  fallbackText: 'logs',
});

export const logFormatSetting = setting<LogFormat>({
  flag: '--log-format',
  value: 'FORMAT',
  meaning: 'text, or json (one object per line)',
  parse: oneOf(['text', 'json']),
  fallback: 'text',
  fallbackText: 'text',
});

export const quietSetting: SwitchSetting = {
  flag: '--quiet',
  meaning: 'write only to the log file, not to the screen',
};

export const statusIntervalSetting = setting({
  flag: '--status-interval',
  value: 'TIME',
  meaning: 'interval between status records in the log file',
  parse: duration({ min: 100, max: 3_600_000, example: 10_000 }),
  fallback: 10_000,
  fallbackText: '10s',
});
