/** What the streams must know about who subscribes to which topic. `Subscriptions` provides it. */

import type { NodeId } from '@hearsay/common/address';
import type { Link } from '../link/link.js';

export interface Interests {
  /** This revision grows with each change of the other members' topics. */
  readonly index: { readonly revision: number };
  /** The version of a neighbor's topics, unless they are unknown. */
  versionOf(link: Link): number | undefined;
  hasTopics(member: NodeId): boolean;
  /** The streams know a topic only by its key. */
  subscribes(member: NodeId, key: string): boolean;
  /** Sends the changes of this peer's topics, ahead of all later frames. */
  flush(): void;
}

/** @param topic is `''` for the messages without a topic, which every member gets. */
export function wants(interests: Interests, { neighbor }: Link, topic: string): boolean {
  return topic === '' || interests.subscribes(neighbor.id, topic);
}
