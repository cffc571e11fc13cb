/**
 * What the lab cannot test on Windows or macOS. It is named as skipped and stays open, so that a
 * program never loses points for the system on which it was checked.
 */

import { type Outcome, skippedPrefix } from '@hearsay/grader/run/outcome';
import { missingIpOf, ownIpsFor } from '@hearsay/runtime/ports/run-ports';
import { canListSockets } from '@hearsay/runtime/system/socket-table';
import { system } from '@hearsay/runtime/system/system';
import type { Adapter } from '../adapters/adapter.js';
import type { Scenario } from './scenario/scenario.js';
import { needsOwnIps } from './startup-addresses.js';

function skippedBecause(lack: string): string {
  return `${skippedPrefix} ${system.name} ${lack}: ${system.linuxAdvice}`;
}

/** Says why this system cannot play a scenario with this program, or is undefined if it can. */
export async function reasonToSkip(adapter: Adapter, scenario: Scenario, runsPing: boolean) {
  const { steps, network } = scenario;
  if (network.seeds + network.peers > system.labNodesMax)
    return skippedBecause(`needs too many sockets for more than ${system.labNodesMax} nodes`);
  if (!system.canSuspend && steps.some((step) => step.stop ?? step.continue))
    return skippedBecause('cannot freeze a process');
  if (!(await canListSockets())) return skippedBecause('does not list open ports with `netstat`');
  if (!system.hasProc && adapter['chooses-ports'])
    return skippedBecause('does not tell the grader which port a program has chosen');
  if (!system.hasUnixTools && runsPing && steps.some(({ kill }) => kill))
    return skippedBecause('answers the `ping` command even for a killed node');
  if (needsOwnIps(adapter) && (await missingIpOf(ownIpsFor(['any node']))))
    return skippedBecause('has no loopback IP for each node');
  return undefined;
}

/** Marks the expectations that need a measurement of processor time. */
export function withSkippedChecks(outcomes: readonly Outcome[]): Outcome[] {
  const saw = skippedBecause("does not tell the grader a program's use of the processor");
  return outcomes.map((one) =>
    one.check === 'stays-calm' && !one.isUnseen && !system.hasProc ? { ...one, saw } : one,
  );
}

/** Names the limits that this system does not enforce, if there are any. */
export function systemWarnings(): string[] {
  if (system.hasProc) return [];
  const limits = system.hasUnixTools ? 'the limits on memory and processes' : 'all resource limits';
  return [
    `on ${system.name}, the grader has skipped ${limits}, and cannot see whether a busy machine ` +
      `has delayed a program: for a final grade, ${system.linuxAdvice}`,
  ];
}
