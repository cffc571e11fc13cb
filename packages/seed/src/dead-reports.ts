/** Finds the peers that a dead report (A12) accuses, and hands it to the membership. */
import { formatAddress, formatEndpoint } from '@hearsay/common/address';
import type { DeadNodeMessage } from '@hearsay/common/protocol/message';
import type { Membership } from './membership.js';
import type { Accusation, PeerList, RegisteredPeer } from './peer-list.js';

/** @param from the connection that brought the report. */
export function examineReport(
  membership: Membership,
  report: DeadNodeMessage,
  from: string,
  trustsReports: boolean,
): void {
  const peer = formatEndpoint(report.ip, report.port);
  const reporter = formatEndpoint(report.reporterIp, report.reporterPort);
  const accusation: Accusation = { reporter, from, report, isPassedOn: false };
  const [first, second] = accusedOf(membership.list, report);
  if (first === undefined) {
    // All neighbors of a dead peer report it.
    const wasListed = membership.list.wasListed(peer);
    membership.rejectReport(peer, wasListed ? 'already removed' : 'not on the list', accusation);
  } else if (second === undefined) {
    if (trustsReports) membership.removeReported(first, [accusation]);
    else membership.accuse(first, accusation);
  } else if (trustsReports) {
    membership.rejectReport(peer, 'several peers at this IP', accusation);
  } else {
    membership.accuseAllAt(report.ip, accusation);
  }
}

function accusedOf(list: PeerList, { ip, port }: DeadNodeMessage): Iterable<RegisteredPeer> {
  if (port === undefined) return list.listedAt(ip);
  const peer = list.get(formatAddress({ ip, port }));
  return peer === undefined ? [] : [peer];
}
