/** Knows the recipients of each topic, and collects their receipts for a message of this peer. */

import type { NamedMember } from '@hearsay/common/api';
import { failure, success } from '@hearsay/common/result';
import { ended } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Members } from '../members/members.js';
import type { Answers } from '../queries/answers.js';
import type { Outgoing, Sent } from './route.js';
import { subscribes } from './topic-limits.js';

export class Receipts {
  /** The recipients of each topic, for as long as the member list stays the same. */
  private readonly recipients = new Map<string | undefined, NamedMember[]>();
  private revision = -1;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly answers: Answers,
  ) {}

  /** Call `collect` when the message is sent. The call of its user ends with the last receipt. */
  expect({ topic, bytes, options, done }: Outgoing, hasOldNodes: boolean) {
    const { context, members, answers } = this;
    const { onProgress, timeoutMs = context.peer.limits.deliveryMs } = options;
    // A peer without a record may only be slow, unless old nodes are known to be present.
    const undescribed = topic === undefined ? members.withoutAgent() : [];
    const unable = hasOldNodes ? undescribed : [];
    const described = this.recipientsOf(topic);
    const expected =
      hasOldNodes || undescribed.length === 0 ? described : [...described, ...undescribed];
    let recipients = expected.length + unable.length;
    let [sentBytes, deliveredTo, isOver] = [0, 0, false];
    const report = () => {
      if (!isOver) onProgress?.({ bytes, sentBytes, deliveredTo, recipients });
    };
    const onSent = (more: number) => {
      sentBytes += more;
      report();
    };
    const collect = (sent: Sent) => {
      report();
      answers.collect(sent, {
        expected,
        timeoutMs,
        onAnswer: ({ address, error }) => {
          // A peer that was not expected has joined or subscribed just now.
          if (!expected.some((one) => one.address === address)) recipients += 1;
          if (error === undefined) deliveredTo += 1;
          report();
        },
        onEnd: ({ answers: given, silent }) => {
          isOver = true;
          sent.release?.(true);
          const missing = [
            ...given.flatMap(({ address, name, error }) =>
              error === undefined ? [] : { address, name, reason: error },
            ),
            ...silent.map((peer) => ({ ...peer, reason: 'silent' })),
            ...unable.map((peer) => ({ ...peer, reason: unableReason })),
          ];
          const result = { sentTo: sent.sentTo, recipients, deliveredTo, missing };
          done(context.isStopped ? unconfirmed : success(result));
        },
      });
    };
    return { onSent: onProgress && onSent, collect };
  }

  recipientsOf(topic: string | undefined): NamedMember[] {
    const { members, context } = this;
    const isFull = this.recipients.size > context.peer.limits.countedTopicsMax;
    if (this.revision !== members.list.revision || isFull) this.recipients.clear();
    this.revision = members.list.revision;
    const known = this.recipients.get(topic);
    if (known !== undefined) return known;
    const subscribers = members.select('live', (profile) => subscribes(profile, topic));
    const others = subscribers.filter(({ address }) => address !== context.peer.selfId);
    this.recipients.set(topic, others);
    return others;
  }
}

const unableReason = 'classic or older program, or behind one';
const unconfirmed = failure({ ...ended, unconfirmed: true } as const);
