import { parseEndpoints } from '@hearsay/common/options/parsers';
import { expect, test } from 'vitest';
import { commandMachine } from '../../src/machine.js';
import { resolveEndpoints } from '../../src/node-config.js';

test.each([
  ['5010', '127.0.0.9:5010'],
  ['127.0.0.1:5010', '127.0.0.1:5010'],
  ['127.1:5010', '127.0.0.1:5010'],
  ['[::1]:5010', '::1:5010'],
  ['localhost:5010, 5020', '127.0.0.1:5010 127.0.0.9:5020'],
])('%s means %s for a node at 127.0.0.9', async (text, expected) => {
  const named = parseEndpoints(text);
  const addresses = await resolveEndpoints(
    '--connect',
    named.ok ? named.value : [],
    '127.0.0.9',
    commandMachine('peer'),
  );
  expect(addresses.map(({ ip, port }) => `${ip}:${port}`).join(' ')).toBe(expected);
});

test.each(['127.0.0.300:5010', '127.0.0.1', 'a b:5010', ':5010', ''])('%j is refused', (text) => {
  expect(parseEndpoints(text).ok).toBe(false);
});
