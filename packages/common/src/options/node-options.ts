/** The rows that the option tables of seed and peer have in common. */
import type { RecordOf } from '../log/records.js';
import { isKey } from '../protocol/member-profile.js';
import { failure, type Result, success } from '../result.js';
import { choice, file, flag, option, time, unset, type Values } from './builders.js';
import { type Endpoint, parseEndpoints } from './parsers.js';

/** The largest random seed. */
export const randomSeedMax = 2 ** 31 - 1;

export const config = file('--config FILE', 'config.txt', {
  help: 'file with the seeds, one IP:port per line',
});

export const keyOptions = {
  key: file('--key FILE', unset('a temporary one'), {
    heading: 'Encryption (--transport tls):',
    help: 'private key of this node (create it with: peer keygen)',
    isForSecurity: true,
  }),
  cert: file('--cert FILE', unset('a temporary one'), {
    help: 'certificate of that key, unless the --key file holds it',
    isForSecurity: true,
  }),
  secretFile: file('--secret-file FILE', unset('HEARSAY_SECRET, or none'), {
    heading: 'Closed network:',
    help: 'admit only nodes that have a secret of this file (create one with: hearsay secret)',
    isNeverGuessed: true,
    isForSecurity: true,
  }),
  ca: file('--ca FILE', unset('none'), {
    help: 'admit only nodes whose --cert was issued by a certificate authority in this file',
    isNeverGuessed: true,
    isForSecurity: true,
  }),
};

/** The secret has no flag, because other users of the machine can read a command line. */
export interface SecretValue {
  /** From `HEARSAY_SECRET` or the library's option. It has the format of a `--secret-file`. */
  readonly secret?: string | undefined;
}

export type ClosingValues = SecretValue & Values<typeof keyOptions>;

/** What closes the network to strangers. Undefined in an open network. */
export function closedBy({
  secret,
  secretFile,
  ca,
}: Partial<ClosingValues>): 'secret' | 'ca' | undefined {
  if (secret !== undefined || secretFile !== undefined) return 'secret';
  return ca === undefined ? undefined : 'ca';
}

/** A closed network always uses TLS. */
export function withTlsIfClosed<V extends ClosingValues & { transport: string }>(values: V): V {
  const isPlain = values.transport === 'tcp';
  return isPlain && closedBy(values) !== undefined ? { ...values, transport: 'tls' } : values;
}

function parseNetworkName(text: string) {
  return isKey(text)
    ? success(text)
    : failure('Use up to 64 letters, digits and . _ / -, like shop-staging.');
}

export const network = option('--network NAME', unset('none'), parseNetworkName, {
  help: 'name of the network; peers with another name or without one are refused',
  isNeverGuessed: true,
});

export const format = choice('--format WHICH', 'ports', ['ports', 'literal'], {
  help: "ports: messages name nodes by IP and port; literal: the assignment's, with IPs only",
});

/** Parses where a server listens. @param example a port for the error. */
export function parseServerEndpoint(text: string, example = 7_100): Result<Endpoint, string> {
  const parsed = parseEndpoints(text);
  const [endpoint, ...others] = parsed.ok ? parsed.value : [];
  return endpoint !== undefined && others.length === 0
    ? success(endpoint)
    : failure(`Use a port, or a host and a port, like ${example} or 0.0.0.0:${example}.`);
}

export const http = option('--http [HOST:]PORT', unset('off'), parseServerEndpoint, {
  heading: 'Logging:',
  help: 'serve /metrics, /healthz and /readyz; on 127.0.0.1 unless a host is given',
  isNeverGuessed: true,
});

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

/** The `--decide` of `hearsay lab`, whose commands pass it on to the seeds that they start. */
export const decideOption = choice('--decide HOW', unset('alone'), ['alone', 'majority'], {
  help: 'alone, or majority: the seeds vote on each change of their lists',
});

/** The fields of a node's first record that no option gives. They may also replace the others. */
export type StartFacts<Event extends 'seed-started' | 'peer-started'> = Partial<RecordOf<Event>> &
  Pick<RecordOf<'seed-started'>, 'version' | 'node' | 'process'>;
