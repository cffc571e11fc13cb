/**
 * Log lines that tell of a received message without quoting it, such as `New gossip from IP`. They
 * still show whether a peer logs a local time and a sender.
 */

import type { NodeName } from '@hearsay/grader/history/run-event';
import type { Run } from '../run.js';
import { type LoggedLine, logDelayMs, wordsIn } from './log-lines.js';
import { labelPattern, type Receipt } from './logged-receipts.js';
import type { MessageCopy } from './message-traces.js';
import { tokensOf } from './text-tokens.js';

const announcement = /(?:rec[ei]|recv|got|new).*(?:gossip|message|msg)|gossip.*from/i;

/** Whether a line may tell of one of these messages in another form, such as its hash. */
export function mayBeReceipt(line: LoggedLine, due: readonly MessageCopy[]): boolean {
  return (
    due.some(({ atMs }) => line.atMs >= atMs && line.atMs < atMs + logDelayMs) &&
    (hasHash(line) || announcement.test(wordsIn(line)))
  );
}

export function hasHash(line: LoggedLine): boolean {
  return tokensOf(line).some(({ kind }) => kind === 'hash');
}

/** Whether a line has a value that could stand for a message or a time, such as a counter. */
export function hasUnknownValue(line: LoggedLine): boolean {
  return hasHash(line) || hasUnknownNumber(line);
}

function hasUnknownNumber(line: LoggedLine): boolean {
  return tokensOf(line).some(({ kind, text }) => kind === 'number' && !line.ports?.[text]);
}

/**
 * The lines of each wording that announces all of these messages. There are none if the rest of a
 * record may stand elsewhere: in a log that the lab has not read, or in lines of its own.
 */
export function announcedLogsOf(
  run: Run,
  peer: NodeName,
  due: readonly MessageCopy[],
): Receipt[][] {
  const lines = run.currentLines(peer, 'other');
  if (!run.logs.complete?.has('peer') || lines.some(({ text }) => labelPattern.test(text)))
    return [];
  const candidates = lines.filter((line) => mayBeReceipt(line, due));
  const wordings = Map.groupBy(candidates, (line) => `${line.file} ${wordsIn(line)}`);
  const logs = [...wordings.values()].filter(({ length }) => length >= due.length);
  return logs.map((log) => log.map(toReceipt));
}

function toReceipt(line: LoggedLine): Receipt {
  const { node, peers = [] } = line;
  const textsOf = (wanted: string) =>
    tokensOf(line).flatMap(({ kind, text }) => (kind === wanted ? text : []));
  const [time] = textsOf('time');
  // Each node that the line names accounts for one of its IPs.
  const from = peers.find((one) => one !== node) ?? textsOf('ip')[peers.length];
  return {
    ...line,
    ...(from && { from }),
    ...(time && { time }),
    mayHaveTime: hasUnknownNumber(line),
  };
}
