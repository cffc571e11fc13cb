/** The frame `topics`, and the pages of a topic log that follow it. Decoding never throws. */

import { type NodeId, parseNodeId } from '@hearsay/common/address';
import { isObject, parseObject } from '@hearsay/common/json';
import { LIMITS } from '@hearsay/common/limits';
import {
  isRate,
  isSize,
  isTopicKey,
  type TopicLimits,
} from '@hearsay/common/protocol/member-profile';

/** The sender has this version of the list of one process, with so many topics. */
export type ListNote = readonly [member: NodeId, run: number, version: number, size: number];

/** The sender asks for the pages of a log from `next` on. */
export type ListWant = readonly [member: NodeId, run: number, next: number];

export interface TopicsFrame {
  readonly type: 'topics';
  /** The first frame names the sender's process, as its member record does. */
  readonly run?: number | undefined;
  /** The sender asks for notes on the lists of these members. This replaces its earlier request. */
  readonly needs?: readonly NodeId[] | 'all' | undefined;
  readonly notes?: readonly ListNote[] | undefined;
  readonly wants?: readonly ListWant[] | undefined;
  /** This ends the answer to `wants`. The notes of this frame cover the wanted lists. */
  readonly isAnswer?: true | undefined;
  /** The page that follows is the oldest of its log, and the wanted one is older. */
  readonly isOldest?: true | undefined;
}

/** What a member says about one of its subscriptions, besides the key. */
export interface Terms extends TopicLimits {
  /** The number of subscribers at the member, which is 1 by default. */
  readonly count?: number | undefined;
  /** The long name or pattern whose hash is the key. */
  readonly spelling?: string | undefined;
}

export type Subscription = string | readonly [key: string, terms: Terms];

export interface Page {
  readonly member: NodeId;
  readonly run: number;
  readonly number: number;
  /** The version of the list, and the number of its topics, after the last page of this change. */
  readonly version: number;
  readonly size: number;
  /** The changes after this version are those of clients, and so no update of the member. */
  readonly programVersion?: number | undefined;
  /** The last page of a change names the page from which on the log holds the whole list. */
  readonly first?: number | undefined;
  readonly add: readonly Subscription[];
  readonly remove: readonly string[];
}

type Check = (value: unknown) => boolean;

const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isAddress: Check = (value) => typeof value === 'string' && parseNodeId(value) === value;
const isListOf = (value: unknown, check: Check) => Array.isArray(value) && value.every(check);
const isPosition = (value: unknown): value is unknown[] =>
  Array.isArray(value) &&
  isAddress(value[0]) &&
  Number.isSafeInteger(value[1]) &&
  isCount(value[2]);

/** Base64 takes four characters for three bytes. */
const isSpelling: Check = (value) =>
  typeof value === 'string' && 3 * value.length < 4 * (LIMITS.topicBytesMax + 1);

export const areTerms: Check = (value) =>
  isObject(value) &&
  (value.count === undefined || isCount(value.count)) &&
  (value.spelling === undefined || isSpelling(value.spelling)) &&
  (value.rate === undefined || isRate(value.rate)) &&
  (value.size === undefined || isSize(value.size));

const isSubscription: Check = (value) =>
  Array.isArray(value) ? isTopicKey(value[0]) && areTerms(value[1]) : isTopicKey(value);

export const topicsFrameChecks: Record<string, Check> = {
  run: (value) => value === undefined || Number.isSafeInteger(value),
  needs: (value = []) => value === 'all' || isListOf(value, isAddress),
  notes: (value = []) => isListOf(value, (one) => isPosition(one) && isCount(one[3])),
  wants: (value = []) => isListOf(value, isPosition),
};

const pageTitle = 'Page:';

export function encodePage(page: Page): string {
  return pageTitle + JSON.stringify(page);
}

/** @param text may end with a signature. */
export function decodePage(text: string): Page | undefined {
  const fields = parseObject(text.slice(pageTitle.length, text.lastIndexOf('}') + 1));
  if (fields === undefined || !text.startsWith(pageTitle)) return undefined;
  const {
    member,
    run,
    number,
    version,
    size,
    programVersion = 0,
    first = number,
    add,
    remove,
  } = fields;
  const isValid =
    isPosition([member, run, number]) &&
    [version, size, programVersion, first].every(isCount) &&
    (first as number) <= (number as number) &&
    isListOf(add, isSubscription) &&
    isListOf(remove, isTopicKey);
  return isValid ? (fields as unknown as Page) : undefined;
}

export const topicOf = (one: Subscription): string => (typeof one === 'string' ? one : one[0]);

/** Terms that say nothing are left out. */
export function subscriptionOf(key: string, { rate, size, count, spelling }: Terms): Subscription {
  const terms = { rate, size, count: count === 1 ? undefined : count, spelling };
  return (rate ?? size ?? terms.count ?? spelling) === undefined ? key : [key, terms];
}
