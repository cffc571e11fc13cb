/**
 * The promises of the streams hold in a mesh whose members want different topics.
 *
 * @module-tag slow
 */
import { Random } from '@hearsay/common/random';
import { expect, test } from 'vitest';
import { Mesh } from '../helpers/mesh-cluster.js';

const seeds = [1, 2, 3, 4, 5, 6];
const offences = (cluster: Mesh) =>
  cluster.ports.flatMap((port) =>
    cluster.peerAt(port).records.filter(({ record }) => /dropped|banned/.test(record.event)),
  );

test.each(seeds)(
  'random subscriptions, cuts and flushes lose nothing, and leave a quiet mesh (%i)',
  (seed) => {
    const chance = new Random(seed);
    const random = (limit: number) => chance.below(limit);
    const transport = seed % 4 === 0 ? 'tls' : 'tcp';
    const cluster = new Mesh(['a', 'b', '', 'ab'], { transport });
    const ports = [2, 3, 4, 5];
    const topics = new Map(ports.map((port, at) => [port, new Set(['a', 'b', '', 'ab'][at])]));
    const owed = new Map(ports.map((port) => [port, [] as string[]]));
    let count = 0;
    for (let step = 0; step < 70; step += 1) {
      const [kind, port, topic] = [random(20), 2 + random(4), 'abcd'[random(4)] as string];
      const mine = topics.get(port) as Set<string>;
      if (kind < 8) {
        for (let n = random(6); n >= 0; n -= 1) {
          const letter = 'abcd'[random(4)] as string;
          const text = `${letter}${++count}`;
          cluster.send(random(12) === 0 ? text.padEnd(150_000, '.') : text);
          for (const one of ports) if (topics.get(one)?.has(letter)) owed.get(one)?.push(text);
        }
        if (seed % 2) for (let n = 0; n < 40; n += 1) cluster.burst(1, ['x'], { topic: `u${n}` });
      } else if (kind < 10) {
        cluster.agent(port).subscribe(topic);
        mine.add(topic);
      } else if (kind < 12) {
        cluster.agent(port).unsubscribe(topic);
        mine.delete(topic);
        owed.set(port, owed.get(port)?.filter((one) => one[0] !== topic) ?? []);
      } else if (kind === 12) cluster.cut([1], [port]);
      else if (kind === 13) cluster.cut([port], [1, ...ports.filter((one) => one !== port)]);
      else if (kind < 16) cluster.heal();
      else if (kind === 16) cluster.agent(1).flush(() => {});
      else if (kind === 17 && seed % 3 === 0)
        cluster.agent(port).validate(topic, (_, decide) => decide('accept'));
      else if (kind === 18) cluster.agent(port).flow.setBusy(random(2) === 0);
      cluster.wait([0, 1, 30, 300, 1_200, 5_000][random(6)] as number);
    }
    for (const port of ports) cluster.agent(port).flow.setBusy(false);
    cluster.heal().wait(60_000);
    for (const port of ports) {
      const got = cluster.textsAt(port).map((text) => text.replace(/\.+$/, ''));
      const numbers = got.map((text) => Number(text.slice(1)));
      expect(cluster.gapsAt(port), `gaps ${port}`).toEqual([]);
      expect(
        owed.get(port)?.filter((one) => !got.includes(one)),
        `lost ${port}`,
      ).toEqual([]);
      expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b));
    }
    expect(offences(cluster)).toEqual([]);
    const frames = cluster.tapFrames();
    cluster.wait(10_000);
    expect(frames.filter(({ type }) => type !== 'read' && type !== 'piece').slice(0, 4)).toEqual(
      [],
    );
    if (seed % 3 === 0) return;
    for (let n = 0; n < 10; n += 1) cluster.send('z').wait(1_000);
    frames.length = 0;
    cluster.send('z').wait(2_000);
    expect(frames.filter(({ type }) => type === 'data').length, 'still paying').toBe(0);
  },
);

test.each(seeds)(
  'a random deploy keeps the messages for a member that is away, and for the history (%i)',
  (seed) => {
    const chance = new Random(seed);
    const random = (limit: number) => chance.below(limit);
    const cluster = new Mesh(['a', '', 'b', ''], { transport: seed % 4 === 0 ? 'tls' : 'tcp' });
    const live = [1, 3, 4, 5];
    const all: string[] = [];
    cluster.burst(2, ['z'], { topic: 'z' }).wait(1_500);
    if (seed % 2) cluster.cut([2], [1, ...Array.from({ length: 20 }, (_, n) => n + 3)]);
    for (let port = 6; port < 12; port += 1) {
      for (let n = 0; n < 6; n += 1) {
        const [author, topic] = [live[random(4)] as number, 'abc'[random(3)] as string];
        all.push(`${topic}${all.length}`);
        cluster.burst(author, all.slice(-1), { topic }).wait([0, 20, 600][random(3)] as number);
      }
      cluster.agent(live.shift() as number).leave();
      cluster.wait([10, 500, 4_000][random(3)] as number);
      cluster
        .add(port, ['', 'b', 'c'][random(3)] as string)
        .wait([300, 4_000][random(2)] as number);
      live.push(port);
    }
    cluster.heal().wait(40_000);
    const onA = all.filter((one) => one[0] === 'a').sort();
    expect(cluster.streamAt(2).sort()).toEqual(onA);
    expect(live.flatMap((port) => cluster.gapsAt(port))).toEqual([]);
    cluster.add(12, 'a', { wantsHistory: true }).wait(15_000);
    expect(cluster.streamAt(12).sort(), 'history').toEqual(onA);
    expect(offences(cluster)).toEqual([]);
    const frames = cluster.tapFrames();
    cluster.wait(10_000);
    expect(frames.filter(({ type }) => type !== 'read' && type !== 'piece').slice(0, 4)).toEqual(
      [],
    );
  },
);
