/** The frame `topics`, and the pages of a topic log that follow it. Decoding never throws. */

import type { NodeId } from '@hearsay/common/address';
import { parseObject } from '@hearsay/common/json';
import { LIMITS } from '@hearsay/common/limits';
import { isRate, isSize, isTopicKey } from '@hearsay/common/protocol/member-profile';
import * as is from './field-checks.js';

/** The sender has this version of the list of one process, with so many topics. */
export type ListNote = readonly [member: NodeId, run: number, version: number, size: number];

/** The sender asks for the pages of a log from `next` on. */
export type ListWant = readonly [member: NodeId, run: number, next: number];

export const topicsFields = {
  /** The first frame names the sender's process, as its member record does. */
  run: is.optional(is.integer),
  /** The sender asks for notes on the lists of these members. This replaces its earlier request. */
  needs: is.optional(is.either(is.oneOf('all'), is.listOf(is.address))),
  notes: is.optional(is.listOf(is.tupleOf<ListNote>(is.address, is.integer, is.count, is.count))),
  wants: is.optional(is.listOf(is.tupleOf<ListWant>(is.address, is.integer, is.count))),
  /** This ends the answer to `wants`. The notes of this frame cover the wanted lists. */
  isAnswer: is.mark,
  /** The page that follows is the oldest of its log, and the wanted one is older. */
  isOldest: is.mark,
};

/** What a member says about one of its subscriptions, besides the key. */
export const areTerms = is.objectOf({
  rate: is.optional(isRate),
  size: is.optional(isSize),
  /** The number of subscribers at the member, which is 1 by default. */
  count: is.optional(is.count),
  /** The long name or pattern whose hash is the key. Base64 has four characters for three bytes. */
  spelling: is.optional(
    is.where(is.text, (one) => 3 * one.length < 4 * (LIMITS.topicBytesMax + 1)),
  ),
});

const isSubscription = is.either(isTopicKey, is.tupleOf(isTopicKey, areTerms));

const isPage = is.objectOf({
  member: is.address,
  run: is.integer,
  number: is.count,
  /** The version of the list, and the number of its topics, after the last page of this change. */
  version: is.count,
  size: is.count,
  /** The changes after this version are those of clients, and so no update of the member. */
  programVersion: is.optional(is.count),
  /** The last page of a change names the page from which on the log holds the whole list. */
  first: is.optional(is.count),
  add: is.listOf(isSubscription),
  remove: is.listOf(isTopicKey),
});

export type TopicsFrame = is.FieldsOf<typeof topicsFields>;
export type Terms = is.Checked<typeof areTerms>;
export type Subscription = is.Checked<typeof isSubscription>;
export type Page = is.Checked<typeof isPage>;

const pageTitle = 'Page:';

export function encodePage(page: Page): string {
  return pageTitle + JSON.stringify(page);
}

/** @param text may end with a signature. */
export function decodePage(text: string): Page | undefined {
  const page = parseObject(text.slice(pageTitle.length, text.lastIndexOf('}') + 1));
  const isValid = text.startsWith(pageTitle) && isPage(page) && (page.first ?? 0) <= page.number;
  return isValid ? page : undefined;
}

export const topicOf = (one: Subscription): string => (typeof one === 'string' ? one : one[0]);

/** Terms that say nothing are left out. */
export function subscriptionOf(key: string, { rate, size, count, spelling }: Terms): Subscription {
  const terms = { rate, size, count: count === 1 ? undefined : count, spelling };
  return (rate ?? size ?? terms.count ?? spelling) === undefined ? key : [key, terms];
}
