/** Compares the protocol pages, the log events and the security page with the code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { fieldsOf, isEventName, RECORDS } from '@hearsay/common/log/records';
import { peerStoreHeader } from '@hearsay/common/node/peer-store';
import { decodeAgentMessage } from '@hearsay/common/protocol/agent-message';
import { decodeStandard } from '@hearsay/common/protocol/codec';
import { signaturesBytesMax } from '@hearsay/common/protocol/voting-message';
import { publishRates } from '@hearsay/peer/agent/publish-queue';
import { CONTROL_LIMITS } from '@hearsay/peer/control/protocol';
import { seedDataHeader } from '@hearsay/seed/store/seed-data';
import { expect, test } from 'vitest';
import { codeIn, Markdown, plain, root } from './markdown.js';

const protocol = new Markdown('docs/reference/protocol.md');
const extensions = new Markdown('docs/reference/protocol-extensions.md');
const events = new Markdown('docs/reference/log-events.md');
const security = new Markdown('docs/reference/security.md');

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('each section of security.md that claims a protection links to tests', () => {
  const sections = security.prose.split(/^## /m).slice(1);
  const unproven = sections.filter((section) => !/\]\(\S*\/test\/\S+\)/.test(section));
  const headings = unproven.map((section) => section.split('\n')[0]);
  expect(headings).toEqual(['Overview', 'What is not protected']);
});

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

const rate = (burst: number, what: string, perSecond: number): string =>
  `${count(burst)} ${what} at once, and then ${count(perSecond)} per second`;

const publishing = publishRates({ transport: 'tcp', overlay: 'ranked' });

/** The passages that state a limit, each written from the limit's value. */
const protocolPassages = [
  `text of at most ${bytes(LIMITS.messageBytesMax)}`,
  `at most ${count(2 * LIMITS.messageBytesMax)} characters when it is escaped`,
  `no further byte arrives for ${time(LIMITS.stillnessMs)}`,
  `still invalid after ${time(LIMITS.unfinishedMs)}`,
  `at least ${time(LIMITS.classicSpacingMs)} apart`,
  `at most ${bytes(LIMITS.classicListBytesMax)} of its list`,
  `does not answer within ${time(LIMITS.registerAnswerMs)}`,
  `lists more than ${count(LIMITS.namedPeersMax)} peers`,
  `a sample of up to ${LIMITS.sampledPeersMax} peers`,
  `answer there within ${time(LIMITS.dialBackMs)}`,
  `waits ${time(LIMITS.connectAnswerMs)} for the answer`,
  `a seed is silent for ${time(LIMITS.silentSeedMs)}, or a peer for ${time(LIMITS.silentPeerMs)}`,
  `the lost neighbor for ${time(LIMITS.lostNeighborMs)}`,
  `more than ${time(LIMITS.messageWindowMs)} old`,
  `more than ${time(LIMITS.clockSkewMs)} in the future`,
  `each hash for ${time(LIMITS.messageWindowMs + LIMITS.clockSkewMs)}`,
  rate(LIMITS.neighborMessagesMax, 'new messages', LIMITS.neighborMessagesPerSecondMax),
  rate(LIMITS.strangerMessagesMax, 'messages', LIMITS.strangerMessagesPerSecondMax),
  `repeats the probe every ${time(LIMITS.quickLookPauseMs)}`,
  `The peer has ${time(LIMITS.probeMs)} to answer`,
  `a classic peer has ${time(LIMITS.slowAnswerMs)}`,
  `misses ${LIMITS.sweepStrikesMax} of these probes`,
];

const extensionPassages = [
  `Every ${time(LIMITS.repairIntervalMs)}, each peer`,
  `messages of the last ${time(LIMITS.repairWindowMs)}`,
  `at most ${LIMITS.namedMessagesMax} messages in this smaller range`,
  `Digest:sums, every ${time(LIMITS.digestIntervalMs)}`,
  `within ${time(LIMITS.clockSkewMs)} of the receiver's clock`,
  `abstains for up to ${time(LIMITS.abstainMs)}`,
  `After ${LIMITS.suspicionIntervals} further strikes`,
  `signing adds ${bytes(signaturesBytesMax(1))}`,
  `up to ${LIMITS.listedPeersPerLineMax} addresses each`,
  `datagram after ${time(LIMITS.resendMs)}, retries for up to ${time(LIMITS.resendForMs)}`,
  rate(LIMITS.ownMessagesMax, 'messages of one author', LIMITS.ownMessagesPerSecondMax),
  `The first ban lasts ${time(LIMITS.shutOutMs)}`,
  `the file has at most ${bytes(LIMITS.wholeFileBytesMax)}`,
  `longer than ${bytes(LIMITS.unprovenReplyBytesMax)}`,
  `content of up to ${mebibytes(LIMITS.contentBytesMax)}`,
  `the guides call ${LIMITS.contentBytesMax / 2 ** 20} MB`,
  `a block of ${bytes(LIMITS.contentBlockBytes)}`,
  `every ${time(LIMITS.noteIntervalMs)} for the streams`,
  `caught up within ${time(LIMITS.sourcePatienceMs)}`,
  `fewer than ${bytes(LIMITS.streamWindowBytes)}`,
  `missing after ${time(LIMITS.holeMs)}`,
  `${count(LIMITS.topicsMax)} topics of up to 128 characters`,
  `fit into ${bytes(LIMITS.profileBytesMax)}`,
  `${CONTROL_LIMITS.clientsMax} clients`,
  `${mebibytes(CONTROL_LIMITS.requestBytesMax)} in one request`,
  `${mebibytes(CONTROL_LIMITS.unfinishedBytesMax)} in the unfinished requests`,
  `${count(CONTROL_LIMITS.unreadLinesMax)} lines or ${mebibytes(CONTROL_LIMITS.unreadBytesMax)}`,
  `${CONTROL_LIMITS.requestsMax} requests of one client`,
  rate(publishing.burst, 'messages', publishing.usual),
];

const securityPassages = [
  `${count(2 * LIMITS.mapTombstonesMax)} tombstones, and ${mebibytes(2 * LIMITS.mapBytesMax)}`,
];

const mapPassages = [
  `${count(LIMITS.mapTombstonesMax)} further keys`,
  bytes(LIMITS.mapKeyBytesMax),
  `${LIMITS.mapValueBytesMax / 1_024} KiB of bytes or of JSON`,
  `at most ${LIMITS.mapValueLevelsMax} levels`,
  `${count(LIMITS.mapEntriesMax)} entries and ${mebibytes(LIMITS.mapBytesMax)}`,
  `the last ${count(LIMITS.mapIdleWritersMax)} processes`,
];

/** The lengths of some fields belong to the format, and are not among the limits. */
const fieldLengths =
  /64 characters (of printable|without)|any type and up to 64 bytes|22 characters/g;
const quantity = /\d[\d,.]* (ms|seconds?|minutes?|hours?|bytes|[kM]i?B|characters|messages|per)\b/g;

test.each([
  { page: protocol, passages: protocolPassages },
  { page: extensions, passages: extensionPassages },
  { page: events, passages: [] },
  { page: security, passages: securityPassages },
  { page: new Markdown('docs/guides/shared-state.md'), passages: mapPassages },
])('every limit that $page.path states has the value of the code', ({ page, passages }) => {
  const text = ` ${plain(page.prose).replaceAll(/\s+/g, ' ')}`;
  expect(passages.filter((passage) => !text.includes(` ${passage}`))).toEqual([]);
  const rest = passages.reduce((left, passage) => left.replace(passage, ''), text);
  expect(rest.replace(fieldLengths, '').match(quantity), 'add a passage for each').toBeNull();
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

test("protocol-extensions.md's examples of members and broadcasts are messages", () => {
  const messages = extensions.blocks
    .filter(({ section }) => /^### (Members|Broadcasts)$/.test(section))
    .flatMap(({ lines }) => lines)
    .map((line) =>
      line
        .replace(':timestamp:', ':1770000000.123:')
        .replace(':ip:port:', ':127.0.0.1:6001:')
        .replace(':number:', ':1:')
        .replace(':id:', `:${'0'.repeat(16)}:`)
        .replace('…', '0'.repeat(64)),
    );
  expect(messages).toHaveLength(6);
  expect(messages.filter((text) => decodeAgentMessage(text) === undefined)).toEqual([]);
});

test.each([seedDataHeader, peerStoreHeader])(
  'protocol.md quotes the first line of stored file %#',
  (header) => {
    expect(codeIn(protocol.prose)).toContain(header.split('\n')[0]);
  },
);
