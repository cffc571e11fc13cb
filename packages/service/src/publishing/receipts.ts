/** Knows the recipients of each topic, and collects their receipts for a message of this peer. */

import type { NamedMember } from '@hearsay/common/api';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { failure } from '@hearsay/common/result';
import { ended } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Flow } from '../flow/flow.js';
import type { ClassicNeighbors } from '../members/classic-neighbors.js';
import { nameOf } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import type { AwaitedAnswers } from '../queries/awaited-answers.js';
import type { TopicIndex } from '../topic-lists/topic-index.js';
import type { Checked, Sent } from '../types.js';

/** The wait for a message's receipts takes about this much memory, and more for each recipient. */
const waitBytes = { message: 1_500, recipient: 150 };

export class Receipts {
  /** The live members in each array of subscribers, while the member list stays the same. */
  private readonly recipients: BoundedMap<object | undefined, NamedMember[]>;
  private revision = -1;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly index: TopicIndex,
    private readonly answers: AwaitedAnswers,
    private readonly classic: ClassicNeighbors,
  ) {
    this.recipients = new BoundedMap(context.peer.limits.countedTopicsMax);
  }

  get hasRoom(): boolean {
    return this.context.memory.shares.requests.fits(waitBytes.message);
  }

  /** Call `collect` when the message is sent. The last receipt gives the result to `flow`. */
  expect(given: Checked, flow: Flow) {
    // The stream has a copy of the content.
    const message = { ...given, content: '' };
    const { topic, bytes, options, done } = message;
    const { context, members, answers } = this;
    const { onProgress, timeoutMs = context.peer.limits.deliveryMs } = options;
    const hasClassic = this.classic.arePresent();
    // A peer without a record may only be slow, unless classic programs are known to be present.
    const undescribed = topic === undefined ? members.withoutAgent() : [];
    const unable = hasClassic ? undescribed : [];
    const described = this.recipientsOf(message);
    const expected =
      hasClassic || undescribed.length === 0 ? described : [...described, ...undescribed];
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
      const { requests: share } = context.memory.shares;
      const heldBytes = waitBytes.message + expected.length * waitBytes.recipient;
      share.add(heldBytes);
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
          share.add(-heldBytes);
          const missing = [
            ...given.flatMap(({ address, name, error }) =>
              error === undefined ? [] : { address, name, reason: error },
            ),
            ...silent.map((peer) => ({ ...peer, reason: 'silent' })),
            ...unable.map((peer) => ({ ...peer, reason: unableReason })),
          ];
          const result = { sentTo: sent.sentTo, recipients, deliveredTo, missing };
          if (context.isStopped) done(unconfirmed);
          else flow.finish(message, result);
        },
      });
    };
    return { onSent: onProgress && onSent, collect };
  }

  recipientsOf({ topic, name }: Checked): NamedMember[] {
    const { live, revision } = this.members.list;
    if (this.revision !== revision) this.recipients.clear();
    this.revision = revision;
    const subscribers = topic === undefined ? undefined : this.index.audienceOf(topic, name);
    const known = this.recipients.get(subscribers);
    if (known !== undefined) return known;
    const recipients: NamedMember[] = [];
    for (const address of subscribers ?? [...live].map(({ claim }) => claim.address)) {
      const entry = this.members.list.liveAt(address);
      if (entry && address !== this.context.peer.selfId) recipients.push(nameOf(entry));
    }
    this.recipients.set(subscribers, recipients);
    return recipients;
  }
}

const unableReason = 'classic program, or behind one';
const unconfirmed = failure({ ...ended, unconfirmed: true } as const);
