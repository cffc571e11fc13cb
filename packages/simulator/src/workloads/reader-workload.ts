/**
 * Plays slow readers beside the fast ones. Each takes the messages of two topics one at a time,
 * and may pass a job on to the other topic, so the readers publish to each other in cycles. Users
 * feed them with series of calls, each of which they await.
 */

import type { Message } from '@hearsay/common/api';
import { Random } from '@hearsay/common/random';
import type { Entry, Reader } from '@hearsay/service/memory/reader';
import type { PublishOptions } from '@hearsay/service/types';
import { faultGraceMs } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { sample } from '../distribution.js';
import type { Plan } from '../plans/plan.js';
import type { Judging } from '../properties/judging.js';
import type { UnmetProperty } from '../properties/properties.js';
import { meetingMs } from '../properties/troubles.js';
import type { User } from '../properties/user.js';

type Options = NonNullable<NonNullable<Plan['agent']>['readers']>;

/** Publishes a new text that ends in this way, and calls back at the end of the call. */
type Publish = (user: User, ending: string, options: PublishOptions, done: () => void) => void;

interface SlowUser {
  readonly user: User;
  readonly queue: Reader<Message>;
  isWorking: boolean;
}

const slowTopics = ['topic-1', 'topic-2'];
const jobPattern = / hop (\d)/;
const [hopsMax, feedMax, jobCharacters] = [2, 20, 1_000];
/** Nothing takes this long unless a call waits for a reader. */
const promptMs = 3_000;

export class ReaderWorkload {
  private readonly slow = new Map<User, SlowUser>();
  private readonly feeds = new Set<{ user: User }>();
  /** When any slow reader last took a message, or none had any. */
  private tookMs = 0;
  private readonly random: Random;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly options: Options,
    private readonly checker: Judging,
    private readonly publish: Publish,
  ) {
    this.random = new Random(cluster.plan.rng ^ 0x510e);
  }

  addUser(user: User): void {
    const { agent, peer } = user;
    if (this.cluster.peers.indexOf(peer) >= this.options.count) return;
    const queue = agent.flow.readers.create<Message>({
      keys: () => slowTopics,
      echo: false,
      dropOldest: () => this.dropOldest(slow),
    });
    const slow = { user, queue, isWorking: false };
    this.slow.set(user, slow);
    agent.memory.shares.unread.bytesMax = this.options.memoryBytes;
    agent.life.work.add({ isRunning: () => slow.isWorking, readsMessages: () => true });
    const present = user.program.selectors;
    user.toggle(
      slowTopics.filter((topic) => !present.includes(topic)),
      this.nowMs,
    );
  }

  received(user: User, message: Message): void {
    const slow = this.slow.get(user);
    const isRead = slowTopics.includes(message.topic ?? '') && message.author !== user.address;
    if (slow === undefined || !isRead || !user.agent.life.takesMessages) return;
    if (!this.slow.values().some((one) => this.hasWork(one))) this.tookMs = this.nowMs;
    slow.queue.addMessage(message, message);
    this.work(slow);
  }

  /** Publishes a series of jobs on a topic, each after the call for the one before has ended. */
  feed(user: User, topic: string): void {
    const feed = { user };
    const publishFrom = (left: number) => {
      if (left === 0 || !user.agent.life.takesWork) return void this.feeds.delete(feed);
      const calledMs = this.nowMs;
      this.publishJob(user, 0, { topic }, () => {
        if (!slowTopics.includes(topic)) this.checkPrompt(user, topic, calledMs);
        publishFrom(left - 1);
      });
    };
    this.feeds.add(feed);
    publishFrom(1 + this.random.below(feedMax));
  }

  unfinished(): UnmetProperty[] {
    const users = [...this.slow.values().filter((one) => this.hasWork(one)), ...this.feeds];
    const members = users.flatMap(({ user }) => (user.station.stays ? user.peer : []));
    const found = 'a reader or a series of calls has not finished';
    return members.length > 0 ? [{ property: 'readers-go-on', members, found }] : [];
  }

  private hasWork({ user, queue, isWorking }: SlowUser): boolean {
    return user.station.stays && (isWorking || queue.length > 0);
  }

  private work(slow: SlowUser): void {
    const { user, queue } = slow;
    const message = slow.isWorking || !user.agent.life.takesWork ? undefined : queue.take();
    // A full memory stops a link, which delays the other messages on it like a pause.
    const isFull = user.agent.flow.readers.excessNeighbors.size > 0;
    if (isFull !== user.station.isPaused) user.station.setReading(!isFull, this.nowMs);
    if (message === undefined) return;
    this.checkProgress(user);
    slow.isWorking = true;
    const finish = () => {
      slow.isWorking = false;
      this.work(slow);
    };
    const hop = Number(jobPattern.exec(message.text)?.[1] ?? hopsMax);
    const topic = slowTopics.find((one) => one !== message.topic);
    const passOn = () => this.publishJob(user, hop + 1, { topic, caller: queue }, finish);
    this.cluster.simulator.clock.after(Math.ceil(sample(this.options.workMs, this.random)), () =>
      user.instance?.run(this.options.publish && hop < hopsMax ? passOn : finish),
    );
  }

  private publishJob(user: User, hop: number, options: PublishOptions, done: () => void): void {
    const ending = ` hop ${hop}`.padEnd(jobCharacters, '.');
    this.publish(user, ending, { ...options, receipts: false }, () => user.instance?.run(done));
  }

  /** Only a fault can keep such a reader from making progress for ten seconds. */
  private dropOldest({ user, queue }: SlowUser): void {
    const { text } = queue.remove(queue.oldest as Entry<Message>);
    const { routes, report } = this.checker;
    const sinceMs = this.nowMs - this.cluster.limits.stuckMs;
    if (user.agent.life.takesWork && routes.faultsOn([user.station], sinceMs).length === 0)
      report('reader-loses-nothing', [user.peer], `its queue has dropped ${text.slice(0, 20)}`);
  }

  private checkProgress({ peer }: User): void {
    const stillMs = this.nowMs - this.tookMs;
    if (stillMs > promptMs && this.isHealthySince(this.tookMs))
      this.checker.report('readers-go-on', [peer], `all readers have stood still ${stillMs} ms`);
    this.tookMs = this.nowMs;
  }

  private checkPrompt({ peer, station }: User, topic: string, calledMs: number): void {
    const waitedMs = this.nowMs - Math.max(calledMs, station.startMs + meetingMs);
    const { routes, report } = this.checker;
    const hasPaused = routes.pausedMs(routes.all, calledMs) > 0;
    if (waitedMs > promptMs && !hasPaused && this.isHealthySince(calledMs))
      report('slows-own-topics', [peer], `a call on ${topic} has waited ${waitedMs} ms`);
  }

  private isHealthySince(sinceMs: number): boolean {
    const { troubles, routes } = this.checker;
    const isChurning = routes.all.some(({ stays }) => !stays);
    return (
      !troubles.isNetworkBad && !isChurning && troubles.since(sinceMs - faultGraceMs).length === 0
    );
  }

  private get nowMs(): number {
    return this.cluster.simulator.nowMs;
  }
}
