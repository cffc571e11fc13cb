/**
 * The defaults of `--profile lan`, for services on a local network. The profile `course` has the
 * defaults of the option table. In the code a profile is called a preset, because `Profile` is what
 * a member says about itself.
 */

import { formatDuration } from '@hearsay/common/options/parsers';
import { messageRateOf } from '@hearsay/common/options/service-options';
import type { PeerLimits } from '../limits.js';
import { isUdp, type PeerValues, peerOptions } from './options.js';

type OptionName = keyof typeof peerOptions;

/**
 * A frozen member misses its sixth request after six to seven seconds, so a pause of five seconds
 * causes no death.
 */
const lanValues = {
  overlay: 'mesh',
  noSeeds: true,
  gossipIntervalMs: Number.POSITIVE_INFINITY,
  livenessIntervalMs: 1_000,
  strikesMax: 6,
  detect: 'fast',
  messageRate: 10_000_000,
  logDir: '',
  logLiveness: 'off',
  logEvents: 'operator',
} satisfies Partial<PeerValues>;

const lanLimits = {
  // Six refused probes and the time to refute a death take less than a second together.
  fastProbePauseMs: 20,
  refuteMs: 500,
  // A single late answer is common under load, and each suspicion adds two floods to that load.
  suspectStrikes: 3,
  // Otherwise an idle member of a closed mesh would spend most of its time on TLS handshakes.
  neighborProbeIntervals: 120,
} satisfies Partial<PeerLimits>;

const presets = {
  course: { defaults: {}, limits: undefined },
  lan: { defaults: lanValues, limits: lanLimits },
};

/** The limits that follow from the profile and from the message rate. */
export function limitsFor(values: PeerValues, usual: PeerLimits): PeerLimits {
  const own = presets[values.preset].limits;
  const limits = own === undefined ? usual : { ...usual, ...own };
  const rate = messageRateOf(values);
  if (rate === peerOptions.messageRate.fallback) return limits;
  return { ...limits, neighborMessagesPerSecondMax: rate, topicMessagesPerSecondMax: rate };
}

/** The rows of the table that give way if the user has set one of the other options. */
const replacedBy: Partial<Record<OptionName, readonly OptionName[]>> = {
  overlay: ['config', 'neighbors', 'neighborsMin', 'alpha'],
  noSeeds: ['config'],
  gossipIntervalMs: ['gossipCount'],
};

/** @param isGiven whether the user has set an option, which then keeps its value. */
export function withPreset<V extends PeerValues>(
  values: V,
  isGiven: (name: OptionName) => boolean,
): V {
  const applies = (name: OptionName) =>
    ![name, ...(replacedBy[name] ?? [])].some(isGiven) && !(name === 'overlay' && isUdp(values));
  const defaults = Object.entries(presets[values.preset].defaults).filter(([name]) =>
    applies(name as OptionName),
  );
  return { ...values, ...Object.fromEntries(defaults) };
}

/** The paragraph of `peer --help` that explains the table. */
export function lanHelp(): string {
  const flags = Object.entries(lanValues).flatMap(([name, value]) => {
    const { flag, placeholder } = peerOptions[name as OptionName];
    if (value === '') return [];
    if (value === true) return flag;
    if (placeholder !== 'TIME') return `${flag} ${value}`;
    return `${flag} ${Number.isFinite(value) ? formatDuration(value as number) : 'off'}`;
  });
  return (
    `--profile lan sets these defaults, which any flag overrides: ${flags.join(' ')}. ` +
    'With --config, the peer uses seeds instead of a mesh. With a secret, --ca or --open, it ' +
    'listens on the IP that leads to the other members, and otherwise only on loopback. The peer ' +
    'also writes a log file only with --log-dir, waits longer for others while it is slow ' +
    'itself, and leaves the network on SIGTERM or Ctrl-C.'
  );
}
