/** A change of topics reaches users, but no part of the service that follows the members. */
import { idAt } from '@hearsay/simulator/testing/test-cluster';
import { expect, test, vi } from 'vitest';
import { encodeProfile } from '../../src/wire/member-record.js';
import { AgentCluster } from '../helpers/agent-cluster.js';

test('changes of topics in logs and records choose no owner again, but a change of tags does', () => {
  const cluster = new AgentCluster().line({ name: 'a' }, { name: 'b' }).wait(5_000);
  const neighbor = cluster.script(3, 1);
  const announce = (profile: object) => {
    const record = encodeProfile({ version: '1', run: 1, ...profile });
    neighbor.sendLine(`Member:alive:${idAt(3)}:${Math.floor(cluster.simulator.wallMs)}:${record}`);
    cluster.wait(200);
  };
  announce({});
  const [owners, list] = [cluster.agent(1).useOwners(), cluster.memberListAt(1)];
  owners.watch('key', { tags: {} }, () => {});
  const [choose, { revision }] = [vi.spyOn(owners, 'of'), list];

  cluster.agent(2).subscribe('news');
  announce({ topics: { news: {} }, topicsVersion: 1 });
  for (const port of [2, 3]) {
    expect(cluster.serviceAt(1).topicLists.subscribes(idAt(port), 'news')).toBe(true);
    expect(cluster.changesAt(1, port)).toEqual(['join', 'update']);
  }
  expect([choose.mock.calls.length, list.revision]).toEqual([0, revision]);

  announce({ tags: { role: 'web' } });
  expect(choose).toHaveBeenCalledOnce();
});
