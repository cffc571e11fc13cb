/**
 * The log of `--log-events operator`: starts and stops, changes of members, results of handlers,
 * and problems that need action. It has no contents of messages, and an idle network logs nothing.
 */
import { BoundedMap } from '../bounded-map.js';
import { LIMITS } from '../limits.js';
import type { ConnectRefusal, HandshakeFailure } from '../reasons.js';
import { RateLimiter, TokenBucket } from '../token-bucket.js';
import { type EventName, type LogRecord, RECORDS, type RecordOf } from './records.js';

/**
 * - `limited`: once a minute for each reason.
 * - `once`: once for each address and reason, unless that address has been a neighbor. A peer
 *   retries dead members for ever, and their death is in the log already.
 */
type Rule = 'always' | 'limited' | 'once' | 'never';

/** Of the events that are not listed, warnings are always logged, and all others never. */
const rules: Partial<Record<EventName, Rule>> = {
  'peer-started': 'always',
  'http-listening': 'always',
  'redis-listening': 'always',
  stopped: 'always',
  member: 'always',
  'handler-output': 'always',
  'handler-ended': 'always',
  // These problems are not warnings in the full log.
  'clock-differs': 'always',
  unreachable: 'always',
  'shut-out': 'always',
  'handshake-failed': 'limited',
  'connect-failed': 'once',
  // These events end a problem, or confirm a change that the operator has made.
  'trust-changed': 'always',
  'name-resolved': 'always',
  'address-restored': 'always',
  'majority-reached': 'always',
  'control-reopened': 'always',
  // Other nodes can cause these warnings many times a second.
  dropped: 'limited',
  'dropped-more': 'limited',
  evicted: 'limited',
  'gossip-refused': 'limited',
  'message-refused': 'limited',
  'maps-full': 'limited',
  'answer-failed': 'limited',
  'neighbor-refused': 'limited',
  // The peer deals with these warnings itself, or a later record has their outcome.
  strike: 'never',
  'neighbor-lost': 'never',
  'seed-lost': 'never',
  gap: 'never',
};

const routineReasons: readonly string[] = [
  ...(['full', 'duplicate', 'self', 'leaving', 'surplus', 'stranger'] satisfies ConnectRefusal[]),
  ...(['hung-up', 'handshake-timed-out'] satisfies HandshakeFailure[]),
];

/** Whether a connection was refused, or its handshake failed, in the normal course of things. */
export function isRoutineReason(reason: string): boolean {
  return routineReasons.includes(reason);
}

export class OperatorEvents {
  private readonly rates = new RateLimiter(1, 1 / 60, LIMITS.countedNeighborsMax);
  /** The last logged failure at each address, or `neighbor`. */
  private readonly outcomes = new BoundedMap<string, string>(LIMITS.peersPerListMax);
  private readonly gapRate = new TokenBucket(20, 0.1);
  private readonly gaps = new Map<string, RecordOf<'gap'>>();

  /** What is logged now. Gaps beyond their limit are added up, and precede a later record. */
  linesFor(record: LogRecord, nowMs: number): LogRecord[] {
    if (record.event === 'gap') {
      const key = `${record.author} ${record.reason} ${record.atMost}`;
      this.gaps.set(key, { ...record, missed: record.missed + (this.gaps.get(key)?.missed ?? 0) });
    }
    const isDue = this.gaps.size > 0 && (record.event === 'stopped' || this.gapRate.take(nowMs));
    const sums: LogRecord[] = isDue ? [...this.gaps.values()] : [];
    if (isDue) this.gaps.clear();
    if (record.event === 'neighbor') this.outcomes.setNewest(record.neighbor, 'neighbor');
    if (!this.isLogged(record, nowMs)) return sums;
    if (record.event === 'dropped') return [...sums, { ...record, text: '(omitted)' }];
    return [
      ...sums,
      record.event === 'gossip-refused' ? { ...record, message: '(omitted)' } : record,
    ];
  }

  private isLogged(record: LogRecord, nowMs: number): boolean {
    const { event } = record;
    const rule = rules[event] ?? (RECORDS[event].severity === 'warning' ? 'always' : 'never');
    if (rule === 'always' || rule === 'never') return rule === 'always';
    // The details in parentheses, such as a clock's difference, change from record to record.
    const reason = 'reason' in record ? (record.reason ?? '').replace(/ \(.*/, '') : '';
    if (isRoutineReason(reason)) return false;
    if (rule === 'limited') return this.rates.take(`${event} ${reason}`, nowMs);
    const address = 'neighbor' in record ? record.neighbor : '';
    const before = this.outcomes.get(address);
    if (before === 'neighbor' || before === reason) return false;
    this.outcomes.setNewest(address, reason);
    return true;
  }
}
