/** Peers with many topics, and a view of what they know of each other's topics. */

import { idAt } from '@hearsay/simulator/testing/test-cluster';
import { LanCluster } from './lan-cluster.js';

export const namesOf = (count: number, prefix = 'room:', length = 128) =>
  Array.from({ length: count }, (_, n) => `${prefix}${n}`.padEnd(length, '.'));

export const topicsOf = (names: string[]) => Object.fromEntries(names.map((name) => [name, {}]));

export class TopicCluster extends LanCluster {
  subscribe(port: number, topics: readonly string[]): this {
    for (const topic of topics) {
      const result = this.agent(port).subscribe(topic);
      if (!result.ok) throw new Error(result.error.message);
    }
    return this;
  }

  /** Those of the topics to which a member subscribes, as a peer knows it. */
  knownAt(port: number, about: number, topics: readonly string[]): string[] {
    const { topicLists } = this.serviceAt(port);
    return topics.filter((topic) => topicLists.subscribes(idAt(about), topic));
  }

  versionAt(port: number, about: number): number | undefined {
    const { topicLists, links } = this.serviceAt(port);
    const link = links.to(idAt(about));
    return link && topicLists.versionOf(link);
  }

  /** From now on, counts the writes and the bytes of member records and topic lists. */
  tapTopics() {
    const traffic = { writes: 0, bytes: 0 };
    this.simulator.tapStreams((_, bytes) => {
      if (!/"type":"topics"|^(Member|Topics):/.test(Buffer.from(bytes).toString('latin1', 0, 30)))
        return;
      traffic.writes += 1;
      traffic.bytes += bytes.length;
    });
    return traffic;
  }
}
