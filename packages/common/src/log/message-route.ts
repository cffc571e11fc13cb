/** How a terminal tells where the message of a row of the Message List came from and went to. */
import type { RecordOf } from './records.js';

/** @returns phrases, each as the words between which a line may break. */
export function routeOf(row: RecordOf<'ml-entry'>): string[][] {
  const { from, sentTo, alsoFrom = [], crossedWith = [], skipped } = row;
  const laterSenders = [...alsoFrom, ...crossedWith];
  return [
    [`from ${from}`],
    ['to', ...(sentTo.length === 0 ? ['no peer'] : sentTo)],
    ...(skipped === undefined ? [] : [[`(${skipped})`]]),
    ...(laterSenders.length === 0 ? [] : [['later copies from', ...laterSenders]]),
  ];
}
