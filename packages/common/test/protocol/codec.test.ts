import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatAddress, parseAddress, parseIp, parseNodeIds } from '../../src/address.js';
import { decodeStandard, encode } from '../../src/protocol/codec.js';
import type { Message } from '../../src/protocol/message.js';
import { anyAddress } from '../addresses.js';
import { anyMessage, messagesOfKind } from './arbitrary-messages.js';

/** An independent way to determine the kind from the first field. */
function kindByFirstField(text: string): Message['kind'] | undefined {
  const first = (text.startsWith('[') ? /^\[[^\]]*\]/ : /^[^:]*/).exec(text)?.[0] ?? '';
  const titles: Record<string, Message['kind']> = {
    'New Connect Request From': 'connect-request',
    'New Connect Accepted': 'connect-accepted',
    'New Connect Refused': 'connect-refused',
    'Liveness Request': 'liveness-request',
    'Liveness Reply': 'liveness-reply',
    'Dead Node': 'dead-node',
    'Dead Node Forwarded': 'dead-node',
    Extensions: 'extensions',
    Compare: 'compare',
    Holding: 'holding',
    'Liveness Inquiry': 'liveness-inquiry',
    'Liveness Testimony': 'liveness-testimony',
    'Liveness Silence': 'liveness-silence',
    Offered: 'offered',
    Wanted: 'wanted',
  };
  if (Object.hasOwn(titles, first)) return titles[first];
  if (/^\d+(\.\d+)?$/.test(first)) return 'gossip';
  if (/^\d\d\/\d\d\/\d{4} \d\d$/.test(first)) return 'dated-gossip';
  if (parseIp(first) === undefined) return undefined;
  return text.includes(',') ? 'peer-list' : 'register';
}

describe('an encoded message decodes to the same message', () => {
  test.each(Object.entries(messagesOfKind))('%s', { tags: 'slow' }, async (kind, messages) => {
    await fc.assert(
      fc.property(messages as fc.Arbitrary<Message>, (message) => {
        expect(message.kind).toBe(kind);
        expect(decodeStandard(encode(message))).toEqual({ ok: true, value: message });
      }),
      { numRuns: 500 },
    );
  });

  test('a list with one address decodes as a registration, unless a list is expected', async () => {
    await fc.assert(
      fc.property(anyAddress, (peer) => {
        const peers = [formatAddress(peer)];
        const text = encode({ kind: 'peer-list', peers });
        expect(decodeStandard(text)).toMatchObject({ value: { kind: 'register', peer } });
        expect(parseNodeIds(text)).toEqual(peers);
      }),
    );
  });

  test('an accepted text has the same meaning after encoding it again', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(mutatedText, (text) => {
        const message = decodeStandard(text);
        if (!message.ok) return;
        // A list with one address (`a:1,`) looks like a registration.
        const again = encode(message.value);
        if (message.value.kind !== 'peer-list') expect(decodeStandard(again)).toEqual(message);
        else expect(parseNodeIds(again)).toEqual(message.value.peers);
      }),
      { numRuns: 3_000, examples: [['0.0.0.10:10,']] },
    );
  });
});

const pieces = fc.constantFrom(
  ...['Dead Node', 'Dead Node Forwarded', 'Liveness Request', 'Liveness Reply', 'Extensions'],
  ...['New Connect Request From', 'New Connect Accepted', 'New Connect Refused', 'Hearsay/1'],
  ...['127.0.0.1', '[::1]', '::1', '5001', '0', '65536', '1700000000.123', '1700000000', 'GOSSIP1'],
  ...['1', '', '[', ']', ',', ':', ' ', 'é', '\0', '-1', '1e9', '99999999999999999999', 'NaN'],
);

/** Texts that are almost messages. */
const mutatedText = fc.oneof(
  fc.array(pieces, { maxLength: 9 }).map((fields) => fields.join(':')),
  fc
    .tuple(anyMessage.map(encode), fc.nat(), fc.nat({ max: 3 }), fc.oneof(fc.constant(''), pieces))
    .map(([text, where, length, insert]) => {
      const start = where % (text.length + 1);
      return text.slice(0, start) + insert + text.slice(start + length);
    }),
);

describe('the codec never throws', () => {
  test.each([
    ['anything', fc.string({ unit: 'binary' })],
    ['what is nearly a message', mutatedText],
    [
      'long rows of what it splits at',
      fc.constantFrom(':', '[', ']', ',', '[:', ']:[').map((text) => text.repeat(5_000)),
    ],
  ])(
    'not for %s: it returns an error, or the first field determines the kind',
    { tags: 'slow' },
    async (_, texts) => {
      await fc.assert(
        fc.property(texts, (text) => {
          const message = decodeStandard(text);
          if (message.ok) expect(message.value.kind).toBe(kindByFirstField(text));
          else expect(message.error).toMatch(/^(unknown message|malformed [a-z ]+)$/);
          expect(parseNodeIds(text)).not.toEqual([]);
        }),
        { numRuns: 3_000 },
      );
    },
  );

  test.each(['toString', '__proto__', 'constructor', 'hasOwnProperty', ''])(
    'the title %j is unknown, like any other title',
    (title) => {
      expect(decodeStandard(title)).toEqual({
        ok: false,
        error: 'unknown message',
      });
      expect(decodeStandard(`${title}:1`)).toMatchObject({ error: 'unknown message' });
    },
  );

  test('titles are case-sensitive', () => {
    for (const text of [
      'dead node:127.0.0.1:1.0:127.0.0.1',
      ' Dead Node:127.0.0.1:1.0:127.0.0.1',
    ]) {
      expect(decodeStandard(text)).toMatchObject({ error: 'unknown message' });
    }
  });
});

test('addresses are decoded to their canonical form', () => {
  const peer = { ip: '2001:db8::1', port: 6_001 };
  const value = { kind: 'register', peer, isTagged: false };
  expect(decodeStandard('[2001:DB8:0:0::1]:6001')).toEqual({ ok: true, value });
});

test('A4: the node IDs of a list are its formatted addresses', { tags: 'slow' }, async () => {
  const part = fc.oneof(fc.nat(300).map(String), fc.constantFrom('', '0', '00', '01', ' 1'));
  const odd = fc.tuple(part, part, part, part, fc.oneof(fc.nat(70_000).map(String), part));
  const item = fc.oneof(
    odd.map(([a, b, c, d, port]) => `${a}.${b}.${c}.${d}:${port}`),
    fc.constantFrom('', '[::1]:6001', '[0:0::1]:6001', '127.0.0.1', '127.0.0.1:59999'),
    fc.string(),
  );
  await fc.assert(
    fc.property(fc.array(item, { maxLength: 3 }), (items) => {
      const parsed = items
        .join(',')
        .split(',')
        .filter((one) => one !== '')
        .map(parseAddress);
      const ids = parsed.flatMap((one) => (one.ok ? formatAddress(one.value) : []));
      const expected = ids.length > 0 && ids.length === parsed.length ? ids : undefined;
      expect(parseNodeIds(items.join(','))).toEqual(expected);
    }),
    { numRuns: 3_000 },
  );
});
