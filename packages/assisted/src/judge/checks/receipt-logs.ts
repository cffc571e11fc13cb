/**
 * What a peer logs when it receives a new message (A8, A14). The lines are those of the adapter's
 * template, or else those that have the values of the messages.
 */

import { pluralize } from '@hearsay/common/pluralize';
import type { MessageId, NodeName, RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import { findAddress } from '../../adapters/partial-address.js';
import type { Check } from '../check.js';
import { failed, held, onePassSuffices, passed, unsure } from '../check-helpers.js';
import { invariantCheck, livePeerCheck } from '../check-kinds.js';
import { missingGossip } from '../inactivity.js';
import {
  announcedLogsOf,
  hasHash,
  hasUnknownValue,
  mayBeReceipt,
} from '../projections/announced-receipts.js';
import { type LoggedLine, logDelayMs } from '../projections/log-lines.js';
import { type Receipt, receiptLogsOf } from '../projections/logged-receipts.js';
import { messagesIndistinct } from '../projections/message-delivery.js';
import { type MessageCopy, mayContain } from '../projections/message-traces.js';
import type { Run } from '../run.js';
import { isByValue, lineUnfindable, logUnavailable, missingLine, noLineFound } from '../unseen.js';

/** After a restart the lab may still read lines of the earlier process for this long. */
const lateLineMs = 2_000;
/** One sender may be misread, if its port has just been reused. */
const wrongSendersMin = 2;
/** Fewer messages show no habit of a peer. */
const messagesMin = 2;
/** A time of day anywhere in a line. */
const clockPattern = /\b\d{1,2}:\d{2}:\d{2}\b/g;

/** A template that matches no line may demand a field that the program does not log. */
function readsByValue(run: Run): boolean {
  const isUnmatched = run.peers.every((peer) => run.lines.of(peer, 'received').length === 0);
  return run.showsSenders && isUnmatched && !run.logs.never.has('received');
}

/**
 * A peer's logs that have at least half of the messages. What a program prints may be less, or more
 * often, than what it writes into its file; the log that suits it best counts.
 *
 * @param lines those that a template has found.
 */
function logsOf(run: Run, peer: NodeName, lines: readonly LoggedLine[]): Receipt[][] {
  const logs = readsByValue(run)
    ? receiptLogsOf(run, peer)
    : [...Map.groupBy(lines, ({ file }) => file).values()];
  const countIn = (some: readonly LoggedLine[]): number => new Set(some.map(({ id }) => id)).size;
  return logs.filter((log) => countIn(log) * 2 >= countIn(logs.flat()));
}

/** Without a template single lines may be misread, so only a habit is a fault. */
function isFault(run: Run, faulty: readonly unknown[], occasions: number): boolean {
  return faulty.length > (readsByValue(run) ? occasions / 3 : 0);
}

function shareText(lines: readonly Receipt[], lacking: readonly Receipt[]): string {
  return `${lines.length - lacking.length} of ${pluralize(lines.length, 'receipt')}`;
}

/** Checks the lines that each peer has logged about received messages. */
function receiptCheck({
  judge,
  ...check
}: Omit<Parameters<typeof livePeerCheck>[0], 'judge'> & {
  judge(peer: NodeName, lines: readonly Receipt[], run: Run): CheckResult;
}): Check {
  return livePeerCheck({
    ...check,
    showsHabit: true,
    none: 'no peer received enough messages',
    needs: (run) => lineUnfindable(run, 'peer', 'received'),
    judge(run, peer) {
      const lines = run.currentLines(peer, 'received');
      const logs = logsOf(run, peer, lines);
      // The lines of a template may be spread over several files.
      const all = lines.length > 0 ? [...logs, lines] : logs;
      const due = all.length === 0 && readsByValue(run) ? firstReceipts(run, peer) : [];
      if (due.length >= messagesMin) all.push(...announcedLogsOf(run, peer, due));
      if (all.length === 0) return judgeNoLines(run, peer);
      const results = all.map((log) => judge(peer, log, run));
      const [unknown] = results.filter(({ verdict }) => verdict === 'unknown');
      return results.find(({ verdict }) => verdict === 'pass') ?? unknown ?? results.slice(-1);
    },
  });
}

const receiptsLogged = receiptCheck({
  rules: ['A14'],
  expected: 'Each peer logs every gossip message that it receives for the first time.',
  judge(peer, lines, run) {
    if (!run.showsSenders) {
      const saw = `${peer} logged ${pluralize(lines.length, 'message')}`;
      return unsure(`${saw}, but it is not known which it received`, ...lines);
    }
    const indistinct = messagesIndistinct(run);
    if (indistinct !== undefined) return indistinct;
    const traces = run.traces;
    const written = new Set(lines.map(({ id }) => id && traces.identityOf(id)));
    const due = firstReceipts(run, peer);
    if (due.length === 0) return missingGossip(run) ?? unsure(`${peer} received no message`);
    const missing = due.filter(
      ({ message }) => message.kind === 'gossip' && !written.has(traces.identityOf(message.id)),
    );
    const saw = `${peer} logged ${due.length - missing.length} of ${due.length} messages`;
    if (!isFault(run, missing, due.length)) return passed(saw, ...lines);
    if (readsByValue(run) && lines.every((line) => line.id === undefined && !hasUnknownValue(line)))
      return failed(`${peer} logs that a message has arrived, but not the message`, ...lines);
    // If no line has a message that was sent, the adapter misreads the lines.
    if (missing.length === due.length) return unsure(saw, ...missing);
    const certain = missing.filter((copy) => isOverdue(run, copy, lines));
    if (!isFault(run, certain, due.length)) return unsure(`${saw}${noLineSince}`, ...missing);
    const possible = certain.map((copy) => possibleReceipt(run, copy, written));
    const areAllPossible = !possible.includes(undefined);
    return missingLine(saw, areAllPossible ? possible[0] : undefined, ...certain);
  },
});

/** A line that no template knows and that has the message. */
function possibleReceipt(
  run: Run,
  { to, message, atMs }: MessageCopy,
  written: ReadonlySet<MessageId | undefined>,
): LoggedLine | undefined {
  if (message.kind !== 'gossip') return undefined;
  const known = [...written].flatMap((id) => id ?? []);
  return run.lines.possible(
    to,
    (line) => line.atMs >= atMs && mayContain(line.text, message.id),
    ({ text }) => known.some((id) => mayContain(text, id)),
  );
}

const noLineSince = ', and no line since; it may write its log later';

/** Whether the receiver of a message has since logged something else. */
function isOverdue(run: Run, { to, atMs }: MessageCopy, log: readonly Receipt[] = []): boolean {
  const dueMs = atMs + logDelayMs;
  return run.lines.hasWrittenSince(to, dueMs) || log.some((line) => line.atMs >= dueMs);
}

/** The result for a peer that has logged no receipt. */
function judgeNoLines(run: Run, peer: NodeName): CheckResult | [] {
  const due = run.showsSenders ? firstReceipts(run, peer) : [];
  const saw = `${peer} logged none of ${pluralize(due.length, 'message')}`;
  if (isByValue(run, 'peer', 'received') && run.traces.all.length > 0) {
    if (due.length < messagesMin) return [];
    const possible = run.lines.of(peer, 'other').find((line) => mayBeReceipt(line, due));
    return noLineFound(run, 'peer', saw, possible, ...due);
  }
  const certain = due.filter((copy) => isOverdue(run, copy));
  const possible = certain.map((copy) => possibleReceipt(run, copy, new Set()));
  if (possible.includes(undefined)) return failed(saw, ...due);
  const [line, ...others] = possible.flatMap((one) => one ?? []);
  if (line !== undefined) return missingLine(saw, line, ...others);
  return missingGossip(run) ?? unsure(`${peer} logged no message`);
}

/** The messages that a peer got from other peers, long enough ago to be logged. */
function firstReceipts(run: Run, peer: NodeName): MessageCopy[] {
  const sinceMs = run.startMs(peer);
  const peers = new Set(run.peers);
  return run.traces.all.flatMap(({ authors, madeLines, arrivals }) => {
    const arrival = arrivals.get(peer);
    if (arrival === undefined || authors.has(peer) || madeLines.has(peer)) return [];
    const { atMs, from } = arrival;
    const isDue =
      atMs >= sinceMs &&
      atMs + logDelayMs <= run.nowMs &&
      peers.has(from) &&
      run.wasUp(peer, atMs, atMs + logDelayMs) &&
      !run.floods.overlap(atMs, atMs);
    return isDue ? [arrival] : [];
  });
}

const receiptsLoggedOnce = invariantCheck({
  rules: ['A8'],
  expected: 'A peer logs a message only once and ignores duplicates.',
  showsHabit: true,
  isLoadIndependent: true,
  isConclusive: true,
  inspect(run) {
    const messages = new Map<string, LoggedLine>();
    const violations = run.checked('peer').flatMap((peer) => {
      // A habit shows only in the whole log.
      if (readsByValue(run) && !run.isComplete) return [];
      const logs = logsOf(run, peer, run.lines.of(peer, 'received'));
      for (const line of logs.flat()) if (line.id) messages.set(`${peer} ${line.id}`, line);
      const repeats = logs.map((log) => repeatedReceipts(run, log));
      const [fewest = []] = repeats.sort((one, other) => one.length - other.length);
      return isFault(run, fewest, Math.max(3, duplicatesAt(run, peer).length)) ? fewest : [];
    });
    const once = `${pluralize(messages.size, 'message')} logged once each`;
    return {
      results: [...violations, ...held(once, [...messages.values()])],
      unknownMessage: 'no log shows which messages were received',
      missing: missingGossip(run),
    };
  },
});

/** The copies that reached a peer after the first. */
function duplicatesAt(run: Run, peer: NodeName): MessageCopy[] {
  return run.traces.all.flatMap(({ copies, authors }) =>
    authors.has(peer) ? [] : copies.filter(({ to, lost }) => to === peer && !lost).slice(1),
  );
}

/** The lines of one log about messages that it already has. */
function repeatedReceipts(run: Run, log: readonly LoggedLine[]): CheckResult[] {
  const last = new Map<MessageId, LoggedLine>();
  return log.flatMap((line) => {
    const { node, id, atMs } = line;
    if (id === undefined) return [];
    const earlier = last.get(id);
    last.set(id, line);
    // A restarted peer has forgotten its messages.
    const runStartMs = run.availability.runStartMs(node, atMs);
    const isSameRun = earlier !== undefined && earlier.atMs >= runStartMs;
    if (!isSameRun || isFromEarlierRun(run, earlier, runStartMs)) return [];
    return failed(`${node} logged the same message twice`, line, earlier);
  });
}

function isFromEarlierRun(run: Run, { node, atMs }: LoggedLine, runStartMs: number): boolean {
  const downtimes = run.availability.downtimesIn(node, Number.NEGATIVE_INFINITY, runStartMs);
  return downtimes.some(({ hasEnded }) => hasEnded) && atMs < runStartMs + lateLineMs;
}

const receiptsNameSender = receiptCheck({
  rules: ['A14'],
  expected: 'A peer logs the sender of each message that it receives.',
  isLoadIndependent: true,
  combine: onePassSuffices,
  judge(peer, lines, run) {
    const withoutSender = lines.filter(({ from }) => from === undefined);
    if (isFault(run, withoutSender, lines.length)) {
      return failed(`${peer} does not log the sender of a message`, ...withoutSender);
    }
    const wrong = lines.flatMap((line) => {
      const copy = wrongSender(run, line);
      return copy === undefined ? [] : [{ line, copy }];
    });
    const [one] = wrong;
    if (one === undefined)
      return passed(`${peer} logged a sender in ${shareText(lines, withoutSender)}`, ...lines);
    const events: RunEvent[] = wrong.flatMap(({ line, copy }) => [line, copy]);
    const saw = `${peer} logged ${one.line.from} as the sender of a message from ${one.copy.from}`;
    return (wrong.length >= wrongSendersMin ? failed : unsure)(saw, ...events);
  },
});

/**
 * How a message really arrived, if the line names a node that never sent it, or a port that belongs
 * to no node because the sender did not use its own.
 */
function wrongSender(run: Run, { node, from, id }: LoggedLine): MessageCopy | undefined {
  if (from === undefined || id === undefined || !run.showsSenders) return undefined;
  const copies = run.traces.of(id)?.copies.filter(({ to }) => to === node) ?? [];
  if (run.isNode(from)) return copies.some((copy) => copy.from === from) ? undefined : copies[0];
  // An IP alone, or the address of an old connection, may be correct.
  const isUnknownPort =
    findAddress(from)?.port !== undefined && copies.every((copy) => copy.nameless);
  return isUnknownPort ? copies[0] : undefined;
}

const receiptsHaveTime = receiptCheck({
  rules: ['A14'],
  expected: 'A peer logs the local time of each message that it receives.',
  isLoadIndependent: true,
  combine: onePassSuffices,
  judge(peer, lines, run) {
    const withoutTime = lines.filter(({ time }) => time === undefined);
    if (!isFault(run, withoutTime, lines.length))
      return passed(`${peer} logged a time in ${shareText(lines, withoutTime)}`, ...lines);
    const mayHaveTime = withoutTime.some((line) => line.mayHaveTime ?? hasOwnClock(run, line));
    return mayHaveTime
      ? unsure(
          `the grader cannot tell whether the lines of ${peer} have a local time`,
          ...withoutTime,
        )
      : failed(`${peer} does not log the time of a message`, ...withoutTime);
  },
});

/** Whether a line has a time of day besides that of its message. */
function hasOwnClock(run: Run, { id = '', text }: LoggedLine): boolean {
  const countIn = (some: string): number => some.match(clockPattern)?.length ?? 0;
  const [copy] = run.traces.of(id)?.copies ?? [];
  const isQuoted = copy?.text.match(clockPattern)?.every((clock) => text.includes(clock));
  return countIn(text) > (copy && isQuoted ? countIn(copy.text) : 0);
}

const messagesInList = livePeerCheck({
  rules: ['A14'],
  expected: 'Each peer keeps a message list: it logs its entries, or it recognizes duplicates.',
  showsHabit: true,
  none: 'no peer received a duplicate or logged a hash, so no message list showed',
  takes: { count: 'the least number of entries (default: 1)' },
  judge(run, peer) {
    if (isByValue(run, 'peer', 'ml-entry') && run.traces.all.length > 0)
      return judgeList(run, peer);
    const entries = run.currentLines(peer, 'ml-entry');
    const saw = `${peer} logged ${entries.length} entries of its message list`;
    if (entries.length >= (run.count ?? 1)) return passed(saw, ...entries);
    const known = run.traces.all.find(
      ({ authors, arrivals, madeLines }) =>
        authors.has(peer) || arrivals.has(peer) || madeLines.has(peer),
    );
    if (known === undefined)
      return missingGossip(run) ?? unsure(`${peer} has sent and received no message`);
    const unavailable = logUnavailable(run, 'peer', 'ml-entry');
    if (unavailable !== undefined) return unavailable;
    const isLive = run.lines.hasWrittenSince(peer, known.first.atMs + logDelayMs);
    return isLive ? failed(saw, ...entries) : unsure(`${saw}${noLineSince}`, ...entries);
  },
});

function judgeList(run: Run, peer: NodeName): CheckResult | [] {
  const hashes = run.currentLines(peer, 'other').filter(hasHash);
  if (hashes.length >= (run.count ?? messagesMin)) return passed(`${peer} logs hashes`, ...hashes);
  const duplicates = duplicatesAt(run, peer);
  const logs = logsOf(run, peer, run.currentLines(peer, 'received'));
  if (!logs.some((log) => repeatedReceipts(run, log).length * 3 < duplicates.length)) return [];
  return passed(`${peer} ignored ${pluralize(duplicates.length, 'duplicate')}`, ...duplicates);
}

export const receiptChecks = {
  'receipts-logged': receiptsLogged,
  'receipts-logged-once': receiptsLoggedOnce,
  'receipts-name-sender': receiptsNameSender,
  'receipts-have-time': receiptsHaveTime,
  'messages-in-list': messagesInList,
} as const satisfies Record<string, Check>;
