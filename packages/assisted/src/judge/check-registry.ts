/**
 * All checks, by the names that scenarios use.
 *
 * A check is a pure function of the events of a run (../history/run-event.ts). To add one:
 *
 * 1. Copy a check from checks/process-health.ts into the file that fits your topic: `keepsRunning`
 *    for a condition that must always hold, or `listens` for one with a deadline. check.ts and
 *    check-kinds.ts explain the fields, and run.ts lists what a check can ask. review.ts handles
 *    crashes, and contradictions between the wire and the logs, for all checks.
 * 2. Add the check to the table at the end of its file. Add the table of a new file here.
 * 3. Run `npm run cli-docs`, which lists the check in docs/reference/scenario-files.md. If its
 *    `about` names other nodes than peers, say so there.
 * 4. Add passing and failing cases in assisted/test/judge, where history-builder.ts builds events
 *    without starting a process.
 * 5. Add two real runs in assisted/test/run/proofs: one keeps the rule, and one breaks it.
 * 6. Run `npm run test:only -- test/judge`, which also applies every check to a correct network.
 */
import type { Check } from './check.js';
import { deathReportChecks } from './checks/death-reports.js';
import { degreeChecks } from './checks/degrees.js';
import { falseReportChecks } from './checks/false-reports.js';
import { fileRequestChecks } from './checks/file-requests.js';
import { fileTransferChecks } from './checks/file-transfers.js';
import { forwardingChecks } from './checks/forwarding.js';
import { gossipDeliveryChecks } from './checks/gossip-delivery.js';
import { gossipGenerationChecks } from './checks/gossip-generation.js';
import { knownPeerChecks } from './checks/known-peers.js';
import { liveListingChecks } from './checks/live-listings.js';
import { livenessChecks } from './checks/liveness.js';
import { membershipChecks } from './checks/membership.js';
import { membershipLogChecks } from './checks/membership-logs.js';
import { overlayChecks } from './checks/overlay.js';
import { peerListChecks } from './checks/peer-lists.js';
import { processHealthChecks } from './checks/process-health.js';
import { receiptChecks } from './checks/receipt-logs.js';
import { registrationChecks } from './checks/registration.js';
import { seedMajorityChecks } from './checks/seed-majority.js';
import { strikeChecks } from './checks/strikes.js';

// In the order in which a network forms: the documentation lists them like this.
export const checks = {
  ...processHealthChecks,
  ...registrationChecks,
  ...peerListChecks,
  ...liveListingChecks,
  ...membershipChecks,
  ...seedMajorityChecks,
  ...overlayChecks,
  ...degreeChecks,
  ...gossipGenerationChecks,
  ...gossipDeliveryChecks,
  ...forwardingChecks,
  ...receiptChecks,
  ...membershipLogChecks,
  ...knownPeerChecks,
  ...livenessChecks,
  ...deathReportChecks,
  ...strikeChecks,
  ...falseReportChecks,
  ...fileRequestChecks,
  ...fileTransferChecks,
} as const satisfies Record<string, Check>;

export type CheckName = keyof typeof checks;

export const checkNames = Object.keys(checks) as [CheckName, ...CheckName[]];

/** A report names its checks as text, and that of a stage names none of these. */
export function isCheckName(name: string): name is CheckName {
  return Object.hasOwn(checks, name);
}
