/**
 * Warns when the machine loses the IP on which the peer listens, as after a new DHCP lease. The
 * listening socket stays open, so the peer rejoins by itself if the IP returns.
 */
import type { NodeContext } from '@hearsay/common/node/base-node';

/** @param ownIps returns the current IPs of the machine, if the system tells them. */
export function watchAddress(
  context: NodeContext,
  ip: string,
  ownIps: () => string[] | undefined,
): void {
  // A loopback or wildcard IP cannot be lost.
  if (!ownIps()?.includes(ip)) return;
  const { runtime, timers, limits } = context;
  let lastRemedy: string | undefined;
  const timer = timers.create(() => {
    timer.after(limits.refreshFewMs);
    const ips = ownIps();
    if (ips === undefined) return;
    const remedy = ips.includes(ip) ? undefined : remedyFor(ip, ips);
    if (remedy === lastRemedy) return;
    lastRemedy = remedy;
    runtime.record(
      remedy ? { event: 'address-lost', ip, remedy } : { event: 'address-restored', ip },
    );
  });
  timer.after(limits.refreshFewMs);
}

function remedyFor(lostIp: string, ips: readonly string[]): string {
  const others = ips.filter((ip) => ip.includes(':') === lostIp.includes(':'));
  const wait = 'the peer rejoins when this IP returns';
  if (others.length === 0) return `check the machine's network; ${wait}`;
  return `${wait}; to use ${others.slice(0, 3).join(' or ')} instead, restart the peer`;
}
