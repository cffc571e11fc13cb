/** All checks, by the names that scenarios use. */
import type { Check } from './check.js';
import { deathReportChecks } from './checks/death-reports.js';
import { degreeChecks } from './checks/degrees.js';
import { fileRequestChecks } from './checks/file-requests.js';
import { fileTransferChecks } from './checks/file-transfers.js';
import { forwardingChecks } from './checks/forwarding.js';
import { gossipDeliveryChecks } from './checks/gossip-delivery.js';
import { gossipGenerationChecks } from './checks/gossip-generation.js';
import { knownPeerChecks } from './checks/known-peers.js';
import { livenessChecks } from './checks/liveness.js';
import { membershipChecks } from './checks/membership.js';
import { membershipLogChecks } from './checks/membership-logs.js';
import { overlayChecks } from './checks/overlay.js';
import { peerListChecks } from './checks/peer-lists.js';
import { processHealthChecks } from './checks/process-health.js';
import { receiptChecks } from './checks/receipt-logs.js';
import { registrationChecks } from './checks/registration.js';
import { seedMajorityChecks } from './checks/seed-majority.js';

// In the order in which a network forms: the documentation lists them like this.
export const checks = {
  ...processHealthChecks,
  ...registrationChecks,
  ...peerListChecks,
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
  ...fileRequestChecks,
  ...fileTransferChecks,
} as const satisfies Record<string, Check>;

export type CheckName = keyof typeof checks;

export const checkNames = Object.keys(checks) as [CheckName, ...CheckName[]];
