/**
 * What an operator wants to know about a running node: its figures, its health and its readiness.
 * The monitor counts the node's log records and reads its state, so the protocol keeps no metrics.
 *
 * Anyone who reaches the HTTP port can read the figures and the reasons. So they name no member.
 */
import type { NodeStats } from '../api.js';
import type { EventName, LogRecord, RecordOf } from '../log/records.js';
import { admissionRemedies } from '../reasons.js';
import type { RateLimitedLog } from './rate-limited-log.js';
import type { Node } from './runtime.js';

const plainRemedies: readonly string[] = Object.values(admissionRemedies);

export abstract class Monitor<N extends Node = Node, Stats extends NodeStats = NodeStats> {
  private readonly counts = new Map<EventName, number>();
  private watched: N | undefined;
  private hasLostAddress = false;
  private expiryMs: number | undefined;
  /** The last failed handshake that its reason does not explain, until a connection succeeds. */
  private handshake: { readonly reasons: readonly string[]; readonly remedy: string } | undefined;

  abstract stats(): Stats;
  protected abstract get log(): RateLimitedLog;
  /** Why a healthy node that is not leaving is not ready, if it is not. */
  protected abstract whyNotJoined(members: number): string | undefined;

  /** Must get each record of the node, from its first one on. */
  record(record: LogRecord): void {
    const { event } = record;
    // A peer that has moved to another IP counts as restarted.
    if (event === 'peer-started') this.counts.clear();
    this.add(event);
    if (event === 'address-lost') this.hasLostAddress = true;
    else if (event === 'address-restored' || event === 'peer-started') this.hasLostAddress = false;
    if (event === 'certificate-read') this.expiryMs = Date.parse(record.expires);
    else if (event === 'neighbor' || event === 'registered') this.handshake = undefined;
    else if (event === 'handshake-slow')
      this.handshake = { reasons: ['handshake-timed-out', 'unanswered'], remedy: record.remedy };
    else if (event === 'not-admitted' && !plainRemedies.includes(record.remedy))
      this.handshake = { reasons: [record.reason], remedy: record.remedy };
  }

  /** Counts an event that has no record. */
  add(event: EventName): void {
    this.counts.set(event, (this.counts.get(event) ?? 0) + 1);
  }

  watch(node: N): void {
    this.watched = node;
  }

  get isWatching(): boolean {
    return this.watched !== undefined;
  }

  /** Gives a reason only if a restart would help. The failures of other nodes never count. */
  whyUnhealthy(): string | undefined {
    if (this.hasLostAddress) return 'the machine no longer has the IP on which this node listens';
    return undefined;
  }

  /** @param members the live members that the node must know. A peer counts itself. */
  whyNotReady(members = 0): string | undefined {
    if (!this.isWatching) return 'this node is starting';
    if (this.count('left') + this.count('stopped') > 0) return 'this node is leaving';
    return this.whyUnhealthy() ?? this.withCause(this.whyNotJoined(members));
  }

  /** A problem that ends with another reason in parentheses is newer than the failed handshake. */
  private withCause(problem: string | undefined): string | undefined {
    if (problem === undefined || this.handshake === undefined) return problem;
    const { reasons, remedy } = this.handshake;
    const [, named] = /\((.+)\)$/.exec(problem) ?? [];
    return named === undefined || reasons.includes(named) ? `${problem}; ${remedy}` : problem;
  }

  protected get node(): N {
    return this.watched as N;
  }

  /** Includes the records that the log's rate limits have suppressed. */
  protected count(event: EventName): number {
    return (this.counts.get(event) ?? 0) + (this.log.unlogged.get(event) ?? 0);
  }

  protected nodeStats(status: RecordOf<'peer-status' | 'seed-status'>): NodeStats {
    return {
      ready: this.whyNotReady() === undefined,
      connections: status.links,
      connectionsRefused: this.count('not-admitted'),
      messagesInvalid: status.dropped,
      messagesUnsent: status.lost,
      pauses: this.count('woke-late'),
      ...(this.expiryMs && { certificateExpiryTimestampSeconds: this.expiryMs / 1_000 }),
    };
  }
}
