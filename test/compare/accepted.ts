/**
 * The differences from the last release that main may have. Each has one line with its reason, and
 * a condition that is as narrow as its cause. Empty the list when you add a release.
 */
import type { Difference } from './differences.js';

type Accepted = [applies: (difference: Difference) => boolean, reason: string];

function closesWithinStep({ kind, name, program }: Difference): boolean {
  const [, service] = /^(\w+)#\d+ completes close\(\)$/.exec(name) ?? [];
  const code = program.split('async function ').find((one) => one.startsWith(`${service}(`));
  return kind === 'stall' && code?.includes('.next()).value') === true;
}

export const accepted: readonly Accepted[] = [
  [closesWithinStep, 'Closing waits for the step of a loop, also if `next()` was called by hand.'],
];
