/** Short texts without a topic that no line of gossip can hold. */
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { AgentCluster, errorOf } from '../helpers/agent-cluster.js';

const texts = ['a\nDead Node:127.0.0.1', '\n', 'a\r', '\ufeff\t', '\0\x1b[2J', '\x7f'];
texts.push('\u0085'.repeat(400));
const mixed = texts.flatMap((text, index) => [`line ${index}`, text]);

function publishAll(cluster: AgentCluster, all: readonly string[]): void {
  for (const text of all) cluster.agent(1).publish(text, {}, () => {});
  cluster.wait(5_000);
}

describe.each(['tcp', 'tls'] as const)('over %s, texts with control characters', (transport) => {
  test('arrive unchanged and in order with plain messages, which alone are gossip', () => {
    const cluster = new AgentCluster({ transport }).line({}, {}, {});
    publishAll(cluster, mixed);
    expect(cluster.streamAt(3)).toEqual(mixed);
    expect(recordsOf(cluster.peerAt(1), 'gossip-made')).toHaveLength(texts.length);
    expect(recordsOf(cluster.peerAt(2), 'dropped')).toEqual([]);
  });
});

test('a neighbor that reads only gossip gets no part of such a text, and is named as missing', () => {
  const cluster = new AgentCluster().line({}, {});
  const neighbor = cluster.script(9, 1, 'repair');
  const result = cluster.publish(1, 'upper\nlower');
  expect(result).toMatchObject({ deliveredTo: 1, missing: [{ address: idAt(9) }] });
  expect(neighbor.texts().join()).not.toMatch(/upper|lower/);
});

test('every number of invisible characters around the limit of a line arrives', () => {
  const cluster = new AgentCluster().line({}, {});
  const all = Array.from({ length: 20 }, (_, n) => '\u0085'.repeat(325 + n));
  publishAll(cluster, all);
  expect(cluster.streamAt(2)).toEqual(all);
  expect(recordsOf(cluster.peerAt(2), 'dropped')).toEqual([]);
});

test('with --diffusion, a text with a line break is refused, and the error says why', () => {
  const cluster = new AgentCluster({ transport: 'udp', peer: { diffusionMs: 100 } }).line({}, {});
  expect(errorOf(cluster.tryPublish(1, 'a\nb'))).toEqual({
    code: 'INVALID_TEXT',
    message: expect.stringMatching(/line breaks .* --diffusion hides: escape/),
  });
});
