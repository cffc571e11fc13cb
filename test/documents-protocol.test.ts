/** Compares the protocol pages, the log events and the security page with the code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { fieldsOf, isEventName, RECORDS } from '@hearsay/common/log/records';
import { peerStoreHeader } from '@hearsay/common/node/peer-store';
import { decodeStandard } from '@hearsay/common/protocol/codec';
import { signaturesBytesMax } from '@hearsay/common/protocol/voting-message';
import { seedDataHeader } from '@hearsay/seed/store/seed-data';
import { CONTROL_LIMITS } from '@hearsay/service/control/protocol';
import { decodeAgentMessage } from '@hearsay/service/wire/agent-message';
import { expect, test } from 'vitest';
import { root } from './kit/folders.js';
import { codeIn, Markdown, plain } from './markdown.js';

const protocol = new Markdown('docs/reference/protocol.md');
const extensions = new Markdown('docs/reference/protocol-extensions.md');
const wire = new Markdown('packages/service/src/wire/README.md');
const events = new Markdown('docs/reference/log-events.md');
const security = new Markdown('docs/reference/security.md');

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('the tables of log-events.md are RECORDS: each event, its fields in order, its meaning', () => {
  const source = read('packages/common/src/log/records.ts');
  const groups = [...source.matchAll(/^ {2}\/\/ (.+)$/gm)].map(([, group = '']) => group);
  const rows = Object.keys(RECORDS).map((event) => {
    const before = source.slice(0, source.search(new RegExp(`^  '?${event}'?: `, 'm')));
    const comment = before.slice(before.lastIndexOf('/**'));
    const meaning = comment.replaceAll(/\s*(\/\*\*|\*\/|\*)\s*/g, ' ').trim();
    if (!isEventName(event)) throw new Error(event);
    const fields = fieldsOf(event).map(([n, kind]) => `\`${n}${kind.endsWith('?') ? '?' : ''}\``);
    return [`\`${event}\``, fields.join(' '), meaning];
  });
  expect(groups.flatMap((group) => events.tablesBelow(group)[0]?.rows)).toEqual(rows);
});

test('the reasons that the pages explain are those of reasons.ts', () => {
  const tables = [...events.tablesBelow('Reasons'), ...protocol.tablesBelow('Neighbors')];
  const reasons = tables.flatMap(({ rows }) => rows.map(([reason = '']) => plain(reason)));
  const source = read('packages/common/src/reasons.ts');
  expect(reasons.length).toBeGreaterThan(5);
  expect(reasons.filter((reason) => !source.includes(`| '${reason}'`))).toEqual([]);
});

const count = (value: number): string => value.toLocaleString('en-US');
const bytes = (value: number): string => `${count(value)} bytes`;
const mebibytes = (value: number): string => `${value / 2 ** 20} MiB`;

function time(ms: number): string {
  const units = { hour: 3_600_000, minute: 60_000, second: 1_000 };
  const [unit, size] = Object.entries(units).find(([, size]) => ms >= size) ?? [];
  return size === undefined ? `${ms} ms` : `${ms / size} ${unit}${ms === size ? '' : 's'}`;
}

/** The limits that each page states, in any words. */
const protocolFigures = [
  bytes(LIMITS.messageBytesMax),
  count(2 * LIMITS.messageBytesMax),
  time(LIMITS.stillnessMs),
  time(LIMITS.unfinishedMs),
  time(LIMITS.classicSpacingMs),
  bytes(LIMITS.classicListBytesMax),
  time(LIMITS.registerAnswerMs),
  count(LIMITS.namedPeersMax),
  count(LIMITS.sampledPeersMax),
  time(LIMITS.dialBackMs),
  time(LIMITS.connectAnswerMs),
  time(LIMITS.silentSeedMs),
  time(LIMITS.silentPeerMs),
  time(LIMITS.lostNeighborMs),
  time(LIMITS.messageWindowMs),
  time(LIMITS.clockSkewMs),
  time(LIMITS.messageWindowMs + LIMITS.clockSkewMs),
  count(LIMITS.neighborMessagesMax),
  count(LIMITS.neighborMessagesPerSecondMax),
  count(LIMITS.strangerMessagesMax),
  count(LIMITS.strangerMessagesPerSecondMax),
  time(LIMITS.quickLookPauseMs),
  time(LIMITS.probeMs),
  time(LIMITS.slowAnswerMs),
  count(LIMITS.sweepStrikesMax),
];

const extensionFigures = [
  time(LIMITS.repairIntervalMs),
  time(LIMITS.repairWindowMs),
  count(LIMITS.namedMessagesMax),
  time(LIMITS.digestIntervalMs),
  time(LIMITS.clockSkewMs),
  time(LIMITS.abstainMs),
  count(LIMITS.suspicionIntervals),
  bytes(signaturesBytesMax(1)),
  count(LIMITS.listedPeersPerLineMax),
  time(LIMITS.resendMs),
  time(LIMITS.resendForMs),
  count(LIMITS.ownMessagesMax),
  count(LIMITS.ownMessagesPerSecondMax),
  time(LIMITS.shutOutMs),
  time(LIMITS.shutOutMsMax),
  bytes(LIMITS.wholeFileBytesMax),
  bytes(LIMITS.unprovenReplyBytesMax),
  count(CONTROL_LIMITS.clientsMax),
  mebibytes(CONTROL_LIMITS.requestBytesMax),
  mebibytes(CONTROL_LIMITS.unfinishedBytesMax),
  count(CONTROL_LIMITS.unreadLinesMax),
  mebibytes(CONTROL_LIMITS.unreadBytesMax),
  count(CONTROL_LIMITS.requestsMax),
];

const wireFigures = [
  mebibytes(LIMITS.contentBytesMax),
  `${LIMITS.contentBytesMax / 2 ** 20} MB`,
  bytes(LIMITS.contentBlockBytes),
  time(LIMITS.noteIntervalMs),
  time(LIMITS.sourcePatienceMs),
  bytes(LIMITS.streamWindowBytes),
  time(LIMITS.holeMs),
  time(LIMITS.wholeBatchesMs),
  time(LIMITS.holderWaitMs),
  time(LIMITS.keepCheckMs),
  `${LIMITS.topicListBytesMax / 1_000} kB`,
  count(LIMITS.topicsMax),
  bytes(LIMITS.profileBytesMax),
  count(LIMITS.toldFormerMembersMax),
];

const securityFigures = [
  count(2 * LIMITS.mapTombstonesMax),
  `${LIMITS.mapOverfillMax} times`,
  mebibytes((LIMITS.mapOverfillMax + 1) * LIMITS.mapBytesMax),
  count(3 * LIMITS.probesMax),
];

const mapFigures = [
  `${LIMITS.mapReadyMs / 1_000} seconds`,
  `${LIMITS.silentContactMs / 1_000} seconds`,
  count(LIMITS.mapTombstonesMax),
  count(LIMITS.mapIdleWritersMax),
];

/** The lengths of some fields belong to the format, and are not among the limits. */
const fieldLengths = ['64 bytes'];
const timeOrSize = /\d[\d,.]* (ms|seconds?|minutes?|hours?|bytes|[kM]i?B)\b/g;

test.each([
  { page: protocol, figures: protocolFigures },
  { page: extensions, figures: extensionFigures },
  { page: wire, figures: wireFigures },
  { page: events, figures: [time(LIMITS.lateReportMs)] },
  { page: security, figures: securityFigures },
  { page: new Markdown('docs/guides/shared-state.md'), figures: mapFigures },
])('every limit that $page.path states has the value of the code', ({ page, figures }) => {
  const text = plain(page.prose).replaceAll(/\s+/g, ' ');
  const missing = figures.filter((figure) => !new RegExp(`[ (]${figure}\\b`).test(text));
  expect(missing).toEqual([]);
  const known = new Set([...figures, ...fieldLengths]);
  const unknown = (text.match(timeOrSize) ?? []).filter((figure) => !known.has(figure));
  expect(unknown, 'add the limit of each to the figures of the page').toEqual([]);
});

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
        .replace(':id:', `:${'0'.repeat(16)}:`)
        .replace('…', '0'.repeat(64)),
    );
  expect(messages).toHaveLength(9);
  expect(messages.filter((text) => decodeAgentMessage(text) === undefined)).toEqual([]);
});

test.each([seedDataHeader, peerStoreHeader])(
  'protocol.md quotes the first line of stored file %#',
  (header) => {
    expect(codeIn(protocol.prose)).toContain(header.split('\n')[0]);
  },
);
