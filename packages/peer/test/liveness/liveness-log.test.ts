/** The literal liveness messages in the log. */
import { recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import {
  acceptingClassicPeer,
  peerWithCandidates,
  peerWithDialers,
} from '../helpers/scripted-nodes.js';

const logging = { peer: { logsLiveness: true } };
const request = 'Liveness Request:1770000000.5:127.0.0.1:7001';

test('A10: each request and reply between neighbors is logged with its text and the neighbor', () => {
  const { simulator, peer, dialers } = peerWithDialers(1, logging);
  dialers[0].sendLine(request);
  simulator.run({ forMs: 3_500 });
  const sent = dialers[0].texts('Liveness Re');
  expect(sent).toContain('Liveness Reply:1770000000.5:127.0.0.1:7001:127.0.0.1:6001');
  expect(recordsOf(peer, 'liveness-sent')).toEqual(
    sent.map((message) => ({ event: 'liveness-sent', message, to: '127.0.0.1:7001' })),
  );
  const replies = dialers[0]
    .texts('Liveness Request')
    .map((text) => `${text.replace('Request', 'Reply')}:127.0.0.1:7001`);
  expect(replies.length).toBeGreaterThan(3);
  const received = recordsOf(peer, 'liveness-received');
  expect(received.map(({ message }) => message).sort()).toEqual([request, ...replies].sort());
  expect(new Set(received.map(({ from }) => from))).toEqual(new Set(['127.0.0.1:7001']));
});

test('A10: the messages to and from a classic neighbor are logged too', () => {
  const { simulator, peer } = peerWithCandidates(['127.0.0.1:7001'], acceptingClassicPeer, logging);
  simulator.run({ forMs: 1_900 });
  expect(recordsOf(peer, 'liveness-sent')).toMatchObject([
    { message: expect.stringMatching(/^Liveness Request:/), to: '127.0.0.1:7001' },
  ]);
  expect(recordsOf(peer, 'liveness-received')).toMatchObject([
    { message: expect.stringMatching(/^Liveness Reply:/), from: '127.0.0.1:7001' },
  ]);
});

test('a flood of requests is counted instead of logged', () => {
  const limits = { requiredRecordsMax: 10 };
  const { simulator, peer } = peerWithDialers(0, { ...logging, limits });
  simulator.connect(peer.address, {}).send(`${request}\n`.repeat(100));
  simulator.run({ forMs: 1_500 });
  expect(recordsOf(peer, 'liveness-received')).toHaveLength(5);
  expect(recordsOf(peer, 'liveness-sent')).toHaveLength(5);
  expect(recordsOf(peer, 'dropped-more')).toMatchObject([{ count: 190 }]);
});

test('many neighbors with a short interval are no flood', () => {
  const peer = { logsLiveness: true, livenessIntervalMs: 50 };
  const network = peerWithDialers(20, { peer, limits: { requiredRecordsMax: 100 } });
  network.simulator.run({ forMs: 3_000 });
  expect(recordsOf(network.peer, 'liveness-received').length).toBeGreaterThan(1_000);
  expect(recordsOf(network.peer, 'dropped-more')).toEqual([]);
});

test('without the setting, no liveness message is logged', () => {
  const { simulator, peer, dialers } = peerWithDialers(1);
  simulator.run({ forMs: 2_000 });
  expect(dialers[0].texts('Liveness Request')).not.toEqual([]);
  expect(JSON.stringify(peer.records)).not.toContain('Liveness Re');
});
