/** Waits for the answers and receipts of other members. */

import type { NodeId } from '@hearsay/common/address';
import type { Answer, AskResult, NamedMember } from '@hearsay/common/api';
import type { Timer } from '@hearsay/common/node/timers';
import { type MessageId, messageIdOf } from '@hearsay/common/protocol/message';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { MemberList } from '../members/member-list.js';
import { withLazyText } from '../text-memory.js';
import type { Cancellation, Envelope, Reply } from '../types.js';
import type { DirectMessage, RequestKey } from '../wire/agent-message.js';
import { IdTable } from './id-table.js';
import { Assemblies } from './parts.js';
import { bounded, errorIn } from './replies.js';

type Received = Pick<DirectMessage, 'id' | 'from' | 'body' | 'data'>;

/** A request that was sent to one member. */
export interface Attempt {
  readonly to: NodeId;
  /** A request to this peer itself has no key. */
  readonly key: RequestKey | undefined;
  /** Whether another member could take the request. */
  mayMove(): boolean;
  /**
   * @param answer is undefined if none can come any more.
   * @param isDeclined whether the member has certainly not started the request, and never will.
   */
  onEnd(answer: Answer | undefined, isDeclined: boolean): void;
}

interface CollectOptions {
  readonly expected: readonly NamedMember[];
  readonly timeoutMs: number;
  readonly cancellation?: Cancellation | undefined;
  onAnswer(answer: Answer): void;
  onEnd(collected: Omit<AskResult, 'dead'>): void;
}

/** The wait for the answers to one message of this peer. */
interface Wait {
  readonly id: MessageId;
  readonly startMs: number;
  readonly endMs: number;
  timer: Timer | undefined;
  readonly attempt: Attempt | undefined;
  /** A copy of the request has been given to another route, so any copy may have arrived. */
  isResent: boolean;
  /** Gets a member's answer, or none if the member has ended. @returns whether the wait is over. */
  hear(address: NodeId, answer?: Answer): boolean;
  onEnd: Attempt['onEnd'];
}

export class AwaitedAnswers {
  private readonly waits = new IdTable<Wait>();
  /** Most waits end early, so they get timers only when the first of them has reached its end. */
  private readonly firstTimer: Timer;
  private firstEndMs = Infinity;
  private readonly assemblies: Assemblies;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: MemberList,
    links: Links,
  ) {
    this.assemblies = new Assemblies(context.peer, context.memory.shares.requests);
    // The callers charge each call while it waits, here or for the member list.
    const hasCalls = () => !this.waits.isEmpty || context.life.phase === 'joining';
    context.memory.shares.requests.owners.push(() => (hasCalls() ? Infinity : 0));
    this.firstTimer = context.peer.timers.create(() => this.setTimers());
    members.listeners.add((change, { address }) => {
      if (change !== 'dead' && change !== 'left') return;
      const neighbor = change === 'left' ? context.neighbors.get(address) : undefined;
      this.giveUpOn(address, neighbor && links.open.get(neighbor));
    });
  }

  /**
   * A member that is dead or has left will not answer. But the news that it has left can come
   * through others, and overtake its last answers and its list of declined requests.
   * @param link is read to its end first.
   */
  private giveUpOn(address: NodeId, link: Link | undefined): void {
    const { turn, peer } = this.context;
    const waits = [...this.waits.values()];
    const giveUp = () => {
      for (const wait of waits) if (wait.hear(address)) this.end(wait);
    };
    if (link === undefined || waits.length === 0) return giveUp();
    turn.until(() => link.isClosed, peer.runtime.monotonicMs() + peer.limits.stallMs, giveUp);
  }

  /** Collects the answers to a message of this peer, until all expected ones have arrived. */
  collect(envelope: Pick<Envelope, 'id'>, options: CollectOptions): void {
    const { expected, timeoutMs, cancellation, onAnswer, onEnd } = options;
    const awaited = new Set(expected.map(({ address }) => address));
    const answers = new Map<NodeId, Answer>();
    const hear: Wait['hear'] = (address, answer) => {
      if (answer !== undefined && !answers.has(address)) {
        answers.set(address, answer);
        onAnswer(answer);
      }
      return awaited.delete(address) && awaited.size === 0;
    };
    const wait = this.begin(messageIdOf(envelope.id), timeoutMs, hear, () => {
      const silent = expected.filter(({ address }) => !answers.has(address));
      const ms = Math.round(this.context.peer.runtime.monotonicMs() - wait.startMs);
      onEnd({ answers: [...answers.values()], silent, ms });
    });
    if (cancellation) cancellation.stop = () => this.end(wait);
    if (awaited.size === 0) this.end(wait);
  }

  /** Waits for one member's answer. */
  expect(id: MessageId, attempt: Attempt, timeoutMs: number, cancellation?: Cancellation): void {
    const wait = this.begin(id, timeoutMs, (from) => from === attempt.to, attempt.onEnd, attempt);
    if (cancellation) cancellation.stop = () => this.end(wait);
  }

  private begin(
    id: MessageId,
    timeoutMs: number,
    hear: Wait['hear'],
    onEnd: Wait['onEnd'],
    attempt?: Attempt,
  ): Wait {
    const startMs = this.context.peer.runtime.monotonicMs();
    const endMs = startMs + timeoutMs;
    const wait: Wait = {
      id,
      startMs,
      endMs,
      timer: undefined,
      attempt,
      isResent: false,
      hear,
      onEnd,
    };
    this.waits.set(id, wait);
    if (wait.endMs < this.firstEndMs) {
      this.firstEndMs = wait.endMs;
      this.firstTimer.set(wait.endMs);
    }
    return wait;
  }

  private setTimers(): void {
    this.firstEndMs = Infinity;
    for (const wait of this.waits.values()) {
      if (wait.timer !== undefined) continue;
      wait.timer = this.context.peer.timers.create(() => this.end(wait));
      wait.timer.set(wait.endMs);
    }
  }

  private end(wait: Wait, lastAnswer?: Answer, isDeclined = false): void {
    if (!this.waits.delete(wait.id)) return;
    wait.timer?.clear();
    wait.onEnd(lastAnswer, isDeclined);
  }

  endAll(): void {
    for (const wait of this.waits.values()) this.end(wait);
  }

  // Requests that have not started

  /**
   * A message is about to take another route. A request whose call has ended is not sent again.
   * @returns whether the message is still wanted.
   */
  readonly markResent = ({ type, id }: DirectMessage): boolean => {
    if (type !== 'Request') return true;
    const wait = this.waits.get(id);
    if (wait !== undefined) wait.isResent = true;
    return wait !== undefined;
  };

  /** The route has failed before this copy of a message, or of a part of it, was written. */
  neverSent({ type, id }: DirectMessage): void {
    const wait = type === 'Request' ? this.waits.get(id) : undefined;
    if (wait?.isResent === false && wait.attempt?.mayMove()) this.end(wait, undefined, true);
  }

  /** A closing member has named the last request of this peer that it has accepted. */
  declinedAfter(member: NodeId, [run, last, memberRun]: RequestKey): void {
    for (const wait of this.waits.values()) {
      const key = wait.attempt?.to === member ? wait.attempt.key : undefined;
      if (key?.[0] === run && key[1] > last && key[2] === memberRun)
        this.end(wait, undefined, true);
    }
  }

  // Receiving

  /**
   * Late answers, second answers and those of unknown peers are ignored.
   * @returns why the message was dropped, if it was malformed.
   */
  receive(message: DirectMessage): string | undefined {
    const { id, from, body } = message;
    const { answerBytesMax } = this.context.peer.limits;
    if (body.part === undefined) return void this.deliver(message, bounded(body, answerBytesMax));
    const wait = this.waits.get(id);
    if (wait === undefined || (wait.attempt?.to ?? from) !== from) return undefined;
    if (body.part[1] > answerBytesMax && !wait.attempt) return 'too long';
    const whole = this.assemblies.add(message, body.part, wait.endMs);
    if (whole === 'malformed') return 'malformed part';
    const error = "the answer does not fit into the asking peer's memory";
    if (whole === 'no room') this.deliver(message, { text: '', error });
    else if (whole) this.deliver(whole, { text: whole.body.text, ...errorIn(body) }, whole.data);
    return undefined;
  }

  private deliver({ id, from, body }: Received, reply: Reply, data?: Buffer): void {
    this.waits.visit(id, body.count ?? 1, (wait) => {
      const answer = this.answerOf(from, reply, wait.startMs);
      if (answer === undefined) return;
      const whole = data === undefined ? answer : withLazyText({ ...answer, data }, data);
      if (wait.hear(from, whole)) this.end(wait, whole, body.declined === true);
    });
  }

  private answerOf(address: NodeId, { text, error }: Reply, startMs: number): Answer | undefined {
    const member = this.members.entries.get(address);
    if (member === undefined) return undefined;
    const { name = address } = member.claim.profile;
    const ms = Math.round(10 * (this.context.peer.runtime.monotonicMs() - startMs)) / 10;
    return error === undefined ? { address, name, text, ms } : { address, name, text, error, ms };
  }
}
