/** Each batch carries its author's signature, also where the first receiver does not verify it. */

import { idAt, recordsOf, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import { Mesh } from '../helpers/mesh-cluster.js';

const authorKey = testSigner('key of 1').fingerprint;
const liar = testSigner('liar');

/** The scripted neighbor 9 sends peer 2 the first batch of a stream, with one text on topic `a`. */
function sendBatch(cluster: Mesh, author: number, suffixFor: (header: string) => string) {
  const neighbor = cluster.script(9, 2, 'agent,streams', liar.fingerprint);
  cluster.sendBatch(neighbor, author, [['a', 'text']], suffixFor);
  return {
    signers: cluster.messagesAt(2).map(({ signer }) => signer),
    refusals: recordsOf(cluster.peerAt(2), 'message-refused').map(({ reason }) => reason),
    banned: recordsOf(cluster.peerAt(2), 'shut-out').map(({ peer }) => peer),
  };
}

describe.each([
  ['an open network', { transport: 'tls' }],
  ['a closed network', { transport: 'tls', secretFile: 'secret' }],
] as const)('in %s', (_, settings) => {
  test('a relay proves the author of a message that was sent just before a crash', () => {
    const cluster = new Mesh(['a', 'a'], settings).send('a0').wait(1_500);
    cluster.cut([1], [3]).send('a1');
    cluster.until(() => cluster.textsAt(2).includes('a1'));
    cluster.peerAt(1).kill('silent');
    expect(cluster.wait(30_000).streamAt(3)).toEqual(['a0', 'a1']);
    expect(cluster.messagesAt(3)[1]).toMatchObject({ receivedFrom: idAt(2), signer: authorKey });
  });

  test("the messages of an excerpt name their author's key", () => {
    const cluster = new Mesh(['a'], settings).send('a0').wait(3_000);
    const frames = cluster.tapFrames();
    cluster.send('a1', 'b1').wait(100);
    expect(frames.some(({ type, bytes }) => type === 'pass' && bytes > 0)).toBe(true);
    expect(cluster.messagesAt(2)[1]).toMatchObject({ text: 'a1', signer: authorKey });
  });

  test("a neighbor's own batch names that neighbor's key", () => {
    expect(sendBatch(new Mesh(['a'], settings), 9, liar.sign)).toEqual({
      signers: [liar.fingerprint],
      refusals: [],
      banned: [],
    });
  });

  test.each([
    ['relays a batch without a signature', 1, () => ''],
    ['sends its own batch without a signature', 9, () => ''],
    ["relays a batch with the author's signature of another text", 1, signedAsAuthor],
    ["puts another peer's key on its own batch", 9, signedAsAuthor],
  ])('a neighbor is banned if it %s', (_, author, suffixFor) => {
    expect(sendBatch(new Mesh(['a'], settings), author, suffixFor)).toEqual({
      signers: [],
      refusals: ['signature missing or wrong'],
      banned: [idAt(9)],
    });
  });
});

test("an open network refuses a batch that a neighbor has signed in another peer's name", () => {
  expect(sendBatch(new Mesh(['a'], { transport: 'tls' }), 1, liar.sign)).toMatchObject({
    signers: [],
    refusals: ['signed by another peer'],
  });
});

function signedAsAuthor(): string {
  return testSigner('key of 1').sign('another text');
}
