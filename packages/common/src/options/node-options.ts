/** The rows that the option tables of seed and peer have in common. */
import type { RecordOf } from '../log/records.js';
import { choice, file, flag, time, unset } from './builders.js';

/** The largest random seed. */
export const randomSeedMax = 2 ** 31 - 1;

export const config = file('--config FILE', 'config.txt', {
  help: 'file with the seeds, one IP:port per line',
});

export const keyOptions = {
  key: file('--key FILE', unset('a temporary one'), {
    heading: 'Encryption (--transport tls):',
    help: 'private key of this node (create it with: peer keygen)',
  }),
  cert: file('--cert FILE', unset('a temporary one'), { help: 'certificate of that key' }),
};

export const logFileOptions = {
  logDir: file('--log-dir DIR', 'logs', {
    heading: 'Logging:',
    help: 'folder of the log file; old logs are kept as .1, .2 etc.',
  }),
  logFormat: choice('--log-format FORMAT', 'text', ['text', 'json'], {
    help: 'text, or json (one object per line)',
  }),
};

export const quiet = flag('--quiet', { help: 'write only to the log file, not to the screen' });

export const statusIntervalMs = time('--status-interval TIME', '10s', ['100ms', '1h'], {
  heading: 'Logging:',
  help: 'interval between status records in the log file',
});

/** The `--decide` of the lab's commands, which they pass on to the seeds that they start. */
export const decideOption = choice('--decide HOW', unset('alone'), ['alone', 'majority'], {
  help: 'alone, or majority: the seeds vote on each change of their lists',
});

/** The fields of a node's first record that no option gives. They may also replace the others. */
export type StartFacts<Event extends 'seed-started' | 'peer-started'> = Partial<RecordOf<Event>> &
  Pick<RecordOf<'seed-started'>, 'version' | 'node' | 'process'>;
