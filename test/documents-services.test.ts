/** Compares the limits in the guides for services with the code. */
import { LIMITS } from '@hearsay/common/limits';
import { formatNumber } from '@hearsay/common/number-format';
import { serviceOptions } from '@hearsay/common/options/service-options';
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
  ['memory for messages', mb(retentionBytes)],
  // retention.ts leaves nine send buffers to the messages in transit.
  ['the retained part of', mb(retentionBytes - 9 * LIMITS.sendBufferBytes)],
  ['the retained part at', mb(LIMITS.spareBytesMax)],
  ['calls of `publish`', mb(retentionBytes)],
  [
    "a peer's subscriptions",
    LIMITS.topicsMax,
    LIMITS.patternWeightMax,
    kb(LIMITS.topicBytesMax),
    kb(LIMITS.patternBytesMax),
  ],
  ["the other members' subscriptions", mb(LIMITS.topicListsBytesMax)],
  ['open calls', LIMITS.openRequestsMax],
  [
    'a map entry',
    `${LIMITS.mapKeyBytesMax} bytes`,
    kb(LIMITS.mapValueBytesMax),
    `${LIMITS.mapValueLevelsMax} levels`,
  ],
  ['all maps', LIMITS.mapEntriesMax, mb(LIMITS.mapBytesMax)],
  ['Redis clients', REDIS_LIMITS.clientsMax],
  ['a Redis request', mb(REDIS_LIMITS.inputBytesMax)],
  [
    'data that a Redis',
    mb(REDIS_LIMITS.lagBytes),
    mb(REDIS_LIMITS.stallBytes),
    mb(REDIS_LIMITS.unreadBytesMax),
  ],
  ['buffers of all Redis', mb(REDIS_LIMITS.totalBytesMax)],
])('the row "%s…" in the table of limits has the values of the code', (start, ...figures) => {
  const [table] = new Markdown('docs/guides/production.md').tablesBelow('Limits');
  const row = table?.rows.find(([what]) => what?.startsWith(start))?.join(' ');
  for (const figure of figures)
    expect(row).toMatch(new RegExp(` ${figure.toLocaleString('en-US')}\\b`));
});
