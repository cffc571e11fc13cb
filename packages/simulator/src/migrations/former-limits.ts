/** The limits that stored plans may name, although no table has them under that name any more. */
import type { AllLimits } from '../all-limits.js';

/** Each row has the name in stored plans, and today's name of the same limit. */
export const renamedLimits: Readonly<Record<string, keyof AllLimits>> = {};

/** Nothing reads these limits, so a plan loses them when it is read. */
export const removedLimits: readonly string[] = [
  'blockRequestsMax',
  'blockSilenceMs',
  'contentBlockBytes',
  'contentPauseMs',
  'contentPauseMsMax',
  'directQueueBytesMax',
  'heldContentBytesMax',
  'idleStreamMs',
  'largeMessagesMax',
  'lateFloodMs',
  'openRequestsMax',
  'topicListBytesMax',
  'topicListsBytesMax',
  'unansweredBytesMax',
];
