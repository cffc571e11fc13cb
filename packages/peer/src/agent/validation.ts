/**
 * Validators of topics, and what follows from their verdicts. Rejected messages count against
 * their author, separately for each neighbor that brings them. The author is first slowed on that
 * path, and then banned if it is the neighbor itself. A neighbor that only forwards is not banned,
 * since it may have no validator.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Message, TopicMessage, Verdict } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { AgentContext } from './agent-context.js';
import type { Arrival } from './broadcasts.js';
import type { Validator } from './types.js';

interface Rejections {
  count: number;
  lastMs: number;
  readonly slowRate: TokenBucket;
}

export class Validation {
  readonly validators = new Map<string, Validator>();
  private readonly rejections: BoundedMap<string, Rejections>;
  private waitingCount = 0;

  constructor(private readonly context: AgentContext) {
    this.rejections = new BoundedMap(context.peer.limits.countedMakersMax);
  }

  /** @returns why a new message is refused without being validated, if it is. */
  refusalOf(neighbor: Neighbor, author: NodeId, topic: string | undefined): string | undefined {
    const { runtime, limits } = this.context.peer;
    const known = this.rejectionsOf(`${neighbor.id} ${author}`);
    const isSlowed = known !== undefined && known.count >= limits.slowingMessagesMax;
    if (isSlowed && !known.slowRate.take(runtime.monotonicMs())) return 'its sender is slowed';
    const isFull = this.waitingCount >= limits.validatedMessagesMax;
    return isFull && this.validators.has(topic ?? '') ? 'the validator is too slow' : undefined;
  }

  /** @param done gets the reason if the message was not accepted. */
  check(
    { envelope, neighbor }: Arrival,
    topic: string | undefined,
    message: () => Message,
    done: (refusal: string | undefined) => void,
  ): void {
    const { limits, timers, log } = this.context.peer;
    const validator = this.validators.get(topic ?? '');
    if (topic === undefined || validator === undefined) return done(undefined);
    const { author, receivedFrom: from } = envelope;
    const timeout = timers.create(() => decide('late'));
    let isDecided = false;
    const decide = (verdict: Verdict | 'late') => {
      if (isDecided) return;
      isDecided = true;
      timeout.clear();
      this.waitingCount -= 1;
      if (verdict === 'accept') return done(undefined);
      const [id, reason] = [messageIdOf(envelope.id), reasons[verdict]];
      log.write({ event: 'message-refused', topic, id, reason, author, from });
      if (verdict === 'reject') this.countRejection(neighbor, author);
      done(reason);
    };
    this.waitingCount += 1;
    timeout.after(limits.validationMs);
    validator(message() as TopicMessage, decide);
  }

  private rejectionsOf(key: string): Rejections | undefined {
    const { runtime, limits } = this.context.peer;
    const known = this.rejections.get(key);
    return known && runtime.monotonicMs() - known.lastMs < limits.rejectionMs ? known : undefined;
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
    if (known.count === limits.slowingMessagesMax) {
      log.writeRequired({ event: 'slowed', author, from: neighbor.id });
    }
    // Verdicts that come after the ban must not prolong it.
    const isConnected = this.context.partners.has(neighbor);
    if (known.count >= limits.rejectedMessagesMax && author === neighbor.id && isConnected) {
      this.context.parts.neighbors.recordOffence(neighbor, 'rejected messages', true);
    }
  }
}

const reasons = {
  ignore: 'ignored by the validator',
  reject: 'rejected by the validator',
  late: 'no verdict in time',
};
