import type { LogRecord } from '@hearsay/common/log/records';
import { expect, test } from 'vitest';
import { addressAt, LoggedNetwork } from '../logged-network.js';

test.each<[string, LogRecord, string]>([
  [
    'a refused key is shown as a problem, with its fix',
    {
      event: 'key-refused',
      peer: addressAt(6002),
      reason: 'another key is known there',
      mend: 'type /forget 127.0.0.1:6002',
      fingerprint: 'ABCD',
    },
    'bad: peer 127.0.0.1:6001 refused the key of 127.0.0.1:6002: another key is known there ' +
      '(type /forget 127.0.0.1:6002)',
  ],
  [
    'a peer without a key is shown as a problem',
    { event: 'handshake-failed', reason: 'no-tls', from: addressAt(50_000) },
    'bad: peer 127.0.0.1:6001 refused an encrypted connection from 127.0.0.1:50000 (no-tls)',
  ],
  [
    'a peer that has moved is not a problem',
    { event: 'moved', peer: addressAt(6003), before: addressAt(6002), fingerprint: 'ABCD' },
    'plain: peer 127.0.0.1:6001 found 127.0.0.1:6002 at its new address 127.0.0.1:6003',
  ],
])('%s', (_, record, sentence) => {
  const logged = new LoggedNetwork([], [6001]);
  logged.write(0, 6001, record);
  expect(logged.notices.map(({ tone, text }) => `${tone}: ${text}`)).toEqual([sentence]);
});

test('a clean leave is one plain sentence, and no loss', () => {
  const logged = new LoggedNetwork([], [6001, 6002]);
  const neighbor = addressAt(6002);
  logged.write(0, 6002, { event: 'left', seeds: [] });
  logged.write(1, 6001, { event: 'neighbor-lost', neighbor, reason: 'refused: leaving' });
  expect(logged.notices).toMatchObject([
    { tone: 'plain', text: 'peer 127.0.0.1:6002 left the network' },
  ]);
});
