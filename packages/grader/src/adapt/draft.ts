/**
 * Writes the adapter of a program from what the lab has seen: only what differs from the defaults,
 * with the verdict on it at the top, and at the end the messages that were not understood.
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { groupBy } from '@hearsay/common/group-by';
import { pluralize } from '@hearsay/common/pluralize';
import { Document, stringify, visit } from 'yaml';
import { dialectSchema, type MessageKind, messageKinds } from '../program/adapters/dialect.js';
import { MessageCodec } from '../program/adapters/message-codec.js';
import { routeOf } from '../values/kinds.js';
import type { StartKeys } from './find-start.js';
import { absenceOf, type Fit, fitLines, fitOf, type Misfit } from './fit.js';
import { type LearnedLine, learnLog } from './learn-lines.js';
import { type LearnedMessages, learnMessages } from './learn-messages.js';
import { folderMark } from './lines-written.js';
import { measureReadiness, measureTiming } from './measure-timing.js';
import { doubtfulKinds, withoutTemplate } from './message-fit.js';
import { exampleOf, templatesOf } from './message-template.js';
import type { Observation } from './observation.js';
import type { Framing } from './observed-messages.js';

export interface Draft {
  readonly yaml: string;
  readonly fit: Fit;
}

const classic = dialectSchema.parse(undefined);

const unknownMax = 12;
const exampleCharactersMax = 100;

/** @param others what the lab has found outside of the watched run. */
export function draftAdapter(
  start: StartKeys,
  observation: Observation,
  others: readonly Misfit[] = [],
): Draft {
  const messages = learnMessages(observation);
  const dialect = draftDialect(messages);
  const codec = new MessageCodec(dialectSchema.parse(dialect.templates));
  const logs = {
    seed: learnLog('seed', observation, messages, codec),
    peer: learnLog('peer', observation, messages, codec),
  };
  const misfits = messageKinds.flatMap((part) => {
    const unknown = messages.wordings.find((one) => !one.kind && one.route === routeOf(part));
    const text = unknown && shorten(unknown.messages[0].text);
    return messages.groups.has(part) ? [] : absenceOf(part, observation.pings, text);
  });
  const fit = fitOf([...misfits, ...logs.seed.misfits, ...logs.peer.misfits, ...others]);
  const notUnderstood = messages.wordings
    .filter(({ kind, messages: all }) => kind === undefined && all.length > 2)
    .map(({ route, messages: all }) => {
      const text = escapeControlCharacters(all[0].text);
      return `${pluralize(all.length, 'message')} ${route.replace(' ', ' → ')}: ${text}`;
    });
  const { name, build, seed, peer, ...settings } = start;
  const lines = [
    ...fitLines(fit, fit.lines.length).map((line) => `# ${line}`),
    '# Drafted by `lab adapt` from a run of the program. docs/guides/adapters.md explains how to',
    '# correct it.',
    ...(fit.verdict === 'not-fit'
      ? ['not-fit: true # Delete this line after the correction.']
      : []),
    ...entries({ name, ...(build !== undefined && { build }) }),
    ...entries({ seed: { ...seed, ...logs.seed.keys }, peer: { ...peer, ...logs.peer.keys } }),
    ...entries(withoutDefaults(settings)),
    ...entries(measureReadiness(messages, observation)),
    ...entries({ timing: measureTiming(messages, observation) }),
    ...dialect.doubtful.map((kind) => `# No template fits \`${kind}\`: it is read by its values.`),
    ...entries({ dialect: dialect.templates }),
    'examples:',
    ...[...messages.groups].map(([kind, all]) => `  ${kind}: ${inYaml(exampleOf(all) ?? '')}`),
    'lines:',
    ...(['seed', 'peer'] as const).flatMap((role) => lineEntries(role, logs[role].lines)),
    ...(notUnderstood.length === 0 ? [] : ['# Not understood:']),
    ...notUnderstood.slice(0, unknownMax).map((text) => `#   ${shorten(text)}`),
  ];
  return { yaml: `${lines.join('\n')}\n`, fit };
}

function withoutDefaults({
  config,
  ...settings
}: Omit<StartKeys, 'name' | 'peer'>): Record<string, unknown> {
  if (config === undefined) return settings;
  const { file, templates, first, line = '{ip}:{port}', 'last-newline': hasEnd = true } = config;
  const changed = {
    ...(file !== 'config.txt' && { file }),
    ...(line !== '{ip}:{port}' && { line }),
    ...(templates !== undefined && { templates }),
    ...(first !== undefined && { first }),
    ...(!hasEnd && { 'last-newline': false }),
  };
  return { config: changed, ...settings };
}

/** Top-level keys with their values, without those that are empty. */
function entries(values: Readonly<Record<string, unknown>>): string[] {
  const filled = Object.entries(values).filter(
    ([, value]) => typeof value !== 'object' || Object.keys(value ?? {}).length > 0,
  );
  if (filled.length === 0) return [];
  const style = { lineWidth: 0, singleQuote: true, blockQuote: false } as const;
  const document = new Document(Object.fromEntries(filled));
  visit(document, {
    Scalar(_, scalar) {
      if (String(scalar.value).includes('\n')) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return document.toString(style).trimEnd().split('\n');
}

function draftDialect(messages: LearnedMessages) {
  const { groups, framing } = messages;
  const texts = new Map([...groups].map(([kind, group]) => [kind, templatesOf(kind, group)]));
  for (const [kind, own] of texts) {
    if (own.every((text) => [classic[kind]].flat().includes(text))) texts.delete(kind);
  }
  // The lab must not wait for answers that the program never gives, or give them itself.
  const speaksAsClassic = groups.has('connect') && !texts.has('connect') && !texts.has('accepted');
  // A program that says all else as an object does not report a death in the classic words.
  const isObject = (kind: MessageKind): boolean => /^[[{]\W/.test(texts.get(kind)?.[0] ?? '');
  const isNeverSent = {
    ...{ connect: true, accepted: true, refused: !speaksAsClassic },
    'dead-node': isObject('register') && isObject('gossip'),
  };
  for (const kind of ['connect', 'accepted', 'refused', 'dead-node'] as const) {
    if (isNeverSent[kind] && groups.has('gossip') && !groups.has(kind)) texts.set(kind, []);
  }
  const templates: Record<string, unknown> = Object.fromEntries([
    ...[...texts].map(([kind, own]) => [kind, own.length === 1 ? own[0] : own]),
    ...Object.entries(framing).filter(([key, value]) => value !== classic[key as keyof Framing]),
  ]);
  const doubtful = doubtfulKinds(templates, messages);
  for (const kind of doubtful) templates[kind] = withoutTemplate(kind);
  return { templates, doubtful };
}

function lineEntries(role: 'seed' | 'peer', lines: readonly LearnedLine[]): string[] {
  const events = groupBy(lines, ({ event }) => event);
  if (events.size === 0) return [`  ${role}: {}`];
  return [
    `  ${role}:`,
    ...[...events].flatMap(([event, all]) => {
      const withExamples = all.map(
        ({ template, example }) =>
          `${inYaml(template)}  # ${shorten(escapeControlCharacters(example))}`,
      );
      if (withExamples.length === 1) return [`    ${event}: ${withExamples[0]}`];
      return [`    ${event}:`, ...withExamples.map((text) => `      - ${text}`)];
    }),
  ];
}

/** On one line, with all control characters escaped. */
function inYaml(text: string): string {
  if (/[^ -~\u00a0-\u{10ffff}]/u.test(text)) {
    const escaped = text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');
    const inHex = (one: string): string => one.charCodeAt(0).toString(16).padStart(2, '0');
    return `"${escaped.replace(/[^ -~]/g, (one) => `\\x${inHex(one)}`)}"`;
  }
  return stringify(text, { lineWidth: 0, singleQuote: true }).trimEnd();
}

function shorten(line: string): string {
  const text = line.replaceAll(folderMark, '…');
  return text.length > exampleCharactersMax ? `${text.slice(0, exampleCharactersMax)}…` : text;
}
