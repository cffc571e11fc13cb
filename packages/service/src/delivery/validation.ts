/**
 * Validators of topics, and what follows from their verdicts. Rejected messages count against
 * their author, separately for each neighbor that brings them. The author is first slowed on that
 * path, and then banned if it is the neighbor itself. A neighbor that only forwards is not banned,
 * since it may have no validator.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Message, TopicMessage, Verdict } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { Fifo } from '@hearsay/common/fifo';
import type { Neighbor } from '@hearsay/common/node/service';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { ServiceContext } from '../context.js';
import type { Validator } from '../types.js';

interface Rejections {
  count: number;
  lastMs: number;
  readonly slowRate: TokenBucket;
}

/** Gets the reason if the message was not accepted. */
type Done = (refusal: string | undefined) => void;

export class Validation {
  readonly validators = new Map<string, Validator>();
  private readonly rejections: BoundedMap<string, Rejections>;
  private waitingCount = 0;
  /** The checks that begin when fewer messages wait for a verdict. */
  private readonly queued = new Fifo<() => void>();
  private isStarting = false;

  constructor(private readonly context: ServiceContext) {
    this.rejections = new BoundedMap(context.peer.limits.countedAuthorsMax);
  }

  /** Whether a peer has nothing to check, which is the usual case. */
  get isIdle(): boolean {
    return this.validators.size + this.rejections.size === 0;
  }

  check(message: Message, neighbor: Neighbor | undefined, done: Done): void {
    const { runtime, limits } = this.context.peer;
    const known = neighbor && this.rejectionsOf(`${neighbor.id} ${message.author}`);
    const isSlowed = known !== undefined && known.count >= limits.rejectionsUntilThrottle;
    if (isSlowed && !known.slowRate.take(runtime.monotonicMs()))
      return done(this.refuse(message, 'its sender is slowed'));
    if (!this.validators.has(message.topic ?? '')) return done(undefined);
    this.queued.push(() => this.start(message as TopicMessage, neighbor, done));
    this.startQueued();
  }

  /** Logs the refusal of a message. @returns the reason. */
  refuse({ topic, id, author = '', receivedFrom: from }: Message, reason: string): string {
    const head = { ...(topic !== undefined && { topic }), id: messageIdOf(id) };
    this.context.peer.log.write({ event: 'message-refused', ...head, reason, author, from });
    return reason;
  }

  private startQueued(): void {
    if (this.isStarting) return;
    this.isStarting = true;
    const { validatedMessagesMax } = this.context.peer.limits;
    while (this.waitingCount < validatedMessagesMax && this.queued.length > 0)
      this.queued.shift()?.();
    this.isStarting = false;
  }

  private start(message: TopicMessage, neighbor: Neighbor | undefined, done: Done): void {
    const { limits, timers } = this.context.peer;
    const validator = this.validators.get(message.topic);
    if (validator === undefined) return done(undefined);
    const timeout = timers.create(() => decide('late'));
    let isDecided = false;
    const decide = (verdict: Verdict | 'late') => {
      if (isDecided || this.context.isStopped) return;
      isDecided = true;
      timeout.clear();
      this.waitingCount -= 1;
      const refusal = verdict === 'accept' ? undefined : this.refuse(message, reasons[verdict]);
      if (verdict === 'reject' && neighbor) this.countRejection(neighbor, message.author as NodeId);
      done(refusal);
      this.startQueued();
    };
    this.waitingCount += 1;
    timeout.after(limits.validationMs);
    validator(message, decide);
  }

  private rejectionsOf(key: string): Rejections | undefined {
    const { runtime, limits } = this.context.peer;
    const known = this.rejections.get(key);
    if (known && runtime.monotonicMs() - known.lastMs < limits.rejectionMs) return known;
    this.rejections.delete(key);
    return undefined;
  }

  private countRejection(neighbor: Neighbor, author: NodeId): void {
    const { runtime, limits, log } = this.context.peer;
    const key = `${neighbor.id} ${author}`;
    const known = this.rejectionsOf(key) ?? {
      count: 0,
      lastMs: 0,
      slowRate: new TokenBucket(1, 1),
    };
    known.count += 1;
    known.lastMs = runtime.monotonicMs();
    this.rejections.setNewest(key, known);
    if (known.count === limits.rejectionsUntilThrottle) {
      log.writeRequired({ event: 'slowed', author, from: neighbor.id });
    }
    // Verdicts that come after the ban must not prolong it.
    const isConnected = this.context.partners.has(neighbor);
    if (known.count >= limits.rejectionsUntilBan && author === neighbor.id && isConnected) {
      this.context.trust.recordOffence(neighbor, 'rejected messages', true);
    }
  }
}

/** Whether the program itself has decided against a message, which is then no loss. */
export function isVerdict(refusal: string): boolean {
  return refusal === reasons.ignore || refusal === reasons.reject;
}

const reasons = {
  ignore: 'ignored by the validator',
  reject: 'rejected by the validator',
  late: 'no verdict in time',
};
