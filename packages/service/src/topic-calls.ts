/** The calls of the agent that concern subscriptions: those of the program and those of clients. */

import type { Gap, TopicSelector } from '@hearsay/common/api';
import {
  isPattern,
  profileProblem,
  selectorProblem,
  topicCountProblem,
} from '@hearsay/common/options/profile';
import type { TopicLimits } from '@hearsay/common/protocol/member-profile';
import { failure, type Result, success } from '@hearsay/common/result';
import { ended, invalidOption } from './checks.js';
import type { MessagingService } from './service.js';
import { sumOf } from './streams/totals.js';
import type { LocalChange } from './topics/local-subscribers.js';
import { weightOf } from './topics/patterns.js';
import type { SubscriberCounts } from './topics/subscriber-counts.js';
import type { AgentError, AgentEvent } from './types.js';
import { keyOf } from './wire/topic-key.js';

type Listener = (event: AgentEvent) => void;

export class TopicCalls {
  /** While the program is behind with its messages, this has the clients that wait for it. */
  private heldBack: (() => void)[] | undefined;

  constructor(private readonly service: MessagingService) {}

  /** All topics and patterns that have a subscriber at this peer. */
  get selectors(): TopicSelector[] {
    return this.service.subscriptions.local.selectors;
  }

  get counts(): SubscriberCounts {
    return this.service.subscriptions.counts;
  }

  subscribe(selector: TopicSelector, limits: TopicLimits): Result<undefined, AgentError> {
    return this.add(selector, limits, (one) => (one.ofProgram = limits));
  }

  unsubscribe(selector: TopicSelector): void {
    if (selectorProblem(selector) === undefined)
      this.change(selector, (one) => (one.ofProgram = undefined));
  }

  /** Each successful call needs one of `removeClient`. */
  addClient(selector: TopicSelector): Result<undefined, AgentError> {
    return this.add(selector, {}, (one) => (one.clients += 1));
  }

  /** The client is no longer counted, but the peer still gets its messages. */
  markLeaving(selector: TopicSelector): void {
    this.change(selector, (one) => (one.leaving += 1));
  }

  removeClient(selector: TopicSelector, wasMarked = false): void {
    this.change(selector, (one) => {
      one.clients -= 1;
      if (wasMarked) one.leaving -= 1;
    });
  }

  /** Calls back when the neighbors count the subscribers so far, and their messages are here. */
  afterRoundTrip(done: () => void): void {
    if (!this.service.context.isStopped) this.service.roundTrips.start(done);
  }

  /** Calls back when this peer knows the other members and their subscriptions. */
  whenSettled(done: () => void): void {
    if (!this.service.context.isStopped) this.service.members.whenSettled(done);
  }

  /** Calls back when the program can take another message that a client publishes on the topic. */
  whenProgramHasRoom(topic: string, done: () => void): void {
    if (this.heldBack !== undefined && this.isForProgram(topic)) this.heldBack.push(done);
    else done();
  }

  setProgramBusy(isBusy: boolean): void {
    const { heldBack = [] } = this;
    this.heldBack = isBusy ? heldBack : undefined;
    if (!isBusy) for (const done of heldBack) done();
  }

  /** Keeps the messages and gaps that concern only clients from a listener. */
  forProgram(listener: Listener): Listener {
    const { local } = this.service.subscriptions;
    return (event) => {
      if (local.clientCount === 0) return listener(event);
      if (event.event === 'message' && !this.isForProgram(event.message.topic)) return;
      if (event.event !== 'gap' || !event.gap.exact) return listener(event);
      const gap = this.shareOf(event.gap);
      if (gap.missed > 0) listener({ event: 'gap', gap });
    };
  }

  private isForProgram(topic: string | undefined): boolean {
    const { local } = this.service.subscriptions;
    if (!topic || local.get(keyOf(topic))?.ofProgram !== undefined) return true;
    return local.patterns.matching(topic).some(({ ofProgram }) => ofProgram !== undefined);
  }

  private shareOf(gap: Gap): Gap {
    const counts = Object.entries(gap.topics).filter(([topic]) => this.isForProgram(topic));
    return { ...gap, missed: sumOf(counts), topics: Object.fromEntries(counts) };
  }

  private add(selector: TopicSelector, limits: TopicLimits, change: LocalChange) {
    const problem = selectorProblem(selector, limits) ?? this.countProblem(selector);
    if (problem !== undefined) return invalidOption(problem);
    if (this.service.context.isStopped) return failure(ended);
    this.change(selector, change);
    return success(undefined);
  }

  private countProblem(selector: TopicSelector): string | undefined {
    const { subscriptions, members } = this.service;
    const { local } = subscriptions;
    if (local.get(keyOf(selector)) !== undefined) return undefined;
    if (local.size === 0) return profileProblem(members.list.profile, 1);
    const weight = isPattern(selector) ? weightOf(selector.pattern) : 0;
    return topicCountProblem(local.size + 1, local.patterns.weight + weight);
  }

  private change(selector: TopicSelector, change: LocalChange): void {
    if (!this.service.context.isStopped) this.service.subscriptions.change(selector, change);
  }
}
