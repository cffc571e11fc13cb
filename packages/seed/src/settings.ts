/**
 * The settings of a seed. Each row is a flag of the `seed` command, an option of `createSeed`, and
 * a field of `SeedSettings`.
 */
import {
  choice,
  defaultsOf,
  file,
  flag,
  option,
  port,
  time,
  unset,
  type Values,
} from '@hearsay/common/options/builders';
import * as shared from '@hearsay/common/options/node-options';
import { ip } from '@hearsay/common/options/parsers';

export const seedOptions = {
  port: port('--port N', unset('the first entry of the config that is free here'), {
    heading: 'Network:',
    help: 'port to listen on',
  }),
  host: option('--host IP', unset('the one in the config, else 127.0.0.1'), ip, {
    help: 'IP to listen on',
  }),
  config: shared.config,
  network: shared.network,
  format: shared.format,
  transport: choice('--transport HOW', 'tcp', ['tcp', 'tls'], {
    help: 'tcp, or tls: encrypted; all nodes must use the same',
  }),
  decide: choice('--decide HOW', 'alone', ['alone', 'majority'], {
    heading: 'Peer list:',
    help: 'alone, or majority: list or remove a peer only if most seeds agree',
  }),
  dataDir: file('--data-dir DIR', unset('none'), {
    help: 'folder in which the seed keeps its key and its list for the next start',
  }),
  trustReports: flag('--trust-reports', {
    help: 'remove reported peers without probing them, as older editions of the assignment require',
  }),
  probeIntervalMs: time('--probe-interval TIME', '1m', ['100ms', '1h'], {
    help: 'time without an answer before a listed peer is probed',
  }),
  ...shared.logFileOptions,
  quiet: shared.quiet,
  statusIntervalMs: shared.statusIntervalMs,
  http: shared.http,
  ...shared.keyOptions,
};

export type SeedSettings = Values<typeof seedOptions> & shared.SecretValue;

export const seedDefaults = defaultsOf(seedOptions);
