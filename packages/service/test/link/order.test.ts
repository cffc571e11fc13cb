/** The rules of order on a link hold also while its connection is full. */
import type { Link } from '@hearsay/service/link/link';
import { type Producer, ranks } from '@hearsay/service/link/producer';
import { frameOf } from '@hearsay/service/wire/stream-message';
import { describe, expect, test, vi } from 'vitest';
import { Mesh } from '../helpers/mesh-cluster.js';
import { StreamCluster, subscriber } from '../helpers/stream-cluster.js';

const linkOf = (cluster: Mesh, port: number) =>
  [...cluster.serviceAt(port).links.open.values()][0] as Link;

/** The connection of a peer takes no frames during an action, unless it is `free`. */
function during(cluster: Mesh, port: number, state: string, act: () => void): void {
  const link = linkOf(cluster, port);
  const { connections } = cluster.serviceAt(port).context.peer;
  const hasRoom = vi.spyOn(connections, 'hasRoom').mockReturnValue(state === 'free');
  link.connection.isFull = state !== 'free';
  act();
  cluster.wait(50);
  hasRoom.mockRestore();
  connections.drained(link.connection.id);
  cluster.wait(500);
}

describe.each(['free', 'full'])('on a connection that is %s', (state) => {
  const orderOf = (frames: { type: string }[], ...types: string[]) => [
    ...new Set(frames.map(({ type }) => type).filter((type) => types.includes(type))),
  ];

  test('the pages of new topics precede `retell` and `sync`', () => {
    const cluster = new Mesh(['a']).send('a0').wait(1_500);
    const frames = cluster.tapFrames();
    during(cluster, 2, state, () => {
      cluster.agent(2).afterRoundTrip(() => {});
      cluster.agent(2).subscribe('b');
      cluster.serviceAt(2).topicLists.flush();
      linkOf(cluster, 2).send({ type: 'retell', stream: 'any' });
    });
    expect(orderOf(frames, 'topics', 'retell', 'sync')).toEqual(['topics', 'retell', 'sync']);
  });

  test('the note that names a new stream precedes `synced` and the data', () => {
    const cluster = new Mesh(['a']);
    const frames = cluster.tapFrames();
    during(cluster, 1, state, () => {
      cluster.send('a0');
      cluster.serviceAt(1).roundTrips.receiveSync(linkOf(cluster, 1), {
        type: 'sync',
        number: 1,
        version: 0,
      });
    });
    expect(orderOf(frames, 'notes', 'synced', 'data')).toEqual(['notes', 'synced', 'data']);
    expect(cluster.textsAt(2)).toEqual(['a0']);
  });

  test('messages and maps take turns, and single frames go ahead of both', () => {
    const cluster = new Mesh(['']);
    const [link, asked] = [linkOf(cluster, 1), [] as string[]];
    const producerOf = (name: keyof typeof ranks): Producer => ({
      rank: ranks[name],
      next: () => {
        if (asked.filter((one) => one === name).length === 2) return undefined;
        asked.push(name);
        return frameOf({ type: 'notes', notes: [] });
      },
    });
    during(cluster, 1, state, () => {
      for (const name of ['maps', 'messages', 'direct'] as const) link.wake(producerOf(name));
    });
    expect(asked.slice(0, 2)).toEqual(['direct', 'direct']);
    expect(asked.slice(2).join()).toMatch(/^(messages,maps,?){2}$|^(maps,messages,?){2}$/);
  });
});

test('a full connection gets no frame until it has room, and then loses none', () => {
  const cluster = new Mesh(['a']).send('a0').wait(1_500);
  const frames = cluster.tapFrames();
  const answered = vi.fn();
  during(cluster, 1, 'full', () => {
    cluster.send('a1').agent(1).request('m2', 'x', {}, answered);
    expect(cluster.wait(50).textsAt(2)).toEqual(['a0']);
    expect(frames).toEqual([]);
  });
  expect(cluster.textsAt(2)).toEqual(['a0', 'a1']);
  expect(answered).toHaveBeenCalledWith(expect.objectContaining({ ok: true }));
});

test('a neighbor that leaves too many single frames unread is disconnected', () => {
  const cluster = new Mesh(['']);
  const link = linkOf(cluster, 1);
  during(cluster, 1, 'full', () => {
    for (let count = 0; count < 20; count += 1)
      link.send({ type: 'staying' }, Buffer.alloc(60_000));
  });
  expect(link.isClosed).toBe(true);
});

test('a flooded line precedes its copy in the stream, at its author and at a relay', () => {
  const cluster = new StreamCluster().line(subscriber, subscriber, subscriber);
  cluster.burst(1, ['first'], {}).wait(3_000);
  const forms = new Map<unknown, string[]>();
  cluster.simulator.tapStreams((socket, bytes) => {
    if (!Buffer.from(bytes).includes('second')) return;
    forms.set(socket, [...(forms.get(socket) ?? []), bytes[0] === 0xff ? 'frame' : 'line']);
  });
  cluster.burst(1, ['second'], {}).wait(3_000);
  expect([...forms.values()].map(([first]) => first)).toEqual(['line', 'line']);
  expect([...forms.values()].flat()).toContain('frame');
});
