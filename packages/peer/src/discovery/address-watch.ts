/**
 * Warns when the machine loses the IP on which the peer listens, as after a new DHCP lease. The
 * listening socket stays open, so the peer rejoins by itself if the IP returns. An unplugged cable
 * does not count, because the machine keeps its IP then, and a restart would not help.
 */
import { isLoopbackIp, isWildcardIp } from '@hearsay/common/address';
import type { NodeContext } from '@hearsay/common/node/base-node';

interface Interfaces {
  readonly canBind?: (ip: string) => Promise<boolean>;
  readonly ownIps?: () => string[] | undefined;
}

export function watchAddress(context: NodeContext, ip: string, machine: Interfaces): void {
  const { runtime, timers, limits } = context;
  const { canBind, ownIps } = machine;
  if (canBind === undefined || isLoopbackIp(ip) || isWildcardIp(ip)) return;
  let hasIp = true;
  let lastRemedy: string | undefined;
  const timer = timers.create(() => {
    timer.aboutAfter(limits.refreshBackoffMsMax);
    // The result is logged at the next check, since the peer may have ended before it arrives.
    void canBind(ip).then((result) => {
      hasIp = result;
    });
    const ips = hasIp ? [ip] : (ownIps?.() ?? []);
    const remedy = ips.includes(ip) ? undefined : remedyFor(ip, ips);
    if (remedy === lastRemedy) return;
    lastRemedy = remedy;
    runtime.record(
      remedy ? { event: 'address-lost', ip, remedy } : { event: 'address-restored', ip },
    );
  });
  timer.after(limits.refreshBackoffMsMax);
}

function remedyFor(lostIp: string, ips: readonly string[]): string {
  const others = ips.filter((ip) => ip.includes(':') === lostIp.includes(':'));
  const wait = 'the peer rejoins when this IP returns';
  if (others.length === 0) return `check the machine's network; ${wait}`;
  const choices = others.slice(0, 3).join(' or ');
  return `${wait}; to use ${choices} instead, restart the peer unless it does so itself`;
}
