/**
 * What every report says before its verdicts, because it explains many of them: the errors that the
 * program printed, and the parts of the protocol that it never showed.
 */

import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '../history/excerpts.js';
import type { RunEvent } from '../history/run-event.js';
import { repeatsMax } from '../run/error-reader.js';
import { isSkipped, logsPathOf, type ScenarioReport, wasNeverChecked } from '../run/outcome.js';

export const errorsTitle = 'Your program printed errors';

/** More groups of errors than this would push the verdicts off the screen. */
const groupsMax = 5;

/** All errors of one type at one place. */
interface ErrorGroup {
  /** The place and the message. */
  readonly head: string;
  readonly code: string | undefined;
  /** How often it occurred, and where the whole output is. */
  readonly origin: string;
}

function largestFirst<T>(all: readonly T[], keyOf: (one: T) => string): T[][] {
  return [...Map.groupBy(all, keyOf).values()].sort((a, b) => b.length - a.length);
}

/** The most frequent errors, and a sentence about the others if there are any. */
export function errorGroups(reports: readonly ScenarioReport[]) {
  const errors = reports.flatMap((report) =>
    report.events.flatMap((event) => (event.kind === 'errored' ? { ...event, report } : [])),
  );
  const all = largestFirst(errors, ({ place, text }) =>
    place ? `${place} ${text.split(':')[0]}` : text.replace(/\d+/g, ''),
  );
  const groups = all.slice(0, groupsMax).flatMap((group): ErrorGroup[] => {
    // Threads can garble a message, so the most frequent text stands for the group.
    const typical = largestFirst(group, ({ text }) => text)[0]?.[0];
    if (typical === undefined) return [];
    const { place, text, code, report, printedAt } = typical;
    const times = (group.length >= repeatsMax ? 'at least ' : '') + pluralize(group.length, 'time');
    const nodes = formatNames([...new Set(group.map(({ node }) => node))].sort());
    const origin = `${times}, in ${nodes}; see ${logsPathOf(report)}/${printedAt}`;
    return [{ head: place ? `${place}: ${text}` : text, code, origin }];
  });
  const others = pluralize(all.length - groupsMax, 'other error');
  return { groups, more: all.length > groupsMax ? [`The nodes' output has ${others}.`] : [] };
}

/** The errors as plain text; no lines if there are none. */
export function errorLines(reports: readonly ScenarioReport[]): string[] {
  const { groups, more } = errorGroups(reports);
  if (groups.length === 0) return [];
  const lines = groups.flatMap(({ head, code, origin }) => [
    `  ${head}`,
    ...(code ? [`    | ${code}`] : []),
    `    ${origin}`,
  ]);
  return [`${errorsTitle}:`, ...lines, ...more].map(escapeControlCharacters);
}

/** Each part of the protocol, with checks that wait for it and the kinds of events that show it. */
const parts: readonly { name: string; checks: string[]; signs: string[] }[] = [
  { name: 'registration', checks: ['registers-with-majority'], signs: ['register', 'list'] },
  {
    name: 'gossip message',
    checks: ['gossip-count', 'gossip-reaches-everyone', 'receipts-logged'],
    signs: ['gossip', 'received'],
  },
  { name: 'liveness request', checks: ['asks-neighbors'], signs: ['liveness-request', 'pinged'] },
  { name: 'dead-node message', checks: ['reports-dead'], signs: ['dead-node', 'reported'] },
];

function signOf(event: RunEvent): string {
  if (event.kind === 'said') return event.from.startsWith('peer') ? event.message.kind : '';
  return event.kind === 'logged' ? event.event : event.kind;
}

/** Names the parts that the lab waited for and saw in no scenario; nothing if there are none. */
export function missingLines(reports: readonly ScenarioReport[]): string[] {
  const seen = new Set(reports.flatMap(({ events }) => events.map(signOf)));
  const tested = reports
    .filter(({ factsLeftOut, wasCutShort }) => factsLeftOut === 0 && !wasCutShort)
    .flatMap((report) => report.outcomes.filter((one) => !wasNeverChecked(report, one)))
    .filter((one) => !one.isUnseen && !isSkipped(one));
  const missing = parts.flatMap(({ name, checks, signs }) => {
    const own = tested.filter(({ check }) => checks.some((one) => one === check));
    const isUnmet = own.length > 0 && own.every(({ verdict }) => verdict !== 'pass');
    return isUnmet && !signs.some((sign) => seen.has(sign)) ? `no ${name}` : [];
  });
  if (missing.length === 0) return [];
  return [
    `The grader saw ${new Intl.ListFormat('en-GB').format(missing)} from any peer. ` +
      'Either your program does not send such messages yet, or the grader cannot read them.',
  ];
}

/** The errors and the missing parts as plain text. */
export function faultLines(reports: readonly ScenarioReport[]): string[] {
  return [...errorLines(reports), ...missingLines(reports)];
}
