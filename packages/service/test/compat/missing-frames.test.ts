/**
 * A neighbor whose `hello` lacks the name of one frame is still served in full.
 *
 * @module-tag slow
 */

import { LIMITS } from '@hearsay/common/limits';
import { Link } from '@hearsay/service/link/link';
import { firstFrames } from '@hearsay/service/wire/compat/first-frames';
import { frameOf, knownFrames } from '@hearsay/service/wire/stream-message';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { MapCluster } from '../helpers/map-cluster.js';
import { fast, numbered } from '../helpers/stream-cluster.js';

const { greeted } = Link.prototype;
afterEach(() => void vi.restoreAllMocks());

/** The greetings of the peers at the ports in `lacking` arrive without the name. */
function meshWithout(name: string, lacking: readonly number[], size: number) {
  vi.spyOn(Link.prototype, 'greeted').mockImplementation(function (this: Link, hello) {
    const lacks = lacking.some((port) => idAt(port) === this.neighbor.id);
    greeted.call(this, { ...hello, frames: hello.frames?.filter((one) => !lacks || one !== name) });
  });
  const cluster = new MapCluster();
  const frames = cluster.tapFrames();
  const settings = { ...fast, overlay: 'mesh', livenessIntervalMs: 1_000, strikesMax: 6 } as const;
  const ports = [1, 2, 3].slice(0, size);
  for (const port of ports) {
    cluster.start(port, ports.slice(0, port - 1), { topics: { [`to${port}`]: {} }, settings });
    cluster.agent(port).watchReadiness();
    cluster.agent(port).respond(({ text }, reply) => {
      reply({ text });
      return true;
    });
  }
  cluster.until(() => ports.every((port) => !cluster.agent(port).whyNotCaughtUp()), 3_000);
  const expectNoWrongFrame = () => {
    expect(ports.flatMap((port) => recordsOf(cluster.peerAt(port), 'dropped'))).toEqual([]);
    if (lacking.length > 1 && !firstFrames.has(name))
      expect(frames.map((one) => frameOf(one).name)).not.toContain(name);
  };
  return { cluster: cluster.wait(1_000), expectNoWrongFrame };
}

/** The first frames need no name, so two of them stand for all. */
const names = [...knownFrames.filter((name) => !firstFrames.has(name)), 'end', 'map/push'];
const sides = { 'the author': [1], 'the reader': [2], 'every peer': [1, 2, 3] };
const cases = names.flatMap((name) =>
  Object.entries(sides).map(([side, ports]) => [side, name, ports] as const),
);

describe.each(cases)('if %s does not name `%s`', (_, name, lacking) => {
  test('the reader gets its first topic, a later one, a pattern and a long list', () => {
    const { cluster, expectNoWrongFrame } = meshWithout(name, lacking, 2);
    const many = numbered(1, 100, 40);
    const topics = ['to2', 'later', 'room:1', many[99] as string];
    for (const [at, selectors] of [[], ['later'], [{ pattern: 'room:*' }], many].entries()) {
      const topic = topics[at] as string;
      for (const selector of selectors) cluster.agent(2).subscribe(selector);
      // The first message crosses the news of the subscription.
      cluster.burst(1, [topic], { topic }).wait(100);
      cluster.burst(1, ['unwanted'], { topic: 'other' }).wait(100);
      cluster.burst(1, [topic], { topic }).wait(1_500);
    }
    expect(cluster.streamAt(2)).toEqual(topics.flatMap((topic) => [topic, topic]));
    cluster.finish<void>((done) => cluster.serviceAt(2).roundTrips.start(done));
    expectNoWrongFrame();
  });

  test('answers, entries and more than a window of messages arrive, and the author closes', () => {
    const { cluster, expectNoWrongFrame } = meshWithout(name, lacking, 2);
    const author = cluster.agent(1);
    const answer = cluster.finish((done) => author.request(idAt(2), 'echo', {}, done));
    expect(answer).toMatchObject({ value: { text: 'echo' } });
    expect(cluster.ask(1, 'query').answers).toHaveLength(2);
    expect(cluster.publish(1, 'first', { topic: 'to2', receipts: true }).deliveredTo).toBe(1);
    cluster.write(1, ['1'], 'first');
    expect(cluster.finish((done) => author.flush(done, 1_000))).toMatchObject({ ok: true });
    cluster.agent(2).setBusy(true);
    cluster.burst(1, numbered(1, 6, LIMITS.streamWindowBytes / 4), { topic: 'to2' }).wait(200);
    cluster.write(1, numbered(1, 50), 'value').wait(200).agent(2).setBusy(false);
    expect(cluster.finish((done) => author.handOver(done))).toBeUndefined();
    expect(cluster.messagesAt(2)).toHaveLength(7);
    expect(Object.values(cluster.entriesAt(2))).toEqual(Array(50).fill('value'));
    expectNoWrongFrame();
  });

  test('a third member brings the messages around a cut link', () => {
    const { cluster, expectNoWrongFrame } = meshWithout(name, lacking, 3);
    cluster.burst(1, ['before'], { topic: 'to2' }).wait(2_000);
    cluster.cut([1], [2]).burst(1, ['during'], { topic: 'to2' });
    cluster.until(() => cluster.streamAt(2).length > 1, 10_000);
    expect(cluster.streamAt(2)).toEqual(['before', 'during']);
    expectNoWrongFrame();
  });
});
