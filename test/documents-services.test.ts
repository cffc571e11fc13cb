/** Compares the limits in the guides for services with the code. */
import { LIMITS } from '@hearsay/common/limits';
import { formatNumber } from '@hearsay/common/number-format';
import { serviceOptions } from '@hearsay/common/options/service-options';
import { HANDLER_LIMITS } from '@hearsay/service/handlers/handlers';
import { shareTermsFor } from '@hearsay/service/memory/budget';
import { REDIS_LIMITS } from '@hearsay/service/redis/limits';
import { publishRates } from '@hearsay/service/topics/publish-rate';
import { expect, test } from 'vitest';
import { Markdown } from './markdown.js';

const kb = (bytes: number) => `${bytes / 2 ** 10} kB`;
const mb = (bytes: number) => `${bytes / 2 ** 20} MB`;
const retentionBytes = serviceOptions.retentionBytes.fallback;

test('library.md has the publishing rates of the code', () => {
  const [udp, mesh, seeds] = ([{ transport: 'udp' }, { overlay: 'mesh' }, {}] as const).map(
    (options) => formatNumber(publishRates(options).usual),
  );
  expect(new Markdown('docs/guides/library.md').prose.replaceAll(/\s+/g, ' ')).toContain(
    `is ${seeds} messages per second with seeds, ${mesh} in a [full mesh](full-mesh.md), ` +
      `and ${udp} over UDP`,
  );
});

test.each<[string, ...(string | number)[]]>([
  ['members of a full mesh', LIMITS.peerLinksMax / 2],
  ['a message', mb(LIMITS.contentBytesMax)],
  ['unread items', HANDLER_LIMITS.waitingEventsMax],
  [
    "a peer's subscriptions",
    LIMITS.topicsMax,
    LIMITS.patternWeightMax,
    kb(LIMITS.topicBytesMax),
    kb(LIMITS.patternBytesMax),
  ],
  [
    'a map entry',
    `${LIMITS.mapKeyBytesMax} bytes`,
    kb(LIMITS.mapValueBytesMax),
    `${LIMITS.mapValueLevelsMax} levels`,
  ],
  ['all maps', LIMITS.mapEntriesMax, mb(LIMITS.mapBytesMax)],
  ['Redis clients', REDIS_LIMITS.clientsMax, kb(REDIS_LIMITS.strangerBytesMax)],
  ['a Redis request', mb(REDIS_LIMITS.inputBytesMax)],
  ['data that a Redis', mb(REDIS_LIMITS.lagBytes), mb(REDIS_LIMITS.stallBytes)],
])('the row "%s…" in the table of limits has the values of the code', (start, ...figures) => {
  const [table] = new Markdown('docs/guides/production.md').tablesBelow('Limits');
  const row = table?.rows.find(([what]) => what?.startsWith(start))?.join(' ');
  for (const figure of figures)
    expect(row).toMatch(new RegExp(` ${figure.toLocaleString('en-US')}\\b`));
});

test('the table of memory has each share of the code with its maximum', () => {
  const [table] = new Markdown('docs/guides/production.md').tablesBelow('Memory');
  const rows = new Map(
    table?.rows.map(([name, ...cells]) => [name?.replaceAll('`', ''), cells.join(' ')]),
  );
  const { retained: _, ...others } = shareTermsFor(0);
  expect([...rows.keys()]).toEqual(['retained', ...Object.keys(others)]);
  for (const [name, { bytesMax }] of Object.entries(others))
    expect(rows.get(name)).toContain(bytesMax ? ` ${mb(bytesMax)}` : ' none ');
  // retention.ts leaves nine send buffers to the messages in transit.
  expect(rows.get('retained')).toContain(
    `${mb(retentionBytes)}, including ${mb(9 * LIMITS.sendBufferBytes)}`,
  );
  expect(rows.get('members')).toContain(` ${mb(LIMITS.endedBytesMax)}`);
  expect(new Markdown('docs/guides/library.md').prose).toContain(
    `last ${mb(LIMITS.spareBytesMax)}`,
  );
});
