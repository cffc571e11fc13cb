/** Generates docs/reference/log-events.md from the table of log records and its comments. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FORMER_RECORDS } from '@hearsay/common/log/migrations/former-records';
import { type EventName, fieldsOf, isEventName, RECORDS } from '@hearsay/common/log/records';
import type { RemovalReason, ReportRefusal } from '@hearsay/common/reasons';
import { SEED_LIMITS } from '@hearsay/seed/limits';
import { expect, test } from 'vitest';
import { root } from './kit/folders.js';

const example =
  '2026-02-02T02:40:00.123Z [peer 127.0.0.1:6001] strike neighbor=127.0.0.1:6003 ' +
  'strikes=1 reason="no reply" request=1769999987.123';

const introduction = `# Log events

This page lists every event that seeds and peers log. \`npm run cli-docs\` generates it from
[records.ts](../../packages/common/src/log/records.ts), so do not edit it by hand.
[Log files](../guides/log-files.md) shows how to search the logs, and the
[glossary](../learn/how-gossip-works.md#glossary) explains terms such as *strike* and *probe*.

\`\`\`
${example}
\`\`\`

Each line has the time in UTC, the node, the event and its fields. Commas separate the items of a
list. A value that is empty, or has spaces or special characters, is in double quotes and uses the
escapes \`\\"\`, \`\\\\\` and \`\\u{hex}\`. With \`--log-format json\`, each line is an object
with \`time\`, \`role\`, \`address\`, \`event\` and the same fields.

Below, \`?\` marks an optional field. \`from\` names the sender or its socket, and \`remedy\` says
what you can do. A \`note\` explains an event, and its wording may change.`;

const reasons: readonly (readonly [EventName, RemovalReason | ReportRefusal, string])[] = [
  ['removed', 'reported', 'A peer reported this peer, which then did not answer the seed.'],
  ['removed', 'silent', "The peer missed the seed's regular probes, without a report."],
  ['removed', 'never answered', 'The peer registered, but never answered a probe.'],
  [
    'report-refused',
    'it answers',
    'The peer is alive. If the report names its port, it was false.',
  ],
  ['report-refused', 'already removed', 'An earlier report had removed the peer.'],
  ['report-refused', 'not on the list', 'The peer is not registered with this seed.'],
];

const reasonRows = reasons.map(
  ([event, reason, text]) => `| \`${event}\` | \`${reason}\` | ${text} |`,
);
const lateSeconds = SEED_LIMITS.lateReportMs / 1_000;

const explanationOfReasons = `## Reasons

These are the usual reasons for which a seed removes a peer or refuses a dead-node report.
[reasons.ts](../../packages/common/src/reasons.ts) lists the rarer reasons, and those of other
events.

| event | \`reason\` | meaning |
| --- | --- | --- |
${reasonRows.join('\n')}

A report in the literal format names an IP but no port, so the seed probes all its peers at that
IP. If they all answer, the seed refuses the report. The report may still be true, because it may
mean a peer that this seed does not list. If the seed has removed a peer at that IP in the last
${lateSeconds} seconds, it assumes that the report means that peer, and logs \`already removed\`.`;

/** In the table, a line comment begins a group, and a documentation comment explains an event. */
const groupOrEvent =
  /^ {2}\/\/ (?<group>.+)$|^ {2}\/\*\*(?<comment>[\s\S]*?)\*\/\n {2}'?(?<event>[\w-]+)'?: /gm;

function rowOf(event: EventName, comment: string): string {
  const fields = fieldsOf(event).map(
    ([name, kind]) => `\`${name}${kind.endsWith('?') ? '?' : ''}\``,
  );
  const meaning = comment.replaceAll(/\n +\*? ?/g, ' ').trim();
  return `| \`${event}\` | ${fields.join(' ')} | ${meaning} |`;
}

const formerMeanings: Record<keyof typeof FORMER_RECORDS, string> = {
  'content-fetched': 'The peer fetched and verified a large message.',
  'content-failed': 'A neighbor offered a large message, but did not deliver it.',
  'content-missed': 'The peer gave up fetching a large message.',
};

const formerEvents = `## Events in stored logs

No node writes these events, but logs up to 0.4.0 can contain them.

| event | fields | meaning |
| --- | --- | --- |
${Object.entries(formerMeanings)
  .map(([event, meaning]) => rowOf(event as EventName, meaning))
  .join('\n')}`;

const source = readFileSync(join(root, 'packages/common/src/log/records.ts'), 'utf8');
const table = source.slice(source.indexOf('export const RECORDS'), source.indexOf('\n};\n'));
const parts = [...table.matchAll(groupOrEvent)].map(({ groups }) => ({ ...groups }));

test('every log event has a comment that explains it', () => {
  expect(parts.flatMap(({ event }) => event ?? [])).toEqual(
    Object.keys(RECORDS).filter((event) => !(event in FORMER_RECORDS)),
  );
});

test('log-events.md is current (npm run cli-docs updates it)', async () => {
  const tables = parts.map(({ group, comment = '', event = '' }) =>
    isEventName(event)
      ? rowOf(event, comment)
      : `\n## ${group}\n\n| event | fields | meaning |\n| --- | --- | --- |`,
  );
  const page = [introduction, ...tables, '', explanationOfReasons, '', formerEvents, ''].join('\n');
  await expect(page).toMatchFileSnapshot(join(root, 'docs/reference/log-events.md'));
});
