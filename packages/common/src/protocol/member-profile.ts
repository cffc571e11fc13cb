/** What a member says about itself, and the rules for names, tags and topics. */

import type { Tags } from '../api.js';
import { LIMITS } from '../limits.js';

export interface TopicLimits {
  /** Messages per second and author. */
  readonly rate?: number | undefined;
  /** Bytes of one message. */
  readonly size?: number | undefined;
}

/** What a member says about itself. */
export interface Profile {
  readonly version: string;
  readonly name?: string | undefined;
  readonly tags?: Tags | undefined;
  /** The topics of the options, or those that a record holds. `TopicLists` has all of them. */
  readonly topics?: Readonly<Record<string, TopicLimits>> | undefined;
  /** The start time of its process, in the records of other members. */
  readonly run?: number | undefined;
  /** It has a neighbor without streams, which gets only gossip. */
  readonly hasClassicNeighbor?: true | undefined;
  /** The version of its topic list when it wrote the record. */
  readonly topicsVersion?: number | undefined;
  /** It has topics that the record does not name. */
  readonly hasMoreTopics?: true | undefined;
}

const keyPattern = /^[A-Za-z0-9][\w./-]{0,63}$/;
const topicKeyPattern = /^[A-Za-z0-9][\w.:/-]{0,127}$/;
const unprintablePattern = /[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029]/u;

/** Whether a text can stand for a topic in a message, or be the name of a map. */
export function isTopicKey(value: unknown): value is string {
  return typeof value === 'string' && topicKeyPattern.test(value);
}

/** Whether a text can be the name of a tag, or of a topic in a member's record. */
export function isKey(value: unknown): value is string {
  return typeof value === 'string' && keyPattern.test(value);
}

/** Whether a text can be the name of a member or the value of a tag. */
export function isPrintable(value: unknown): value is string {
  return typeof value === 'string' && !unprintablePattern.test(value);
}

export function isRate(value: unknown): value is number {
  return typeof value === 'number' && value >= 0.001 && value <= LIMITS.topicMessagesPerSecondMax;
}

export function isSize(value: unknown): value is number {
  return isIntegerUpTo(value, LIMITS.largeMessageBytesMax);
}

export function isIntegerUpTo(value: unknown, max: number): value is number {
  return Number.isInteger(value) && (value as number) >= 1 && (value as number) <= max;
}
