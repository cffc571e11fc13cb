/** The events that stand out on the screen, and that a program's logger gets as warnings. */
import type { EventName } from './records.js';

export const deathEvents = new Set<EventName>(['dead-reported', 'removed']);
export const warningEvents = new Set<EventName>([
  'dropped',
  'dropped-more',
  'left-out',
  'evicted',
  'woke-late',
  'register-refused',
  'report-refused',
  'voter-absent',
  'votes-missing',
  'abstained',
  'majority-lacking',
  'seed-lost',
  'neighbor-refused',
  'neighbor-lost',
  'gossip-refused',
  'strike',
  'message-refused',
  'slowed',
  'content-failed',
  'content-missed',
  'answer-failed',
  'handler-failed',
  'control-closed',
]);
