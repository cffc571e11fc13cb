/** Shortens a dead-node report to the literal format, as far as the seeds can still act on it. */
import { addressOf, formatEndpoint, type NodeId } from '@hearsay/common/address';
import type { DeadNodeMessage } from '@hearsay/common/protocol/message';
import type { Registration } from './registration.js';

/** @param others the other peers that this peer knows of. */
export function literalReport(
  report: DeadNodeMessage,
  selfId: NodeId,
  others: readonly NodeId[],
  seeds: readonly Registration[],
): DeadNodeMessage {
  const deadPeer = formatEndpoint(report.ip, report.port);
  const peers = [selfId, ...others];
  const isIpShared = peers.some((id) => id !== deadPeer && addressOf(id).ip === report.ip);
  // Only the ports tell a peer that leaves from a peer that reports another one at its IP.
  if (isIpShared && deadPeer === selfId) return report;
  // A seed that does not probe would remove live peers at a shared IP, so it needs the port.
  const needsPort = isIpShared && !seeds.every((one) => one.kind === 'hearsay' && one.hasProbed);
  return { ...report, port: needsPort ? report.port : undefined, reporterPort: undefined };
}
