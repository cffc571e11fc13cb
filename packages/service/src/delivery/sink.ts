/** A sink takes messages from the `SubscriptionTable`, which explains what each sink is owed. */

import type { Gap, Message, TopicSelector } from '@hearsay/common/api';
import type { Moment } from './moment.js';

/** Its moment is that of the call which has made it. */
export interface Subscription<Detail = unknown> extends Moment {
  readonly selector: TopicSelector;
  /** The selector's name on the topic list. */
  readonly key: string;
  readonly sink: Sink<Detail>;
  /** The sink's own data, such as a handler. The table asks only whether there is any. */
  readonly detail: Detail;
  /** The version of this peer's topic list since which that list has the selector. */
  readonly version: number;
  /** It no longer counts as a subscriber, and only waits for the messages on their way. */
  isLeaving: boolean;
}

/** Consecutive messages of one author on one topic, which are matched together. */
export interface Run {
  readonly topic: string | undefined;
  readonly messages: Message[];
  /** They come from another member, from this peer's program, or from a client of its port. */
  readonly origin: 'member' | 'program' | 'client';
  /** The subscriptions up to this serial begin before these messages. */
  readonly begunSerial: number;
  /** The subscriptions that were owed the messages at one revision of the table. */
  owed: readonly Subscription[];
  revision: number;
}

/** The assignment's automatic messages have no content. They come one by one, and in no stream. */
export function isAutomaticGossip({ topic, messages: [first] }: Run): boolean {
  return topic === undefined && first?.data === undefined && first?.text === '';
}

/** Its methods run inside the peer, and must not throw. */
export interface Sink<Detail = unknown> {
  /** This stands for the sink where a reference would keep its buffers alive. */
  readonly id: symbol;
  /** A run comes once, with all subscriptions of this sink that are owed it. */
  receive(run: Run, subscriptions: readonly Subscription<Detail>[]): void;
  gap(gap: Gap): void;
}

/** Such a sink gets the messages without a topic, and shares the subscriptions of others. */
export interface Follower {
  readonly follows: 'program' | 'all';
  /** Whether it also gets the messages that the program itself publishes. */
  readonly echo: boolean;
  receive(run: Run): void;
  gap(gap: Gap): void;
}

/** This holds subscriptions whose messages are taken by followers. */
export const sinkOfFollowers = (): Sink => ({ id: Symbol(), receive() {}, gap() {} });
