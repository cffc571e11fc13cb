/**
 * A `lan` member waits out the silence of a congested path, and of no other.
 *
 * @module-tag slow
 */

import { LIMITS } from '@hearsay/common/limits';
import type { Link } from '@hearsay/service/link/link';
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test, vi } from 'vitest';
import { patternBytes } from '../helpers/agent-cluster.js';
import { LanCluster } from '../helpers/lan-cluster.js';
import { StreamCluster, subscriber } from '../helpers/stream-cluster.js';

const large = patternBytes(200_000);
/** A silent member on a fast link is dead after this time. */
const usualMs = 8_000;
const tlsRecordBytes = 16_384;

/** Member 1 publishes, member 2 subscribes, and the others are idle. */
class Mesh extends LanCluster {
  receivedCount = 0;

  constructor(private readonly size: number) {
    super();
    this.simulator.options.chunkBytes = 1_400;
    this.form(size).agent(2).subscribe('large');
    this.agent(2).listen((event) => {
      if ('message' in event) this.receivedCount += 1;
    });
    this.wait(500).send(2).wait(500);
  }

  send(count: number): this {
    for (let sent = 0; sent < count; sent += 1)
      this.agent(1).publish(large, { topic: 'large', receipts: false }, () => {});
    return this;
  }

  congest(port: number): this {
    this.simulator.narrow(this.peerAt(port), 8_000);
    return this.send(2).wait(2_000);
  }

  /** Nothing reaches a member or leaves it, as when TCP waits to send lost packets again. */
  stall(port: number, forMs: number): this {
    this.cut(
      [port],
      this.everyPort.filter((one) => one !== port),
    ).wait(forMs);
    this.simulator.heal();
    return this;
  }

  get everyPort(): number[] {
    return Array.from({ length: this.size }, (_, at) => at + 1);
  }

  deathsAt(...ports: number[]): string[] {
    return ports.flatMap((port) => this.toldAt(port)).filter((one) => one.startsWith('dead'));
  }
}

describe('on a congested link', () => {
  test.each([
    ['publisher', 1],
    ['subscriber', 2],
  ])('a stall of the %s causes no death, not even among idle members', (_, port) => {
    const mesh = new Mesh(4).congest(port).stall(port, 40_000).wait(70_000);
    expect(mesh.deathsAt(...mesh.everyPort)).toEqual([]);
    const losses = mesh.everyPort.flatMap((one) => recordsOf(mesh.peerAt(one), 'neighbor-lost'));
    expect(losses).toEqual([]);
    expect(mesh.receivedCount).toBe(4);
  });

  test('a false alarm shortly before does not cost the patience', () => {
    const mesh = new Mesh(3);
    const { neighbors } = mesh.peerAt(1).node;
    for (const one of neighbors.list()) mesh.serviceAt(1).links.congestion.observed(one);
    mesh.wait(5_000).congest(1).stall(1, 20_000);
    expect(mesh.deathsAt(1, 2, 3)).toEqual([]);
  });

  test('congestionGraceMs: a frozen member is dead after that time, although hints keep coming', () => {
    const mesh = new Mesh(3).congest(1).send(6);
    mesh.peerAt(3).suspend();
    expect(mesh.wait(LIMITS.congestionGraceMs - usualMs).deathsAt(1)).toEqual([]);
    expect(mesh.wait(2 * usualMs + 2_000).deathsAt(1)).toEqual(['dead m3']);
  });

  test('a killed member is dead without that wait', () => {
    const mesh = new Mesh(2).congest(2).wait(60_000).send(1).wait(5_000);
    mesh.peerAt(2).kill();
    expect(mesh.wait(usualMs).deathsAt(1)).toEqual(['dead m2']);
  });

  test('the profile course counts its three strikes', () => {
    const cluster = new StreamCluster({ peer: { livenessIntervalMs: 1_000 } }).line({}, subscriber);
    cluster.simulator.options.chunkBytes = 1_400;
    cluster.simulator.narrow(cluster.peerAt(1), 8_000);
    cluster.burst(1, [large]).wait(5_000).cut([1], [2]).wait(5_000);
    expect(recordsOf(cluster.peerAt(1), 'neighbor-lost')).toMatchObject([{ reason: 'dead' }]);
  });
});

describe('with messages that each fit into a packet', () => {
  /** Member 1 publishes about 9 kB a second, for three seconds. */
  function sendShort(mesh: Mesh): Mesh {
    for (let sent = 0; sent < 75; sent += 1) {
      mesh.agent(1).publish('x'.repeat(200), { topic: 'large', receipts: false }, () => {});
      mesh.wait(40);
    }
    return mesh;
  }

  test.each([1, 2])('a stall of the narrow link of member %i causes no death', (port) => {
    const mesh = new Mesh(3).wait(15_000);
    mesh.simulator.narrow(mesh.peerAt(port), 2_000);
    sendShort(mesh).stall(port, 40_000).wait(70_000);
    expect(mesh.deathsAt(1, 2, 3)).toEqual([]);
    expect(mesh.receivedCount).toBe(77);
  });

  test.each([
    { busy: 1, paceMs: 100 },
    { busy: 2, paceMs: 100 },
    { busy: 2, paceMs: 400 },
  ])('member $busy gets no patience for needing $paceMs ms for each read', ({ busy, paceMs }) => {
    const mesh = new Mesh(3);
    mesh.simulator.options.chunkBytes = tlsRecordBytes;
    mesh.peerAt(busy).slowDown(paceMs);
    sendShort(mesh).peerAt(busy).suspend();
    expect(mesh.wait(usualMs).deathsAt(3 - busy)).toEqual([`dead m${busy}`]);
  });
});

describe('in a mesh whose congested member cannot connect to member 3', () => {
  /** @returns once members 1 and 3 have stopped being neighbors, and know each other as alive. */
  function congestedMesh(): Mesh {
    const mesh = new Mesh(3).cut([1], [3]).wait(30_000);
    expect(mesh.peerAt(1).node.status().neighbors).toHaveLength(1);
    return mesh.congest(1);
  }

  test('a stall of its link causes no death on either side', () => {
    const mesh = congestedMesh().cut([1], [2]).wait(40_000);
    expect(mesh.listAt(1)).toContain('m3 suspect');
    expect(mesh.listAt(3)).toContain('m1 suspect');
    expect(mesh.deathsAt(1, 2, 3)).toEqual([]);
  });

  test('member 3 does not pass the hint on, because its sender has told all members', () => {
    const mesh = congestedMesh().cut([1], [2]);
    const [link] = mesh.serviceAt(3).links.open.values();
    const send = vi.spyOn(link as Link, 'send');
    expect(mesh.wait(40_000).listAt(3)).toContain('m1 suspect');
    expect(send.mock.calls.filter(([{ type }]) => type === 'congested')).toEqual([]);
  });

  test('congestionGraceMs: both sides call the other dead if the stall lasts', () => {
    const mesh = congestedMesh().cut([1], [2]);
    mesh.wait(LIMITS.congestionGraceMs + 2 * usualMs);
    expect([mesh.deathsAt(1).sort(), mesh.deathsAt(3)]).toEqual([
      ['dead m2', 'dead m3'],
      ['dead m1'],
    ]);
  });
});

describe('in a line whose first member has a congested link', () => {
  function congestedLine() {
    const line = new LanCluster();
    line.simulator.options.chunkBytes = 1_400;
    for (const port of [1, 2, 3, 4]) {
      const neighbors = port === 1 ? [] : [port - 1];
      line.join(port, `m${port}`, [], { overlay: 'ranked', neighborsMin: 1 }, neighbors);
    }
    line.agent(2).subscribe('large');
    const send = () => line.agent(1).publish(large, { topic: 'large', receipts: false }, () => {});
    line.wait(10_000);
    // The first message lifts the pacer's limit, so that the second fills the queue.
    send();
    line.wait(500).simulator.narrow(line.peerAt(1), 8_000);
    send();
    line.wait(2_000);
    return line;
  }
  const deathsIn = (line: LanCluster) =>
    [1, 2, 3, 4].map((port) => line.toldAt(port).filter((one) => one.startsWith('dead')));

  test('a stall of that link causes no death among distant members', () => {
    const line = congestedLine().cut([1], [2, 3, 4]).wait(40_000);
    expect(line.toldAt(4)).toContain('suspect m1');
    expect(deathsIn(line)).toEqual([[], [], [], []]);
  });

  test('congestionGraceMs: distant members call it dead themselves if its neighbor dies', () => {
    const line = congestedLine().cut([1], [2, 3, 4]).wait(15_000);
    line.peerAt(2).kill();
    expect(line.wait(LIMITS.congestionGraceMs + usualMs).toldAt(4)).toContain('dead m1');
  });

  test('distant members learn of its death as soon as its neighbor does', () => {
    const line = congestedLine().cut([1], [2, 3, 4]).wait(15_000);
    line.simulator.heal();
    line.peerAt(1).kill();
    expect(deathsIn(line.wait(30_000)).slice(1)).toEqual(Array(3).fill(['dead m1']));
  });
});

describe('on a fast link, a member is dead after the usual time', () => {
  test('if it freezes while much data is in flight to it', () => {
    const mesh = new Mesh(3).send(20).wait(3);
    mesh.peerAt(2).suspend();
    expect(mesh.wait(usualMs).deathsAt(1, 3)).toEqual(['dead m2', 'dead m2']);
  });

  test('if it is cut off while it sends much data', () => {
    const mesh = new Mesh(3).send(20).wait(3).cut([1], [2, 3]);
    expect(mesh.wait(usualMs).deathsAt(2, 3)).toEqual(['dead m1', 'dead m1']);
  });

  test('if it freezes again after a pause', () => {
    const mesh = new Mesh(2).send(20).wait(3);
    mesh.peerAt(2).suspend();
    mesh.wait(4_000).peerAt(2).resume();
    mesh.wait(50).peerAt(2).suspend();
    expect(mesh.wait(usualMs).deathsAt(1)).toEqual(['dead m2']);
  });

  test.each([
    { port: 1, busy: 1, paceMs: 60 },
    { port: 1, busy: 2, paceMs: 60 },
    { port: 1, busy: 2, paceMs: 600 },
    { port: 2, busy: 2, paceMs: 60 },
    { port: 2, busy: 2, paceMs: 600 },
  ])('if it is member $port, and member $busy needs $paceMs ms for each read', (row) => {
    const mesh = new Mesh(3);
    mesh.simulator.options.chunkBytes = tlsRecordBytes;
    mesh.peerAt(row.busy).slowDown(row.paceMs);
    mesh.send(20).wait(3_000).peerAt(row.port).suspend();
    mesh.peerAt(row.busy).slowDown(0);
    // The busy member stretches its timeouts for a while.
    mesh.wait(2 * usualMs);
    expect(mesh.deathsAt(3 - row.port, 3)).toEqual([`dead m${row.port}`, `dead m${row.port}`]);
  });

  test.each([1, 3])('if it is member %i, and the link of member 2 is congested', (port) => {
    const mesh = new Mesh(3).congest(2).wait(10_000);
    mesh.peerAt(port).suspend();
    expect(mesh.wait(usualMs).deathsAt(4 - port)).toEqual([`dead m${port}`]);
  });
});
