/**
 * Warns when the machine loses the IP on which a node listens, as after a new DHCP lease. The
 * listening socket stays open, so the node works again if the IP returns. An unplugged cable does
 * not count, because the machine keeps its IP then, and a restart would not help.
 */
import { isIpv6, isLoopbackIp, isWildcardIp, type NodeRole } from '../address.js';
import type { NodeContext } from './base-node.js';

interface Interfaces {
  readonly canBind?: (ip: string) => Promise<boolean>;
  readonly ownIps?: () => string[] | undefined;
}

const remedies = {
  peer: {
    wait: 'the peer rejoins when this IP returns',
    move: 'restart the peer unless it does so itself',
  },
  seed: {
    wait: 'peers reach the seed again when this IP returns',
    move: "change the seed's line in the config of every machine, and restart the nodes",
  },
};

export function watchAddress(
  { runtime, timers, limits, self }: NodeContext,
  role: NodeRole,
  listenIp: string,
  { canBind, ownIps }: Interfaces,
): void {
  // A node that listens on all IPs depends on the one that it advertises, unless a router has that.
  const ip = isWildcardIp(listenIp) ? ownIps?.()?.find((own) => own === self.ip) : listenIp;
  if (canBind === undefined || ip === undefined || isLoopbackIp(ip)) return;
  let hasIp = true;
  let lastRemedy: string | undefined;
  const timer = timers.create(() => {
    timer.aboutAfter(limits.refreshBackoffMsMax);
    // The result is logged at the next check, since the node may have ended before it arrives.
    void canBind(ip).then((result) => {
      hasIp = result;
    });
    const ips = hasIp ? [ip] : (ownIps?.() ?? []);
    const remedy = ips.includes(ip) ? undefined : remedyFor(role, ip, ips);
    if (remedy === lastRemedy) return;
    lastRemedy = remedy;
    runtime.record(
      remedy ? { event: 'address-lost', ip, remedy } : { event: 'address-restored', ip },
    );
  });
  timer.after(limits.refreshBackoffMsMax);
}

function remedyFor(role: NodeRole, lostIp: string, ips: readonly string[]): string {
  const { wait, move } = remedies[role];
  const others = ips.filter((ip) => isIpv6(ip) === isIpv6(lostIp));
  if (others.length === 0) return `check the machine's network; ${wait}`;
  return `${wait}; to use ${others.slice(0, 3).join(' or ')} instead, ${move}`;
}
