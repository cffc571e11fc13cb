/**
 * The differences from the last release that main may have. Each has one line with its reason, and
 * a condition that is as narrow as its cause. Empty the list when you add a release.
 */
import type { Difference } from './differences.js';

type Accepted = [applies: (difference: Difference) => boolean, reason: string];

export const accepted: readonly Accepted[] = [];
