/** The rules of every `Runtime` for closed networks, as a test suite. */
import type { Address } from '@hearsay/common/address';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ConformanceNode } from './conformance-node.js';
import type { RuntimeHarness } from './runtime-harness.js';

/** Declares the suite for one runtime. Its nodes without a secret must use TLS, if it has TLS. */
export function describeAdmission(name: string, makeHarness: () => RuntimeHarness): void {
  describe(`the rules of admission on ${name}`, () => {
    let harness: RuntimeHarness;
    beforeEach(() => {
      harness = makeHarness();
    });
    afterEach(() => harness.close());

    /** Starts a node that dials the addresses in `known` on `trustReduced`, as real nodes do. */
    async function spawn(secrets: readonly string[] | undefined, known: Address[] = []) {
      let node!: ConformanceNode;
      const address = await harness.spawn((runtime) => {
        const trustReduced = () => known.map((to) => node.dial(to));
        node = new ConformanceNode(runtime, { trustReduced });
        return node;
      }, secrets);
      return { node, address };
    }

    test('two nodes connect if they share any of their secrets', async () => {
      const [dialer, listener] = [await spawn(['red', 'green']), await spawn(['blue', 'green'])];
      dialer.node.dial(listener.address);
      await harness.until(() => dialer.node.calls.length > 1 && listener.node.calls.length > 1);
      for (const { node } of [dialer, listener])
        expect(node.calls.map(({ call }) => call)).toEqual(['start', 'opened']);
    });

    test.each([
      [['red'], ['green', 'blue'], 'other-secret', 'other-secret'],
      [undefined, ['red'], 'needs-secret', 'no-secret'],
      [['red'], undefined, 'no-secret', 'needs-secret'],
    ])('if %s dials %s, they get only %s and %s', async (ofDialer, ofListener, reason, other) => {
      const [dialer, listener] = [await spawn(ofDialer), await spawn(ofListener)];
      dialer.node.dial(listener.address);
      await harness.until(() => dialer.node.calls.length > 1 && listener.node.calls.length > 1);
      expect(dialer.node.calls.slice(1)).toMatchObject([{ call: 'dialFailed', reason }]);
      expect(listener.node.calls.slice(1)).toEqual([{ call: 'handshakeFailed', reason: other }]);
    });

    test('removing a secret closes only the connections that are not admitted again', async () => {
      const [updated, former] = [await spawn(['old', 'new']), await spawn(['old'])];
      const hub = await spawn(['old'], [updated.address, former.address]);
      const [kept, lost] = [hub.node.dial(updated.address), hub.node.dial(former.address)];
      await harness.until(() => hub.node.count('opened') === 2);
      harness.changeSecrets(hub.address, ['old', 'new']);
      harness.changeSecrets(hub.address, ['new']);
      await harness.until(() => hub.node.callNamesOf(lost).includes('closed'));
      expect(hub.node.count('trustReduced')).toBe(3);
      expect(hub.node.calls).toContainEqual(expect.objectContaining({ reason: 'other-secret' }));
      await harness.until(() => former.node.count('ended') + former.node.count('closed') > 0);
      hub.node.send(kept, 'still connected');
      await harness.until(() => updated.node.bytesOf(updated.node.incoming).length > 0);
      expect(hub.node.callNamesOf(kept)).toEqual(['opened']);
      expect(hub.node.reentries).toEqual([]);
    });
  });
}
