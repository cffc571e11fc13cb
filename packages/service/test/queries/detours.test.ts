/**
 * Requests, answers and receipts in a mesh of which one link is cut.
 *
 * @module-tag slow
 */

import { SeenRequests } from '@hearsay/service/queries/seen-requests';
import { frameOf } from '@hearsay/service/wire/stream-message';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { idAt, recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { LanCluster } from '../helpers/lan-cluster.js';

function mesh(transport: 'tcp' | 'tls') {
  const secret = transport === 'tls' ? { secretFile: 'secret' } : {};
  const cluster = new LanCluster().form(4, { transport, ...secret });
  const asked: string[] = [];
  cluster.agent(2).respond(({ text }, reply) => {
    asked.push(text);
    reply({ text });
    return true;
  });
  const request = (text: string) =>
    cluster.finish((done) => cluster.agent(1).request('m2', text, {}, done));
  return { cluster, asked, request };
}

describe.each([
  ['from the author', 'tcp', 1, 2, true],
  ['to the author', 'tcp', 2, 1, true],
  ['in both directions', 'tls', 1, 2, false],
] as const)('with a cut %s over %s', (_, transport, from, to, isOneWay) => {
  function cutFor(ageMs: number) {
    const { cluster, ...rest } = mesh(transport);
    cluster.simulator.cut([cluster.peerAt(from)], [cluster.peerAt(to)], isOneWay);
    return { cluster: cluster.wait(ageMs), ...rest };
  }

  test.each([0, 12_000])('detourMs: after %i ms, the longest request runs once', (ageMs) => {
    const { cluster, asked, request } = cutFor(ageMs);
    const text = '\0'.repeat(SERVICE_LIMITS.answerBytesMax);
    expect(request(text)).toMatchObject({ value: { text } });
    cluster.simulator.heal();
    cluster.wait(3_000);
    expect(asked).toHaveLength(1);
  });

  test.each([0, 12_000])('after %i ms, all answers and receipts arrive', (ageMs) => {
    const { cluster } = cutFor(ageMs);
    expect(cluster.ask(1, 'q').answers).toHaveLength(4);
    expect(cluster.publish(1, 'm', { receipts: true }).deliveredTo).toBe(3);
  });
});

test('a link that works needs no detour, also after it has healed', () => {
  const { cluster, request } = mesh('tcp');
  cluster.cut([1], [2]);
  request('cut');
  cluster.simulator.heal();
  const lines = cluster.wait(2_000).tapLines();
  request('healed');
  cluster.wait(2_000);
  expect(lines.filter((line) => line.includes('"type":"detour"'))).toEqual([]);
});

test.each([
  ['repeats the frame', { runs: 1 }],
  ['signs with its own key', { key: 'run 3' }],
  ['changes the text', { text: 'changed' }],
  ['takes a frame for another member', { signedFor: 4 }],
  ['takes a request for a former process', { runShift: -1 }],
])('a relay that %s causes no run of its own', (_, change) => {
  const usual = { runs: 0, key: 'run 1', text: 'true', signedFor: 2, runShift: 0 };
  const { runs, key, text, signedFor, runShift } = { ...usual, ...change };
  const { cluster, asked } = mesh('tls');
  const once = [1, 1, cluster.serviceAt(2).context.run + runShift];
  const line = `Request:${'0'.repeat(16)}:${idAt(1)}:${JSON.stringify({ text: 'true', once })}\n`;
  const signature = testSigner(key).sign(`Detour:${idAt(1)}:${idAt(signedFor)}\n${line}`);
  const body = Buffer.from(line.replace('true', text) + signature);
  const frame = frameOf({ type: 'detour', from: idAt(1), to: idAt(2), hops: 1 }, body);
  for (const link of cluster.serviceAt(3).links.open.values()) link.forward(frame);
  expect(recordsOf(cluster.wait(100).peerAt(2), 'dropped').length > 0).toBe(runs === 0);
  expect(asked).toHaveLength(runs);
});

test('seenRequestsMax: a request that was forgotten does not run again', () => {
  const seen = new SeenRequests({ ...ALL_LIMITS, seenRequestsMax: 2 });
  // The numbers 60, 30 and 120 each begin a group of 30.
  const states = [60, 30, 60, 89, 120, 60, 61, 90, 120].map((number) => seen.add('a', 1, number));
  expect(states.join(' ')).toBe('new new seen new new forgotten forgotten new seen');
  expect([seen.add('b', 1, 120), seen.add('a', 2, 120)]).toEqual(['new', 'new']);
});
