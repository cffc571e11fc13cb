/**
 * What a neighbor can do, by the frames that its `hello` names. Some frames only work together, so
 * a neighbor that lacks one of them is served without the whole feature, like a node of 0.1.2.
 */

import { firstFrames } from '../wire/compat/first-frames.js';
import type { FrameName } from '../wire/stream-message.js';

export type Features = Readonly<ReturnType<typeof featuresOf>>;

export function featuresOf(named: readonly string[] = []) {
  const has = (...names: FrameName[]) => names.every((name) => named.includes(name));
  return {
    pace: has('piece', 'read'),
    takeDirect: has('direct', 'piece', 'read'),
    relayDetours: has('detour'),
    exchangeTopics: has('topics'),
    /** An author leaves out the messages to which its neighbor does not subscribe. */
    select: has('topics', 'pass', 'retell', 'keep'),
    keepCopies: has('keep'),
    sync: has('topics', 'sync', 'synced'),
    announceClosing: has('closing', 'staying'),
    exchangeLevels: has('level'),
    hearOfCongestion: has('congested'),
    readSamples: has('forgot'),
    /** A node of 0.1.2 ignores the fields `vague` and `offset`, which came with that frame. */
    readVagueAndOffset: has('forgot'),
  };
}

/** A neighbor that sends `piece`, `pass`, `sync`, `closing` or `level` depends on its answer. */
const answers: readonly FrameName[] = ['read', 'retell', 'synced', 'staying', 'level'];

export function sendableFrames(named?: readonly string[]): ReadonlySet<string> {
  return named === undefined ? firstFrames : new Set([...firstFrames, ...answers, ...named]);
}
