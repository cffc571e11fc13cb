/**
 * Tells a person at a terminal to start a seed, if that would help. A lack of registrations is not
 * reason enough: a running seed closes the connection of a peer that was frozen, for example. A
 * seed of another machine cannot be started here, and may be running behind a firewall.
 */
import { isLoopbackIp, type NodeId, parseAddress } from '@hearsay/common/address';
import type { LogRecord } from '@hearsay/common/log/records';
import type { SeedLoss } from '@hearsay/common/reasons';
import type { Machine } from '@hearsay/runtime/machine';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { type PeerValues, peerDefaults } from '../settings/options.js';

type AdviceValues = Pick<PeerValues, 'config' | 'transport' | 'periodMs'>;

/** After any other loss, a program has accepted the connection, or the fault is this peer's. */
const signsOfAbsence: readonly SeedLoss[] = ['refused', 'timed-out', 'unreachable'];

/** Follows the records of a peer, and advises once each time that too many seeds are down. */
export function seedAdvice(
  values: AdviceValues,
  machine: Pick<Machine, 'ownIps'>,
): (record: LogRecord) => string | undefined {
  const isDown = new Map<NodeId, boolean>();
  /** The size of a majority, while the peer lacks one and has not advised yet. */
  let needed: number | undefined;
  return (record) => {
    if (record.event === 'seed-lost') {
      isDown.set(record.seed, signsOfAbsence.includes(record.reason));
    } else if (record.event === 'registered' && record.seed !== undefined) {
      isDown.set(record.seed, false);
    } else if (record.event === 'majority-lacking' || record.event === 'majority-reached') {
      for (const seed of record.seeds) isDown.set(seed, false);
      needed = record.event === 'majority-lacking' ? record.needed : undefined;
    } else {
      return undefined;
    }
    const running = isDown
      .values()
      .filter((down) => !down)
      .toArray().length;
    if (needed === undefined || running >= needed || running === isDown.size) return undefined;
    needed = undefined;
    const down = [...isDown.keys()].filter((seed) => isDown.get(seed));
    return adviceText(values, down, machine.ownIps?.() ?? []);
  };
}

/** A name that does not resolve counts as that of another machine. */
function isOnThisMachine(seed: NodeId, ownIps: readonly string[]): boolean {
  const address = parseAddress(seed);
  return address.ok && (isLoopbackIp(address.value.ip) || ownIps.includes(address.value.ip));
}

/** Names the command for a seed that this peer can use. */
function adviceText(
  { config, transport, periodMs }: AdviceValues,
  down: readonly NodeId[],
  ownIps: readonly string[],
): string {
  const name = config.includes(' ') ? `"${config}"` : config;
  const configOption = config === peerDefaults.config ? '' : ` --config ${name}`;
  const tlsOption = transport === 'tls' ? ' --transport tls' : '';
  const seed = `${typedCommand('seed')}${configOption}${tlsOption}`;
  const advice = down.some((one) => isOnThisMachine(one, ownIps))
    ? `Too few seeds answer. Start one in another terminal: ${seed}`
    : `Too few seeds answer. This peer cannot reach ${down.slice(0, 3).join(', ')}.\n` +
      `Check the network and the firewalls, and that each seed's own machine runs: ${seed}`;
  if (periodMs === undefined) return advice;
  return `${advice}\nOther peers can still join with --connect. For no seeds, add --no-seeds.`;
}
