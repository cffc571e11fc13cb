/** Decodes the example messages of the protocol pages with the real codecs. */
import { peerStoreHeader } from '@hearsay/common/node/peer-store';
import { decodeStandard } from '@hearsay/common/protocol/codec';
import { seedDataHeader } from '@hearsay/seed/store/seed-data';
import { decodeAgentMessage } from '@hearsay/service/wire/agent-message';
import { expect, test } from 'vitest';
import { codeIn, Markdown } from './markdown.js';

const protocol = new Markdown('docs/reference/protocol.md');
const wire = new Markdown('packages/service/src/wire/README.md');

test("protocol.md's examples are messages", () => {
  const [table] = protocol.tablesBelow('Messages');
  const exchanged = protocol.blocks.filter(({ section }) => section === '## An example');
  const messages = [
    ...(table?.rows ?? []).flatMap(([, , example = '']) => codeIn(example)),
    ...exchanged.flatMap(({ lines }) => lines.map((line) => line.slice('> '.length))),
  ];
  expect(messages.length).toBeGreaterThan(15);
  expect(messages.filter((text) => !decodeStandard(text).ok)).toEqual([]);
});

test("the examples of the service's lines are messages", () => {
  const messages = wire.blocks
    .filter(({ section }) => section !== '## Topic lists')
    .flatMap(({ lines }) => lines)
    .map((line) =>
      line
        .replace(':timestamp:', ':1770000000.123:')
        .replace(':ip:port:', ':127.0.0.1:6001:')
        .replace(':number:', ':1:')
        .replace(':id:', `:${'0'.repeat(16)}:`),
    );
  expect(messages).toHaveLength(5);
  expect(messages.filter((text) => decodeAgentMessage(text) === undefined)).toEqual([]);
});

test.each([seedDataHeader, peerStoreHeader])(
  'protocol.md quotes the first line of stored file %#',
  (header) => {
    expect(codeIn(protocol.prose)).toContain(header.split('\n')[0]);
  },
);
