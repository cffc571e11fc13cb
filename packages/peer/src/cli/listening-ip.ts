/**
 * Chooses the IP of a peer that was given none: the one that leads to the other nodes. One node on
 * another machine is enough for that, because the nodes of this machine reach such an IP too.
 */

import { type Address, isIpv6, isLoopbackIp } from '@hearsay/common/address';
import { addressesOf, type Contact, usableIps } from '@hearsay/common/node/host-name';
import { isLinkLocalIp, type Machine } from '@hearsay/runtime/machine';
import { behaviorOf } from '../settings/behavior.js';
import type { PeerValues } from '../settings/options.js';

/** `doubt` is a warning, or the error if there is no IP. */
export type IpChoice = ({ ip: string; doubt?: string } | { ip: undefined; doubt: string }) & {
  /** Set if the choice would be better once a name resolves, or once there is a route. */
  awaited?: string | undefined;
};

/** Addresses for documentation, which only the default route leads to. Nothing is sent to them. */
const farAway = ['203.0.113.1', '2001:db8::1'].map((ip) => ({ ip, port: 9 }));
/** Debian's /etc/hosts has this IP for the machine's own name. It says nothing about others. */
const debianOwnIp = '127.0.1.1';
/** So many members of each family are checked, if their name has both. */
const checkedMax = 16;

export async function chooseIp(
  { host, port, preset }: PeerValues,
  contacts: readonly Contact[],
  machine: Machine,
): Promise<IpChoice> {
  if (machine.ipToward === undefined || !isLoopbackIp(host)) return { ip: host };
  const { choosesIp } = behaviorOf({ preset });
  const known = contacts.flatMap((one) =>
    addressesOf('ip' in one ? one : { ...one, ips: usableIps(one.ips) }),
  );
  const remote = known.filter(({ ip }) => !isLoopbackIp(ip));
  const [unresolved] = contacts.flatMap((one) => ('ip' in one || one.ips.length > 0 ? [] : one));
  const prefersLoopback = choosesIp
    ? !unresolved && known.some(({ ip }) => ip !== debianOwnIp)
    : remote.length < known.length || contacts.length === 0;
  if (prefersLoopback && remote.length === 0) return { ip: host };
  const own = machine.ownIps?.() ?? [];
  // Kubernetes writes the IP of the cluster's first family first.
  const [namedIp = ''] = machine.namedIps?.().filter((ip) => own.includes(ip)) ?? [];
  const prefersIpv6 = choosesIp && isIpv6(namedIp);
  const isListening = choosesIp ? machine.isListening : undefined;
  for (const members of await inOrderOfFamilies(contacts, prefersIpv6, isListening)) {
    // The others will dial the IP that the list or the name has for this machine.
    const listed = members.filter((one) => one.port === port && own.includes(one.ip));
    const ips = listed.map(({ ip }) => ip);
    if (choosesIp && ips[0] !== undefined) return oneOf(ips, ips[0], 'the first in --connect');
    const toward = await firstRoute(members, machine);
    if (toward !== undefined) return { ip: toward };
  }
  if (!choosesIp && prefersLoopback) return { ip: host };
  if (!choosesIp && !unresolved) return withoutRoute(remote);
  if (prefersIpv6 && unresolved) return { ip: namedIp };
  const choice = await chooseBlindly(host, usableIps(own), machine);
  // Under `lan` a member must not wait, because it may have to run before its name appears.
  const waits = unresolved && choice.doubt !== undefined && !(choosesIp && choice.ip !== undefined);
  return waits ? { ...choice, awaited: `no IP of ${unresolved.host} is known` } : choice;
}

/** On loopback the peer could not reach these nodes even after the network has come up. */
function withoutRoute(targets: readonly Address[]): IpChoice {
  const ips = [...new Set(targets.map(({ ip }) => ip))];
  const cause = `this machine has no route to ${ips.slice(0, 3).join(', ')}`;
  const remedy = 'connect it to that network, or give its IP with --host';
  return { ip: undefined, doubt: `${cause}: ${remedy}`, awaited: cause };
}

/**
 * The remote addresses of the contacts, first with the better family of each name and then with the
 * other. All members must use one family, so members that already run overrule the preference.
 */
async function inOrderOfFamilies(
  contacts: readonly Contact[],
  prefersIpv6: boolean,
  isListening: Machine['isListening'],
): Promise<Address[][]> {
  const addressesWith = (usesIpv6: boolean) =>
    contacts
      .flatMap((one) =>
        addressesOf('ip' in one ? one : { ...one, ips: ofFamily(one.ips, usesIpv6) }),
      )
      .filter(({ ip }) => !isLoopbackIp(ip));
  const orders = [addressesWith(prefersIpv6), addressesWith(!prefersIpv6)];
  if (!isListening || JSON.stringify(orders[0]) === JSON.stringify(orders[1])) return orders;
  const isInUse = async (addresses: Address[]) =>
    (await Promise.all(addresses.slice(0, checkedMax).map(isListening))).includes(true);
  const [usesPreferred, usesOther] = await Promise.all(orders.map(isInUse));
  return usesOther && !usesPreferred ? orders.toReversed() : orders;
}

/** The IPs of one family, or of the other if there are none. */
function ofFamily(ips: readonly string[], usesIpv6: boolean): string[] {
  return usableIps(ips, usesIpv6 && ips.some(isIpv6) ? '::' : undefined);
}

/** No other node is known yet, so only the machine's interfaces and routes can decide. */
async function chooseBlindly(host: string, own: string[], machine: Machine): Promise<IpChoice> {
  const ip = (await firstRoute(farAway, machine)) ?? (own.length === 1 ? own[0] : undefined);
  if (ip !== undefined) return oneOf(own, ip, 'that of the default route');
  if (own.length === 0) {
    const linkLocalIp = await machine.ipToward?.(farAway[0] as Address);
    if (linkLocalIp !== undefined) return { ip: linkLocalIp };
    const doubt = `this machine has no network: listening on ${host}; restart when it has one`;
    return { ip: host, doubt };
  }
  const cause = `this machine has several IPs (${own.join(', ')}) and no default route`;
  return { ip: undefined, doubt: `${cause}: choose one with --host` };
}

function oneOf(ips: readonly string[], ip: string, why: string): IpChoice {
  if (ips.every((other) => other === ip)) return { ip };
  const cause = `this machine has several IPs (${[...new Set(ips)].join(', ')})`;
  return { ip, doubt: `${cause}: listening on ${ip}, ${why}; choose another with --host` };
}

/**
 * The own IP that leads to the first reachable target. A link-local IP counts only for a target on
 * its link: an IPv6 pod may have such an IPv4 address, through which it can only dial out.
 */
export async function firstRoute(targets: readonly Address[], { ipToward }: Machine) {
  for (const target of targets) {
    const ip = await ipToward?.(target);
    if (ip !== undefined && (!isLinkLocalIp(ip) || isLinkLocalIp(target.ip))) return ip;
  }
  return undefined;
}
