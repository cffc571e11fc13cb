import type { RawClient } from '@hearsay/simulator/network/raw-client';
import { describe, expect, test } from 'vitest';
import { PEER_LIMITS } from '../../src/limits.js';
import {
  acceptingClassicPeer,
  peerWithDialers,
  quietSettings,
  ScriptedListener,
} from '../helpers/scripted-nodes.js';

const classicId = '127.0.0.1:7101';

/** A peer with a neighbor that sends gossip, and a classic neighbor that reads slowly. */
function peerWithSlowClassicNeighbor() {
  const { simulator, peer, dialers } = peerWithDialers(1, { ...quietSettings });
  const listener = new ScriptedListener(simulator, classicId, acceptingClassicPeer(classicId));
  const request: RawClient = simulator.connect(peer.address);
  request.send(`New Connect Request From:${classicId}`);
  simulator.run({ forMs: 1_000 });
  const [dialer] = dialers;
  return { simulator, peer, listener, dialer };
}

describe('classicQueueRelayedMax: a classic neighbor with a long queue', () => {
  test('still gets this peer’s own messages, ahead of forwarded ones', () => {
    const { simulator, peer, listener, dialer } = peerWithSlowClassicNeighbor();
    simulator.options.latencyMs = 100;
    for (let number = 1; number <= 500; number += 1) dialer.sendLine(dialer.message(number));
    simulator.run({ forMs: 101 });
    peer.type('my own words');
    simulator.run({ forMs: 20_000 });
    const isAwaited = (text: string) => text.includes(dialer.id) || text.endsWith(':my own words');
    const texts = listener.texts().filter((text) => /^\d/.test(text) && isAwaited(text));
    const place = texts.findIndex((text) => text.endsWith(':my own words'));
    expect(place).toBeGreaterThanOrEqual(0);
    expect(place).toBeLessThan(2 * PEER_LIMITS.classicConnectionsMax);
    expect(texts).toHaveLength(
      PEER_LIMITS.classicConnectionsMax + PEER_LIMITS.classicQueueRelayedMax + 1,
    );
  });
});

test.each([
  ['below', -1, 0],
  ['at', 0, 0],
  ['above', 1, 1],
])(
  'classicQueueRelayedMax: %s the limit: a queued message is forwarded or lost',
  (_, more, lost) => {
    const { simulator, listener, dialer } = peerWithSlowClassicNeighbor();
    simulator.options.latencyMs = 100;
    const count = PEER_LIMITS.classicConnectionsMax + PEER_LIMITS.classicQueueRelayedMax + more;
    for (let number = 1; number <= count; number += 1) dialer.sendLine(dialer.message(number));
    simulator.run({ forMs: 20_000 });
    expect(listener.texts().filter((text) => text.includes(`:${dialer.id}:`))).toHaveLength(
      count - lost,
    );
  },
);
