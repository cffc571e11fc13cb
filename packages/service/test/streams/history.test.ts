/**
 * A newcomer with `history` gets what is younger than the retention, or a gap for it.
 *
 * @module-tag slow
 */

import { describe, expect, test } from 'vitest';
import { Mesh, on } from '../helpers/mesh-cluster.js';
import { numbered, StreamCluster, subscriber } from '../helpers/stream-cluster.js';

const history = { wantsHistory: true };
const members = [1, 2, 3];
const newcomer = 30;

/** Three members, and jobs that each publish one text and close. */
class Service extends Mesh {
  readonly texts: string[] = [];

  constructor(jobCount: number, limits = {}) {
    super(['', ''], {}, limits);
    for (let port = 11; port < 11 + jobCount; port += 1) {
      this.texts.push(`a${port}`);
      this.join(port).burst(port, [`a${port}`], { topic: 'a' });
      this.close(port);
    }
    this.wait(5_000);
  }

  join(port: number, settings = {}, topics = {}): this {
    const others = members.filter((one) => one !== port && !this.peerAt(one).isDead);
    const lan = { overlay: 'mesh', livenessIntervalMs: 1_000, detect: 'fast' } as const;
    return this.start(port, others, { topics, settings: { ...lan, ...settings } }).wait(500);
  }

  close(port: number): void {
    expect(this.finish((done) => this.agent(port).handOver(done))).toBeUndefined();
    this.agent(port).leave();
    this.until(() => this.peerAt(port).isDead);
    this.wait(100);
  }

  restartAll(): this {
    for (const port of members) {
      this.close(port);
      this.join(port).wait(3_000);
    }
    return this;
  }

  /** Starts a newcomer, and returns the texts and the gaps that it gets. */
  read() {
    this.join(newcomer, history, { a: {} }).wait(40_000);
    return { texts: this.textsAt(newcomer).sort(), gaps: this.gapsAt(newcomer) };
  }
}

describe('in a mesh', () => {
  test.each([1, 2])('the history outlasts rolling restarts (%i)', (count) => {
    const service = new Service(8);
    for (let round = 0; round < count; round += 1) service.restartAll();
    expect(service.read()).toEqual({ texts: service.texts, gaps: [] });
  });

  test("a member's own messages outlast a rolling restart, although its address lives on", () => {
    const service = new Service(0).send('a1', 'a2').restartAll();
    expect(service.read()).toEqual({ texts: ['a1', 'a2'], gaps: [] });
  });

  describe('a copy that takes ten seconds over a narrow link', () => {
    const texts = on('a', 80, 1_000);
    function closeHolder(settings = {}) {
      const mesh = new Mesh([''], settings).send(...texts).wait(2_000);
      const close = (port: number) => {
        expect(mesh.finish((done) => mesh.agent(port).handOver(done))).toBeUndefined();
        mesh.agent(port).leave();
      };
      close(1);
      mesh.wait(2_000).add(3, '', { wantsHistory: false }).wait(5_000);
      mesh.simulator.narrow(mesh.peerAt(2), 8_000);
      const startMs = mesh.simulator.nowMs;
      close(2);
      return { mesh, tookMs: mesh.simulator.nowMs - startMs };
    }

    test('is finished before its holder ends, if a member uses the history', () => {
      const { mesh } = closeHolder(history);
      expect(mesh.wait(5_000).add(4, 'a').wait(30_000).streamAt(4)).toEqual(texts);
    });

    test('does not delay the close otherwise', () => {
      expect(closeHolder().tookMs).toBeLessThan(3_000);
    });
  });

  test('an author that had to wait for its only neighbor still copies the history to it', () => {
    const mesh = new Mesh(['']).send('a1').wait(2_000);
    const { simulator } = mesh;
    mesh.peerAt(2).suspend();
    simulator.at(simulator.nowMs + 3_000, () => mesh.peerAt(2).resume());
    expect(mesh.send('a2').finish((done) => mesh.agent(1).handOver(done))).toBeUndefined();
    mesh.agent(1).leave();
    expect(mesh.wait(1_000).add(3, 'a', history).wait(30_000).streamAt(3)).toEqual(['a1', 'a2']);
  });

  test('announcedStreamsMax: the history includes the streams beyond it', () => {
    const service = new Service(8, { announcedStreamsMax: 2 });
    expect(service.read()).toEqual({ texts: service.texts, gaps: [] });
  });

  test('endedBytesMax: a newcomer hears that the members have forgotten streams', () => {
    const { texts, gaps } = new Service(8, { endedBytesMax: 24_000 }).read();
    expect(texts.length).toBeLessThan(8);
    expect(gaps).toMatchObject([{ unknown: true }]);
  });

  test('a newcomer gets an exact gap for each message whose only holder has crashed', () => {
    const service = new Service(8);
    service.peerAt(2).kill();
    const { texts, gaps } = service.wait(5_000).read();
    expect(gaps.length).toBeGreaterThan(0);
    expect(gaps).toMatchObject(gaps.map(() => ({ missed: 1, exact: true, topics: { a: 1 } })));
    expect(texts.length + gaps.length).toBe(8);
  });

  test.each(members)('it also hears of a loss if member %i crashes after a restart', (port) => {
    const service = new Service(12).restartAll();
    service.peerAt(port).kill();
    const { texts, gaps } = service.wait(5_000).read();
    const missed = gaps.reduce((sum, gap) => sum + (gap.unknown ? Infinity : gap.missed), 0);
    expect(texts.length + missed).toBeGreaterThanOrEqual(12);
  });

  test('a newcomer waits for a holder that is frozen, although it never knew the author', () => {
    const service = new Service(8);
    service.peerAt(2).suspend();
    service.join(newcomer, history, { a: {} }).wait(3_000).peerAt(2).resume();
    expect(service.wait(20_000).streamAt(newcomer).sort()).toEqual(service.texts);
  });

  test('it also waits if the member that it reaches knows only samples of the streams', () => {
    const service = new Service(8).restartAll();
    for (const port of [1, 2]) service.peerAt(port).suspend();
    service.join(newcomer, history, { a: {} }).wait(4_000);
    for (const port of [1, 2]) service.peerAt(port).resume();
    expect(service.wait(20_000).streamAt(newcomer).sort()).toEqual(service.texts);
  });

  test('the wait for a silent author ends with a gap', () => {
    const mesh = new Mesh([''], { retentionMs: 30_000 }).send(...on('a', 3)).wait(2_000);
    mesh.peerAt(1).kill('silent');
    expect(mesh.wait(1_000).add(3, 'a', history).wait(60_000).streamAt(3)).toEqual([3]);
  });

  test.each([1_000, 3_000, 5_000, 7_000])(
    'a second newcomer that waits too gets its gap from the first one (%i ms later)',
    (laterMs) => {
      const mesh = new Mesh([''], { retentionMs: 30_000 }).send(...on('a', 3)).wait(2_000);
      mesh.peerAt(1).kill('silent');
      mesh.wait(1_000).add(3, 'a', history).wait(laterMs).add(4, 'a', history).wait(60_000);
      expect([mesh.streamAt(3), mesh.streamAt(4)]).toEqual([[3], [3]]);
    },
  );

  test('expired messages are neither copied nor reported', () => {
    const service = new Service(4).wait(200_000).restartAll().wait(120_000);
    const frames = service.tapFrames();
    expect(service.restartAll().read()).toEqual({ texts: [], gaps: [] });
    expect(frames.filter(({ type }) => type === 'data')).toEqual([]);
  });
});

describe('outside of a mesh', () => {
  const reader = { ...subscriber, settings: history };

  test('a closing peer copies the history to a neighbor that has joined after it', () => {
    const cluster = new StreamCluster().line({}, {}).burst(1, ['1', '2']).wait(1_000);
    cluster.peerAt(1).kill();
    cluster.wait(3_000).start(3, [2]).wait(1_000);
    expect(cluster.finish((done) => cluster.agent(2).handOver(done))).toBeUndefined();
    cluster.agent(2).leave();
    cluster.until(() => cluster.peerAt(2).isDead);
    expect(cluster.wait(1_000).start(4, [3], reader).wait(5_000).streamAt(4)).toEqual(['1', '2']);
  });

  test('a flush copies nothing to such a neighbor, because the author stays', () => {
    const cluster = new StreamCluster().line({}, {}).burst(1, ['1']).wait(3_000);
    cluster.peerAt(2).kill();
    const frames = cluster.start(3, [1]).wait(30_000).tapFrames();
    expect(cluster.finish((done) => cluster.agent(1).flush(done))).toMatchObject({ ok: true });
    expect(frames.filter(({ type }) => type === 'keep')).toEqual([]);
  });

  test('retentionBytes: a newcomer gets a gap for the history that did not fit', () => {
    const cluster = new StreamCluster().line({ settings: { retentionBytes: 65_536 } });
    cluster.start(2, [1], { settings: { retentionBytes: 65_536 } }).wait(1_000);
    for (const text of numbered(1, 20, 10_000)) cluster.burst(1, [text]).wait(100);
    const [missed, ...texts] = cluster.start(3, [1], reader).wait(10_000).streamAt(3);
    expect(missed).toBe(20 - texts.length);
  });

  test('a newcomer to a stream that is older than the retention gets no gap', () => {
    const cluster = new StreamCluster({ peer: { retentionMs: 5_000 } }).line({}, {});
    for (const [at, text] of numbered(1, 400).entries()) {
      if (at === 200) cluster.start(3, [2], reader);
      cluster.burst(1, [text]).wait(50);
    }
    const [first, ...later] = cluster.streamAt(3);
    expect(Number(first)).toBeLessThan(130);
    expect([first, ...later]).toEqual(numbered(Number(first), 400));
  });
});
