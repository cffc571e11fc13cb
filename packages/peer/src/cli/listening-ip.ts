/** Chooses the IP of a peer that was given none: the one that leads to the other nodes. */

import { type Address, isLoopbackIp } from '@hearsay/common/address';
import { addressesOf, type Contact, usableIps } from '@hearsay/common/node/host-name';
import type { Machine } from '@hearsay/runtime/machine';
import { behaviorOf } from '../settings/behavior.js';
import type { PeerValues } from '../settings/options.js';

/** `doubt` is a warning, or the error if there is no IP. */
type Choice = ({ ip: string; doubt?: string } | { ip: undefined; doubt: string }) & {
  /** Set if the choice would be better once a name resolves. */
  awaited?: string | undefined;
};

/** Addresses for documentation, which only the default route leads to. Nothing is sent to them. */
const farAway = ['203.0.113.1', '2001:db8::1'].map((ip) => ({ ip, port: 9 }));
/** Debian's /etc/hosts has this IP for the machine's own name. It says nothing about others. */
const debianOwnIp = '127.0.1.1';

export async function chooseIp(
  { host, port, preset }: PeerValues,
  contacts: readonly Contact[],
  machine: Machine,
): Promise<Choice> {
  if (machine.ipToward === undefined || !isLoopbackIp(host)) return { ip: host };
  const { choosesIp } = behaviorOf({ preset });
  const known = contacts.flatMap((one) =>
    addressesOf('ip' in one ? one : { ...one, ips: usableIps(one.ips) }),
  );
  const remote = known.filter(({ ip }) => !isLoopbackIp(ip));
  const [unresolved] = contacts.flatMap((one) => ('ip' in one || one.ips.length > 0 ? [] : one));
  const isLocal = choosesIp
    ? remote.length === 0 && !unresolved && known.some(({ ip }) => ip !== debianOwnIp)
    : remote.length < known.length || contacts.length === 0;
  if (isLocal) return { ip: host };
  const own = machine.ownIps?.() ?? [];
  // The others will dial the IP that the list or the name has for this machine.
  const listed = remote.flatMap((one) => (one.port === port && own.includes(one.ip) ? one.ip : []));
  if (choosesIp && listed[0] !== undefined)
    return oneOf(listed, listed[0], 'the first in --connect');
  const toward = await firstRoute(remote, machine);
  if (toward !== undefined) return { ip: toward };
  if (!choosesIp && !unresolved) return { ip: host };
  const choice = await chooseBlindly(host, usableIps(own), machine);
  // Under `lan` the first member must not wait, because its name appears only when it is ready.
  const waits = unresolved && choice.doubt !== undefined && !(choosesIp && choice.ip !== undefined);
  return waits ? { ...choice, awaited: `no IP of ${unresolved.host} is known` } : choice;
}

/** No other node is known yet, so only the machine's interfaces and routes can decide. */
async function chooseBlindly(host: string, own: string[], machine: Machine): Promise<Choice> {
  const ip = (await firstRoute(farAway, machine)) ?? (own.length === 1 ? own[0] : undefined);
  if (ip !== undefined) return oneOf(own, ip, 'that of the default route');
  if (own.length === 0) {
    const doubt = `this machine has no network: listening on ${host}; restart when it has one`;
    return { ip: host, doubt };
  }
  const cause = `this machine has several IPs (${own.join(', ')}) and no default route`;
  return { ip: undefined, doubt: `${cause}: choose one with --host` };
}

function oneOf(ips: readonly string[], ip: string, why: string): Choice {
  if (ips.every((other) => other === ip)) return { ip };
  const cause = `this machine has several IPs (${[...new Set(ips)].join(', ')})`;
  return { ip, doubt: `${cause}: listening on ${ip}, ${why}; choose another with --host` };
}

async function firstRoute(targets: readonly Address[], { ipToward }: Machine) {
  for (const target of targets) {
    const ip = await ipToward?.(target);
    if (ip !== undefined) return ip;
  }
  return undefined;
}
